package causes

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/badmodel"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	natstest.RunIfRequested()
	m.Run()
}

var streamSettings = jetstream.StreamSettings{Name: "EVENTS", Subjects: []string{"bot.events.>"}, MaxAge: 200 * time.Hour}

// natsWithWeek returns the URL of a server with a week of the bots, whose model has been bad for the given time.
func natsWithWeek(t testing.TB, bots *badmodel.Bots, bad time.Duration, ownProcess bool) string {
	t.Helper()
	c := embedded.Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true}
	server := natstest.EmbeddedWith(t, c)
	require.NoError(t, server.Restore(t.Context(), streamSettings.Config(), bots.Week(bad)))
	if !ownProcess {
		return server.URL()
	}
	require.NoError(t, server.Close())
	return proctest.Start(t, natstest.EmbeddedCommand(t, c)).Find(regexp.MustCompile(`(nats://\S+)\n`))
}

func startEngine(t testing.TB, bots *badmodel.Bots, url string) (Config, nats.JetStreamContext) {
	t.Helper()
	in := input.Events{
		Config: config.Defaults(), NATS: jetstream.Config{URLs: []string{url}},
		Stream: jetstream.Options{Stream: streamSettings.Name, Subjects: streamSettings.Subjects, MappingIsConfigured: bots.OwnJSON},
	}
	nc, err := jetstream.Connect(t.Context(), in.NATS)
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	if bots.OwnJSON {
		in.Config.Mapping, err = mapping.Parse(badmodel.Mapping)
		require.NoError(t, err)
	}
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, store.Close()) })
	log := slog.New(slog.DiscardHandler)
	eng, err := engine.New(in.Config, store, log)
	require.NoError(t, err)
	source, err := jetstream.NewSource(nc, in.Stream)
	require.NoError(t, err)
	inBackground(t, func(ctx context.Context) { assert.NoError(t, eng.Run(ctx, source)) })
	proctest.Until(t, "the engine is live", func() bool { return eng.Status().Phase == engine.PhaseLive }, nil)
	js, err := nc.JetStream(nats.MaxWait(proctest.Timeout))
	require.NoError(t, err)
	return Config{Engine: eng, Events: func() input.Events { return in }, Log: log}, js
}

func spoilEvents(change func(*input.Events)) func(*Finder) {
	return func(f *Finder) {
		in := f.cfg.Events()
		change(&in)
		f.cfg.Events = func() input.Events { return in }
	}
}

func inBackground(t testing.TB, run func(context.Context)) {
	var running sync.WaitGroup
	running.Go(func() { run(t.Context()) })
	t.Cleanup(running.Wait)
}

// scrape returns the label values of the series that are not 0.
func scrape(t testing.TB, f *Finder) (series []string) {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(f)
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, m := range family.GetMetric() {
			var values []string
			for _, l := range m.GetLabel() {
				values = append(values, l.GetValue())
			}
			if m.GetCounter().GetValue()+m.GetGauge().GetValue() > 0 {
				series = append(series, fmt.Sprint(values))
			}
		}
	}
	return series
}

var foundInBothChannels = []string{"[success]", `[shop model "small-2" app up handover]`, `[shop model "small-2" web up handover]`}

// The limit on messages is below the size of the stream, so events that inherit fields must not make the search read all of it.
func TestSearchNamesTheCauseFromASample(t *testing.T) {
	for _, ownJSON := range testutil.Sample(1, []bool{false, true}) {
		t.Run(fmt.Sprint("mapping=", ownJSON), func(t *testing.T) {
			bots := &badmodel.Bots{Count: 1, ChatsPerDay: 300, OwnJSON: ownJSON}
			cfg, _ := startEngine(t, bots, natsWithWeek(t, bots, 10*time.Hour, false))
			f := New(cfg)
			f.limits.sample = 10_000
			f.limits.messages = 15_000
			inBackground(t, f.Run)
			proctest.Until(t, "both incidents have an answer", func() bool { return len(scrape(t, f)) >= 3 }, nil)
			assert.Equal(t, foundInBothChannels, scrape(t, f))
			assert.Contains(t, f.Cause(handovers("shop", "web").Subject).Evidence, "100%")
		})
	}
}

// withOtherKPIs returns the open incident of a channel, together with an incident of every other KPI.
func withOtherKPIs(f *Finder) []incident.Incident {
	f.readIncidents()
	batch := []incident.Incident{f.queue.ordered[0].Incident}
	for _, b := range collectors.Baselines {
		if other := batch[0]; b.FindsCause && b.Name != other.KPI {
			other.KPI, other.Direction = b.Name, b.Direction(baseline.Worse)
			batch = append(batch, other)
		}
	}
	return batch
}

