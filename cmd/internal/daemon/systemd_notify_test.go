package daemon

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

type fakeEngine struct {
	web.Engine
	status    engine.Status
	unhealthy bool
}

func (f *fakeEngine) Healthy() bool         { return !f.unhealthy }
func (f *fakeEngine) Status() engine.Status { return f.status }

// The exporter must send its status and watchdog pings to systemd, which kills a service that sends
// no ping for WatchdogSec. Pings must be at most half of WatchdogSec apart, even if that setting is
// very short.
func TestNotifySystemdSendsStatusAndWatchdogPings(t *testing.T) {
	dir, err := os.MkdirTemp("", "notify")
	require.NoError(t, err)
	defer os.RemoveAll(dir)
	socket, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_DGRAM, 0)
	require.NoError(t, err)
	defer syscall.Close(socket)
	require.NoError(t, syscall.Bind(socket, &syscall.SockaddrUnix{Name: dir + "/socket"}))
	t.Setenv("NOTIFY_SOCKET", dir+"/socket")
	for _, watchdog := range []time.Duration{time.Second, time.Minute} {
		t.Setenv("WATCHDOG_USEC", strconv.Itoa(int(watchdog.Microseconds())))
		synctest.Test(t, func(t *testing.T) {
			// receivedAfter waits for a duration and returns the notifications that systemd would
			// have received.
			receivedAfter := func(in time.Duration) string {
				time.Sleep(in)
				synctest.Wait()
				var all []string
				b := make([]byte, 4096)
				for {
					n, _, err := syscall.Recvfrom(socket, b, syscall.MSG_DONTWAIT)
					if err != nil {
						return strings.Join(all, " ")
					}
					all = append(all, strings.ReplaceAll(string(b[:n]), "\n", " "))
				}
			}
			f := fakeEngine{status: engine.Status{Phase: engine.PhaseConnecting, Reason: "no\nserver"}}
			ctx, cancel := context.WithCancel(t.Context())
			open := make(chan struct{})
			eng := &lockedEngine{engine: &f}
			go notifySystemd(ctx, open, eng, slog.New(slog.DiscardHandler))
			require.Equal(t, "STATUS=starting STATUS=connecting: no; server WATCHDOG=1", receivedAfter(time.Millisecond))
			for range 100 {
				require.Contains(t, receivedAfter(min(watchdog/2, notifyInterval)), "WATCHDOG=1")
			}
			close(open)
			require.Contains(t, receivedAfter(0), "READY=1")
			eng.change(func() { f.status = engine.Status{Phase: engine.PhaseCatchingUp, Remaining: 7} })
			require.Contains(t, receivedAfter(notifyInterval), "STATUS=catching up: 7 messages left")
			eng.change(func() {
				f.status, f.unhealthy = engine.Status{Phase: engine.PhaseLive, Position: stream.Position{Stream: "EV"}}, true
			})
			require.Equal(t, "STATUS=following stream EV", receivedAfter(notifyInterval), "an unhealthy engine must not ping the watchdog")
			eng.change(func() { f.unhealthy = false })
			require.Contains(t, receivedAfter(notifyInterval), "WATCHDOG=1")
			cancel()
			require.Equal(t, "STOPPING=1 STATUS=stopping", receivedAfter(0))
		})
	}
}

// lockedEngine lets a test change a fakeEngine while another goroutine reads it.
type lockedEngine struct {
	mu     sync.Mutex
	engine *fakeEngine
}

func (e *lockedEngine) change(f func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f()
}

func (e *lockedEngine) Status() (s engine.Status) {
	e.change(func() { s = e.engine.Status() })
	return s
}

func (e *lockedEngine) Healthy() (ok bool) {
	e.change(func() { ok = e.engine.Healthy() })
	return ok
}

func TestRunningDaemonNotifiesSystemd(t *testing.T) {
	t.Chdir(t.TempDir()) // The name of a socket must be short.
	socket, err := net.ListenPacket("unixgram", "socket")
	require.NoError(t, err)
	t.Cleanup(func() { _ = socket.Close() })
	t.Setenv("NOTIFY_SOCKET", "socket")
	var received testLog
	go func() { _, _ = io.Copy(&received, socket.(io.Reader)) }()
	_, stop := parseEmbedded(t, t.TempDir()).start(t)
	received.find(t, "READY=1")
	stop()
	received.find(t, "STOPPING=1")
}
