package daemon

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"iter"
	"net"
	"os"
	"syscall"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"golang.org/x/sync/errgroup"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// DemoCommand registers the demo command, which runs NATS, the exporter and simulated traffic in
// one process.
func DemoCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("demo", "Run the exporter with simulated traffic.\n\n"+
		"The demo runs a NATS server, the exporter and two simulated bots (for a shop and a bank) in one process. It starts with "+
		"three months of simulated history, and then continues with live traffic. Last week had a bad release and an outage of an "+
		"LLM provider, and one segment of the shop's users often needs a human agent. An incident that began a few hours ago is still open. "+
		"The demo prints the address of the report and the commands that investigate these problems. "+
		"All data is deleted when the demo stops.")
	settings := cli.AddSettingFlags(cmd)
	logs := cli.AddLogFlags(cmd, "warn")
	seed := cmd.Flag("seed", "Random seed for the simulated traffic.").Default("1").Uint64()
	speed := cmd.Flag("speed", "Volume of live traffic as a multiple of --chats-per-hour, from 0.1 to 10. Live traffic does not "+
		"vary with the time of day.").Default("10").Float64()
	chats := cmd.Flag("chats-per-hour", fmt.Sprintf("Average number of chats that start per hour. The simulated history has at most %d "+
		"chats per hour, so a higher value only increases the live traffic.", demoChatsPerHour)).
		Default("40").Float64()
	address := cmd.Flag("web.listen-address", "Address (host:port) on which to serve the report, /metrics and the status page. If the "+
		"port is in use, the demo picks a free port.").Default(localWebAddress).String()
	broker := cmd.Flag("nats.embedded.address", "Address (host:port) of the embedded NATS server. If the port is in use, the demo "+
		"picks a free port.").
		Default("127.0.0.1:4222").String()
	receiver := cmd.Flag("receive.listen-address", "Loopback address (host:port) on which to accept events over HTTP. If the port is "+
		"in use, the demo picks a free port.").Default(defaultReceiveAddress).String()
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		if err := errors.Join(cli.CheckPositive("chats-per-hour", *chats), cli.CheckAddress("web.listen-address", *address),
			cli.CheckAddress("nats.embedded.address", *broker),
			cli.CheckAddress("receive.listen-address", *receiver)); err != nil {
			return 2, err
		}
		if !(*speed >= 0.1 && *speed <= 10) { // The negated form also rejects NaN.
			return 2, fmt.Errorf("--speed=%g must be between 0.1 and 10", *speed)
		}
		dir, err := os.MkdirTemp("", "bot-exporter-demo-")
		if err != nil {
			return 1, err
		}
		defer os.RemoveAll(dir)
		serve := kingpin.New("demo", "")
		flags := addServeFlags(serve)
		if _, err := serve.Parse([]string{
			"--config.file=" + *settings.File, "--time.zone=" + *settings.Values["time.zone"], "--log.level=" + *logs.Level,
			"--log.format=" + *logs.Format,
			"--storage.path=" + dir, "--nats.embedded", "--nats.embedded.address=" + freeAddress(*broker), "--nats.create-replicas=1",
			"--receive", "--receive.listen-address=" + freeAddress(*receiver),
		}); err != nil {
			return 2, err
		}
		d, err := flags.newDaemon(std)
		if err != nil {
			return 2, err
		}
		d.reload = nil           // The printed commands must count with the same settings as the exporter.
		d.embedded.NoSync = true // The demo's data need not survive a crash.
		if d.listener, err = net.Listen("tcp", freeAddress(*address)); err != nil {
			return 1, fmt.Errorf("--web.listen-address: %w", err)
		}
		defer d.listener.Close()
		d.report.chatDownloads = true
		d.report.demoToken = demoToken(rand.Text())
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		var live errgroup.Group
		d.onBroker = func(broker *embedded.Server) error {
			story := newDemoStory(time.Now().In(d.cfg.KPIs.Session.Location))
			sim := story.simulator(*seed, *chats)
			if err := d.storeHistory(ctx, broker, story.history(sim, *chats)); err != nil {
				return err
			}
			sim.SetSteadyRate(*chats * *speed)
			d.onReady = func() { d.printDemoGuide(std.Out, story, broker.URL(), settings) }
			live.Go(func() error {
				err := d.publishTraffic(ctx, broker.URL(), sim)
				cancel(err)
				return err
			})
			return nil
		}
		if console.IsTerminal(std.Err) {
			fmt.Fprintln(std.Err, "Simulating and counting three months of chats...")
		}
		err = d.run(ctx)
		cancel(nil)
		return 0, errors.Join(err, live.Wait())
	}
}

// storeHistory creates the stream with the simulated events up to the end of the story's history.
// The events get their simulated stored times, as if the stream had existed all along.
func (d *daemon) storeHistory(ctx context.Context, broker *embedded.Server, history iter.Seq2[time.Time, *event.Event]) error {
	settings := *d.source.Create
	settings.MaxEventSize = d.cfg.Events.MaxSize
	settings.MaxAge = demoRetention
	return broker.Restore(ctx, settings.Config(), func(yield func(embedded.Message) bool) {
		var data []byte
		for at, e := range history {
			data = e.AppendJSON(data[:0], d.cfg.Events.TypePrefix)
			if !yield(embedded.Message{Subject: simulate.Subject(e.Bot, e.Channel), Stored: at, Data: data}) {
				return
			}
		}
	})
}

// publishTraffic publishes the live events through an ordinary client connection, as a real bot
// would.
func (d *daemon) publishTraffic(ctx context.Context, url string, sim *simulate.Simulator) error {
	nc, err := jetstream.Connect(ctx, jetstream.Config{URLs: []string{url}, Name: "bot-exporter demo"})
	if err != nil {
		return cli.IgnoreCanceled(ctx, err)
	}
	defer nc.Close()
	err = cli.PublishSimulated(ctx, sim, simulate.Pace{TypePrefix: d.cfg.Events.TypePrefix}, nc, d.source.Stream, d.log.Logger)
	if ctx.Err() != nil {
		return nil // During shutdown, the embedded server may stop before the publisher.
	}
	return err
}

// freeAddress returns the address unchanged unless it is in use. In that case, it replaces the port
// with 0, which selects any free port.
func freeAddress(address string) string {
	l, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		host, _, _ := net.SplitHostPort(address)
		return net.JoinHostPort(host, "0")
	}
	if err == nil {
		l.Close()
	}
	return address // The caller's Listen reports any other error.
}
