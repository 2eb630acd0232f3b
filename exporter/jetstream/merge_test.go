package jetstream

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMessagesDeletedUnreadAreLostAndTheirStreamIsLogged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		deleted []uint64
		want    string
	}{
		"first":  {[]uint64{1, 2, 3}, "a=2 b=3 lost=2"},
		"middle": {[]uint64{3}, "a=2 b=4 lost=1"},
		"last":   {[]uint64{4, 5}, "a=2 b=3 lost=2"},
		"all":    {[]uint64{1, 2, 3, 4, 5}, "a=2 b=1 lost=4"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tm := newTeam(t, "A", "B")
			tm.send("a.x", "b.x")
			tm.count("A,B", "a=1 b=1 lost=0")
			tm.send("b.x", "b.x", "a.x", "b.x", "b.x")
			for _, seq := range c.deleted {
				require.NoError(t, tm.stream("B").DeleteMsg(t.Context(), seq))
			}
			exporter := tm.start("A,B", surveyOften)
			exporter.waitCounts(c.want)
			require.Contains(t, exporter.log.String(), `msg="skipping messages deleted before they were read" stream=B`)
			exporter.stop()
			tm.send("a.x")
			tm.count("A,B", "a=3"+c.want[3:])
		})
	}
}

func TestMessagesDeletedBeforeTheFirstStartAreNotLost(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x", "b.x", "b.x", "b.x")
	require.NoError(t, tm.stream("B").DeleteMsg(t.Context(), 2))
	require.NoError(t, tm.stream("B").DeleteMsg(t.Context(), 4))
	c := tm.start("A,B", surveyOften)
	c.waitCounts("a=1 b=2 lost=0")
	tm.send("b.x")
	c.waitCounts("a=1 b=3 lost=0")
}

func TestFilterHidesLossesOnlyInItsOwnStream(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A")
	tm.create("B", func(c *jetstream.StreamConfig) { c.MaxMsgsPerSubject = 2 })
	tm.subjects = []string{"a.>", "b.x"}
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	tm.send("b.y", "b.y", "b.y", "a.x", "a.x", "b.x", "b.y", "b.y", "b.y")
	require.NoError(t, tm.stream("A").DeleteMsg(t.Context(), 2))
	c := tm.start("A,B")
	c.waitCounts("a=2 b=2 lost=1")
	require.Equal(t, []stream.Advice{{Stream: "B", Setting: "max_msgs_per_subject"}}, c.problems())
}

func TestFilteredStreamThatOvertakesTheExporterIsAPossibleLoss(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "b.x"}
	tm.send("a.x", "b.x")
	tm.count("A,B", "a=1 b=1 lost=0")
	tm.send("b.x", "b.y")
	require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeKeep(1)))
	c := tm.start("A,B")
	c.waitCounts("a=1 b=1 lost=0")
	require.Equal(t, []stream.Advice{{Stream: "B", Setting: "subject_filter"}}, c.problems())
}

func TestExcludedMessagesOfAQuietTimeAreNoPossibleLossAfterARestart(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "b.x"}
	tm.send("a.x", "b.x")
	c := tm.start("A,B", surveyOften)
	c.waitCounts("a=1 b=1 lost=0")
	tm.send("b.y", "b.y")
	sent := time.Now().UnixNano()
	c.waitFor("the position covers the quiet time", func() bool { return c.Position().Cursor.IdleUntil > sent })
	c.stop()
	require.NoError(t, tm.stream("B").Purge(t.Context(), jetstream.WithPurgeKeep(1)))
	c = tm.start("A,B")
	c.waitCounts("a=1 b=1 lost=0")
	require.Empty(t, c.problems())
}

func TestSubjectsThatMatchNothingAreReported(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "bb.>"}
	tm.send("a.x", "b.x")
	c := tm.start("A,B")
	c.waitCounts("a=1 lost=0")
	require.Equal(t, []stream.Advice{{Stream: "B", Setting: "subjects"}, {Setting: "subjects"}}, c.problems())
	require.Equal(t, "no events can arrive on bb.> because the streams store only a.> b.>; correct --nats.subjects or --nats.stream",
		c.Status().Advice[1].Reason)
}

func TestHistoryStartKeepsTheMessagesOfEveryFilteredSubject(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A")
	tm.subjects = []string{"a.x", "a.y", "b.x"}
	tm.send("a.x")
	tm.create("B")
	tm.send("a.x", "a.y", "a.z", "b.x")
	tm.count("A,B", "a=2 b=1 lost=0")
}

func TestFilterFollowsAStreamsNewSubjects(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.subjects = []string{"a.>", "b.x", "c.x"}
	tm.send("a.x")
	c := tm.start("A,B", surveyOften)
	c.waitCounts("a=1 lost=0")
	_, err := tm.js.UpdateStream(t.Context(), jetstream.StreamConfig{Name: "B", Subjects: []string{"b.>", "c.>"}})
	require.NoError(t, err)
	tm.send("c.x", "b.x")
	c.waitCounts("a=1 b=1 c=1 lost=0")
}

