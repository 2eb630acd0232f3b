package collectors

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

func TestMetricsAreConsistentWithEachOther(t *testing.T) {
	for seed := range scaled[int64](8, 4) {
		t.Logf("seed %d", seed)
		makers := []func(int64, int) []byte{reference.Stream, reference.Stories, reference.HighCardinalityStream, reference.OrderedStories}
		ndjson := makers[seed%4](seed, 700)
		cfg := Defaults()
		cfg.Session.MaxChats = 20
		f := newReplayer(cfg)
		f.applyAll(lines(ndjson))
		got := series(f.set, f.set.Clock())
		require.Equal(t, float64(len(lines(ndjson))), total(got, "bot_events_total")+total(got, "bot_events_rejected_total")+
			total(got, "bot_events_duplicate_total")+total(got, "bot_events_ignored_total"))
		require.Equal(t, [...]float64{Counted: total(got, "bot_events_total"), Rejected: total(got, "bot_events_rejected_total"),
			Ignored: total(got, "bot_events_ignored_total"), Duplicate: total(got, "bot_events_duplicate_total"), Ticked: 0}, f.dispositions)
		started, ended := total(got, "bot_chats_started_total"), total(got, "bot_chats_ended_total")
		require.Equal(t, started, ended+total(got, "bot_chats_open"))
		require.Equal(t, ended, total(got, "bot_chats_outcome_total"))
		require.Equal(t, ended, total(got, "bot_chats_feedback_total"))
		require.Equal(t, ended, total(got, "bot_chat_duration_seconds_count"))
		require.Equal(t, ended, total(got, "bot_chat_user_messages_count"))
		require.LessOrEqual(t, total(got, "bot_handover_chats_total"), started)
		require.LessOrEqual(t, total(got, "bot_handover_first_response_seconds_count"), started)
		require.LessOrEqual(t, total(got, `bot_outreach_total{result="replied"`), started)
		require.Equal(t, total(got, `bot_chats_started_total{initiator="bot"`), total(got, `bot_outreach_total{result="replied"`))
		require.GreaterOrEqual(t, total(got, `bot_handover_requests_total{via="takeover"`),
			total(got, "bot_handover_wait_seconds_count")+total(got, "bot_handover_unanswered_total")+total(got, "bot_handover_waiting"))
		require.Equal(t, total(got, "bot_messages_total"), total(got, "bot_traffic_messages_total"))
		require.Equal(t, total(got, `bot_messages_total{sender="user"`), total(got, "bot_message_inputs_total"))
		require.GreaterOrEqual(t, total(got, `bot_events_total{kind="message.user"`), total(got, "bot_user_messages_sum"))
		require.GreaterOrEqual(t, total(got, `bot_events_total{kind="csat.submitted"`), total(got, "bot_csat_score_count")+total(got, "bot_csat_changes_total"))
		require.GreaterOrEqual(t, total(got, `bot_events_total{kind="feedback.given"`), total(got, "bot_feedback_total")+total(got, "bot_feedback_changes_total"))
		for _, window := range []string{`window="1d"`, `window="7d"`, `window="30d"`} {
			active := total(got, "bot_users_active{"+window)
			cohort := func(name string) float64 { return total(got, `bot_users_cohort{cohort="`+name+`",`+window) }
			require.Equal(t, active, cohort("active"))
			require.LessOrEqual(t, cohort("new"), active)
			require.LessOrEqual(t, cohort("returning"), active)
			require.LessOrEqual(t, total(got, "bot_handover_users_active{"+window), active)
		}
		for k, value := range got {
			if strings.Contains(k, `le="+Inf"`) {
				count := strings.ReplaceAll(strings.ReplaceAll(strings.Replace(k, "_bucket", "_count", 1), `,le="+Inf"`, ""), `le="+Inf",`, "")
				require.Equal(t, got[count], value, k)
			}
		}
	}
}

// The random streams must make the series that the reference implementation computes non-zero,
// apart from a few metrics that are skipped below. A series that stays 0 in both implementations
// would match without testing anything.
func TestGeneratedStreamsCoverAllSeries(t *testing.T) {
	testutil.Slow(t)
	sums := map[string]float64{}
	cfg := Defaults()
	cfg.Session.MaxChats = 8
	for seed := range int64(6) {
		for _, ndjson := range [][]byte{reference.Stream(seed, 1500), reference.Stories(seed, 1500), reference.OrderedStories(seed, 300)} {
			f := newReplayer(cfg)
			f.applyAll(lines(ndjson))
			for id, v := range series(f.set, f.set.Clock()) {
				sums[pairLabels.ReplaceAllString(id, "")] += v
			}
		}
	}
	for id, v := range sums {
		m := metricOf.FindStringSubmatch(id)
		if hasAnyPrefix(id, []string{UsersActive.Name, Traffic.Name, LabelOverflow.Name}) || !referenceMetrics[m[1]+m[2]] {
			continue
		}
		change := fromTo.FindStringSubmatch(id) // series such as from="positive",to="positive" are expected to stay 0
		require.Equal(t, change != nil && change[1] == change[2], v == 0, id)
	}
}

var (
	pairLabels = regexp.MustCompile(`(bot|channel)="(\\.|[^"\\])*",?`)
	fromTo     = regexp.MustCompile(`from="(.*?)",to="(.*?)"`)
)
