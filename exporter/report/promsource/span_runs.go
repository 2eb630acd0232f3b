package promsource

import (
	"context"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// spanRun is a sequence of adjacent time spans of equal length, such as consecutive days. A single
// range query can fetch all of them.
type spanRun struct {
	timetext.TimeRange       // the first span
	indexes            []int // index of each span in Query.Spans
	writer             QueryWriter
	isCut              bool // the writer's queries fit only the first span
}

// newRun returns a run of one span.
func (p *Source) newRun(plan mergePlan, s timetext.TimeRange, index int) spanRun {
	cuts := plan.cuts(s)
	return spanRun{TimeRange: s, indexes: []int{index}, writer: p.writer(plan, cuts), isCut: len(cuts) > 0}
}

// queryRange returns the start, end and step of a range query that is evaluated at the end of each
// span. Set atEnd for KPIs that are gauges. Gauges are read one millisecond earlier, because
// midnight already belongs to the next day.
func (r *spanRun) queryRange(atEnd bool) v1.Range {
	end := r.To
	if atEnd {
		end = end.Add(-time.Millisecond)
	}
	return v1.Range{Start: end, End: end.Add(time.Duration(len(r.indexes)-1) * r.Length()), Step: r.Length()}
}

// maxQueryRange limits the time range of a range query. Mimir may reject ranges over 32 days, and
// VictoriaMetrics rejects subqueries over 70 days.
const maxQueryRange = 30 * 24 * time.Hour

// runs groups adjacent time spans of equal length, such as consecutive days, so that one range
// query can fetch each group. Some servers shift the timestamps of range queries (see
// keepsTimestamps). In that case, each span gets a group of its own and is fetched with an instant
// query.
func (p *Source) runs(ctx context.Context, plan mergePlan, spans []timetext.TimeRange) ([]spanRun, error) {
	var list []spanRun
	for i, s := range spans {
		if !s.From.Before(s.To) {
			continue
		}
		run := p.newRun(plan, s, i)
		if n := len(list) - 1; n >= 0 && !run.isCut && !list[n].isCut {
			last := &list[n]
			length := s.Length()
			covered := time.Duration(len(last.indexes)) * length
			if last.Length() == length && last.From.Add(covered).Equal(s.From) && covered < maxQueryRange {
				last.indexes = append(last.indexes, i)
				continue
			}
		}
		list = append(list, run)
	}
	var exact []spanRun
	for _, r := range list {
		ok, err := p.keepsTimestamps(ctx, r.queryRange(true))
		if err != nil {
			return nil, err
		}
		if ok {
			exact = append(exact, r)
			continue
		}
		for _, i := range r.indexes {
			exact = append(exact, p.newRun(plan, spans[i], i))
		}
	}
	return exact, nil
}

// keepsTimestamps reports whether the server evaluates a range query at the requested times. Some
// Thanos and Mimir query frontends align the times to multiples of the step, which would return
// values for the wrong days.
func (p *Source) keepsTimestamps(ctx context.Context, times v1.Range) (bool, error) {
	if times.Start.Equal(times.End) {
		return true, nil
	}
	matrix, err := p.queryRange(ctx, "vector(0)", times)
	if err != nil || len(matrix) == 0 || len(matrix[0].Values) == 0 {
		return false, err
	}
	return matrix[0].Values[0].Timestamp.Time().Equal(times.Start), nil
}
