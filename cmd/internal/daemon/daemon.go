package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/common/version"
	toolkit "github.com/prometheus/exporter-toolkit/web"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/receive"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// daemon is what serve and demo run.
type daemon struct {
	cfg      config.Config
	reload   func() (config.Config, error) // reads cfg again; nil never to reload
	log      cli.Logger
	storage  string
	keyFile  string               // key of the pseudonyms; in the storage when empty
	embedded *embedded.Config     // NATS server to start; nil for one that is there
	onBroker func(natsURL string) // called when the embedded server is up; may be nil
	nats     jetstream.Config
	source   jetstream.Options
	tick     time.Duration // between two ticks to store; none when 0
	receiver *receiver     // of events over HTTP, for the embedded server; nil for none
	below    string        // subject under which the receiver publishes
	pages    web.Options
	byHTTP   bool // pages may ask for a reload
	web      *toolkit.FlagConfig
	listener net.Listener // of the pages; nil to listen as web says
	debug    string       // address of Go's profiles; none when empty
	noServer sync.Once    // for the log
}

// process is the engine and the server beside it, of which each can need a restart.
type process struct {
	web.Engine
	broker interface{ Healthy() bool }
}

func (p process) Healthy() bool { return p.Engine.Healthy() && p.broker.Healthy() }

// run starts everything, from top to bottom, and returns when the context ends or a part fails. What was started first stops
// last.
func (d *daemon) run(ctx context.Context) (err error) {
	if d.receiver != nil {
		defer d.receiver.close()
	}
	log := d.log.Logger
	log.Info("starting bot-exporter", "version", version.Info(), "build", version.BuildContext())
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	failed := &jetstream.LastError{} // why a part cannot go on
	fail := func(err error) {
		failed.Set(err)
		stop()
	}
	hangups := make(chan os.Signal, 1) // one that comes before there is an engine waits for it
	if d.reload != nil {
		signal.Notify(hangups, syscall.SIGHUP) // which would end the process otherwise
		defer signal.Stop(hangups)
	}
	var counting atomic.Pointer[exporter.Engine] // once there is one
	if d.debug != "" {
		end, err := serveProfiles(d.debug, log, &counting)
		if err != nil {
			return err
		}
		defer end()
	}

	// The state, from the newest whole checkpoint. One that does not fit ends the process before it connects to anything.
	var damaged []string // reasons of files; there are no metrics yet to count them in
	store, err := storage.Open(storage.Config{
		Dir: cli.CheckpointDir(d.storage),
		Rejected: func(e *storage.DamageError) {
			log.Error("skipping damaged checkpoint", "path", e.Path, "reason", string(e.Reason))
			damaged = append(damaged, string(e.Reason))
		},
		Warn: func(err error) { log.Warn("cannot clean up checkpoints", "err", err) },
	})
	if err != nil {
		return refused(err, d.storage, os.Getuid())
	}
	defer cli.JoinError(&err, store.Close)
	if err := d.loadKey(); err != nil {
		return err
	}
	engine, err := exporter.New(d.cfg, store, log)
	if err != nil {
		return refused(err, d.storage, os.Getuid())
	}
	counting.Store(engine)
	for _, reason := range damaged {
		engine.CheckpointRejected(reason)
	}

	// The broker, and the stream in it.
	var broker *embedded.Server
	if d.embedded != nil {
		d.embedded.MaxEvent = d.cfg.Events.MaxSize
		if broker, err = embedded.Start(ctx, *d.embedded); err != nil {
			return cli.IgnoreCanceled(ctx, err)
		}
		defer cli.JoinError(&err, broker.Close)
		d.nats.Embedded = broker
		url := d.nats.Embedded.URL()
		log.Info("started NATS server", "url", url)
		if d.onBroker != nil {
			d.onBroker(url)
		}
	}
	d.source.Failed = &jetstream.LastError{}
	d.nats.Observer = jetstream.Observer{
		Connected:    func(string) { engine.Connected(true) },
		Disconnected: func(error) { engine.Connected(false) },
		Failed:       func(err error) { d.source.Failed.Set(d.withoutServer(err)) },
		Closed:       func(err error) { fail(fmt.Errorf("the NATS client gave up the connection: %w", err)) }, // a new process can connect again
	}
	nc, err := jetstream.Connect(ctx, d.nats)
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer nc.Close()
	d.source.Logger, d.source.Report, d.source.MaxEvent = log, d.report(engine), d.cfg.Events.MaxSize
	d.source.Leftover, d.source.Creating = store.Consumer(), func(name string) {
		if err := store.KeepConsumer(name); err != nil {
			log.Warn("cannot store name of consumer; after a kill NATS will keep the consumer for a while", "err", err)
		}
	}
	source, err := jetstream.NewSource(nc, d.source)
	if err != nil {
		return err
	}

	// The pages, and what else goes on beside the engine.
	reload := func() (later string, err error) { return engine.Reload(d.reload, d.log.ApplyConfig) }
	d.pages.Log, d.pages.Windows = log, d.cfg.KPIs.Session.Windows
	others := d.nats
	if others.Embedded != nil {
		others = jetstream.Config{URLs: []string{others.Embedded.URL()}}
	}
	d.pages.Reach = cli.ConnectionFlags(others, d.source)
	if d.byHTTP {
		d.pages.Reload = reload
	}
	whole := process{engine, broker}
	server := web.NewServer(web.Handler(whole, d.pages), log)
	open := make(chan struct{}) // closed once the server takes connections
	opened := sync.OnceFunc(func() { close(open) })
	server.BaseContext = func(net.Listener) context.Context {
		opened()
		return context.Background()
	}
	var beside sync.WaitGroup
	beside.Go(func() {
		listen := func() error { return toolkit.ListenAndServe(server, d.web, log) }
		if d.listener != nil {
			listen = func() error { return toolkit.Serve(d.listener, server, d.web, log) }
		}
		if err := listen(); !errors.Is(err, http.ErrServerClosed) {
			if errors.Is(err, syscall.EADDRINUSE) {
				err = fmt.Errorf("%w; does bot-exporter run already? --web.listen-address takes another address", err)
			}
			fail(fmt.Errorf("web server: %w", err))
		}
	})
	if d.receiver != nil {
		if err := source.Ensure(ctx, engine.Position()); err != nil {
			log.Warn("cannot create stream yet", "err", err) // the engine tries again
		}
		beside.Go(func() {
			if err := d.receive(ctx, engine); err != nil {
				fail(fmt.Errorf("receiver of events: %w", err))
			}
		})
	}
	beside.Go(func() { notifySystemd(ctx, open, whole, log) })
	beside.Go(func() { relaxGC(ctx, func() bool { return engine.Status().CaughtUp }) })
	beside.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-hangups:
				_, _ = reload() // it logs its error
			}
		}
	})
	if d.tick > 0 {
		beside.Go(func() { source.Tick(ctx, d.tick) })
	}

	// The engine, until the context ends. The log is whole again before the stop is logged.
	d.log.Limiter.On()
	running, end := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		d.log.Limiter.Off()
		end()
	})
	err = engine.Run(running, source)
	stop()
	patience, done := context.WithTimeout(context.Background(), cli.ShutdownTimeout)
	defer done()
	if server.Shutdown(patience) != nil {
		_ = server.Close() // cuts off slow scrapes
	}
	beside.Wait()
	return errors.Join(failed.Get(), err)
}

