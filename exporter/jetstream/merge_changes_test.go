package jetstream

import (
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// count runs an exporter until it has the given counts.
func (tm *team) count(streams, want string) {
	tm.t.Helper()
	c := tm.start(streams)
	c.waitCounts(want)
	c.stop()
}

func TestChangingTheListCountsNothingTwice(t *testing.T) {
	t.Parallel()
	for _, policy := range config.Policies() {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			tm := newTeam(t, "A", "B", "C")
			tm.policy = config.Policy(policy)
			for _, step := range []struct {
				send          []string
				streams, want string
			}{
				{[]string{"b.x", "c.x", "a.x"}, "A", "a=1 lost=0"},
				{[]string{"b.x", "a.x"}, "A,B", "a=2 b=1 lost=0"},
				{[]string{"c.x", "b.x"}, "C,B,A", "a=2 b=2 c=1 lost=0"},
				{nil, "A,C", "a=2 b=2 c=1 lost=0"},
				{nil, "A", "a=2 b=2 c=1 lost=0"},
				{[]string{"c.x"}, "A,B,C", "a=2 b=2 c=2 lost=0"}, // B's last message is newer than A's
				{[]string{"a.x", "b.x"}, "B", "a=2 b=3 c=2 lost=0"},
				{[]string{"b.x"}, "B", "a=2 b=4 c=2 lost=0"},
			} {
				tm.send(step.send...)
				tm.count(step.streams, step.want)
			}
		})
	}
}

func TestReturnToAStreamThatWasNeverRead(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("b.x", "a.x")
	tm.count("A", "a=1 lost=0")
	tm.count("A,B", "a=1 lost=0")
	tm.count("B", "a=1 lost=0")
	tm.send("b.x")
	tm.count("B", "a=1 b=1 lost=0")
}

func TestEachAddedStreamIsNamedUnlessItReplacesACombinedStream(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B", "C", "D")
	tm.send("a.x")
	tm.count("A", "a=1 lost=0")
	c := tm.start("B,C")
	c.waitCounts("a=1 lost=0")
	require.Empty(t, c.Position().Cursor.HistoryWarnings(time.Time{}, time.UTC))
	c.stop()
	tm.count("B,C,D", "a=1 lost=0")
	tm.remove("D")
	tm.create("D")
	c = tm.start("A,B,D")
	c.waitCounts("a=1 lost=0")
	at := c.Position()
	warnings := at.Cursor.HistoryWarnings(time.Time{}, time.UTC)
	require.Len(t, warnings, 2)
	require.Contains(t, warnings[0], "Stream A was added to the list after")
	require.Contains(t, warnings[1], "Stream D was added to the list after")
	require.Empty(t, at.Cursor.HistoryWarnings(time.Unix(0, at.Time), time.UTC))
}

func TestOrderOfTheListIsNoChange(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	c := tm.start("B,A")
	c.waitCounts("a=1 b=1 lost=0")
	require.Zero(t, c.Position().Epoch)
}

func TestListGetsItsHistoryIfNoEventWasCounted(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x")
	store(t, tm.nc, "b.x", "not JSON")
	tm.count("B", "lost=0")
	tm.count("A,B", "a=1 lost=0")
}

func TestStreamOutsideTheListIsAMismatch(t *testing.T) {
	t.Parallel()
	for policy, want := range map[config.Policy]string{config.Rebase: "a=1 c=1 lost=0", config.Reset: "c=1 lost=0"} {
		tm := newTeam(t, "A", "B", "C")
		tm.send("c.x", "a.x")
		tm.count("A,B", "a=1 lost=0")
		c := tm.start("C")
		require.Equal(t, engine.PhaseMismatch, c.waitNotReady("stream C is not among the counted streams A,B").Phase)
		c.stop()
		tm.policy = policy
		tm.count("C", want)
	}
}

func TestMissingStreamStopsAllCountingUntilItIsRecreated(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x", "b.x")
	c := tm.start("A,B")
	c.waitCounts("a=1 b=2 lost=0")

	tm.remove("B")
	tm.send("a.x")
	c.waitNotReady("stream B: stream does not exist; correct --nats.stream, or create the stream")
	require.Equal(t, []stream.Advice{{Stream: "B", Setting: "waiting"}}, c.problems())
	require.Equal(t, "a=1 b=2 lost=0", c.counts())

	tm.create("B")
	tm.send("b.x")
	c.waitCounts("a=2 b=3 lost=0")
	require.Empty(t, c.problems())
	require.Contains(t, c.log.String(), `msg="stream was re-created or has lost messages; resuming with its first uncounted message" stream=B field=created`)
	require.Equal(t, tm.stream("B").CachedInfo().Created.UnixNano(), c.Position().Cursor.GapUntil)
}

