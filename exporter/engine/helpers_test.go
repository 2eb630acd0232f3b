package engine

import (
	"bytes"
	"context"
	"log/slog"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // the tests create hundreds of short-lived engines on a small heap

	// Messages must show times in UTC, whatever the machine's time zone is.
	time.Local = time.FixedZone("test", 3600)
	goleak.VerifyTestMain(m)
}

// testConfig returns the default configuration with periodic checkpoints and stream checks
// effectively disabled, and then applies the given changes.
func testConfig(change ...func(*config.Config)) config.Config {
	c := config.Defaults()
	c.KeyID = "key"
	c.WatchInterval, c.CheckpointInterval = time.Hour, time.Hour
	for _, f := range change {
		f(&c)
	}
	return c
}

func fastWatch(c *config.Config) { c.WatchInterval = 5 * time.Millisecond }

// defaultWatch restores the default interval of the periodic stream check. Tests with a fake clock
// use it when the engine has to notice a change in the stream although no message arrives.
func defaultWatch(c *config.Config) { c.WatchInterval = config.Defaults().WatchInterval }

const defaultWatchInterval = 14 * time.Second

// runningEngine is an Engine that runs in the background during a test.
type runningEngine struct {
	*Engine
	t      *testing.T
	log    *proctest.Output
	done   chan error
	cancel context.CancelFunc
	once   sync.Once
}

func run(t *testing.T, cfg config.Config, source stream.Source, store Store) *runningEngine {
	t.Helper()
	return runWith(t, cfg, source, store, func(*Engine) {})
}

func runWith(t *testing.T, cfg config.Config, source stream.Source, store Store, change func(*Engine)) *runningEngine {
	t.Helper()
	log := &proctest.Output{}
	e, err := New(cfg, store, slog.New(slog.NewTextHandler(log, nil)))
	require.NoError(t, err)
	change(e)
	ctx, cancel := context.WithCancel(t.Context())
	r := &runningEngine{Engine: e, t: t, log: log, done: make(chan error, 1), cancel: cancel}
	go func() { r.done <- e.Run(ctx, source) }()
	t.Cleanup(func() { r.close() })
	return r
}

// close stops the engine cleanly and returns the result of Run.
func (r *runningEngine) close() (err error) {
	r.once.Do(func() {
		r.cancel()
		err = <-r.done
	})
	return err
}

// waitFor waits until ok returns true. On a timeout, it fails the test and prints the engine's log.
func (r *runningEngine) waitFor(what string, ok func() bool) {
	r.t.Helper()
	proctest.Until(r.t, what, ok, r.log.String)
}

func (r *runningEngine) waitApplied(seq uint64) {
	r.t.Helper()
	r.waitFor("message is applied", func() bool { return r.Position().Seq >= seq })
}

// waitLive waits until the engine is live and has applied all messages up to seq.
func (r *runningEngine) waitLive(seq uint64) {
	r.t.Helper()
	r.waitFor("engine is live", func() bool { s := r.Status(); return s.Phase == PhaseLive && s.Position.Seq >= seq })
}

func (r *runningEngine) waitPhase(p Phase) {
	r.t.Helper()
	r.waitFor("phase is "+string(p), func() bool { return r.Status().Phase == p })
}

func (r *runningEngine) ready() bool {
	ok, _ := r.Status().Ready()
	return ok
}

// metrics simulates a scrape. It returns the exporter's own metrics, and the KPIs unless they are
// withheld.
func (r *runningEngine) metrics() map[string]*dto.MetricFamily {
	r.t.Helper()
	return r.scrape("")
}

// scrape is like metrics, but parses only the lines of the KPIs that contain a text, because parsing is slow.
func (r *runningEngine) scrape(text string) map[string]*dto.MetricFamily {
	r.t.Helper()
	var kpis bytes.Buffer
	var err error
	status := r.Read(func(set *collectors.Set) {
		err = expose.NewSnapshot(set, set.Clock()).Render(&kpis, expose.Options{Format: expfmt.FmtText})
	})
	require.NoError(r.t, err)
	if status.ServesKPIs() {
		r.RecordScrape(status.Position)
	}
	list, err := r.Gather(status)
	require.NoError(r.t, err)
	var selected strings.Builder
	for line := range strings.Lines(kpis.String()) {
		if strings.Contains(line, text) {
			selected.WriteString(line)
		}
	}
	families := parseMetrics(r.t, selected.String())
	for _, f := range list {
		families[f.GetName()] = f
	}
	return families
}

