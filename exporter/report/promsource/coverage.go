package promsource

import (
	"context"
	"fmt"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// coverage returns the parts of s for which Prometheus has data. There can be gaps because
// Prometheus was set up late, has a short retention period or was down.
func (p *Source) coverage(ctx context.Context, s timetext.TimeRange) ([]timetext.TimeRange, error) {
	const steps = 5000 // points per query; Prometheus rejects more than 11,000
	step := max(s.Length()/steps, time.Minute).Round(time.Minute)
	list, err := p.sampledSpans(ctx, s, step)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, p.explainNoData(ctx, s.To)
	}
	if first := list[0].From; first.After(s.From) { // the report prints when the data starts, so find that time more precisely
		exact, err := p.sampledSpans(ctx, timetext.TimeRange{From: first.Add(-step), To: first}, max(step/steps, time.Second))
		if err != nil {
			return nil, err
		}
		if len(exact) > 0 {
			list[0].From = exact[0].From
		}
	}
	return list, nil
}

// sampledSpans returns the parts of the time range s in which Prometheus has KPI samples. The step
// argument is the precision of their start and end times.
func (p *Source) sampledSpans(ctx context.Context, s timetext.TimeRange, step time.Duration) (list []timetext.TimeRange, err error) {
	const lookback = 5 * time.Minute // Prometheus's default lookback delta
	text, err := p.Writer.KPIsExposed(max(step, lookback))
	if err != nil {
		return nil, err
	}
	end := s.To
	length := (s.Length() + step - 1) / step * step // rounded up to whole steps
	queryLength := maxQueryRange / step * step      // rounded down to whole steps
	for at := end.Add(-length); !at.After(end); at = at.Add(queryLength + step) {
		last := at.Add(queryLength)
		if last.After(end) {
			last = end
		}
		matrix, err := p.queryRange(ctx, text, v1.Range{Start: at, End: last, Step: step})
		if err != nil {
			return nil, err
		}
		for _, series := range matrix {
			for _, v := range series.Values {
				at := v.Timestamp.Time().In(end.Location())
				if n := len(list) - 1; n >= 0 && at.Sub(list[n].To) <= step {
					list[n].To = at
				} else {
					list = append(list, timetext.TimeRange{From: at, To: at})
				}
			}
		}
	}
	return list, nil
}

// explainNoData returns an error that explains why Prometheus has no KPIs for the period, based on
// the data that it does have.
func (p *Source) explainNoData(ctx context.Context, end time.Time) error {
	now := time.Now().In(end.Location())
	first, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.KPIsExposed(24 * time.Hour) }, now)
	if err != nil {
		return err
	}
	if len(first) > 0 {
		// Suggest starting yesterday, because today may be only minutes old.
		return &report.NoDataError{Available: timetext.TimeRange{From: now.AddDate(0, 0, -1), To: now},
			Message: fmt.Sprintf("Prometheus has recent bot metrics, but none for the period ending %s; try --from=%s",
				end.Format(time.DateTime), now.AddDate(0, 0, -1).Format(time.DateOnly))}
	}
	jobs, warnings, _, err := p.API.LabelValues(ctx, model.JobLabel, nil, end.Add(-24*time.Hour), end)
	if err := checkResponse(warnings, err); err != nil {
		return err
	}
	if len(jobs) == 0 {
		return report.NoDataf("Prometheus has no data for the period ending %s, probably because of its retention limit or "+
			"because it was set up later; choose another period with --from and --to, add historical data with "+
			"\"bot-exporter backfill\", or omit --prometheus.url to use the events instead", end.Format(time.DateTime))
	}
	names := make([]string, len(jobs))
	for i, j := range jobs {
		names[i] = string(j)
	}
	return report.NoDataf("Prometheus has no bot metrics for the period ending %s, but it has data for the jobs %s; check that "+
		"one of these jobs scrapes the exporter, that the exporter was running, and that --prometheus.selector matches it",
		end.Format(time.DateTime), strings.Join(names, ", "))
}
