package receive

import (
	"crypto/tls"
	"encoding/base64"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func writeWebConfig(t *testing.T, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "web.yml")
	writeLines(t, path, text)
	return path
}

// writePasswordConfig writes a web configuration file for the user "shop" with the password "secret".
func writePasswordConfig(t *testing.T) (path string) {
	t.Helper()
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	return writeWebConfig(t, "basic_auth_users: {shop: "+string(hash)+"}")
}

func basicAuth(password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte("shop:"+password))
}

func dialPlainGRPC(t *testing.T, address string) grpcClient {
	t.Helper()
	return dialGRPC(t, address, insecure.NewCredentials())
}

// forEachAuthentication runs a test against a listening receiver without authentication, with a token and with a password.
func forEachAuthentication(t *testing.T, test func(t *testing.T, r *receiver, address string)) {
	t.Run("open", func(t *testing.T) {
		r := newReceiver(t, Config{})
		test(t, r, r.listen(""))
	})
	t.Run("token", func(t *testing.T) {
		r := newReceiverWithToken(t)
		test(t, r, r.listen(""))
	})
	t.Run("password", func(t *testing.T) {
		r := newReceiver(t, Config{})
		test(t, r, r.listen(writePasswordConfig(t)))
	})
}

// send makes a request such as "POST /" over the network. The header arguments are alternating names and values.
func send(t *testing.T, address, request, body string, header ...string) (*http.Response, string) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, strings.NewReader(body))
	require.NoError(t, err)
	for i := 0; i < len(header); i += 2 {
		req.Header.Set(header[i], header[i+1])
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return resp, string(text)
}

func TestWrongPasswordsAreCountedAndLogged(t *testing.T) {
	r := newReceiver(t, Config{})
	log, address := r.recordLog(), r.listen(writePasswordConfig(t))
	client := dialPlainGRPC(t, address)
	for range 3 {
		resp, text := send(t, address, "POST /", customEvent, "Authorization", basicAuth("hunter2"))
		require.Equal(t, http.StatusUnauthorized, resp.StatusCode)
		require.Equal(t, "Basic", resp.Header.Get("WWW-Authenticate"))
		require.Contains(t, text, "missing or invalid password")
		require.Equal(t, codes.Unauthenticated, client.export(t.Context(), "").Code())
	}
	resp, _ := send(t, address, "POST /", customEvent, "Authorization", basicAuth("secret"))
	require.Equal(t, http.StatusAccepted, resp.StatusCode)

	require.Equal(t, 6, r.refused(unauthorized))
	require.Equal(t, 6, r.refusedInTotal())
	require.Equal(t, 1, strings.Count(log.String(), "status=401 reason=unauthorized"), log.String())
	require.Equal(t, 1, strings.Count(log.String(), "status=UNAUTHENTICATED reason=unauthorized"), log.String())
	require.NotContains(t, log.String(), "hunter2")
}

func TestWrongTokenBehindAWebConfigurationIsCountedOnce(t *testing.T) {
	r := newReceiverWithToken(t)
	address := r.listen(writeWebConfig(t, "rate_limit: {interval: 1h, burst: 10}"))
	_, text := send(t, address, "POST /", customEvent)
	require.Contains(t, text, "missing or invalid token")
	require.Contains(t, dialPlainGRPC(t, address).export(t.Context(), "").Message(), "missing or invalid token")
	require.Equal(t, 2, r.refusedInTotal())
}

func TestProbesNeedThePasswordButCountOnlyIfItIsWrong(t *testing.T) {
	r := newReceiver(t, Config{})
	address := r.listen(writePasswordConfig(t))
	client := dialPlainGRPC(t, address)
	resp, _ := send(t, address, "GET /-/ready", "")
	require.Equal(t, http.StatusUnauthorized, resp.StatusCode)
	_, s := client.call(t.Context(), grpcHealthMethod, "")
	require.Equal(t, codes.Unauthenticated, s.Code())
	_, s = client.call(authorized(t.Context(), basicAuth("secret")), grpcHealthMethod, "")
	require.NoError(t, s.Err())
	require.Zero(t, r.refusedInTotal())

	send(t, address, "GET /-/ready", "", "Authorization", basicAuth("wrong"))
	require.Equal(t, 1, r.refused(unauthorized))
}

func TestRateLimitedRequestsAreRetryableCountedAndLogged(t *testing.T) {
	r := newReceiver(t, Config{})
	log, address := r.recordLog(), r.listen(writeWebConfig(t, "rate_limit: {interval: 1h, burst: 1}"))
	resp, _ := send(t, address, "POST /", customEvent)
	require.Equal(t, http.StatusAccepted, resp.StatusCode)
	for _, request := range []string{"POST /", "POST /v1/traces", "GET /-/ready"} {
		resp, _ = send(t, address, request, "")
		require.Equal(t, http.StatusTooManyRequests, resp.StatusCode, request)
	}
	require.Equal(t, codes.Unavailable, dialPlainGRPC(t, address).export(t.Context(), "").Code())

	require.Equal(t, 3, r.refused(rateLimited), "the probe is not counted")
	require.Equal(t, 3, r.refusedInTotal())
	require.Equal(t, 3, strings.Count(log.String(), "reason=rate_limited"), log.String())
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Empty(t, r.Rejections(), "the senders retry, so no event is lost")
}

