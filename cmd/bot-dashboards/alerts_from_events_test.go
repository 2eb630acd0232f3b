package main

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// alertCase describes a bot, and all notifications that some of the default alerts must cause in a period.
type alertCase struct {
	alerts      string // a regular expression
	usual       chats
	phases      []phase
	from, until moment
	want        []wantedAlert

	down      func(moment) bool // when Prometheus is stopped
	inGrafana bool              // there is no series ALERTS, and templates cannot query
	summary   string            // a regular expression for the summary of the first notification
}

// wantedAlert is an alert that starts in a period, and still fires at its end.
type wantedAlert struct {
	rule       string
	after, by  moment
	resolvedBy moment // 0 if the alert must not resolve
}

const (
	trafficStopped = "BotTrafficStopped"
	trafficPage    = "critical BotTrafficStopped 50m"
	learnedErrors  = "warning BotModelErrorsHigh learned"
	fixedErrors    = "warning BotModelErrorsHigh fixed"
	outageEffects  = "BotModelErrorsHigh|BotHandoverRateHigh|BotCSATDropped|BotCSATLow|BotEvaluationScoreDropped"
)

// trafficOutage returns a case in which a bot with 100 chats an hour has none from 13:00 to 16:00 on a day.
func trafficOutage(day int, earlier ...phase) alertCase {
	return alertCase{
		alerts: trafficStopped, usual: chats{perHour: 100}, from: on(day, 12), until: on(day, 18),
		phases: append(earlier, phase{between(on(day, 13), on(day, 16)), noChats}),
		want:   []wantedAlert{{trafficPage, on(day, 13), on(day, 14), on(day, 16.5)}},
	}
}

// restartAtNight returns a case in which an alert fires on day 2, and Prometheus restarts at 04:00 on day 3.
func restartAtNight(c alertCase, rule string, minutes float64) alertCase {
	c.down = between(on(3, 4), on(3, 4+minutes/60))
	c.from, c.until = on(2, 12), on(3, 7)
	c.want = []wantedAlert{{rule, c.from, on(2, 17), on(3, 4.1)}, {rule, on(3, 4), on(3, 4.25), 0}}
	return c
}

// officeHoursShiftBy returns the phases of a bot that is open from 06:30 to 22:00, and some hours later from day 8 on.
func officeHoursShiftBy(hours float64) []phase {
	isClosed := func(m moment) bool {
		if m >= on(8, 0) {
			m -= on(0, hours)
		}
		return m < on(m.day(), 6.5) || m >= on(m.day(), 22)
	}
	return []phase{{isClosed, noChats}}
}

