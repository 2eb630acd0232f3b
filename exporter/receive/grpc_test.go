package receive

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	logs "go.opentelemetry.io/proto/otlp/logs/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	"golang.org/x/crypto/bcrypt"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

var grpcEncodings = []string{"gzip", "zstd", "deflate", "snappy"}

func init() {
	for _, name := range grpcEncodings {
		encoding.RegisterCompressor(compressionFormats[name])
	}
	encoding.RegisterCompressor(compressionFormat{"lz4", compressionFormats["gzip"].newWriter})
}

func (f compressionFormat) Name() string                                 { return f.encoding }
func (f compressionFormat) Compress(w io.Writer) (io.WriteCloser, error) { return f.newWriter(w) }
func (compressionFormat) Decompress(io.Reader) (io.Reader, error)        { return nil, errors.ErrUnsupported }

// listen serves the receiver as the daemon does, and returns its address. The path of the web
// configuration may be empty.
func (r *receiver) listen(webConfig string) string {
	r.T.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(r.T, err)
	server, done := web.NewServer(r.Handler, r.config.Log), make(chan error, 1)
	flags := &toolkit.FlagConfig{WebConfigFile: &webConfig}
	go func() { done <- toolkit.Serve(web.DetectTLS(l), server, flags, r.config.Log) }()
	r.T.Cleanup(func() {
		assert.NoError(r.T, server.Shutdown(context.Background()))
		assert.ErrorIs(r.T, <-done, http.ErrServerClosed)
	})
	return l.Addr().String()
}

// grpcClient is a grpc-go client that sends and returns encoded messages.
type grpcClient struct{ *grpc.ClientConn }

func dialGRPC(t testing.TB, address string, transport credentials.TransportCredentials) grpcClient {
	t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(transport), grpc.WithNoProxy())
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, conn.Close()) })
	return grpcClient{conn}
}

func (r *receiver) dialGRPC() grpcClient {
	r.T.Helper()
	return dialGRPC(r.T, r.listen(""), insecure.NewCredentials())
}

func (c grpcClient) call(ctx context.Context, method, message string, options ...grpc.CallOption) (string, *status.Status) {
	var request, response emptypb.Empty
	request.ProtoReflect().SetUnknown([]byte(message))
	err := c.Invoke(ctx, method, &request, &response, options...)
	return string(response.ProtoReflect().GetUnknown()), status.Convert(err)
}

func (c grpcClient) export(ctx context.Context, message string, options ...grpc.CallOption) *status.Status {
	_, s := c.call(ctx, grpcTracesMethod, message, options...)
	return s
}

// spanMessage returns a trace request with one LLM call, padded with an unknown field of the given size.
func spanMessage(t testing.TB, padding int) string {
	t.Helper()
	request := strings.NewReplacer("RESOURCE", `{"key": "service.name", "value": {"stringValue": "shop"}}`, "SPAN", "").Replace(oneSpan)
	return marshalProto(t, parseOTLPJSON(t, request)) + string(appendBytesField(nil, protowire.MaxValidNumber, make([]byte, padding)))
}

func framed(flag byte, message string) string {
	return string(binary.BigEndian.AppendUint32([]byte{flag}, uint32(len(message)))) + message
}

func TestGRPCStoresTheSameEventsAsHTTP(t *testing.T) {
	message := marshalProto(t, parseOTLPJSON(t, firstFile(t, "testdata/genai.txtar")))
	overHTTP := newReceiver(t, Config{})
	require.Equal(t, http.StatusOK, overHTTP.post("/v1/traces", message, "Content-Type", protobufType).Code)
	want := overHTTP.Payloads()
	require.NotEmpty(t, want)
	for _, name := range append([]string{"identity"}, grpcEncodings...) {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			require.NoError(t, r.dialGRPC().export(t.Context(), message, grpc.UseCompressor(name)).Err())
			require.Equal(t, want, r.Payloads())
			require.EqualValues(t, len(r.Stored()), r.metric("bot_exporter_receive_events_total", `protocol="otlp"`))
		})
	}
}

