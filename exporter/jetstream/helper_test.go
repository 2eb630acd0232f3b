package jetstream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	defaultTiming, requestTimeout = longTiming, longTiming.request
	time.Local = time.FixedZone("test", 3600) // Messages must show times in UTC, whatever the machine's time zone is.
	code := m.Run()
	if code == 0 {
		if err := findLeaks(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

// findLeaks returns an error if goroutines are still running after testTimeout. A single search waits
// for less than a second, which is too short for a busy machine.
func findLeaks() error {
	// If a server stops while it sets up a mirror or a source, these goroutines wait 30 s for a response.
	const stream = "github.com/nats-io/nats-server/v2/server.(*stream)."
	mirror := goleak.IgnoreTopFunction(stream + "setupMirrorConsumer.func3")
	source := goleak.IgnoreTopFunction(stream + "trySetupSourceConsumer.func3")
	deadline := time.Now().Add(testTimeout)
	for {
		err := goleak.Find(mirror, source)
		if err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

const (
	streamName   = "EV"
	subject      = "bot.events.message"
	testTimeout  = proctest.Timeout // generous upper bound for waits, so that a busy machine does not fail tests
	pollInterval = 5 * time.Millisecond
)

// productionTiming is the value of defaultTiming before TestMain replaces it.
var productionTiming = defaultTiming

// longTiming is the default for all tests, so that none mistakes a busy machine for a failure. A test
// shortens only the timeout that it waits for, and tolerates that this timeout also ends other requests.
var longTiming = timing{
	request: time.Minute, cleanup: time.Minute, origin: time.Minute, outage: time.Minute, clusterStartup: time.Hour,
	expiry: time.Hour, heartbeat: 20 * time.Second, inactive: time.Hour,
	margin: 50 * time.Millisecond, round: pollInterval, survey: time.Hour,
	settle: 30 * time.Second, // also determines the interval between retries
}

// shortTimeout is for a test that waits for a timeout.
const shortTimeout = 200 * time.Millisecond

// dial connects the way the exporter does, and waits until the connection is established.
func dial(t testing.TB, c Config) *nats.Conn {
	t.Helper()
	nc, err := Connect(t.Context(), c)
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	waitReachable(t, nc)
	return nc
}

func client(t testing.TB, n *natstest.Server) *nats.Conn {
	t.Helper()
	return dial(t, Config{URLs: []string{n.URL()}})
}

// waitReachable waits until the server responds. It uses a round trip, because the client's status
// lags behind a disconnect.
func waitReachable(t testing.TB, nc *nats.Conn) {
	t.Helper()
	require.Eventually(t, func() bool {
		_, err := nc.RTT()
		return err == nil
	}, testTimeout, pollInterval)
}

// api returns a JetStream client with which tests set up and modify streams.
func api(t testing.TB, nc *nats.Conn) jetstream.JetStream {
	t.Helper()
	js, err := jetstream.New(nc, jetstream.WithPublishAsyncMaxPending(1000), jetstream.WithDefaultTimeout(time.Minute))
	require.NoError(t, err)
	return js
}

// create creates the stream with the recommended settings, except that it allows deletes and
// purges.
func create(t testing.TB, nc *nats.Conn, change ...func(*jetstream.StreamConfig)) jetstream.Stream {
	t.Helper()
	c := StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}}.Config()
	c.DenyDelete, c.DenyPurge = false, false
	for _, f := range change {
		f(&c)
	}
	js := api(t, nc)
	var s jetstream.Stream
	var err error
	require.Eventually(t, func() bool {
		s, err = js.CreateStream(t.Context(), c)
		// The server may still be removing the files of an earlier stream with this name.
		var failed *jetstream.APIError
		return !errors.As(err, &failed) || failed.ErrorCode != jsStreamStoreFailed
	}, testTimeout, pollInterval)
	require.NoError(t, err)
	return s
}

const jsStreamStoreFailed = 10049 // "error creating store for stream"

// publish stores n messages whose bodies are consecutive numbers, starting at from.
func publish(t testing.TB, nc *nats.Conn, from, n int) {
	t.Helper()
	js := api(t, nc)
	var last jetstream.PubAckFuture
	for i := range n {
		var err error
		last, err = js.PublishAsync(subject, fmt.Appendf(nil, "%d", from+i), jetstream.WithStallWait(testTimeout))
		require.NoError(t, err)
	}
	if last == nil {
		return
	}
	select {
	case <-js.PublishAsyncComplete():
	case <-time.After(testTimeout):
		require.Fail(t, "messages are not stored")
	}
	select {
	case <-last.Ok():
	case err := <-last.Err():
		require.NoError(t, err)
	}
}

func newSource(t testing.TB, nc *nats.Conn, subjects ...string) *Source {
	t.Helper()
	s, err := NewSource(nc, Options{Stream: streamName, Subjects: subjects})
	require.NoError(t, err)
	t.Cleanup(func() { s.Close() })
	return s
}

// reader is a test client that reads from a Source as engine.Engine does, and records the
// messages.
type reader struct {
	t      testing.TB
	source *Source
	at     stream.Position
	info   stream.Info
	bodies []string
	times  []int64
	seqs   []uint64
	skips  []uint64
	opened int
	errs   []error

	progress atomic.Uint64 // last sequence number read
	applied  atomic.Pointer[stream.Position]
	stall    atomic.Int64 // longest time between two batches, in nanoseconds
	last     time.Time
}

func newReader(t testing.TB, nc *nats.Conn, subjects ...string) *reader {
	r := &reader{t: t, source: newSource(t, nc, subjects...)}
	r.applied.Store(new(stream.Position))
	return r
}

// startAndRead starts a server with a stream of n messages, and returns a reader that has read all
// of them.
func startAndRead(t *testing.T, n int) (*nats.Conn, jetstream.Stream, *reader) {
	t.Helper()
	nc := client(t, natstest.Start(t))
	s := create(t, nc)
	publish(t, nc, 0, n)
	r := newReader(t, nc)
	r.readUntil(uint64(n))
	return nc, s, r
}

func (r *reader) open(ctx context.Context) error {
	info, err := r.source.Open(ctx, r.at)
	if err != nil {
		return err
	}
	r.opened++
	r.info, r.at.Stream, r.at.Created, r.at.Subjects = info, info.Name, info.Created, info.Filter
	return nil
}

func (r *reader) readBatch(ctx context.Context) error {
	b, err := r.source.Next(ctx)
	if err != nil {
		return err
	}
	require.NotEmpty(r.t, b.Messages)
	now := time.Now()
	if !r.last.IsZero() {
		r.stall.Store(max(r.stall.Load(), int64(now.Sub(r.last))))
	}
	r.last = now
	defer func() {
		at := r.at
		r.applied.Store(&at)
		r.progress.Store(at.Seq)
	}()
	for _, m := range b.Messages {
		require.Greater(r.t, m.Seq, r.at.Seq)
		r.at.Applied = stream.NewApplied(&m, r.at.Count+1)
		if m.Skip {
			r.skips = append(r.skips, m.Seq)
			continue
		}
		r.bodies, r.times, r.seqs = append(r.bodies, string(m.Data)), append(r.times, m.Time), append(r.seqs, m.Seq)
	}
	return nil
}

// readUntil reads up to sequence number seq, and reopens the source after errors. It fails the test
// on a timeout, a *stream.Mismatch error, or an error that keeps repeating.
func (r *reader) readUntil(seq uint64) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), testTimeout)
	defer cancel()
	require.NoError(r.t, r.follow(ctx, seq), "stopped at %d of %d", r.at.Seq, seq)
}

