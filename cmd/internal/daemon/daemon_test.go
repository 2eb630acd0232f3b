package daemon

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// The serve flags configure several components, which must agree on the stream name and the
// subjects: the consumer, the creation of the stream, the embedded server's subject mappings and
// the HTTP receiver.
func TestFlagsBuildAConsistentDaemon(t *testing.T) {
	const mapped = "map[a.events.*.*.*:x.{{partition(4,1,2,3)}}.{{wildcard(1)}}.{{wildcard(2)}}.{{wildcard(3)}}]"
	for args, want := range map[string]string{
		"": "reads BOT_EVENTS [bot.events.>]",
		"--nats.create-stream --nats.create-replicas=5 --nats.create-max-bytes=1KB --on-stream-mismatch=halt": "reads BOT_EVENTS [bot.events.>], creates BOT_EVENTS [bot.events.>] with 5 replicas of 1024 bytes",
		"--nats.embedded --on-stream-mismatch=reset --receive":                                                "reads BOT_EVENTS [bot.events.>], creates BOT_EVENTS [bot.events.>] with 0 replicas of 0 bytes, again, serves 127.0.0.1:4222 from dir/nats map[], receives bot.events",
		"--nats.embedded --on-stream-mismatch=rebase --receive --partition=3/4 --nats.partition-prefix=x --nats.stream=S --nats.subjects=a.events.> --nats.embedded.address=127.0.0.2:1": "reads S_3 [x.3.>], " +
			"creates S_3 [x.3.>] with 0 replicas of 0 bytes, again, serves 127.0.0.2:1 from dir/nats " + mapped + ", receives a.events",
	} {
		t.Run(args, func(t *testing.T) {
			app := kingpin.New("", "")
			flags := addServeFlags(app)
			_, err := app.Parse(append(strings.Fields(args), "--storage.path=dir", "--receive.listen-address=127.0.0.1:0", "--web.listen-address=127.0.0.1:0, 127.0.0.1:0"))
			require.NoError(t, err)
			d, err := flags.newDaemon(console.Stdio{Err: t.Output()})
			require.NoError(t, err, args)
			text := fmt.Sprint("reads ", d.source.Stream, " ", d.source.Subjects)
			if c := d.source.Create; c != nil {
				text += fmt.Sprintf(", creates %s %s with %d replicas of %d bytes", c.Name, c.Subjects, c.Replicas, c.MaxBytes)
			}
			if d.source.Recreate {
				text += ", again"
			}
			if e := d.embedded; e != nil {
				text += fmt.Sprint(", serves ", e.Address, " from ", e.StoreDir, " ", e.Mappings)
			}
			if d.receiver != nil {
				text += ", receives " + d.subjectPrefix
				d.receiver.close()
			}
			require.Equal(t, want, text)
			again, err := d.reload()
			require.NoError(t, err)
			for _, cfg := range []config.Config{d.cfg, again} {
				require.Equal(t, *flags.mismatch, string(cfg.OnMismatch))
				require.Equal(t, strings.Contains(args, "--partition"), cfg.Partition.Enabled(), args)
			}
		})
	}
}

func TestHealthRequiresEngineAndEmbeddedServer(t *testing.T) {
	healthy, unhealthy := &fakeEngine{}, &fakeEngine{unhealthy: true}
	require.True(t, combinedHealth{healthy, healthy}.Healthy())
	require.False(t, combinedHealth{unhealthy, healthy}.Healthy())
	require.False(t, combinedHealth{healthy, unhealthy}.Healthy())
	require.True(t, combinedHealth{healthy, (*embedded.Server)(nil)}.Healthy(), "no embedded server")
}

