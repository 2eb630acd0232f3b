package rules

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// firingCase lists the times at which an alert must and must not fire for the given series. The
// series use promtool's notation, and get default labels for one exporter and one bot. To test only
// the rules of one severity, append it to the alert's name, as in "BotSilent warning".
// Append "learned" instead to add the gauges that the exporter would derive from the series. BotTrafficStopped always gets them.
// The other cases have no such gauges, so they show that the fixed thresholds work with an older exporter.
type firingCase struct {
	alert, interval, series string
	quiet, fires            []string
}

// counterSeries returns the samples of a counter, one per interval. The callback returns the
// counter's increase per hour for a given day and hour since the start.
func counterSeries(days int, interval time.Duration, hourly func(day, hour int) float64) string {
	var values strings.Builder
	sum := 0.0
	for at := time.Duration(0); at < time.Duration(days)*24*time.Hour; at += interval {
		hour := int(at.Hours())
		fmt.Fprintf(&values, "%.3f ", sum)
		sum += hourly(hour/24, hour%24) * interval.Hours()
	}
	return values.String()
}

// officeHours models a help desk that gets the given number of messages per hour from 8:00 to
// 18:00, except on the closed days.
func officeHours(messages float64, closed ...int) func(day, hour int) float64 {
	return func(day, hour int) float64 {
		if slices.Contains(closed, day) || hour < 8 || hour >= 18 {
			return 0
		}
		return messages
	}
}

// holidays returns an hourly traffic pattern with a normal week, two weeks of holidays, and then
// normal weeks again. The argument is the factor by which traffic is multiplied during the
// holidays.
func holidays(quiet float64) func(day, hour int) float64 {
	return func(day, hour int) float64 {
		if day >= 7 && day < 21 {
			return quiet * officeHours(10)(day, hour)
		}
		return officeHours(10)(day, hour)
	}
}

// costSeries returns the series of chats, LLM calls and LLM cost. Each chat makes three calls. A
// chat costs one dollar during the first three weeks, and the first argument is its cost after
// that.
func costSeries(then float64, chats string) string {
	var calls, cost strings.Builder
	sum, last := 0.0, 0.0
	for i, v := range strings.Fields(chats) {
		now, _ := strconv.ParseFloat(v, 64)
		if i <= 21*24 {
			sum += now - last
		} else {
			sum += then * (now - last)
		}
		last = now
		fmt.Fprintf(&calls, "%.1f ", 3*now)
		fmt.Fprintf(&cost, "%.3f ", sum)
	}
	return "bot_chats_started_total " + chats + "; bot_llm_calls_total " + calls.String() + `; bot_llm_cost_total{currency="USD"} ` + cost.String()
}

// stoppingAt returns an hourly traffic pattern that follows f until the given day and hour, and is
// 0 from then on.
func stoppingAt(day, hour int, f func(day, hour int) float64) func(day, hour int) float64 {
	return func(d, h int) float64 {
		if d > day || d == day && h >= hour {
			return 0
		}
		return f(d, h)
	}
}

const userMessages = `bot_messages_total{sender="user"} `

const (
	spanLag      = `bot_exporter_receive_span_lag_seconds`
	droppedSpans = `bot_exporter_receive_lost_spans_total{reason="dropped"} `
	startTime    = `process_start_time_seconds `
)

var readyExporter = `bot_exporter_ready 1x3000`

// budgetSeries models an LLM that costs 4.80 per day, against a budget of 100. A tenth of its calls
// have no price.
const budgetSeries = `bot_llm_cost_total{currency="USD",model="gpt-5"} 0+0.2x600; bot_llm_month_cost{currency="USD",model="gpt-5"} 0+0.2x600; bot_llm_calls_total 0+10x600; bot_llm_unpriced_calls_total 0+1x600`

