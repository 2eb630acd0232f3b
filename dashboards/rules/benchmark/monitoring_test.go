package benchmark

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var promParser = parser.NewParser(parser.Options{})

// A counter holds the increase of a series in each minute.
type counter []float64

// add ignores events after the end of the simulation.
func (c counter) add(minute int, amount float64) {
	if minute < len(c) {
		c[minute] += amount
	}
}

// A subject is something whose usual value the exporter learns.
type subject struct {
	kpi                               *collectors.Baseline
	tool, segment, outcome, evaluator string
}

// observations holds the input of a subject's profile.
type observations struct{ count, sum counter }

func (o observations) add(minute int, value float64) {
	o.count.add(minute, 1)
	o.sum.add(minute, value)
}

// activity holds what happened on one channel of a bot.
type activity struct {
	minutes  int
	counters map[string]counter // by series
	subjects map[subject]observations
}

func newActivity(minutes int) *activity {
	return &activity{minutes, map[string]counter{}, map[subject]observations{}}
}

func (a *activity) counter(series string) counter {
	if a.counters[series] == nil {
		a.counters[series] = make(counter, a.minutes)
	}
	return a.counters[series]
}

func (a *activity) observations(s subject) observations {
	if _, ok := a.subjects[s]; !ok {
		a.subjects[s] = observations{make(counter, a.minutes), make(counter, a.minutes)}
	}
	return a.subjects[s]
}

// monitoring is an exporter and the Prometheus server that scrapes it from minute 0 on.
type monitoring struct {
	rules              *promtest.Rules
	scrapeInterval     int
	evaluationInterval int // 0 for the interval in the rule files
	retention          int // 0 to keep all samples
	prometheusDown     []period
	exporterDown       period // the exporter has caught up when it is scraped again
}

func (m monitoring) isPrometheusDown(minute int) bool {
	return slices.ContainsFunc(m.prometheusDown, func(p period) bool { return p.contains(minute) })
}

func (m monitoring) evaluate(t *testing.T, history promtest.History, p period) *promtest.Evaluation {
	return m.rules.Evaluate(t, history, promtest.Server{
		From:      timeOf(p.from),
		Until:     timeOf(p.until - 1),
		Interval:  duration(m.evaluationInterval),
		Retention: duration(m.retention),
		Down:      func(at time.Time) bool { return m.isPrometheusDown(minuteOf(at)) },
	})
}

// scrape returns the series of a bot that the rules read. A sample includes the events of all earlier minutes.
func (m monitoring) scrape(t *testing.T, channels ...*activity) promtest.History {
	history := m.readiness(channels[0].minutes)
	var e exporter
	for i, a := range channels {
		name := []string{"web", "app", "whatsapp", "voice"}[i]
		channel := labels.FromStrings("job", "bot-exporter", "bot", "shop", "channel", name)
		history = append(history, m.scrapeCounters(t, channel, a)...)
		e.addChannel(channel, a)
	}
	return sorted(append(history, m.scrapeGauges(&e, channels[0].minutes)...))
}

func (m monitoring) readiness(minutes int) promtest.History {
	ready := labels.FromStrings("__name__", "bot_exporter_ready", "job", "bot-exporter")
	return promtest.History{m.series(ready, period{0, minutes}, func(int) float64 { return 1 })}
}

func sorted(history promtest.History) promtest.History {
	slices.SortFunc(history, func(a, b promql.Series) int { return labels.Compare(a.Metric, b.Metric) })
	return history
}

func (m monitoring) scrapeCounters(t *testing.T, channel labels.Labels, a *activity) (history promtest.History) {
	for name, increases := range a.counters {
		own, err := promParser.ParseMetric(name)
		require.NoError(t, err)
		all := channel.Map()
		maps.Copy(all, own.Map())
		metric := labels.FromMap(all)
		if !m.rules.Reads(metric) {
			continue
		}
		exists := period{0, a.minutes}
		totals := make([]float64, a.minutes+1)
		for minute, increase := range increases {
			totals[minute+1] = totals[minute] + increase
			if totals[minute] == 0 && own.Has("error") {
				exists.from = minute - minute%m.scrapeInterval // the exporter reports 0 just before the first error
			}
		}
		history = append(history, m.series(metric, exists, func(minute int) float64 { return totals[minute] }))
	}
	return history
}

func (m monitoring) scrapeGauges(e *exporter, minutes int) (history promtest.History) {
	gauges := slices.DeleteFunc(e.gauges, func(g gauge) bool { return !m.rules.Reads(g.labels) && !logNotifications })
	values := make([][]float64, len(gauges))
	for minute := range minutes {
		if minute%m.scrapeInterval == 0 {
			now := timeOf(minute).UnixNano()
			for i, g := range gauges {
				values[i] = append(values[i], g.value(now))
			}
		}
		e.count(minute)
	}
	for i, g := range gauges {
		history = append(history, m.series(g.labels, period{0, minutes}, func(minute int) float64 { return values[i][minute/m.scrapeInterval] }))
	}
	return history
}

func (m monitoring) series(metric labels.Labels, exists period, valueAt func(minute int) float64) promql.Series {
	points := make([]promql.FPoint, 0, exists.until/m.scrapeInterval+1)
	for minute := exists.from; minute < exists.until; minute += m.scrapeInterval {
		if m.isPrometheusDown(minute) {
			continue
		}
		point := promql.FPoint{T: timeOf(minute).UnixMilli(), F: valueAt(minute)}
		if m.exporterDown.contains(minute) {
			point.F = math.Float64frombits(value.StaleNaN)
		}
		points = append(points, point)
	}
	return promql.Series{Metric: metric, Floats: points}
}
