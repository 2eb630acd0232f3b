package promsource

import (
	"context"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// timelineStep returns the precision with which the times of releases and alerts in s are found. It is
// a multiple of five minutes, which is the resolution of [QueryWriter.Alerts].
func timelineStep(s timetext.TimeRange) time.Duration {
	const unit, maxSteps = 5 * time.Minute, 2500
	return (s.Length()/maxSteps/unit + 1) * unit
}

// releases finds the releases that q asks for and stores them in the given Result. A release is dated
// to the end of the step in which Prometheus first saw it.
func (p *Source) releases(ctx context.Context, writer QueryWriter, q *report.Query, result *report.Result) error {
	if len(q.Releases.Series) == 0 {
		return nil
	}
	step := timelineStep(sampledPart(result, q.Period))
	// The windows overlap, so that none misses an increase between its last sample and the next window.
	text, err := writer.Report(collectors.Number("Releases", "", q.Releases), 2*step, "", metric.Bot)
	if err != nil {
		return err
	}
	found, err := p.positiveSpans(ctx, text, sampledPart(result, q.ReleaseSpan()), step)
	for id, spans := range found {
		for _, s := range spans {
			result.AddRelease(q, id.Bot, s.From.Add(step))
		}
	}
	return err
}

// alertDates finds the times at which the alerts of the given Result fired during s.
func (p *Source) alertDates(ctx context.Context, s timetext.TimeRange, result *report.Result) error {
	if len(result.Alerts) == 0 {
		return nil
	}
	step := timelineStep(s)
	text, err := p.Writer.Alerts(step, false)
	if err != nil {
		return err
	}
	result.Firing, err = p.positiveSpans(ctx, text, s, step)
	return err
}

// positiveSpans evaluates a query at the end of each step of s. For each alert name and bot, it returns
// the consecutive steps in which the result is positive.
func (p *Source) positiveSpans(ctx context.Context, text string, s timetext.TimeRange,
	step time.Duration) (map[report.AlertID][]timetext.TimeRange, error) {
	found := map[report.AlertID][]timetext.TimeRange{}
	chunk := maxQueryRange / step * step
	for from := s.From.Add(step); !from.After(s.To); from = from.Add(chunk + step) {
		matrix, err := p.queryRange(ctx, text, v1.Range{Start: from, End: from.Add(min(chunk, s.To.Sub(from)/step*step)), Step: step})
		if err != nil {
			return nil, err
		}
		for _, series := range matrix {
			id := report.AlertID{Name: string(series.Metric[model.AlertNameLabel]), Bot: labelValue(series.Metric, metric.Bot)}
			for _, v := range series.Values {
				end := v.Timestamp.Time().In(s.From.Location())
				list := found[id]
				switch last := len(list) - 1; {
				case !(v.Value > 0):
				case last >= 0 && end.Sub(list[last].To) <= step:
					list[last].To = end
				default:
					found[id] = append(list, timetext.TimeRange{From: end.Add(-step), To: end})
				}
			}
		}
	}
	return found, nil
}
