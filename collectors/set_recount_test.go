package collectors

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// fallbackDays sends 240 chats a day, of which the given number in every ten has a fallback.
func (r *baselineRun) fallbackDays(days, ofTen int) {
	for range days * 24 {
		r.chat(ofTen, 6*time.Minute, chatsWithSignals["fallback"]...)
		r.chat(10-ofTen, 6*time.Minute, plainChat...)
	}
}

// lateReplay returns a replay that starts after some days.
func lateReplay(missedDays int) (*baselineRun, Replay) {
	r := newBaselineRun(Defaults())
	r.wait(time.Duration(missedDays) * day)
	r.set.StartsLate(r.stored)
	return r, Replay{Set: r.set, ComparableFrom: r.stored + int64(day)}
}

func (r *baselineRun) fallbackRateSince(days int) (observations, rate float64) {
	count, sum := r.fallbackSubject().Sum(r.stored-int64(days)*int64(day), r.stored)
	return count, sum / max(count, 1)
}

func (r *baselineRun) fallbackSubject() *subject {
	return r.set.profiles.learner(FallbackBaseline.Name, "").find(subjectKey{})
}

func TestShortReplayReplacesOnlyTheBaselinesThatDiffer(t *testing.T) {
	for name, c := range map[string]struct {
		ofTen            int
		wantDays, wantIn float64
	}{"same": {5, 10, 0.5}, "different": {1, 4, 0.1}} {
		t.Run(name, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.fallbackDays(10, 5)
			again, replay := lateReplay(6)
			again.fallbackDays(4, c.ofTen)
			counters := baselineValues(r.set, BaselineExpected)
			r.set.AdoptBaselines(replay)
			r.replayer = r.restarted(t)
			observations, rate := r.fallbackRateSince(11)
			require.Equal(t, c.wantDays*240, observations)
			require.Equal(t, c.wantIn, rate)
			require.Equal(t, counters, baselineValues(r.set, BaselineExpected))
		})
	}
}

func TestShortReplayKeepsTheBaselineOfARareSignal(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.fallbackDays(1, 1)
	r.fallbackDays(9, 0)
	again, replay := lateReplay(6)
	again.fallbackDays(4, 0)
	replay.IsRequested = true
	require.Zero(t, r.set.AdoptBaselines(replay))
	observations, _ := r.fallbackRateSince(11)
	require.EqualValues(t, 10*240, observations)
}

func TestOnlyARequestLetsAShortReplayCloseAnIncident(t *testing.T) {
	for _, isRequested := range []bool{false, true} {
		r := newBaselineRun(Defaults())
		r.fallbackDays(10, 1)
		r.fallbackDays(3, 8)
		require.True(t, r.fallbackSubject().HasOpenIncident())
		again, replay := lateReplay(6)
		again.fallbackDays(7, 1)
		replay.IsRequested = isRequested
		r.set.AdoptBaselines(replay)
		require.Equal(t, !isRequested, r.fallbackSubject().HasOpenIncident())
	}
}

func TestReplayThatBeginsInAnIncidentDoesNotMakeItUsual(t *testing.T) {
	for name, daysAfter := range map[string]int{"open": 0, "closed": 2} {
		r := newBaselineRun(Defaults())
		r.fallbackDays(10, 1)
		r.fallbackDays(4, 5)
		r.fallbackDays(daysAfter, 1)
		usual := r.gauge(BaselineDeviation, 0)
		again, replay := lateReplay(10)
		again.fallbackDays(4, 6)
		again.fallbackDays(daysAfter, 1)
		replay.IsRequested = true
		r.set.AdoptBaselines(replay)
		require.Equal(t, usual["fallback up"], r.gauge(BaselineDeviation, 0)["fallback up"], name)
		observations, _ := r.fallbackRateSince(20)
		require.EqualValues(t, (14+daysAfter)*240, observations, name)
	}
}

