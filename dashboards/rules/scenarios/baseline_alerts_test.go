package scenarios

import (
	"slices"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func withLabels(d *metric.Def, labels string) string { return d.Name + "{" + labels + "}" }

// fixed completes the scenario for the fixed threshold of an alert that also compares with usual values.
// The labels select the exporter's gauges.
func (s scenario) fixed(labels string, threshold, minCount float64, windows ...time.Duration) scenario {
	s.rule += " fixed"
	s.inputs = s.inputs.with(inputs{"applies": gauge(withLabels(collectors.ThresholdApplies, labels), 1, 1)})
	s.condition = func(h randomHistory) bool {
		high := slices.ContainsFunc(windows, func(w time.Duration) bool { return rateAbove(h, w, threshold, minCount) })
		return high && h.value("applies") != 0
	}
	return s
}

// fixedHandovers is like fixed for the handover rate, whose 1h window also needs more handovers than chance explains.
func (s scenario) fixedHandovers() scenario {
	s = s.fixed(`kpi="handover"`, 0.3, 50, day)
	highForADay := s.condition
	s.condition = func(h randomHistory) bool {
		highForAnHour := rateAbove(h, hour, 0.3, 50) && h.increase(hour, "bad") > 0.2*h.increase(hour, "bad", "good")+15
		return highForADay(h) || highForAnHour && h.value("applies") != 0
	}
	return s
}

// learned completes the scenario for a rule that reads the exporter's gauges, which have the given labels.
// The exporter detects the incident when half of it has passed.
func (s scenario) learned(labels string, usual, observed float64) scenario {
	s.rule += " learned"
	return s.withIncident(labels, usual, observed)
}

// withIncident is like learned, but for a rule that has another suffix.
func (s scenario) withIncident(labels string, usual, observed float64) scenario {
	const observations = 300
	detected := func(d *metric.Def, value float64) input {
		in := gauge(withLabels(d, labels), 0, value)
		in.delay = s.lasts / 2
		return in
	}
	s.inputs = s.inputs.with(inputs{
		"deviation":    detected(collectors.BaselineDeviation, 2),
		"start":        detected(collectors.IncidentStart, float64(now.Add(-s.lasts).Unix())),
		"observations": detected(collectors.IncidentObservations, observations),
		"observed":     detected(collectors.IncidentObserved, observations*observed),
		"expected":     detected(collectors.IncidentExpected, observations*usual),
	})
	s.step = minute
	s.condition = func(h randomHistory) bool { return h.value("deviation") >= 1 }
	return s
}

// usualValue returns the counters from which charts draw the usual value of a KPI.
func usualValue(labels string, hourly, usual float64) inputs {
	return inputs{"baseline": counter(withLabels(collectors.BaselineObservations, labels), hourly, hourly).
		also(withLabels(collectors.BaselineExpected, labels), usual)}
}

// worseThanUsual returns incidents of various lengths for the rules that fire if a KPI is worse than usual.
func worseThanUsual() (list []scenario) {
	for _, window := range []time.Duration{20 * minute, 3 * hour, 3 * day} {
		list = append(list, provenWithin(window)...)
	}
	return list
}

// provenWithin returns incidents with so few observations that it takes about the given window to prove them.
func provenWithin(window time.Duration) []scenario {
	many, few := 300/window.Hours(), 8/window.Hours() // events per hour
	incident := func(rule string, in inputs, c chart) scenario {
		return scenario{rule: rule, variant: model.Duration(window).String(), lasts: window * 9 / 10, inputs: in, chart: c}
	}
	// A rate rises from 3% to a value that is below its fixed threshold.
	rise := func(rule, labels string, kpi func(hourly, before, during float64) inputs, to float64, c chart) scenario {
		in := kpi(many, 0.03, to).with(usualValue(labels, many, 0.03))
		return incident(rule, in, c).learned(labels+`,direction="up"`, 0.03, to)
	}
	// The chart of feedback shows the positive rate, which must fall by a tenth although the incident fills only part of an hour.
	negative := 0.19
	if window < hour {
		negative = 0.38
	}
	// All calls fail, but they are too few for the fixed threshold.
	failure := func(rule, labels string, kpi func(hourly, before, during float64) inputs, c chart) scenario {
		return incident(rule, kpi(few, 0, 1).with(usualValue(labels, few, 0)), c).learned(labels, 0, 1)
	}
	const csat, acme = `kpi="csat"`, `kpi="segment_outcome",segment="acme & co",outcome="abandoned"`
	segment := incident("BotSegmentUnhealthy", segments(many).with(usualValue(acme, many, 0.07)), above("abandoned", usualLine+", abandoned"))
	segment.lasts = window * 3 / 5
	return []scenario{
		rise("BotHandoverRateHigh", `kpi="handover"`, handovers, 0.19, above("rate", usualLine)),
		rise("BotFallbackRateHigh", `kpi="fallback"`, fallbacks, 0.19, above("rate", usualLine)),
		rise("BotChatsAbandoned", `kpi="abandonment"`, abandonments, 0.19, above("rate", usualLine)),
		rise("BotNegativeFeedbackHigh", `kpi="negative_feedback"`, feedback, negative, below("rate", usualLine)),
		failure("BotModelErrorsHigh", `kpi="llm_errors"`, llmErrors, above(latestDot+", BOT openai gpt-5", "usual, BOT")),
		failure("BotToolErrorsHigh", `kpi="tool_errors",tool="search"`, toolErrors, above(latestDot+", BOT search", zeroLine)),
		incident("BotCSATDropped", csatRatings(many, 4.2, 2.8).with(usualValue(csat, many, 4.2)), below("CSAT score", usualLine)).
			learned(csat, 4.2, 2.8),
		segment.learned(acme, 0.07, 0.3),
	}
}
