package daemon

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats.go"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// This test checks how long the HTTP receiver keeps running after the stop signal. If a readiness probe
// ever arrived, a load balancer probably routes to it, so it must accept events until clients
// stop sending, for at most maxLinger. If none arrived, it must stop immediately.
func TestProbedReceiverLingersAfterTheStopSignal(t *testing.T) {
	for _, c := range []struct {
		probe  string // path of the readiness probe, if any
		events int    // number of events sent after the stop signal, one per second
		waits  time.Duration
	}{
		{"", 3, 0},
		{"/-/ready", 0, lingerTime},
		{"/-/ready", 3, 3*time.Second + lingerTime},
		{"/-/ready", 60, maxLinger},
		{"/grpc.health.v1.Health/Check", 3, 3*time.Second + lingerTime},
		{"/AWS.ALB/healthcheck", 3, 3*time.Second + lingerTime},
	} {
		synctest.Test(t, func(t *testing.T) {
			stopping, end := context.WithCancel(t.Context())
			accept := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusAccepted) })
			l := &lingeringReceiver{Receiver: &receive.Receiver{Handler: accept}, stopping: stopping, requests: make(chan struct{})}
			requireResponse := func(path string, status int, connection string) {
				t.Helper()
				response := httptest.NewRecorder()
				l.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodPost, path, http.NoBody))
				require.Equal(t, status, response.Code)
				require.Equal(t, connection, response.Header().Get("Connection"))
			}
			requireResponse("/", http.StatusAccepted, "")
			if c.probe != "" {
				requireResponse(c.probe, http.StatusAccepted, "")
			}
			end()
			go func() {
				for range c.events {
					time.Sleep(time.Second)
					requireResponse("/", http.StatusAccepted, "close")
				}
				if c.probe != "" { // A probe must not extend the wait.
					time.Sleep(time.Second)
					requireResponse(c.probe, http.StatusAccepted, "close")
				}
			}()
			begin := time.Now()
			l.wait()
			require.Equal(t, c.waits, time.Since(begin))
			time.Sleep(2 * time.Minute) // Let the sender finish.
		})
	}
}

// serveWithoutNATS runs a receiver whose NATS connection never comes up. It does not use the network.
func serveWithoutNATS(ctx context.Context, r *receiver, c receive.Config) error {
	nc, err := nats.Connect(nats.DefaultURL, nats.InProcessServer(unreachableServer{}), nats.RetryOnFailedConnect(true), nats.MaxReconnects(-1))
	if err != nil {
		return err
	}
	defer nc.Close()
	return r.serve(ctx, nc, c)
}

type unreachableServer struct{}

func (unreachableServer) InProcessConn() (net.Conn, error) { return nil, net.ErrClosed }

func TestStoppingReceiverFailsHTTPAndGRPCProbes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(time.Hour) // Let all goroutines exit.
		none, l := "", make(proctest.Pipes)
		var r receiver
		r.addFlags(kingpin.New("", ""))
		r.web, r.listeners = &toolkit.FlagConfig{WebConfigFile: &none}, []net.Listener{l}
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- serveWithoutNATS(ctx, &r, receive.Config{Log: slog.New(slog.DiscardHandler)}) }()
		send := func(request string) (http.Header, string) {
			client, conn := net.Pipe()
			defer client.Close()
			l <- conn
			_, err := io.WriteString(client, request+"Host: x\r\n\r\n")
			require.NoError(t, err)
			response, err := http.ReadResponse(bufio.NewReader(client), nil)
			require.NoError(t, err)
			body, err := io.ReadAll(response.Body)
			require.NoError(t, err)
			return response.Header, response.Status + ": " + string(body)
		}
		const grpcProbe = "POST /grpc.health.v1.Health/Check HTTP/1.1\r\nContent-Type: application/grpc\r\n"
		header, _ := send(grpcProbe)
		require.Equal(t, "not ready: not connected to NATS", header.Get("Grpc-Message"))

		stop()

		header, _ = send(grpcProbe)
		require.Equal(t, "14", header.Get("Grpc-Status"))
		require.Equal(t, "not ready: ending", header.Get("Grpc-Message"))
		_, text := send("GET /-/ready HTTP/1.1\r\n")
		require.Equal(t, "503 Service Unavailable: not ready: ending\n", text)
		require.NoError(t, <-done)
	})
}

func TestUnfinishedRequestIsToldToRetryAtShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		none, l := "", make(proctest.Pipes)
		r := receiver{web: &toolkit.FlagConfig{WebConfigFile: &none}, tokens: &none, prices: &none, chatBots: &[]string{}, handoverTools: &[]string{}, maxOTLPBytes: func() int64 { return 64 << 20 }, listeners: []net.Listener{l}}
		ctx, end := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- serveWithoutNATS(ctx, &r, receive.Config{Log: slog.New(slog.DiscardHandler)}) }()
		client, conn := net.Pipe()
		defer func() { client.Close(); time.Sleep(time.Minute) }() // Let all goroutines exit.
		l <- conn
		go func() {
			_, err := io.WriteString(client, "POST /v1/traces HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 60000000\r\n\r\n{")
			for ; err == nil; time.Sleep(time.Second) {
				_, err = io.WriteString(client, strings.Repeat(" ", 1<<20))
			}
		}()
		time.Sleep(time.Second)
		end()
		response, err := http.ReadResponse(bufio.NewReader(client), nil)
		require.NoError(t, err)
		require.Equal(t, http.StatusServiceUnavailable, response.StatusCode)
		require.Empty(t, response.Header.Get("Retry-After"), "OTLP senders use their own backoff")
		client.Close()
		require.NoError(t, <-done)
	})
}

func TestRequestThatIgnoresTheAbortLosesItsConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		defer time.Sleep(2 * time.Hour) // Let all goroutines exit.
		start := time.Now()
		aborted := make(chan time.Duration, 1)
		server := web.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			<-r.Context().Done()
			aborted <- time.Since(start)
			time.Sleep(time.Hour)
		}), slog.New(slog.DiscardHandler))
		server.BaseContext = func(net.Listener) context.Context { return t.Context() } // The server of a real receiver has this hook.
		l := make(proctest.Pipes)
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- serveAndDrain(ctx, server, func(s *http.Server) error { return s.Serve(l) }) }()
		client, conn := net.Pipe()
		defer client.Close()
		l <- conn
		_, err := io.WriteString(client, "GET / HTTP/1.1\r\nHost: x\r\n\r\n")
		require.NoError(t, err)
		synctest.Wait()
		stop()
		require.NoError(t, <-done)
		require.Equal(t, 15*time.Second, <-aborted)
		_, err = client.Read(make([]byte, 1))
		require.ErrorIs(t, err, io.EOF)
		require.Equal(t, 18*time.Second, time.Since(start))
	})
}
