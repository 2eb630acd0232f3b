package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/oklog/ulid/v2"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

const scenarioJob, scenarioInstance = "bot-exporter", "a:9850"

// periods returns the older part of the history, if any, and the recent part. The recent part has
// one scrape per minute. The older part has fewer scrapes, because that is faster to generate.
func (s scenario) periods() (list []backfill.Range) {
	recentSpan, olderStep := 26*time.Hour, 2*time.Minute // keeps two samples in every range of five minutes
	if s.large {
		recentSpan, olderStep = 7*time.Hour, 4*time.Minute // stays within Prometheus's lookback of five minutes
	}
	start := scenarioEnd.Add(-s.past)
	if s.past > recentSpan && !s.dense {
		until := scenarioEnd.Add(-recentSpan).Truncate(olderStep)
		list = append(list, backfill.Range{From: start.Truncate(olderStep), Until: until, Step: olderStep})
		start = until.Add(time.Minute)
	}
	return append(list, backfill.Range{From: start, Until: scenarioEnd, Step: time.Minute})
}

// writeScrapes writes the samples that Prometheus would have scraped into a data directory.
func (s scenario) writeScrapes(t testing.TB, data string) {
	t.Helper()
	died := scenarioEnd.Add(-s.died)
	target := []backfill.Label{{Name: "job", Value: scenarioJob}, {Name: "instance", Value: scenarioInstance}}
	own := seriesSet{}
	for _, period := range s.periods() {
		scraped := period
		if died.Before(period.Until) {
			scraped.Until = died
		}
		// A recorder has a single step, so each period repeats the simulation from its start.
		set := collectors.New(collectors.Defaults())
		recorder, ctx := backfill.Record(t.Context(), set, scraped, oneWeek, t.TempDir())
		t.Cleanup(recorder.Close)
		var (
			streams         []*botStream
			first, messages int64
			last            time.Time
		)
		for _, b := range s.bots {
			streams = append(streams, newBotStream(b, scenarioEnd.Add(-s.past)))
		}
		for at := period.From; !at.After(period.Until); at = at.Add(period.Step) {
			if at.After(died) {
				own.add(labels.FromStrings(model.MetricNameLabel, self.Up.Name, "job", scenarioJob, "instance", scenarioInstance), at, 0)
				continue
			}
			for s.events == 0 || messages < s.events {
				next := slices.MinFunc(streams, func(a, b *botStream) int { return a.at.Compare(b.at) })
				if !next.at.Before(at) {
					break
				}
				for i := range next.events {
					set.Apply(next.at.UnixNano(), &next.events[i], nil)
					first, last, messages = cmp.Or(first, next.at.Unix()), next.at, messages+1
				}
				next.advance()
			}
			for _, sample := range exporterSamples(set, at, last, first, messages) {
				if sample.Metric.Get(model.MetricNameLabel) == self.Lag.Name {
					sample.F = 0 // a constant backlog would look like a stuck exporter whenever no events arrive
				}
				if sample.Metric.Get(model.MetricNameLabel) == self.FirstEvent.Name {
					continue // the recorder writes this series, and a second value would cause BotCountedAnew
				}
				own.add(labels.NewBuilder(sample.Metric).Set("instance", scenarioInstance).Labels(), at, sample.F)
			}
		}
		history, err := recorder.Finish(scraped.Until)
		require.NoError(t, err)
		blocks, err := backfill.NewBlockWriter(data, target, false)
		require.NoError(t, err)
		require.NoError(t, blocks.Write(ctx, history))
	}
	s.addCause(own)
	own.write(t, data)
}

// addCause adds the series in which the exporter would report the likely cause.
func (s scenario) addCause(own seriesSet) {
	if s.cause == "" {
		return
	}
	bot := s.bots[0]
	for _, kpi := range []string{"handover", "fallback"} {
		series := labels.FromStrings(model.MetricNameLabel, collectors.IncidentCause.Name, "job", scenarioJob, "instance", scenarioInstance,
			"bot", bot.name, "channel", bot.channel, collectors.CauseKPI.Name, kpi, collectors.Cause.Name, s.cause)
		for at := scenarioEnd.Add(-bot.released); !at.After(scenarioEnd); at = at.Add(time.Minute) {
			own.add(series, at, 1)
		}
	}
}

// botStream generates the events of one bot.
type botStream struct {
	scenarioBot
	sim       *simulate.Simulator
	announced bool // whether the release event has been sent

	at     time.Time     // when the next events are stored
	events []event.Event // the next events; may be empty
}

