package dashboards

import (
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

const noModelCall, noCost = "No recent data on model calls", "No recent data on cost"

func llmModule() module {
	return module{
		uid: "bot-llm", title: "AI", fill: llmBoard,
		description: "The language models and tools behind the assistant: whether they answer, how fast, and what they cost.",
		headlines: func(b *board) headlines {
			return headlines{numbers: []*panel{b.cost()}}
		},
	}
}

func (b *board) cost() *panel {
	cost, currency := countAll(collectors.LLMCost), "{{"+collectors.Currency.Name+"}}"
	return b.stat("AI cost", "What calls of language models cost, in each currency, and at the earlier time. Calls without a price cost "+
		"more than that.").
		instant(currency, b.total(cost, collectors.Currency)).
		instant(currency+" before", b.scope.KPI(cost, promql.Range, compareOffset, collectors.Currency), color(neutral)).
		instant("calls without a price", b.total(collectors.UnpricedCalls).Where(">", 0), units[collectors.UnitCount]...).
		set(units[collectors.UnitMoney]...).noValue(noCost)
}

func llmBoard(b *board) {
	b.filter(collectors.Model, "Model", collectors.LLMCalls)
	b.quantileWindow = sampledRange // models and tools have thousands of buckets, too many to read every sample
	currency, cost := collectors.Currency, countAll(collectors.LLMCost)
	read := countAll(collectors.LLMInputTokens)

	b.statusRow()
	b.line(6,
		b.kpi(collectors.FailedLLMCalls).noValue(noModelCall),
		b.stat("Duration of a call", "How long 95% of the calls of language models took at most, and until the first part of an answer came, "+
			"where answers are streamed."+estimateNote).
			instant("p95", quantile(0.95, b.of(collectors.LLMDuration), b.quantileWindow)).
			instant("first words, p95", quantile(0.95, b.of(collectors.LLMFirstChunk), b.quantileWindow)).
			set(units[collectors.UnitSeconds]...).noValue(noModelCall),
		b.cost().instant("{{"+currency.Name+"}}, this month", b.of(collectors.LLMMonthCost).Now().Sum(currency)),
		b.stat("Tokens", "Tokens that language models read and wrote, and which share of those read came from a provider's cache, which "+
			"costs less.").
			instant("read", b.total(read)).instant("written", b.total(countAll(collectors.LLMOutputTokens))).
			instant("from the cache", b.total(share("", "", collectors.All(collectors.LLMCacheReadTokens), read.Numerator)),
				units[collectors.UnitRatio]...).noValue(noModelCall),
	)
	b.line(8,
		b.errorsOverTime("Errors over time", "Calls of language models that failed", collectors.LLMCalls),
		// Use lines, because stacked bars would add up different currencies.
		b.lines("Cost over time", "What calls of language models cost in each step, in each currency, and at the earlier time.").
			partsOver(cost, currency).
			series(comparedWith+", {{"+currency.Name+"}}", b.scope.KPI(cost, promql.Interval, compareOffset, currency), dashed()...).
			set(unit(unitPlain)).noValue(noCost),
	)
	b.line(10,
		b.table("Models", "Calls of each language model, the share that failed, how long calls took, and when the first part of an answer came.").
			key("Model", collectors.Model, append(freeFormColumn(), minWidth(150))...).
			callColumns(collectors.FailedLLMCalls).
			quantileColumn("p95", 0.95, collectors.MeanLLMCallDuration).
			quantileColumn("First words, p95", 0.95, mean(collectors.LLMFirstChunk)).
			sortBy("Calls").noValue(noModelCall).withWidth(15),
		b.table("Cost by model", "What calls of each language model cost, in each currency, and how many calls have no price, which are missing "+
			"in it.").
			key("Model", collectors.Model, append(freeFormColumn(), minWidth(150))...).
			key("Currency", currency, append(freeFormColumn(), cellWidth(115))...).
			kpi("Cost", cost, decimals(2)).column("No price", b.total(collectors.UnpricedCalls, collectors.Model)).sortBy("Cost").noValue(noCost),
	)
	b.line(10, append(sharedPanelsFor(b),
		b.botChannelTable("Cost by assistant",
			"What calls of language models cost for each assistant and channel, in each currency, and for every "+
				"1,000 chats that users started. Calls without a price are missing in it.").
			key("Currency", currency, append(freeFormColumn(), cellWidth(115))...).
			kpi("Cost", cost, decimals(2)).
			column("Of 1,000 chats", promql.Number(1000).Mul(b.total(cost, append(botChannel, currency)...)).
				Per(b.total(collectors.Chats, botChannel...)),
				decimals(2)).
			column("No price", b.total(collectors.UnpricedCalls, botChannel...)).sortBy("Cost").noValue(noCost))...)
}

// errorsOverTime charts the seven most frequent error types among the given calls.
func (b *board) errorsOverTime(title, what string, calls *metric.Def) *panel {
	p := b.bars(title, what+", by the seven most frequent kinds of error, and all others. Orange are faults of the provider, yellow "+
		"timeouts, purple limits, blue faults of the call.").
		topSeries(b.of(calls).Not(collectors.Error, ""), collectors.Error).set(shades(negative)).noValue("No recent data on failed calls")
	for _, kind := range []labelStyle{{value: "/^4|context|invalid/i", color: primary}, {value: "/timeout|deadline/i", color: third},
		{value: "/429|limit|quota/i", color: second}} {
		p.override("byRegexp", kind.value, shades(kind.color))
	}
	return p
}

// callColumns adds table columns for the number of calls and their failure rate. The rate is hidden
// if there are fewer calls than its alert requires.
//
// Grafana's calculations have no conditionals, so the rate is hidden by making it NaN. Its
// denominator is multiplied by x/x, where x is the number of calls beyond the minimum. With too few
// calls, x is 0.
func (p *panel) callColumns(failed collectors.KPI) *panel {
	bad := p.countQuery(failed.Numerator)
	all := p.summed("calls", bad, p.countQuery(failed.Denominator.Is(collectors.Error.Name, "")))
	p.addColumn(all, "Calls", bar(primary))
	for _, l := range p.board.limits(failed) {
		p.derived("difference", all, "-", fmt.Sprint(l.minCount-1e-6)).derived("nothing", all, "*", "0")
		beyond := p.reduced("beyond", "max", "difference", "nothing")
		p.derived("one", beyond, "/", beyond).derived("enough", all, "*", "one")
		all = "enough"
	}
	return p.ratioColumn("Failed", bad, all, p.kpiFields(failed)...)
}