// maxRepeats is how often follow retries after the same error without reading a message. There is no limit while NATS is unavailable.
const maxRepeats = 500

func (r *reader) follow(ctx context.Context, seq uint64) error {
	var mismatch *stream.Mismatch
	repeats := map[string]int{} // by position and error
	for open := r.source.pull != nil; r.at.Seq < seq; {
		var err error
		if !open {
			err = r.open(ctx)
		} else {
			err = r.readBatch(ctx)
		}
		switch {
		case errors.As(err, &mismatch):
			return err
		case ctx.Err() != nil:
			if err != nil && len(r.errs) > 0 {
				return fmt.Errorf("%w; the previous error was: %s", err, r.errs[len(r.errs)-1].Error())
			}
			return err
		case err != nil:
			r.errs = append(r.errs, err)
			key := fmt.Sprint(r.at.Seq, err)
			repeats[key]++
			if repeats[key] == maxRepeats && !IsUnavailable(err) {
				return fmt.Errorf("gave up after %d attempts: %w", maxRepeats, err)
			}
			open = false
			pause(ctx, 20*time.Millisecond)
		default:
			open = true
		}
	}
	return nil
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// requireErrorEventually calls f until its error contains the text. It is for operations with a short
// timeout, which on a busy machine may end an earlier request than the test expects.
func requireErrorEventually(t *testing.T, text string, f func() error) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) { require.ErrorContains(c, f(), text) }, testTimeout, pollInterval)
}

