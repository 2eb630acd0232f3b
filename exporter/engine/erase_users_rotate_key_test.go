package engine

import (
	"errors"
	"iter"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// generationStore is an in-memory GenerationStore.
type generationStore struct {
	memoryStore
	forgetErr error // returned by RemoveOlder
	olderErr  error // yielded by Older
}

func (a *generationStore) Older() iter.Seq2[*Checkpoint, error] {
	return func(yield func(*Checkpoint, error) bool) {
		for _, cp := range slices.Backward(a.checkpoints[:len(a.checkpoints)-1]) {
			if cp := *cp; !yield(&cp, a.olderErr) {
				return
			}
		}
	}
}

func (a *generationStore) RemoveOlder() error {
	if a.forgetErr == nil {
		a.checkpoints = a.checkpoints[len(a.checkpoints)-1:]
	}
	return a.forgetErr
}

// storeWithHistory returns a store with at least two checkpoints, and a user who appears in all of
// them.
func storeWithHistory(t *testing.T, cfg config.Config) (*generationStore, []UserRef) {
	t.Helper()
	a, all := &generationStore{}, simulatedMessages(2000)
	b := newBroker(all[:1000])
	for range 2 {
		r := run(t, cfg, b, a)
		r.waitLive(b.last())
		require.NoError(t, r.close())
		b.publish(all[1000:]...)
	}
	require.GreaterOrEqual(t, len(a.checkpoints), 2)
	d := event.NewDecoder(cfg.Events)
	var e event.Event
	for i := range all[:500] {
		if d.Decode(all[i].Header, all[i].Data, &e) == nil && e.Kind == event.MessageUser {
			return a, []UserRef{{Bot: e.Bot, User: e.User}}
		}
	}
	panic("the simulated messages contain no user message")
}

func (a *generationStore) totals(t *testing.T, cfg config.Config) *counterSnapshot {
	t.Helper()
	set, _, err := loadNewest(cfg, a)
	require.NoError(t, err)
	return readCounters(set)
}

func noopBegin() error { return nil }

func TestEraseRemovesUsersAndKeepsTotals(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	a, users := storeWithHistory(t, cfg)
	before, totals := a.newest(), a.totals(t, cfg)
	users = append(users, UserRef{Bot: users[0].Bot + " ", User: "nobody"}) // whitespace around a name is ignored
	erased, err := Erase(cfg, a, users, noopBegin)
	require.NoError(t, err)
	require.Positive(t, erased.Users)
	require.Equal(t, []bool{true, false}, []bool{users[0].Found, users[1].Found})
	require.Len(t, a.checkpoints, 1, "older checkpoints must be removed")
	require.Equal(t, before.Position, a.newest().Position)
	require.Equal(t, totals.values, a.totals(t, cfg).values)
	tries := a.attempts()
	erased, err = Erase(cfg, a, users, noopBegin)
	require.NoError(t, err)
	require.Equal(t, session.Erased{}, erased)
	require.Equal(t, tries, a.attempts(), "nothing changed")

	b := newBroker(simulatedMessages(3000))
	r := run(t, cfg, b, a)
	r.waitLive(3000)
	require.NoError(t, r.close())
}

func TestEraseCompletesInterruptedAttempt(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	a, users := storeWithHistory(t, cfg)
	n := len(a.checkpoints)
	a.forgetErr = errors.New("cannot be removed")
	erased, err := Erase(cfg, a, users, noopBegin)
	require.ErrorIs(t, err, a.forgetErr)
	require.True(t, erased.Any())
	require.Len(t, a.checkpoints, n+1)
	a.forgetErr, a.olderErr = nil, errors.New("damaged")
	erased, err = Erase(cfg, a, users, noopBegin)
	require.False(t, erased.Any())
	require.ErrorContains(t, err, "search an older checkpoint: damaged")
	require.Len(t, a.checkpoints, n+1)
	a.olderErr = nil
	erased, err = Erase(cfg, a, users, noopBegin)
	require.NoError(t, err)
	require.True(t, erased.Any(), "the user must be found in an older checkpoint")
	require.Len(t, a.checkpoints, 1)
}

func TestEraseRejectsUnknownNamesAndAnotherKey(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	a, users := storeWithHistory(t, cfg)
	for _, p := range []UserRef{{Bot: "“a”", User: "u"}, {Bot: users[0].Bot, Channels: []string{"web, voice"}, User: "u"}} {
		_, err := Erase(cfg, a, []UserRef{p}, noopBegin)
		require.ErrorContains(t, err, "the counted events contain only these names: ")
	}
	other := cfg
	other.KeyID = "another"
	_, err := Erase(other, a, users, noopBegin)
	require.ErrorContains(t, err, "the pseudonymization key has ID another")
}

func TestFailedChangeLeavesCheckpointsUnchanged(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	for name, change := range map[string]func(store GenerationStore, users []UserRef, begin func() error) error{
		"erase": func(store GenerationStore, users []UserRef, begin func() error) error {
			_, err := Erase(cfg, store, users, begin)
			return err
		},
		"rekey": func(store GenerationStore, _ []UserRef, begin func() error) error {
			_, err := Rekey(cfg, store, func() ([16]byte, string, error) { return [16]byte{1}, "new", begin() })
			return err
		},
		"relearn": func(store GenerationStore, users []UserRef, begin func() error) error {
			_, err := Relearn(cfg, store, collectors.BaselineFilter{Bot: users[0].Bot}, begin)
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			store, users := storeWithHistory(t, cfg)
			checkpoints, saves := len(store.checkpoints), store.attempts()
			require.ErrorIs(t, change(&generationStore{}, users, noopBegin), ErrNoCheckpoint)

			stopped := errors.New("stopped")
			require.ErrorIs(t, change(store, users, func() error { return stopped }), stopped)
			require.Equal(t, saves, store.attempts(), "nothing may be saved after the callback has failed")

			diskFull := errors.New("disk full")
			store.failSaves(diskFull)
			require.ErrorIs(t, change(store, users, noopBegin), diskFull)
			require.Len(t, store.checkpoints, checkpoints, "older checkpoints must be kept")
		})
	}
}

