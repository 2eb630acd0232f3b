package collectors

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Baseline declares that the exporter learns the usual value of a KPI. It is declared next to the KPI, and listed in
// [Module.Baselines].
type Baseline struct {
	baseline.Spec // its name is the value of the label kpi
	// Per lists the labels, besides bot and channel, for whose values the KPI is learned separately. The first is the item.
	Per      []metric.Label
	Measures []Measure
	// GaugesOnly says that the baseline has no series of the [BaselineCounters].
	GaugesOnly bool
	// Alerts names the alerts that read this baseline alone, because alerts do not have the label kpi.
	Alerts []string
	// FindsCause says that the exporter searches for the cause of a worsening, as the command why does for the first of the Alerts.
	// The alerts on tools, models and segments need no search, because they already name their subject.
	FindsCause bool

	rank  int          // orders the values of the label kpi; a baseline without a rank comes last
	kinds []event.Kind // kinds of the events that are observed; empty if closed chats are observed instead
}

// Measure is a quotient that a [Baseline] learns. Its denominator counts the observations, and its numerator sums
// their values. A Set reads them from the tallies in [KPI.PerChat].
type Measure struct {
	Title   string // names the quotient on the status page
	KPI     KPI
	Outcome string // value of the label outcome, which distinguishes the measures of one baseline

	needs       signalSet   // the measure is learned only once the bot has shown this signal
	shownBy     *metric.Def // the KPI counter of that signal
	changesWith signalSet   // the measure, which observes closed chats, is learned again when the bot first shows this signal
}

// Direction returns the way in which the KPI moves in the incidents that a test finds.
func (b *Baseline) Direction(test baseline.Test) string {
	worseIsUp := b.Scale.Worst > b.Scale.Best
	if worseIsUp == (test == baseline.Worse) {
		return Up
	}
	return Down
}

// Shorthands for the declarations of baselines.
var (
	onlyWorse    = []baseline.Test{baseline.Worse}
	onlyCollapse = []baseline.Test{baseline.Collapse}
	llmOutage    = []string{LLMErrorBaseline.Name}
)

// Other modules name these baselines as causes, and must compile without the module handover.
const handoverName, acceptancesName = "handover", "acceptances"

// presence completes the declaration of a baseline that notices when the events of one tally no longer follow those of another.
func presence(b Baseline, title string, events, per *Tally) *Baseline {
	b.Scale = baseline.Rate
	b.Tests = onlyCollapse
	b.Presence = true
	b.Aftermath = time.Hour
	b.Measures = []Measure{{Title: title, KPI: KPI{}.perChat(events, per)}}
	b.GaugesOnly = true
	return &b
}

// Baselines lists the baselines of all modules, except for twins, which have no series of their own.
var Baselines = declaredBaselines()

func declaredBaselines() (list []*Baseline) {
	for _, m := range modules(newDeps(Defaults())) {
		list = append(list, m.Baselines...)
	}
	list = slices.DeleteFunc(list, func(b *Baseline) bool { return b.TwinOf != "" })
	slices.SortStableFunc(list, func(a, b *Baseline) int { return cmp.Compare(cmp.Or(a.rank, math.MaxInt), cmp.Or(b.rank, math.MaxInt)) })
	return list
}

// BaselineNamed returns the baseline for a value of the label kpi, or nil if there is none.
func BaselineNamed(name string) *Baseline {
	for _, b := range Baselines {
		if b.Name == name {
			return b
		}
	}
	return nil
}

// KPILabel returns the label kpi, with a value for each of the [Baselines] that matches.
func KPILabel(match func(*Baseline) bool) metric.Label {
	var names []string
	for _, b := range Baselines {
		if match(b) {
			names = append(names, b.Name)
		}
	}
	return metric.OneOf("kpi", names...)
}

// Metrics that compare KPIs with their usual values. They belong to no module.
var (
	BaselineKPI          = KPILabel(func(b *Baseline) bool { return !b.GaugesOnly })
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

	BaselineCounters = []*metric.Def{BaselineObservations, BaselineObserved, BaselineExpected, BaselineVariance, BaselineTolerance}
	BaselineMetrics  = slices.Concat(BaselineCounters, []*metric.Def{Runaways}, alertGauges)
)

var baselineOutcome = metric.OneOf("outcome", session.Escalated.String(), session.Abandoned.String())

func baselineCounter(name, help string) *metric.Def {
	return metric.Counter(name, help, BaselineKPI, Tool.OrNone(), Segment.OrNone(), baselineOutcome)
}

// IsBaseline reports whether d is one of the [BaselineMetrics].
func IsBaseline(d *metric.Def) bool { return slices.Contains(BaselineMetrics, d) }

// isPer reports whether the label holds the KPI's items.
func (b *Baseline) isPer(label *metric.Label) bool {
	return len(b.Per) > 0 && b.Per[0].Name == label.Name
}
