package collectors

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the llm module, which tracks LLM calls, their token usage, their duration and their
// cost.
var (
	Provider = metric.FreeFormLabel("provider", MaxNames, metric.PerBotAndChannel+", together with model")
	Model    = metric.FreeFormLabel("model", MaxNames, metric.PerBotAndChannel+", together with provider")
	Currency = metric.FreeFormLabel("currency", MaxNames, metric.PerExporter)
	LLMCalls = metric.Counter("bot_llm_calls_total",
		"Number of LLM calls. The error label is empty for successful calls.",
		Provider, Model, metric.EnumLabel[event.Operation]("operation"), Error)
	LLMInputTokens = metric.Counter("bot_llm_input_tokens_total",
		"Number of input tokens in LLM calls, including tokens read from or written to the cache.",
		Provider, Model)
	LLMOutputTokens = metric.Counter("bot_llm_output_tokens_total",
		"Number of output tokens in LLM calls, including reasoning tokens.",
		Provider, Model)
	LLMCacheReadTokens = metric.Counter("bot_llm_cache_read_tokens_total",
		"Number of input tokens that were read from the LLM provider's cache.",
		Provider, Model)
	LLMCacheWriteTokens = metric.Counter("bot_llm_cache_write_tokens_total",
		"Number of input tokens that were written to the LLM provider's cache.",
		Provider, Model)
	LLMReasoningTokens = metric.Counter("bot_llm_reasoning_tokens_total",
		"Number of output tokens that LLMs used for reasoning.",
		Provider, Model)
	LLMDuration = metric.Histogram("bot_llm_duration_seconds",
		"Duration of LLM calls.",
		callBuckets, Provider, Model)
	LLMFirstChunk = metric.Histogram("bot_llm_time_to_first_chunk_seconds",
		"Time to first token, measured until the first chunk of a streamed LLM response arrived.",
		callBuckets, Provider, Model)
	LLMCost = metric.Counter("bot_llm_cost_total",
		"Cost of LLM calls, in the currency given by the currency label.",
		Provider, Model, Currency)
	LLMMonthCost = metric.Gauge("bot_llm_month_cost",
		"Cost of LLM calls since the start of the calendar month, in the currency given by the currency label.",
		Provider, Model, Currency)
	LLMUnpricedCalls = metric.Counter("bot_llm_unpriced_calls_total",
		"Number of LLM calls that used tokens but were reported without a cost. The cost metrics do not include these calls.",
		Provider, Model)
)

// KPIs of language models.
var (
	AllLLMCalls = Number("LLM calls",
		"Number of calls to large language models, including failed calls.",
		All(LLMCalls)).formerly("Model calls")
	FailedLLMCalls = Ratio("LLM error rate",
		"Percentage of LLM calls that failed with an error.",
		Failed(LLMCalls), All(LLMCalls)).formerly("Failed model calls").
		missingIsZero().perChat(failedModelCalls, modelCalls)
	MeanLLMCallDuration = Mean("Average LLM latency",
		"Average duration of an LLM call. Calls that were reported without a duration are not included.",
		UnitSeconds, All(LLMDuration)).formerly("Average duration of a call").minChange(0.5)
	// Cost is grouped by currency, because amounts in different currencies cannot be added.
	Cost = KPI{
		Description: "Total cost of LLM calls. Currencies are not converted, and calls without a known cost are not included.",
		Unit:        UnitMoney, Numerator: All(LLMCost),
	}.groupBy("LLM cost by currency", Currency).formerly("Cost by currency").primary().perChat(callCost, nil)
	UnpricedCalls = Number("Unpriced LLM calls",
		"Number of LLM calls that used tokens but have no known cost. The LLM cost does not include these calls.",
		All(LLMUnpricedCalls)).formerly("Calls without a price").perChat(unpricedCalls, nil)
)

// LLMErrorBaseline observes the calls to all models together.
var LLMErrorBaseline = &Baseline{
	Spec: baseline.Spec{
		Name: "llm_errors", Scale: baseline.Rate, Tests: onlyWorse, Repeats: true,
		Threshold: baseline.Threshold{Value: 0.1, Window: 6 * time.Hour},
	},
	Alerts: []string{"BotModelErrorsHigh"}, rank: 6,
	Measures: []Measure{{Title: "LLM error rate", KPI: FailedLLMCalls}},
	kinds:    []event.Kind{event.LLMCalled},
}

// LLMCallsBaseline notices if the bot keeps answering, but no longer reports LLM calls. A user's messages to a human agent need no
// call, so it does not observe those.
var LLMCallsBaseline = presence(Baseline{
	Spec:  baseline.Spec{Name: "llm_calls", Bursts: true, Causes: []string{FallbackBaseline.Name, AbandonmentBaseline.Name}},
	rank:  12,
	kinds: []event.Kind{event.LLMCalled, event.MessageBot},
}, "Share of responses with an LLM call", modelCalls, botAnswers)

// The numerators and denominators of the KPIs for a single chat.
var (
	modelCalls       = kindTally("model_calls", event.LLMCalled)
	failedModelCalls = EventTally("failed_model_calls", func(f *session.Fact) bool { return f.Kind == event.LLMCalled && f.Error != "" })
	botAnswers       = EventTally("bot_answers", func(f *session.Fact) bool { return f.Kind == event.MessageBot && f.IsFirstAnswer })
	unpricedCalls    = EventTally("unpriced_calls", isUnpriced)
	inputTokens      = &Tally{Name: "input_tokens", OfEvent: func(f *session.Fact) int64 { return int64(f.Tokens.Input) }}
	outputTokens     = &Tally{Name: "output_tokens", OfEvent: func(f *session.Fact) int64 { return int64(f.Tokens.Output) }}
	callCost         = &Tally{
		Name: "cost", Billionths: true,
		OfEvent: func(f *session.Fact) int64 { return int64(f.Cost) },
		Item:    func(f *session.Fact) string { return f.Currency },
	}
)

