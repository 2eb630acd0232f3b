package main

import (
	"bytes"
	"context"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The exporter must notify systemd with READY=1 even while NATS is down. Once NATS is up, its
// systemd status must say that it follows the stream, and the health command must succeed.
func TestServeNotifiesSystemd(t *testing.T) {
	testutil.Slow(t)
	dir, err := os.MkdirTemp("", "notify") // The path of t.TempDir may be too long for a Unix socket.
	require.NoError(t, err)
	defer os.RemoveAll(dir)
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: dir + "/socket", Net: "unixgram"})
	require.NoError(t, err)
	defer socket.Close()
	t.Setenv("NOTIFY_SOCKET", dir+"/socket")
	t.Setenv("WATCHDOG_USEC", "60000000")
	waitForNotification := func(line string) {
		t.Helper()
		require.NoError(t, socket.SetReadDeadline(time.Now().Add(proctest.Timeout)))
		for datagram := make([]byte, 4096); ; {
			n, err := socket.Read(datagram)
			require.NoError(t, err, "missing notification: %s", line)
			if slices.Contains(strings.Split(string(datagram[:n]), "\n"), line) {
				return
			}
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	code := make(chan int)
	var log proctest.Output // This buffer is safe for concurrent use, because the NATS client may still log after the command returns.
	free, err := net.Listen("tcp", proctest.Loopback()+":0")
	require.NoError(t, err)
	later := free.Addr().String()
	require.NoError(t, free.Close())
	go func() {
		code <- run(ctx, []string{
			"serve", "--nats.url=" + later, "--nats.create-stream", "--storage.path=" + t.TempDir(), "--web.listen-address=127.0.0.1:0",
		}, nil, &log, &log)
	}()
	waitForNotification("READY=1")
	natstest.EmbeddedWith(t, embedded.Config{Address: later, NoSync: true})
	waitForNotification("STATUS=following stream BOT_EVENTS")
	address := ""
	proctest.Until(t, "web server is up", func() bool {
		m := proctest.Address.FindStringSubmatch(log.String())
		if m != nil {
			address = m[1]
		}
		return m != nil
	}, log.String)
	var out, errOut bytes.Buffer
	assert.Equal(t, 0, run(t.Context(), []string{"health", "http://" + address + "/-/ready"}, nil, &out, &errOut), errOut.String())
	assert.Equal(t, "ready\n", out.String())
	assert.Equal(t, 1, run(t.Context(), []string{"health", "http://" + address + "/nothing"}, nil, &out, &errOut))
	assert.Contains(t, errOut.String(), "404")
	cancel()
	waitForNotification("STOPPING=1")
	assert.Equal(t, 0, <-code)
	assert.Equal(t, 1, run(t.Context(), []string{"health", "http://" + address + "/-/ready"}, nil, &out, &errOut))
}
