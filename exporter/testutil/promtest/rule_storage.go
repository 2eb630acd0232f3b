package promtest

import (
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/storage"
)

// writeDelay is added to the timestamps of a rule's results, so that a range query of the same or an
// earlier rule sees them only in the next step. A subquery whose steps coincide with the evaluations
// also sees them one step later.
const writeDelay = time.Millisecond

// A view holds the series that a rule sees during some steps.
type view struct {
	*Evaluation
	reader *rule
	steps  span
}

// Querier implements [storage.Queryable].
func (v view) Querier(_, _ int64) (storage.Querier, error) {
	return &storage.MockQuerier{SelectMockFunction: v.selectSeries}, nil
}

func (v view) selectSeries(_ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	from := hints.Start
	if v.server.Retention > 0 {
		from = max(from, v.times[v.steps.start]-v.server.Retention.Milliseconds())
	}
	hasOffset := hints.End < v.times[v.steps.end-1]
	found := v.history.matching(matchers, from, hints.End)
	for _, writer := range v.rules.list {
		if !writer.mayWrite(matchers) {
			continue
		}
		for _, series := range History(v.written(writer)).matching(matchers, from-writeDelay.Milliseconds(), hints.End) {
			if writer.position >= v.reader.position && !hasOffset {
				series = delayed(series)
			}
			found = append(found, series)
		}
	}
	return &seriesSet{series: found, index: -1}
}

// delayed returns a copy of the series with writeDelay, and without redundant staleness markers.
func delayed(series promql.Series) promql.Series {
	later := promql.Series{Metric: series.Metric}
	for i, point := range series.Floats {
		followsValue := i > 0 && hasValue(series, i-1)
		if hasValue(series, i) || followsValue {
			point.T += writeDelay.Milliseconds()
			later.Floats = append(later.Floats, point)
		}
	}
	return later
}

// shortenAlertRanges keeps writeDelay from moving an older sample into a range such as ALERTS[10m].
func shortenAlertRanges(query promql.Query) {
	parser.Inspect(query.Statement(), func(node parser.Node, _ []parser.Node) error {
		if matrix, ok := node.(*parser.MatrixSelector); ok {
			if vector, ok := matrix.VectorSelector.(*parser.VectorSelector); ok && vector.Name == alertsMetric {
				matrix.Range -= writeDelay
			}
		}
		return nil
	})
}
