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
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// daemon is the exporter process that the serve and demo commands run.
type daemon struct {
	cfg           config.Config
	reload        func() (config.Config, error) // rereads the configuration; nil disables reloading
	log           cli.Logger
	storagePath   string
	keyFile       string                       // file with the pseudonymization key; if empty, the key is kept in the storage path
	embedded      *embedded.Config             // NATS server to start; nil when using an external server
	onBroker      func(*embedded.Server) error // called when the embedded server is up, before the stream is read; may be nil
	nats          jetstream.Config
	source        jetstream.Options
	tick          time.Duration // interval between heartbeat messages (--nats.tick); 0 disables them
	quietTick     time.Duration // without --nats.tick, how long the stream must be quiet before a tick; 0 disables these ticks
	maxAge        time.Duration // value of --nats.create-max-age; 0 if the flag is not set
	limits        []streamLimit // the limits on the stream that flags have set
	receiver      *receiver     // HTTP receiver that publishes to the embedded server; may be nil
	subjectPrefix string        // prefix of the subjects that the receiver publishes to
	webOptions    web.Options
	report        reportFlags
	httpReload    bool // whether /-/reload is enabled
	webFlags      *toolkit.FlagConfig
	listener      net.Listener // listener for the web server; if nil, webFlags gives the addresses
	debugAddress  string       // address of the pprof server; empty disables it
	noServerHint  sync.Once    // logs the hint about a missing NATS server only once
}

// combinedHealth wraps the engine so that the process is healthy only if the embedded NATS server
// is healthy too.
type combinedHealth struct {
	web.Engine
	broker interface{ Healthy() bool }
}

func (h combinedHealth) Healthy() bool { return h.Engine.Healthy() && h.broker.Healthy() }

