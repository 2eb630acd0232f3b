package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// by are the labels that tell apart what a count is about: each bot and channel, or each job.
func by(c collectors.Count, per []metric.Label) []metric.Label {
	if c.Series[0].Metric.PerPair() {
		return slices.Concat(perBot, per)
	}
	return slices.Concat(perJob, per)
}

// count is how much was counted in a window that ended some time ago.
func (sel selection) count(c collectors.Count, w, ago Duration, per ...metric.Label) promql.Expr {
	var before promql.Window
	if ago > 0 {
		before = ago.window()
	}
	return sel.scope.Count(c, w.window(), before, by(c, per)...)
}

func (sel selection) ratio(k collectors.KPI, w, ago Duration, per ...metric.Label) promql.Expr {
	return sel.count(k.Part, w, ago, per...).Div(sel.count(k.Whole, w, ago, per...))
}

// times is a multiple of the ratio.
func (sel selection) times(factor float64, k collectors.KPI, w, ago Duration) promql.Expr {
	return promql.Number(factor).Mul(sel.count(k.Part, w, ago)).Div(sel.count(k.Whole, w, ago))
}

// enough demands a least count of something in a window.
func (sel selection) enough(e promql.Expr, c collectors.Count, w, ago Duration, least float64, per ...metric.Label) promql.Expr {
	return e.And(sel.count(c, w, ago, per...).Where(">=", least))
}

// both demands a least count of the whole, now and in the earlier window.
func (sel selection) both(e promql.Expr, k collectors.KPI, w, before Duration, least float64, per ...metric.Label) promql.Expr {
	return sel.enough(sel.enough(e, k.Whole, w, 0, least, per...), k.Whole, before, w, least, per...)
}

// there has a result if something was counted some time ago already: a part of a day is no day.
func (sel selection) there(c collectors.Count, ago Duration, per ...metric.Label) promql.Expr {
	return sel.scope.Series(c.Series[0]).Ago(ago.window()).EachOver("last_over_time", hour.window()).Sum(by(c, per)...)
}

// around is the least that was counted in windows that ended an hour and a half before to after the same time some days ago: a
// change of clocks shifts what people do by an hour.
func (sel selection) around(c collectors.Count, w, ago Duration) promql.Expr {
	return sel.count(c, w, 0).OverAgo("min_over_time", (3 * hour).window(), (30 * minute).window(), (ago - 90*minute).window())
}

// share is the form of alerts on a part of a whole.
type share struct {
	of      collectors.KPI
	rate    string // what the ratio is called: "Handover rate"
	parts   string // "asked for a human"
	wholes  string // "chats"
	summary string // "many chats ask for a human"
	meaning string
	cause   cause

	per     []metric.Label   // further labels that tell subjects apart
	subject string           // with them
	enough  collectors.Count // of what there must be a least count, if not of the whole
}

// high adds alerts on a share that is high, one for each window. The long ones also look at their last quarter, and at the shortest window,
// so that they do not outlive their cause.
func (a share) high(sel selection, s Share) {
	sel.limit(a.of, s.Above, 0, s.MinCount)
	of, enough := cmp.Or(a.subject, onChannel), a.enough
	if enough.Series == nil {
		enough = a.of.Whole
	}
	for _, w := range s.Windows {
		e, lately := sel.ratio(a.of, w, 0, a.per...).Where(">", s.Above), ""
		if last := w / 4; w >= 6*hour {
			recent := sel.ratio(a.of, last, 0, a.per...)
			if w < day {
				e = sel.enough(e.And(recent.Where(">", s.Above)), enough, last, 0, s.MinCount/4, a.per...)
			} else { // small bots have no chats at night
				e = e.Unless(recent.Where("<=", s.Above)).And(sel.there(a.of.Whole, w, a.per...))
			}
			lately = ", and the last " + last.words() + " are no better"
		}
		if short := slices.Min(s.Windows); w > short {
			e = e.Unless(sel.enough(sel.ratio(a.of, short, 0, a.per...).Where("<=", s.Above), enough, short, 0, s.MinCount/4, a.per...))
		}
		sel.alert(Alert{
			Window: w.String(), Expr: sel.enough(e, enough, w, 0, s.MinCount, a.per...),
			Summary: a.rate + " of " + of + " is {{ $value | humanizePercentage }}: " + a.summary + ".",
			Description: fmt.Sprintf("In the last %s, {{ $value | humanizePercentage }} of the %s of %s %s. The limit is %s%s.",
				w.words(), a.wholes, of, a.parts, percent(s.Above), lately),
			Cause: a.cause.annotation(sel.scope, w), Meaning: a.meaning,
			Threshold: fmt.Sprintf("more than %s of at least %s %s in %s%s", percent(s.Above), number(s.MinCount), a.wholes, w, lately),
		})
	}
}