func TestGRPCAcceptsEvaluationsInLogs(t *testing.T) {
	text := func(key, value string) *common.KeyValue {
		return &common.KeyValue{Key: key, Value: &common.AnyValue{Value: &common.AnyValue_StringValue{StringValue: value}}}
	}
	message, err := proto.Marshal(&logs.LogsData{ResourceLogs: []*logs.ResourceLogs{{
		Resource: &resource.Resource{Attributes: []*common.KeyValue{text("service.name", "shop")}},
		ScopeLogs: []*logs.ScopeLogs{{LogRecords: []*logs.LogRecord{{
			EventName: "gen_ai.evaluation.result", TimeUnixNano: 1800003600e9,
			Attributes: []*common.KeyValue{text("gen_ai.evaluation.name", "tone"), text("gen_ai.evaluation.score.label", "pass")},
		}}}},
	}}})
	require.NoError(t, err)
	r := newReceiver(t, Config{})
	_, s := r.dialGRPC().call(t.Context(), grpcLogsMethod, string(message))
	require.NoError(t, s.Err())
	require.Contains(t, r.Payloads(), `"bot.evaluation.given"`)
}

func TestGRPCReportsPartialSuccess(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgSize = 100 })
	response, s := r.dialGRPC().call(t.Context(), grpcTracesMethod, spanMessage(t, 0))
	require.NoError(t, s.Err())
	require.Contains(t, response, publish.TooLargeText)
	require.Equal(t, r.post("/v1/traces", spanMessage(t, 0), "Content-Type", protobufType).Body.String(), response)
}

func TestGRPCPermanentErrorsHaveNoRetryInfo(t *testing.T) {
	const limit = 1 << 20
	r := newReceiver(t, Config{MaxOTLPBytes: limit})
	client, small, large := r.dialGRPC(), spanMessage(t, 0), spanMessage(t, limit)
	for name, c := range map[string]struct {
		method, message, encoding string
		code                      codes.Code
		text, reason              string
	}{
		"not protobuf":        {grpcTracesMethod, "hello", "", codes.InvalidArgument, "invalid OTLP request", "malformed"},
		"too large":           {grpcTracesMethod, large, "", codes.ResourceExhausted, "exceeds the limit of 1048576 bytes", "too_large"},
		"expands too much":    {grpcTracesMethod, large, "zstd", codes.ResourceExhausted, "OTEL_BSP_MAX_EXPORT_BATCH_SIZE", "too_large"},
		"unknown compression": {grpcTracesMethod, small, "lz4", codes.Unimplemented, `unsupported grpc-encoding "lz4"`, "malformed"},
		"metrics":             {grpcMetricsMethod, "", "", codes.Unimplemented, "OTEL_METRICS_EXPORTER=none", "not_found"},
		"other service":       {"/jaeger.api_v2.CollectorService/PostSpans", "", "", codes.Unimplemented, "unknown gRPC method", "not_found"},
		"endpoint with path":  {"/v1/traces" + grpcTracesMethod, small, "", codes.Unimplemented, "remove the path", "not_found"},
	} {
		t.Run(name, func(t *testing.T) {
			refused := func() float64 { return r.metric("bot_exporter_receive_refused_total", `reason="`+c.reason+`"`) }
			before := refused()
			var trailer metadata.MD
			_, s := client.call(t.Context(), c.method, c.message, grpc.UseCompressor(c.encoding), grpc.Trailer(&trailer))
			require.Equal(t, c.code, s.Code(), s.Message())
			require.Contains(t, s.Message(), c.text)
			require.Empty(t, s.Details())
			require.Equal(t, []string{acceptedEncodings}, trailer.Get("grpc-accept-encoding"))
			require.Equal(t, before+1, refused())
		})
	}
	require.Empty(t, r.Stored())
	require.NoError(t, client.export(t.Context(), spanMessage(t, limit-len(small)-2)).Err(), "a message of exactly the limit")
}

func TestGRPCSenderIsToldToRetryUntilJetStreamStoresTheEvents(t *testing.T) {
	r := newReceiver(t, Config{})
	r.EditStream(func(c *jetstream.StreamConfig) { c.Discard, c.MaxMsgs = jetstream.DiscardNew, 1 })
	require.Equal(t, http.StatusAccepted, r.post("/", customEvent).Code)
	client := r.dialGRPC()
	var trailer metadata.MD
	s := client.export(t.Context(), spanMessage(t, 0), grpc.Trailer(&trailer))
	require.Equal(t, codes.Unavailable, s.Code())
	require.Contains(t, s.Message(), "maximum messages exceeded")
	require.Empty(t, s.Details(), "a RetryInfo would replace the sender's backoff")
	require.Empty(t, trailer.Get("google.rpc.retryinfo-bin"), "the Python SDK reads RetryInfo from this header")

	r.EditStream(func(c *jetstream.StreamConfig) { c.MaxMsgs = 10 })
	require.NoError(t, client.export(t.Context(), spanMessage(t, 0)).Err())
	require.Len(t, r.Stored(), 2)
}