// run starts all components and blocks until ctx is canceled or a component fails. The components
// that process events stop first, and the connections and the store are closed last.
func (d *daemon) run(ctx context.Context) (err error) {
	if d.receiver != nil {
		defer d.receiver.close()
	}
	log := d.log.Logger
	log.Info("starting bot-exporter", "version", version.Info(), "build", version.BuildContext())
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	failed := &jetstream.LastError{} // fatal error of a background component
	fail := func(err error) {
		failed.Set(err)
		stop()
	}
	hangups := make(chan os.Signal, 1) // The buffer holds a SIGHUP that arrives before the engine exists.
	if d.reload != nil {
		signal.Notify(hangups, syscall.SIGHUP) // By default, SIGHUP would terminate the process.
		defer signal.Stop(hangups)
	}
	var currentEngine atomic.Pointer[engine.Engine] // nil until the engine has been created
	if d.debugAddress != "" {
		end, err := serveProfiles(d.debugAddress, log, &currentEngine)
		if err != nil {
			return err
		}
		defer end()
	}

	// Open the checkpoint store and restore the newest intact checkpoint. An incompatible
	// checkpoint stops the process before it connects to NATS. The damaged slice collects the
	// reasons for skipping checkpoints, which the engine counts in its metrics once it exists.
	var damaged []string
	store, err := storage.Open(storage.Config{
		Dir: cli.CheckpointDir(d.storagePath),
		Rejected: func(e *storage.DamageError) {
			log.Error("skipping damaged checkpoint", "path", e.Path, "reason", string(e.Reason))
			damaged = append(damaged, string(e.Reason))
		},
		Warn: func(err error) { log.Warn("failed to clean up checkpoints", "err", err) },
	})
	if err != nil {
		return addOwnershipHint(err, d.storagePath, os.Getuid())
	}
	defer cli.JoinError(&err, store.Close)
	if err := d.loadKey(); err != nil {
		return err
	}
	eng, err := engine.New(d.cfg, store, log)
	if err != nil {
		return addOwnershipHint(err, d.storagePath, os.Getuid())
	}
	currentEngine.Store(eng)
	for _, reason := range damaged {
		eng.CheckpointRejected(reason)
	}

	// Start the embedded server, if any, and connect to the stream.
	var broker *embedded.Server
	if d.embedded != nil {
		d.embedded.MaxEventSize = d.cfg.Events.MaxSize
		if broker, err = embedded.Start(ctx, *d.embedded); err != nil {
			return cli.IgnoreCanceled(ctx, err)
		}
		defer cli.JoinError(&err, broker.Close)
		d.nats.Embedded = broker
		url := d.nats.Embedded.URL()
		log.Info("started NATS server", "url", url)
		eng.Registry().MustRegister(storageCollector{broker.Usage})
		d.webOptions.Storage = func() *web.StorageProblem { return storageProblem(broker.Usage(), d.source.Stream) }
		if d.onBroker != nil {
			if err := d.onBroker(broker); err != nil {
				return cli.IgnoreCanceled(ctx, err)
			}
		}
	}
	d.source.Failed = &jetstream.LastError{}
	d.nats.Observer = jetstream.Observer{
		Connected:    func(string) { eng.SetConnected(true) },
		Disconnected: func(error) { eng.SetConnected(false) },
		Failed:       func(err error) { d.source.Failed.Set(d.addNoServerHint(err)) },
		// The NATS client never reconnects once it has closed the connection, so exit and let the
		// service manager restart the process.
		Closed: func(err error) { fail(fmt.Errorf("the NATS connection was closed permanently: %w", err)) },
	}
	nc, err := jetstream.Connect(ctx, d.nats)
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer nc.Close()
	d.source.Logger = log
	d.source.Report = d.reportFunc(eng)
	d.source.MaxEventSize = d.cfg.Events.MaxSize
	d.source.StaleConsumer = store.Consumer()
	d.source.OnCreateConsumer = func(name string) {
		if err := store.SaveConsumer(name); err != nil {
			log.Warn("failed to save the consumer name; if the exporter is killed, its NATS consumer will remain until it expires", "err", err)
		}
	}
	source, err := jetstream.NewSource(nc, d.source)
	if err != nil {
		return err
	}

	// Start the web server and the background tasks.
	clientConfig := d.nats
	if clientConfig.Embedded != nil {
		clientConfig = jetstream.Config{URLs: []string{clientConfig.Embedded.URL()}}
	}
	d.webOptions.ConnectionFlags = cli.ConnectionFlags(cli.WithAbsolutePaths(clientConfig), d.source)
	reporter, fill := d.newReporter(eng, store)
	d.webOptions.Report = reporter
	reload := func() (needsRestart string, err error) {
		if reporter != nil {
			defer reporter.Reset()
		}
		return eng.Reload(d.reload, d.log.ApplyConfig)
	}
	d.webOptions.Log = log
	d.webOptions.Windows = d.cfg.KPIs.Session.Windows
	d.webOptions.ReportFlags = cli.StoragePathFlag(d.storagePath)
	if d.httpReload {
		d.webOptions.Reload = reload
	}
	combined := combinedHealth{eng, broker}
	server := web.NewServer(web.Handler(combined, d.webOptions), log)
	listening := make(chan struct{}) // closed once the web server accepts connections
	markListening := sync.OnceFunc(func() { close(listening) })
	server.BaseContext = func(net.Listener) context.Context {
		markListening()
		return context.Background()
	}
	var background sync.WaitGroup
	background.Go(func() {
		listen := func() error { return toolkit.ListenAndServe(server, d.webFlags, log) }
		if d.listener != nil {
			listen = func() error { return toolkit.Serve(d.listener, server, d.webFlags, log) }
		}
		if err := listen(); !errors.Is(err, http.ErrServerClosed) {
			if errors.Is(err, syscall.EADDRINUSE) {
				err = fmt.Errorf("%w; check whether bot-exporter is already running, or choose another address with --web.listen-address", err)
			}
			fail(fmt.Errorf("web server failed: %w", err))
		}
	})
	if broker != nil {
		// The first attempt precedes the receiver, whose events would not be in the checkpoint.
		limits := d.newLimitChanger(nc, broker)
		saved := eng.Position()
		limits.apply(ctx, saved)
		background.Go(func() { limits.retry(ctx, eng, saved) })
		background.Go(func() { d.logStorageProblems(ctx, broker.Usage) })
	} else {
		background.Go(func() { d.warnAboutIgnoredLimits(ctx, nc) })
	}
	if d.receiver != nil {
		if err := source.Ensure(ctx, eng.Position()); err != nil {
			log.Warn("failed to create stream; will retry", "err", err) // The engine will try again to create it.
		}
		background.Go(func() {
			if err := d.runReceiver(ctx, eng); err != nil {
				fail(fmt.Errorf("event receiver failed: %w", err))
			}
		})
	}
	background.Go(func() { notifySystemd(ctx, listening, combined, log) })
	background.Go(func() { relaxGC(ctx, func() bool { return eng.Status().CaughtUp }) })
	background.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-hangups:
				_, _ = reload() // reload logs its own error.
			}
		}
	})
	if reporter != nil {
		background.Go(func() {
			<-ctx.Done()
			reporter.Close()
		})
	}
	seedBaselines := func() {
		eng.SeedBaselines(ctx, func() ([]history.File, error) { return storage.ListHistory(cli.CheckpointDir(d.storagePath)) })
	}
	if fill != nil && fill.pending.Load() {
		background.Go(func() { fill.run(ctx, seedBaselines) })
	} else {
		seedBaselines()
	}
	d.warnAboutSharedTickSubject()
	background.Go(func() { d.publishTicks(ctx, source, eng) })

	// Run the engine until ctx is canceled. Log limiting is turned off before the engine stops, so
	// that no shutdown message is dropped.
	d.log.Limiter.On()
	engineCtx, end := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		d.log.Limiter.Off()
		end()
	})
	err = eng.Run(engineCtx, source)
	stop()
	shutdownCtx, done := context.WithTimeout(context.Background(), cli.ShutdownTimeout)
	defer done()
	if server.Shutdown(shutdownCtx) != nil {
		_ = server.Close() // Abort scrapes that are still running.
	}
	background.Wait()
	return errors.Join(failed.Get(), err)
}

