package rules

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const (
	deskApplies   = `; bot_threshold_applies{kpi="acceptances"} `
	deskRate      = `; bot_recent_rate{kpi="acceptances"} `
	deskDeviation = `; bot_baseline_deviation{kpi="acceptances",direction="down"} `
	deskAlert     = `; ALERTS{alertstate="firing",module="handover",severity="warning",alertname=`
	surveyApplies = `; bot_threshold_applies{kpi="ratings"} `

	// missedRequests has hourly samples. Without an exemption, BotHandoverUnanswered starts to fire after 60 hours.
	missedRequests = `bot_handover_wait_seconds_count 0+2x70; bot_handover_unanswered_total 0x50 0+6x20`
	// missedRatings has hourly samples. Without an exemption, BotCSATResponseCollapsed fires after 50 hours.
	missedRatings = `bot_csat_offered_total 0+100x60; bot_csat_score_count 0+40x30 1200x30`
	// filteredLoss has a sample every minute, and reports a possible loss until minute 10.
	filteredLoss = `bot_exporter_stream_advice{setting="subject_filter"} 1x10`
)

// slowDesk returns a sample every five minutes of a help desk that accepts all requests, a share of them after a long wait.
func slowDesk(hourlyRequests, slowShare float64) string {
	const series = `bot_handover_requests_total{via="takeover"} 0+%[1]vx150; bot_handover_wait_seconds_count 0+%[1]vx150; ` +
		`bot_handover_wait_seconds_bucket{le="300"} 0+%[2]vx150; bot_handover_wait_seconds_bucket{le="600"} 0+%[1]vx150; ` +
		`bot_handover_wait_seconds_bucket{le="+Inf"} 0+%[1]vx150`
	requests := hourlyRequests / 12
	return fmt.Sprintf(series, requests, (1-slowShare)*requests)
}

// returningUsers returns a sample every five minutes of a bot that stops answering after 30 minutes. No new chats start.
func returningUsers(messages, questions, surveyAnswers float64) string {
	const series = userMessages + `0+%vx20; bot_questions_total 0+%vx20; bot_csat_score_count 0+%vx20; ` +
		`bot_chats_started_total 50x20; bot_response_seconds_count{sender="bot"} 0+1x6 6x14`
	return fmt.Sprintf(series, messages, questions, surveyAnswers)
}

