package dashboards

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Value is the monetary value of a chat that needed no human agent.
type Value struct {
	Amount   rules.Amount                `yaml:"amount"`
	Currency string                      `yaml:"currency"`
	Bots     map[rules.Name]rules.Amount `yaml:"bots"` // overrides Amount for individual bots
}

var amountWithCurrency = regexp.MustCompile(`^(\d+(?:\.\d+)?) ?([A-Z]{3})$`)

// UnmarshalYAML decodes either a mapping of the settings, or an amount with a currency such as
// "4 EUR", which is the form that reports use.
func (v *Value) UnmarshalYAML(decode func(any) error) error {
	type plain Value
	var text string
	if decode(&text) != nil {
		return decode((*plain)(v))
	}
	m := amountWithCurrency.FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("value: invalid value %q; expected an amount and a currency, such as 4 EUR or {amount: 4, currency: EUR}", text)
	}
	amount, err := strconv.ParseFloat(m[1], 64)
	*v = Value{Amount: rules.Amount(amount), Currency: m[2]}
	return err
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
	currency := cmp.Or(b.cfg.Value.Currency, event.DefaultCurrency)
	in := collectors.Currency
	none := promql.Number(0).Func("vector")
	cost := func(ago promql.Window) promql.Expr {
		return b.scope.Count(collectors.Cost.Numerator.Is(in.Name, currency), promql.Range, ago).Or(none)
	}
	net := func(ago promql.Window) promql.Expr { return b.chatValue(ago).Sub(cost(ago)) }
	chats := b.total(collectors.ChatsWithoutRecontact)
	perChat := b.total(countAll(collectors.LLMCost), in).Where(">", 0).Per(chats).OrElse(promql.Number(0).Mul(chats))
	return b.stat("Money saved", "Value of the chats handled without a human agent, minus the LLM cost. You set the value of one chat "+
		"with the `value` setting of bot-dashboards.\n\n"+
		"A chat counts if its outcome was \"contained\" or \"resolved\" and its user did not return within 72 hours. \"LLM cost "+
		"per chat\" is the total LLM cost in each currency divided by the number of these chats.\n\n"+
		"A user who leaves at a menu counts as contained, so the amount is too high for bots with menus or forms.\n\n"+
		"Costs in other currencies and LLM calls with an unknown price are listed but not subtracted.\n\n"+
		"Badly rated chats count too, because the metrics do not link ratings to outcomes. A report from events leaves them out.").
		instant(currency, net(""), decimals(2)).
		instant(currency+", "+comparedWith, net(compareOffset), color(neutral), decimals(2)).
		instant("LLM cost per chat {{"+in.Name+"}}", perChat, unit(unitPlain), anyDecimals(), mapped(noCostMapping())).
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
		return promql.Number(float64(v.Amount)).Mul(b.scope.KPI(collectors.ChatsWithoutRecontact, promql.Range, ago))
	}
	bots := b.of(collectors.ChatsOpen).LastOverTime(promql.Range).Sum(metric.Bot)
	each := promql.Number(0).Mul(bots).Add(promql.Number(float64(v.Amount)))
	for _, bot := range slices.Backward(slices.Sorted(maps.Keys(v.Bots))) {
		each = promql.Number(float64(v.Bots[bot])).Func("vector").WithLabel(metric.Bot, string(bot)).Or(each)
	}
	return b.scope.KPI(collectors.ChatsWithoutRecontact, promql.Range, ago, metric.Bot).Mul(each).Sum()
}