var firingCases = []firingCase{
	// The BotSilent test cases include a bot that stops answering after two hours but still sends
	// greetings, and a producer that never reports bot messages.
	{"BotSilent", "1m", `bot_messages_total{sender="user"} 0+2x300; bot_chats_started_total 0+0.5x300; bot_messages_total{sender="bot"} 0+1x300; bot_response_seconds_count{sender="bot"} 0+2x120 240x60 240+2x120`, []string{"121m", "200m"}, []string{"132m", "175m"}},
	{"BotSilent", "1m", `bot_messages_total{sender="user"} 0+0.34x400; bot_chats_started_total 0+0.1x400; bot_response_seconds_count{sender="bot"} 0+0.34x240 82x160`, []string{"240m"}, []string{"300m"}},
	{"BotSilent", "1m", `bot_messages_total{sender="user"} 0+2x300; bot_chats_started_total 0+0.5x300; bot_response_seconds_count{sender="bot"} 0x300`, []string{"2h", "4h"}, nil},
	{"BotSilent", "1m", `bot_messages_total{sender="user"} 0+2x300; bot_chats_started_total 50x300; bot_response_seconds_count{sender="bot"} 0+2x120 240x180`, []string{"132m", "3h"}, nil},      // users talk to human agents
	{"BotSilent warning", "30m", userMessages + `0+0.25x480; bot_chats_started_total 0+0.1x480; bot_response_seconds_count{sender="bot"} 0+0.25x240 60x240`, []string{"130h"}, []string{"145h"}}, // 5 chats a day
	// Replies without a time count as answers, and a desk whose acceptances have no time reports its human agents.
	{"BotSilent", "1m", `bot_messages_total{sender="user"} 0+2x300; bot_chats_started_total 0+0.5x300; bot_response_seconds_count{sender="bot"} 0x300; bot_responses_untimed_total{by="bot"} 0+2x120 240x180`, []string{"121m"}, []string{"132m"}},
	{"BotHandoverUnanswered", "5m", `bot_handover_wait_seconds_count 0x600; bot_handover_untimed_total{by="message"} 0+1x600; bot_handover_unanswered_total 0+0.1x359 36+3x240`, []string{"30h"}, []string{"42h"}},
	{"BotAnswersSlow", "1m", `bot_response_seconds_bucket{sender="bot",le="10"} 0+4x120 480x180; bot_response_seconds_bucket{sender="bot",le="30"} 0+4x300; bot_response_seconds_bucket{sender="bot",le="+Inf"} 0+4x300; ` +
		`bot_response_seconds_count{sender="bot"} 0+4x300; bot_response_seconds_bucket{sender="operator",le="+Inf"} 0+90x300`, []string{"2h", "134m"}, []string{"140m"}},
	{"BotHandoverFell learned", "10m", `bot_chats_started_total 0+20x1400; bot_handover_chats_total 0+2.4x1200 2880x200`, []string{"200h"}, []string{"208h"}},
	// The next four test cases are, in order: (1) a busy bot whose traffic stops on its second day,
	// (2) the same with less traffic, (3) a bot that is only quiet at night and on its first
	// weekend, and (4) a bot whose traffic stops after a week.
	{"BotTrafficStopped", "1m", `bot_messages_total{sender="user"} 0+10x1800 18000x200`, []string{"30h"}, []string{"1810m"}},
	{"BotTrafficStopped", "5m", `bot_messages_total{sender="user"} 0+5x360 1800x100`, []string{"1830m"}, []string{"1860m"}},
	{"BotTrafficStopped", "10m", `bot_messages_total{sender="user"} 0x48 10+10x59 600x86 610+10x59 1200x400`, []string{"34h", "48h", "60h"}, nil},
	{"BotTrafficStopped", "10m", `bot_messages_total{sender="user"} 0+30x1020 30600x180`, []string{"169h"}, []string{"171h", "180h"}},
	// A public holiday causes only a warning, but an outage during the day is critical.
	{"BotTrafficStopped critical", "10m", userMessages + counterSeries(9, 10*time.Minute, officeHours(90, 8)), []string{"202h30m", "204h", "209h"}, nil},
	{"BotTrafficStopped warning", "15m", userMessages + counterSeries(9, 15*time.Minute, officeHours(90, 8)), []string{"200h"}, []string{"203h"}},
	{"BotTrafficStopped critical", "10m", userMessages + counterSeries(9, 10*time.Minute, stoppingAt(8, 12, officeHours(90))), []string{"204h"}, []string{"205h"}},
	// For a bot with a few chats per day, the alert fires after three silent days that usually have
	// chats. This also works for a bot that is used only on weekdays.
	{"BotTrafficStopped warning", "1h", userMessages + counterSeries(16, time.Hour, stoppingAt(11, 12, func(int, int) float64 { return 0.5 })), []string{"335h"}, []string{"361h"}},
	{"BotTrafficStopped warning", "1h", userMessages + counterSeries(20, time.Hour, stoppingAt(10, 12, officeHours(1, 5, 6, 12, 13))), []string{"335h"}, []string{"385h"}},
	{"BotTrafficStopped", "1h", userMessages + counterSeries(20, time.Hour, officeHours(1, 5, 6, 11, 12, 13, 14, 19)), []string{"300h", "320h", "350h", "375h"}, nil}, // a long weekend
	{"BotEventsAllRejected", "1m", `bot_events_total{kind="custom"} 0+9x20 180x100; bot_events_rejected_total{kind="",reason="unknown_type"} 0x20 0+4x100`, []string{"25m"}, []string{"50m"}},
	{"BotEventsRejectedHigh", "1m", `bot_events_total{kind="csat.submitted"} 0+1x200; bot_events_total{kind="message.bot"} 0+500x200; bot_events_rejected_total{kind="csat.submitted",reason="invalid_value"} 0x60 0+1x140`,
		[]string{"60m"}, []string{"90m"}},
	{"BotFallbackRateHigh", "1m", `bot_messages_total{sender="bot"} 0+5x400; bot_fallbacks_total 0x120 0+2x60 120x220`, []string{"2h", "5h"}, []string{"3h"}},
	{"BotChatsAbandoned", "30m", `bot_chats_outcome_total{outcome="contained"} 0+12x120; bot_chats_outcome_total{outcome="abandoned"} 0+4x96 384+12x24`, []string{"47h"}, []string{"55h"}},
	// The segment has its first abandoned chat after eight days.
	{"BotSegmentUnhealthy learned", "15m", `bot_segment_chats_total{segment="acme",outcome="contained"} 0+45x768 34595+35x480; ` +
		`bot_segment_chats_total{segment="acme",outcome="abandoned"} _x768 0+15x480`, []string{"191h"}, []string{"194h", "240h"}},
	{"BotSegmentUnhealthy learned", "15m", `bot_segment_chats_total{segment="acme",outcome="contained"} 0+9x768 6918+6x200 8127+9x200; ` +
		`bot_segment_chats_total{segment="acme",outcome="escalated"} 0+1x768 772+4x200 1573+1x200`, []string{"192h", "290h"}, []string{"200h", "240h"}},
	// The alert finds a new segment that fails almost always.
	{"BotSegmentUnhealthy learned", "15m", `bot_segment_chats_total{segment="new",outcome="abandoned"} _x768 0+50x400`,
		[]string{"191h"}, []string{"194h", "280h"}},
	// It ignores a new segment that is only bad, and the mixture of segments beyond the limit.
	{"BotSegmentUnhealthy learned", "15m", `bot_segment_chats_total{segment="new",outcome="abandoned"} _x768 0+30x400; ` +
		`bot_segment_chats_total{segment="new",outcome="contained"} _x768 0+20x400; ` +
		`bot_segment_chats_total{segment="__other__",outcome="contained"} 0+50x1200; ` +
		`bot_segment_chats_total{segment="__other__",outcome="abandoned"} 0+1x768 818+50x400`, []string{"194h", "210h", "218h", "280h"}, nil},
	{"BotHandoverRateHigh", "1m", `bot_chats_started_total 0+2x400; bot_handover_chats_total 0x120 0+1x60 60x220`, []string{"2h", "5h"}, []string{"3h"}},
	{"BotHandoverRateHigh", "5m", `bot_chats_started_total 0+0.25x600; bot_handover_chats_total 0+0.1x600`, []string{"16h"}, []string{"26h"}}, // 3 chats per hour reach the minimum count only in the 1-day window
	{"BotHandoverRateHigh learned", "30m", `bot_chats_started_total 0+20x800; bot_handover_chats_total 0+2x360 720+6x200`, []string{"170h"}, []string{"192h"}},
	{"BotHandoverWaitLong", "1m", `bot_handover_wait_seconds_bucket{le="300"} 0x400; bot_handover_wait_seconds_bucket{le="600"} 0+1x400; bot_handover_wait_seconds_bucket{le="+Inf"} 0+1x400; bot_handover_wait_seconds_count 0+1x400`,
		[]string{"5m"}, []string{"2h"}},
	// The next three test cases check when waiting users cause an alert. It must fire if human
	// agents suddenly stop accepting requests. It must not fire if they have never accepted any, or
	// if they miss only a few.
	{"BotHandoverWaitLong", "1m", `bot_handover_oldest_recent_wait_seconds 0x1500 0+60x200; bot_handover_requests_total{via="takeover"} 0+0.5x1700; bot_handover_wait_seconds_count 0+0.5x1500 750x60 750+0.5x100`,
		[]string{"25h15m", "27h5m"}, []string{"25h40m", "26h30m"}},
	{"BotHandoverWaitLong", "1m", `bot_handover_oldest_recent_wait_seconds 0+60x1700; bot_handover_requests_total{via="takeover"} 0+0.5x1700; bot_handover_wait_seconds_count 0x1700`, []string{"1h", "25h40m"}, nil},
	{"BotHandoverWaitLong", "1m", `bot_handover_oldest_recent_wait_seconds 0+60x1700; bot_handover_requests_total{via="takeover"} 0+0.5x1700; bot_handover_wait_seconds_count 0+0.4x1700`, []string{"1h", "25h40m"}, nil},
	{"BotHandoverUnanswered", "5m", `bot_handover_wait_seconds_count 0+1x600; bot_handover_unanswered_total 0x360 0+3x240`, []string{"30h"}, []string{"42h"}},
	{"BotNegativeFeedbackHigh", "30m", `bot_feedback_ratings{rating="positive"} 0+3x200; bot_feedback_ratings{rating="negative"} 0x48 0+3x150`, []string{"24h"}, []string{"48h"}},
	{"BotNegativeFeedbackHigh learned", "15m", `bot_feedback_total{rating="positive"} 0+18x900; bot_feedback_total{rating="negative"} 0+2x800 1608+8x100`, []string{"200h"}, []string{"203h"}},
	{"BotCSATLow", "1h", `bot_csat_score_count 0+1x400; bot_csat_score_sum 0+3x400`, []string{"24h"}, []string{"100h"}},
	{"BotCSATDropped learned", "1h", `bot_csat_score_count 0+2x400; bot_csat_score_sum 0+9x192 1735+7x208`, []string{"192h"}, []string{"216h", "330h"}},
	// A small lasting drop from 4.3 to 3.8 fires.
	{"BotCSATDropped learned", "1h", `bot_csat_score_count 0+2x600; bot_csat_score_sum 0+8.6x359 3096+7.6x240`, []string{"360h"}, []string{"450h", "590h"}},
	// Without a whole day of history, the ratings are compared with the hours so far.
	{"BotCSATDropped learned", "5m", `bot_csat_score_count 0+8x400; bot_csat_score_sum 0+30x144 4336+16x256`, []string{"12h"}, []string{"13h"}},
	// A bot in its first week is compared with its whole history.
	{"BotCSATDropped learned", "5m", `bot_csat_score_count 0+2x900; bot_csat_score_sum 0+8.4x720 6054+6x180`, []string{"60h"}, []string{"63h"}},
	// In the next two cases, the exporter loses its state and starts again from 0, just when the ratings fall.
	{"BotCSATDropped learned", "5m", `bot_csat_score_count 0+4x2400 0+4x600; bot_csat_score_sum 0+16.8x2400 0+4x600`, []string{"200h"}, []string{"201h", "230h"}},
	{"BotCSATLow", "1h", `bot_csat_score_count 0+50x200 0+50x99; bot_csat_score_sum 0+210x200 0+50x99`, []string{"200h"}, []string{"245h"}},
	{"BotCSATResponseCollapsed", "1h", `bot_csat_offered_total 0+100x300; bot_csat_score_count 0+40x200 8019+19x100`, []string{"200h"}, []string{"225h"}},
	{"BotModelErrorsHigh", "1m", `bot_llm_calls_total{error=""} 0+9x200; bot_llm_calls_total{error="timeout",model="gpt-5"} _x60 0+2x30 60x110`, []string{"60m", "150m"}, []string{"85m"}},
	{"BotModelErrorsHigh learned", "1m", `bot_llm_calls_total{error=""} 0+1x1840; bot_llm_calls_total{error="timeout"} 0x1500 0+9x10 90x330`, []string{"25h", "28h"}, []string{"25h15m"}}, // resolves after a short outage
	{"BotModelCostHigh", "30m", `bot_llm_calls_total 0+9x600; bot_llm_cost_total{currency="USD",model="gpt-5"} 0+0.9x600; bot_llm_cost_total{currency="USD",model="gpt-6"} 0+0.1x360 36+3.1x240`, []string{"179h"}, []string{"204h"}},
	{"BotModelCostHigh", "30m", `bot_llm_calls_total 0+9x600; bot_llm_cost_total{currency="USD"} 0+1x48 48x48 48+1x400`, []string{"216h"}, nil}, // must not fire just because the same day last week was a holiday with no cost
	// The alert must not fire when traffic returns to normal after two weeks with little or no
	// traffic. It must fire if the cost per chat rises at that time, as with an agent stuck in a
	// loop.
	{"BotModelCostHigh", "1h", costSeries(1, counterSeries(28, time.Hour, holidays(0.1))), []string{"20h", "300h", "512h", "520h", "530h", "544h", "568h", "600h", "660h"}, nil},
	{"BotModelCostHigh", "1h", costSeries(1, counterSeries(28, time.Hour, holidays(0))), []string{"512h", "520h", "530h", "544h", "568h", "600h", "660h"}, nil},
	{"BotModelCostHigh", "1h", costSeries(3, counterSeries(28, time.Hour, holidays(0.1))), []string{"300h", "500h"}, []string{"520h", "530h"}},
	{"BotBudgetRunningOut", "1h", budgetSeries, []string{"100h"}, []string{"200h"}},
	{"BotBudgetRunningOut info", "1h", `bot_llm_calls_total 0+10x400; bot_llm_unpriced_calls_total{model="gpt-6"} 0x200 0+5x200`, []string{"200h"}, []string{"300h"}},
	{"BotBudgetRunningOut info", "1h", `bot_llm_month_cost{currency="USD",model="gpt-5"} 0+0.2x48; bot_llm_month_cost{currency="EUR",model="mistral"} 0x24 0+10x23`, []string{"24h"}, []string{"40h"}},
	{"BotBudgetExceeded", "1h", budgetSeries, []string{"400h"}, []string{"520h"}},
	{"BotToolErrorsHigh", "1m", `bot_tool_calls_total{tool="a",error=""} 0+1x300; bot_tool_calls_total{tool="a",error="timeout"} 0+1x300; bot_tool_calls_total{tool="b",error=""} 0+99x300`, []string{"5m"}, []string{"2h"}},
	{"BotBlocksAboveLastWeek", "30m", `bot_guardrail_checks_total{result="passed"} 0+100x600; bot_guardrail_checks_total{result="blocked"} 0+2x360 720+30x240`, []string{"179h"}, []string{"190h"}},
	{"BotEvaluationScoreDropped learned", "1h", `bot_evaluation_score_sum{evaluator="e"} 0+80x200 16069+69x100; bot_evaluation_score_count{evaluator="e"} 0+100x300`, []string{"200h"}, []string{"225h"}},
	{"BotEvaluationScoreDropped learned", "1h", `bot_evaluation_score_sum{evaluator="hallucination"} 0+0.5x200 106+6x100; ` +
		`bot_evaluation_score_count{evaluator="hallucination"} 0+10x300`, []string{"200h"}, []string{"210h"}},
	{"BotEventsLate", "1m", `bot_event_delay_seconds_bucket{le="600"} 0x200; bot_event_delay_seconds_bucket{le="3600"} 0+2x200; bot_event_delay_seconds_bucket{le="+Inf"} 0+2x200; bot_event_delay_seconds_count 0+2x200`,
		[]string{"20m"}, []string{"1h"}},
	{"BotEventsLost warning", "1m", `bot_events_lost_total 0x30 7x200`, []string{"29m", "95m"}, []string{"60m"}},
	{"BotEventsLost warning", "1m", `bot_exporter_stream_advice{setting="subject_filter"} _x30 1x60; bot_exporter_stream_advice{setting="max_bytes"} 1x200`, []string{"29m", "100m"}, []string{"35m"}},
	{"BotEventsLost", "1m", `bot_events_lost_total 0x30 7x30 207x200`, []string{"29m"}, []string{"70m"}},
	{"BotSeriesNearLimit", "30m", `bot_label_overflow_total{metric="m",label="l"} 0x30 7x200`, []string{"10h", "41h"}, []string{"20h"}},

	{"BotExporterDown", "1m", `bot_exporter_ready 1x30 stale`, []string{"32m"}, []string{"42m", "20h"}},
	{"BotExporterDown", "1m", `bot_exporter_ready 1x200`, []string{"1m", "2m", "3m", "4m", "5m"}, nil},                                                         // a new exporter
	{"BotExporterDown", "1m", `bot_exporter_ready 1x30 stale _x2 1x200`, []string{"32m", "35m", "60m"}, nil},                                                   // a restart
	{"BotExporterDown", "1m", `bot_exporter_ready 1x30 stale _x4 0 stale _x4 0 stale _x4 0 stale _x4 0 stale`, []string{"30m"}, []string{"45m", "50m", "55m"}}, // a crash loop
	{"BotExporterDown", "1m", `bot_exporter_ready _x20 1x100`, []string{"24m", "26m", "30m"}, nil},                                                             // the exporter is first scraped after 20 minutes
	{"BotExporterDown", "1m", ``, []string{"1m"}, []string{"5m"}},                                                                                              // no exporter was ever scraped
	{"BotExporterNotReady", "1m", `bot_exporter_ready 1x20 0x30 1x100`, []string{"30m", "55m"}, []string{"40m"}},
	{"BotExporterNotReady", "1m", `bot_exporter_ready 1x20 0x8 stale 0x8 stale 0x8 stale`, []string{"30m"}, []string{"40m"}}, // a failed scrape does not resolve the alert
	{"BotReceiverDown", "1m", `bot_exporter_receive_events_total 0x30 stale; bot_exporter_ready _x9`, []string{"32m"}, []string{"42m", "20h"}},
	{"BotReceiverDown", "1m", `bot_exporter_receive_events_total 0x30 stale; bot_exporter_ready 1x30 stale`, []string{"42m"}, nil}, // the receiver runs inside an exporter
	{"BotReceiverDown", "1m", `bot_exporter_receive_refused_total{reason="not_stored"} 0x20 0+1x30 30x60; bot_exporter_receive_events_total 0+1x20 20x90`, []string{"20m", "70m"}, []string{"40m"}},
	{"BotReceiverDown", "1m", `bot_exporter_receive_refused_total{reason="not_stored"} 0+1x90; bot_exporter_receive_events_total 0+9x90`, []string{"40m"}, nil},
	{"BotReceiverDown", "1m", `bot_exporter_embedded_storage_usage_ratio 0.94x20 0.97x20 stale _x1 0.97x20 0.1x30`, []string{"20m", "24m", "70m"}, []string{"30m", "43m"}},
	// Three receivers report the same lag, which must not be added up.
	{"BotReceiverLagging", "1m", spanLag + `{instance="a"} 90x20 300x30 5x30; ` + spanLag + `{instance="b"} 90x20 300x30 5x30; ` +
		spanLag + `{instance="c"} 90x80`, []string{"20m", "30m", "55m"}, []string{"35m", "50m"}},
	{"BotReceiverLagging", "1m", spanLag + ` 5x20 900x4 5x30`, []string{"25m", "32m"}, nil},                // a short backlog after a restart
	{"BotReceiverLagging", "1m", spanLag + ` 300x20 stale _x1 300x30`, nil, []string{"22m", "25m", "40m"}}, // a failed scrape
	{"BotReceiverLostSpans", "1m", droppedSpans + `0x90 7x200; ` + startTime + `0x290`, []string{"30m", "90m", "155m"}, []string{"91m", "145m"}},
	// In the next three cases, a receiver starts at minute 100 and finds a loss before its first
	// scrape. It is (1) new, (2) back after a long outage, and (3) restarted after an equal loss.
	{"BotReceiverLostSpans", "1m", droppedSpans + `_x101 7x200; ` + startTime + `_x101 6000x200`, []string{"100m", "165m"}, []string{"101m", "155m"}},
	{"BotReceiverLostSpans", "1m", droppedSpans + `0x10 _x90 7x200; ` + startTime + `0x10 _x90 6000x200`, []string{"100m", "165m"}, []string{"101m", "155m"}},
	{"BotReceiverLostSpans", "1m", droppedSpans + `7x300; ` + startTime + `0x100 6000x200`, []string{"100m", "165m"}, []string{"101m", "155m"}},
	// A restart does not resolve the alert. Neither a restart nor a gap in the scrapes reports an old loss again.
	{"BotReceiverLostSpans", "1m", droppedSpans + `0x90 7x9 0x200; ` + startTime + `0x100 6000x200`, []string{"155m"}, []string{"120m"}},
	{"BotReceiverLostSpans", "1m", droppedSpans + `7x100 0x200; ` + startTime + `0x100 6000x200`, []string{"101m", "130m"}, nil},
	{"BotReceiverLostSpans", "1m", droppedSpans + `7x100 _x90 7x100; ` + startTime + `0x100 _x90 0x100`, []string{"191m", "200m", "250m"}, nil},
	// Neither does the start of another receiver, or of a new pod with the same name.
	{"BotReceiverLostSpans", "1m", `bot_exporter_receive_lost_spans_total{reason="dropped",pod_uid="1"} 7x100; ` +
		`process_start_time_seconds{pod_uid="1"} 0x100; process_start_time_seconds{pod_uid="2"} _x101 6000x100`, []string{"110m"}, nil},
	{"BotReceiverLostSpans", "1m", droppedSpans + `7x200; ` + startTime + `0x200; process_start_time_seconds{instance="b"} _x101 6000x100`,
		[]string{"110m"}, nil},
	{"BotPartitionMissing", "1m", `bot_exporter_ready{partition="0"} 1x100; bot_exporter_ready{partition="0",instance="replica"} 1x100; bot_exporter_ready{partition="1"} 1x20 0x30 1x50; bot_exporter_partitions{partition="0"} 2x100`, []string{"25m", "70m"}, []string{"45m"}},
	{"BotPartitionsMixed", "1m", `bot_exporter_partitions{partition="0"} 4x100; bot_exporter_partitions{partition="1"} 4x20 2x80`, []string{"20m"}, []string{"45m"}},
	{"BotEventsMisplaced", "1m", `bot_exporter_misplaced_events_total 0x20 3x100`, []string{"20m"}, []string{"45m"}},
	{"BotCountedTwice", "1m", `bot_exporter_first_event_timestamp_seconds{node="a"} 1e9x100; bot_exporter_first_event_timestamp_seconds{node="b"} _x20 1e9x80`, []string{"22m"}, []string{"30m"}},
	{"BotCountedTwice", "1m", `bot_exporter_first_event_timestamp_seconds{instance="a"} 1e9x100; bot_exporter_first_event_timestamp_seconds{instance="b"} 1e9x100`, []string{"30m"}, nil},
	{"BotCountedTwice", "1m", `bot_exporter_first_event_timestamp_seconds{partition="0"} 1e9x100; bot_exporter_first_event_timestamp_seconds{partition="1"} 1e9x100`, []string{"30m"}, nil},
	{"BotCountedAnew", "1m", `bot_exporter_first_event_timestamp_seconds 1e9x20 0x2 1.1e9x100`, []string{"20m"}, []string{"30m"}},
	{"BotStreamIdentityBroken", "1m", `bot_exporter_stream_mismatch{field="created"} 0x20 1x30 0x60`, []string{"20m", "70m"}, []string{"30m"}},
	{"BotBrokerLostMessages", "1m", `bot_exporter_broker_lost_messages_total 0x20 12x200`, []string{"20m", "85m"}, []string{"30m"}},
	{"BotExporterLagging", "1m", `bot_exporter_lag_messages 5x200; bot_exporter_applied_sequence 0+1x60 60x140`, []string{"70m"}, []string{"90m"}},
	{"BotCheckpointStale", "1m", `bot_exporter_checkpoint_age_seconds 0+60x60`, []string{"9m"}, []string{"12m"}},
	{"BotReplicasDiverged", "1m", `bot_exporter_state_digest{instance="a",basis="x",slot="1"} 1x20 2x60; bot_exporter_state_digest{instance="b",basis="x",slot="1"} 1x20 3x60; ` +
		`bot_exporter_state_digest_sequence{instance="a",basis="x",slot="1"} 65536x60; bot_exporter_state_digest_sequence{instance="b",basis="x",slot="1"} 65536x60`, []string{"19m"}, []string{"30m"}},
	{"BotConfigReloadFailed", "1m", `bot_exporter_config_last_reload_successful 1x20 0x60`, []string{"20m"}, []string{"30m"}},
	{"BotBrokerClockOff", "1m", `bot_exporter_broker_clock_offset_seconds 0x20 -90x60`, []string{"20m"}, []string{"40m"}},
	{"BotBrokerClockOff", "1m", `bot_exporter_clock_stalled_until_timestamp_seconds 0x20 7200x200`, []string{"20m", "2h"}, []string{"21m", "118m"}},
	{"BotStreamUnread", "1m", `bot_exporter_stream_advice{setting="subjects"} 0x20 1x60; bot_exporter_stream_advice{setting="replicas"} 1x60`, []string{"20m"}, []string{"30m"}},
	{"BotSeriesNearLimit", "1m", `bot_exporter_series 10+10x60; bot_exporter_series_limit 400x60`, []string{"30m"}, []string{"55m"}},
}

