package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	pages "github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// Parameters of the simulated scrape history.
const (
	scrapeStep    = 4 * time.Minute
	historyLength = 20 * time.Hour
	window        = 6 * time.Hour // length of the time range that panels are evaluated over
)

// metricTotals maps each metric name to the sum of its series at one point in time.
type metricTotals map[string]float64

// simulateHistory returns the series that Prometheus would have scraped from two partitions. One
// partition's exporter changes its address early on. Each partition also has a replica that starts
// later and lags one scrape behind.
//
// The second result holds the true metric totals at three times: the end, 6 hours earlier and 12
// hours earlier.
func simulateHistory(end time.Time) (past promtest.History, expected [3]metricTotals) {
	start := end.Add(-historyLength)
	sim := simulate.New(simulate.Config{
		Seed: 1, Start: start.Add(scrapeStep), ChatsPerHour: 90, Duplicates: 0.01, Bots: []simulate.Bot{{Name: "shop"}}, Location: afternoonZone(end),
		Adjust: func(at time.Time, _, _ string, b *simulate.Behavior) {
			if at.After(end.Add(-30 * time.Minute)) {
				b.AcceptShare, b.HandoverShare = 0, 0.5 // leave some users waiting at the end
			}
		},
	})
	type seriesKey struct {
		series uint64
		target string
	}
	indexes, scrapes := map[seriesKey]int{}, map[string]int{}
	counter := regexp.MustCompile("_(total|bucket|count|sum)$")
	store := func(scrape []promql.Sample, partition int, name string, at time.Time) {
		target := fmt.Sprintf("%s-%d:9850", name, partition)
		scrapes[target]++
		for _, s := range scrape {
			key := seriesKey{s.Metric.Hash(), target}
			i, ok := indexes[key]
			if !ok {
				i = len(past)
				seriesLabels := labels.NewBuilder(s.Metric).Set("partition", strconv.Itoa(partition)).Set("instance", target).Labels()
				indexes[key], past = i, append(past, promql.Series{Metric: seriesLabels})
				if scrapes[target] > 1 && counter.MatchString(seriesLabels.Get(model.MetricNameLabel)) {
					s.F = 0 // the exporter exposes a new counter as 0 in its first scrape
				}
			}
			past[i].Floats = append(past[i].Floats, promql.FPoint{T: at.UnixMilli(), F: s.F})
		}
	}
	parts := [2]struct {
		*collectors.Set
		first, messages int64
		lagging         []promql.Sample
	}{{Set: collectors.New(collectors.Defaults())}, {Set: collectors.New(collectors.Defaults())}}
	next, e := sim.Next()
	for at := start; !at.After(end); at = at.Add(scrapeStep) {
		for ; next.Before(at); next, e = sim.Next() {
			if e.Kind == event.LLMCalled && next.After(end.Add(-time.Hour)) {
				e.Error = "" // keep the simulator's twice-daily provider outage out of the last hour
			}
			p := &parts[partition.Of(len(parts), event.SubjectToken(sim.PartitionKey()))]
			p.first, p.messages = cmp.Or(p.first, next.Unix()), p.messages+1
			p.Apply(next.UnixNano(), e, nil)
		}
		for i := range parts {
			p := &parts[i]
			scrape := scrapeSamples(p.Set, at, at, p.first, p.messages)
			name := "a"
			if i == 0 && at.After(end.Add(-2*window-time.Hour)) {
				name = "b"
			}
			store(scrape, i, name, at)
			if at.After(end.Add(-window - time.Hour)) {
				store(p.lagging, i, "replica", at)
			}
			p.lagging = scrape
		}
		for i := range expected {
			if at.Equal(end.Add(-time.Duration(i) * window)) {
				expected[i] = totals(parts[0].Set, parts[1].Set)
			}
		}
	}
	return past, expected
}

// badDayGauges overrides gauge values during the last 40 minutes of badDayHistory. Each entry holds
// two values: one for most of those 40 minutes, and one for the last two scrapes.
var badDayGauges = map[string][2]float64{
	self.Ready.Name: {1, 0}, self.Connected.Name: {1, 0}, self.ConfigReloaded.Name: {1, 0}, self.Mismatch.Name: {0, 1}, self.Lag.Name: {50_000, 20_000},
	self.ResidentMemory.Name: {9e8, 4e8}, self.BrokerClock.Name: {90, -70}, self.CheckpointAge.Name: {60, 900}, self.Advice.Name: {1, 0},
}