func TestHaltStopsAtARecreatedStream(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	tm.remove("B")
	tm.create("B")
	tm.send("a.x", "b.x")

	tm.policy = config.Halt
	c := tm.start("A,B")
	status := c.waitNotReady("stream B was re-created; to continue with its first message that is newer than the counted ones, restart with --on-stream-mismatch=resume")
	require.Equal(t, engine.PhaseMismatch, status.Phase)
	c.stop()

	tm.policy = config.Reset // must not discard the totals, because the mismatch is recoverable
	tm.count("A,B", "a=2 b=2 lost=0")
}

func TestStreamsOnAnotherServerAreAMismatch(t *testing.T) {
	t.Parallel()
	staging := newTeam(t, "A", "B")
	staging.send("a.x", "b.x")
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	staging.send("a.x")

	tm.reader = staging.nc
	c := tm.start("A,B")
	require.Equal(t, engine.PhaseMismatch, c.waitNotReady("stream A is not the stream that was counted; check --nats.url").Phase)
	c.stop()

	tm.policy = config.Rebase
	tm.count("A,B", "a=2 b=1 lost=0")
}

func TestRolledBackStreamContinuesWithItsNewMessages(t *testing.T) {
	t.Parallel()
	for name, fresh := range map[string][]string{"shorter": {"b.x"}, "longer": {"b.x", "b.x", "b.x"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			n := natstest.Start(t, func(o *server.Options) { o.StoreDir = dir })
			tm := teamAt(t, client(t, n), "A", "B")
			const files = "/jetstream/$G/streams/B"
			restart := func(change func()) {
				require.NoError(t, n.Close())
				change()
				n.Restart()
				waitReachable(t, tm.nc)
			}
			backup := t.TempDir()
			tm.send("a.x", "b.x")
			restart(func() { require.NoError(t, os.CopyFS(backup, os.DirFS(dir+files))) })
			tm.send("b.x", "b.x")
			tm.count("A,B", "a=1 b=3 lost=0")
			restart(func() {
				require.NoError(t, os.RemoveAll(dir+files))
				require.NoError(t, os.CopyFS(dir+files, os.DirFS(backup)))
			})
			tm.send(fresh...)
			tm.count("A,B", map[int]string{1: "a=1 b=4 lost=0", 3: "a=1 b=6 lost=0"}[len(fresh)])
		})
	}
}

func TestCrashWithARecreatedStreamHidesKPIsUntilTheyHaveRecovered(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	crash := tm.backUp()
	tm.send("b.x", "a.x", "b.x")
	tm.count("A,B", "a=2 b=3 lost=0")
	crash()
	tm.remove("B")
	tm.create("B")

	c := tm.start("A,B")
	c.waitNotReady("KPIs are hidden until the exporter has counted 2 more events")
	require.NotContains(t, c.log.String(), "rebase")
	tm.send("b.x", "b.x")
	c.waitCounts("a=2 b=3 lost=0")
}

func TestChangeAfterACrashNeedsNoNewEventsForRejectedMessages(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x")
	tm.count("A", "a=1 lost=0")
	crash := tm.backUp()
	store(t, tm.nc, "a.x", "not JSON")
	tm.send("a.x")
	tm.count("A", "a=2 lost=0")
	crash()
	tm.count("A,B", "a=2 lost=0")
}

// The previous list cannot be replayed, because one of its streams is gone.
func TestRemovingADeletedStreamAfterACrashNeedsNoNewEvents(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B", "C")
	tm.send("a.x")
	tm.count("A,B,C", "a=1 lost=0")
	crash := tm.backUp()
	store(t, tm.nc, "a.x", "not JSON")
	tm.send("a.x")
	tm.count("A,B,C", "a=2 lost=0")
	crash()
	tm.remove("C")
	tm.count("A,B", "a=2 lost=0")
}

func TestCrashWithDeletedMessagesBehindAFilterIsNoMismatch(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "b.x"}
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	crash := tm.backUp()
	tm.send("b.x")
	tm.count("A,B", "a=1 b=2 lost=0")
	crash()
	require.NoError(t, tm.stream("B").DeleteMsg(t.Context(), 2))

	c := tm.start("A,B")
	c.waitNotReady("KPIs are hidden until the exporter has counted 1 more event")
	tm.send("b.x")
	c.waitCounts("a=1 b=2 lost=0")
}

func TestNewFilterAppliesFromTheLastCountedMessage(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "b.x"}
	tm.send("b.x", "b.y", "b.y", "a.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeSequence(3)))
	tm.send("b.y", "a.x")
	tm.subjects = nil
	tm.count("A,B", "a=2 b=2 lost=0")
}
