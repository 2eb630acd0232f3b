package rules

import (
	"cmp"
	"fmt"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// NoTraffic configures the alert on missing user messages at a time that usually has some.
type NoTraffic struct {
	Common     `yaml:",inline"`
	Window     Duration `yaml:"window" doc:"How long the bot must receive no user messages."`
	Above      float64  `yaml:"above" doc:"window applies to bots that usually get more user messages per hour than this."`
	BusyWindow Duration `yaml:"busy_window" doc:"Like window, for busy bots."`
	BusyAbove  float64  `yaml:"busy_above" doc:"busy_window applies to bots that usually get more user messages per hour than this."`

	SmallWindow Duration `yaml:"small_window" doc:"Like window, for low-traffic bots. Fires with the next lower severity."`
	SmallAbove  float64  `yaml:"small_above" doc:"small_window applies to bots that usually get more user messages per hour than this."`
	QuietWindow Duration `yaml:"quiet_window" doc:"Like window, in days, for bots with few chats. Fires with the next lower severity."`
	QuietAbove  float64  `yaml:"quiet_above" doc:"A day counts toward quiet_window if it had more messages than this a week earlier."`

	LowVolume float64 `yaml:"low_volume" deprecated:"0.2.0"`
	Weeks     int     `yaml:"weeks" deprecated:"0.2.0" doc:"The alert looks back two weeks at most."`
	MuteDays  []Date  `yaml:"mute_days" doc:"Dates on which the alert does not fire, such as 2026-04-06, or 12-25 for every year."`
	TimeZone  string  `yaml:"time_zone" doc:"IANA time zone for mute_days, such as Europe/Rome."`
}

func (s NoTraffic) validate() error {
	_, err := configfile.Zone(s.TimeZone, time.LoadLocation)
	return cmp.Or(s.Common.validate(), errorIf("quiet_window", s.QuietWindow, s.QuietWindow%day != 0,
		"a whole number of days, such as 3d"),
		errorIf("time_zone", s.TimeZone, err != nil, "an IANA time zone, such as Europe/Rome"))
}

// trafficStopped adds the rules for BotTrafficStopped. The alert fires if a bot gets no user
// messages, although it had enough of them at the same time yesterday or a week ago.
//
// A public holiday looks the same as an outage that began overnight. The alert therefore has its
// full severity only if traffic was roughly normal earlier today. Otherwise, and for small bots, it
// has the next lower severity.
func (sel selection) trafficStopped(s NoTraffic) {
	t := trafficAlert{sel, s, collectors.UserMessageCount.Numerator}
	// A silence that began in a quiet hour is left to the next rule, or it would page again when the bot is usually busy.
	t.addHourly(s.BusyWindow, s.BusyAbove, collectors.BusyOnset)
	t.addHourly(s.Window, s.Above, collectors.SuddenOnset)
	t.s.Severity = lowerSeverity(s.Severity)
	t.addHourly(s.SmallWindow, s.SmallAbove, collectors.AnyOnset)
	t.addQuiet()
}

// trafficAlert builds the rules of BotTrafficStopped.
type trafficAlert struct {
	sel      selection
	s        NoTraffic
	messages collectors.Count
}

func (t trafficAlert) silence() promql.Expr {
	return t.sel.scope.Of(collectors.Silence).Each().Min(t.sel.perBot()...)
}

func (t trafficAlert) addHourly(w Duration, above float64, onset string) {
	usual := t.sel.scope.Of(collectors.SilenceUsual).Is(collectors.SilenceOnset, onset).Now().Sum(t.sel.perBot()...)
	threshold := "At this time yesterday or last week, the bot must have received more than " + formatNumber(above) + " messages per hour"
	if onset != collectors.AnyOnset {
		threshold += ". It must also have had traffic earlier in the day"
	}
	// The query yields 0 if there is no silence, and nothing if the exporter cannot tell.
	notSilent := promql.Number(0).Mul(t.silence().Where("<", w.seconds()))
	stopped := lastKnown(notSilent.Or(t.unlessBehind(usual, w))).Where(">", above)
	t.add(w, stopped, `it usually gets at least {{ $value | printf "%.0f" }} per hour at such a time`, threshold)
}

func (t trafficAlert) addQuiet() {
	const weekend = 2 * day
	w := t.s.QuietWindow
	missed := t.sel.count(t.messages, day, week).Where(">", t.s.QuietAbove).Unless(t.sel.count(t.messages, day, 0).Where(">", 0))
	days := missed.Over("count_over_time", (w + weekend).window(), day.window())
	// The other rules give up after a week. If this rule outlasted them, it would notify about the same outage again.
	silent := lastKnown(t.silence()).Where(">=", w.seconds()).Where("<", max(week, w+2*weekend).seconds())
	t.add(w, days.Where(">=", float64(w/day)).And(silent), "it got messages on {{ $value }} of the same weekdays a week earlier",
		fmt.Sprintf("On the same weekdays a week earlier, the bot must have received more than %s messages per day",
			formatNumber(t.s.QuietAbove)))
}

// add adds the rule for one window.
func (t trafficAlert) add(w Duration, stopped promql.Expr, usual, threshold string) {
	var comment string
	if w == t.s.BusyWindow { // the first rule explains the others too
		comment = "last_over_time keeps the last result while the exporter is down or behind."
	}
	t.sel.addAlert(Alert{
		Window: w.String(), Module: "traffic", Settings: t.s, period: w, Expr: t.unlessMuted(stopped, w), comment: comment,
		Summary:     botChannelPrefix + "no user messages for " + w.amount() + " or more, although " + usual + ".",
		Description: "Either users cannot reach the bot, or its events are not reaching the exporter.",
		Meaning:     "The bot receives no user messages at a time when it usually receives some.",
		Threshold: fmt.Sprintf("there were no user messages for %s at a time that usually has some, and keeps firing until they return. "+
			"It gives up after about a week. %s", w, threshold),
	})
}

// lastKnown fills the gaps in an expression, so that an outage of the exporter or of NATS does not resolve the alert.
func lastKnown(e promql.Expr) promql.Expr {
	return e.Over("last_over_time", (2 * hour).window(), minute.window())
}

// unlessBehind removes the silences that the exporter sees only because it is still counting older messages, or was
// not ready at both ends of the window.
func (t trafficAlert) unlessBehind(e promql.Expr, w Duration) promql.Expr {
	// With slow scrapes, the window may have too few samples for increase.
	total := t.sel.scope.Series(t.messages.Series[0])
	grew := total.Now().Compare(">", total.Ago(w.window()).Now())
	e = e.Unless(grew, t.sel.perBot()...)

	ready := t.sel.scope.Of(self.Ready)
	e = e.And(ready.Each().Where("==", 1), t.sel.perInstallation()...)
	return e.And(ready.Ago(w.window()).Each().Where("==", 1), t.sel.perInstallation()...)
}

func (t trafficAlert) unlessMuted(e promql.Expr, w Duration) promql.Expr {
	for _, d := range t.s.MuteDays {
		e = e.UnlessAny(d.during(t.s.TimeZone, 0)).UnlessAny(d.during(t.s.TimeZone, max(w, t.s.Window)))
	}
	return e
}

// Date is a calendar date. If Year is 0, the date recurs every year.
type Date struct {
	Year  int
	Month time.Month
	Day   int
}

// UnmarshalYAML parses a date such as 2026-04-06, or a recurring date such as 12-25.
func (d *Date) UnmarshalYAML(n *yaml.Node) error {
	t, err := time.Parse(time.DateOnly, n.Value)
	if err != nil {
		t, err = time.Parse("01-02", n.Value)
	}
	if err != nil {
		return fmt.Errorf("line %d: invalid date %q; expected a date such as 2026-04-06, or 12-25 for every year", n.Line, n.Value)
	}
	*d = Date{t.Year(), t.Month(), t.Day()}
	return nil
}

// MarshalYAML formats the date in the syntax that UnmarshalYAML accepts.
func (d Date) MarshalYAML() (any, error) {
	if d.Year == 0 {
		return fmt.Sprintf("%02d-%02d", d.Month, d.Day), nil
	}
	return fmt.Sprintf("%04d-%02d-%02d", d.Year, d.Month, d.Day), nil
}

// during returns an expression that has a result while it is this date in the given time zone. The
// parameter "ago" tests an earlier time instead of the evaluation time. PromQL supports only UTC,
// so the expression adds the zone's UTC offset at noon on the date. For a recurring date, it uses
// the offset in 2024.
func (d Date) during(zone string, ago Duration) promql.Expr {
	location, err := configfile.Zone(zone, time.LoadLocation)
	if err != nil {
		return promql.Expr{} // validate reports the invalid zone
	}
	year := cmp.Or(d.Year, 2024)
	_, offset := time.Date(year, d.Month, d.Day, 12, 0, 0, 0, location).Zone()
	at := promql.Time().Add(promql.Number(float64(offset) - ago.seconds())).Func("vector")
	on := at.Func("month").Where("==", float64(d.Month)).And(at.Func("day_of_month").Where("==", float64(d.Day)))
	if d.Year != 0 {
		on = on.And(at.Func("year").Where("==", float64(d.Year)))
	}
	return on
}
