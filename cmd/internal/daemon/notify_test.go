package daemon

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

type fakeEngine struct {
	web.Engine
	status    exporter.Status
	unhealthy bool
}

func (f *fakeEngine) Healthy() bool           { return !f.unhealthy }
func (f *fakeEngine) Status() exporter.Status { return f.status }

// systemd kills a service that sends no ping for WatchdogSec. Pings must be at most half that time
// apart, even if it is very short.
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
			f := fakeEngine{status: exporter.Status{Phase: exporter.PhaseConnecting, Reason: "no\nserver"}}
			ctx, cancel := context.WithCancel(t.Context())
			open := make(chan struct{})
			go notifySystemd(ctx, open, &f, slog.New(slog.DiscardHandler))
			require.Equal(t, "STATUS=starting STATUS=connecting: no; server WATCHDOG=1", receivedAfter(time.Millisecond))
			for range 100 {
				require.Contains(t, receivedAfter(min(watchdog/2, notifyInterval)), "WATCHDOG=1")
			}
			close(open)
			require.Contains(t, receivedAfter(0), "READY=1")
			f.status = exporter.Status{Phase: exporter.PhaseCatchingUp, Remaining: 7}
			require.Contains(t, receivedAfter(notifyInterval), "STATUS=catching up: 7 messages left")
			f.status, f.unhealthy = exporter.Status{Phase: exporter.PhaseLive, Position: stream.Position{Stream: "EV"}}, true
			require.Equal(t, "STATUS=following stream EV", receivedAfter(notifyInterval), "an unhealthy engine must not ping the watchdog")
			f.unhealthy = false
			require.Contains(t, receivedAfter(notifyInterval), "WATCHDOG=1")
			cancel()
			require.Equal(t, "STOPPING=1 STATUS=stopping", receivedAfter(0))
		})
	}
}

// A client that is slow to send a request or to read a scrape response gets some time to finish
// during shutdown. That time must be shorter than the grace periods of the shipped systemd unit and
// container manifests.
func TestShutdownFitsIntoTheGracePeriod(t *testing.T) {
	gracePeriod := time.Hour
	for path, setting := range map[string]string{"systemd/bot-exporter.service": `TimeoutStopSec=(\d+)s`, "compose.yaml": `stop_grace_period: (\d+)s`, "kubernetes/base/statefulset.yaml": `terminationGracePeriodSeconds: (\d+)`} {
		text, err := os.ReadFile("../../../deploy/" + path)
		require.NoError(t, err)
		limit, err := strconv.Atoi(regexp.MustCompile(setting).FindStringSubmatch(string(text))[1])
		require.NoError(t, err)
		gracePeriod = min(gracePeriod, time.Duration(limit)*time.Second)
	}
	none, limit := "", cli.NewLogLimiter(slog.DiscardHandler)
	for request, serve := range map[string]func(context.Context, net.Listener) error{
		"POST /v1/traces HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 60000000\r\n\r\n{": func(ctx context.Context, l net.Listener) error {
			r := receiver{web: &toolkit.FlagConfig{WebConfigFile: &none}, tokens: &none, prices: &none, chatBots: &[]string{}, handoverTools: &[]string{}, maxOTLPBytes: func() int64 { return 64 << 20 }, listeners: []net.Listener{l}}
			return r.serve(ctx, &nats.Conn{}, receive.Config{Log: slog.New(slog.DiscardHandler)})
		},
		"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n": func(ctx context.Context, l net.Listener) error {
			d := daemon{
				cfg: config.Defaults(), log: cli.Logger{Logger: slog.New(limit), Limiter: limit}, storagePath: t.TempDir(), webFlags: &toolkit.FlagConfig{WebConfigFile: &none}, listener: l,
				nats: jetstream.Config{URLs: []string{"127.0.0.1:1"}}, source: jetstream.Options{Stream: cli.DefaultStream, Subjects: []string{"bot.events.>"}},
			}
			return d.run(ctx)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := make(proctest.Pipes)
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- serve(ctx, l) }()
			client, conn := net.Pipe()
			defer func() { client.Close(); time.Sleep(time.Minute) }() // Let all goroutines exit.
			l <- conn
			go func() {
				_, err := io.WriteString(client, request)
				for ; err == nil; time.Sleep(10 * time.Second) {
					_, err = io.WriteString(client, strings.Repeat(" ", 1<<20))
				}
			}()
			time.Sleep(time.Second)
			begin := time.Now()
			cancel()
			require.NoError(t, <-done)
			require.GreaterOrEqual(t, time.Since(begin), cli.ShutdownTimeout)
			require.Less(t, time.Since(begin), gracePeriod)
		})
	}
}