// thresholdCases lie so close to a threshold that some fail if it moves by a quarter in either direction.
// Unlike firingCases, they are never sampled, so keep their histories short.
var thresholdCases = []firingCase{
	// A small desk needs 20 requests in four hours, of which over 40% waited long.
	{"BotHandoverWaitLong", "5m", slowDesk(4.6, 1), []string{"6h"}, nil},
	{"BotHandoverWaitLong", "5m", slowDesk(5.4, 1), nil, []string{"6h"}},
	{"BotHandoverWaitLong", "5m", slowDesk(10, 0.37), []string{"3h"}, nil},
	{"BotHandoverWaitLong", "5m", slowDesk(10, 0.43), nil, []string{"3h"}},
	// It must also have had no backlog for half of those hours.
	{"BotHandoverWaitLong", "5m", slowDesk(10, 1) + deskApplies + "0x48 1x48", []string{"6h5m"}, []string{"6h35m"}},
	// A busy desk is exempt during a backlog, and for an hour after the alert about an outage.
	{"BotHandoverWaitLong", "5m", slowDesk(30, 1) + deskApplies + "0x24 1x24", []string{"2h15m"}, []string{"2h30m"}},
	{"BotHandoverWaitLong", "5m", slowDesk(30, 1) + deskAlert + `"BotHandoverWaitLong",window="now"} 1x12`, []string{"2h10m"}, []string{"2h30m"}},
	// Both rules keep firing for an hour.
	{"BotHandoverWaitLong", "5m", slowDesk(30, 1) + deskApplies + "1x24 0x24", []string{"3h15m"}, []string{"2h55m"}},
	{"BotHandoverWaitLong", "10m", `bot_handover_oldest_recent_wait_seconds 0x150 0+600x20; bot_handover_requests_total{via="takeover"} 0+5x170; ` +
		`bot_handover_wait_seconds_count 0+5x150 750x6 755+5x20`, []string{"27h20m"}, []string{"27h10m"}},

	// A desk that was closed is exempt if it accepts over 57.5% of the requests in its office hours.
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0.55x70", []string{"59h"}, []string{"60h"}},
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0.6x70", []string{"60h"}, nil},
	// The closure or an alert must lie within the last two days.
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x10 1x60" + deskRate + "0.9x70", nil, []string{"60h"}},
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x14 1x60" + deskRate + "0.9x70", []string{"60h"}, nil},
	{"BotHandoverUnanswered", "1h", missedRequests + deskAlert + `"BotEventsMissing"} 1x10` + deskRate + "0.9x70", nil, []string{"60h"}},
	{"BotHandoverUnanswered", "1h", missedRequests + deskAlert + `"BotEventsMissing"} 1x14` + deskRate + "0.9x70", []string{"60h"}, nil},
	// A closure is no excuse if the desk missed most requests of its office hours in the last 36 hours. A rate of 0 means no requests.
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0.45x26 0.9x50", nil, []string{"60h"}},
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0.45x22 0.9x50", []string{"60h"}, nil},
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0.55x26 0.9x50", []string{"60h"}, nil},
	{"BotHandoverUnanswered", "1h", missedRequests + deskApplies + "0x70" + deskRate + "0x26 0.9x50", []string{"60h"}, nil},

	// Without new chats, it takes 20 questions in 10 minutes or 15 in 45 minutes. Answers to a survey do not count.
	{"BotSilent", "5m", returningUsers(15, 12, 3), []string{"45m"}, nil},
	{"BotSilent", "5m", returningUsers(15, 14, 3), nil, []string{"45m"}},
	{"BotSilent", "5m", returningUsers(3, 1.5, 0), []string{"80m"}, nil},
	{"BotSilent", "5m", returningUsers(3, 1.8, 0), nil, []string{"80m"}},

	// The low response rate of the last day does not count once the ratings have returned.
	{"BotCSATResponseCollapsed", "1h", missedRatings + surveyApplies + "1x60", nil, []string{"50h"}},
	{"BotCSATResponseCollapsed", "1h", missedRatings + surveyApplies + "0x60", []string{"50h"}, nil},

	// A possible loss outlasts a gap of five minutes in the scrapes.
	{"BotEventsLost warning", "1m", filteredLoss, []string{"15m"}, []string{"14m"}},
}

func TestSettingsDecideWhetherAConditionApplies(t *testing.T) {
	const (
		works           = missedRequests + deskApplies + "0x70" + deskRate + "0.9x70"
		staysClosed     = works + deskDeviation + "1.1x70"
		ratingsReturned = missedRatings + surveyApplies + "0x60"
		lost            = "BotEventsLost"
	)
	asCritical := forAllBots(unanswered, "severity: critical")
	withoutCause := forAllBots("BotEventsMissing", "disabled: true")
	for name, c := range map[string]struct {
		alert, config, series string
		step                  time.Duration
		fires                 bool
	}{
		"a strict target includes closed hours": {unanswered, forAllBots(unanswered, "above: 0.45"), works, time.Hour, true},
		"a lax target excludes closed hours":    {unanswered, forAllBots(unanswered, "above: 0.55"), works, time.Hour, false},
		"the desk does not open":                {unanswered, "{}", staysClosed, time.Hour, false},
		"the desk does not open, unreported":    {unanswered, withoutCause, staysClosed, time.Hour, true},
		"the desk does not open, critical":      {unanswered, asCritical, staysClosed, time.Hour, true},
		"the desk has no incident, critical":    {unanswered, asCritical, works + deskDeviation + "0.9x70", time.Hour, false},
		"ratings were missing, unreported":      {"BotCSATResponseCollapsed", withoutCause, ratingsReturned, time.Hour, true},
		"any lost message counts":               {lost, forAllBots(lost, "above: 0.9"), filteredLoss, time.Minute, true},
		"a lost message is tolerated":           {lost, forAllBots(lost, "above: 1"), filteredLoss, time.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: c.step.String(), series: c.series}.history(t)
			alerts := h.evaluate(t, rulesNamed(t, c.alert, c.config), 0, 60*c.step, c.step)
			assert.Equal(t, c.fires, len(alerts) > 0, "fires")
		})
	}
}

