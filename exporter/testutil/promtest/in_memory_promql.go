// Package promtest evaluates PromQL over in-memory series, so that tests can check dashboards and
// alerts without a Prometheus server. It uses Prometheus's own query engine, because results must
// match a real server's, including the extrapolation of increase and the handling of stale series.
package promtest

import (
	"errors"
	"io"
	"slices"
	"sort"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/util/annotations"
	"github.com/stretchr/testify/require"
)

// History is a set of scraped series that queries can run against.
type History []promql.Series

var (
	queryParser = parser.NewParser(parser.Options{})
	engine      = promql.NewEngine(promql.EngineOpts{MaxSamples: 1e8, Timeout: time.Hour, EnableAtModifier: true, EnableNegativeOffset: true,
		Parser: queryParser})
)

// Load adds a series written in promtool's test notation. Its samples start at the Unix epoch and
// are one interval apart.
func (h *History) Load(t testing.TB, interval time.Duration, series string) {
	t.Helper()
	seriesLabels, values, err := queryParser.ParseSeriesDesc(series)
	require.NoError(t, err, series)
	s := promql.Series{Metric: seriesLabels}
	for i, v := range values {
		if !v.Omitted {
			s.Floats = append(s.Floats, promql.FPoint{T: int64(i) * interval.Milliseconds(), F: v.Value})
		}
	}
	*h = append(*h, s)
}

// Samples parses a scrape response and adds the target labels, which are given as alternating names
// and values. It panics if the response is invalid.
func Samples(response []byte, target ...string) (list []promql.Sample) {
	p := textparse.NewPromParser(response, labels.NewSymbolTable(), false)
	for {
		entry, err := p.Next()
		if errors.Is(err, io.EOF) {
			return list
		}
		if err != nil {
			panic(err)
		}
		if entry == textparse.EntrySeries {
			var seriesLabels labels.Labels
			p.Labels(&seriesLabels)
			builder := labels.NewBuilder(seriesLabels)
			for i := 0; i < len(target); i += 2 {
				builder.Set(target[i], target[i+1])
			}
			_, _, v := p.Series()
			list = append(list, promql.Sample{Metric: builder.Labels(), F: v})
		}
	}
}

// At runs an instant query. A scalar result is returned as a single sample without labels.
func (h History) At(t testing.TB, expr string, at time.Time) promql.Vector {
	t.Helper()
	return instantQuery(t, h, expr, at)
}

func instantQuery(t testing.TB, series storage.Queryable, expr string, at time.Time) promql.Vector {
	t.Helper()
	q, err := engine.NewInstantQuery(t.Context(), series, nil, expr, at)
	require.NoError(t, err, expr)
	result := q.Exec(t.Context())
	if s, err := result.Scalar(); err == nil {
		return promql.Vector{{T: s.T, F: s.V}}
	}
	vector, err := result.Vector()
	require.NoError(t, err, expr)
	return vector
}

// SamplesRead runs an instant query and returns the number of stored samples that it read.
func (h History) SamplesRead(t testing.TB, expr string, at time.Time) int64 {
	t.Helper()
	q, err := engine.NewInstantQuery(t.Context(), h, nil, expr, at)
	require.NoError(t, err, expr)
	require.NoError(t, q.Exec(t.Context()).Err, expr)
	return q.Stats().Samples.SamplesRead
}

// Over runs a range query.
func (h History) Over(t testing.TB, expr string, from, until time.Time, step time.Duration) promql.Matrix {
	t.Helper()
	q, err := engine.NewRangeQuery(t.Context(), h, nil, expr, from, until, step)
	require.NoError(t, err, expr)
	matrix, err := q.Exec(t.Context()).Matrix()
	require.NoError(t, err, expr)
	return matrix
}

// Querier implements [storage.Queryable].
func (h History) Querier(from, until int64) (storage.Querier, error) {
	return &storage.MockQuerier{SelectMockFunction: func(_ bool, _ *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
		return &seriesSet{series: h.matching(matchers, from, until), index: -1}
	}}, nil
}

// matching returns the selected series with their samples in a period, which includes both ends.
func (h History) matching(selector labels.Selector, from, until int64) (found History) {
	selector = slices.Clone(selector)
	slices.Reverse(selector) // check the metric name first, because it rules out most series
	for _, s := range h {
		if selector.Matches(s.Metric) {
			start := sort.Search(len(s.Floats), func(i int) bool { return s.Floats[i].T >= from })
			end := sort.Search(len(s.Floats), func(i int) bool { return s.Floats[i].T > until })
			s.Floats = s.Floats[start:max(start, end)]
			found = append(found, s)
		}
	}
	return found
}

type seriesSet struct {
	series History
	index  int
}

func (s *seriesSet) Next() bool                      { s.index++; return s.index < len(s.series) }
func (s *seriesSet) At() storage.Series              { return promql.NewStorageSeries(s.series[s.index]) }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }
