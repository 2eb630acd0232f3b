package jetstream

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// watcher records the calls to an Observer.
type watcher struct {
	mu        sync.Mutex
	connected int
	lost      int
	closed    int
	failed    []error
}

func (w *watcher) observer() Observer {
	locked := func(f func()) {
		w.mu.Lock()
		defer w.mu.Unlock()
		f()
	}
	return Observer{
		Connected:    func(string) { locked(func() { w.connected++ }) },
		Disconnected: func(error) { locked(func() { w.lost++ }) },
		Failed:       func(err error) { locked(func() { w.failed = append(w.failed, err) }) },
		Closed:       func(error) { locked(func() { w.closed++ }) },
	}
}

func (w *watcher) get() watcher {
	w.mu.Lock()
	defer w.mu.Unlock()
	return watcher{connected: w.connected, lost: w.lost, closed: w.closed, failed: append([]error(nil), w.failed...)}
}

func writeFile(t testing.TB, name, content string) string {
	t.Helper()
	if !filepath.IsAbs(name) {
		name = filepath.Join(t.TempDir(), name)
	}
	require.NoError(t, os.WriteFile(name+".new", []byte(content), 0o600))
	require.NoError(t, os.Rename(name+".new", name))
	return name
}

func TestConnectRejectsInvalidConfig(t *testing.T) {
	t.Parallel()
	secret := writeFile(t, "secret", "hunter2\n")
	empty := writeFile(t, "empty", "\n")
	for name, c := range map[string]struct {
		config Config
		want   string
	}{
		"nothing":                {Config{}, "missing NATS address"},
		"password in address":    {Config{URLs: []string{"nats://bob:hunter2@127.0.0.1"}}, "URL for 127.0.0.1 contains credentials"},
		"token in address":       {Config{URLs: []string{"hunter2@127.0.0.1:4222"}}, "contains credentials"},
		"unreadable address":     {Config{URLs: []string{"nats://bob:hunter2@127.0.0.1:x"}}, "expected a comma-separated list of URLs"},
		"no host":                {Config{URLs: []string{""}}, "expected a comma-separated list of URLs"},
		"web address":            {Config{URLs: []string{"http://nats:8222"}}, "expected a comma-separated list of URLs"},
		"two kinds":              {Config{URLs: []string{"localhost"}, TokenFile: secret, NKeyFile: secret}, "conflicting NATS credentials"},
		"user alone":             {Config{URLs: []string{"localhost"}, User: "bob"}, "set both"},
		"password alone":         {Config{URLs: []string{"localhost"}, PasswordFile: secret}, "set both"},
		"certificate alone":      {Config{URLs: []string{"localhost"}, CertFile: secret}, "set both"},
		"token in the clear":     {Config{URLs: []string{"localhost", "nats.example.org"}, TokenFile: secret}, "unencrypted to nats.example.org"},
		"password in the clear":  {Config{URLs: []string{"nats://10.0.0.1:4222"}, User: "bob", PasswordFile: secret}, "unencrypted to 10.0.0.1:4222"},
		"over ws":                {Config{URLs: []string{"ws://10.0.0.1:4222"}, TokenFile: secret}, "unencrypted"},
		"file missing":           {Config{URLs: []string{"localhost"}, TokenFile: secret + "x"}, "no such file"},
		"password file missing":  {Config{URLs: []string{"localhost"}, User: "bob", PasswordFile: secret + "x"}, "no such file"},
		"credentials missing":    {Config{URLs: []string{"localhost"}, CredentialsFile: secret + "x"}, "no such file"},
		"file empty":             {Config{URLs: []string{"localhost"}, TokenFile: empty}, "is empty"},
		"not an NKey":            {Config{URLs: []string{"localhost"}, NKeyFile: secret}, "expected an NKey seed"},
		"authority missing":      {Config{URLs: []string{"localhost"}, CAFile: secret + "x"}, "no such file"},
		"not an authority":       {Config{URLs: []string{"localhost"}, CAFile: secret}, secret + " contains no PEM certificate"},
		"key missing":            {Config{URLs: []string{"localhost"}, CertFile: secret, KeyFile: secret + "x"}, "no such file"},
		"certificate missing":    {Config{URLs: []string{"localhost"}, CertFile: secret + "x", KeyFile: secret}, "no such file"},
		"not a certificate":      {Config{URLs: []string{"localhost"}, CertFile: secret, KeyFile: secret}, "client certificate"},
		"inbox prefix wildcards": {Config{URLs: []string{"localhost"}, InboxPrefix: "a.>"}, "inbox prefix"},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := c.config.options() // unlike Connect, this dials nothing if a check is broken
			require.ErrorContains(t, err, c.want, name)
			require.NotContains(t, err.Error(), "hunter2", name)
		})
	}
	nc, err := Dial(t.Context(), Config{URLs: []string{natstest.Start(t).URL()}, User: "bob"})
	require.ErrorContains(t, err, "set both")
	require.Nil(t, nc)
}

func TestAddressWithASemicolonCausesOnlyAWarning(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	c := Config{URLs: []string{"nats://127.0.0.1:1;nats://127.0.0.1:2"}, Logger: slog.New(slog.NewTextHandler(&log, nil))}
	require.NoError(t, c.check())
	require.Contains(t, log.String(), "separate addresses with commas")
}

