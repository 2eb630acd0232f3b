package statuspage

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
)

// maxListedIncidents limits the length of each list in the status page's section on incidents.
const maxListedIncidents = 50

// incidentSection is the status page's view of the gauges that the learned alerts read.
type incidentSection struct {
	incident.List
	IsTested     bool     // whether the detector tests any KPI
	Learning     []string // channels, each with the KPIs that have no usual value yet
	MoreLearning int      // number of channels that are not listed
}

func newIncidentSection(e *engine.Engine, families []metric.Family, now time.Time, o Options) (section incidentSection) {
	var open []incident.Incident
	e.Read(func(set *collectors.Set) { open = incident.Open(set, now) })
	section.List = incident.NewList(open, incident.ListOptions{
		Cause: o.Cause, Releases: o.Releases, Zone: cmp.Or(o.Zone, time.UTC), HasReport: o.HasReport, MaxBots: maxListedIncidents,
		HasDownloads: o.HasDownloads,
	})
	section.IsTested = len(incident.ReadGauge(families, collectors.BaselineDeviation, now)) > 0
	section.Learning, section.MoreLearning = incident.Shorten(learningChannels(families, now), maxListedIncidents)
	return section
}

// learningChannels returns lines such as "shop on web: CSAT, Handover rate".
func learningChannels(families []metric.Family, now time.Time) (lines []string) {
	titles := map[string][]string{}
	for l, learning := range incident.ReadGauge(families, collectors.BaselineLearning, now) {
		if name := l.Bot + " on " + l.Channel; learning > 0 {
			titles[name] = append(titles[name], l.Title())
		}
	}
	for _, name := range slices.Sorted(maps.Keys(titles)) {
		slices.Sort(titles[name])
		lines = append(lines, name+": "+strings.Join(titles[name], ", "))
	}
	return lines
}