// badDayHistory returns the series of an exporter on which everything goes wrong, and of a second
// exporter that is down. Each counter that is normally 0 grows at a different rate.
func badDayHistory(end time.Time) (past promtest.History) {
	cfg := collectors.Defaults()
	cfg.MaxAgents, cfg.MaxTopics = 1, 2
	set, decoder := collectors.New(cfg), event.NewDecoder(event.Config{})
	indexes, counters := map[uint64]int{}, map[string]float64{}
	for i, d := range append(self.Defs(), self.External()...) {
		if d.Type == metric.TypeCounter {
			counters[d.Name] = float64(i + 2)
		}
	}
	messages, n := reference.Messages(reference.Stream(2, 900)), 0
	for at := end.Add(-window - scrapeStep); !at.After(end); at = at.Add(scrapeStep) {
		for _, m := range messages[n : n+9] {
			var e event.Event
			var reject *event.Reject
			errors.As(decoder.Decode(m.Header, m.Payload, &e), &reject)
			set.Apply(m.Stored.UnixNano(), &e, reject)
		}
		n += 9
		set.AddLost(7)
		scrape := scrapeSamples(set, at, end.Add(-window), end.Add(-window).Unix(), int64(n))
		for i, d := range self.Receiver() {
			scrape = append(scrape, promql.Sample{Metric: labels.FromStrings(model.MetricNameLabel, d.Name, "reason", "invalid"), F: float64(n * (i + 3))})
		}
		for _, s := range scrape {
			name := s.Metric.Get(model.MetricNameLabel)
			if pace := counters[name]; s.F == 0 && pace > 0 {
				s.F = pace * float64(n)
			}
			if v, ok := badDayGauges[name]; ok && end.Sub(at) < 40*time.Minute {
				s.F = v[0]
				if end.Sub(at) < 2*scrapeStep {
					s.F = v[1]
				}
			}
			seriesLabels := labels.NewBuilder(s.Metric).Set("instance", "a-1:9850").Set("partition", "1").Labels()
			i, ok := indexes[seriesLabels.Hash()]
			if !ok {
				i = len(past)
				indexes[seriesLabels.Hash()], past = i, append(past, promql.Series{Metric: seriesLabels})
			}
			past[i].Floats = append(past[i].Floats, promql.FPoint{T: at.UnixMilli(), F: s.F})
		}
	}
	for name, v := range map[string]float64{self.Ready.Name: 1, self.Up.Name: 0} {
		gone := promql.Series{Metric: labels.FromStrings(model.MetricNameLabel, name, "job", "bot-exporter", "instance", "b-1:9850", "partition", "1")}
		for at := end.Add(-window); !at.After(end); at = at.Add(scrapeStep) {
			if v == 0 || end.Sub(at) > 2*time.Hour {
				gone.Floats = append(gone.Floats, promql.FPoint{T: at.UnixMilli(), F: v})
			}
		}
		past = append(past, gone)
	}
	return past
}

// afternoonZone returns a time zone in which the given time is 16:00. Tests run at any hour, but
// the simulator has few chats and no human agents at night.
func afternoonZone(at time.Time) *time.Location {
	return time.FixedZone("", int((16*time.Hour - at.Sub(at.Truncate(24*time.Hour))).Seconds()))
}

// writeOpenMetrics writes the samples of a scrape in the OpenMetrics format, with timestamps.
func writeOpenMetrics(out io.Writer, scrape []promql.Sample, address string, at time.Time) {
	for _, s := range scrape {
		s.Metric.Range(func(l labels.Label) {
			if l.Name == model.MetricNameLabel {
				fmt.Fprintf(out, "%s{instance=%q", l.Value, address)
			}
		})
		s.Metric.Range(func(l labels.Label) {
			if l.Name != model.MetricNameLabel {
				fmt.Fprintf(out, ",%s=%q", l.Name, l.Value)
			}
		})
		fmt.Fprintf(out, "} %s %d\n", strconv.FormatFloat(s.F, 'g', -1, 64), at.Unix())
	}
}