// The results of inspecting the stream, such as advice on its settings, must reach the engine. The
// advice to add replicas must be dropped if NATS is embedded.
func TestStreamReportReachesTheEngine(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	require.NoError(t, err)
	defer store.Close()
	eng, err := engine.New(config.Defaults(), store, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	for _, embedded := range []*embedded.Config{nil, {}} {
		report := (&daemon{embedded: embedded}).reportFunc(eng)
		alone, short := stream.Advice{Setting: "num_replicas"}, stream.Advice{Setting: "max_age"}
		report(jetstream.Report{Advice: []stream.Advice{alone, short}, OriginLag: 7, ClockOffset: 3 * time.Second, HasClockOffset: true})
		report(jetstream.Report{Advice: []stream.Advice{alone, short}, OriginLag: 8, ClockOffset: time.Second})
		if embedded == nil {
			require.Equal(t, []stream.Advice{alone, short}, eng.Status().Advice)
		} else {
			require.Equal(t, []stream.Advice{short}, eng.Status().Advice)
		}
	}
	families, err := eng.Registry().Gather()
	require.NoError(t, err)
	values := map[string]float64{}
	for _, f := range families {
		values[f.GetName()] = f.GetMetric()[0].GetGauge().GetValue()
	}
	require.Equal(t, 3.0, values["bot_exporter_broker_clock_offset_seconds"], "a report without a clock reading must keep the last offset")
	require.Equal(t, 8.0, values["bot_exporter_stream_origin_lag_messages"])
}

// If no NATS server is running, the error must suggest --nats.embedded, but only if --nats.url has
// its default value.
func TestMissingNATSServerCausesAHint(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	failed := make(chan error, 1)
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{"nats://" + l.Addr().String()}, Observer: jetstream.Observer{Failed: func(err error) {
		select {
		case failed <- err:
		default:
		}
	}}})
	require.NoError(t, err)
	defer nc.Close()
	refused := <-failed
	var log strings.Builder
	d := daemon{nats: jetstream.Config{URLs: []string{cli.DefaultServer}}, log: cli.Logger{Logger: slog.New(slog.NewTextHandler(&log, nil))}}
	for range 2 {
		require.ErrorContains(t, d.addNoServerHint(refused), "use --nats.embedded to run a built-in server")
	}
	require.ErrorContains(t, d.addNoServerHint(syscall.ECONNREFUSED), "use --nats.embedded")
	require.Equal(t, 1, strings.Count(log.String(), "no NATS server is reachable"))
	require.Equal(t, context.Canceled, d.addNoServerHint(context.Canceled))
	d.nats.URLs = []string{"nats://127.0.0.1:4333"}
	require.Equal(t, refused, d.addNoServerHint(refused))
}

func TestOnlyAChosenRetentionOfTheEmbeddedServerIsNotQuestioned(t *testing.T) {
	for args, want := range map[string]bool{"--nats.embedded": false, "--nats.create-max-age=1h": false, "--nats.embedded --nats.create-max-age=1h": true} {
		d := parseDaemon(t, strings.Fields(args)...)
		assert.Equal(t, want, d.isNeedlessAdvice(stream.Advice{Setting: "max_age"}), args)
		assert.False(t, d.isNeedlessAdvice(stream.Advice{Setting: "storage"}), args)
	}
}