func alertCases() map[string]alertCase {
	wednesdaysOff := phase{func(m moment) bool { return m.day()%7 == 2 }, noChats}
	nightsOff := phase{outsideHours(8, 18), noChats}
	fullBot := chats{perHour: 60, llmError: 0.01, handover: 0.1, accepted: 1, csat: 4.3, score: 0.85}
	llmOutage := phase{between(on(8, 10), on(8, 12)), func(c *chats) {
		c.llmError, c.handover = 1, 0.7
		c.csat, c.score = 2, 0.3
	}}
	outageAlert := wantedAlert{learnedErrors, on(8, 10), on(8, 10.5), on(8, 18)}

	stopped := alertCase{alerts: trafficStopped, usual: chats{perHour: 100}, phases: []phase{{since(on(2, 14)), noChats}}}
	failing := alertCase{alerts: "BotModelErrorsHigh", usual: chats{perHour: 100, llmError: 0.01},
		phases: []phase{nightsOff, {since(on(2, 16)), func(c *chats) { c.llmError = 0.5 }}}}
	alwaysFailing := alertCase{alerts: "BotModelErrorsHigh", usual: chats{perHour: 100, llmError: 0.2}, phases: []phase{nightsOff}}

	return map[string]alertCase{
		"a lasting drop of an evaluation score": {
			alerts: "BotEvaluationScoreDropped", usual: chats{perHour: 100. / 24, score: 0.85}, from: on(14, 0), until: on(23, 0),
			phases: []phase{{since(on(15, 0)), func(c *chats) { c.score = 0.7 }}},
			want:   []wantedAlert{{"warning BotEvaluationScoreDropped learned", on(15, 0), on(23, 0), 0}},
		},
		"a lasting drop of CSAT": {
			alerts: "BotCSATDropped", usual: chats{perHour: 35. / 24, csat: 4.3}, from: on(14, 0), until: on(23, 0),
			phases: []phase{{since(on(15, 0)), func(c *chats) { c.csat = 3.8 }}},
			want:   []wantedAlert{{"warning BotCSATDropped learned", on(15, 0), on(23, 0), 0}},
		},
		"users raise their low ratings": {alerts: "BotCSATLow", usual: chats{perHour: 10, csat: 2.5, changedCSAT: 4.5}, until: on(2, 0)},
		"users lower their high ratings": {
			alerts: "BotCSATLow", usual: chats{perHour: 10, csat: 4.5, changedCSAT: 2.5}, until: on(2, 0),
			want: []wantedAlert{{"warning BotCSATLow", 0, on(0, 8), 0}}, summary: `rating is 2\.[3-7]\d out of 5`,
		},

		"an LLM outage notifies once": {
			alerts: outageEffects, usual: fullBot, phases: []phase{llmOutage}, from: on(8, 8), until: on(9, 16), want: []wantedAlert{outageAlert},
			summary: `^Bot shop on web: \d+ of \d+ LLM calls failed since Jan 13 (09:5|10:0)\d UTC, where \d+ (is|are) usual\.$`,
		},
		"a KPI stays bad after an LLM outage": {
			alerts: outageEffects, usual: fullBot, from: on(8, 8), until: on(9, 16),
			phases: []phase{llmOutage, {since(on(8, 12)), func(c *chats) { c.handover = 0.7 }}},
			want:   []wantedAlert{outageAlert, {"warning BotHandoverRateHigh learned", on(8, 12), on(8, 22), 0}},
		},
		"an LLM outage in Grafana": {
			alerts: "BotModelErrorsHigh", usual: fullBot, phases: []phase{llmOutage}, from: on(8, 8), until: on(9, 16), want: []wantedAlert{outageAlert},
			inGrafana: true, summary: `^Bot shop on web: the LLM error rate is higher than usual\.$`,
		},

		"stopped traffic outlasts a short restart":   restartAtNight(stopped, trafficPage, 1),
		"stopped traffic outlasts a long restart":    restartAtNight(stopped, trafficPage, 5),
		"an incident outlasts a short restart":       restartAtNight(failing, learnedErrors, 1),
		"an incident outlasts a long restart":        restartAtNight(failing, learnedErrors, 5),
		"a fixed threshold outlasts a short restart": restartAtNight(alwaysFailing, fixedErrors, 1),
		"a fixed threshold outlasts a long restart":  restartAtNight(alwaysFailing, fixedErrors, 5),

		"human agents answer everything by day": {
			alerts: "BotSilent", usual: chats{perHour: 150, byHuman: 1}, until: on(1, 0),
			phases: []phase{{outsideHours(9, 17), func(c *chats) { c.byHuman = 0 }}},
		},
		"the bot is dead beside a few human agents": {
			alerts: "BotSilent", usual: chats{perHour: 300, byHuman: 0.15}, until: on(0, 14),
			phases: []phase{{since(on(0, 10)), func(c *chats) { c.unanswered = 1 }}},
			want:   []wantedAlert{{"critical BotSilent 10m", on(0, 10), on(0, 10.5), 0}},
		},
		"a help desk never reports acceptances": {alerts: "BotHandoverUnanswered", usual: chats{perHour: 40, handover: 0.12}, until: on(3, 0)},
		"a help desk stops accepting": {
			alerts: "BotHandoverUnanswered", usual: chats{perHour: 40, handover: 0.12, accepted: 1}, from: on(1, 0), until: on(5, 0),
			phases: []phase{{since(on(2, 0)), func(c *chats) { c.accepted = 0 }}},
			want:   []wantedAlert{{"warning BotHandoverUnanswered 1d", on(2, 0), on(3, 0), 0}},
		},

		"a bot closes on Wednesdays": {
			alerts: trafficStopped, usual: chats{perHour: 100}, phases: []phase{wednesdaysOff}, from: on(7, 0), until: on(18, 0),
		},
		"traffic stops on an ordinary day":            trafficOutage(17, wednesdaysOff),
		"traffic stops in the first week":             trafficOutage(1),
		"traffic stops a week after a holiday":        trafficOutage(17, phase{between(on(10, 0), on(11, 0)), noChats}),
		"traffic stops a week after an early holiday": trafficOutage(10, phase{between(on(3, 0), on(4, 0)), noChats}),
		"traffic stops after growth":                  trafficOutage(17, phase{between(0, on(15, 0)), func(c *chats) { c.perHour = 1 }}),
		"traffic stops a week after a slow launch":    trafficOutage(7, phase{between(0, on(1, 0)), func(c *chats) { c.perHour = 3 }}),
		"traffic stops at the same time as last week": trafficOutage(8, phase{between(on(1, 13), on(1, 15)), noChats}),
		"traffic stops at night, before a busy day": {
			alerts: trafficStopped, usual: chats{perHour: 700}, from: on(8, 0), until: on(8, 14),
			phases: []phase{{outsideHours(6, 24), func(c *chats) { c.perHour = 100 }}, {since(on(8, 2)), noChats}},
			want:   []wantedAlert{{trafficPage, on(8, 2), on(8, 3), 0}},
		},
		"a bot has a break from 12:30 to 13:30": {
			alerts: trafficStopped, usual: chats{perHour: 200}, from: on(1, 0), until: on(4, 0),
			phases: []phase{{func(m moment) bool { return between(on(m.day(), 12.5), on(m.day(), 13.5))(m) }, noChats}},
		},
		"the clocks go forward": {
			alerts: trafficStopped, usual: chats{perHour: 200}, from: on(7, 0), until: on(10, 0), phases: officeHoursShiftBy(-1),
		},
		"the clocks go back": {
			alerts: trafficStopped, usual: chats{perHour: 200}, from: on(7, 0), until: on(10, 0), phases: officeHoursShiftBy(1),
		},
		"traffic stops late in the office hours": {
			alerts: trafficStopped, usual: chats{perHour: 200}, from: on(2, 12), until: on(3, 12),
			phases: []phase{nightsOff, {since(on(2, 16.25)), noChats}},
			want:   []wantedAlert{{trafficPage, on(2, 16), on(2, 17.25), 0}},
		},
		"traffic stops 70 minutes before closing time": {
			alerts: trafficStopped, usual: chats{perHour: 700}, from: on(2, 12), until: on(3, 12),
			phases: []phase{nightsOff, {since(on(2, 18-70./60)), noChats}},
			want:   []wantedAlert{{"critical BotTrafficStopped 8m", on(2, 16.8), on(2, 17.1), 0}},
		},
		"traffic stops for good": {
			alerts: trafficStopped, usual: chats{perHour: 100}, phases: []phase{{since(on(8, 13)), noChats}}, from: on(8, 12), until: on(19, 0),
			want: []wantedAlert{{trafficPage, on(8, 13), on(8, 14), on(15, 14)}},
		},
	}
}

