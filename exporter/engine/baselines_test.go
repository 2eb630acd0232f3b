package engine

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// storeWithoutBaselines returns a store that has counted the messages, and has a report history but no baselines.
func storeWithoutBaselines(t *testing.T, messages []stream.Message) *memoryStore {
	t.Helper()
	store := &memoryStore{}
	historyAfter(t, messages, store, store.storedDays)
	cp := store.newest()
	cp.Raw = slices.DeleteFunc(cp.Raw, func(s collectors.RawSection) bool {
		return s.Name == collectors.BaselinesSection || s.Name == collectors.DetectorsSection
	})
	return store
}

func (s *memoryStore) listDays() ([]history.File, error) { return s.storedDays(), nil }

func (r *runningEngine) servesBaselines() bool {
	return r.scrape(collectors.BaselineObserved.Name)[collectors.BaselineObserved.Name] != nil
}

func TestSeededBaselinesAreServedAfterACheckpointAndSurviveACrash(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	upgradeAt := len(all) - 100
	store := storeWithoutBaselines(t, all[:upgradeAt])
	failure := errors.New("disk failure")
	store.failSaves(failure)
	b := newBroker(all[:upgradeAt])
	r := run(t, testConfig(), b, store)
	r.waitLive(b.last())
	r.SeedBaselines(t.Context(), store.listDays)
	require.ErrorIs(t, r.checkpointer.save(), failure)
	require.True(t, r.servesKPIs())
	require.False(t, r.servesBaselines())

	store.failSaves(nil)
	require.NoError(t, r.checkpointer.save())
	require.Zero(t, r.value(collectors.BaselineObservations))

	store.failSaves(failure)
	b.publish(all[upgradeAt:]...)
	r.waitLive(b.last())
	require.Positive(t, r.value(collectors.BaselineExpected))
	want := r.state()
	require.ErrorIs(t, r.close(), failure)

	r = runWith(t, testConfig(), newBroker(all), store, func(e *Engine) { e.SeedBaselines(t.Context(), store.listDays) })
	r.waitLive(b.last())
	require.Equal(t, want, r.state())
	require.NotContains(t, r.log.String(), "seeded")
}

func TestUpgradeWithoutDetectorsKeepsTheCountersAndSeedsTheOtherBaselines(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	store := &memoryStore{}
	historyAfter(t, all, store, store.storedDays)
	cp := store.newest()
	cp.Raw = slices.DeleteFunc(cp.Raw, func(s collectors.RawSection) bool { return s.Name == collectors.DetectorsSection })
	r := runWith(t, testConfig(), newBroker(all), store, func(e *Engine) { e.SeedBaselines(t.Context(), store.listDays) })
	r.waitLive(uint64(len(all)))

	want := oracle(testConfig(), all)
	r.Read(func(have *collectors.Set) {
		require.Equal(t, digestOf(want.Sections()), digestOf(have.Sections()), "replicas must agree although their detectors differ")
		require.NotEqual(t, encodeSections(want.Sections()), encodeSections(have.Sections()))
		for i, f := range want.Families() {
			if d := f.Def(); collectors.IsBaseline(d) && !strings.HasPrefix(d.Name, "bot_incident_") {
				require.Positive(t, f.Len(), d.Name)
				require.Equal(t, countsOf(f), countsOf(have.Families()[i]), d.Name)
				require.Equal(t, seededSeries(f), seededSeries(have.Families()[i]), d.Name)
			}
		}
	})
}

// seededSeries returns the number of series, without the baselines of missing events, which the report history cannot seed.
func seededSeries(f metric.Family) (n int) {
	isUnseeded := func(value string) bool { return value == "ratings" || value == "acceptances" || value == "llm_calls" }
	for i := range f.Len() {
		if !slices.ContainsFunc(f.Labels(nil, i), isUnseeded) {
			n++
		}
	}
	return n
}

func TestUnreadableHistoryDoesNotStopTheBaselines(t *testing.T) {
	t.Parallel()
	all := messagesOfDays()
	for name, listErr := range map[string]error{"damaged file": nil, "unreadable directory": errors.New("disk failure")} {
		t.Run(name, func(t *testing.T) {
			store := storeWithoutBaselines(t, all)
			list := func() ([]history.File, error) {
				if listErr != nil {
					return nil, listErr
				}
				first := store.days[0].From
				earlier := history.Label{Range: history.Range{From: first - int64(time.Hour), To: first}}
				return []history.File{history.InMemory(earlier, []byte("damaged"))}, nil
			}
			r := runWith(t, testConfig(), newBroker(all), store, func(e *Engine) { e.SeedBaselines(t.Context(), list) })
			r.waitFor("the baselines are served", r.servesBaselines)
			require.Contains(t, r.log.String(), seedingFailed)
		})
	}
}

func TestCanceledSeedingIsNotSaved(t *testing.T) {
	t.Parallel()
	store := storeWithoutBaselines(t, messagesOfDays())
	e, err := New(testConfig(), store, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	e.SeedBaselines(ctx, store.listDays)
	cp, _, err := e.snapshotCheckpoint(nil)
	require.NoError(t, err)
	require.False(t, cp.hasBaselines())
}

func TestEraseAndRekeyKeepTheBaselines(t *testing.T) {
	t.Parallel()
	store, users := storeWithHistory(t, testConfig())
	saved := store.newest().Raw
	want := saved[slices.IndexFunc(saved, func(s collectors.RawSection) bool { return s.Name == collectors.BaselinesSection })]
	_, err := Erase(testConfig(), store, users, noopBegin)
	require.NoError(t, err)
	_, err = Rekey(testConfig(), store, func() ([16]byte, string, error) { return [16]byte{1}, "new", nil })
	require.NoError(t, err)
	require.Contains(t, store.newest().Raw, want)
}

func TestOmittedGaugesAreLoggedOnceAndLeaveTheScrapeIntact(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	var all []stream.Message
	add := func(bot int, kind event.Kind) {
		e := event.New(kind, "/shop", strconv.Itoa(len(all)), time.Date(2026, 3, 2, 6, 0, 0, 0, time.UTC))
		e.Bot, e.Channel, e.Chat, e.User, e.Message, e.Tool = strconv.Itoa(bot), "web", "c", "u", e.ID, e.ID
		e.Score, e.Rating, e.Provider, e.Model = 3, event.Positive, "p", "m"
		all = append(all, stream.Message{Seq: uint64(len(all) + 1), Time: e.Time, Data: e.AppendJSON(nil, "")})
	}
	const tools = 8000
	for i := range tools {
		add(i/100, event.ToolCalled)
	}
	for bot := range 1000 {
		for _, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.LLMCalled, event.FeedbackGiven, event.CSATSubmitted, event.ChatEnded} {
			add(bot, kind)
		}
	}
	b := newBroker(all[:tools])
	r := run(t, testConfig(func(c *config.Config) { c.KPIs.MaxBots, c.KPIs.MaxSeries = 1000, 400_000 }), b, &memoryStore{})
	var layout expose.Layout
	for i, added := range [][]stream.Message{nil, all[tools : len(all)-1], all[len(all)-1:]} {
		b.publish(added...)
		r.waitLive(b.last())
		require.Equal(t, min(i, 1), strings.Count(r.log.String(), "no room for all gauges"))
		r.Read(func(set *collectors.Set) {
			var snapshot expose.Snapshot
			for done := false; !done; layout.Intern() {
				done = layout.Copy(&snapshot, set, set.Clock())
			}
			layout.Finish(&snapshot)
			require.Equal(t, metric.Samples(set.Families()), metric.Samples(snapshot.Families()))
		})
	}
}