func TestDeletedConsumerIsReplacedWithoutInterruption(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x", "b.x")
	c := tm.start("A,B")
	c.waitCounts("a=1 b=1 lost=0")
	proctest.Until(t, "a consumer is deleted", func() (isDeleted bool) {
		for name := range tm.stream("B").ConsumerNames(t.Context()).Name() {
			err := tm.js.DeleteConsumer(t.Context(), "B", name)
			if !errors.Is(err, jetstream.ErrConsumerNotFound) { // The source also creates and removes consumers to look up positions.
				require.NoError(t, err)
				isDeleted = true
			}
		}
		return isDeleted
	}, c.log.String)
	tm.send("b.x", "a.x")
	c.waitCounts("a=2 b=2 lost=0")
	require.NotContains(t, c.log.String(), "stopped following")
}

// shiftClock adds an offset to the clock in the information about one stream.
func (tm *team) shiftClock(name string, offset *atomic.Int64) {
	tm.changeInfo(name, func(info *jetstream.StreamInfo) { info.TimeStamp = info.TimeStamp.Add(time.Duration(offset.Load())) })
}

// changeInfo relays the JetStream API under another prefix, and changes the information about one stream.
func (tm *team) changeInfo(name string, change func(*jetstream.StreamInfo)) {
	tm.api = API{Prefix: "relay"}
	_, err := tm.nc.Subscribe("relay.>", func(m *nats.Msg) {
		subject := "$JS.API." + strings.TrimPrefix(m.Subject, "relay.")
		if m.Subject != "relay.STREAM.INFO."+name {
			_ = tm.nc.PublishRequest(subject, m.Reply, m.Data)
			return
		}
		if s, err := tm.js.Stream(tm.t.Context(), name); err == nil {
			info := s.CachedInfo()
			change(info)
			text, _ := json.Marshal(info)
			_ = m.Respond(text)
		}
	})
	require.NoError(tm.t, err)
}

func TestMissingJetStreamIsBlamedOnNoStream(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x")
	tm.count("A,B", "a=1 lost=0")
	tm.api = API{Prefix: "unreachable"}
	c := tm.start("A,B", func(t *timing) { t.outage, t.settle = 0, 0 }) // do not retry within one request
	require.False(t, c.waitNotReady("JetStream is not responding").IsReading())
	require.Empty(t, c.problems())
}

// NATS never delivers a message that is deleted while no pull request is open.
func TestStreamIsStillFetchedWhileItsMessagesAreHeldBack(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	s, err := NewSource(tm.nc, Options{Stream: "A,B", MappingIsConfigured: true})
	require.NoError(t, err)
	m, err := newMerger(s)
	require.NoError(t, err)
	m.margin = time.Hour
	require.NoError(t, errorOf(m.Open(t.Context(), stream.Position{})))
	defer m.Close()
	for n := 1; n <= 3; n++ {
		tm.send("a.x")
		proctest.Until(t, "the message is queued", func() bool {
			require.NoError(t, m.refill(t.Context(), false))
			return len(m.inputs[0].queue) == n
		}, nil)
	}
	requests := m.inputs[0].pull.inFlight
	require.GreaterOrEqual(t, requests[1].expires.Sub(requests[0].expires), m.timing.expiry/2, "the requests must not expire together")
	require.Equal(t, listPullBytes, requests[0].bytes, "the other streams wait behind these bytes")
}

func TestListReadsMessagesThatExceedItsPullRequests(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	tm.send("a.x")
	store(t, tm.nc, "a.x", strings.Repeat(" ", 3*listPullBytes))
	tm.send("b.x", "a.x")
	tm.count("A,B", "a=2 b=1 lost=0")
}

func TestStreamWhoseClockIsBehindIsNamedWhileCountingWaits(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	var offset atomic.Int64
	offset.Store(int64(-time.Hour))
	tm.shiftClock("B", &offset)
	tm.send("a.x")
	c := tm.start("A,B", surveyOften)
	c.waitFor("the clock is named", func() bool { return slices.Equal(c.problems(), []stream.Advice{{Stream: "B", Setting: "clock"}}) })
	require.Contains(t, c.log.String(), "stream=B setting=clock")
	require.Empty(t, c.counts())

	offset.Store(0)
	c.waitCounts("a=1 lost=0")
	c.waitFor("the advice is gone", func() bool { return len(c.problems()) == 0 })
}

func TestNextProcessDeletesTheConsumersOfAList(t *testing.T) {
	t.Parallel()
	tm := newTeam(t, "A", "B")
	saved := ""
	for range 2 {
		o := Options{Stream: "A,B", MappingIsConfigured: true, StaleConsumer: saved, OnCreateConsumer: func(names string) { saved = names }}
		r, err := NewReader(t.Context(), tm.nc, o)
		require.NoError(t, err)
		require.NoError(t, errorOf(r.Open(t.Context(), stream.Position{})))
	}
	require.Eventually(t, func() bool {
		return tm.stream("A").CachedInfo().State.Consumers == 1 && tm.stream("B").CachedInfo().State.Consumers == 1
	}, testTimeout, pollInterval)
}