// rose adds an alert on a share that rose. It compares with a whole week: of the same hours a week ago, chance would make more, and an
// incident at that time would make today look bad. It ends when the last sixth of the window has far less than its part.
func (a share) rose(sel selection, s LastWeek) {
	limit := sel.times(s.Factor, a.of, week, s.Window).Add(promql.Number(s.Points))
	over := promql.Number(6*s.Factor).Mul(sel.count(a.of.Part, s.Window/6, 0)).Compare("<", sel.count(a.of.Part, s.Window, 0))
	sel.alert(Alert{
		Window: "last week", Expr: sel.both(sel.ratio(a.of, s.Window, 0).Compare(">", limit).Unless(over), a.of, s.Window, week, s.MinCount),
		Summary: a.rate + " of " + onChannel + " rose to {{ $value | humanizePercentage }}: " + a.summary + ".",
		Description: fmt.Sprintf("In the last %s, the %s of %s was {{ $value | humanizePercentage }}. The limit is %s times that of the week "+
			"before, and %s more.",
			s.Window.words(), strings.ToLower(a.rate[:1])+a.rate[1:], onChannel, number(s.Factor), percent(s.Points)),
		Meaning: a.meaning,
		Threshold: fmt.Sprintf("in %s, more than %s times the rate of the week before and %s percentage points, with at least %s %s",
			s.Window, number(s.Factor), number(100*s.Points), number(s.MinCount), a.wholes),
	})
}

// quantile is the form of alerts on a quantile of times.
type quantile struct {
	of      collectors.KPI // their average
	what    string         // "wait for an operator"
	counted string         // "waits"
	summary string         // "users wait long"
	meaning string
}

// high adds an alert on a high quantile. It needs a least number of observations.
func (a quantile) high(sel selection, s Quantile) {
	sel.limit(a.of, s.Above.seconds(), s.Quantile, s.MinCount)
	p := fmt.Sprintf("p%v", round(100*s.Quantile))
	what := fmt.Sprintf("The %s %s of %s", p, a.what, onChannel)
	times := sel.scope.Buckets(a.of).Increase(s.Window.window()).Sum(slices.Concat(perBot, []metric.Label{promql.LE})...)
	sel.alert(Alert{
		Expr:    sel.enough(times.Quantile(s.Quantile).Where(">", s.Above.seconds()), a.of.Whole, s.Window, 0, s.MinCount),
		Summary: what + " is {{ $value | humanizeDuration }}: " + a.summary + ".",
		Description: fmt.Sprintf("%s was {{ $value | humanizeDuration }} in the last %s. The limit is %s.", what, s.Window.words(),
			s.Above.amount()),
		Meaning:   a.meaning,
		Threshold: fmt.Sprintf("%s of at least %s %s in %s above %s", p, number(s.MinCount), a.counted, s.Window, s.Above),
	})
}

// more is the condition of alerts on a number of things.
func more(of collectors.Count, per ...metric.Label) func(selection, Count) promql.Expr {
	return func(sel selection, s Count) promql.Expr {
		return sel.count(of, s.Window, 0, per...).Where(">", s.Above)
	}
}

// cause finds what moved a number most: of which value of a label there is more than a day before.
type cause struct {
	of    collectors.Count
	label metric.Label
	text  string // "Most of the additional requests are about %s."
}

// annotation asks Prometheus when the alert fires. Where nothing stands out, it says nothing.
func (c cause) annotation(s promql.Scope, w Duration) string {
	if c.text == "" {
		return ""
	}
	s.Target = slices.Clone(s.Target)
	for i, matchers := range s.Target { // they are text to printf, between backquotes
		s.Target[i] = strings.NewReplacer("%", "%%", "`", `\x60`).Replace(matchers)
	}
	s.Pair = []string{metric.Bot.Name + "=%[1]q", metric.Channel.Name + "=%[2]q"}
	now := s.Count(c.of, w.window(), "", c.label)
	more := now.Sub(s.Count(c.of, w.window(), day.window(), c.label).Or(promql.Number(0).Mul(now))).Where(">", 0).Top(1)
	return fmt.Sprintf("{{ with query (printf `%s` $labels.bot $labels.channel) }} "+c.text+"{{ end }}", text(more),
		"{{ . | first | label \""+c.label.Name+"\" }}")
}

// topics finds the topic of which more chats than usual had an outcome. Without the module of topics there is none.
func topics(outcome fmt.Stringer) cause {
	for _, m := range catalogue() {
		if m.Name == "topics" {
			labels := m.Defs[0].Labels
			return cause{collectors.All(m.Defs[0]).Is(labels[3].Name, outcome), labels[2], "Most of the additional ones are about %s."}
		}
	}
	return cause{}
}
