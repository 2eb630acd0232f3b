package chats

import (
	"bytes"
	"encoding/csv"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// Each column of the chat table must add up to the matching metric on /metrics. The sums include
// the events that belong to no chat.
func TestColumnSumsEqualMetrics(t *testing.T) {
	testutil.Slow(t)
	rows, set := NewRows(collectors.Defaults())
	sim := simulate.New(simulate.Config{Seed: 5, Start: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC), ChatsPerHour: 60})
	for range 50_000 {
		at, e := sim.Next()
		set.Apply(at.UnixNano(), e, nil)
	}
	rows.Finish()
	var scrape, out bytes.Buffer
	require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&scrape, expose.Options{Format: expfmt.FmtText}))
	written, err := rows.Write(&out, Table{Zone: time.UTC})
	require.NoError(t, err)
	require.NotContains(t, out.String(), "u-", "the table must not contain user IDs")
	lines, err := csv.NewReader(&out).ReadAll()
	require.NoError(t, err)
	require.Len(t, lines, 1+written.Rows)
	unassigned := map[string]float64{}
	for _, column := range rows.numericColumns() {
		unassigned[column.name] = column.InPart(&rows.unassigned)
	}
	number := func(text string) float64 {
		v, err := strconv.ParseFloat(text, 64)
		require.NoError(t, err)
		return v
	}
	// sum adds up a column, or counts rows if the column name is empty. The second argument is an
	// optional row filter, such as "outcome=abandoned".
	sum := func(column, where string) (total float64) {
		at := func(name string) int {
			i := slices.Index(lines[0], name)
			require.GreaterOrEqual(t, i, 0, name)
			return i
		}
		for _, line := range lines[1:] {
			name, value, _ := strings.Cut(where, "=")
			switch {
			case where != "" && !regexp.MustCompile("^("+value+")$").MatchString(line[at(name)]):
			case column == "":
				total++
			case line[at(column)] != "":
				total += number(line[at(column)])
			}
		}
		if where == "" {
			total += unassigned[column]
		}
		return total
	}
	for _, c := range []struct{ series, column, where string }{
		{`bot_chats_started_total`, "", "initiator=user|bot"},
		{`bot_chats_started_total.*initiator="bot"`, "", "initiator=bot"},
		{`bot_chats_outcome_total.*"contained"`, "", "outcome=contained"},
		{`bot_chats_outcome_total.*"resolved"`, "", "outcome=resolved"},
		{`bot_chats_outcome_total.*"transferred"`, "", "outcome=transferred"},
		{`bot_chats_outcome_total.*"escalated"`, "", "outcome=escalated"},
		{`bot_chats_outcome_total.*"abandoned"`, "", "outcome=abandoned"},
		{`bot_chats_outcome_total.*"unengaged"`, "", "outcome=unengaged"},
		{`bot_chats_recontacted_total`, "came_back", ""},
		{`bot_chat_duration_seconds_sum`, "length_seconds", ""},
		{`bot_topic_chats_total.*topic="returns"`, "", "topic=returns"},
		{`bot_handover_chats_total`, "", "handover_via=.+"},
		{`bot_handover_chats_total.*via="ticket"`, "", "handover_via=ticket"},
		{`bot_handover_requests_total`, "handover_requests", ""},
		{`bot_handover_wait_seconds_count`, "handovers_accepted", ""},
		{`bot_handover_wait_seconds_sum`, "handover_wait_seconds", ""},
		{`bot_handover_unanswered_total`, "", "handover_unanswered=true"},
		{`bot_messages_total.*"user"`, "user_messages", ""},
		{`bot_messages_total.*"bot"}`, "bot_messages", ""},
		{`bot_messages_total.*"operator"`, "operator_messages", ""},
		{`bot_response_seconds_count.*sender="bot"`, "answers", ""},
		{`bot_response_seconds_sum.*sender="bot"`, "answer_seconds", ""},
		{`bot_fallbacks_total`, "fallbacks", ""},
		{`bot_reviewable_responses_total`, "reviewable", ""},
		{`bot_feedback_ratings.*"positive"`, "positive", ""},
		{`bot_feedback_ratings.*"negative"`, "negative", ""},
		{`bot_feedback_ratings.*"neutral"`, "neutral", ""},
		{`bot_chats_feedback_total.*"only_negative"`, "", "feedback=only_negative"},
		{`bot_csat_offered_total`, "surveys", ""},
		{`bot_csat_votes`, "", "csat=.+"},
		{`bot_csat_points`, "csat", ""},
		{`bot_llm_calls_total`, "model_calls", ""},
		{`bot_llm_calls_total.*error="[^"]`, "failed_model_calls", ""},
		{`bot_llm_input_tokens_total`, "input_tokens", ""},
		{`bot_llm_output_tokens_total`, "output_tokens", ""},
		{`bot_llm_cost_total.*currency="USD"`, "cost_usd", ""},
		{`bot_llm_cost_total.*currency="EUR"`, "cost_eur", ""},
		{`bot_tool_calls_total`, "tool_calls", ""},
		{`bot_tool_calls_total.*error="[^"]`, "failed_tool_calls", ""},
	} {
		t.Run(c.series, func(t *testing.T) {
			want := 0.0
			for _, line := range regexp.MustCompile(`(?m)^`+c.series+`.* (\S+)$`).FindAllStringSubmatch(scrape.String(), -1) {
				want += number(line[1])
			}
			require.Positive(t, want, c.series)
			require.InEpsilon(t, want, sum(c.column, c.where), 1e-9, c)
		})
	}
}