func TestEraseReportsChannelsBeyondLimit(t *testing.T) {
	t.Parallel()
	cfg := testConfig(func(c *config.Config) { c.KPIs.MaxChannels = 1 })
	a, users := storeWithHistory(t, cfg)
	users[0].User = "nobody"
	_, err := Erase(cfg, a, users, noopBegin)
	require.ErrorIs(t, err, ErrUnknownChannels)
	users[0].Channels = []string{"web"}
	_, err = Erase(cfg, a, users, noopBegin)
	require.NoError(t, err)
}

func TestRekeyForgetsUsersAndKeepsTotals(t *testing.T) {
	t.Parallel()
	cfg := testConfig()
	a, users := storeWithHistory(t, cfg)
	before, totals := a.newest(), a.totals(t, cfg)
	key := func() ([16]byte, string, error) { return [16]byte{9}, "nine", nil }
	_, err := Rekey(cfg, a, func() ([16]byte, string, error) { return [16]byte{}, "", errors.New("no key") })
	require.ErrorContains(t, err, "no key")
	_, err = Rekey(cfg, &generationStore{}, key)
	require.ErrorIs(t, err, ErrNoCheckpoint)

	a.forgetErr = errors.New("cannot be removed")
	_, err = Rekey(cfg, a, key)
	require.ErrorIs(t, err, a.forgetErr)
	a.forgetErr = nil
	id, err := Rekey(cfg, a, key)
	require.NoError(t, err, "Rekey must complete the interrupted attempt")
	require.Equal(t, "nine", id)
	require.Len(t, a.checkpoints, 1)
	_, err = Rekey(cfg, a, key)
	require.ErrorContains(t, err, "the checkpoint already uses pseudonymization key nine")

	require.Equal(t, "nine", a.newest().KeyID)
	require.Equal(t, before.Position, a.newest().Position)
	cfg.KeyID, cfg.KPIs.Session.Key = "nine", [16]byte{9}
	require.Equal(t, totals.values, a.totals(t, cfg).values)
	erased, err := Erase(cfg, a, users, noopBegin)
	require.NoError(t, err)
	require.False(t, erased.Any())

	b := newBroker(simulatedMessages(3000))
	r := run(t, cfg, b, a)
	r.waitLive(3000)
	require.Equal(t, sum(r.metrics(), collectors.ChatsStarted), sum(r.metrics(), collectors.ChatsEnded)+sum(r.metrics(), collectors.ChatsOpen), "each started chat is either ended or open")
	require.NoError(t, r.close())
}
