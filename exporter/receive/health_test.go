package receive

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"
)

func newReceiverWithToken(t *testing.T) *receiver {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tokens")
	writeLines(t, path, strongToken)
	return newReceiver(t, Config{Tokens: path})
}

// requireReadiness checks that /-/ready and the gRPC health check both pass, or both fail with the given reason.
func requireReadiness(t *testing.T, r *receiver, client grpcClient, whyNot string) {
	t.Helper()
	overHTTP := r.do(http.MethodGet, "/-/ready", "")
	overGRPC, err := health.NewHealthClient(client).Check(t.Context(), &health.HealthCheckRequest{})
	if whyNot == "" {
		require.Equal(t, http.StatusOK, overHTTP.Code)
		require.NoError(t, err)
		require.Equal(t, health.HealthCheckResponse_SERVING, overGRPC.GetStatus())
		return
	}
	require.Equal(t, http.StatusServiceUnavailable, overHTTP.Code)
	require.Contains(t, overHTTP.Body.String(), whyNot)
	require.Equal(t, codes.Unavailable, status.Code(err))
	require.ErrorContains(t, err, whyNot)
}

func TestReceiverIsNotReadyWhileItsTokenFileIsUnusable(t *testing.T) {
	r := newReceiverWithToken(t)
	path, client := r.config.Tokens, r.dialGRPC()
	for name, breakFile := range map[string]func(){
		"placeholder":   func() { writeLines(t, path, "${BOT_TOKEN}") },
		"only headings": func() { writeLines(t, path, "Staging:", "; shop") },
		"empty":         func() { writeLines(t, path) },
		"missing":       func() { require.NoError(t, os.Remove(path)) },
	} {
		t.Run(name, func(t *testing.T) {
			breakFile()
			requireReadiness(t, r, client, "token file is unreadable or has no valid tokens")
			require.NotContains(t, r.do(http.MethodGet, "/-/ready", "").Body.String(), path)
			require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/-/healthy", "").Code)
			writeLines(t, path, "changeme")
			requireReadiness(t, r, client, "")
		})
	}
	require.Zero(t, r.refusedInTotal())
}

func TestGRPCHealthFollowsTheStreamAndShutdown(t *testing.T) {
	stopping := make(chan struct{})
	r := newReceiver(t, Config{Stopping: stopping})
	client := r.dialGRPC()
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs = jetstream.DiscardNew, 1 })
	require.Equal(t, http.StatusAccepted, r.post("/", customEvent).Code)
	require.Equal(t, http.StatusServiceUnavailable, r.post("/", messageEvent).Code)
	requireReadiness(t, r, client, "maximum messages exceeded")
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 10 })
	requireReadiness(t, r, client, "")

	close(stopping)

	requireReadiness(t, r, client, "ending")
	require.NoError(t, client.export(t.Context(), spanMessage(t, 0)).Err(), "a stopping receiver still accepts data")
}

func TestGRPCHealthKnowsTheOTLPServices(t *testing.T) {
	client := health.NewHealthClient(newReceiverWithToken(t).dialGRPC())
	for service, want := range map[string]codes.Code{grpcTracesService: codes.OK, grpcLogsService: codes.OK, "shop.Cart": codes.NotFound} {
		_, err := client.Check(t.Context(), &health.HealthCheckRequest{Service: service})
		require.Equal(t, want, status.Code(err), service)
	}
}

func TestGRPCHealthNeedsNoReadableMessage(t *testing.T) {
	r := newReceiverWithToken(t)
	for _, body := range []string{"", "\x00", framed(0, "\xff"), framed(0, "\x0a\x7f"), framed(1, "\x0a\x01x")} {
		require.Equal(t, framed(0, "\x08\x01"), r.post(grpcHealthMethod, body, "Content-Type", grpcContentType).Body.String(), "%q", body)
	}
}

func TestUnknownGRPCMethodsNeedNoCredentialsAndProbesAreNotReported(t *testing.T) {
	forEachAuthentication(t, func(t *testing.T, r *receiver, address string) {
		log, client := r.recordLog(), dialPlainGRPC(t, address)
		for _, method := range []string{
			"/AWS.ALB/healthcheck", "/grpc.health.v1.Health/Watch", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo", "/", "/-/ready",
		} {
			_, s := client.call(t.Context(), method, "")
			require.Equal(t, codes.Unimplemented, s.Code(), method)
		}
		require.Zero(t, r.refusedInTotal())
		require.Empty(t, log.String())

		_, s := client.call(t.Context(), grpcMetricsMethod, "")
		require.Equal(t, codes.Unimplemented, s.Code())
		require.Equal(t, 1, r.refused(notFound), "a sender's mistake is counted")
	})
}

func TestLoadBalancerProbeIsReadUpToALimit(t *testing.T) {
	body := strings.NewReader(strings.Repeat("\x00", maxHealthRequest+1))
	probe := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/AWS.ALB/healthcheck", body)
	probe.Header.Set("Content-Type", grpcContentType)
	response := httptest.NewRecorder()
	newReceiverWithToken(t).ServeHTTP(response, probe)
	require.Equal(t, "12", response.Header().Get("Grpc-Status"))
	require.Equal(t, 1, body.Len(), "unread bytes")
}