func newBotStream(b scenarioBot, start time.Time) *botStream {
	cfg := simulate.Config{
		Seed: xxhash.Sum64String(b.name), Start: start, ChatsPerHour: b.chatsPerHour, Bots: []simulate.Bot{{Name: b.name, Role: b.role}},
		Adjust: func(at time.Time, _, _ string, behavior *simulate.Behavior) {
			behavior.ModelErrorShare = 0.008 // disables the simulator's twice-daily provider outage
			released := b.released > 0 && scenarioEnd.Sub(at) <= b.released
			if released && b.brokenTool == "" {
				behavior.FallbackShare *= 2
			}
			if b.understaffed > 0 && scenarioEnd.Sub(at) <= b.understaffed {
				behavior.HandoverShare = 0.4
				behavior.OperatorWait = 300
			}
		},
	}
	if b.brokenTool != "" {
		cfg.BadReleases = []simulate.BadRelease{
			{Bot: b.name, Tool: b.brokenTool, At: scenarioEnd.Add(-b.released), Rollback: scenarioEnd.Add(oneDay)},
		}
	}
	if b.silent > 0 {
		cfg.Incidents = []simulate.Incident{{Kind: "silent-bot", Start: scenarioEnd.Add(-b.silent), Length: oneDay}}
	}
	s := &botStream{scenarioBot: b, sim: simulate.New(cfg), announced: b.brokenTool != ""}
	s.advance()
	return s
}

// advance replaces the stream's next events.
func (s *botStream) advance() {
	at, e := s.sim.Next()
	for s.channel != "" && e.Channel != s.channel {
		at, e = s.sim.Next()
	}
	ago := scenarioEnd.Sub(at)
	s.at, s.events = at, append(s.events[:0], *e)
	if s.edit != nil {
		s.events = s.edit(ago, *e)
	}
	if s.released > 0 && ago <= s.released && !s.announced {
		release := event.New(event.Custom, e.Source, "release", at)
		release.Bot, release.Channel, release.Key = s.name, e.Channel, "release"
		s.events, s.announced = append(s.events, release), true
	}
}

// seriesSet collects samples for a TSDB block. Its keys are the hashes of the series' labels.
type seriesSet map[uint64]*promql.Series

// add appends a sample, which must be newer than the other samples of its series.
func (set seriesSet) add(series labels.Labels, at time.Time, v float64) {
	s := set.get(series)
	s.Floats = append(s.Floats, promql.FPoint{T: at.UnixMilli(), F: v})
}

// get finds or adds a series.
func (set seriesSet) get(series labels.Labels) *promql.Series {
	key := series.Hash()
	if set[key] == nil {
		set[key] = &promql.Series{Metric: series}
	}
	return set[key]
}

// write writes the samples as one block into a data directory. It does not use promtool, because
// the OpenMetrics format cannot express staleness markers. Without them, a resolved alert would
// appear to fire for five more minutes.
func (set seriesSet) write(t testing.TB, data string) {
	t.Helper()
	if len(set) == 0 {
		return
	}
	id := ulid.Make().String()
	dir := filepath.Join(data, id)
	chunkFile, err := chunks.NewWriter(filepath.Join(dir, "chunks"))
	require.NoError(t, err)
	indexFile, err := index.NewWriter(t.Context(), filepath.Join(dir, "index"))
	require.NoError(t, err)

	sorted := slices.SortedFunc(maps.Values(set), func(a, b *promql.Series) int { return labels.Compare(a.Metric, b.Metric) })
	var symbols []string
	for _, s := range sorted {
		s.Metric.Range(func(l labels.Label) { symbols = append(symbols, l.Name, l.Value) })
	}
	slices.Sort(symbols)
	for _, symbol := range slices.Compact(symbols) {
		require.NoError(t, indexFile.AddSymbol(symbol))
	}
	first, last := int64(math.MaxInt64), int64(0)
	for _, s := range sorted {
		var list []chunks.Meta
		for points := range slices.Chunk(s.Floats, 120) {
			chunk := chunkenc.NewXORChunk()
			appender, err := chunk.Appender()
			require.NoError(t, err)
			for _, p := range points {
				appender.Append(0, p.T, p.F)
			}
			list = append(list, chunks.Meta{Chunk: chunk, MinTime: points[0].T, MaxTime: points[len(points)-1].T})
		}
		require.NoError(t, chunkFile.WriteChunks(list...))
		require.NoError(t, indexFile.AddSeries(0, s.Metric, list...))
		first, last = min(first, list[0].MinTime), max(last, list[len(list)-1].MaxTime)
	}
	require.NoError(t, chunkFile.Close())
	require.NoError(t, indexFile.Close())
	meta, err := json.Marshal(map[string]any{
		"version": 1, "ulid": id, "minTime": first, "maxTime": last + 1, "compaction": map[string]any{"level": 1, "sources": []string{id}},
	})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "meta.json"), meta, 0o600))
}
