package daemon

import (
	"context"
	"io"
	"log/slog"
	"net"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestTimeoutsAreWithinReasonableBounds(t *testing.T) {
	const second = time.Second
	for _, c := range []struct {
		short, long time.Duration
		why         string
	}{
		{2 * second, lingerTime, "the cluster needs time to reroute clients"},
		{lingerTime, maxLinger, "late requests must be able to extend the wait"},
		{10 * second, drainTimeout, "clients must time out before the receiver does"},
		{second, abortTimeout, "the final responses need time to arrive"},
		{maxLinger + drainTimeout + abortTimeout, 30 * second, "the grace period of Kubernetes is 30 s"},
		{2 * second, cli.ShutdownTimeout, "a running scrape needs time to finish"},
		{cli.ShutdownTimeout, 10 * second, "the grace period of Docker is 10 s"},
	} {
		require.Less(t, c.short, c.long, c.why)
	}
}

// A client that is slow to send a request or to read a scrape response gets some time to finish
// during shutdown. That time must be shorter than the grace periods of the shipped systemd unit and
// container manifests.
func TestShutdownFitsIntoTheGracePeriod(t *testing.T) {
	gracePeriod := time.Hour
	for path, setting := range map[string]string{"systemd/bot-exporter.service": `TimeoutStopSec=(\d+)s`, "compose.yaml": `stop_grace_period: (\d+)s`, "kubernetes/base/statefulset.yaml": `terminationGracePeriodSeconds: (\d+)`} {
		text := testutil.ReadText(t, "../../../deploy/"+path)
		limit, err := strconv.Atoi(regexp.MustCompile(setting).FindStringSubmatch(text)[1])
		require.NoError(t, err)
		gracePeriod = min(gracePeriod, time.Duration(limit)*time.Second)
	}
	closed := listenLocally(t)
	require.NoError(t, closed.Close())
	none, limit := "", cli.NewLogLimiter(slog.DiscardHandler)
	for request, serve := range map[string]func(context.Context, net.Listener) error{
		"POST /v1/traces HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 60000000\r\n\r\n{": func(ctx context.Context, l net.Listener) error {
			r := receiver{web: &toolkit.FlagConfig{WebConfigFile: &none}, tokens: &none, prices: &none, chatBots: &[]string{}, handoverTools: &[]string{}, maxOTLPBytes: func() int64 { return 64 << 20 }, listeners: []net.Listener{l}}
			return serveWithoutNATS(ctx, &r, receive.Config{Log: slog.New(slog.DiscardHandler)})
		},
		"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n": func(ctx context.Context, l net.Listener) error {
			d := daemon{
				cfg: config.Defaults(), log: cli.Logger{Logger: slog.New(limit), Limiter: limit}, storagePath: t.TempDir(), webFlags: &toolkit.FlagConfig{WebConfigFile: &none}, listener: l,
				nats: jetstream.Config{URLs: []string{closed.Addr().String()}}, source: jetstream.Options{Stream: cli.DefaultStream, Subjects: []string{"bot.events.>"}},
			}
			return d.run(ctx)
		},
	} {
		t.Run(strings.Fields(request)[0], func(t *testing.T) {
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
		})
	}
}