func authorized(ctx context.Context, value string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", value)
}

func TestGRPCRequiresTheToken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(path, []byte("secret"), 0o600))
	r := newReceiver(t, Config{Tokens: path})
	client, message := r.dialGRPC(), spanMessage(t, 1<<20)
	for _, ctx := range []context.Context{t.Context(), authorized(t.Context(), "Bearer wrong")} {
		s := client.export(ctx, message)
		require.Equal(t, codes.Unauthenticated, s.Code())
		require.Contains(t, s.Message(), "missing or invalid token")
	}
	require.Empty(t, r.Stored())
	require.NoError(t, client.export(authorized(t.Context(), "Bearer secret"), message).Err())
}

// writeSelfSigned writes a certificate for 127.0.0.1 and its key to one file.
func writeSelfSigned(t *testing.T, path string) tls.Certificate {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	require.NoError(t, os.WriteFile(path, text, 0o600))
	pair, err := tls.X509KeyPair(text, text)
	require.NoError(t, err)
	return pair
}

func TestGRPCFollowsTheWebConfiguration(t *testing.T) {
	dir := t.TempDir()
	certificate, roots := writeSelfSigned(t, filepath.Join(dir, "a.pem")), x509.NewCertPool()
	roots.AddCert(certificate.Leaf)
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	const (
		withTLS   = "tls_server_config:\n  cert_file: a.pem\n  key_file: a.pem\n"
		mutualTLS = withTLS + "  client_auth_type: RequireAndVerifyClientCert\n  client_ca_file: a.pem\n"
	)
	users := "basic_auth_users: {shop: " + string(hash) + "}\n"
	plain, anonymous := insecure.NewCredentials(), credentials.NewTLS(&tls.Config{RootCAs: roots})
	identified := credentials.NewTLS(&tls.Config{RootCAs: roots, Certificates: []tls.Certificate{certificate}})
	for name, c := range map[string]struct {
		config    string
		transport credentials.TransportCredentials
		password  string
		want      codes.Code
	}{
		"TLS":                   {withTLS, anonymous, "", codes.OK},
		"client without TLS":    {withTLS, plain, "", codes.Unavailable},
		"HTTP/2 disabled":       {withTLS + "http_server_config: {http2: false}", anonymous, "", codes.Unavailable},
		"client certificate":    {mutualTLS, identified, "", codes.OK},
		"no client certificate": {mutualTLS, anonymous, "", codes.Unavailable},
		"password":              {users, plain, "secret", codes.OK},
		"password and TLS":      {withTLS + users, anonymous, "secret", codes.OK},
		"wrong password":        {users, plain, "wrong", codes.Unauthenticated},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(dir, "web.yml")
			require.NoError(t, os.WriteFile(path, []byte(c.config), 0o600))
			r := newReceiver(t, Config{})
			ctx := authorized(t.Context(), "Basic "+base64.StdEncoding.EncodeToString([]byte("shop:"+c.password)))
			s := dialGRPC(t, r.listen(path), c.transport).export(ctx, spanMessage(t, 0))
			require.Equal(t, c.want, s.Code(), s.Message())
			require.Equal(t, c.want == codes.OK, len(r.Stored()) == 1)
			require.Zero(t, r.refused(unexpectedTLS))
		})
	}
}

// The Java SDK needs a gRPC status, whereas grpc-go would also derive one from the HTTP status.
func TestWebConfigurationRejectsGRPCCallsWithAGRPCStatus(t *testing.T) {
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "web.yml")
	config := "basic_auth_users: {shop: " + string(hash) + "}\nrate_limit: {interval: 1h, burst: 1}"
	require.NoError(t, os.WriteFile(path, []byte(config), 0o600))
	client := dialGRPC(t, newReceiver(t, Config{}).listen(path), insecure.NewCredentials())
	require.ErrorContains(t, client.export(t.Context(), "").Err(), "code = Unauthenticated desc = missing or invalid password")
	require.ErrorContains(t, client.export(t.Context(), "").Err(), "code = Unavailable desc = the server's rate limit")
	require.NoError(t, os.WriteFile(path, []byte("}"), 0o600))
	require.ErrorContains(t, client.export(t.Context(), "").Err(), "code = Unavailable desc = the server's web configuration")
}

