package faulttest

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	botStream    = "ASSISTANT"
	deskStream   = "DESK"
	surveyStream = "SURVEY"
	allStreams   = "--nats.stream=ASSISTANT,DESK,SURVEY"

	unrelatedSubject = "ASSISTANT.debug"
	paddingSubject   = "SURVEY.padding"
)

// listMapping yields one event for each message of a chat. Only the first message names the bot, the channel and the user, so the
// exporter ignores the other messages if it reads them too early. The mapping rejects the messages on unrelatedSubject.
const listMapping = `
if   $subject[1] == "padding" then empty
elif $subject[1] != "chats"   then error("unrelated")
elif .type == "chat.started"  then {type, chat, bot: "shop", channel: "web", user: .chat}
elif .type == "csat.submitted" then {type, chat, score: 4}
else {type, chat} end
`

// chatSteps lists the events of every chat in their order, and the streams that store them.
var chatSteps = []struct {
	stream string
	kinds  []string
}{
	{botStream, []string{"chat.started", "message.user", "handover.requested"}},
	{deskStream, []string{"handover.accepted", "chat.ended"}},
	{surveyStream, []string{"csat.submitted"}},
}

// services is a bot, a help desk and a survey tool, each of which publishes to its own stream.
type services struct {
	*installation
	urls []string
	key  string // path of the pseudonymization key, which all exporters share

	chats     atomic.Int64 // number of chats that have started
	completed atomic.Int64 // number of chats whose events are all stored

	// send stores a message during startChats. It runs on several goroutines.
	send func(ctx context.Context, subject, data string) error
}

// inParallel marks a slow test that mostly waits for the exporter to release the messages that it holds back.
func inParallel(t *testing.T) {
	t.Helper()
	testutil.Slow(t)
	if testing.Short() {
		t.Skip("takes up to a minute")
	}
	t.Parallel()
}

// newServices connects to the servers. It creates no streams.
func newServices(t *testing.T, urls ...string) *services {
	t.Helper()
	s := &services{installation: &installation{t: t}, urls: urls}
	s.key = testutil.TempFile(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	s.send = s.store
	s.connect(urls...)
	return s
}

// servicesOnOneServer starts a NATS server with the three streams.
func servicesOnOneServer(t *testing.T, change ...func(*api.StreamConfig)) (*services, *natstest.Process) {
	t.Helper()
	server := natstest.StartProcess(t)
	s := newServices(t, server.URL())
	for _, step := range chatSteps {
		s.createStream(step.stream, change...)
	}
	return s, server
}

// connect uses the first of the servers until it fails.
func (s *services) connect(urls ...string) {
	s.t.Helper()
	nc, err := nats.Connect(strings.Join(urls, ","), nats.DontRandomize(), nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond),
		nats.Timeout(proctest.Timeout))
	require.NoError(s.t, err)
	s.t.Cleanup(nc.Close)
	s.nc = nc
	s.js, err = api.New(nc)
	require.NoError(s.t, err)
}

func (s *services) createStream(name string, change ...func(*api.StreamConfig)) {
	s.t.Helper()
	config := api.StreamConfig{Name: name, Subjects: []string{name + ".>"}, Duplicates: time.Hour}
	for _, f := range change {
		f(&config)
	}
	s.retry("create stream "+name, func(ctx context.Context) error {
		_, err := s.js.CreateOrUpdateStream(ctx, config)
		return err
	})
}

func (s *services) recreateStream(name string) {
	s.t.Helper()
	require.NoError(s.t, s.js.DeleteStream(s.t.Context(), name))
	s.createStream(name)
}

// store publishes a message until JetStream acknowledges it. The data is also the message's ID, so it must be unique.
func (s *services) store(ctx context.Context, subject, data string) error {
	retry := time.NewTicker(100 * time.Millisecond)
	defer retry.Stop()
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		_, err := s.js.Publish(attempt, subject, []byte(data), api.WithMsgID(subject+data))
		cancel()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("failed to publish %s: %w", data, err)
		case <-retry.C:
		}
	}
}

// startChats publishes ten chats per second in the background. Each service publishes as soon as the previous service's events are
// stored, and keeps a backlog while its stream is unavailable. The returned function waits until the started chats are complete.
func (s *services) startChats() (finish func()) {
	ctx, cancel := context.WithCancel(context.Background())
	stop := make(chan struct{})
	var running sync.WaitGroup
	s.t.Cleanup(func() {
		cancel()
		running.Wait()
	})

	started := make(chan int64)
	running.Go(func() {
		defer close(started)
		every := time.NewTicker(100 * time.Millisecond)
		defer every.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-stop:
				return
			case <-every.C:
				started <- s.chats.Add(1)
			}
		}
	})
	const maxBacklog = 1 << 16
	previous := started
	for _, step := range chatSteps {
		from := previous
		to := make(chan int64, maxBacklog)
		running.Go(func() {
			defer close(to)
			for chat := range from {
				for _, kind := range step.kinds {
					err := s.send(ctx, step.stream+".chats", fmt.Sprintf(`{"type":%q,"chat":"c%d"}`, kind, chat))
					if ctx.Err() == nil {
						assert.NoError(s.t, err)
					}
				}
				to <- chat
			}
		})
		previous = to
	}
	var isFinished atomic.Bool
	running.Go(func() {
		for range previous {
			s.completed.Add(1)
		}
		isFinished.Store(true)
	})
	return func() {
		s.t.Helper()
		close(stop)
		proctest.Until(s.t, "all chats are stored", isFinished.Load, nil)
	}
}

