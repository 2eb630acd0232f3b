package collectors

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the quality module, which tracks guardrail checks and evaluations of chats and
// responses.
var (
	Guardrail       = metric.FreeFormLabel("guardrail", MaxNames, metric.PerExporter)
	GuardrailChecks = metric.Counter("bot_guardrail_checks_total",
		"Number of guardrail checks, by result. The source is 'input' for user messages and 'output' for LLM responses.",
		Guardrail, metric.EnumLabel[event.Side]("source"), metric.EnumLabel[event.Verdict]("result"))
	EvaluationEvaluator = metric.FreeFormLabel("evaluator", MaxNames, metric.PerExporter+", together with label")
	EvaluationLabel     = metric.FreeFormLabel("label", MaxNames, metric.PerExporter+", together with evaluator")
	Evaluations         = metric.Counter("bot_evaluations_total",
		"Number of evaluations of chats and responses, by evaluator and by the label that the evaluator assigned. The label is "+
			"empty if the evaluation has only a score.",
		EvaluationEvaluator, EvaluationLabel)
	Evaluator       = metric.FreeFormLabel("evaluator", MaxNames, metric.PerExporter)
	EvaluationScore = metric.Histogram("bot_evaluation_score",
		"Evaluation scores of chats and responses, from 0 to 1, by evaluator.",
		[]float64{0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1}, Evaluator)
)

// KPIs of quality.
var (
	Checks = Number("Guardrail checks",
		"Number of safety checks that guardrails ran on user messages and LLM responses.",
		All(GuardrailChecks)).formerly("Safety checks")
	FlaggedChecks = Ratio("Guardrail flag rate",
		"Percentage of guardrail checks that found a problem but let the message through.",
		All(GuardrailChecks).Is("result", event.Flagged), All(GuardrailChecks)).formerly("Flagged").missingIsZero().
		perChat(flaggedChecks, allChecks)
	BlockedChecks = Ratio("Guardrail block rate",
		"Percentage of guardrail checks that blocked the message.",
		All(GuardrailChecks).Is("result", event.Blocked),
		All(GuardrailChecks)).formerly("Blocked").missingIsZero().perChat(blockedChecks, allChecks)
	AllEvaluations = Number("Evaluations",
		"Number of times that a person or an automated evaluator assessed a chat or a response.",
		All(Evaluations))
	AverageEvaluationScore = Mean("Average evaluation score",
		"Average score that all evaluators together gave to chats and responses, on a scale from 0 to 1.",
		UnitScore, All(EvaluationScore)).formerly("Average score, 0 to 1").noDirection()
	ScoreByEvaluator = Mean("",
		"Average score from each evaluator, on a scale from 0 to 1. The meaning of a high score depends on the evaluator.",
		UnitScore, All(EvaluationScore)).groupBy("Score by evaluator", Evaluator).noDirection().
		perChat(scorePoints.By(evaluatorOf), givenScores.By(evaluatorOf))
)

// The numerators and denominators of the KPIs for a single chat.
var (
	allChecks     = kindTally("guardrail_checks", event.GuardrailChecked)
	flaggedChecks = EventTally("flagged_checks", func(f *session.Fact) bool { return f.Verdict == event.Flagged })
	blockedChecks = EventTally("blocked_checks", func(f *session.Fact) bool { return f.Verdict == event.Blocked })
	givenScores   = EventTally("scores", func(f *session.Fact) bool { return f.HasGrade })
	scorePoints   = &Tally{Name: "score_points", Billionths: true, OfEvent: func(f *session.Fact) int64 { return int64(f.Grade) }}
	scorePercent  = &Tally{Name: "score_percent", OfEvent: func(f *session.Fact) int64 { return (int64(f.Grade) + 5e6) / 1e7 }}
)

// EvaluationBaseline observes the scores of each evaluator. A high score is bad for some evaluators, such as one that
// detects hallucinations.
var EvaluationBaseline = &Baseline{
	Spec: baseline.Spec{
		Name: "evaluation_score", Scale: baseline.Score, Tests: []baseline.Test{baseline.Worse, baseline.Better}, Margin: 0.25,
		Causes: llmOutage, Aftermath: time.Hour,
	},
	Per: []metric.Label{Evaluator}, GaugesOnly: true,
	Alerts: []string{"BotEvaluationScoreDropped"}, rank: 9,
	Measures: []Measure{{Title: "Evaluation score", KPI: ScoreByEvaluator.perChat(scorePercent, givenScores.By(evaluatorOf))}},
	kinds:    []event.Kind{event.EvaluationGiven},
}

func evaluatorOf(f *session.Fact) string { return f.Evaluator }

func newQuality(d deps) *Module {
	guardrails := metric.NewLabelLimit("guardrails", d.cfg.MaxGuardrails, Guardrail)
	judgements := metric.NewLabelLimit("evaluations", d.cfg.MaxEvaluations, EvaluationEvaluator, EvaluationLabel)
	evaluators := metric.NewLabelLimit("evaluators", d.cfg.MaxEvaluators, Evaluator)
	checks := metric.NewFreeFormCounterVec(GuardrailChecks, d.pairs, d.overflow, guardrails)
	evaluations := metric.NewFreeFormCounterVec(Evaluations, d.pairs, d.overflow, judgements)
	scores := metric.NewFreeFormHistogramVec(EvaluationScore, d.pairs, d.overflow, evaluators)
	return &Module{
		Name: "quality", Title: "Quality",
		families:  []metric.Family{checks, evaluations, scores},
		kinds:     []event.Kind{event.GuardrailChecked, event.EvaluationGiven},
		itemLimit: evaluators,
		count: func(f *session.Fact) {
			switch f.Kind {
			case event.GuardrailChecked:
				checks.Inc(f.Pair, f.Clock, f.Guardrail, f.Side.String(), f.Verdict.String())
			case event.EvaluationGiven:
				evaluations.Inc(f.Pair, f.Clock, f.Evaluator, f.Label)
				if f.HasGrade {
					scores.ObserveNanos(f.Pair, f.Clock, int64(f.Grade), f.Evaluator)
				}
			}
		},
		Signals: []Signal{
			signal("guardrail checks", All(GuardrailChecks)).from(event.GuardrailChecked),
			signal("evaluations", All(Evaluations), EvaluationScore).from(event.EvaluationGiven),
		},
		KPIs:      []KPI{Checks, FlaggedChecks, BlockedChecks, AllEvaluations, AverageEvaluationScore, ScoreByEvaluator},
		Baselines: []*Baseline{EvaluationBaseline},
		Headlines: []KPI{Checks, BlockedChecks, AllEvaluations, AverageEvaluationScore},
	}
}
