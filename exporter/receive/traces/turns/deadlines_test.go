package turns

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

func TestHowLongSpansAnswersAndVotesWait(t *testing.T) {
	vote := attrMap{"gen_ai.evaluation.name": "user_feedback", "gen_ai.evaluation.score.value": 1, "about": "unknown/1"}
	a := NewAssembler()
	a.Add(decode(
		testSpan{"sdk/1", 0, 9, toolRequest.With("trace", "tool loop", "chat.id", "a")},
		testSpan{"app/2<1", 0, 9, inChat.With("trace", "orphan")},
		testSpan{"app/1", 0, 9, vote},
		testSpan{"sdk/2<1", 0, 9, llmCall.With("trace", "running turn", "chat.id", "b")},
	), span.Path{}, 0)
	var got []string
	for range 5 {
		at, ok := a.NextDeadline()
		require.True(t, ok)
		require.Zero(t, *a.Complete(at-1, HandoverToolMatcher(nil)))
		done := a.Complete(at, HandoverToolMatcher(nil))
		line := fmt.Sprintf("%s: spans=%d votes=%d", time.Duration(at), len(done.Steps), len(done.Votes))
		for i, s := range done.Turns() {
			line += fmt.Sprintf(" chat=%s asked=%t answered=%t resumed=%t late=%t", s.Conversation, s.Asked, s.Answered, s.Resumed, done.Exchanges[i].IsLate())
		}
		got = append(got, line)
	}
	require.Equal(t, []string{
		"5s: spans=2 votes=0 chat=a asked=true answered=false resumed=false late=false",
		"3m5s: spans=0 votes=0 chat=a asked=false answered=true resumed=true late=false",
		"10m0s: spans=1 votes=0 chat=c asked=true answered=true resumed=false late=true",
		"10m5s: spans=0 votes=1",
		"30m0s: spans=1 votes=0 chat=b asked=true answered=false resumed=false late=true",
	}, got)
}

func TestRunningTurnKeepsItsLongWaitAfterOtherSpans(t *testing.T) {
	a := NewAssembler()
	a.Add(decode(testSpan{"sdk/2<1", 0, 9, spantest.Merged(inChat, llmCall)}, testSpan{"sdk/3<1", 10, 19, toolCall}), span.Path{}, 0)
	at, _ := a.NextDeadline()
	require.Equal(t, MaxParentWait, time.Duration(at))
}

func TestTurnsAreShiftedOnlyOutsideTheAcceptedTimes(t *testing.T) {
	start := time.Unix(int64(spantest.StartSecond), 0)
	for _, c := range []struct {
		age, maxPast time.Duration
		shifted      bool
	}{
		{59 * time.Minute, time.Hour, false},
		{59*time.Minute + 1, time.Hour, true},
		{30 * time.Second, time.Minute, false},
		{30*time.Second + 1, time.Minute, true},
		{-8 * time.Second, time.Hour, false},
		{-8*time.Second - 1, time.Hour, true},
	} {
		done := complete(NewAssembler(), testSpan{"app/1", 0, 2000, inChat})
		now := start.Add(c.age)
		done.CorrectClocks(now, c.maxPast, 10*time.Second)
		want := start.Add(2 * time.Second)
		if c.shifted {
			want = now
		}
		e := done.Exchanges[0]
		require.EqualValues(t, want.UnixNano(), e.Corrected(e.AnsweredAt), c)
		require.Zero(t, e.Corrected(0))
	}
}

func TestSpansEnterTheGracePeriodOnceTheirParentServesSeveralUsers(t *testing.T) {
	a := NewAssembler()
	a.Add(decode(testSpan{"sdk/2<1", 0, 9, llmCall.With("chat.id", "a", "user.id", "ada")}), span.Path{}, 0)
	require.Zero(t, a.inGracePeriod)
	a.Add(decode(testSpan{"sdk/3<1", 5000, 5009, llmCall.With("chat.id", "b", "user.id", "bob")}), span.Path{}, 0)
	require.Equal(t, 2, a.inGracePeriod)
}
