package jetstream

import (
	"fmt"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Restoring a stream changes only its creation time, as a restart of some NATS versions does.
func TestChangedCreationTimeStopsNothing(t *testing.T) {
	t.Parallel()
	for name, deleteCounted := range map[string]func(jetstream.Stream) error{
		"all messages are kept":   func(jetstream.Stream) error { return nil },
		"the last one is deleted": func(s jetstream.Stream) error { return s.DeleteMsg(t.Context(), 2) },
		"all have expired":        func(s jetstream.Stream) error { return s.Purge(t.Context(), jetstream.WithPurgeSequence(3)) },
	} {
		for _, streams := range []string{"A", "A,B"} {
			t.Run(name+" in "+streams, func(t *testing.T) {
				t.Parallel()
				tm := newBackdatedTeam(t)
				tm.policy = config.Halt
				tm.restore("A", "{}", hoursAgo(9, 7)...)
				tm.restore("B", rating, hoursAgo(8)...)
				tm.count(streams, "a=2 lost=0")

				tm.restore("A", "{}", hoursAgo(9, 7, 3)...)
				require.NoError(t, deleteCounted(tm.stream("A")))
				c := tm.start(streams)
				c.waitCounts("a=3 lost=0")
				require.True(t, c.hasRecorded(hoursAgo(5)[0]))
			})
		}
	}
}

func TestUnrelatedStreamsAreTheSameMismatchForAStreamAndAList(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		counted, configured string
		isOnAnotherServer   bool
	}{
		{"S", "A", false}, {"S", "A,B", false}, {"S,T", "A", false}, {"S,T", "A,B", false}, {"A", "A", true}, {"A,B", "A,B", true},
	} {
		for policy, want := range map[config.Policy]string{
			config.Resume: "", config.Halt: "", config.Rebase: "a=2 c=1 lost=0", config.Reset: "a=2 lost=0",
		} {
			t.Run(fmt.Sprint(c, policy), func(t *testing.T) {
				t.Parallel()
				production := newTeam(t, "A", "B")
				production.send("a.x", "a.x")
				tm := production
				if c.isOnAnotherServer {
					tm = newTeam(t)
				}
				for i, name := range stream.SplitList(c.counted) {
					tm.create(name, func(s *jetstream.StreamConfig) { s.Subjects = []string{fmt.Sprint("c.", i)} })
				}
				tm.send("c.0")
				tm.count(c.counted, "c=1 lost=0")

				tm.reader = production.nc
				tm.policy = policy
				if want != "" {
					tm.count(c.configured, want)
					return
				}
				require.Equal(t, engine.PhaseMismatch, tm.start(c.configured).waitNotReady("use an empty --storage.path").Phase)
			})
		}
	}
}

func TestListOfRecreatedStreamsIsUnrelated(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	tm.reader = newTeam(t, "A", "B").nc
	require.Equal(t, engine.PhaseMismatch, tm.start("A,B").waitNotReady("A,B has none of these streams").Phase)
}

func TestRecreatedStreamIsNotTheCountedStreamBehindAFilter(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A")
	tm.subjects = []string{"a.x"}
	tm.send("a.x", "a.x")
	tm.count("A", "a=2 lost=0")
	tm.remove("A")
	tm.create("A")
	tm.send("a.x", "a.y", "a.x")
	require.Equal(t, engine.PhaseMismatch, tm.start("A").waitNotReady("its creation time").Phase)
}

func TestListOnAnotherServerDoesNotContinueOneOfItsNames(t *testing.T) {
	t.Parallel()
	other := newTeam(t, "A", "B")
	other.send("b.x")
	tm := newTeam(t)
	tm.create("B")
	tm.send("b.x")
	tm.count("B", "b=1 lost=0")
	other.send("a.x", "b.x")

	tm.reader = other.nc
	require.Equal(t, engine.PhaseMismatch, tm.start("A,B").waitNotReady("has none of these streams").Phase)
}

func TestOriginsContinueTheirCopy(t *testing.T) {
	t.Parallel()
	for _, isDeleted := range []bool{false, true} {
		t.Run(fmt.Sprint("deleted: ", isDeleted), func(t *testing.T) {
			t.Parallel()
			tm := newTeam(t, "A", "B")
			tm.create("ALL", func(c *jetstream.StreamConfig) { c.Sources = []*jetstream.StreamSource{{Name: "A"}, {Name: "B"}} })
			tm.send("a.x", "b.x")
			tm.count("ALL", "a=1 b=1 lost=0")
			tm.send("b.x")
			if isDeleted {
				tm.remove("ALL")
				c := tm.start("A,B")
				c.waitNotReady("rebase counts only the messages that are newer")
				c.stop()
				tm.policy = config.Rebase
			}
			c := tm.start("A,B")
			c.waitCounts("a=1 b=2 lost=0")
			require.Empty(t, c.Position().Cursor.Gaps)
		})
	}
}
