package publish

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// line is a connection to NATS. What the server sends stays on the way while the line is locked, and comes drop by drop where
// it is slow.
type line struct {
	net.Conn
	sync.RWMutex
	slow atomic.Bool
}

func (l *line) Dial(network, address string) (_ net.Conn, err error) {
	l.Conn, err = net.Dial(network, address)
	return l, err
}

func (l *line) Read(b []byte) (int, error) {
	if l.slow.Load() {
		time.Sleep(50 * time.Millisecond) // the fault itself
		b = b[:min(len(b), 64)]
	}
	n, err := l.Conn.Read(b)
	l.RLock()
	defer l.RUnlock()
	return n, err
}

// over returns a store that reaches the receiver's server over the line.
func over(r receivetest.Broker, l *line) *Publisher {
	r.T.Helper()
	nc, err := nats.Connect(r.Server.URL(), nats.SetCustomDialer(l))
	require.NoError(r.T, err)
	r.T.Cleanup(nc.Close)
	s := newPublisher(r.T, nc)
	return s
}

func messages(name string, n int) iter.Seq[*nats.Msg] {
	return func(yield func(*nats.Msg) bool) {
		for i := range n {
			m := nats.NewMsg("bot.events.shop.web")
			if m.Data = fmt.Appendf(nil, "%s %d", name, i); !yield(m) {
				return
			}
		}
	}
}

// putAll stores all, or says why not.
func putAll(ctx context.Context, s *Publisher, messages iter.Seq[*nats.Msg]) error {
	never, err := s.Publish(ctx, messages)
	if err == nil && never != nil {
		err = errors.New(TooLargeText)
	}
	return err
}

// waiting counts the senders that wait: for the turn of a message, or for the end of another.
func waiting() int {
	stacks := make([]byte, 1<<20)
	return len(regexp.MustCompile(`\[select.*\]:\n\S+\(\*Publisher\)\.(begins|join|each\.func\d)\(`).FindAll(stacks[:runtime.Stack(stacks, true)], -1))
}

// An event waits for at most 256 messages of others, however many these have. A busy machine can halt its sender between its turn and
// its message, but not each time.
func TestTurns(t *testing.T) {
	for range 10 {
		if placeAmongMany(t) <= 257 {
			return
		}
	}
	require.Fail(t, "the event waited longer")
}

// placeAmongMany returns when an event is stored for which three large requests were there before.
func placeAmongMany(t *testing.T) uint64 {
	r := receivetest.Start(t)
	to := &line{}
	s := over(r, to)
	s.compare = time.Now().Add(time.Hour) // so each message goes by itself
	to.Lock()
	var sending sync.WaitGroup
	for i := range 3 {
		sending.Go(func() { assert.NoError(t, putAll(t.Context(), s, messages(fmt.Sprint("large", i), 1000))) })
	}
	proctest.Until(t, "all turns are taken", func() bool { return waiting() == 3 }, nil)
	sending.Go(func() { assert.NoError(t, putAll(t.Context(), s, messages("single", 1))) })
	proctest.Until(t, "the single one waits, too", func() bool { return waiting() == 4 }, nil)
	to.Unlock()
	sending.Wait()
	stored := r.Stored()
	require.Len(t, stored, 3001)
	return stored[slices.IndexFunc(stored, func(m stream.Message) bool { return string(m.Data) == "single 0" })].Seq
}

// A server may take its time for many messages, as long as it goes on.
func TestSlowServer(t *testing.T) {
	t.Parallel()
	r := receivetest.Start(t)
	to := &line{}
	s := over(r, to)
	to.slow.Store(true)
	begin := time.Now()
	require.NoError(t, putAll(t.Context(), s, messages("m", 120)))
	require.Greater(t, time.Since(begin), AckTimeout, "else this shows nothing")
}

// One that stores nothing is given up, and found again.
func TestSilentServer(t *testing.T) {
	t.Parallel()
	r := receivetest.Start(t)
	to := &line{}
	s := over(r, to)
	to.Lock()
	const says = "JetStream has stored nothing for 5s"
	require.ErrorContains(t, putAll(t.Context(), s, messages("m", 100)), says)
	require.ErrorContains(t, s.Ready(t.Context()), says)
	to.Unlock()
	require.NoError(t, putAll(t.Context(), s, messages("m", 1000)))
	require.NoError(t, s.Ready(t.Context()))
}

// The sender of a refused event has long had it stored elsewhere when a receiver returns, so a copy would count twice.
func TestReadinessCheckDoesNotResendOldEvent(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		age    time.Duration
		resent int
	}{
		"just refused by JetStream": {errors.New("disk full"), 0, 1},
		"refused long ago":          {errors.New("disk full"), 2 * maxResendDelay, 0},
		"lost with the connection":  {nats.ErrDisconnected, 0, 0},
		"sent without a connection": {nats.ErrReconnectBufExceeded, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			r := receivetest.Start(t)
			s := over(r, &line{})
			s.ended(identified("refused", 1)[0], c.err)
			s.refusedAt = s.refusedAt.Add(-c.age)
			require.NoError(t, s.Ready(t.Context()))
			require.Len(t, r.Stored(), c.resent)
		})
	}
}

func TestAckTimeoutFitsDisksAndClients(t *testing.T) {
	require.Greater(t, AckTimeout, 2*time.Second, "disks can be slow")
	require.Less(t, AckTimeout, 10*time.Second, "OpenTelemetry SDKs stop waiting for a response after 10 s")
}