// awaitChats waits until n chats that have not started yet are stored.
func (s *services) awaitChats(n int64) {
	s.t.Helper()
	want := s.chats.Load() + n
	proctest.Until(s.t, "more chats are stored", func() bool { return s.completed.Load() >= want }, nil)
}

// newExporter returns an exporter with the mapping that has not been started.
func (s *services) newExporter(args ...string) *daemon {
	s.t.Helper()
	mapping := testutil.TempFile(s.t, "support.jq", listMapping)
	args = append(args, "--mapping.file="+mapping, "--users.key-file="+s.key)
	return newDaemon(s.t, &broker{url: strings.Join(s.urls, ",")}, args...)
}

// awaitNewEvent waits until the exporters have counted an event of a chat that has not started yet.
func (s *services) awaitNewEvent(exporters ...*daemon) {
	s.t.Helper()
	started := int(s.chats.Load())
	for _, d := range exporters {
		d.Until("a new chat is counted", func() bool { return d.events("chat.started") > started })
	}
}

// eventCounts holds the number of counted events by kind, and the number of events that were not counted by metric.
type eventCounts map[string]int

// chatCounts returns the counts after all events of n chats.
func chatCounts(n int) eventCounts {
	counts := eventCounts{}
	for _, step := range chatSteps {
		counts.add(step.kinds, n)
	}
	return counts
}

func (c eventCounts) add(kinds []string, n int) {
	for _, kind := range kinds {
		c[kind] += n
	}
}

func (c eventCounts) total() (sum int) {
	for n := range maps.Values(c) {
		sum += n
	}
	return sum
}

// events returns how many events of a kind have been counted, or -1 while the exporter hides the KPIs.
func (d *daemon) events(kind string) int {
	return int(d.Value("bot_events_total", "kind="+strconv.Quote(kind)))
}

// eventCounts returns the counts that are not zero. A message that is read twice shows up as a duplicate or as an extra event, and a
// message that is read too early as an event of an unknown chat.
func (d *daemon) eventCounts() eventCounts {
	_, page := d.Get("/metrics")
	counts := eventCounts{}
	for _, step := range chatSteps {
		for _, kind := range step.kinds {
			counts[kind] = int(proctest.Value(page, "bot_events_total", "kind="+strconv.Quote(kind)))
		}
	}
	for _, metric := range []string{"bot_events_duplicate_total", "bot_events_rejected_total", "bot_events_lost_total"} {
		counts[metric] = int(proctest.Value(page, metric))
	}
	counts["unknown_chat"] = int(proctest.Value(page, "bot_events_ignored_total", `reason="unknown_chat"`))
	maps.DeleteFunc(counts, func(_ string, n int) bool { return n <= 0 })
	d.Saw("counts are %v", counts)
	return counts
}

// requireCounts waits until the exporter has accounted for as many messages as expected, and compares the counts.
func (d *daemon) requireCounts(want eventCounts) {
	d.t.Helper()
	var got eventCounts
	d.Until(fmt.Sprintf("counts are %v", want), func() bool {
		got = d.eventCounts()
		return got.total() >= want.total()
	})
	require.Equal(d.t, want, got)
}

// requireAllChats checks that the exporter counts every event of every chat once.
func (s *services) requireAllChats(d *daemon) {
	s.t.Helper()
	chats := int(s.chats.Load())
	d.requireCounts(chatCounts(chats))
	d.Ready()
	// A wait is untimed if both events were published within a millisecond.
	accepted := d.Value("bot_handover_wait_seconds_count", `bot="shop"`) + d.Value("bot_handover_untimed_total", `bot="shop"`, `by="acceptance"`)
	require.EqualValues(s.t, chats, accepted, "handovers that were accepted after their request")
}

// awaitUnready waits until the readiness check fails with the given text, and returns the whole response.
func (d *daemon) awaitUnready(text string) (reason string) {
	d.t.Helper()
	d.Until("readiness fails with: "+text, func() bool {
		var status int
		status, reason = d.Get("/-/ready")
		return status == http.StatusServiceUnavailable && strings.Contains(reason, text)
	})
	return reason
}

// scrapeUntilEnd checks until the end of the test that no counter decreases, and that some scrapes have included the KPIs.
func (d *daemon) scrapeUntilEnd() {
	d.t.Helper()
	stop := scrapeContinuously(d.t, d.Server)
	d.t.Cleanup(func() { assert.Positive(d.t, stop(), "scrapes with KPIs") })
}
