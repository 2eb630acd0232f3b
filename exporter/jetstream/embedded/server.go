// Package embedded runs a NATS server with JetStream inside the process.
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

// Config configures a NATS server within the process.
type Config struct {
	Address  string       // host:port to listen on; port 0 picks a free one. Not encrypted and without users: keep it on loopback
	StoreDir string       // of the streams; one server at a time
	NoSync   bool         // acknowledge before a message is on disk: many times faster, for data that may be lost
	MaxEvent int          // bytes of the largest event
	Logger   *slog.Logger // nothing is logged when nil

	Mappings map[string]string // from the subjects that are published to those that are stored; may be nil

	room room // by which options has set the limit
}

// Server is a NATS server with JetStream within the process. What it acknowledged is on disk, unless NoSync is set.
type Server struct {
	lock storage.Lock // the server itself keeps no second one out, and two destroy the streams
	log  *slog.Logger
	stop sync.Once

	mu     sync.Mutex
	server *server.Server // mend replaces it

	failed  atomic.Bool // mend could not
	end     context.CancelFunc
	mending sync.WaitGroup
}

const embeddedMemory = 64 << 20 // for streams and consumers in memory: an exporter's consumer keeps nothing

// Start starts a server and waits until it is ready, which takes longer the more there is to recover.
func Start(ctx context.Context, c Config) (*Server, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if c.StoreDir == "" {
		return nil, errors.New("embedded NATS server needs a directory for its streams")
	}
	opts, err := c.options()
	if err != nil {
		return nil, err
	}
	e, err := StartWithOptions(ctx, opts, c.Logger)
	if err != nil {
		return nil, err
	}
	if err := e.allowBatches(ctx); err != nil {
		e.log.Warn("embedded NATS server stores events more slowly than it could", "err", err)
	}
	c.Address = strings.TrimPrefix(e.URL(), "nats://") // of port 0
	mending, end := context.WithCancel(context.WithoutCancel(ctx))
	e.end = end
	e.mending.Go(func() { e.mend(mending, c) })
	return e, nil
}

// allowBatches sets allow_atomic on streams that earlier versions created without it. It skips streams with republish, because their
// copies would lose batched messages.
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
	for stream := range streams.Info() {
		c := stream.Config
		if c.AllowAtomicPublish || c.Mirror != nil || c.RePublish != nil || c.PersistMode == jetstream.AsyncPersistMode {
			continue
		}
		c.AllowAtomicPublish = true
		if _, updateErr := js.UpdateStream(ctx, c); updateErr != nil {
			err = errors.Join(err, fmt.Errorf("set allow_atomic of stream %s: %w", c.Name, updateErr))
		}
	}
	return errors.Join(err, streams.Err())
}

func (c *Config) options() (*server.Options, error) {
	host, port, err := net.SplitHostPort(c.Address)
	if err != nil {
		return nil, fmt.Errorf("address of the embedded NATS server: %w", err)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("address of the embedded NATS server: port %q is not a number", port)
	}
	if err := storage.OS.MkdirAll(c.StoreDir); err != nil {
		return nil, err
	}
	c.room = roomIn(c.StoreDir)
	opts := &server.Options{
		ServerName:             "bot-exporter",
		Host:                   host,
		Port:                   int(n),
		NoSigs:                 true, // signals are the daemon's
		NoLog:                  true, // SetLogger below
		MaxPayload:             min(max(stream.MaxMsgSize(c.MaxEvent), server.MAX_PAYLOAD_SIZE), server.MAX_PENDING_SIZE),
		DisableJetStreamBanner: true,
		JetStream:              true,
		StoreDir:               c.StoreDir,
		JetStreamMaxMemory:     embeddedMemory,
		JetStreamMaxStore:      c.room.limit(),
		SyncAlways:             !c.NoSync, // else two minutes of acknowledged messages are lost with the power
	}
	if n == 0 {
		opts.Port = server.RANDOM_PORT
	}
	if len(c.Mappings) > 0 {
		account := server.NewAccount(server.DEFAULT_GLOBAL_ACCOUNT)
		for from, to := range c.Mappings {
			if err := account.AddMapping(from, to); err != nil {
				return nil, fmt.Errorf("map %s to %s: %w", from, to, err)
			}
		}
		opts.Accounts = []*server.Account{account}
	}
	return opts, nil
}

// StartWithOptions runs a server with the options. Tests use it for clusters.
func StartWithOptions(ctx context.Context, opts *server.Options, log *slog.Logger) (*Server, error) {
	if err := storage.OS.MkdirAll(opts.StoreDir); err != nil {
		return nil, err
	}
	lock, err := storage.OS.Lock(filepath.Join(opts.StoreDir, "lock"))
	if err != nil {
		return nil, err
	}
	e := &Server{lock: lock, log: log}
	if log == nil {
		e.log = slog.New(slog.DiscardHandler)
	}
	if err := e.run(ctx, opts); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

// run starts a server, and stops it again if it does not get ready.
func (e *Server) run(ctx context.Context, opts *server.Options) error {
	if err := finishStreams(opts.StoreDir); err != nil {
		return err
	}
	s, err := server.NewServer(opts)
	if err != nil {
		return fmt.Errorf("embedded NATS server: %w", err)
	}
	adapter := &serverLog{log: e.log}
	s.SetLogger(adapter, false, false)
	s.Start()
	for ready := false; err == nil && !ready; {
		ready = s.ReadyForConnections(100 * time.Millisecond)
		if err = adapter.fatalError(); err == nil && !ready {
			err = ctx.Err()
		}
	}
	if err != nil {
		shutdown(s)
		if strings.Contains(err.Error(), syscall.EADDRINUSE.Error()) { // the server gives only its text
			err = fmt.Errorf("%w; does bot-exporter or a NATS server run already? --nats.embedded.address takes another port", err)
		}
		return fmt.Errorf("embedded NATS server: %w", err)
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

// InProcessConn implements nats.InProcessConnProvider, also for connections that outlive the server.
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
		if e.end != nil {
			e.end()
		}
		e.mending.Wait()
		if s := e.NATS(); s != nil {
			shutdown(s)
		}
		err = e.lock.Close()
	})
	return err
}

// serverLog passes the server's log to slog, its notices at debug level. The server expects Fatalf to end the process; we
// keep the reason for whoever waits for the server.
type serverLog struct {
	log   *slog.Logger
	fatal atomic.Pointer[error]
}

func (l *serverLog) Noticef(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }
func (l *serverLog) Warnf(format string, v ...any)   { l.log.Warn(fmt.Sprintf(format, v...)) }
func (l *serverLog) Errorf(format string, v ...any) {
	l.log.Error(withoutContent(fmt.Sprintf(format, v...)))
}
func (l *serverLog) Debugf(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }
func (l *serverLog) Tracef(format string, v ...any) { l.log.Debug(fmt.Sprintf(format, v...)) }

// withoutContent cuts off what the server quotes of a message that it cannot parse: it may be what somebody said.
func withoutContent(text string) string {
	for _, before := range []string{"proto=", "Parse Error:"} {
		if i := strings.Index(text, before); i >= 0 {
			return text[:i+len(before)] + "..."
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
