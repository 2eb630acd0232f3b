package daemon

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/prometheus/exporter-toolkit/web/kingpinflag"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

// serveFlags are the flags of the serve command. The demo builds its daemon from them too, so that
// the defaults are defined in one place.
type serveFlags struct {
	settings  *cli.SettingFlags
	logs      *cli.LogFlags
	broker    *cli.NATSFlags
	partition *cli.PartitionFlags

	create         *bool
	replicas       *string
	maxBytes       func() int64
	tick           *time.Duration
	embedded       *bool
	address        *string
	enableReceiver *bool
	receiver       *receiver
	storage        *string
	keyFile        *string
	mismatch       *string
	lifecycle      *bool
	reloadHosts    *[]string
	grafana        **url.URL
	debug          *string
	web            *toolkit.FlagConfig
}

func addServeFlags(c cli.FlagSet) *serveFlags {
	f := &serveFlags{settings: cli.AddSettingFlags(c), logs: cli.AddLogFlags(c, "info"), broker: cli.AddNATSFlags(c)}
	f.settings.AddRuntimeFlags(c, f.logs)
	f.partition = cli.AddPartitionFlags(c)
	f.create = c.Flag("nats.create-stream", "If the stream is missing, create it with the recommended settings.").Bool()
	f.replicas = c.Flag("nats.create-replicas", "Replicas of a stream created by --nats.create-stream: 1 to 5, or auto, which means 3 in a "+
		"cluster of three or more servers and 1 otherwise.").Default("auto").Enum("auto", "1", "2", "3", "4", "5")
	f.maxBytes = cli.AddMaxBytesFlag(c)
	f.tick = c.Flag("nats.tick", "How often to store a heartbeat in the stream, such as 1m. It only tells the time, so that chats close and "+
		"days end on time when no events arrive. 0s stores none.").Default("0s").Duration()
	f.embedded = c.Flag("nats.embedded", "Run a NATS server with JetStream in this process instead of connecting to one.").Bool()
	f.address = c.Flag("nats.embedded.address", "Address of the embedded NATS server, host:port. It has no TLS and no login.").
		Default("127.0.0.1:4222").String()
	f.enableReceiver, f.receiver = addReceiveFlags(c)
	f.storage = c.Flag("storage.path", "Directory for checkpoints, the users' key and the embedded server's streams.").Default("data").String()
	f.keyFile = c.Flag("users.key-file", "File with the key of the users' pseudonyms, 32 hexadecimal digits. Without it, the exporter "+
		"creates a key in the storage.").String()
	f.mismatch = c.Flag("on-stream-mismatch", "What to do when the stream is not the checkpoint's, or lost its last messages. "+
		"resume: keep totals and go on after the last message that both have; if there is none, halt. halt: stop counting and wait. "+
		"rebase: as resume, but if there is none, keep totals and count the stream from its first message. reset: the same, but discard the "+
		"state before.").
		Default(string(config.Resume)).Enum(config.Policies()...)
	f.lifecycle = c.Flag("web.enable-lifecycle", "Allow POST and PUT on /-/reload, which reads --config.file again, as SIGHUP does.").Bool()
	f.reloadHosts = c.Flag("web.reload-host", "Host name with dots under which to allow /-/reload; repeatable. IP addresses and names "+
		"without dots are always allowed.").Strings()
	f.grafana = c.Flag("web.grafana-url", "Address of the Grafana that has the dashboards, such as https://grafana.example.com. The "+
		"exporter's first page links to them.").
		PlaceHolder("URL").URL()
	f.debug = c.Flag("debug.listen-address", "Loopback address, host:port, on which to serve Go's profiles at /debug/pprof/ and the last "+
		"rejected events at /debug/rejects. Empty serves none.").String()
	f.web = kingpinflag.AddFlags(c, ":9850")
	return f
}

// ServeCommand registers the serve command, which consumes the event stream and serves the metrics.
func ServeCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("serve", "Follow the stream and serve /metrics. This is the default command.").Default()
	flags := addServeFlags(cmd)
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		d, err := flags.newDaemon(std)
		if err != nil {
			return 2, err
		}
		return 0, d.run(ctx)
	}
}