// scrapeSamples returns the samples of one scrape, which are the real KPIs and synthetic values for
// the exporter's own metrics.
func scrapeSamples(set *collectors.Set, at, last time.Time, first, messages int64) []promql.Sample {
	var list []promql.Sample
	if messages > 0 { // there are no KPIs before the first message
		var response bytes.Buffer
		_ = pages.NewSnapshot(set, at.UnixNano()).Render(&response, pages.Options{Format: expfmt.FmtText})
		list = promtest.Samples(response.Bytes(), "job", "bot-exporter")
	}
	return append(list, exporterSamples(set, at, last, first, messages)...)
}

// exporterSamples returns synthetic values for the exporter's own metrics.
func exporterSamples(set *collectors.Set, at, last time.Time, first, messages int64) (list []promql.Sample) {
	add := func(name string, v float64, labelPairs ...string) {
		list = append(list, promql.Sample{Metric: labels.FromStrings(append(labelPairs, model.MetricNameLabel, name, "job", "bot-exporter")...), F: v})
	}
	for _, d := range append(self.Defs(), self.External()...) {
		var labelPairs []string
		for _, l := range d.Labels {
			labelPairs = append(labelPairs, l.Name, append(l.Values, "x")[0])
		}
		switch {
		case d.Type == metric.TypeHistogram:
			for i, b := range d.Buckets {
				add(d.Name+"_bucket", float64(messages)*math.Min(1, float64(i)/5), append(labelPairs, "le", formatBound(b))...)
			}
			add(d.Name+"_bucket", float64(messages), append(labelPairs, "le", "+Inf")...)
		case d == self.FirstEvent:
			add(d.Name, float64(first))
		case d == self.LastEvent:
			add(d.Name, float64(last.Unix()))
		case d == self.TimeZone:
			add(d.Name, 1, "zone", "Europe/Berlin", "time_zone", "Europe/Berlin")
		case d == self.TimeZoneOffset:
			add(d.Name, 0) // the simulated holidays are days in UTC
		case d == self.Series:
			add(d.Name, float64(set.Samples()))
		case d == self.SeriesLimit:
			add(d.Name, float64(collectors.Defaults().MaxSeries))
		case d == self.StartTime || d == self.ConfigReloadTime:
			add(d.Name, float64(first))
		case d == self.AppliedSequence:
			add(d.Name, float64(messages))
		case d == self.CPU:
			add(d.Name, float64(at.Unix()-first)/50)
		case d == self.Advice:
			add(d.Name, 1, "setting", "replicas")
		case d == self.Digest || d == self.DigestSequence:
			for i := range int64(4) { // expose four state digests, as a long-running exporter would
				sequence := (messages>>16 + 4 - i) << 16
				v := float64(sequence)
				if d == self.Digest {
					v = float64(sequence * 0x9E3779B1 % (1 << 48)) // any number that looks like a hash
				}
				add(d.Name, v, "basis", "5f0c93ab", "slot", strconv.FormatInt(sequence>>16%16, 10))
			}
		case healthyValues[d] != 0:
			add(d.Name, healthyValues[d])
		case d == self.Mismatch || d == self.OriginLag || d == self.Epoch || d == self.ReplayMessagesLeft || d == self.ReplayRate || d.Type == metric.TypeCounter:
			add(d.Name, 0, labelPairs...)
		default:
			add(d.Name, 1, labelPairs...)
		}
	}
	return list
}

// healthyValues holds typical metric values of a healthy exporter.
var healthyValues = map[*metric.Def]float64{
	self.ResidentMemory: 120e6, self.MemoryLimit: 512e6, self.OpenFiles: 18, self.MaxFiles: 1024, self.Goroutines: 42,
	self.CheckpointAge: 12, self.CheckpointDuration: 0.02, self.CheckpointSize: 4e6, self.Lag: 12, self.ReplaySecondsLeft: 90, self.BrokerClock: 0.002,
}

// formatBound formats a bucket bound as Prometheus stores it.
func formatBound(v float64) string {
	s := strconv.FormatFloat(v, 'g', -1, 64)
	if !strings.ContainsAny(s, ".e") {
		s += ".0"
	}
	return s
}

func totals(sets ...*collectors.Set) metricTotals {
	t := metricTotals{}
	for _, set := range sets {
		for _, f := range set.Families() {
			if s, ok := f.(metric.Scalars); ok {
				for _, v := range s.Read(nil, set.Clock()) {
					t[f.Def().Name] += v
				}
				continue
			}
			var h metric.HistogramValue
			for i := range f.Len() {
				f.(metric.Histograms).Read(i, &h)
				t[f.Def().Name] += float64(h.Count)
			}
		}
	}
	return t
}
