package benchmark

import (
	"fmt"
	"math"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A setScraper collects the samples that the rules read from a set whose series are never removed.
type setScraper struct {
	rules    *promtest.Rules
	history  promtest.History
	families map[*metric.Def]*scrapedFamily
}

type scrapedFamily struct {
	series int
	places []int // the index in the history of each sample, or -1 if no rule reads it
	isRead bool
}

func (m monitoring) newSetScraper(minutes int) *setScraper {
	return &setScraper{rules: m.rules, history: m.readiness(minutes), families: map[*metric.Def]*scrapedFamily{}}
}

func (s *setScraper) scrape(set *collectors.Set, minute int) {
	now := timeOf(minute)
	set.AnticipateIncidents(now.UnixNano())
	for _, f := range set.Families() {
		if s.families[f.Def()] == nil {
			s.families[f.Def()] = new(scrapedFamily)
		}
		scraped := s.families[f.Def()]
		for scraped.series < f.Len() {
			s.addSeries(scraped, f)
		}
		if !scraped.isRead {
			continue
		}
		for i, value := range samplesOf(f, now.UnixNano()) {
			if place := scraped.places[i]; place >= 0 {
				s.history[place].Floats = append(s.history[place].Floats, promql.FPoint{T: now.UnixMilli(), F: value})
			}
		}
	}
}

// addSeries adds the first series of a family that the scraper has not seen.
func (s *setScraper) addSeries(scraped *scrapedFamily, f metric.Family) {
	d := f.Def()
	id := labels.NewBuilder(labels.FromStrings("job", "bot-exporter"))
	for i, value := range f.Labels(nil, scraped.series) {
		id.Set(d.Labels[i].Name, value)
	}
	scraped.series++
	add := func(suffix, bound string) {
		sample := id.Set("__name__", d.Name+suffix).Set("le", bound).Labels()
		place := -1
		if s.rules.Reads(sample) {
			place = len(s.history)
			scraped.isRead = true
			s.history = append(s.history, promql.Series{Metric: sample})
		}
		scraped.places = append(scraped.places, place)
	}
	if d.Type != metric.TypeHistogram {
		add("", "")
		return
	}
	for _, bound := range d.Buckets {
		add("_bucket", fmt.Sprint(bound))
	}
	add("_bucket", fmt.Sprint(math.Inf(1)))
	add("_count", "")
	add("_sum", "")
}

// samplesOf returns the values of a family in the order of [scrapedFamily.places].
func samplesOf(f metric.Family, now int64) (values []float64) {
	if scalars, ok := f.(metric.Scalars); ok {
		return scalars.Read(nil, now)
	}
	var h metric.HistogramValue
	for i := range f.Len() {
		f.(metric.Histograms).Read(i, &h)
		total := 0.0
		for _, n := range h.Classic {
			total += float64(n)
			values = append(values, total)
		}
		values = append(values, float64(h.Count), h.Sum)
	}
	return values
}
