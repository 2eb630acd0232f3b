// Package embedded runs a NATS server with JetStream inside the process, so that the exporter can
// work without an external broker.
//
// An acknowledged message must survive crashes and full disks, with no administrator to repair the
// server. The package therefore syncs every write, locks the storage directory, repairs metadata
// after a crash, and restarts the server if it has stopped storing messages.
package embedded

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Config configures an in-process NATS server.
type Config struct {
	Address      string       // host:port; port 0 picks a free port. There is no TLS or authentication, so use a loopback address
	StoreDir     string       // directory for the streams; only one server can use it at a time
	NoSync       bool         // acknowledge messages before they are on disk; many times faster, but data can be lost
	MaxEventSize int          // maximum event size in bytes
	Logger       *slog.Logger // nil disables logging

	Mappings map[string]string // maps published subjects to stored subjects; may be nil

	space diskSpace // disk space at the last server start, from which the storage limit is derived
}

// Server is an in-process NATS server with JetStream. Acknowledged messages are on disk unless
// Config.NoSync is set.
type Server struct {
	lock storage.Lock // NATS does not lock its directory, and two servers would corrupt the streams
	dir  string
	log  *slog.Logger
	stop sync.Once

	mu     sync.Mutex
	server *server.Server // replaced on every restart

	restarting     sync.Mutex
	config         *Config     // for restarts
	restartFailed  atomic.Bool // whether the last restart failed
	stopSupervisor context.CancelFunc
	supervisor     sync.WaitGroup
}

const maxMemory = 64 << 20 // limit for in-memory streams and consumers; the exporter's consumer holds no messages

// Start starts a server and waits until it is ready. The wait grows with the amount of data that
// the server has to recover.
func Start(ctx context.Context, c Config) (*Server, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if c.StoreDir == "" {
		return nil, errors.New("missing storage directory for the embedded NATS server")
	}
	opts, err := c.options()
	if err != nil {
		return nil, err
	}
	e, err := StartWithOptions(ctx, opts, c.Logger)
	if err != nil {
		return nil, err
	}
	if err := e.allowSmallerStream(ctx, c); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	if err := createReserve(c.StoreDir); err != nil {
		e.log.Warn("failed to reserve disk space; the stream's limits cannot be changed while the disk is full", "err", err)
	}
	if err := e.allowBatches(ctx); err != nil {
		e.log.Warn("failed to enable atomic batches on the embedded NATS server; storing events will be slower", "err", err)
	}
	c.Address = strings.TrimPrefix(e.URL(), "nats://") // keep the port across restarts, even if it was picked at random
	supervisorCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	e.stopSupervisor = cancel
	e.config = &c
	e.supervisor.Go(func() { e.supervise(supervisorCtx, e.config) })
	return e, nil
}

// allowBatches enables atomic batch publishing (allow_atomic) on streams that earlier versions
// created without it. It skips mirrors and streams with asynchronous persistence. It also skips
// streams with a republish setting, because the destination stream would drop messages that were
// published in a batch.
func (e *Server) allowBatches(ctx context.Context) error {
	nc, err := nats.Connect("", nats.InProcessServer(e))
	if err != nil {
		return err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return err
	}
	streams := js.ListStreams(ctx)
	for info := range streams.Info() {
		c := info.Config
		if c.AllowAtomicPublish || c.Mirror != nil || c.RePublish != nil || c.PersistMode == jetstream.AsyncPersistMode {
			continue
		}
		c.AllowAtomicPublish = true
		if _, updateErr := js.UpdateStream(ctx, c); updateErr != nil {
			err = errors.Join(err, fmt.Errorf("set allow_atomic on stream %s: %w", c.Name, updateErr))
		}
	}
	return errors.Join(err, streams.Err())
}

func (c *Config) options() (*server.Options, error) {
	host, port, err := net.SplitHostPort(c.Address)
	if err != nil {
		return nil, fmt.Errorf("invalid address for the embedded NATS server: %w", err)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("invalid port %q for the embedded NATS server: expected a number from 0 to 65535", port)
	}
	if err := storage.OS.MkdirAll(c.StoreDir); err != nil {
		return nil, err
	}
	c.space = measureSpace(c.StoreDir)
	opts := &server.Options{
		ServerName:             stream.SyncingServerName,
		Host:                   host,
		Port:                   int(n),
		NoSigs:                 true, // the daemon handles signals
		NoLog:                  true, // a logger is installed later, in Server.run
		MaxPayload:             min(max(stream.MaxMsgSize(c.MaxEventSize), server.MAX_PAYLOAD_SIZE), server.MAX_PENDING_SIZE),
		DisableJetStreamBanner: true,
		JetStream:              true,
		StoreDir:               c.StoreDir,
		JetStreamMaxMemory:     maxMemory,
		JetStreamMaxStore:      c.space.limit(),
		SyncAlways:             !c.NoSync, // otherwise a power failure loses up to two minutes of acknowledged messages
	}
	if c.NoSync {
		opts.ServerName += "-no-sync"
	}
	if n == 0 {
		opts.Port = server.RANDOM_PORT
	}
	if len(c.Mappings) > 0 {
		account := server.NewAccount(server.DEFAULT_GLOBAL_ACCOUNT)
		for from, to := range c.Mappings {
			if err := account.AddMapping(from, to); err != nil {
				return nil, fmt.Errorf("invalid subject mapping from %s to %s: %w", from, to, err)
			}
		}
		opts.Accounts = []*server.Account{account}
	}
	return opts, nil
}