func TestPlaintextCheckAcceptsSafeConfigs(t *testing.T) {
	t.Parallel()
	secret := writeFile(t, "secret", "hunter2")
	for name, c := range map[string]Config{
		"this host":          {URLs: []string{"nats://127.0.0.1:4222", "localhost", "[::1]:4222"}, TokenFile: secret},
		"tls":                {URLs: []string{"tls://nats.example.org"}, TokenFile: secret},
		"wss":                {URLs: []string{"wss://nats.example.org"}, TokenFile: secret},
		"explicitly allowed": {URLs: []string{"nats.example.org"}, TokenFile: secret, AllowPlaintext: true},
		"signature only":     {URLs: []string{"nats.example.org"}, NKeyFile: secret},
		"no credentials":     {URLs: []string{"nats.example.org"}},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, c.check(), name)
		})
	}
}

func TestTLSAddressRejectsPlaintextServer(t *testing.T) {
	t.Parallel()
	n := natstest.Start(t)
	var w watcher
	nc, err := Connect(t.Context(), Config{URLs: []string{"tls" + strings.TrimPrefix(n.URL(), "nats")}, Observer: w.observer()})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		require.ErrorIs(c, errors.Join(w.get().failed...), nats.ErrSecureConnWanted)
	}, testTimeout, pollInterval)
	require.False(t, nc.IsConnected())
}

func TestConnectRetriesUntilServerStarts(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	n := natstest.Start(t)
	create(t, client(t, n))
	require.NoError(t, n.Close())

	var w watcher
	nc, err := Connect(t.Context(), Config{URLs: []string{n.URL()}, Observer: w.observer()})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	require.Negative(t, nc.Opts.MaxReconnect, "the client retries indefinitely")
	r := newReader(t, nc)
	done := make(chan error)
	go func() { done <- r.open(t.Context()) }()
	n.Restart()
	require.NoError(t, <-done, "the source waits for the connection")
	require.Eventually(t, func() bool { return w.get().connected == 1 }, testTimeout, pollInterval)
	n.Restart()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		assert.Equal(c, 2, w.get().connected)
		assert.Equal(c, 1, w.get().lost)
	}, testTimeout, pollInterval)
	nc.Close()
	require.Eventually(t, func() bool { return w.get().closed == 1 }, testTimeout, pollInterval)
}

func TestNotConnectedErrorNamesAddressAndCause(t *testing.T) {
	t.Parallel()
	secret := writeFile(t, "secret", "hunter2")
	n := natstest.Start(t, func(o *server.Options) { o.Authorization = "another" })
	for url, wantText := range map[string]string{stoppedServer(t): "connection refused", n.URL(): "authorization violation"} {
		t.Run(wantText, func(t *testing.T) {
			failed := &LastError{}
			nc, err := Connect(t.Context(), Config{URLs: []string{url}, TokenFile: secret, Observer: Observer{Failed: failed.Set}})
			require.NoError(t, err)
			t.Cleanup(nc.Close)
			source := newSource(t, nc)
			source.timing.request, source.opts.Failed = 50*time.Millisecond, failed
			require.EventuallyWithT(t, func(c *assert.CollectT) {
				_, err = source.Open(t.Context(), stream.Position{})
				require.ErrorContains(c, err, "not connected to NATS at "+url+": ")
				require.Contains(c, strings.ToLower(err.Error()), wantText)
			}, testTimeout, pollInterval)
			require.NotContains(t, err.Error(), "hunter2")
		})
	}
}

// silentDialer simulates servers that accept connections but never send anything.
type silentDialer struct{ conns []net.Conn }

func (s *silentDialer) Dial(string, string) (net.Conn, error) {
	client, conn := net.Pipe()
	s.conns = append(s.conns, conn)
	go func() { _, _ = io.Copy(io.Discard, conn) }()
	return client, nil
}

func TestSilentServerTimesOutAndNextIsTried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		opts, _, err := (&Config{URLs: []string{"127.0.0.1:1", "127.0.0.1:2"}}).options()
		require.NoError(t, err)
		server := &silentDialer{}
		opts.CustomDialer, opts.RetryOnFailedConnect = server, false
		begin := time.Now()
		_, err = opts.Connect()
		require.Error(t, err)
		require.Len(t, server.conns, 2)
		require.LessOrEqual(t, time.Since(begin), 2*productionTiming.request)
	})
}

// If a secret is sent without TLS, the client must not connect to other hosts that the server
// advertises.
func TestPlaintextSecretDisablesServerDiscovery(t *testing.T) {
	t.Parallel()
	n := natstest.Start(t, func(o *server.Options) { o.Authorization = "hunter2" })
	secret := writeFile(t, "secret", "hunter2")
	nc := dial(t, Config{URLs: []string{n.URL()}, TokenFile: secret})
	require.True(t, nc.Opts.IgnoreDiscoveredServers)
	nc = dial(t, Config{URLs: []string{n.URL()}, TokenFile: secret, AllowPlaintext: true})
	require.False(t, nc.Opts.IgnoreDiscoveredServers)
}

func TestConnectionRemedyDependsOnTheCause(t *testing.T) {
	for _, cause := range []error{nil, nats.ErrNoServers, &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}} {
		require.Equal(t, UnreachableRemedy, connectionRemedy(cause), "cause: %v", cause)
	}
	for _, cause := range []error{nats.ErrAuthorization, io.EOF, &net.OpError{Op: "remote error", Err: io.EOF}} {
		require.Contains(t, connectionRemedy(cause), "credentials and the TLS flags", "cause: %v", cause)
	}
}
