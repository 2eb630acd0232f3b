package collectors

import (
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

func baselineSeries(s *Set) float64 { return float64(metric.Samples(s.Families()) - s.Samples()) }

func TestBaselinesAddAtMostATenthToTheSeries(t *testing.T) {
	set := New(Defaults())
	for at, e := range simulate.New(simulate.Config{Seed: 1, Start: moment(0), ChatsPerHour: 200}).Until(moment(0).Add(day)) {
		set.Apply(at.UnixNano(), e, nil)
	}
	require.Positive(t, baselineSeries(set))
	require.LessOrEqual(t, baselineSeries(set)/float64(set.Samples()), 0.1)
}

// BenchmarkBaselineSnapshot reports the size of full profiles, and how long their snapshot blocks the Set.
func BenchmarkBaselineSnapshot(b *testing.B) {
	heap := func() float64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return float64(stats.HeapAlloc)
	}
	for name, c := range map[string]struct{ bots, botsWithItems int }{"200 segments and 100 tools": {1, 1}, "at the bound": {2000, 20}} {
		b.Run(name, func(b *testing.B) {
			cfg := Defaults()
			cfg.MaxBots, cfg.MaxSeries = c.bots, 2_000_000
			r := newBaselineRun(cfg)
			r.set.StopBaselines()
			for bot := range c.bots {
				name := strconv.Itoa(bot)
				r.send("", event.Event{Kind: event.Custom, Bot: name})
				for i := 0; i < 200 && bot < c.botsWithItems; i++ {
					item := strconv.Itoa(i)
					r.send(item, event.Event{Kind: event.ToolCalled, Bot: name, Tool: item},
						event.Event{Kind: event.MessageUser, Bot: name, Segment: item}, event.Event{Kind: event.ChatEnded, Bot: name})
				}
			}
			before := heap()
			p := r.set.profiles
			fillProfiles(p, r.stored)
			memory := heap() - before
			w := codec.NewWriter(nil)
			p.section().Write(w)
			for b.Loop() {
				p.section()
			}
			b.ReportMetric(float64(len(p.subjects)*len(BaselineMetrics)), "series")
			b.ReportMetric(memory/1e6, "MB-memory")
			b.ReportMetric(float64(len(w.Bytes()))/1e6, "MB-checkpoint")
		})
	}
}

// fillProfiles gives each pair, and its items named 0 to 199, profiles that have learned from as many days as possible.
func fillProfiles(p *profiles, start int64) {
	for pair := range metric.Pair(p.pairs.Len()) {
		for _, l := range p.learners {
			for item := range 200 {
				p.admit(l, pair, strconv.Itoa(item))
			}
		}
	}
	end := start + int64((baseline.Days+1)*day)
	for _, s := range p.subjects {
		for at := start; at < end; at += int64(time.Hour) {
			s.profile.Learn(at, 50, 50)
		}
		s.profile.Observe(end, 1, 1)
	}
}