// StartWithOptions starts a server with raw NATS options and without automatic restarts. Tests use
// it to build clusters.
func StartWithOptions(ctx context.Context, opts *server.Options, log *slog.Logger) (*Server, error) {
	if err := storage.OS.MkdirAll(opts.StoreDir); err != nil {
		return nil, err
	}
	lock, err := storage.OS.Lock(filepath.Join(opts.StoreDir, "lock"))
	if err != nil {
		return nil, err
	}
	e := &Server{lock: lock, dir: opts.StoreDir, log: log}
	if log == nil {
		e.log = slog.New(slog.DiscardHandler)
	}
	if err := e.run(ctx, opts); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

// run starts a NATS server and shuts it down again if it does not become ready.
func (e *Server) run(ctx context.Context, opts *server.Options) error {
	s, err := server.NewServer(opts)
	if err != nil {
		return fmt.Errorf("failed to start embedded NATS server: %w", err)
	}
	adapter := &serverLog{log: e.log}
	s.SetLogger(adapter, false, false)
	s.Start()
	for ready := false; err == nil && !ready; {
		ready = s.ReadyForConnections(100 * time.Millisecond)
		err = adapter.fatalError()
		if err == nil && !ready {
			err = ctx.Err()
		}
	}
	if err != nil {
		shutdown(s)
		if strings.Contains(err.Error(), syscall.EADDRINUSE.Error()) { // the server reports this error only as text
			err = fmt.Errorf("%w; check whether bot-exporter or a NATS server is already running, or choose another port with "+
				"--nats.embedded.address", err)
		}
		return fmt.Errorf("failed to start embedded NATS server: %w", err)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.server = s
	return nil
}

func shutdown(s *server.Server) {
	s.Shutdown()
	s.WaitForShutdown()
}

// InProcessConn implements nats.InProcessConnProvider. It connects to the current NATS server, so
// clients can reconnect after a restart.
func (e *Server) InProcessConn() (net.Conn, error) { return e.NATS().InProcessConn() }

// NATS returns the running server, which a restart replaces.
func (e *Server) NATS() *server.Server {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.server
}

// URL returns the address that clients connect to.
func (e *Server) URL() string { return e.NATS().ClientURL() }

// Close stops the server after it has written everything to disk. Clients of other processes are disconnected.
func (e *Server) Close() error {
	var err error
	e.stop.Do(func() {
		if e.stopSupervisor != nil {
			e.stopSupervisor()
		}
		e.supervisor.Wait()
		if s := e.NATS(); s != nil {
			shutdown(s)
		}
		err = e.lock.Close()
	})
	return err
}

// serverLog adapts the NATS server's log to slog, and logs notices at debug level. NATS expects
// Fatalf to exit the process. Instead, the adapter records the first fatal error so that run can
// return it.
type serverLog struct {
	log   *slog.Logger
	fatal atomic.Pointer[error]
}

func (l *serverLog) Noticef(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }
func (l *serverLog) Warnf(format string, v ...any)   { l.log.Warn(fmt.Sprintf(format, v...)) }
func (l *serverLog) Errorf(format string, v ...any) {
	l.log.Error(redactPayload(fmt.Sprintf(format, v...)))
}
func (l *serverLog) Debugf(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }
func (l *serverLog) Tracef(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }

// redactPayload removes the text that the server quotes from an unparsable message, because it may
// contain a user's chat message.
func redactPayload(text string) string {
	for _, marker := range []string{"proto=", "Parse Error:"} {
		if i := strings.Index(text, marker); i >= 0 {
			return text[:i+len(marker)] + "..."
		}
	}
	return text
}

func (l *serverLog) Fatalf(format string, v ...any) {
	err := fmt.Errorf(format, v...)
	l.fatal.CompareAndSwap(nil, &err)
	l.log.Error(err.Error())
}

func (l *serverLog) fatalError() error {
	if err := l.fatal.Load(); err != nil {
		return *err
	}
	return nil
}
