package dashboards

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Of a silent assistant, these many messages say something, and this share of them without an answer.
const (
	fewInHour = 10
	fewInDay  = 5
	missed    = 0.5
)

const week promql.Window = "7d"

// assistants is a table with a line for each assistant and channel, the worst first.
type assistants struct {
	*panel
	calculated []object
	worst      []string // how many times its limit each value is
}

// assistants shows what is wrong now: first where alerts fire, and then by how far a value is beyond its limit. Of a small assistant, only
// a
// day says something.
func (b *board) assistants() *panel {
	t := &assistants{panel: b.list("Assistants and channels, worst first",
		"Those with alerts first. Each number is of the last hour or, where that has too few cases, of the last day, whatever time range is "+
			"selected; where that has too few, there is none. Orange is where an alert begins to look. \"Stopped\": nobody writes, though some did "+
			"at this time a week ago. Click a number for its dashboard, with this assistant alone.").
		key("Assistant", metric.Bot, minWidth(90), leadsTo("bot-chats")).key("Channel", metric.Channel, minWidth(84))}
	s, day := b.scope, promql.For(day)
	wrote := func(w, ago promql.Window) promql.Expr {
		return s.Count(collectors.MessagesOfUsers.Part, w, ago, pair...)
	}
	unheard := func(w promql.Window, least float64) promql.Expr {
		answered := s.Count(collectors.All(collectors.ResponseTime), w, "", pair...)
		return promql.Number(1).Sub(answered.Div(wrote(w, "").Where(">=", least))).Func("clamp_min", 0)
	}
	stopped := func(w promql.Window, least float64) promql.Expr {
		return promql.Number(-1).Mul(wrote(w, week).Where(">=", least).Func("sgn")).Unless(wrote(w, "").Where(">", 0))
	}
	known := promql.Number(0).Mul(s.Of(collectors.ChatsStarted).Now().Sum(pair...))

	firing := t.hidden(b.alerts().Not(metric.Bot, "").Now().Max(alertName, metric.Bot, metric.Channel).Aggregate("count", pair...).Or(known))
	t.head(firing, "Alerts", append(thresholds(neutral, step{1, negative}), mapped(text("0", "–")), colouredText()))
	t.either("Messages/h", "min", -0.1, stopped(recent, fewInHour).Or(wrote(recent, "")), stopped(day, fewInDay),
		append(thresholds(negative, step{0, plain}), mapped(text("-1", "stopped")), colouredText(), leadsTo("bot-traffic"))...)
	t.either("Unanswered", "firstNotNull", missed, unheard(recent, fewInHour), unheard(day, fewInDay),
		append(thresholds(plain, step{missed, negative}), unit(unitShare), decimals(0), colouredText(), leadsTo("bot-chats"))...)
	for _, c := range []struct {
		title, kpi string // by its name, as its module can be taken out
	}{{"Fallbacks", collectors.FallbackRate.Name}, {"Abandoned", collectors.AbandonedChats.Name}, {"Handover", "Handover rate of chats"},
		{"Wait", "Average wait for an operator"}, {"AI errors", "Failed model calls"}} {
		k, uid := kpiOf(c.kpi)
		if uid == "" {
			continue
		}
		l := b.limitOf(k)
		s.Least = l.least
		// Values are divided by their limit for ranking, so a limit of 0 is replaced by 1.
		t.either(c.title, "firstNotNull", cmp.Or(l.Critical, 1), s.KPI(k, recent, "", pair...), s.KPI(k, day, "", pair...),
			append(t.judged(k), decimals(0), minWidth(76), leadsTo(uid))...)
	}

	t.transform("merge", object{})
	for _, c := range t.calculated {
		t.transform("calculateField", c)
	}
	const beyondAll = 1e-6 // an alert counts more than any value without one
	return t.transform("calculateField", object{"mode": "reduceRow", "alias": "worst",
		"reduce": object{"include": t.worst, "reducer": "max"}}).
		transform("calculateField", object{"mode": "binary", "alias": "alerts",
			"binary": object{"left": firing, "operator": "/", "right": fmt.Sprint(beyondAll)}}).
		transform("calculateField", object{"mode": "reduceRow", "alias": "order",
			"reduce": object{"include": []string{"alerts", "worst"}, "reducer": "sum"}}).
		transform("sortBy", sorting("order", true)).
		transform("filterByValue", object{"type": "include", "match": "all",
			"filters": []object{{"fieldName": firing, "config": object{"id": "isNotNull", "options": object{}}}}}).
		none("No assistant yet: either Prometheus does not scrape the exporter, or no bot sends events. \"" + noData +
			"\" above tells how to find out")
}

// leadsTo opens a dashboard for the assistant and channel of a line alone.
func leadsTo(uid string) field { return linked(linkTo("Open its dashboard", "/d/"+uid, alone...)) }

// kpiOf finds a KPI and its dashboard.
func kpiOf(name string) (collectors.KPI, string) {
	for _, m := range collectors.Catalogue() {
		if i := slices.IndexFunc(m.KPIs, func(k collectors.KPI) bool { return k.Name == name }); i >= 0 {
			return m.KPIs[i], m.Dashboard
		}
	}
	return collectors.KPI{}, ""
}

// either adds a column with what a reducer makes of two queries, and ranks its lines by a limit.
func (t *assistants) either(title, reducer string, limit float64, first, second promql.Expr, fields ...field) {
	name := title + " now"
	t.calculated = append(t.calculated,
		object{"mode": "reduceRow", "alias": name, "reduce": object{"include": []string{t.hidden(first), t.hidden(second)}, "reducer": reducer}},
		object{"mode": "binary", "alias": title + " worst", "binary": object{"left": name, "operator": "/", "right": fmt.Sprint(limit)}})
	t.worst = append(t.worst, title+" worst")
	t.head(name, title, fields)
}
