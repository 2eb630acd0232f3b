package traces

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// messagesOf replays requests, waits for a day, and returns the time, type and user of each message.
func messagesOf(t *testing.T, requests ...recorded) (messages []string) {
	t.Helper()
	_, lines := replayWithEvents(t, requests, turns.VoteWindow)
	for _, line := range lines {
		if words := strings.Fields(line); strings.HasPrefix(words[1], "message.") {
			user := slices.DeleteFunc(words[2:], func(word string) bool { return !strings.HasPrefix(word, "user=") })
			messages = append(messages, strings.Join(append(words[:2], user...), " "))
		}
	}
	return messages
}

func sentAfter(d time.Duration, spans ...testSpan) recorded {
	return recorded{d.Seconds(), packedPath, span.Pack((&pipeline{}).spans(shop, spans...))}
}

// namedCall returns an LLM call that has a conversation ID and is a child of span 1.
func namedCall(id string, from, to uint64) testSpan {
	return testSpan{"agents/" + id + "<1", from, to, attrMap{"gen_ai.operation.name": "chat", "gen_ai.request.model": "m", "gen_ai.conversation.id": "c"}}
}

func TestLongTurnIsAnsweredWhenItEnds(t *testing.T) {
	for length, want := range map[time.Duration][]string{
		time.Minute:      {"08:00:00.000 message.user user=u", "08:01:00.000 message.bot"},
		15 * time.Minute: {"08:00:00.000 message.user user=u", "08:15:00.000 message.bot"},
		27 * time.Minute: {"08:00:00.000 message.user user=u", "08:27:00.000 message.bot"},
		// After MaxParentWait, the user's message is counted without the root span and its user ID.
		40 * time.Minute: {"08:00:00.100 message.user user=c", "08:40:00.000 message.bot"},
		3 * time.Hour:    {"08:00:00.100 message.user user=c", "11:00:00.000 message.bot"},
	} {
		t.Run(length.String(), func(t *testing.T) {
			end := uint64(length.Milliseconds())
			root := testSpan{"agents/1", 0, end, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.conversation.id": "c", "user.id": "u"}}
			otherTurn := testSpan{"http/1", 0, 10, attrMap{"trace": "other", "server": true, "http.request.method": "GET"}} // makes old traces expire before the root arrives

			got := messagesOf(t, sentAfter(0, namedCall("2", 100, 1000)), sentAfter(length-time.Minute, otherTurn),
				sentAfter(time.Minute, namedCall("3", end-1000, end-100), root))

			require.Equal(t, want, got)
		})
	}
}

func TestTurnThatNeverEndsIsNotAnswered(t *testing.T) {
	require.Equal(t, []string{"08:00:00.100 message.user user=c"}, messagesOf(t, sentAfter(0, namedCall("2", 100, 1000))))
}

func TestLongTurnThatFailsIsNotAnswered(t *testing.T) {
	root := testSpan{"agents/1", 0, 2_400_000, attrMap{"gen_ai.conversation.id": "c", "error": "timeout"}}

	got := messagesOf(t, sentAfter(0, namedCall("2", 100, 1000)), sentAfter(40*time.Minute, root))

	require.Equal(t, []string{"08:00:00.100 message.user user=c"}, got)
}

// If the missing parent is a whole session, each LLM call is a turn. It has ended when the next
// turn starts or the session ends.
func TestCallsInALongSessionAreAllAnswered(t *testing.T) {
	got := messagesOf(t, sentAfter(0, namedCall("2", 0, 1000)), sentAfter(time.Minute, namedCall("3", 60_000, 62_000)),
		sentAfter(time.Hour, testSpan{"agents/1", 0, 3_660_000, attrMap{}}))

	require.Equal(t, []string{
		"08:00:00.000 message.user user=c", "08:00:01.000 message.bot", "08:01:00.000 message.user user=c", "08:01:02.000 message.bot",
	}, got)
}

func TestWrongClockKeepsResponseTimesAndOrder(t *testing.T) {
	const maxPast, maxFuture = 24 * time.Hour, 5 * time.Minute
	lastEnd := time.Unix(int64(spantest.StartSecond), 0).Add(12 * time.Second)
	for skew, shifted := range map[time.Duration]bool{time.Hour: true, -48 * time.Hour: true, time.Minute: false, -23 * time.Hour: false} {
		t.Run(fmt.Sprint("sender's clock is off by ", skew), func(t *testing.T) {
			agent := attrMap{"gen_ai.conversation.id": "c"}
			c := turns.NewAssembler()
			c.Add((&pipeline{}).spans(shop, testSpan{"agents/1", 0, 3000, agent}, namedCall("2", 1000, 2000), testSpan{"agents/3", 10_000, 12_000, agent}), span.Path{}, 0)
			completed, now := c.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil)), lastEnd.Add(-skew)

			completed.CorrectClocks(now, maxPast, maxFuture)

			end := lastEnd
			if shifted {
				end = now
			}
			var got []string
			translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) {
				got = append(got, fmt.Sprint(e.Kind, " ", time.Unix(0, e.Time).Sub(end)))
			}}
			translator.TranslateCompleted(completed, &Memory{})
			require.Equal(t, []string{"message.user -12s", "llm.called -10s", "message.bot -9s", "message.user -2s", "message.bot 0s"}, got)
		})
	}
}

func TestRunningTurnsWithSeveralSpans(t *testing.T) {
	step := func(id string, from, to uint64, attrs attrMap) testSpan {
		return testSpan{"agents/" + id, from, to, attrs}
	}
	named := attrMap{"gen_ai.conversation.id": "c"}
	steps := []recorded{
		sentAfter(0, namedCall("2", 100, 1000)),
		sentAfter(5*time.Second, step("3<1", 1000, 6000, attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"})),
		sentAfter(3*time.Second, namedCall("4", 6000, 9000)),
	}
	failedCall := namedCall("2", 100, 1000)
	failedCall.Attrs["error"] = "timeout"
	for name, c := range map[string]struct {
		requests []recorded
		answers  []string
	}{
		"three steps, and no root":         {steps, nil},
		"three steps, and a late root":     {append(slices.Clone(steps), sentAfter(40*time.Minute, step("1", 0, 2_400_000, named))), []string{"08:40:00.000"}},
		"a failed call in a long session":  {[]recorded{sentAfter(0, failedCall), sentAfter(time.Hour, step("1", 0, 3_600_000, attrMap{}))}, nil},
		"the user writes again much later": {[]recorded{steps[0], sentAfter(35*time.Minute, namedCall("3", 2_100_000, 2_101_000))}, []string{"08:00:01.000"}},
		"a call inside a graph node": {
			[]recorded{sentAfter(0, namedCall("2", 100, 1000), step("1<9", 50, 1100, named)), sentAfter(15*time.Minute, step("9", 0, 900_000, named))},
			[]string{"08:15:00.000"},
		},
		"a late parent, followed by the root": {
			[]recorded{steps[0], sentAfter(40*time.Minute, step("1<9", 50, 2_399_000, attrMap{})), sentAfter(time.Second, step("9", 0, 2_400_000, named))},
			[]string{"08:40:00.000"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var answers []string
			for _, message := range messagesOf(t, c.requests...) {
				if at, ok := strings.CutSuffix(message, " message.bot"); ok {
					answers = append(answers, at)
				}
			}
			require.Equal(t, c.answers, answers)
		})
	}
}