// The holiday lasts from hour 24 until hour 48.
func TestHolidayMutesAnAlertOnlyUntilItsEffectsAreOver(t *testing.T) {
	const (
		desk      = `bot_baseline_deviation{kpi="acceptances",direction="down"} 0x29 `
		usualFrom = `; bot_silence_usual_hourly_messages{onset="any"} 0x55 100x20; ` + userMessages + "1000x80" // users are due at 08:00
		never     = Duration(0)
	)
	for name, c := range map[string]struct {
		alert, series        string
		step, until, firesAt Duration
	}{
		// The deviation must reach 1.2 times its value at the end of the holiday, plus 0.5.
		"a few more events are missing":     {"BotEventsMissing", desk + "1.5x19 2.25x9", hour, 54 * hour, never},
		"clearly more events are missing":   {"BotEventsMissing", desk + "1.5x19 2.35x9", hour, 54 * hour, 50 * hour},
		"a slight incident on the holiday":  {"BotEventsMissing", desk + "1.1x19 1.5x9", hour, 54 * hour, never},
		"no incident on the holiday":        {"BotEventsMissing", desk + "0.9x17 1.5x9", hour, 54 * hour, 48 * hour},
		"the incident weakens":              {"BotEventsMissing", desk + "2x19 1.1x1 2x9", hour, 54 * hour, never},
		"a new incident follows":            {"BotEventsMissing", desk + "2x19 0.9x1 2x9", hour, 54 * hour, 52 * hour},
		"the incident lasts four more days": {"BotEventsMissing", desk + "2x120", hour, 146 * hour, 144 * hour},

		// A silence of over 12 hours is muted until noon.
		"silent since 19:00": {"BotTrafficStopped", "bot_silence_seconds 0x42 0+3600x30" + usualFrom, hour, 62 * hour, 60 * hour},
		"silent since 21:00": {"BotTrafficStopped", "bot_silence_seconds 0x44 0+3600x30" + usualFrom, hour, 57 * hour, 56 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: time.Duration(c.step).String(), series: c.series}.history(t)
			rules := rulesNamed(t, c.alert, "holidays: [01-02]")
			firesAt := never
			if alerts := h.evaluate(t, rules, 46*time.Hour, time.Duration(c.until), time.Duration(c.step)); len(alerts) > 0 {
				firesAt = Duration(alerts[0].From.Sub(afterEpoch(0)))
			}
			assert.Equal(t, c.firesAt.String(), firesAt.String())
		})
	}
}

// The silence begins at 21:00 on the holiday, so it has lasted 12 hours by 09:00 on the next morning.
func TestAlertThatFiredAfterAHolidayIsNotMutedLater(t *testing.T) {
	const series = `bot_silence_seconds 0x90 0+1800x60; bot_silence_usual_hourly_messages{onset="any"} 100x150; ` + userMessages + "1000x150"
	h := firingCase{interval: "30m", series: series}.history(t)
	rules := rulesNamed(t, "BotTrafficStopped", "holidays: [01-02]")

	assert.Equal(t, "warning", h.notifications(t, rules, 46*hour, 64*hour, 30*minute))
}