func TestRecountRevealsTheIncidentThatOldUsualValuesHide(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.fallbackDays(11, 5)
	again := newBaselineRun(Defaults())
	again.fallbackDays(10, 1)
	again.fallbackDays(1, 5)
	require.Empty(t, r.gauge(IncidentStart, 0))
	r.set.AdoptBaselines(Replay{Set: again.set})
	require.Equal(t, again.gauge(IncidentStart, 0), r.gauge(IncidentStart, 0))
	require.Contains(t, r.gauge(IncidentStart, 0), "fallback up")
}

func TestRecountDoesNotUndoAReset(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.fallbackDays(10, 1)
	r.fallbackDays(1, 5)
	_, err := r.set.Relearn(BaselineFilter{Bot: "b"})
	require.NoError(t, err)
	r.replayer = r.restarted(t)
	r.fallbackDays(3, 5)
	again := newBaselineRun(Defaults())
	again.fallbackDays(10, 1)
	again.fallbackDays(4, 4)
	require.True(t, again.fallbackSubject().HasOpenIncident())

	r.set.AdoptBaselines(Replay{Set: again.set, IsRequested: true})
	require.False(t, r.fallbackSubject().HasOpenIncident())
	observations, rate := r.fallbackRateSince(15)
	require.InDelta(t, 3*240, observations, 10)
	require.InDelta(t, 0.4, rate, 0.005)
}

func TestRecountDoesNotUndoAResetBeforeTheNextObservation(t *testing.T) {
	r, again := newBaselineRun(Defaults()), newBaselineRun(Defaults())
	for _, run := range []*baselineRun{r, again} {
		run.fallbackDays(3, 1)
		run.chat(100, 6*time.Minute, chatsWithSignals["fallback"]...)
	}
	_, err := r.set.Relearn(BaselineFilter{Bot: "b"})
	require.NoError(t, err)
	r.replayer = r.restarted(t)
	r.set.AdoptBaselines(Replay{Set: again.set})
	observations, _ := r.fallbackRateSince(5)
	require.Zero(t, observations)
}

func TestOnlyARequestResetsASubjectThatTheReplayLacks(t *testing.T) {
	for isRequested, want := range map[bool]float64{false: 3 * 240, true: 0} {
		r := newBaselineRun(Defaults())
		r.fallbackDays(3, 1)
		r.set.AdoptBaselines(Replay{Set: New(Defaults()), IsRequested: isRequested})
		observations, _ := r.fallbackRateSince(4)
		require.Equal(t, want, observations)
	}
}

// The outcomes of the open chats are skipped for one idle timeout, which must not hide a failure that begins at the change.
func TestTotalFailureRightAfterARecountOpensAnIncident(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.fallbackDays(10, 9)
	again := newBaselineRun(Defaults())
	again.fallbackDays(10, 1)
	r.set.AdoptBaselines(Replay{Set: again.set, Changed: r.stored})
	r.replayer = r.restarted(t)
	fresh := newBaselineRun(Defaults())
	fresh.fallbackDays(10, 1)
	require.Equal(t, fresh.unansweredChatsUntilIncident(t), r.unansweredChatsUntilIncident(t))
}

func (r *baselineRun) unansweredChatsUntilIncident(t *testing.T) (chats int) {
	for r.gauge(IncidentStart, 0)["abandonment up"] == 0 {
		require.Less(t, chats, 100, "no incident has opened")
		r.chat(1, 6*time.Minute, userMessage)
		chats++
	}
	return chats
}

func TestTimeoutOfEmailMattersOnlyOnceItIsUsed(t *testing.T) {
	set := New(Defaults())
	for i, c := range []struct {
		channel string
		want    time.Duration
	}{{"web", day}, {"Email", 3 * day}} {
		set.Apply(int64(i+1), &event.Event{Kind: event.Custom, Bot: "shop", Channel: c.channel, Key: "ping"}, nil)
		require.Equal(t, c.want, set.SettingsInUse().LongestTimeout(), c.channel)
	}
}