// Large calls that wait for a slot leave their data unread. That data must not use up the flow control
// window of the connection, which they share with other calls.
func TestWaitingGRPCCallsDoNotBlockTheirConnection(t *testing.T) {
	const waiting = 23 // one less than the number of streams that a connection may have
	r := newReceiver(t, Config{})
	s, client, large := r.Handler.(*Receiver).server, r.dialGRPC(), spanMessage(t, 1<<20)
	for range maxLargeRequests {
		s.largeSlots <- struct{}{}
	}
	var calls sync.WaitGroup
	for range waiting {
		calls.Go(func() { assert.NoError(t, client.export(t.Context(), large).Err()) })
	}
	proctest.Until(t, "all large calls wait", func() bool { return len(s.prefetchSlots) == waiting }, nil)
	assert.NoError(t, client.export(t.Context(), spanMessage(t, maxSmallBody/2)).Err())
	<-s.largeSlots // one slot is enough for all of them
	calls.Wait()
}

func TestStalledGRPCCallsBlockNoOtherCallsAndLeakNoSlots(t *testing.T) {
	r := newReceiver(t, Config{})
	s, url := r.Handler.(*Receiver).server, "http://"+r.listen("")+grpcTracesMethod
	transport := &http.Transport{Protocols: new(http.Protocols)} // unlike grpc-go, it can stop in the middle of a message
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	call := func(ctx context.Context, body io.Reader) (code string) {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
		request.Header.Set("Content-Type", grpcContentType)
		response, err := transport.RoundTrip(request)
		if err != nil {
			return err.Error()
		}
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		return response.Trailer.Get("Grpc-Status")
	}
	small, large := framed(0, spanMessage(t, 0)), framed(0, spanMessage(t, 1<<20))
	require.Equal(t, "0", call(t.Context(), strings.NewReader(small)), "opens the connection that all calls share")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var calls sync.WaitGroup
	starts := []string{small[:2], small[:20], large[:2*maxSmallBody]}
	for _, start := range starts {
		body, sender := io.Pipe()
		context.AfterFunc(ctx, func() { sender.CloseWithError(ctx.Err()) })
		calls.Go(func() { call(ctx, body) })
		_, err := io.WriteString(sender, start)
		require.NoError(t, err)
	}
	proctest.Until(t, "the large call has a slot", func() bool { return len(s.largeSlots) == 1 }, nil)
	require.Equal(t, "0", call(t.Context(), strings.NewReader(small)))
	require.Equal(t, "0", call(t.Context(), strings.NewReader(large)))
	cancel()
	calls.Wait()
	proctest.Until(t, "the canceled calls have ended", func() bool {
		return int(r.metric("bot_exporter_receive_refused_total")) == len(starts)
	}, nil)
	require.Zero(t, len(s.smallSlots)+len(s.largeSlots)+len(s.prefetchSlots))
	require.Zero(t, s.bufferedSpanBytes.Load())
	s.publisher.FlushDeadLetters(t.Context())
	require.Empty(t, r.Rejections(), "the senders retry, so no event is lost")
}

func TestInvalidGRPCCallsStoreNothing(t *testing.T) {
	r := newReceiver(t, Config{})
	message := spanMessage(t, 0)
	deflated := compressionFormats["deflate"].compress(t, message)
	for name, c := range map[string]struct {
		body       string
		header     []string
		code, text string
	}{
		"no message":             {"", nil, "3", "failed to read the prefix"},
		"short prefix":           {"\x00\x00", nil, "3", "failed to read the prefix"},
		"invalid flag":           {framed(2, message), nil, "3", "the compression flag must be 0 or 1"},
		"no encoding":            {framed(1, deflated), nil, "3", "names no compression"},
		"ends after a field":     {framed(0, message+message)[:grpcPrefixSize+len(message)], nil, "3", "unexpected EOF"},
		"two messages":           {framed(0, message) + framed(0, message), nil, "3", "send one message per call"},
		"two deflated":           {framed(1, deflated) + framed(1, deflated), []string{"Grpc-Encoding", "deflate"}, "3", "one message"},
		"announces 4 GiB":        {"\x00\xff\xff\xff\xff", nil, "8", "exceeds the limit"},
		"expired deadline":       {framed(0, message), []string{"Grpc-Timeout", "0n"}, "4", "OTEL_EXPORTER_OTLP_TIMEOUT"},
		"invalid deadline":       {framed(0, message), []string{"Grpc-Timeout", "10s"}, "3", `invalid grpc-timeout header "10s"`},
		"text that needs escape": {framed(1, message), []string{"Grpc-Encoding", "ü%"}, "12", `"%C3%BC%25"`},
	} {
		t.Run(name, func(t *testing.T) {
			resp := r.post(grpcTracesMethod, c.body, append(c.header, "Content-Type", grpcContentType)...)
			require.Equal(t, c.code, resp.Header().Get("Grpc-Status"))
			require.Contains(t, resp.Header().Get("Grpc-Message"), c.text)
		})
	}
	require.Equal(t, http.StatusNotFound, r.post(grpcTracesMethod, message, "Content-Type", protobufType).Code, "not gRPC")
	require.Empty(t, r.Stored())
}