func isUnpriced(f *session.Fact) bool { return !f.HasCost && f.Tokens.Input+f.Tokens.Output > 0 }

var modelTable = breakdown("Models", "The cost does not include calls without a known price.",
	Dimension{"Provider", Provider}, Dimension{"Model", Model}).
	column("Calls", AllLLMCalls).
	column("Errors", countOf(Failed(LLMCalls))).
	column("Error rate", FailedLLMCalls).
	column("Average latency", MeanLLMCallDuration).
	optionalColumn("Input tokens", countOf(All(LLMInputTokens))).
	optionalColumn("Output tokens", countOf(All(LLMOutputTokens))).
	optionalColumn("Cost", Cost).
	splits(FailedLLMCalls.Name, FailedLLMCalls).
	splits(MeanLLMCallDuration.Name, MeanLLMCallDuration)

func newLLM(d deps) *Module {
	models := metric.NewLabelLimit("admitted", d.cfg.MaxModels, Provider, Model)
	errors := metric.NewLabelLimit("errors", d.cfg.MaxErrors, Error)
	currencies := metric.NewLabelLimit("currencies", d.cfg.MaxCurrencies, Currency)
	counter := func(def *metric.Def, more ...*metric.LabelLimit) *metric.FreeFormCounterVec {
		return metric.NewFreeFormCounterVec(def, d.pairs, d.overflow, append([]*metric.LabelLimit{models}, more...)...)
	}
	calls := counter(LLMCalls, errors)
	input := counter(LLMInputTokens)
	output := counter(LLMOutputTokens)
	cacheRead := counter(LLMCacheReadTokens)
	cacheWrite := counter(LLMCacheWriteTokens)
	reasoning := counter(LLMReasoningTokens)
	duration := metric.NewFreeFormHistogramVec(LLMDuration, d.pairs, d.overflow, models)
	firstChunk := metric.NewFreeFormHistogramVec(LLMFirstChunk, d.pairs, d.overflow, models)
	cost := metric.NewFreeFormAmountVec(LLMCost, d.pairs, d.overflow, models, currencies)
	month := metric.NewMonthVec(LLMMonthCost, cost, func(clock int64) int64 {
		return session.EndOfMonth(time.Unix(0, clock).In(d.cfg.Session.Location)).UnixNano()
	})
	unpriced := metric.NewCompanionCounterVec(LLMUnpricedCalls, d.pairs, models)
	return &Module{
		Name: "llm", Title: "Language models",
		families: []metric.Family{calls, input, output, cacheRead, cacheWrite, reasoning, duration, firstChunk, cost, month, unpriced},
		kinds:    []event.Kind{event.LLMCalled},
		count: func(f *session.Fact) {
			if f.Kind != event.LLMCalled {
				return
			}
			labels := calls.Inc(f.Pair, f.Clock, f.Provider, f.Model, f.Operation.String(), f.Error)
			addTokens(input, f, f.Tokens.Input)
			addTokens(output, f, f.Tokens.Output)
			addTokens(cacheRead, f, f.Tokens.CacheRead)
			addTokens(cacheWrite, f, f.Tokens.CacheWrite)
			addTokens(reasoning, f, f.Tokens.Reasoning)
			if f.HasDuration {
				duration.ObserveNanos(f.Pair, f.Clock, int64(f.Duration), f.Provider, f.Model)
			}
			if f.HasFirstChunk {
				firstChunk.ObserveNanos(f.Pair, f.Clock, int64(f.FirstChunk), f.Provider, f.Model)
			}
			if f.Cost > 0 {
				month.AddNanos(f.Pair, f.Clock, f.Cost, cost.AddNanos(f.Pair, f.Clock, f.Cost, f.Provider, f.Model, f.Currency)...)
			} else if isUnpriced(f) {
				unpriced.Inc(f.Pair, f.Clock, labels[0], labels[1])
			}
		},
		Signals: []Signal{signal("LLM calls", All(LLMCalls), LLMDuration, LLMCost, LLMUnpricedCalls).from(event.LLMCalled).
			reveals(AspectCost)},
		KPIs:       []KPI{AllLLMCalls, FailedLLMCalls, MeanLLMCallDuration, Cost, UnpricedCalls},
		Baselines:  []*Baseline{LLMErrorBaseline, LLMCallsBaseline},
		Breakdowns: []Breakdown{modelTable},
		ChatColumns: []KPI{
			countOf(All(LLMInputTokens)).perChat(inputTokens, nil),
			countOf(All(LLMOutputTokens)).perChat(outputTokens, nil),
		},
		Headlines: []KPI{
			AllLLMCalls, Cost, UnpricedCalls, FailedLLMCalls, MeanLLMCallDuration,
			AllLLMCalls.groupBy("LLM calls by model", Model).formerly("Calls by model"),
		},
	}
}

// addTokens adds tokens to a counter. It skips a count of zero so that no empty series is created.
func addTokens(to *metric.FreeFormCounterVec, f *session.Fact, tokens uint64) {
	if tokens > 0 {
		to.Add(f.Pair, f.Clock, tokens, f.Provider, f.Model)
	}
}