func TestOnePassAnswersAllKPIsAsSeparatePassesDo(t *testing.T) {
	bots := &badmodel.Bots{Count: 1, ChatsPerDay: 300}
	cfg, _ := startEngine(t, bots, natsWithWeek(t, bots, 10*time.Hour, false))
	f := New(cfg)
	batch := withOtherKPIs(f)
	batch[1].Since = batch[1].Since.AddDate(0, 0, -1)
	searched, together, err := f.search(t.Context(), batch)
	require.NoError(t, err)
	assert.Equal(t, batch, searched)
	assert.Equal(t, badmodel.Cause, together[batch[0].Subject].Name)
	for _, i := range batch {
		_, alone, err := f.search(t.Context(), []incident.Incident{i})
		require.NoError(t, err)
		assert.Equal(t, alone[i.Subject], together[i.Subject], i.KPI)
	}

	f.limits.sample = 10_000
	searched, _, err = f.search(t.Context(), batch)
	require.NoError(t, err)
	assert.Equal(t, slices.Delete(slices.Clone(batch), 1, 2), searched, "the sample does not suit an incident that began a day earlier")

	defer debug.SetMemoryLimit(debug.SetMemoryLimit(1 << 20))
	searched, _, _ = f.search(t.Context(), batch)
	assert.Equal(t, batch[:1], searched, "without enough memory, the KPIs are searched one by one")

	passes, events := 0, f.cfg.Events
	f.cfg.Events = func() input.Events {
		passes++
		return events()
	}
	_, _, _ = f.search(t.Context(), batch[:2])
	assert.Equal(t, 2, passes, "a KPI whose incident began a day earlier needs memory too, so the first KPI is tried alone")
}

func TestFailedSearchIsCountedWhileCountingGoesOn(t *testing.T) {
	bots := &badmodel.Bots{Count: 1, ChatsPerDay: 300}
	cfg, js := startEngine(t, bots, natsWithWeek(t, bots, 10*time.Hour, true)) // The server's caches would blur the heap.
	for name, c := range testutil.SampleMap(2, map[string]struct {
		result string
		spoil  func(*Finder)
	}{
		"slow":         {"time_limit", func(f *Finder) { f.limits.time = 0 }},
		"large stream": {"event_limit", func(f *Finder) { f.limits.messages = 1000 }},
		"large sample": {"event_limit", func(f *Finder) { f.limits.sample, f.limits.messages = 10_000, 1000 }},
		"large search": {"memory_limit", func(f *Finder) {
			f.limits.heap = 0
			debug.SetGCPercent(1)
			runtime.GC()
			runtime.GC() // empties the pools
		}},
		"full exporter":  {"memory_limit", func(*Finder) { debug.SetMemoryLimit(1 << 20) }},
		"missing stream": {"error", spoilEvents(func(in *input.Events) { in.Stream.Stream = "OTHER" })},
		"panic":          {"error", spoilEvents(func(in *input.Events) { in.Config.KPIs.Session.Location = nil })},
	}) {
		t.Run(name, func(t *testing.T) {
			defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
			defer debug.SetGCPercent(debug.SetGCPercent(100))
			f := New(cfg)
			f.readIncidents()
			c.spoil(f)
			f.searchAllDue(t.Context())
			assert.Equal(t, []string{"[" + c.result + "]"}, scrape(t, f))
		})
	}

	for _, m := range bots.Chat(time.Now(), true) {
		_, err := js.Publish(m.Subject, m.Data)
		require.NoError(t, err)
	}
	proctest.Until(t, "the engine has counted the chat", func() bool { return cfg.Engine.Status().Position.Seq == uint64(bots.Messages) }, nil)
	proctest.Until(t, "only the engine's consumer is left", func() bool {
		info, err := js.StreamInfo("EVENTS")
		return err == nil && info.State.Consumers == 1
	}, nil)
}

func TestEachDeclaredKPIHasAQuestion(t *testing.T) {
	var kpis []string
	for _, b := range collectors.Baselines {
		for _, direction := range collectors.Direction.Values {
			if alert := alertOf(incident.Subject{KPI: b.Name, Direction: direction}); alert != "" {
				_, err := why.Lookup(alert)
				require.NoError(t, err)
				kpis = append(kpis, b.Name)
				assert.Equal(t, b == collectors.CSATBaseline, direction == collectors.Down, b.Name)
			}
		}
	}
	assert.ElementsMatch(t, collectors.CauseKPI.Values, kpis)
	assert.Subset(t, kpis, []string{"handover", "csat", "fallback", "abandonment", "negative_feedback"})
}