func TestGRPCTimeoutIsParsed(t *testing.T) {
	for value, want := range map[string]time.Duration{
		"1H": time.Hour, "2M": 2 * time.Minute, "10S": 10 * time.Second, "250m": 250 * time.Millisecond,
		"9999870u": 9999870 * time.Microsecond, "5n": 5, "99999999H": time.Duration(math.MaxInt64).Truncate(time.Hour),
		"": 0, "S": 0, "10": 0, "-1S": 0, "+1S": 0, "1.5S": 0, "123456789S": 0,
	} {
		got, ok := parseGRPCTimeout(value)
		require.Equal(t, want, got, value)
		require.Equal(t, want != 0, ok, value)
	}
}

// FuzzGRPC checks that any call gets a status that is not a server error.
func FuzzGRPC(f *testing.F) {
	message := spanMessage(f, 0)
	f.Add("", "10S", framed(0, message))
	for _, format := range compressionFormats {
		f.Add(format.encoding, "1H", framed(1, format.compress(f, message)))
	}
	r := newFuzzReceiver(f)
	f.Fuzz(func(t *testing.T, encoding, timeout, body string) {
		defer watchdog.Watch(encoding, timeout, body)()
		r.T = t
		resp := r.post(grpcTracesMethod, body, "Content-Type", grpcContentType, "Grpc-Encoding", encoding, "Grpc-Timeout", timeout).Result()
		require.NoError(t, resp.Body.Close())
		require.Contains(t, []string{"0", "3", "4", "8", "12"}, resp.Header.Get("Grpc-Status")+resp.Trailer.Get("Grpc-Status"), resp.Header)
		require.Regexp(t, `^[ -~]*$`, resp.Header.Get("Grpc-Message"))
	})
}

func TestCustomAttributeNamesApplyToEveryRoute(t *testing.T) {
	request := strings.NewReplacer("RESOURCE", `{"key": "app.build", "value": {"stringValue": "b17"}}`, "SPAN", "").Replace(oneSpan)
	message := marshalProto(t, parseOTLPJSON(t, request))
	for _, route := range []string{"gRPC", "/v1/traces", "/shop/web/v1/traces", "/api/public/otel/v1/traces", "/shop/web/api/public/otel/v1/traces"} {
		t.Run(route, func(t *testing.T) {
			r := newReceiver(t, Config{Attributes: span.AttributeNames{Version: []string{"app.build"}}})
			if route == "gRPC" {
				require.NoError(t, r.dialGRPC().export(t.Context(), message).Err())
			} else {
				require.Equal(t, http.StatusOK, r.post(route, message, "Content-Type", protobufType).Code)
			}
			require.Contains(t, r.Payloads(), `"botversion":"b17"`)
		})
	}
}

func TestHTTPStatusesMapToGRPCCodes(t *testing.T) {
	for status, want := range map[int]string{
		400: "3 INVALID_ARGUMENT", 401: "16 UNAUTHENTICATED", 403: "7 PERMISSION_DENIED", 404: "12 UNIMPLEMENTED", 413: "8 RESOURCE_EXHAUSTED",
		415: "12 UNIMPLEMENTED", 429: "14 UNAVAILABLE", 500: "13 INTERNAL", 503: "14 UNAVAILABLE",
	} {
		require.Equal(t, want, fmt.Sprintf("%d %[1]s", grpcCodeOf(status)), status)
	}
}

func TestGRPCErrorTextIsEscapedAndTruncated(t *testing.T) {
	long := strings.Repeat("x", 1023)
	for text, want := range map[string]string{" 5% ~\né\n": "5%25 ~%0A%C3%A9", long + "é": long, long + "yz": long + "y"} {
		w := httptest.NewRecorder()
		writeGRPCError(w, grpcNotFound, text)
		require.Equal(t, http.Header{
			"Content-Type": {"application/grpc"}, "Grpc-Accept-Encoding": {"gzip,zstd,deflate,snappy,identity"},
			"Grpc-Status": {"5"}, "Grpc-Message": {want},
		}, w.Header())
	}
}
