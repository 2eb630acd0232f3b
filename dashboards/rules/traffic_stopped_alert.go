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
	Weeks     int     `yaml:"weeks" deprecated:"0.2.0" doc:"The alert looks back one week at most."`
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
	messages := collectors.MessagesOfUsers.Numerator
	before := func(d Duration, threshold float64) promql.Expr {
		return sel.minCountAround(messages, hour, d).Where(">", threshold)
	}
	lately := func(threshold float64) promql.Expr { return sel.count(messages, 6*hour, 0).Where(">", threshold) }
	// Use the busiest recent 6-hour window, so that this condition stays true several hours into an
	// outage.
	today := func(threshold float64) promql.Expr {
		return sel.count(messages, 6*hour, 0).Over("max_over_time", (6*hour).window(), hour.window()).Where(">", threshold)
	}
	certain := func(threshold float64) promql.Expr {
		return before(week, threshold).And(today(3 * threshold)).Or(before(day, threshold).And(lately(3 * threshold)))
	}
	add := func(w Duration, e promql.Expr, usual, threshold string) {
		// A missing series counts as no messages, but only while an exporter is ready.
		e = e.Unless(sel.count(messages, w, 0).Where(">", 0)).
			And(sel.scope.Of(self.Ready).Now().Max(promql.Job).Where("==", 1), promql.Job)
		for _, d := range s.MuteDays {
			e = e.UnlessAny(d.during(s.TimeZone, 0)).UnlessAny(d.during(s.TimeZone, max(w, s.Window)))
		}
		sel.addAlert(Alert{
			Window: w.String(), Module: "traffic", Settings: s, Expr: e, period: w,
			Summary:     botChannelPrefix + "no user messages for " + w.amount() + ", although " + usual + ".",
			Description: "Either users cannot reach " + botChannelText + ", or its events are not reaching the exporter.",
			Meaning:     "The bot receives no user messages at a time when it usually receives some.",
			Threshold:   fmt.Sprintf("there were no user messages in the last %s. %s", w, threshold),
		})
	}
	hourly := func(w Duration, threshold float64, e promql.Expr, alsoRequired string) {
		add(w, e, "it usually gets at least {{ $value | printf \"%.0f\" }} per hour at this time",
			fmt.Sprintf("At this time yesterday or last week, the bot must have received more than %s messages per hour%s",
				formatNumber(threshold), alsoRequired))
	}
	const hadTraffic = ". The bot must also have had traffic earlier in the day"
	hourly(s.BusyWindow, s.BusyAbove, certain(s.BusyAbove), hadTraffic)
	hourly(s.Window, s.Above, certain(s.Above), hadTraffic)
	s.Severity = lowerSeverity(s.Severity)
	hourly(s.SmallWindow, s.SmallAbove, before(week, s.SmallAbove).Or(before(day, s.SmallAbove).And(lately(s.SmallAbove))), "")
	missed := sel.count(messages, day, week).Where(">", s.QuietAbove).Unless(sel.count(messages, day, 0).Where(">", 0))
	weekend := 2 * day
	add(s.QuietWindow, missed.Over("count_over_time", (s.QuietWindow+weekend).window(), day.window()).Where(">=", float64(s.QuietWindow/day)),
		"it got messages on {{ $value }} of the same weekdays a week earlier",
		fmt.Sprintf("On the same weekdays a week earlier, the bot must have received more than %s messages per day", formatNumber(s.QuietAbove)))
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
