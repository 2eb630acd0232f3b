package web

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/crypto/bcrypt"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// writeCertificate generates a self-signed certificate and its key, and writes them to the given
// paths.
func writeCertificate(t *testing.T, cert, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	public, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	require.NoError(t, err)
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	write(t, cert, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public})))
	write(t, key, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})))
}

func write(t *testing.T, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
}

// countingHandler implements RejectionHandler.
type countingHandler struct {
	http.Handler
	unreached atomic.Int64
}

func (c *countingHandler) CountConfigError() { c.unreached.Add(1) }

func (c *countingHandler) CountUnexpectedTLS() { c.unreached.Add(1) }

func (c *countingHandler) RejectRequest(w http.ResponseWriter, _ *http.Request, status int) {
	c.unreached.Add(1)
	http.Error(w, "rejected", status)
}

// serveWithConfig serves h through exporter-toolkit with the given web configuration file.
func serveWithConfig(t *testing.T, h http.Handler, file string) (address string, log *proctest.Output) {
	t.Helper()
	log = &proctest.Output{}
	logger := slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	server := NewServer(h, logger)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	done := make(chan error, 1)
	go func() { done <- toolkit.Serve(DetectTLS(l), server, &toolkit.FlagConfig{WebConfigFile: &file}, logger) }()
	t.Cleanup(func() {
		assert.NoError(t, server.Close())
		assert.ErrorIs(t, <-done, http.ErrServerClosed)
	})
	return l.Addr().String(), log
}

// An invalid server certificate locks out all clients, so it is logged as an error. Handshake
// failures that clients cause are logged only at debug level.
func TestInvalidCertificateIsLoggedAsError(t *testing.T) {
	dir := t.TempDir()
	file, cert, key := filepath.Join(dir, "web.yml"), filepath.Join(dir, "a.crt"), filepath.Join(dir, "a.key")
	writeCertificate(t, cert, key)
	write(t, file, "tls_server_config: {cert_file: a.crt, key_file: a.key}\n")
	h := &countingHandler{Handler: http.NotFoundHandler()}
	address, log := serveWithConfig(t, h, file)
	handshake := func() error {
		conn, err := tls.Dial("tcp", address, &tls.Config{InsecureSkipVerify: true})
		if err == nil {
			err = conn.Close()
		}
		return err
	}
	proctest.Until(t, "the server accepts connections", func() bool { return handshake() == nil }, log.String)
	scanner, err := net.Dial("tcp", address)
	require.NoError(t, err)
	_, err = io.WriteString(scanner, "hello\r\n\r\n")
	require.NoError(t, err)
	_, _ = io.Copy(io.Discard, scanner)
	require.NoError(t, scanner.Close())
	proctest.Until(t, "the failed handshake is logged", func() bool { return strings.Contains(log.String(), "does not look like a TLS handshake") }, log.String)
	require.NotContains(t, log.String(), "level=ERROR")
	require.Zero(t, h.unreached.Load())

	for wantLog, change := range map[string]func(*testing.T){
		"private key does not match public key": func(t *testing.T) { writeCertificate(t, cert, filepath.Join(dir, "other.key")) },
		"failed to find any PEM data":           func(t *testing.T) { write(t, cert, "") },
		"web.yml: no such file":                 func(t *testing.T) { require.NoError(t, os.Remove(file)) },
	} {
		t.Run(wantLog, func(t *testing.T) {
			change(t)
			before := h.unreached.Load()
			require.Error(t, handshake())
			proctest.Until(t, "the cause is logged", func() bool { return strings.Contains(log.String(), wantLog) }, log.String)
			require.Contains(t, log.String(), `level=ERROR msg="failed to load TLS configuration; rejecting all TLS connections`)
			require.Equal(t, before+1, h.unreached.Load())
			writeCertificate(t, cert, key)
			write(t, file, "tls_server_config: {cert_file: a.crt, key_file: a.key}\n")
			require.NoError(t, handshake())
		})
	}
}

func TestOnlyTheToolkitsResponsesAreReplaced(t *testing.T) {
	file := filepath.Join(t.TempDir(), "web.yml")
	hash, err := bcrypt.GenerateFromPassword([]byte("secret"), bcrypt.MinCost)
	require.NoError(t, err)
	good := "basic_auth_users: {shop: " + string(hash) + "}\n"
	write(t, file, good)
	h := &countingHandler{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "its own", http.StatusInternalServerError) })}
	address, _ := serveWithConfig(t, h, file)
	for _, c := range []struct {
		text, login string
		status      int
		body        string
	}{
		{good, "shop:secret@", http.StatusInternalServerError, "its own\n"},
		{good, "", http.StatusUnauthorized, "rejected\n"},
		{"basic_auth_users: [", "shop:secret@", http.StatusInternalServerError, "rejected\n"},
		{good, "shop:secret@", http.StatusInternalServerError, "its own\n"},
	} {
		write(t, file, c.text)
		status, _, body := fetch(t, http.MethodGet, "http://"+c.login+address)
		require.Equal(t, c.status, status)
		require.Equal(t, c.body, body)
	}
	require.EqualValues(t, 2, h.unreached.Load())
}

// The toolkit wraps a server's handler once for each listener that it has opened itself.
func TestNestedInterceptionRejectsARequestOnce(t *testing.T) {
	h, response := &countingHandler{}, httptest.NewRecorder()
	nested := interceptRejections(interceptRejections(http.NotFoundHandler(), h), h)
	nested.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody))
	require.Equal(t, "rejected\n", response.Body.String())
	require.EqualValues(t, 1, h.unreached.Load())
}

func TestTLSDetectionKeepsHalfClose(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	require.NoError(t, err)
	defer client.Close()
	conn, err := DetectTLS(l).Accept()
	require.NoError(t, err)
	defer conn.Close()

	require.NoError(t, conn.(interface{ CloseWrite() error }).CloseWrite())

	_, err = client.Read(make([]byte, 1))
	require.ErrorIs(t, err, io.EOF)
}
