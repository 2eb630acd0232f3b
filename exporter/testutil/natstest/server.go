// Package natstest runs NATS servers with JetStream for tests. Every server stops when its test ends.
//
//   - [Embedded] runs the exporter's embedded server. Use it if any server will do.
//   - [Start] and its variants run an in-process server with any NATS settings.
//   - [StartCluster] runs an in-process cluster whose network can be partitioned.
//   - [StartProcess], [StartProcessCluster] and [EmbeddedCommand] run servers that a test can kill.
//
// Set the environment variable NATS_LOG to see the logs of in-process servers.
package natstest

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Embedded starts the exporter's embedded server, which does not sync its writes.
func Embedded(t testing.TB) *embedded.Server {
	t.Helper()
	return EmbeddedWith(t, embedded.Config{NoSync: true})
}

// EmbeddedWith starts the exporter's embedded server with the given settings. The address defaults
// to a free port, and the storage to an empty directory.
func EmbeddedWith(t testing.TB, c embedded.Config) *embedded.Server {
	t.Helper()
	c.Address = cmp.Or(c.Address, "127.0.0.1:0")
	c.StoreDir = cmp.Or(c.StoreDir, t.TempDir())
	c.Logger = cmp.Or(c.Logger, logger(t))
	s, err := embedded.Start(t.Context(), c)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	return s
}

// Server is an in-process server that can be stopped and started again at the same address.
type Server struct {
	*embedded.Server
	Options *server.Options // changes take effect at the next start

	t testing.TB
}

// Start starts a server named "one". The change functions can modify its options.
func Start(t testing.TB, change ...func(*server.Options)) *Server {
	t.Helper()
	o := &server.Options{ServerName: "one", JetStream: true, JetStreamMaxMemory: 64 << 20, JetStreamMaxStore: 4 << 30}
	isolate(t, o)
	for _, f := range change {
		f(o)
	}
	return start(t, o)
}

// StartWithConfig starts a server named "one" with the text appended to its configuration file.
func StartWithConfig(t testing.TB, text string) *Server {
	t.Helper()
	file := filepath.Join(t.TempDir(), "nats.conf")
	writeConfig(t, file, t.TempDir(), text)
	o, err := server.ProcessConfigFile(file)
	require.NoError(t, err)
	return StartWithOptions(t, o)
}

// StartWithOptions starts a server with options from a configuration file, such as a shipped file.
// It replaces the addresses and timeouts in o.
func StartWithOptions(t testing.TB, o *server.Options) *Server {
	t.Helper()
	isolate(t, o)
	return start(t, o)
}

// isolate gives a server its own address and storage, and timeouts that suit a busy machine.
func isolate(t testing.TB, o *server.Options) {
	o.Host = proctest.Loopback()
	o.Port = server.RANDOM_PORT
	o.HTTPPort = 0
	o.StoreDir = cmp.Or(o.StoreDir, t.TempDir())
	o.NoSigs = true
	o.NoLog = o.LogFile == ""
	o.AuthTimeout = proctest.Timeout.Seconds()
	o.TLSTimeout = proctest.Timeout.Seconds()
	o.WriteDeadline = proctest.Timeout
}

func start(t testing.TB, o *server.Options) *Server {
	t.Helper()
	s := &Server{Options: o, t: t}
	require.NoError(t, s.run())
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	o.Port = s.NATS().Addr().(*net.TCPAddr).Port //nolint:errcheck // the server listens on TCP
	return s
}

func (s *Server) run() error {
	started, err := embedded.StartWithOptions(s.t.Context(), s.Options.Clone(), logger(s.t))
	if err != nil {
		return err
	}
	s.Server = started
	return nil
}

// Restart stops the server if it is running, and starts it again.
func (s *Server) Restart() {
	s.t.Helper()
	require.NoError(s.t, s.Close())
	var err error
	proctest.Until(s.t, "the NATS server starts", func() bool { // the port may need a moment to be free again
		err = s.run()
		return err == nil
	}, func() string { return err.Error() })
}

// Reload replaces the text that was passed to [StartWithConfig], without a restart.
func (s *Server) Reload(text string) {
	s.t.Helper()
	writeConfig(s.t, s.Options.ConfigFile, s.Options.StoreDir, text)
	require.NoError(s.t, s.NATS().Reload())
}

func writeConfig(t testing.TB, file, storeDir, text string) {
	t.Helper()
	const format = "server_name: one\nlisten: \"%s:-1\"\njetstream {store_dir: %q, max_mem: 64MB, max_file: 1GB}\n%s"
	require.NoError(t, os.WriteFile(file, fmt.Appendf(nil, format, proctest.Loopback(), storeDir, text), 0o600))
}

func logger(t testing.TB) *slog.Logger {
	if os.Getenv("NATS_LOG") == "" {
		return nil
	}
	return slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug}))
}
