package dashboards

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Value is the monetary value of a chat that needed no human agent.
type Value struct {
	Amount   float64                `yaml:"amount"`
	Currency string                 `yaml:"currency"`
	Bots     map[rules.Name]float64 `yaml:"bots"` // overrides Amount for individual bots
}

// check returns an error that identifies the first invalid setting.
func (v Value) check() error {
	for _, bot := range slices.Sorted(maps.Keys(v.Bots)) {
		if v.Bots[bot] < 0 {
			return fmt.Errorf("value.bots.%s is %v; it must not be negative", bot, v.Bots[bot])
		}
	}
	if v.Amount < 0 {
		return fmt.Errorf("value.amount is %v; it must not be negative", v.Amount)
	}
	if err := rules.CheckCurrency(v.Currency); err != nil {
		return fmt.Errorf("value.%w", err)
	}
	return nil
}

// valueModule has no dashboard of its own. It adds the money saved to the overview, with a link to
// the LLM costs on the LLM dashboard.
func valueModule() module {
	m := llmModule()
	return module{uid: m.uid, title: m.title, headlines: func(b *board) headlines {
		if v := b.cfg.Value; v.Amount == 0 && len(v.Bots) == 0 {
			return headlines{}
		}
		return headlines{numbers: []*panel{b.moneySaved()}}
	}}
}

// moneySaved shows the value of the chats minus the LLM cost in the same currency. Costs in other
// currencies are listed separately.
func (b *board) moneySaved() *panel {
	currency, in := cmp.Or(b.cfg.Value.Currency, event.DefaultCurrency), collectors.Currency
	none := promql.Number(0).Func("vector")
	cost := func(ago promql.Window) promql.Expr {
		return b.scope.Count(collectors.Cost.Numerator.Is(in.Name, currency), promql.Range, ago).Or(none)
	}
	net := func(ago promql.Window) promql.Expr { return b.chatValue(ago).Sub(cost(ago)) }
	return b.stat("Money saved", "Value of the chats handled without a human agent, minus the LLM cost. "+
		"You set the value of one chat "+
		"with the `value` setting of bot-dashboards.\n\n"+
		"A chat counts if its outcome was \"contained\" or \"resolved\" and its user did not return within 72 hours. \"LLM cost "+
		"per chat\" is the total LLM cost divided by the number of these chats.\n\n"+
		"Costs in other currencies and LLM calls with an unknown price are listed but not subtracted.").
		instant(currency, net("")).
		instant(currency+", "+comparedWith, net(compareOffset), color(neutral)).
		instant("LLM cost per chat", cost("").Per(b.total(collectors.ChatsWithoutRecontact)), unit(unitPlain), anyDecimals()).
		instant("not subtracted: {{"+in.Name+"}}", b.total(count(collectors.Cost.Numerator.Not(in.Name, currency)), in).Where(">", 0),
			units[collectors.UnitMoney]...).
		instant("unpriced calls", b.total(collectors.UnpricedCalls).Where(">", 0), units[collectors.UnitCount]...).
		noValue(noClosedChats)
}

// chatValue returns a query for the total monetary value of the chats that the bot handled alone
// and whose users did not return within three days.
func (b *board) chatValue(ago promql.Window) promql.Expr {
	v := b.cfg.Value
	if len(v.Bots) == 0 {
		return promql.Number(v.Amount).Mul(b.scope.KPI(collectors.ChatsWithoutRecontact, promql.Range, ago))
	}
	bots := b.of(collectors.ChatsOpen).LastOverTime(promql.Range).Sum(metric.Bot)
	each := promql.Number(0).Mul(bots).Add(promql.Number(v.Amount))
	for _, bot := range slices.Backward(slices.Sorted(maps.Keys(v.Bots))) {
		each = promql.Number(v.Bots[bot]).Func("vector").WithLabel(metric.Bot, string(bot)).Or(each)
	}
	return b.scope.KPI(collectors.ChatsWithoutRecontact, promql.Range, ago, metric.Bot).Mul(each).Sum()
}
