package jetstream

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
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

func TestEachAddedStreamIsNamed(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B", "C")
	tm.send("a.x")
	tm.count("A", "a=1 lost=0")
	tm.count("A,B", "a=1 lost=0")
	tm.remove("B")
	tm.create("B")
	c := tm.start("A,B,C")
	c.waitCounts("a=1 lost=0")
	warnings := c.warnings(time.Time{}, time.Time{})
	require.Len(t, warnings, 2)
	require.Contains(t, warnings[0], "Stream B was not counted before")
	require.Contains(t, warnings[1], "Stream C was not counted before")
	require.Empty(t, c.warnings(time.Unix(0, c.Position().Time), time.Time{}))
}

func TestReturningStreamContinuesWhereItLeft(t *testing.T) {
	t.Parallel()
	for name, without := range map[string]string{"list": "A,C", "single stream": "A"} {
		for _, isFiltered := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", filtered: ", isFiltered), func(t *testing.T) {
				t.Parallel()
				tm := newBackdatedTeam(t)
				start := func(streams, want string) *counter {
					tm.subjects = nil
					for _, name := range stream.SplitList(streams) {
						if isFiltered {
							tm.subjects = append(tm.subjects, strings.ToLower(name)+".x")
						}
					}
					c := tm.start(streams)
					c.waitCounts(want)
					return c
				}
				tm.restore("A", "{}", hoursAgo(9, 7)...)
				tm.restore("B", reply, hoursAgo(8)...)
				tm.restore("C", "{}", hoursAgo(9)...)
				start("A,B,C", "a=2 b=1 c=1 lost=0").stop()

				tm.restore("A", "{}", hoursAgo(9, 7, 3)...)
				tm.restore("B", reply, hoursAgo(8, 5, 4)...)
				c := start(without, "a=3 b=1 c=1 lost=0")
				require.Equal(t, []string{"Stream B has not been counted since " + hoursAgo(7)[0].UTC().Format("2006-01-02 15:04") +
					" UTC, so the KPIs of that time lack its events."}, c.warnings(hoursAgo(9)[0], time.Time{})[:1])
				c.stop()

				c = start("A,B,C", "a=3 b=3 c=1 lost=0")
				require.Contains(t, c.warnings(hoursAgo(6)[0], hoursAgo(5)[0])[0], "Stream B was not counted from")
				require.Empty(t, c.warnings(time.Time{}, hoursAgo(7)[0]))
				require.Empty(t, c.warnings(hoursAgo(3)[0], time.Time{}))
			})
		}
	}
}

func TestReturningHelpDeskStartsNoChats(t *testing.T) {
	t.Parallel()
	tm := newBackdatedTeam(t)
	tm.restore("A", reply, hoursAgo(9)...)
	tm.restore("B", "{}", hoursAgo(8)...)
	tm.count("A,B", "a=1 b=1 lost=0")
	tm.restore("A", reply, hoursAgo(9, 3)...)
	tm.count("A", "a=2 b=1 lost=0")
	tm.restore("B", "{}", hoursAgo(8, 5, 2)...)
	c := tm.start("A,B")
	c.waitCounts("a=2 b=2 lost=0")
	require.Contains(t, c.log.String(), `closed while the stream was not listed" stream=B first_sequence=2`)
	require.True(t, c.Position().Cursor.HasGapAt(hoursAgo(5)[0].UnixNano()))
}

// pastClock sets back the time that a server reports. A test that builds a history in stages needs it, because the exporter would
// otherwise advance to the present in the first stage.
type pastClock struct {
	at        time.Time
	isPresent atomic.Bool
}

func pastClockAt(at time.Time) *pastClock { return &pastClock{at: at} }

func (c *pastClock) moveToPresent() { c.isPresent.Store(true) }

func (c *pastClock) apply(info *jetstream.StreamInfo) {
	if !c.isPresent.Load() {
		info.TimeStamp = c.at
	}
}

func TestRolledBackStreamLeavesAGapInTheHistory(t *testing.T) {
	t.Parallel()
	tm := newBackdatedTeam(t)
	tm.restore("A", "{}", hoursAgo(9)...)
	tm.restore("B", "{}", hoursAgo(8, 7)...)
	clock := pastClockAt(hoursAgo(6)[0])
	tm.changeInfo("B", clock.apply)
	tm.count("A,B", "a=1 b=2 lost=0")
	clock.moveToPresent()
	tm.restore("B", "{}", hoursAgo(8)...)
	tm.send("a.x")
	c := tm.start("A,B")
	c.waitCounts("a=2 b=2 lost=0")
	require.True(t, c.hasRecorded(hoursAgo(8)[0]))
	require.False(t, c.hasRecorded(hoursAgo(4)[0]), "the lost stream may have had messages then")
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