// requireBodies checks that the bodies are exactly the n consecutive numbers that start at first.
func (r *reader) requireBodies(first, n int) {
	r.t.Helper()
	require.Len(r.t, r.bodies, n)
	for i, b := range r.bodies {
		if b != fmt.Sprint(first+i) {
			require.Equal(r.t, fmt.Sprint(first+i), b, "message %d", i)
		}
	}
}

// requireMismatch checks that Open fails with a mismatch in the given field.
func (r *reader) requireMismatch(field string) {
	r.t.Helper()
	err := r.openUntil(func(err error) bool { return errors.As(err, new(*stream.Mismatch)) })
	var m *stream.Mismatch
	require.ErrorAs(r.t, err, &m)
	require.Equal(r.t, field, m.Field, m.Error())
	require.NotContains(r.t, strings.ToLower(m.Error()), "%!")
}

// openUntil retries Open until the callback returns true for its result.
func (r *reader) openUntil(wanted func(error) bool) (err error) {
	r.t.Helper()
	require.Eventually(r.t, func() bool {
		err = r.open(r.t.Context())
		return wanted(err)
	}, testTimeout, pollInterval)
	return err
}

// stoppedServer returns the URL of a server that is no longer running.
func stoppedServer(t *testing.T) string {
	t.Helper()
	n := natstest.Start(t)
	require.NoError(t, n.Close())
	return n.URL()
}

// fakeAPI returns a connection to a server without JetStream. It answers API requests such as
// STREAM.INFO.EV with the given responses in turn, and then repeats the last response.
func fakeAPI(t *testing.T, responses map[string][]string) *nats.Conn {
	t.Helper()
	nc := client(t, natstest.Start(t, func(o *server.Options) { o.JetStream = false }))
	for request, bodies := range responses {
		var messages []*nats.Msg
		for _, body := range bodies {
			messages = append(messages, &nats.Msg{Data: []byte(body)})
		}
		respondWith(t, nc, "$JS.API."+request, messages)
	}
	return nc
}

// refusal returns an API response with a JetStream error code.
func refusal(code jetstream.ErrorCode) string {
	return fmt.Sprintf(`{"error":{"code":400,"err_code":%d,"description":"refused"}}`, code)
}

// store publishes a message and waits for its acknowledgement.
func store(t *testing.T, nc *nats.Conn, subject, body string) {
	t.Helper()
	_, err := api(t, nc).Publish(t.Context(), subject, []byte(body))
	require.NoError(t, err)
}

// captureLog returns the source's log, without timestamps.
func captureLog(s *Source) *proctest.Output {
	log := new(proctest.Output)
	s.opts.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}}))
	return log
}

// errorOf returns the second of two results.
func errorOf[T any](_ T, err error) error { return err }

// after returns the position after a message.
func after(seq uint64) stream.Position { return stream.Position{Applied: stream.Applied{Seq: seq}} }
