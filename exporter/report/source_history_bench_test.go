package report

import (
	"fmt"
	"io"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

const benchChatsPerDay = 30_000

var benchStart = time.Date(2024, 12, 25, 0, 0, 0, 0, time.UTC)

func benchSimulator(bots int) *simulate.Simulator {
	cfg := simulate.Config{Seed: 1, Start: benchStart, ChatsPerHour: benchChatsPerDay / 24, Users: 1_000_000}
	for i := range bots {
		cfg.Bots = append(cfg.Bots, simulate.Bot{Name: fmt.Sprint("bot", i), Role: simulate.Role(i % 2)})
	}
	return simulate.New(cfg)
}

// forEachSize runs a benchmark with the same traffic spread over few and many series.
func forEachSize(b *testing.B, run func(*testing.B, *simulate.Simulator)) {
	for _, bots := range []int{2, 40} {
		b.Run(fmt.Sprint("bots=", bots), func(b *testing.B) { run(b, benchSimulator(bots)) })
	}
}

// BenchmarkHistoryReport renders all formats, as /report does, from ten weeks of history, which take minutes to simulate.
func BenchmarkHistoryReport(b *testing.B) { forEachSize(b, benchmarkHistoryReport) }

func benchmarkHistoryReport(b *testing.B, sim *simulate.Simulator) {
	cfg, now := collectors.Defaults(), time.Date(2025, 3, 3, 15, 7, 0, 0, time.UTC)
	set := collectors.New(cfg)
	recorder, size := history.NewRecorder(set, time.UTC), 0
	h := &HistorySource{Settings: cfg.Session}
	store := func(files []history.File) {
		for _, f := range files {
			data, err := f.Read()
			require.NoError(b, err)
			h.Files, size = append(h.Files, history.InMemory(f.Label, data)), size+len(data)
			recorder.Stored(f.Label)
		}
	}
	for day := benchStart; day.Before(now); day = day.AddDate(0, 0, 1) {
		for at, e := range sim.Until(day) {
			set.Apply(at.UnixNano(), e, nil)
		}
		store(recorder.Finished())
	}
	store(recorder.Unstored(now.UnixNano()))
	series := metric.Samples(set.Families())
	set, recorder, sim = nil, nil, nil //nolint:wastedassign // the state must not slow down the garbage collector
	for _, c := range []struct{ name, from, to string }{
		{"today", "today", ""}, {"week", "", ""}, {"month", "now-1M/M", "now-1M/M"},
	} {
		b.Run(c.name, func(b *testing.B) {
			o := Options{Period: periodOf(b, c.from, c.to, now)}.Charted()
			runtime.GC()
			start := watchdog.CPUTime()
			for b.Loop() {
				r := mustMake(b, h, o)
				require.NoError(b, r.HTML(io.Discard))
				require.NoError(b, r.CSV(io.Discard))
				require.NoError(b, r.JSON(io.Discard))
			}
			b.ReportMetric((watchdog.CPUTime()-start).Seconds()/float64(b.N), "cpu-s/op")
			b.ReportMetric(float64(size)/float64(len(h.Files))*365/1e6, "MB/year")
			b.ReportMetric(float64(series), "series")
		})
	}
}

// BenchmarkRecording decodes and counts the same days with and without a history, in turns.
func BenchmarkRecording(b *testing.B) { forEachSize(b, benchmarkRecording) }

func benchmarkRecording(b *testing.B, sim *simulate.Simulator) {
	plain, followed := collectors.New(collectors.Defaults()), collectors.New(collectors.Defaults())
	recorder := history.NewRecorder(followed, time.UTC)
	reportAddedCPU(b, sim, plain, followed, func() {
		for _, f := range recorder.Finished() {
			_, _ = f.Read()
			recorder.Stored(f.Label)
		}
	})
}

// BenchmarkBaselines reports how much the baselines add to the series, and to the CPU time for decoding and counting.
func BenchmarkBaselines(b *testing.B) {
	plain, learning := collectors.New(collectors.Defaults()), collectors.New(collectors.Defaults())
	plain.StopBaselines()
	reportAddedCPU(b, benchSimulator(2), plain, learning, func() {})
	b.ReportMetric(100*(float64(metric.Samples(learning.Families()))/float64(plain.Samples())-1), "%series-added")
}

// reportAddedCPU lets two Sets take turns at counting the same events, one day for each iteration.
func reportAddedCPU(b *testing.B, sim *simulate.Simulator, plain, other *collectors.Set, afterBatch func()) {
	b.Helper()
	events := config.Defaults().Events
	decoder := event.NewDecoder(events)
	var spent [2]time.Duration
	until := benchStart
	for b.Loop() {
		for hour := range 24 {
			until = until.Add(time.Hour)
			var times []int64
			var messages [][]byte
			for at, e := range sim.Until(until) {
				times, messages = append(times, at.UnixNano()), append(messages, e.AppendJSON(nil, events.TypePrefix))
			}
			for turn := range 2 {
				which := (turn + hour) % 2
				set, start := []*collectors.Set{plain, other}[which], watchdog.CPUTime()
				var e event.Event
				for i, message := range messages {
					if decoder.Decode(nil, message, &e) == nil {
						set.Apply(times[i], &e, nil)
					}
				}
				afterBatch()
				spent[which] += watchdog.CPUTime() - start
			}
		}
	}
	b.ReportMetric((spent[1]-spent[0]).Seconds()/float64(b.N), "added-cpu-s/day")
	b.ReportMetric(100*(spent[1].Seconds()/spent[0].Seconds()-1), "%added")
}