// The cases add histories that a scenario cannot express, such as holidays, restarts and missing scrapes. A new alert
// needs none. The resulting notifications are compared with testdata/messages.txt.
func TestAlertsFireAndResolveInEdgeCases(t *testing.T) {
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	rules, messages := map[string][]*Alert{}, map[string]string{}
	for _, a := range alerts {
		rules[a.Name] = append(rules[a.Name], a)
	}
	for _, f := range slices.Concat(testutil.Sample(20, firingCases), thresholdCases) {
		name, severity, _ := strings.Cut(f.alert, " ")
		t.Run(f.alert, func(t *testing.T) {
			every, past := parseDuration(t, f.interval), f.history(t)
			on, until := map[time.Duration]bool{}, time.Duration(0)
			for _, at := range append(f.quiet, f.fires...) {
				until = max(until, parseDuration(t, at))
			}
			if severity == learned || name == "BotTrafficStopped" {
				past = past.withBaselines(t, every, until)
				severity = strings.TrimSuffix(severity, learned)
			}
			for _, a := range past.evaluate(t, rules[name], 0, until, every) {
				if !strings.HasPrefix(a.Labels.Get("severity"), severity) {
					continue
				}
				title := a.Labels.MatchLabels(true, "alertname", "baseline", "module", "severity", "window", "budget").String()
				for at := a.From.Sub(afterEpoch(0)); afterEpoch(at).Before(a.Until); at += every {
					assert.False(t, on[at] && !a.Labels.Has("window"), "after %s, two rules fire and neither inhibits the other", at)
					on[at] = true
					if len(f.fires) > 0 && at == parseDuration(t, f.fires[0]).Truncate(every) && messages[title] == "" {
						messages[title] = title + "\n"
						for _, text := range []string{"summary", "description", "dashboard_url"} {
							messages[title] += "\t" + strings.ReplaceAll(a.Annotation(t, text, afterEpoch(at)), "\n", "\n\t") + "\n"
						}
					}
				}
			}
			for _, at := range f.quiet {
				assert.False(t, on[parseDuration(t, at).Truncate(every)], "fires after %s: %s", at, f.series)
			}
			for _, at := range f.fires {
				assert.True(t, on[parseDuration(t, at).Truncate(every)], "does not fire after %s: %s", at, f.series)
			}
		})
	}
	if testutil.Sampling() {
		all := testutil.ReadText(t, "testdata/messages.txt")
		for title := range messages {
			assert.Contains(t, all, title)
		}
		return
	}
	var text strings.Builder
	for _, title := range slices.Sorted(maps.Keys(messages)) {
		text.WriteString(messages[title])
	}
	golden.File(t, "testdata/messages.txt", text.String())
}

func parseDuration(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	require.NoError(t, err)
	return d
}

// history loads the case's series and adds the default labels.
func (f firingCase) history(t *testing.T) (h history) {
	t.Helper()
	series := f.series
	if !strings.Contains(series, "bot_exporter_ready") && series != "" {
		series += "; " + readyExporter
	}
	for s := range strings.SplitSeq(series, ";") {
		name, values, ok := strings.Cut(strings.TrimSpace(s), " ")
		if !ok {
			continue
		}
		name, labels, _ := strings.Cut(strings.TrimSuffix(name, "}"), "{")
		all := []string{`job="j"`}
		if labels != "" {
			all = append(all, labels)
		}
		if !strings.Contains(labels, "instance=") {
			all = append(all, `instance="i"`)
		}
		isPerBot := strings.HasPrefix(name, "bot_") && !strings.HasPrefix(name, "bot_exporter_") && !strings.HasPrefix(name, "bot_events_")
		if isPerBot || name == "ALERTS" {
			all = append(all, `bot="b",channel="c & d"`)
		}
		h.Load(t, parseDuration(t, f.interval), fmt.Sprintf("%s{%s} %s", name, strings.Join(all, ","), values))
	}
	return h
}