// runReceiver accepts events over HTTP until ctx is canceled. It uses its own NATS connections, so
// that publishing does not delay the engine's requests.
func (d *daemon) runReceiver(ctx context.Context, eng *engine.Engine) error {
	log := d.log.With("component", "receive")
	nc, err := jetstream.Connect(ctx, jetstream.Config{Embedded: d.nats.Embedded, Name: "bot-exporter receive", Logger: log})
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer nc.Close()
	c := receiverConfig(d.cfg, d.source, d.subjectPrefix, log)
	c.Metrics = eng.Registry()
	c.Chats.Conn, err = jetstream.Connect(ctx, jetstream.Config{Embedded: d.nats.Embedded, Name: "bot-exporter receive, chats"})
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer c.Chats.Conn.Close()
	return d.receiver.serve(ctx, nc, c)
}

// addNoServerHint adds advice on starting a NATS server if err means that none is running at the
// default URL. It also logs the advice once.
func (d *daemon) addNoServerHint(err error) error {
	noServer := errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, nats.ErrNoServers)
	if noServer && slices.Equal(d.nats.URLs, []string{cli.DefaultServer}) {
		d.noServerHint.Do(func() {
			d.log.Warn("no NATS server is reachable at the default URL; start a server, set --nats.url, or use --nats.embedded to run a " +
				"built-in server")
		})
		return fmt.Errorf("%w; set --nats.url to your NATS server, or use --nats.embedded to run a built-in server", err)
	}
	return err
}

func (d *daemon) loadKey() (err error) {
	k := &d.cfg.KPIs.Session.Key
	if d.keyFile != "" {
		*k, d.cfg.KeyID, err = storage.LoadKey(d.keyFile)
	} else {
		*k, d.cfg.KeyID, err = storage.LoadOrCreateKey(cli.CheckpointDir(d.storagePath))
		err = addOwnershipHint(err, d.storagePath, os.Getuid())
	}
	return err
}

// reportFunc returns the callback for the periodic inspection of the stream. The callback passes
// the results to the engine: advice on the stream's settings, the replication lag and the NATS
// server's clock offset.
func (d *daemon) reportFunc(eng *engine.Engine) func(jetstream.Report) {
	return func(r jetstream.Report) {
		eng.SetAdvice(slices.DeleteFunc(r.Advice, d.isNeedlessAdvice))
		eng.SetOriginLag(r.OriginLag)
		if r.HasClockOffset {
			eng.SetBrokerClockOffset(r.ClockOffset)
		}
	}
}

// isNeedlessAdvice reports whether advice on the stream does not apply because the server is embedded.
func (d *daemon) isNeedlessAdvice(a stream.Advice) bool {
	if d.embedded == nil {
		return false
	}
	switch a.Setting {
	case "num_replicas":
		return true // It is a single server by design, and syncs every message to disk.
	case "max_age":
		return d.maxAge > 0 // The user may choose a short retention, because no events arrive while the exporter is down.
	}
	return false
}

// embeddedConfig configures a NATS server that keeps its streams under the storage path dir.
func embeddedConfig(dir, address string, log *slog.Logger) *embedded.Config {
	return &embedded.Config{Address: address, StoreDir: filepath.Join(dir, "nats"), Logger: log.With("component", "nats")}
}

// serveProfiles starts the debug server, which serves pprof profiles and the most recently rejected
// events. The returned function stops it. The server does not stop with a context, so that profiles
// are also available during startup and shutdown.
func serveProfiles(address string, log *slog.Logger, eng *atomic.Pointer[engine.Engine]) (end func(), err error) {
	listener, err := web.ListenLoopback(address)
	if err != nil {
		return nil, fmt.Errorf("--debug.listen-address: %w; use a free loopback address, such as 127.0.0.1:6060", err)
	}
	server := web.NewDebugServer(log, func() []engine.Rejected {
		if e := eng.Load(); e != nil {
			return e.Rejects()
		}
		return []engine.Rejected{}
	})
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			log.Error("debug server failed", "err", err)
		}
	}()
	log.Info("started debug server", "address", listener.Addr().String())
	return func() {
		_ = server.Close()
		<-done
	}, nil
}
