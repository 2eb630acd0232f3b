package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Baseline declares that the exporter learns the usual value of a KPI.
type Baseline struct {
	Name  string // value of the label kpi
	KPI   KPI
	Scale baseline.Scale
	Per   []metric.Label // labels, besides bot and channel, for whose values the KPI is learned separately
}

// MaxFailuresPerChat is the number of failures, such as fallbacks, after which a baseline ignores the rest of a chat.
const MaxFailuresPerChat = 2

// Metrics that compare KPIs with their usual values.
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
)

func baselineCounter(name, help string) *metric.Def {
	return metric.Counter(name, help, BaselineKPI, Tool.OrNone(), Segment.OrNone(), SegmentChats.Label("outcome"))
}

// Baselines of KPIs.
var (
	HandoverBaseline    = &Baseline{Name: "handover", KPI: ChatsHandoverRate, Scale: baseline.Rate}
	CSATBaseline        = &Baseline{Name: "csat", KPI: AverageFirstScore, Scale: baseline.Rating}
	FallbackBaseline    = &Baseline{Name: "fallback", KPI: FallbackRate, Scale: baseline.Rate}
	AbandonmentBaseline = &Baseline{Name: "abandonment", KPI: AbandonedChats, Scale: baseline.Rate}
	FeedbackBaseline    = &Baseline{Name: "negative_feedback", KPI: NegativeFirstShare, Scale: baseline.Rate}
	LLMErrorBaseline    = &Baseline{Name: "llm_errors", KPI: FailedLLMCalls, Scale: baseline.Rate}
	ToolErrorBaseline   = &Baseline{Name: "tool_errors", KPI: FailedCallsOfTools, Scale: baseline.Rate, Per: []metric.Label{Tool}}
	SegmentBaseline     = &Baseline{Name: "segment_outcome", Scale: baseline.Rate, Per: []metric.Label{Segment, SegmentChats.Label("outcome")}}
)
