package causes

import (
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/badmodel"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// The figures include NATS only if it is embedded.
func BenchmarkSearch(b *testing.B) {
	for _, chats := range []int{1000, 20_000} {
		for _, setup := range []string{"plain", "mapping", "embedded"} {
			b.Run(fmt.Sprint(chats, "/", setup), func(b *testing.B) {
				bots := &badmodel.Bots{Count: 1, ChatsPerDay: chats, OwnJSON: setup == "mapping"}
				url := natsWithWeek(b, bots, 3*time.Hour, setup != "embedded")
				start := watchdog.CPUTime()
				cfg, _ := startEngine(b, bots, url)
				counting := watchdog.CPUTime() - start

				stop := watchMemory(b)
				start = watchdog.CPUTime()
				for b.Loop() {
					f := New(cfg)
					f.readIncidents()
					f.searchAllDue(b.Context())
					require.Equal(b, foundInBothChannels, scrape(b, f))
				}
				searching := (watchdog.CPUTime() - start).Seconds() / float64(b.N)
				b.ReportMetric(searching, "cpu-s/op")
				b.ReportMetric(searching/counting.Seconds(), "x-counting-the-week")
				stop()
			})
		}
	}
}

// The figures include NATS.
func BenchmarkAllKPIsOfABot(b *testing.B) {
	bots := &badmodel.Bots{Count: 1, ChatsPerDay: 5000, OwnJSON: true}
	cfg, _ := startEngine(b, bots, natsWithWeek(b, bots, 3*time.Hour, false))
	f := New(cfg)
	batch := withOtherKPIs(f)
	cost := func(batch []incident.Incident) float64 {
		start := watchdog.CPUTime()
		searched, _, err := f.search(b.Context(), batch)
		require.NoError(b, err)
		require.Equal(b, batch, searched)
		return (watchdog.CPUTime() - start).Seconds()
	}
	for b.Loop() {
		var separate float64
		for i := range batch {
			separate += cost(batch[i : i+1])
		}
		b.ReportMetric(cost(batch)/separate, "x-separate-passes")
	}
}

// The searches are real, but the benchmark skips the rests between them. The CPU time includes NATS.
func BenchmarkHourWithHundredIncidents(b *testing.B) {
	bots := &badmodel.Bots{Count: 50, ChatsPerDay: 400}
	cfg, _ := startEngine(b, bots, natsWithWeek(b, bots, 12*time.Hour, false))
	for b.Loop() {
		f := New(cfg)
		f.readIncidents()
		require.GreaterOrEqual(b, len(f.queue.ordered), 100)
		start := watchdog.CPUTime()
		for at := noon; at.Before(noon.Add(time.Hour)); {
			batch := f.queue.next(at)
			if batch == nil {
				f.readIncidents()
				at = at.Add(pollInterval)
				continue
			}
			began := time.Now()
			searched, found, err := f.search(b.Context(), batch)
			require.NoError(b, err)
			end := at.Add(time.Since(began))
			f.queue.finish(searched, found, at, end)
			at = end
		}
		named := 0.0
		for _, e := range f.queue.answered() {
			if e.cause.Name == badmodel.Cause {
				named++
			}
		}
		b.ReportMetric((watchdog.CPUTime() - start).Hours(), "cores")
		b.ReportMetric(named, "named")
	}
}

// watchMemory reports how much more memory the process has held at its peak, once stop is called.
func watchMemory(b *testing.B) (stop func()) {
	held := func() float64 {
		samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
		metrics.Read(samples)
		return float64(samples[0].Value.Uint64()-samples[1].Value.Uint64()) / 1e6
	}
	debug.FreeOSMemory()
	debug.FreeOSMemory() // The second collection empties the pools.
	before := held()
	result := make(chan float64)
	go func() {
		for peak := before; ; peak = max(peak, held()) {
			select {
			case result <- peak - before:
				return
			case <-time.After(10 * time.Millisecond):
			}
		}
	}()
	return func() { b.ReportMetric(<-result, "extra-MB") }
}