func TestSettingsReachTheRunningComponents(t *testing.T) {
	const settings = "events: {type_prefix: acme., max_bytes: 2000000}\nusers: {windows: [2d]}\n"
	file := testutil.TempFile(t, "file", settings)
	d := parseEmbedded(t, t.TempDir(), "--config.file="+file, "--nats.stream=EVENTS", "--nats.subjects=a.events.>", "--receive",
		"--receive.listen-address=127.0.0.1:0", "--debug.listen-address=127.0.0.1:0", "--web.enable-lifecycle", "--receive.chats=shop")
	receiverURL := "http://" + d.receiver.listeners[0].Addr().String() + "/"
	require.Equal(t, receiverURL, d.pageOptions.Receiver.String())
	require.Equal(t, "curl -s "+receiverURL+` -d '{"specversion":"1.0","id":"'$(head -c 12 /dev/urandom | base64)'","source":"/me","type":"acme.message.user",`+
		`"data":{"bot":"demo","channel":"web","chat":"c1","user":"me"}}'`, d.pageOptions.SendCommand)
	require.Empty(t, d.pageOptions.Warnings())
	require.Empty(t, d.pageOptions.SpanSummary())
	address, stop := d.start(t)
	natsURL := d.logged.find(t, `"started NATS server" url=(\S+)`)
	nc, js := connect(t, natsURL)
	debugAddress := d.logged.find(t, `"started debug server" address=(\S+)`)

	status, text := request(t, http.MethodPost, receiverURL, string(userMessage(1, time.Now(), "acme.")))
	require.Equal(t, http.StatusAccepted, status, text)
	_, err := js.Publish("a.events.broken", []byte("{"))
	require.NoError(t, err)
	var page string
	proctest.Until(t, "both messages are applied", func() bool {
		page = get(t, address+"/metrics")
		return proctest.Value(page, "bot_exporter_applied_sequence") >= 2
	}, d.logged.String)
	assert.Equal(t, 1.0, proctest.Value(page, "bot_messages_total"))
	assert.Equal(t, 1.0, proctest.Value(page, "bot_exporter_nats_connected"))
	assert.Positive(t, proctest.Value(page, "bot_exporter_embedded_storage_limit_bytes"))
	assert.Equal(t, 1.0, proctest.Value(page, "bot_exporter_receive_events_total"))
	assert.Regexp(t, `"seq\w*": ?2`, get(t, "http://"+debugAddress+"/debug/rejects"))
	assert.GreaterOrEqual(t, nc.MaxPayload(), int64(2_000_000))
	assert.GreaterOrEqual(t, streamInfo(t, js, "EVENTS").Config.MaxMsgSize, int32(2_000_000))

	postTurn(t, receiverURL)
	proctest.Until(t, "the status page describes the span stream", func() bool { return d.pageOptions.SpanSummary() != "" }, d.logged.String)
	assert.Positive(t, streamInfo(t, js, "EVENTS_SPANS").State.LastSeq)

	require.NoError(t, os.WriteFile(file, []byte(settings+"log: {level: debug}"), 0o600))
	status, text = request(t, http.MethodPost, address+"/-/reload", "")
	assert.Equal(t, http.StatusOK, status, text)
	assert.True(t, d.log.Enabled(t.Context(), slog.LevelDebug))

	for range 100 {
		d.log.Info("while running")
	}
	assert.Less(t, len(d.logged.lines("while running")), 100)
	stop()
	for range 100 {
		d.log.Info("after the stop")
	}
	assert.Len(t, d.logged.lines("after the stop"), 100)
	assert.Empty(t, d.logged.lines("level=ERROR"))
	assert.Empty(t, d.logged.lines(`msg="failed to save`))
	assert.Equal(t, []time.Duration{2 * oneDay}, d.pageOptions.Windows)
	assert.Equal(t, []string{"--nats.url=" + natsURL, "--nats.stream=EVENTS", "--nats.subjects='a.events.>'"}, d.pageOptions.ConnectionFlags)
	assert.NotNil(t, d.pageOptions.Storage)
	assert.Equal(t, d.pageOptions.Receiver, d.webOptions.Receiver)
	assert.Same(t, d.log.Logger, d.webOptions.Log)
	assert.Same(t, d.log.Logger, d.source.Logger)
	assert.NotNil(t, d.source.Report)
	assert.NotNil(t, d.source.Failed)
}

func TestRestartUsesTheKeyTheConsumerAndAnIntactCheckpoint(t *testing.T) {
	s := startStream(t, 1)
	dir := t.TempDir()
	args := s.flags("--storage.path="+dir, "--users.key-file="+testutil.TempFile(t, "file", "000102030405060708090a0b0c0d0e0f"))
	_, stop := parseDaemon(t, args...).start(t)
	consumer := <-s.js.ConsumerNames("EVENTS")
	stop()
	require.NoError(t, os.WriteFile(dir+"/checkpoints/checkpoint-00000000000000000099-00000000000000000001.snap", nil, 0o600))

	d := parseDaemon(t, args...)
	address, stop := d.start(t)
	assert.Equal(t, 1.0, proctest.Value(get(t, address+"/metrics"), "bot_exporter_checkpoint_rejected_total"))
	stop()
	assert.Len(t, d.logged.lines(`msg="skipping damaged checkpoint" path=`+dir), 1)
	assert.Equal(t, consumer, d.source.StaleConsumer)
	assert.Equal(t, [16]byte{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}, d.cfg.KPIs.Session.Key)
	assert.Nil(t, d.webOptions.Reload)
	assert.Nil(t, d.pageOptions.Storage)

	otherKey := parseDaemon(t, s.flags("--storage.path="+dir, "--web.listen-address=127.0.0.1:0")...)
	require.ErrorContains(t, otherKey.run(t.Context()), "pseudonymization key")
}

func TestConnectionEventsReachTheEngine(t *testing.T) {
	d := parseDaemon(t, startStream(t, 1).flags("--storage.path="+t.TempDir())...)
	d.listener = listenLocally(t)
	ended := make(chan error, 1)
	go func() { ended <- d.run(t.Context()) }()
	d.logged.find(t, "following stream")

	d.nats.Observer.Failed(io.ErrClosedPipe)
	assert.Equal(t, io.ErrClosedPipe, d.source.Failed.Get())
	d.nats.Observer.Disconnected(nil)
	assert.Zero(t, proctest.Value(get(t, "http://"+d.listener.Addr().String()+"/metrics"), "bot_exporter_nats_connected"))
	d.nats.Observer.Closed(io.EOF)
	require.EqualError(t, <-ended, "the NATS connection was closed permanently: EOF")
}