func TestAlertsFromEvents(t *testing.T) { checkAlertCases(t, alertCases()) }

func checkAlertCases(t *testing.T, cases map[string]alertCase) {
	t.Helper()
	files := defaultRules(t)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if c.until > on(2, 0) {
				testutil.Slow(t)
			}
			t.Parallel()
			sent := c.notifications(t, files, c.history(t))
			require.Len(t, sent, len(c.want))
			for i, want := range c.want {
				assert.Equal(t, want.rule, sent[i].rule())
				assert.WithinRange(t, sent[i].at, want.after.time(), want.by.time(), "start of %s", want.rule)
				if want.resolvedBy == 0 {
					assert.Greater(t, sent[i].alert.Until, c.until.time(), "end of %s", want.rule)
				} else {
					assert.WithinRange(t, sent[i].alert.Until, want.by.time(), want.resolvedBy.time(), "end of %s", want.rule)
				}
			}
			if c.summary != "" {
				assert.Regexp(t, c.summary, sent[0].alert.Annotation(t, "summary", c.want[0].by.time()))
			}
		})
	}
}

// history counts the bot's events, and returns the directory of the Prometheus blocks.
func (c alertCase) history(t *testing.T) string {
	t.Helper()
	return recordBlocks(t, "bots", backfill.Range{Step: time.Minute, Until: c.until.time()}, func(set *collectors.Set) {
		for _, e := range scriptedEvents(c.usual, c.phases, c.until) {
			set.Apply(e.Time, e, nil)
		}
	})
}

func (c alertCase) notifications(t *testing.T, files map[string][]byte, data string) []notification {
	t.Helper()
	if c.inGrafana {
		files = withoutAlertsAndQueries(files)
	}
	history := readBlocks(t, data, func(labels.Labels) bool { return true })
	server := promtest.Server{From: c.from.time(), Until: c.until.time(), Interval: time.Minute}
	if c.down != nil {
		server.Down = func(at time.Time) bool { return c.down(moment(at.Sub(simulationStart))) }
		for i := range history {
			history[i].Floats = slices.DeleteFunc(history[i].Floats, func(p promql.FPoint) bool { return server.Down(time.UnixMilli(p.T)) })
		}
	}
	return notifyOfShortestWindow(promtest.LoadRules(t, files, c.alerts).Evaluate(t, history, server).Alerts())
}

// withoutAlertsAndQueries renames the series that the rules read about alerts and that their templates read about incidents.
func withoutAlertsAndQueries(files map[string][]byte) map[string][]byte {
	changed := map[string][]byte{}
	for name, text := range files {
		text = bytes.ReplaceAll(text, []byte("ALERTS{"), []byte("missing{"))
		changed[name] = bytes.ReplaceAll(text, []byte("bot_incident_"), []byte("missing_"))
	}
	return changed
}
