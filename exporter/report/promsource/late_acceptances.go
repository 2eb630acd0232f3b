package promsource

import (
	"context"
	"slices"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// backlog estimates which missed requests were accepted later. Prometheus has only the time of an acceptance, so each is taken to
// belong to the latest request that was missed before it. The zero value has no acceptances.
type backlog struct {
	hours        timetext.TimeRange
	missed, late hourlyCounts
}

// hourlyCounts holds a number for each of backlog.hours, by group.
type hourlyCounts map[model.Fingerprint][]float64

// withoutLateAcceptances returns k as it would be if missed requests were never taken back.
func withoutLateAcceptances(k collectors.KPI) collectors.KPI {
	if report.SubtractsLateAcceptances(&k) {
		k.Numerator.Series = k.Numerator.Series[:1]
	}
	return k
}

// queryBacklog returns the backlog from the start of the spans until their requests can no longer be accepted.
func (p *Source) queryBacklog(ctx context.Context, w QueryWriter, k collectors.KPI, by []metric.Label,
	spans []timetext.TimeRange) (b backlog, err error) {
	if !report.SubtractsLateAcceptances(&k) {
		return b, nil
	}
	first := slices.MinFunc(spans, func(x, y timetext.TimeRange) int { return x.From.Compare(y.From) })
	last := slices.MaxFunc(spans, func(x, y timetext.TimeRange) int { return x.To.Compare(y.To) })
	b.hours = timetext.TimeRange{From: first.From.Truncate(time.Hour), To: last.To.Add(session.CaseWindow).Truncate(time.Hour)}
	if b.late, err = p.queryHours(ctx, w, k.Numerator.Series[1], by, b.hours); err != nil || len(b.late) == 0 {
		return b, err
	}
	b.missed, err = p.queryHours(ctx, w, k.Numerator.Series[0], by, b.hours)
	return b, err
}

// queryHours returns the increase of a counter in each hour. A query extrapolates the increase before its first sample, which is when
// help desks open. The result is therefore the difference of two windows that start at the same earlier time.
func (p *Source) queryHours(ctx context.Context, w QueryWriter, counter collectors.Series, by []metric.Label,
	hours timetext.TimeRange) (hourlyCounts, error) {
	const leadIn = 5 * time.Hour
	counter.Minus = false
	counter.Optional = false
	k := collectors.Number("", "", collectors.Count{Series: []collectors.Series{counter}})
	counts := hourlyCounts{}
	for _, term := range []struct {
		window time.Duration
		sign   float64
	}{{leadIn + time.Hour, 1}, {leadIn, -1}} {
		text, err := w.Report(k, term.window, "", by...)
		if err != nil {
			return nil, err
		}
		first := hours.From.Add(term.window - leadIn)
		for done := time.Duration(0); done < hours.Length(); done += maxQueryRange {
			end := min(done+maxQueryRange, hours.Length()) - time.Hour
			matrix, err := p.queryRange(ctx, text, v1.Range{Start: first.Add(done), End: first.Add(end), Step: time.Hour})
			if err != nil {
				return nil, err
			}
			counts.add(matrix, term.sign, first, int(hours.Length()/time.Hour))
		}
	}
	return counts, nil
}

func (c hourlyCounts) add(matrix model.Matrix, sign float64, first time.Time, hours int) {
	for _, s := range matrix {
		group := s.Metric.Fingerprint()
		if c[group] == nil {
			c[group] = make([]float64, hours)
		}
		for _, v := range s.Values {
			if hour := int(v.Timestamp.Time().Sub(first) / time.Hour); hour >= 0 && hour < hours {
				c[group][hour] += sign * float64(v.Value)
			}
		}
	}
}

// shareStillMissed returns the share of a group's missed requests in a span that no human agent has accepted since.
func (b *backlog) shareStillMissed(group model.Fingerprint, span timetext.TimeRange) float64 {
	var unmatched, all, accepted float64
	for hour, missed := range slices.Backward(b.missed[group]) {
		start := b.hours.From.Add(time.Duration(hour) * time.Hour)
		if b.late[group] == nil || !start.Add(time.Hour).After(span.From) {
			break
		}
		missed = max(missed, 0)
		unmatched += b.late[group][hour] // A negative number corrects the extrapolation of earlier hours.
		matched := min(max(unmatched, 0), missed)
		unmatched -= matched
		if start.Before(span.To) {
			all += missed
			accepted += matched
		}
	}
	if all == 0 {
		return 1
	}
	return 1 - accepted/all
}
