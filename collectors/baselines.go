package collectors

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Baseline declares that the exporter learns the usual value of a KPI. It is declared next to the KPI, and listed in
// [Module.Baselines].
type Baseline struct {
	Name     string // value of the label kpi
	Scale    baseline.Scale
	Per      []metric.Label // labels, besides bot and channel, for whose values the KPI is learned separately; Tool or Segment comes first
	Measures []Measure

	kinds  []event.Kind // kinds of the events that are observed; empty if closed chats are observed instead
	capped bool         // whether MaxFailuresPerChat applies
}

// Measure is a quotient that a [Baseline] learns. Its denominator counts the observations, and its numerator sums
// their values. A Set reads them from the tallies in [KPI.PerChat].
type Measure struct {
	KPI     KPI
	Outcome string // value of the label outcome, which distinguishes the measures of one baseline
}

// MaxFailuresPerChat is the number of failures, such as fallbacks, after which a baseline ignores the rest of a chat.
const MaxFailuresPerChat = session.MaxFailures

// Metrics that compare KPIs with their usual values. They belong to no module.
var (
	BaselineKPI = metric.OneOf("kpi", "handover", "csat", "fallback", "abandonment", "negative_feedback", "llm_errors", "tool_errors",
		"segment_outcome")
	BaselineObservations = baselineCounter("bot_baseline_observations_total",
		"Number of observations of a KPI, such as chats or ratings, that were compared with its usual value.")
	BaselineObserved = baselineCounter("bot_baseline_observed_total",
		"Sum of the observed values, such as the number of chats with a handover or the sum of the CSAT ratings.")
	BaselineExpected = baselineCounter("bot_baseline_expected_total",
		"Sum of the values that were usual at the time of each observation.")
	BaselineVariance = baselineCounter("bot_baseline_variance_total",
		"Variance that chance causes in the sum of the observed values.")
	BaselineTolerance = baselineCounter("bot_baseline_tolerance_total",
		"Amount by which the sum of the observed values can be worse than expected on an ordinary bad day.")

	BaselineMetrics = []*metric.Def{BaselineObservations, BaselineObserved, BaselineExpected, BaselineVariance, BaselineTolerance}
)

func baselineCounter(name, help string) *metric.Def {
	outcome := metric.OneOf("outcome", session.Escalated.String(), session.Abandoned.String())
	return metric.Counter(name, help, BaselineKPI, Tool.OrNone(), Segment.OrNone(), outcome)
}

// IsBaseline reports whether d is one of the [BaselineMetrics].
func IsBaseline(d *metric.Def) bool { return slices.Contains(BaselineMetrics, d) }

// isPer reports whether the KPI is learned separately for each value of the label, which is Tool or Segment.
func (b *Baseline) isPer(label *metric.Label) bool {
	return len(b.Per) > 0 && b.Per[0].Name == label.Name
}
