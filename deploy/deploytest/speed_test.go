package deploytest

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// BenchmarkSpeed is where the speed in ../capacity.md comes from: an exporter without a checkpoint reads a million events
// from a NATS server, both on the same cores. The CPU times are what an event costs on any number of them.
func BenchmarkSpeed(b *testing.B) {
	const events = 1_000_000
	url, _ := unsyncedBroker(b)
	used := ownCPU()
	require.Zero(b, simulated(b, url, "--rate=1000000000", "--events="+strconv.Itoa(events)).Code())
	storing := ownCPU() - used
	// While the server remembers the ids of events, it needs 1.3 to 1.8 times the CPU time, and the exporter waits for it.
	time.Sleep(5 * time.Second)

	b.ResetTimer()
	used = ownCPU()
	exporters := 0.0
	for b.Loop() {
		p := exporterOf(b, url)
		var page string
		p.Until("all events are counted", func() bool {
			_, page = p.Get("/metrics")
			return sample(page, "bot_exporter_applied_sequence") == events
		})
		exporters += sample(page, "process_cpu_seconds_total")
		p.Kill() // an orderly stop is not measured
	}
	all := float64(b.N) * events
	b.ReportMetric(all/b.Elapsed().Seconds(), "events/s")
	b.ReportMetric(storing.Seconds()/events*1e6, "µs-server/stored")
	b.ReportMetric(exporters/all*1e6, "µs-exporter/event")
	b.ReportMetric((ownCPU()-used).Seconds()/all*1e6, "µs-server/read")
}

// BenchmarkFreshness is how long after its publication an event shows in a scrape, while 20,000 others come a second.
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
		ack, err := js.Publish("bot.events.shop.web", []byte("{}")) // is counted as rejected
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

// unsyncedBroker runs a NATS server within the test that does not wait for the disk, and forgets the ids of events after a
// second.
func unsyncedBroker(t testing.TB) (url string, nc *nats.Conn) {
	t.Helper()
	s, err := embedded.Start(t.Context(), embedded.Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Close()) })
	nc, err = nats.Connect(s.URL())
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

// sample returns the value of a series on a page.
func sample(page, series string) float64 {
	_, rest, _ := strings.Cut(page, "\n"+series+" ")
	text, _, _ := strings.Cut(rest, "\n")
	v, _ := strconv.ParseFloat(text, 64)
	return v
}

// ownCPU is the CPU time of this process, which is that of its NATS server.
func ownCPU() time.Duration {
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		panic(err)
	}
	return time.Duration(r.Utime.Nano() + r.Stime.Nano())
}