// newDaemon builds a daemon from the flags. An error means that the flags or the configuration are
// invalid.
func (f *serveFlags) newDaemon(std cli.Stdio) (*daemon, error) {
	source, err := f.broker.SourceOptions()
	if err != nil {
		return nil, err
	}
	*f.web.WebListenAddresses = cli.SplitList(*f.web.WebListenAddresses)
	if err := checkListeners(*f.web.WebListenAddresses, *f.address, *f.debug); err != nil {
		return nil, err
	}
	if *f.tick != 0 && *f.tick < time.Second {
		return nil, fmt.Errorf("--nats.tick=%s must be at least 1s, or 0s for no heartbeats", *f.tick)
	}
	if g := *f.grafana; g != nil && (g.Host == "" || g.User != nil || g.Scheme != "http" && g.Scheme != "https") {
		return nil, errors.New("--web.grafana-url must begin with http:// or https:// and a host, and name no user: the landing page shows it")
	}
	// Remember the subject that bots publish to, because the next line replaces source.Subjects
	// with the partition's subjects.
	published := source.Subjects[0]
	part, mappings, err := f.partition.Apply(&source)
	if err != nil {
		return nil, err
	}
	log := f.logs.NewLogger(std.Err)
	read := func() (config.Config, error) {
		cfg, err := f.settings.Config(log.WarnConfig)
		cfg.OnMismatch, cfg.Partition = config.Policy(*f.mismatch), part
		return cfg, err
	}
	cfg, err := read()
	if err != nil {
		return nil, err
	}
	log.ApplyConfig(cfg)
	f.settings.WarnIfTZIgnored(cfg, log.WarnConfig)
	d := &daemon{
		cfg: cfg, reload: read, log: log, storagePath: *f.storage, keyFile: *f.keyFile,
		nats: f.broker.ConnectionConfig("bot-exporter", log.Logger), source: source, tick: *f.tick,
		webOptions: web.Options{ReloadHosts: *f.reloadHosts, Grafana: *f.grafana},
		httpReload: *f.lifecycle, webFlags: f.web, debugAddress: *f.debug,
	}
	if *f.create || *f.embedded {
		n, _ := strconv.Atoi(*f.replicas) // "auto" yields 0, which selects the replica count by cluster size.
		d.source.Create = &jetstream.StreamSettings{Name: source.Stream, Subjects: source.Subjects, Replicas: n, MaxBytes: f.maxBytes()}
	}
	if *f.embedded {
		d.embedded = embeddedConfig(*f.storage, *f.address, log.Logger)
		d.embedded.Mappings = mappings
		// Let the exporter recreate a stream that the embedded server has lost, because no other
		// process would. This requires an --on-stream-mismatch policy that allows continuing on a
		// new stream.
		d.source.Recreate = cfg.OnMismatch == config.Rebase || cfg.OnMismatch == config.Reset
	}
	if *f.enableReceiver {
		if !*f.embedded {
			return nil, errors.New("--receive needs --nats.embedded; with a NATS server of your own, run bot-exporter receive beside this process")
		}
		if d.subjectPrefix, err = subjectPrefix(published); err != nil {
			return nil, err
		}
		if err := f.receiver.listen(); err != nil {
			return nil, err
		}
		d.receiver, d.webOptions.Warnings = f.receiver, f.receiver.warnings
	}
	return d, nil
}

// checkListeners validates the listen addresses, so that a typo is reported before anything starts.
func checkListeners(webAddresses []string, embedded, debug string) error {
	err := cli.CheckAddress("nats.embedded.address", embedded)
	for _, address := range webAddresses {
		if !strings.HasPrefix(address, "vsock://") {
			err = errors.Join(err, cli.CheckAddress("web.listen-address", address))
		}
	}
	if debug != "" {
		err = errors.Join(err, cli.CheckAddress("debug.listen-address", debug))
	}
	return err
}
