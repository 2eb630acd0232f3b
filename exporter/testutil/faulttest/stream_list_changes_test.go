package faulttest

import (
	"context"
	"encoding/json"
	"path/filepath"
	"regexp"
	"sync"
	"syscall"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

// The list grows from one stream to three and shrinks again. The bot's stream is always read, so all its events must be counted. Another
// stream contributes exactly the messages that were stored while it was in the list.
func TestChangesOfTheListKeepTotalsAndCountNothingTwice(t *testing.T) {
	inParallel(t)
	s, _ := servicesOnOneServer(t)
	d := s.newExporter().start("--nats.stream=ASSISTANT")
	d.scrapeUntilEnd()
	finish := s.startChats()
	switchTo := func(streams string) (lastCounted time.Time) {
		d.awaitProgress()
		lastCounted = time.Unix(0, d.stopAndLoad().Time)
		s.awaitChats(2) // The next process must find messages from the time in between.
		d.start("--nats.stream=" + streams)
		return lastCounted
	}
	deskAdded := switchTo("ASSISTANT,DESK")
	surveyAdded := switchTo("ASSISTANT,DESK,SURVEY")
	surveyRemoved := switchTo("DESK,ASSISTANT")
	deskRemoved := switchTo("ASSISTANT")
	finish()

	want := eventCounts{}
	want.add(chatSteps[0].kinds, int(s.chats.Load()))
	s.addStored(want, deskStream, deskAdded, deskRemoved)
	s.addStored(want, surveyStream, surveyAdded, surveyRemoved)
	require.Len(t, want, len(chatCounts(1)), "kinds of events that should be counted")
	d.requireCounts(want)
}

// addStored adds the events that a stream has stored after one time, up to and including another.
func (s *services) addStored(counts eventCounts, name string, after, until time.Time) {
	s.t.Helper()
	stream, err := s.js.Stream(s.t.Context(), name)
	require.NoError(s.t, err)
	state := stream.CachedInfo().State
	for seq := state.FirstSeq; seq <= state.LastSeq; seq++ {
		m, err := stream.GetMsg(s.t.Context(), seq)
		require.NoError(s.t, err)
		var e struct{ Type string }
		require.NoError(s.t, json.Unmarshal(m.Data, &e))
		if m.Time.After(after) && !m.Time.After(until) {
			counts[e.Type]++
		}
	}
}

// The exporter moves from a stream with sources to the origins, once after a clean stop and once after a crash.
func TestMoveFromCombinedStreamCountsEachEventOnce(t *testing.T) {
	inParallel(t)
	for name, signal := range map[string]syscall.Signal{"stop": syscall.SIGTERM, "crash": syscall.SIGKILL} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := servicesOnOneServer(t)
			s.combineInto("SUPPORT")
			d := s.newExporter().start("--nats.stream=SUPPORT")
			d.scrapeUntilEnd()
			finish := s.startChats()
			d.awaitProgress()
			require.Equal(t, 0, d.Stop(syscall.SIGTERM), d) // so that there are totals to keep, even after the crash
			d.start("--nats.stream=SUPPORT", "--checkpoint.interval=1h")
			d.awaitProgress()
			d.Stop(signal)

			s.awaitChats(2)
			d.start(allStreams)
			d.Ready()
			finish()
			s.requireAllChats(d)
		})
	}
}

// The streams change right after a crash. A copy has other stored times than its origin, and a removed stream has events that the
// others lack, so only the previous streams lead to the values that were scraped.
func TestChangeAfterCrashKeepsScrapedValues(t *testing.T) {
	inParallel(t)
	for name, change := range map[string]struct{ from, to string }{
		"combined stream to its origins": {"--nats.stream=SUPPORT", allStreams},
		"list to a shorter list":         {allStreams, "--nats.stream=ASSISTANT,SURVEY"},
		"list to one stream":             {allStreams, "--nats.stream=ASSISTANT"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := servicesOnOneServer(t)
			s.combineInto("SUPPORT")
			d := s.newExporter("--checkpoint.interval=1h")
			s.countChatsAheadOfCheckpoint(d, change.from)
			waited := d.Value("bot_handover_wait_seconds_sum", `bot="shop"`)
			require.Positive(t, waited)
			require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)

			d.start(change.to)
			d.Ready()
			s.requireAllChats(d)
			require.Equal(t, waited, d.Value("bot_handover_wait_seconds_sum", `bot="shop"`))
		})
	}
}

// The combined stream is deleted after the crash, so the scraped messages must come from its origins.
func TestMoveFromDeletedCombinedStreamCountsEachEventOnce(t *testing.T) {
	inParallel(t)
	s, _ := servicesOnOneServer(t)
	s.combineInto("SUPPORT")
	d := s.newExporter("--checkpoint.interval=1h")
	s.countChatsAheadOfCheckpoint(d, "--nats.stream=SUPPORT")
	require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)
	require.NoError(t, s.js.DeleteStream(t.Context(), "SUPPORT"))

	d.start(allStreams, "--on-stream-mismatch=rebase") // nothing shows that these streams were its origins
	s.requireAllChats(d)
}

