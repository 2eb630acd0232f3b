package web

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// maxListedIncidents limits the length of each list in the status page's section on incidents.
const maxListedIncidents = 50

// kpiTitles has the words for the values of the label kpi, or of the label outcome if a series has it.
var kpiTitles = map[string]string{
	"handover": "Handover rate", "fallback": "Fallback rate", "abandonment": "Abandonment rate", "negative_feedback": "Negative feedback rate",
	"llm_errors": "LLM error rate", "tool_errors": "Tool error rate", "escalated": "Escalation rate", "abandoned": "Abandonment rate",
	"csat": "CSAT", "evaluation_score": "Evaluation score",
	"ratings": "Share of chats with a rating", "acceptances": "Share of accepted handovers",
	"llm_calls": "Share of responses with an LLM call", "user_messages": "Share of the usual traffic",
}

// incidentTable is the status page's view of the gauges that the learned alerts read.
type incidentTable struct {
	Rows               []incidentRow
	Learning           []string // channels, each with the KPIs that have no usual value yet
	More, MoreLearning int      // numbers of entries that are not listed
}

type incidentRow struct {
	gaugeLabels
	Since                         time.Time
	Recovering                    time.Time // zero unless a recovery has begun
	Observations, Observed, Usual float64   // the last two are averages
	Explained                     float64   // above 0 if another incident explains this incident
}

// ReportStart returns the start of the incident's period in the report, whose history has steps of a quarter of an hour.
func (r incidentRow) ReportStart() string {
	return r.Since.Truncate(15 * time.Minute).Format(time.RFC3339)
}

// gaugeLabels holds the label values of a series of a gauge such as [collectors.IncidentStart].
type gaugeLabels struct{ Bot, Channel, KPI, Tool, Segment, Outcome, Evaluator, Direction string }

// Title returns the name of the KPI in words.
func (l gaugeLabels) Title() string { return kpiTitles[cmp.Or(l.Outcome, l.KPI)] }

// newIncidentTable lists the oldest incidents first, but explained incidents last. It returns nil if no KPI is being tested.
func newIncidentTable(families []metric.Family) *incidentTable {
	if len(readGauge(families, collectors.BaselineDeviation)) == 0 {
		return nil
	}
	observations := readGauge(families, collectors.IncidentObservations)
	observed := readGauge(families, collectors.IncidentObserved)
	expected := readGauge(families, collectors.IncidentExpected)
	explained := readGauge(families, collectors.IncidentExplained)
	recovery := readGauge(families, collectors.IncidentRecovery)
	var rows []incidentRow
	for l, start := range readGauge(families, collectors.IncidentStart) {
		if start == 0 {
			continue
		}
		n := observations[l]
		row := incidentRow{
			gaugeLabels: l, Since: time.Unix(int64(start), 0).UTC(),
			Observations: n, Observed: observed[l] / n, Usual: expected[l] / n, Explained: min(explained[l], 1),
		}
		if recovery[l] > 0 {
			row.Recovering = time.Unix(int64(recovery[l]), 0).UTC()
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b incidentRow) int {
		if order := cmp.Or(cmp.Compare(a.Explained, b.Explained), a.Since.Compare(b.Since)); order != 0 {
			return order
		}
		return cmp.Compare(fmt.Sprint(a.gaugeLabels), fmt.Sprint(b.gaugeLabels))
	})
	var table incidentTable
	table.Rows, table.More = shorten(rows)
	table.Learning, table.MoreLearning = shorten(learningChannels(families))
	return &table
}

func shorten[T any](list []T) (listed []T, more int) {
	n := min(len(list), maxListedIncidents)
	return list[:n], len(list) - n
}

// learningChannels returns lines such as "shop on web: CSAT, Handover rate".
func learningChannels(families []metric.Family) (lines []string) {
	titles := map[string][]string{}
	for l, learning := range readGauge(families, collectors.BaselineLearning) {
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

func readGauge(families []metric.Family, d *metric.Def) map[gaugeLabels]float64 {
	values := map[gaugeLabels]float64{}
	for _, f := range families {
		if s, ok := f.(metric.Scalars); ok && f.Def() == d {
			for i, v := range s.Read(nil, 0) {
				l := append(f.Labels(nil, i), "") // not every gauge has a direction
				values[gaugeLabels{l[0], l[1], l[2], l[3], l[4], l[5], l[6], l[7]}] = v
			}
		}
	}
	return values
}
