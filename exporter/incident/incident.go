// Package incident reads the open incidents from the gauges of the detector, and lists them for the web pages.
package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Subject holds the label values of a series of a gauge such as [collectors.IncidentStart].
type Subject struct{ Bot, Channel, KPI, Tool, Segment, Outcome, Evaluator, Direction string }

// Title returns the name of the KPI in words, or "" if the KPI is unknown.
func (s Subject) Title() string {
	if b := collectors.BaselineNamed(s.KPI); b != nil {
		for i := range b.Measures {
			if b.Measures[i].Outcome == s.Outcome {
				return b.Measures[i].Title
			}
		}
	}
	return ""
}

func (s Subject) labels() []string {
	return []string{s.Bot, s.Channel, s.KPI, s.Tool, s.Segment, s.Outcome, s.Evaluator, s.Direction}
}

// Incident is a time in which a KPI differs from its usual value.
type Incident struct {
	Subject
	Since                         time.Time // a worsening moves the start forward
	Recovering                    time.Time // zero unless a recovery has begun
	Observations, Observed, Usual float64   // the last two are averages
	Explained                     bool      // by another incident
}

// Cause is the likely cause of an incident. It has no chat or user IDs. The zero value means that nothing is known.
type Cause struct {
	Name     string // such as `topic "returns"`; empty if no single cause stands out
	Evidence string // a sentence with figures

	With     string // the attributes that select the chats of the cause, one on each line
	MaxScore int    // the highest CSAT score that Evidence counts as a failure; 0 for other KPIs
}

// Headline returns the result of the search as a sentence, or "" if nothing is known.
func (c Cause) Headline() string {
	switch {
	case c.Name != "":
		return "Likely cause: " + c.Name + "."
	case c.Evidence != "":
		return "No single cause stands out so far."
	default:
		return ""
	}
}

// Open returns the incidents that a scrape at the given time would show, the oldest first.
func Open(set *collectors.Set, now time.Time) (open []Incident) {
	set.AnticipateIncidents(now.UnixNano())
	families := set.Families()
	observations := ReadGauge(families, collectors.IncidentObservations, now)
	observed := ReadGauge(families, collectors.IncidentObserved, now)
	expected := ReadGauge(families, collectors.IncidentExpected, now)
	explained := ReadGauge(families, collectors.IncidentExplained, now)
	recovery := ReadGauge(families, collectors.IncidentRecovery, now)
	for s, start := range ReadGauge(families, collectors.IncidentStart, now) {
		if start == 0 {
			continue
		}
		n := observations[s]
		i := Incident{
			Subject: s, Since: time.Unix(int64(start), 0).UTC(),
			Observations: n, Observed: observed[s] / n, Usual: expected[s] / n, Explained: explained[s] > 0,
		}
		if recovery[s] > 0 {
			i.Recovering = time.Unix(int64(recovery[s]), 0).UTC()
		}
		open = append(open, i)
	}
	slices.SortFunc(open, func(a, b Incident) int {
		return cmp.Or(a.Since.Compare(b.Since), slices.Compare(a.labels(), b.labels()))
	})
	return open
}

// ReadGauge returns the values of one of the detector's gauges.
func ReadGauge(families []metric.Family, d *metric.Def, now time.Time) map[Subject]float64 {
	values := map[Subject]float64{}
	for _, f := range families {
		if s, ok := f.(metric.Scalars); ok && f.Def() == d {
			for i, v := range s.Read(nil, now.UnixNano()) {
				l := append(f.Labels(nil, i), "") // not every gauge has a direction
				values[Subject{l[0], l[1], l[2], l[3], l[4], l[5], l[6], l[7]}] = v
			}
		}
	}
	return values
}
