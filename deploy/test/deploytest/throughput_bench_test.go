package deploytest

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// BenchmarkSpeed measures the throughput in deploy/docs/reference/capacity.md. An exporter without a checkpoint reads
// a million events from a NATS server that shares its cores. The CPU time per event does not depend
// on the number of cores.
func BenchmarkSpeed(b *testing.B) {
	const events = 1_000_000
	url, nc := unsyncedBroker(b)
	used := watchdog.CPUTime()
	require.Zero(b, simulated(b, url, "--rate=1000000000", "--events="+strconv.Itoa(events)).ExitCode())
	storing := watchdog.CPUTime() - used
	// Wait for the server's deduplication window to expire. Until then, the server needs 1.3 to 1.8
	// times as much CPU and slows the exporter down.
	time.Sleep(5 * time.Second)

	b.ResetTimer()
	used = watchdog.CPUTime()
	exporters := 0.0
	for b.Loop() {
		p := exporterOf(b, url)
		var page string
		p.Until("all events are counted", func() bool {
			// Whole scrapes at this rate would add much to the CPU time.
			_, page = p.Get("/metrics?name[]=bot_exporter_applied_sequence&name[]=process_cpu_seconds_total")
			return sample(page, "bot_exporter_applied_sequence") == events
		})
		exporters += sample(page, "process_cpu_seconds_total")
		p.Kill() // exclude the shutdown from the measurement
	}
	all := float64(b.N) * events
	b.ReportMetric(all/b.Elapsed().Seconds(), "events/s")
	b.ReportMetric(storing.Seconds()/events*1e6, "µs-server/stored")
	b.ReportMetric(exporters/all*1e6, "µs-exporter/event")
	b.ReportMetric((watchdog.CPUTime()-used).Seconds()/all*1e6, "µs-server/read")

	js, err := nc.JetStream()
	require.NoError(b, err)
	info, err := js.StreamInfo("BOT_EVENTS")
	require.NoError(b, err)
	b.ReportMetric(float64(info.State.Bytes)/events, "B-stream/event")
}

// BenchmarkFreshness measures the delay between publishing an event and seeing it in a scrape,
// under a load of 20,000 events per second.
func BenchmarkFreshness(b *testing.B) {
	url, nc := unsyncedBroker(b)
	js, err := nc.JetStream()
	require.NoError(b, err)
	p := exporterOf(b, url)
	p.Ready()
	simulated(b, url, "--rate=20000")
	p.Until("events come", func() bool {
		_, page := p.Get("/metrics")
		return sample(page, "bot_exporter_applied_sequence") > 20_000
	})
	var took []float64
	for b.Loop() {
		start := time.Now()
		ack, err := js.Publish("bot.events.shop.web", []byte("{}")) // an invalid event is enough, because it also advances the applied sequence
		require.NoError(b, err)
		p.Until("the event shows", func() bool {
			asked := time.Since(start)
			_, page := p.Get("/metrics")
			if sample(page, "bot_exporter_applied_sequence") < float64(ack.Sequence) {
				return false
			}
			took = append(took, asked.Seconds()*1000)
			return true
		})
	}
	slices.Sort(took)
	b.ReportMetric(took[len(took)/2], "ms-median")
	b.ReportMetric(took[len(took)*99/100], "ms-99%")
}

// unsyncedBroker starts an embedded NATS server that does not sync writes and has a one-second
// deduplication window.
func unsyncedBroker(t testing.TB) (url string, nc *nats.Conn) {
	t.Helper()
	s := natstest.Embedded(t)
	nc, err := nats.Connect(s.URL())
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	_, err = jetstream.EnsureStream(t.Context(), nc, jetstream.StreamSettings{
		Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}, DuplicateWindow: time.Second,
	})
	require.NoError(t, err)
	return s.URL(), nc
}

func simulated(t testing.TB, url string, flags ...string) *proctest.Process {
	t.Helper()
	return proctest.Start(t, exec.Command(proctest.Program(t), append([]string{"simulate", "--nats.url=" + url}, flags...)...))
}

func exporterOf(t testing.TB, url string) *proctest.Server {
	t.Helper()
	return proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "--nats.url="+url,
		"--storage.path="+filepath.Join(t.TempDir(), "data"), "--web.listen-address=127.0.0.1:0")))
}

// sample returns the value of a series in a scrape response.
func sample(page, series string) float64 {
	_, rest, _ := strings.Cut(page, "\n"+series+" ")
	text, _, _ := strings.Cut(rest, "\n")
	v, _ := strconv.ParseFloat(text, 64)
	return v
}
