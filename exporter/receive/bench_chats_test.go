package receive

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// BenchmarkChats measures what it costs to count chats from traces. Each case starts its own NATS
// server, exporter and receivers as separate processes, and ends when the exporter has counted
// every turn. The cases have fixed sizes, so run them with -benchtime 1x. The environment variable
// NATS_SERVER holds the path of nats-server, and the optional COLLECTOR holds the path of the
// OpenTelemetry Collector.
func BenchmarkChats(b *testing.B) {
	for _, c := range []struct {
		name      string
		chats     bool
		receivers int
	}{
		{"CPU without chats", false, 1},
		{"CPU with one receiver", true, 1},
		{"CPU with three receivers", true, 3},
	} {
		b.Run(c.name, func(b *testing.B) { benchSpanCPU(b, receivetest.SpanLoad{Chats: c.chats, Turns: 10}, c.receivers) })
	}
	b.Run("memory after 117000 traces with 3000 turns", func(b *testing.B) {
		benchMemory(b, receivetest.SpanLoad{Chats: true, Turns: 1, PlainTraces: 38}, 3000)
	})
	b.Run("memory after 95000 turns", func(b *testing.B) { benchMemory(b, receivetest.SpanLoad{Chats: true, Turns: 10}, 9500) })
	b.Run("capacity of one reader", benchReader)
}

// cpuRequests is the number of requests over which CPU time is averaged.
const cpuRequests = 2000

// benchSpanCPU reports the CPU time of an installation. If COLLECTOR is set, it also compares that
// time with the CPU time that the Collector needs for the same requests.
func benchSpanCPU(b *testing.B, load receivetest.SpanLoad, receivers int) {
	in := startInstallation(b, receivers)
	took := cpuDuring(b, func() { in.count(load, cpuRequests) }, append([]*proctest.Server{in.nats, in.exporter}, in.receivers...)...)
	var all float64
	for _, micros := range took {
		all += micros
	}
	inReceivers, turns := all-took[0]-took[1], float64(cpuRequests*load.Turns)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(took[0]/turns, "nats-µs/turn")
	b.ReportMetric(took[1]/turns, "exporter-µs/turn")
	b.ReportMetric(inReceivers/turns, "receivers-µs/turn")
	b.ReportMetric(in.streamBytes("BOT_EVENTS")/turns, "event-stream-B/turn")
	if load.Chats {
		b.ReportMetric(in.streamBytes("BOT_EVENTS_SPANS")/turns, "span-stream-B/turn")
	}

	path := os.Getenv("COLLECTOR")
	if path == "" {
		return
	}
	collector := startCollector(b, path)
	baseline := cpuDuring(b, func() { benchPost(b, cpuRequests, "/v1/traces", load.Request, collector.Address) }, collector)[0]
	b.ReportMetric(inReceivers/baseline, "receivers/collector")
	b.ReportMetric(all/baseline, "all/collector")
	b.ReportMetric(baseline/turns, "collector-µs/turn")
}

// benchMemory reports the peak resident memory of one receiver, and how much of it each turn added.
func benchMemory(b *testing.B, load receivetest.SpanLoad, requests int) {
	in := startInstallation(b, 1)
	idle := peakMemory(b, in.receivers[0].Pid())
	in.count(load, requests)
	peak := peakMemory(b, in.receivers[0].Pid())
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(peak/1e6, "receiver-MB")
	b.ReportMetric(in.streamBytes("BOT_EVENTS_SPANS")/1e6, "span-stream-MB")
	if load.PlainTraces == 0 {
		b.ReportMetric((peak-idle)/float64(requests*load.Turns), "receiver-B/turn")
	}
}

// benchReader measures how many turns the reader of the span stream processes per second of CPU
// time. It writes to the span stream directly, as other receivers would, so that the measured
// receiver only reads.
func benchReader(b *testing.B) {
	in, load := startInstallation(b, 1), receivetest.SpanLoad{Chats: true, Turns: 10}
	in.count(load, 1) // creates the span stream
	took := cpuDuring(b, func() {
		for n := 2; n <= 1+cpuRequests; n++ {
			var spans []*span.Span
			require.NoError(b, span.Read(bytes.NewReader(load.Request(n)), false, func(s *span.Span) error {
				spans = append(spans, s)
				return nil
			}))
			_, err := in.js.Publish(b.Context(), "bot.events_spans.spans", span.Pack(spans))
			require.NoError(b, err)
		}
		in.await(load, 1+cpuRequests)
	}, in.receivers[0])[0]
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(cpuRequests*load.Turns)/took*1e6, "turns/CPU-s")
}

// installation is a NATS server that does not sync its writes, an exporter and some receivers.
type installation struct {
	b              *testing.B
	js             jetstream.JetStream
	nats, exporter *proctest.Server
	receivers      []*proctest.Server
}

func startInstallation(b *testing.B, receivers int) *installation {
	server := natstest.StartProcess(b)
	in := &installation{b: b, nats: &proctest.Server{Process: server.Process}}
	url := server.URL()
	start := func(args ...string) *proctest.Server {
		args = append(args, "--nats.url="+url)
		s := proctest.Listening(proctest.Start(b, exec.Command(proctest.Program(b), args...)))
		s.Ready()
		return s
	}
	in.exporter = start("serve", "--nats.create-stream", "--storage.path="+b.TempDir(), "--web.listen-address=127.0.0.1:0")
	for range receivers {
		in.receivers = append(in.receivers, start("receive", "--receive.listen-address=127.0.0.1:0"))
	}
	nc, err := nats.Connect(url)
	require.NoError(b, err)
	b.Cleanup(nc.Close)
	in.js, err = jetstream.New(nc)
	require.NoError(b, err)
	return in
}

// count spreads requests over the receivers and waits until the exporter has counted them.
func (in *installation) count(load receivetest.SpanLoad, requests int) {
	var addresses []string
	for _, r := range in.receivers {
		addresses = append(addresses, r.Address)
	}
	benchPost(in.b, requests, "/v1/traces", load.Request, addresses...)
	in.await(load, requests)
}

// await waits until the exporter has counted exactly the turns of the given number of requests.
func (in *installation) await(load receivetest.SpanLoad, requests int) {
	turns := float64(requests * load.Turns)
	want := map[string]float64{"bot_llm_calls_total": receivetest.CallsPerTurn * turns}
	if load.Chats {
		want["bot_messages_total"] = 2 * turns
	}
	slowly := time.NewTicker(time.Second) // frequent scrapes would add to the exporter's CPU time
	defer slowly.Stop()
	for name, total := range want {
		counted := in.exporter.Value(name)
		for counted < total { // the timeout starts again after any progress
			before := counted
			in.exporter.Until(fmt.Sprintf("%s rises from %.0f to %.0f", name, counted, total), func() bool {
				<-slowly.C
				counted = in.exporter.Value(name)
				return counted > before
			})
		}
		require.Equal(in.b, total, counted, name)
	}
}

func (in *installation) streamBytes(name string) float64 {
	s, err := in.js.Stream(in.b.Context(), name)
	require.NoError(in.b, err)
	return float64(s.CachedInfo().State.Bytes)
}

// peakMemory returns the highest resident memory that a process has had, in bytes.
func peakMemory(b *testing.B, pid int) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	require.NoError(b, err)
	kibibytes, err := strconv.ParseFloat(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)[1]), 64)
	require.NoError(b, err)
	return kibibytes * 1024
}