func TestRetryAfterIsOmittedForOTLP(t *testing.T) {
	for name, breakReceiver := range map[string]func(t *testing.T, r *receiver, webConfig string){
		"NATS is down":              func(t *testing.T, r *receiver, _ string) { r.Conn.Close() },
		"empty token file":          func(t *testing.T, r *receiver, _ string) { writeLines(t, r.config.Tokens) },
		"invalid web configuration": func(t *testing.T, _ *receiver, webConfig string) { writeLines(t, webConfig, "}") },
	} {
		t.Run(name, func(t *testing.T) {
			r, webConfig := newReceiverWithToken(t), writeWebConfig(t, "{}")
			address := r.listen(webConfig)
			send(t, address, "GET /-/healthy", "") // waits until the server has read its configuration
			breakReceiver(t, r, webConfig)
			for _, c := range []struct{ path, body, want string }{
				{"/", customEvent, retryAfter},
				{"/v1/traces", spanMessage(t, 0), ""},
				{"/shop/web/api/public/otel/v1/traces", spanMessage(t, 0), ""},
			} {
				resp, text := send(t, address, "POST "+c.path, c.body, "Authorization", "Bearer "+strongToken)
				require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode, text)
				require.Equal(t, c.want, resp.Header.Get("Retry-After"), c.path)
			}
			require.Equal(t, 3, r.refused(notStored))
		})
	}
}

func TestBrowsersAreToldToSendFromTheBackend(t *testing.T) {
	forEachAuthentication(t, func(t *testing.T, r *receiver, address string) {
		requests := []string{
			"OPTIONS /api/public/ingestion", "OPTIONS /shop/web/api/public/scores", "OPTIONS /api/public/otel/v1/traces",
			"OPTIONS /v1/traces", "OPTIONS /", "POST /api/public/ingestion", "DELETE /api/public/scores/s",
		}
		for _, request := range requests {
			resp, text := send(t, address, request, "", "Origin", "https://shop.example", "Access-Control-Request-Method", "POST")
			require.Equal(t, http.StatusForbidden, resp.StatusCode, request)
			require.Contains(t, text, "scores from your backend", request)
			require.Empty(t, resp.Header.Get("Access-Control-Allow-Origin"), request)
		}
		require.Equal(t, len(requests), r.refused(crossOrigin))
		require.Equal(t, len(requests), r.refusedInTotal())
	})
}

func TestLinkFromAnotherSiteOpensTheStatusPage(t *testing.T) {
	require.Equal(t, http.StatusOK, newReceiver(t, Config{}).do(http.MethodGet, "/-/status", "", "Sec-Fetch-Site", "cross-site").Code)
}

func TestTLSHandshakeOnAPlainPortIsCountedAndLogged(t *testing.T) {
	forEachAuthentication(t, func(t *testing.T, r *receiver, address string) {
		log := r.recordLog()
		for range 3 {
			_, err := tls.Dial("tcp", address, &tls.Config{ServerName: "localhost"})
			require.Error(t, err)
		}
		proctest.Until(t, "the handshakes are counted", func() bool { return r.refused(unexpectedTLS) == 3 }, log.String)
		require.Equal(t, 3, r.refusedInTotal())
		require.Equal(t, 1, strings.Count(log.String(), "\n"), log.String())
		require.Regexp(t, `level=WARN .*reason=unexpected_tls .*TLS handshake.*http://`, log.String())
	})
}

func TestOnlyTheFirstByteOfAConnectionCanStartAHandshake(t *testing.T) {
	r := newReceiver(t, Config{})
	resp, _ := send(t, r.listen(""), "POST /v1/traces", strings.Repeat("\x16", 32<<10))
	require.Equal(t, http.StatusBadRequest, resp.StatusCode)
	require.Zero(t, r.refused(unexpectedTLS))
}

func TestOpenReceiverOnLoopbackRefusesABrowserAtAForeignHost(t *testing.T) {
	address := newReceiver(t, Config{}).listen("")
	for _, c := range []struct {
		host      string
		isBrowser bool
		want      int
	}{
		{"other.test:4318", true, http.StatusForbidden},
		{"other.test:4318", false, http.StatusAccepted},
		{"localhost:4318", true, http.StatusAccepted},
	} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+address, strings.NewReader(customEvent))
		require.NoError(t, err)
		r.Host = c.host
		if c.isBrowser {
			r.Header.Set("Origin", "http://"+c.host)
		}
		status, text := proctest.Do(http.DefaultClient, r)
		require.Equal(t, c.want, status, "%+v: %s", c, text)
	}
}
