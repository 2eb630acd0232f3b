package daemon

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A gRPC call is still arriving when the receiver is told to stop. It may finish within drainTimeout.
// Otherwise, or if it stalls, its sender is told to retry.
func TestShutdownWaitsForGRPCCalls(t *testing.T) {
	const ok, unavailable = "0", "14"
	for name, c := range map[string]struct {
		pause time.Duration // after each of the message's 8 MiB
		code  string
	}{
		"finishes":       {time.Second, ok},
		"takes too long": {3500 * time.Millisecond, unavailable}, // no part arrives at the very moment of the abort
		"stalls":         {time.Minute, unavailable},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				defer time.Sleep(time.Hour) // Let all goroutines exit.
				none, l := "", make(proctest.Pipes)
				var r receiver
				r.addFlags(kingpin.New("", ""))
				r.web, r.listeners = &toolkit.FlagConfig{WebConfigFile: &none}, []net.Listener{l}
				ctx, stop := context.WithTimeout(t.Context(), time.Second)
				defer stop()
				done := make(chan error)
				go func() { done <- serveWithoutNATS(ctx, &r, receive.Config{Log: slog.New(slog.DiscardHandler)}) }()

				body, sender := io.Pipe()
				go func() {
					defer sender.Close()
					_, _ = io.WriteString(sender, "\x00\x00\x80\x00\x00")
					for range 8 {
						// This is an unknown protobuf field of 1 MiB, including its tag and length.
						_, _ = io.WriteString(sender, "\x12\xfc\xff\x3f"+strings.Repeat(" ", 1<<20-4))
						time.Sleep(c.pause)
					}
				}()
				transport := &http.Transport{Protocols: new(http.Protocols)}
				transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
					client, conn := net.Pipe()
					l <- conn
					return client, nil
				}
				transport.Protocols.SetUnencryptedHTTP2(true)
				request, err := http.NewRequestWithContext(t.Context(), http.MethodPost,
					"http://receiver/opentelemetry.proto.collector.trace.v1.TraceService/Export", body)
				require.NoError(t, err)
				request.Header.Set("Content-Type", "application/grpc")
				response, err := transport.RoundTrip(request)
				require.NoError(t, err)
				_, _ = io.Copy(io.Discard, response.Body)
				require.NoError(t, response.Body.Close())
				require.Equal(t, c.code, response.Header.Get("Grpc-Status")+response.Trailer.Get("Grpc-Status"), response.Header)
				require.NoError(t, <-done)
			})
		})
	}
}