// combineInto creates a stream that copies the three streams. The services then publish a message only after the previous message has
// been copied. Otherwise NATS could reorder the copies, and the move would skip the messages that had not been copied yet.
func (s *services) combineInto(name string) {
	s.t.Helper()
	s.createStream(name, func(c *api.StreamConfig) {
		c.Subjects = nil
		c.Sources = []*api.StreamSource{{Name: botStream}, {Name: deskStream}, {Name: surveyStream}}
		c.RePublish = &api.RePublish{Source: ">", Destination: "copied.>", HeadersOnly: true}
	})
	copied, err := s.nc.SubscribeSync("copied.>")
	require.NoError(s.t, err)
	var sending sync.Mutex
	s.send = func(ctx context.Context, subject, data string) error {
		sending.Lock()
		defer sending.Unlock()
		if err := s.store(ctx, subject, data); err != nil {
			return err
		}
		_, err := copied.NextMsgWithContext(ctx)
		return err
	}
}

// A stream is re-created while the exporter is down, and the last scrape has included messages of it that no checkpoint has. The policy
// rebase would count the other streams twice, so no message may suggest it.
func TestCrashWithRecreatedStreamDoesNotAdviseRebase(t *testing.T) {
	inParallel(t)
	s, _ := servicesOnOneServer(t)
	d := s.newExporter(allStreams, "--checkpoint.interval=1h")
	saved := s.countChatsAheadOfCheckpoint(d)
	lostChats := int(s.chats.Load()) - saved
	require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)
	s.recreateStream(deskStream)

	d.start("--on-stream-mismatch=halt")
	reason := d.awaitUnready("stream DESK was re-created")
	require.Contains(t, reason, "--on-stream-mismatch=resume")
	require.Equal(t, 0, d.Stop(syscall.SIGTERM), d)
	require.NotContains(t, reason+d.Err.String(), "rebase")

	d.start()
	reason = d.awaitUnready("KPIs are hidden until")
	finish := s.startChats()
	s.awaitChats(int64(lostChats))
	finish()
	want := chatCounts(int(s.chats.Load()))
	want.add(chatSteps[1].kinds, -lostChats)
	d.requireCounts(want)
	require.NotContains(t, reason+d.Err.String(), "rebase")
}

// The messages that were counted since the last checkpoint are gone with their stream, so the exporter must save its state when it
// notices the new stream.
func TestCrashAfterNoticedRecreationLowersNoCounter(t *testing.T) {
	inParallel(t)
	s, _ := servicesOnOneServer(t)
	d := s.newExporter(allStreams, "--checkpoint.interval=1h")
	s.countChatsAheadOfCheckpoint(d)
	d.scrapeUntilEnd()
	counted := int(d.Value("bot_exporter_applied_sequence"))

	s.recreateStream(deskStream)
	d.Find(regexp.MustCompile(`msg="stream was re-created or has lost messages; resuming with its first uncounted message" stream=(DESK)`))
	d.Until("a checkpoint covers the deleted messages", func() bool { return d.checkpointSeq(d.storage) >= counted })
	finish := s.startChats()
	s.awaitNewEvent(d)
	require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)

	d.start()
	finish()
	s.requireAllChats(d)
}

// NATS returns to an older copy of its files. The events that it has lost stay counted, and their number raises BotBrokerLostMessages.
func TestListReportsMessagesLostInRollback(t *testing.T) {
	inParallel(t)
	s, server := servicesOnOneServer(t)
	restart := func(change func()) {
		server.Stop(syscall.SIGTERM)
		change()
		server.Start()
	}
	kept := s.publishChats()
	old := filepath.Join(t.TempDir(), "old")
	restart(func() { replaceDir(t, server.StoreDir, old) })
	lost := s.publishChats()
	d := s.newExporter(allStreams).start()
	d.scrapeUntilEnd()
	d.requireCounts(chatCounts(kept + lost))

	restart(func() { replaceDir(t, old, server.StoreDir) })
	s.publishChats()
	s.requireAllChats(d)
	require.EqualValues(t, chatCounts(lost).total(), d.Value("bot_exporter_broker_lost_messages_total"))
}

// publishChats stores a few chats, and returns their number.
func (s *services) publishChats() int {
	s.t.Helper()
	before := s.chats.Load()
	finish := s.startChats()
	s.awaitChats(5)
	finish()
	return int(s.chats.Load() - before)
}

// countChatsAheadOfCheckpoint starts the exporter, and lets it count some chats that its checkpoint includes and some that only a scrape
// includes. It returns the number of chats in the checkpoint.
func (s *services) countChatsAheadOfCheckpoint(d *daemon, args ...string) (saved int) {
	s.t.Helper()
	saved = s.publishChats()
	d.start(args...)
	d.Until("a checkpoint covers all chats", func() bool { return d.checkpointSeq(d.storage) == chatCounts(saved).total() })
	s.publishChats()
	s.requireAllChats(d)
	return saved
}
