package engine

import (
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func endWith(replay *collectors.Set) RecountEnd {
	return RecountEnd{Replay: collectors.Replay{Set: replay}, CatchUp: func(int64) error { return nil }, SaveDays: func() error { return nil }}
}

// recount gives the engine the baselines of a replay that has counted all of its messages.
func (r *runningEngine) recount(replay *collectors.Set) {
	r.t.Helper()
	recount, err := r.BeginRecount()
	require.NoError(r.t, err)
	_, err = recount.Finish(endWith(replay))
	require.NoError(r.t, err)
}

// storeWithout returns a store that has counted the messages, and whose checkpoint lacks some sections.
func storeWithout(t *testing.T, messages []stream.Message, sections ...string) *memoryStore {
	t.Helper()
	store := &memoryStore{}
	historyAfter(t, messages, store, store.storedDays)
	cp := store.newest()
	cp.Raw = slices.DeleteFunc(cp.Raw, func(s collectors.RawSection) bool { return slices.Contains(sections, s.Name) })
	return store
}

func TestRecountedBaselinesSurviveACrash(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	upgradeAt := len(all) - 100
	store := storeWithout(t, all[:upgradeAt], collectors.BaselinesSection, collectors.DetectorsSection)
	b := newBroker(all[:upgradeAt])
	r := run(t, testConfig(), b, store)
	r.waitLive(b.last())
	r.recount(oracle(testConfig(), all[:upgradeAt]))
	require.Zero(t, r.value(collectors.BaselineObservations))

	failure := errors.New("disk failure")
	store.failSaves(failure)
	b.publish(all[upgradeAt:]...)
	r.waitLive(b.last())
	require.Positive(t, r.value(collectors.BaselineExpected))
	want := r.state()
	require.ErrorIs(t, r.close(), failure)

	r = run(t, testConfig(), newBroker(all), store)
	r.waitLive(b.last())
	require.Equal(t, want, r.state())
}

func TestKPIsWaitForTheCheckpointOfARecount(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	store := storeWithout(t, all, collectors.BaselinesSection, collectors.DetectorsSection)
	r := run(t, testConfig(), newBroker(all), store)
	r.waitLive(uint64(len(all)))
	recount, err := r.BeginRecount()
	require.NoError(t, err)

	failure := errors.New("disk failure")
	store.failSaves(failure)
	_, err = recount.Finish(endWith(oracle(testConfig(), all)))
	require.ErrorIs(t, err, failure)
	require.False(t, r.Status().ServesKPIs())

	store.failSaves(nil)
	require.NoError(t, r.checkpointer.save())
	require.True(t, r.Status().ServesKPIs())
}

func TestRecountSuppliesMissingDetectorsAndKeepsTheDigest(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	r := run(t, testConfig(), newBroker(all), storeWithout(t, all, collectors.DetectorsSection))
	r.waitLive(uint64(len(all)))
	r.recount(oracle(testConfig(), all))

	want := oracle(testConfig(), all)
	r.Read(func(have *collectors.Set) {
		require.Equal(t, digestOf(want.Sections()), digestOf(have.Sections()), "replicas must agree, whether they have recounted or not")
		for i, f := range want.Families() {
			if collectors.IsBaseline(f.Def()) {
				require.Equal(t, f.Len(), have.Families()[i].Len(), f.Def().Name)
				require.Equal(t, countsOf(f), countsOf(have.Families()[i]), f.Def().Name)
			}
		}
	})
}

func TestFailedRecountChangesNoBaselineAndStaysDue(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	failure := errors.New("failure")
	for name, sabotage := range map[string]func(*runningEngine, *RecountEnd){
		"stream": func(_ *runningEngine, end *RecountEnd) { end.CatchUp = func(int64) error { return failure } },
		"disk":   func(_ *runningEngine, end *RecountEnd) { end.SaveDays = func() error { return failure } },
		"other settings": func(r *runningEngine, end *RecountEnd) {
			end.SaveDays = func() error { panic("the days of other settings must not be saved") }
			r.mu.Lock()
			defer r.mu.Unlock()
			r.set = r.recorder.Reconfigure(testConfig().KPIs)
		},
	} {
		t.Run(name, func(t *testing.T) {
			store := storeWithout(t, all, collectors.BaselinesSection, collectors.DetectorsSection, history.SectionName)
			r := run(t, testConfig(), newBroker(all), store)
			r.waitLive(uint64(len(all)))
			recount, err := r.BeginRecount()
			require.NoError(t, err)
			end := endWith(oracle(testConfig(), all))
			sabotage(r, &end)
			_, err = recount.Finish(end)
			require.Error(t, err)
			require.NotContains(t, r.scrape(collectors.BaselineObserved.Name), collectors.BaselineObserved.Name)
			require.True(t, r.Status().RecountIsDue())
		})
	}
}

func TestChangesInAnOldCheckpointAreDatedByTheNextKnownMessage(t *testing.T) {
	known := []stream.Applied{{Seq: 1, Time: 10}, {Seq: 40, Time: 400}, {Seq: 80, Time: 800}}
	for change, want := range map[string]history.Recount{
		"from message 1 on: mapping: a -> b":                     {},
		"from message 30 on: mapping: a -> b":                    {Changed: 400, InputChanged: 400, OtherMappingUntil: 400},
		"from message 81 on: time.zone: a -> b, mapping: a -> b": {Changed: 900, InputChanged: 900, OtherMappingUntil: 900},
		"from message 41 on: events.include_test: true -> false": {Changed: 800, InputChanged: 800},
		"from message 41 on: limits.custom_events: 1 -> 2":       {Changed: 800},
	} {
		cp := Checkpoint{Fingerprint: `{"changes":"` + change + `"}`, History: known}
		var have history.Recount
		cp.dateChanges(&have, 900)
		require.Equal(t, want, have, change)
	}
}

func TestRecountLooksUpTheTimeOfAnOldChange(t *testing.T) {
	t.Parallel()
	all := simulatedMessages(5000)
	store := &memoryStore{}
	historyAfter(t, all[:1100], store, store.storedDays)
	changed := testConfig()
	changed.KPIs.IncludeTest = true
	for _, count := range []int{1100, len(all)} {
		r := run(t, changed, newBroker(all[:count]), store)
		r.waitLive(uint64(count))
		require.NoError(t, r.close())
	}
	cp := store.newest()
	cp.Raw = cp.Raw[:len(cp.Raw)-1] // without the history, which has the time of the change

	r := run(t, changed, newBroker(all), store)
	r.waitLive(uint64(len(all)))
	require.Greater(t, r.Status().Recount.InputChanged, all[1100].Time)
	recount, err := r.BeginRecount()
	require.NoError(t, err)
	recount.DateChanges(func(seq uint64) *stream.Message { return &all[seq-1] })
	require.Equal(t, all[1100].Time, recount.Status.Recount.InputChanged)
	require.Equal(t, all[1100].Time, r.Status().Recount.InputChanged)
}