func parseMetrics(t *testing.T, text string) map[string]*dto.MetricFamily {
	t.Helper()
	p := expfmt.NewTextParser(model.LegacyValidation)
	families, err := p.TextToMetricFamilies(strings.NewReader(text))
	require.NoError(t, err)
	return families
}

// sum adds up the series of a metric that match the labels, which are given as alternating names
// and values.
func sum(families map[string]*dto.MetricFamily, d *metric.Def, labels ...string) (sum float64) {
	for _, m := range families[d.Name].GetMetric() {
		if matches(m, labels) {
			sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return sum
}

func matches(m *dto.Metric, labels []string) bool {
	for i := 0; i+1 < len(labels); i += 2 {
		if label(m, labels[i]) != labels[i+1] {
			return false
		}
	}
	return true
}

func label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

// value returns the sum of the matching series of a metric, which must be present in a scrape.
func (r *runningEngine) value(d *metric.Def, labels ...string) float64 {
	r.t.Helper()
	families := r.scrape(d.Name)
	require.NotNil(r.t, families[d.Name], d.Name)
	return sum(families, d, labels...)
}

// servesKPIs reports whether a scrape contains KPIs. It also checks that AppliedSequence is always
// present, and that FirstEvent is present only together with the KPIs.
func (r *runningEngine) servesKPIs() bool {
	r.t.Helper()
	families, found := r.scrape(collectors.Events.Name), false
	require.NotNil(r.t, families[self.AppliedSequence.Name])
	for name := range families {
		found = found || strings.HasPrefix(name, "bot_") && !strings.HasPrefix(name, "bot_exporter_")
	}
	require.Equal(r.t, found, families[self.FirstEvent.Name] != nil, "queries use this metric to detect whether KPIs are served")
	return found
}

func containsAll(text string, parts ...string) bool {
	for _, p := range parts {
		if !strings.Contains(text, p) {
			return false
		}
	}
	return true
}

// state returns the engine's whole KPI state, encoded as in a checkpoint.
func (r *runningEngine) state() []collectors.RawSection {
	r.mu.Lock()
	sections := r.set.Sections()
	r.mu.Unlock()
	return encodeSections(sections)
}

// oracle returns the expected state, by applying the messages to a new Set without an engine.
func oracle(cfg config.Config, messages ...[]stream.Message) *collectors.Set {
	set, d := collectors.New(cfg.KPIs), event.NewDecoder(cfg.Events)
	var ev event.Event
	for _, list := range messages {
		for i := range list {
			var reject *event.Reject
			if err := d.Decode(list[i].Header, list[i].Data, &ev); err != nil {
				reject = err.(*event.Reject) //nolint:errorlint // Decode only returns *event.Reject
			}
			set.Apply(list[i].Time, &ev, reject)
		}
	}
	return set
}

// requireState checks that the engine's state is byte for byte equal to want.
func (r *runningEngine) requireState(want *collectors.Set) {
	r.t.Helper()
	have := r.state()
	sections := encodeSections(want.Sections())
	require.Zero(r.t, len(have)-len(sections), "number of unexpected sections")
	for i, section := range sections {
		require.Equal(r.t, section.Name, have[i].Name)
		require.Equal(r.t, section.Version, have[i].Version, section.Name)
		require.True(r.t, bytes.Equal(section.Data, have[i].Data), "section %s differs", section.Name)
	}
}

// simulatedMessages returns n simulated events as the broker would deliver them.
func simulatedMessages(n int) []stream.Message {
	if n > len(sharedMessages()) {
		return simulateMessages(n)
	}
	return slices.Clip(slices.Clone(sharedMessages()[:n]))
}

// sharedMessages is enough for most tests. They must not modify the payloads.
var sharedMessages = sync.OnceValue(func() []stream.Message { return simulateMessages(8000) })

func simulateMessages(n int) []stream.Message {
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	list := make([]stream.Message, n)
	for i := range list {
		at, e := sim.Next()
		list[i] = stream.Message{Seq: uint64(i + 1), Time: at.UnixNano(), Data: e.AppendJSON(nil, "")}
	}
	return list
}