// receive takes events over HTTP until the context ends. On a connection of its own, they do not hold up the engine's requests.
func (d *daemon) receive(ctx context.Context, engine *exporter.Engine) error {
	log := d.log.With("component", "receive")
	nc, err := jetstream.Connect(ctx, jetstream.Config{Embedded: d.nats.Embedded, Name: "bot-exporter receive", Logger: log})
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer nc.Close()
	chats := receive.Chats{Events: d.source.Stream}
	if chats.Conn, err = jetstream.Connect(ctx, jetstream.Config{Embedded: d.nats.Embedded, Name: "bot-exporter receive, chats"}); err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer chats.Conn.Close()
	return d.receiver.serve(ctx, nc, receive.Config{Events: d.cfg.Events, Subject: d.below, Log: log, Metrics: engine.Registry(),
		Chats: chats})
}

// withoutServer adds to an error how to get a server, where somebody who starts has none.
func (d *daemon) withoutServer(err error) error {
	if (errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, nats.ErrNoServers)) && slices.Equal(d.nats.URLs, []string{cli.DefaultServer}) {
		d.noServer.Do(func() {
			d.log.Warn("there is no NATS server here: start one, or name yours by --nats.url, or have this process be one by --nats.embedded")
		})
		return fmt.Errorf("%w; --nats.embedded starts a server here, and --nats.url names another one", err)
	}
	return err
}

func (d *daemon) loadKey() (err error) {
	k := &d.cfg.KPIs.Session.Key
	if d.keyFile != "" {
		*k, d.cfg.KeyID, err = storage.LoadKey(d.keyFile)
	} else {
		*k, d.cfg.KeyID, err = storage.LoadOrCreateKey(cli.CheckpointDir(d.storage))
		err = refused(err, d.storage, os.Getuid())
	}
	return err
}

// report returns a function that passes the findings of each stream check to the engine.
func (d *daemon) report(engine *exporter.Engine) func(jetstream.Report) {
	return func(r jetstream.Report) {
		engine.Advise(slices.DeleteFunc(r.Advice, func(a stream.Advice) bool {
			return a.Setting == "num_replicas" && d.embedded != nil // the embedded server is one by design, and syncs every message
		}))
		engine.Origins(r.OriginLag)
		if r.Timed {
			engine.BrokerClock(r.Clock)
		}
	}
}

// embeddedIn configures a NATS server that keeps its streams in the storage.
func embeddedIn(dir, address string, log *slog.Logger) *embedded.Config {
	return &embedded.Config{Address: address, StoreDir: filepath.Join(dir, "nats"), Logger: log.With("component", "nats")}
}

// serveProfiles serves Go's profiles and the last rejected events until end is called, so also while the daemon starts and
// stops.
func serveProfiles(address string, log *slog.Logger, engine *atomic.Pointer[exporter.Engine]) (end func(), err error) {
	listener, err := web.ListenLoopback(address)
	if err != nil {
		return nil, fmt.Errorf("--debug.listen-address: %w", err)
	}
	server := web.NewDebugServer(log, func() []exporter.Rejected {
		if e := engine.Load(); e != nil {
			return e.Rejects()
		}
		return []exporter.Rejected{}
	})
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			log.Error("stopped serving profiles", "err", err)
		}
	}()
	log.Info("serving profiles", "address", listener.Addr().String())
	return func() {
		_ = server.Close()
		<-done
	}, nil
}
