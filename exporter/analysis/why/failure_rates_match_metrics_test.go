package why

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// For each alert, the total and the failure rate that this package computes must match the metrics
// that the alert uses. In the table of series, a leading minus sign subtracts a series.
func TestSharesEqualMetrics(t *testing.T) {
	testutil.Slow(t)
	events := simulatedEvents(2)[:40_000]
	set := collectors.New(collectors.Defaults())
	for i := range events {
		set.Apply(events[i].at, &events[i].Event, nil)
	}
	closeChats := func(set *collectors.Set) {
		for range 2 { // a large jump needs a second message to confirm it
			set.Apply(events[len(events)-1].at+int64(48*time.Hour), &event.Event{}, nil)
		}
	}
	closeChats(set)
	var scrape strings.Builder
	require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&scrape, expose.Options{Format: expfmt.FmtText}))
	sum := func(series string) (n float64) {
		for one := range strings.FieldsSeq(series) {
			sign := 1.0
			if one[0] == '-' {
				one, sign = one[1:], -1
			}
			for _, line := range regexp.MustCompile(`(?m)^`+one+`.* (\S+)$`).FindAllStringSubmatch(scrape.String(), -1) {
				v, err := strconv.ParseFloat(line[len(line)-1], 64)
				require.NoError(t, err)
				n += sign * v
			}
		}
		return n
	}
	const missed = `bot_handover_unanswered_total -bot_handover_late_total`
	shares := map[string]struct{ part, whole string }{
		"BotChatsAbandoned":       {`bot_chats_outcome_total.*"abandoned"`, `bot_chats_outcome_total -bot_chats_outcome_total.*"unengaged"`},
		"BotSilent":               {`bot_chats_outcome_total.*"abandoned"`, `bot_chats_outcome_total -bot_chats_outcome_total.*"unengaged"`},
		"BotSegmentUnhealthy":     {`bot_chats_outcome_total.*"abandoned"`, `bot_chats_outcome_total -bot_chats_outcome_total.*"unengaged"`},
		"BotHandoverRateHigh":     {`bot_handover_chats_total`, `bot_chats_started_total`},
		"Containment rate":        {`bot_chats_outcome_total.*"(abandoned|escalated)"`, `bot_chats_outcome_total -bot_chats_outcome_total.*"(unengaged|transferred)"`},
		"BotHandoverFell":         {`bot_chats_started_total -bot_handover_chats_total`, `bot_chats_started_total`},
		"BotHandoverUnanswered":   {missed, missed + ` bot_handover_wait_seconds_count`},
		"BotHandoverWaitLong":     {``, `bot_handover_wait_seconds_count`},
		"BotFallbackRateHigh":     {`bot_fallbacks_total`, `bot_messages_total.*"bot" -bot_proactive_messages_total`},
		"BotAnswersSlow":          {``, `bot_response_seconds_count.*sender="bot"`},
		"BotNegativeFeedbackHigh": {`bot_feedback_ratings.*"negative"`, `bot_feedback_ratings.*"(negative|positive)"`},
		"BotCSATLow":              {`bot_csat_votes.*score="[123]"`, `bot_csat_votes`},
		"BotModelErrorsHigh":      {`bot_llm_calls_total -bot_llm_calls_total.*error=""`, `bot_llm_calls_total`},
		"BotToolErrorsHigh":       {`bot_tool_calls_total -bot_tool_calls_total.*error=""`, `bot_tool_calls_total`},
		"BotBlocksAboveLastWeek":  {`bot_guardrail_checks_total.*"blocked"`, `bot_guardrail_checks_total`},
		"Run success rate":        {`bot_agent_outcomes_total -bot_agent_outcomes_total.*"success"`, `bot_agent_outcomes_total`},
		"Outreach reply rate":     {`bot_outreach_total.*"ignored"`, `bot_outreach_total`},
	}
	for name, series := range shares {
		t.Run(name, func(t *testing.T) {
			question, err := Lookup(name)
			require.NoError(t, err)
			c, set := New(question, collectors.Defaults())
			for i := range events {
				set.Apply(events[i].at, &events[i].Event, nil)
			}
			closeChats(set)
			a := c.explainItems(time.Time{}, time.Unix(0, set.Clock()))
			total := a.Overall
			require.EqualValues(t, sum(series.whole), total.All)
			if series.part != "" { // otherwise, the threshold follows from the data
				require.EqualValues(t, sum(series.part), total.Bad)
			}
		})
	}
}
