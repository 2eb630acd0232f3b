// Package promtest evaluates queries as Prometheus does, by its own engine, over what a test says that it has scraped.
package promtest

import (
	"errors"
	"io"
	"slices"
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

// History is what a Prometheus has scraped.
type History []promql.Series

var (
	syntax = parser.NewParser(parser.Options{EnableExtendedRangeSelectors: true})
	engine = promql.NewEngine(promql.EngineOpts{MaxSamples: 1e8, Timeout: time.Hour, EnableAtModifier: true, EnableNegativeOffset: true,
		Parser: syntax})
)

// Load adds a series in the notation of promtool, with a value at each interval since 1970.
func (h *History) Load(t testing.TB, interval time.Duration, series string) {
	t.Helper()
	of, values, err := syntax.ParseSeriesDesc(series)
	require.NoError(t, err, series)
	s := promql.Series{Metric: of}
	for i, v := range values {
		if !v.Omitted {
			s.Floats = append(s.Floats, promql.FPoint{T: int64(i) * interval.Milliseconds(), F: v.Value})
		}
	}
	*h = append(*h, s)
}

// Samples reads a page of metrics, and adds labels of its target: names and values in turn.
func Samples(page []byte, target ...string) (list []promql.Sample) {
	p := textparse.NewPromParser(page, labels.NewSymbolTable(), false)
	for {
		entry, err := p.Next()
		if errors.Is(err, io.EOF) {
			return list
		}
		if err != nil {
			panic(err)
		}
		if entry == textparse.EntrySeries {
			var of labels.Labels
			p.Labels(&of)
			all := labels.NewBuilder(of)
			for i := 0; i < len(target); i += 2 {
				all.Set(target[i], target[i+1])
			}
			_, _, v := p.Series()
			list = append(list, promql.Sample{Metric: all.Labels(), F: v})
		}
	}
}

// At returns the result of a query at a moment.
func (h History) At(t testing.TB, expr string, at time.Time) promql.Vector {
	t.Helper()
	q, err := engine.NewInstantQuery(t.Context(), h, nil, expr, at)
	require.NoError(t, err, expr)
	result := q.Exec(t.Context())
	if s, err := result.Scalar(); err == nil {
		return promql.Vector{{T: s.T, F: s.V}}
	}
	vector, err := result.Vector()
	require.NoError(t, err, expr)
	return vector
}

// Over returns the results of a query at each step of a time.
func (h History) Over(t testing.TB, expr string, from, until time.Time, every time.Duration) promql.Matrix {
	t.Helper()
	q, err := engine.NewRangeQuery(t.Context(), h, nil, expr, from, until, every)
	require.NoError(t, err, expr)
	matrix, err := q.Exec(t.Context()).Matrix()
	require.NoError(t, err, expr)
	return matrix
}

// Querier makes a History what the engine reads.
func (h History) Querier(_, _ int64) (storage.Querier, error) {
	return &storage.MockQuerier{SelectMockFunction: func(_ bool, _ *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
		matchers = slices.Clone(matchers)
		slices.Reverse(matchers) // the name comes last, and most series have another
		found := &selected{at: -1}
		for _, s := range h {
			if !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return !m.Matches(s.Metric.Get(m.Name)) }) {
				found.series = append(found.series, s)
			}
		}
		return found
	}}, nil
}

type selected struct {
	series History
	at     int
}

func (s *selected) Next() bool                      { s.at++; return s.at < len(s.series) }
func (s *selected) At() storage.Series              { return promql.NewStorageSeries(s.series[s.at]) }
func (*selected) Err() error                        { return nil }
func (*selected) Warnings() annotations.Annotations { return nil }
