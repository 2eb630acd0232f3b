package benchmark

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// exporter passes the observations of a bot to the product's detectors.
type exporter struct {
	monitor baseline.Monitor
	feeds   []feed
	gauges  []gauge
}

type feed struct {
	*baseline.Subject
	observations
}

type gauge struct {
	labels labels.Labels
	value  func(now int64) float64
}

// presences lists the baselines of events that can stop arriving, with the starts of the series that they observe.
var presences = []struct{ kpi, events, per string }{
	{"ratings", "bot_csat_score_count", "bot_chats_started_total"},
	{"acceptances", "bot_handover_wait_seconds_count", "bot_handover_requests_total"},
	{"llm_calls", "bot_llm_calls_total", "bot_response_seconds_count"},
}

// total adds up the series that start with a prefix.
func (a *activity) total(prefix string) counter {
	total := make(counter, a.minutes)
	for series, increases := range a.counters {
		if !strings.HasPrefix(series, prefix) {
			continue
		}
		for minute, increase := range increases {
			total[minute] += increase
		}
	}
	return total
}

// thresholdApplies stands in for the product's check that the failures of single chats have not raised the rate. These
// simulators leave such failures out of the observations.
func thresholdApplies(kpi *collectors.Baseline, s *baseline.Subject, now int64) bool {
	const widespread = 0.6 // share of the threshold
	count, failures := s.Sum(now-int64(kpi.Threshold.Window), now)
	return s.ThresholdApplies(now) && (!kpi.Repeats || failures >= widespread*kpi.Threshold.Value*count)
}

// addChannel adds the subjects of a channel, whose series have the given labels.
func (e *exporter) addChannel(channel labels.Labels, a *activity) {
	for s, observed := range a.subjects {
		followed := e.monitor.Add(&s.kpi.Spec, "shop", channel.Get("channel"))
		e.feeds = append(e.feeds, feed{followed, observed})
		followed.Whole = map[string]string{escalated: "handover", abandoned: "abandonment"}[s.outcome]
		own := labels.NewBuilder(channel).Set("kpi", s.kpi.Name)
		own.Set("tool", s.tool).Set("segment", s.segment).Set("outcome", s.outcome).Set("evaluator", s.evaluator)
		e.addGauges(own.Labels(), s.kpi, followed)
	}
	for _, p := range presences {
		kpi := baselineNamed(p.kpi)
		if observed := (observations{a.total(p.per), a.total(p.events)}); kpi != nil && slices.Max(observed.sum) > 0 {
			followed := e.monitor.Add(&kpi.Spec, "shop", channel.Get("channel"))
			e.feeds = append(e.feeds, feed{followed, observed})
			e.addGauges(labels.NewBuilder(channel).Set("kpi", kpi.Name).Labels(), kpi, followed)
		}
	}
	if messages, ok := a.counters[`bot_messages_total{sender="user"}`]; ok {
		followed := e.monitor.Add(&collectors.TrafficBaseline.Spec, "shop", channel.Get("channel"))
		e.feeds = append(e.feeds, feed{followed, observations{messages, make(counter, a.minutes)}})
		e.addGauges(labels.NewBuilder(channel).Set("kpi", collectors.TrafficBaseline.Name).Labels(), collectors.TrafficBaseline, followed)
		e.add(collectors.Silence, channel, func(now int64) float64 { return followed.Silence(now).Length.Seconds() })
		onset := func(value string) labels.Labels { return labels.NewBuilder(channel).Set("onset", value).Labels() }
		e.add(collectors.SilenceUsual, onset(collectors.AnyOnset), func(now int64) float64 { return followed.Silence(now).Usual })
		e.add(collectors.SilenceUsual, onset(collectors.SuddenOnset), func(now int64) float64 { return followed.Silence(now).Interrupted })
		e.add(collectors.SilenceUsual, onset(collectors.BusyOnset), func(now int64) float64 { return followed.Silence(now).Initial })
	}
}

func (e *exporter) addGauges(own labels.Labels, kpi *collectors.Baseline, s *baseline.Subject) {
	e.add(collectors.RecentRate, own, s.Recent)
	e.add(collectors.ThresholdApplies, own, func(now int64) float64 { return oneIf(thresholdApplies(kpi, s, now)) })
	for i, times := range collectors.Worsened.Values {
		worsened := labels.NewBuilder(own).Set("worsened", times).Labels()
		e.add(collectors.IncidentWorsening, worsened, func(now int64) float64 { return s.Status(0, now).Worsened[i] })
	}
	for i, test := range kpi.Tests {
		directed := labels.NewBuilder(own).Set("direction", kpi.Direction(test)).Labels()
		e.add(collectors.BaselineDeviation, directed, func(now int64) float64 { return s.Status(i, now).Deviation })
		e.add(collectors.IncidentExplained, directed, func(now int64) float64 { return s.Status(i, now).Explained })
		e.add(collectors.IncidentStart, directed, func(now int64) float64 { return float64(s.Status(i, now).Start) / 1e9 })
		e.add(collectors.IncidentObservations, directed, func(now int64) float64 { return s.Status(i, now).Observations })
		e.add(collectors.IncidentObserved, directed, func(now int64) float64 { return s.Status(i, now).Observed })
		e.add(collectors.IncidentExpected, directed, func(now int64) float64 { return s.Status(i, now).Expected })
	}
}

func (e *exporter) add(d *metric.Def, own labels.Labels, value func(now int64) float64) {
	e.gauges = append(e.gauges, gauge{labels.NewBuilder(own).Set("__name__", d.Name).Labels(), value})
}

// count counts the events of a minute, and moves on to the next.
func (e *exporter) count(minute int) {
	start := timeOf(minute).UnixNano()
	for _, f := range e.feeds {
		if count, sum := uint32(f.count[minute]), uint32(f.sum[minute]); count > 0 || sum > 0 {
			f.Observe(start+int64(30*time.Second), count, sum)
		}
	}
	e.monitor.Advance(start + int64(time.Minute))
}
