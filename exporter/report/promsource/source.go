// Package promsource reads the values of a report from a Prometheus server.
package promsource

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Source is a [report.Source] that queries a Prometheus server. Its values are estimates, because
// Prometheus knows the counters only at scrape times.
type Source struct {
	API    v1.API
	Writer QueryWriter
	Merged func(Copies) QueryWriter // used instead of Writer if several targets count the same stream
}

// QueryWriter builds the PromQL queries for a report.
type QueryWriter interface {
	// Report returns a query for a KPI over a period of the given length that ends at the
	// evaluation time. The users argument names the rolling window for unique users, such as 7d.
	Report(k collectors.KPI, length time.Duration, users string, by ...metric.Label) (string, error)
	// KPIsExposed returns a query that has a result if an exporter exposed KPIs within the given
	// duration before the evaluation time.
	KPIsExposed(before time.Duration) (string, error)
	// BotsWith returns a query for the bots for which one of the counters was above 0 within the given duration.
	BotsWith(counters collectors.Count, before time.Duration) (string, error)
	// Targets returns a query for the time of the first event of each target that exposes KPIs.
	Targets() (string, error)
	// TimeZones returns a query for the time zones of the exporters within the given duration, which can be 0.
	TimeZones(before time.Duration) (string, error)
	// Alerts returns a query for the number of seconds that each alert fired during the period,
	// grouped by alert name and bot. If the second argument is true, the query instead counts how
	// often each alert started firing. If alerting rules are being evaluated, the result also has
	// one series without an alert name.
	Alerts(length time.Duration, began bool) (string, error)
}

// Read implements [report.Source].
func (p *Source) Read(ctx context.Context, q *report.Query) (*report.Result, error) {
	result := &report.Result{Estimated: true}
	var err error
	if result.Coverage, err = p.coverage(ctx, timetext.TimeRange{From: q.Previous.From, To: q.Period.To}.Since(time.Unix(0, 0))); err != nil {
		if noData := (*report.NoDataError)(nil); errors.As(err, &noData) {
			noData.Period = q.Period
		}
		return nil, err
	}
	q.AdaptTo(report.Capabilities{Coverage: result.Coverage})
	if _, early := q.EarlyEnd(result); early || result.CheckCoverage(q.Period) != nil {
		return result, nil
	}
	sampled := timetext.TimeRange{From: result.Coverage[0].From, To: result.Coverage[len(result.Coverage)-1].To}
	targets, err := p.targets(ctx, sampled)
	if err != nil {
		return nil, err
	}
	plan := planMerge(targets, sampled)
	result.MergeNotes = plan.notes()
	if result.Pairs, err = p.pairs(ctx, plan, sampledPart(result, q.Period)); err != nil {
		return nil, err
	}
	if err := q.Filter.Check(result.Pairs); err != nil {
		return nil, err
	}
	if result.Senders, err = p.senders(ctx, sampledPart(result, q.Previous), sampledPart(result, q.Period)); err != nil {
		return nil, err
	}
	result.Summary = result.OfSameInput()
	result.Tables = result.OfSameInput()
	result.Events = result.OfSameInput()
	result.Progress = result.OfSameInput()
	answers := []*report.Result{result, result.Summary, result.Events, result.Progress}
	for i, query := range []*report.Query{q, q.Summary, q.Events, q.Progress} {
		if err := p.queryAll(ctx, plan, cmp.Or(query, &report.Query{}), answers[i]); err != nil {
			return nil, err
		}
	}
	if q.Parts != nil {
		result.ReadPartsOnDemand(q.Parts.KPIs, func(q *report.Query, into *report.Result) error { return p.queryAll(ctx, plan, q, into) })
	}
	if err := p.alerts(ctx, sampledPart(result, q.Period), result); err != nil {
		return nil, err
	}
	if q.Tables != nil {
		if err := p.details(ctx, plan, q, result); err != nil {
			return nil, err
		}
	}
	if q.Filter != (report.Pair{}) {
		// Keep the alerts without a bot, because a failure of the exporter affects every bot.
		result.Alerts = slices.DeleteFunc(result.Alerts, func(alert report.Alert) bool {
			isSelected := func(p report.Pair) bool { return p.Bot == alert.Bot && q.Filter.Matches(p) }
			return alert.Bot != "" && !slices.ContainsFunc(result.Pairs, isSelected)
		})
	}
	for kpi := range result.Values {
		if !q.KPIs[kpi].AtEnd() {
			return result, nil
		}
	}
	return nil, report.NoDataf("Prometheus has fewer than two samples in the period; choose a longer period, or add historical " +
		"data with \"bot-exporter backfill\"")
}

// details adds the data of a detailed report to the given Result, which must already have the alerts.
func (p *Source) details(ctx context.Context, plan mergePlan, q *report.Query, result *report.Result) error {
	if !result.CopyTableValues(q) {
		if err := p.queryAll(ctx, plan, q.Tables, result.Tables); err != nil {
			return err
		}
	}
	if q.Channels != nil {
		result.Channels = result.OfSameInput()
		if err := p.queryAll(ctx, plan, q.Channels, result.Channels); err != nil {
			return err
		}
	}
	if err := p.releases(ctx, p.writer(plan, nil), q, result); err != nil {
		return err
	}
	return p.alertDates(ctx, sampledPart(result, q.Period), result)
}

// pairs returns the bots and channels that have series in the period.
func (p *Source) pairs(ctx context.Context, plan mergePlan, period timetext.TimeRange) (list []report.Pair, err error) {
	series, err := p.queryInstant(ctx, func() (string, error) {
		return p.writer(plan, nil).Report(collectors.Chats, period.Length(), "", metric.Bot, metric.Channel)
	}, period.To)
	for _, s := range series {
		list = append(list, report.Pair{Bot: labelValue(s.Metric, metric.Bot), Channel: labelValue(s.Metric, metric.Channel)})
	}
	return list, err
}

// queryAll fetches the value of each KPI in q for each of its time spans, and stores the values in
// the given Result.
func (p *Source) queryAll(ctx context.Context, plan mergePlan, q *report.Query, result *report.Result) error {
	spans := make([]timetext.TimeRange, len(q.Spans))
	for i, s := range q.Spans {
		spans[i] = sampledPart(result, s)
	}
	runs, err := p.runs(ctx, plan, spans)
	if err != nil {
		return err
	}
	for i := range q.KPIs {
		wanted := len(q.SpansOf(&q.KPIs[i]))
		late, err := p.queryBacklog(ctx, p.writer(plan, nil), onlySenders(q.KPIs[i], result), q.Labels(&q.KPIs[i]), spans)
		if err != nil {
			return err
		}
		for _, r := range runs {
			r.indexes = slices.DeleteFunc(slices.Clone(r.indexes), func(span int) bool { return span >= wanted })
			if len(r.indexes) == 0 {
				continue
			}
			if err := p.queryKPI(ctx, q, i, r, &late, result); err != nil {
				return err
			}
			if err := q.CheckSize(func(kpi int) int { return len(result.Values[kpi]) }); err != nil {
				return err
			}
		}
	}
	return nil
}

// sampledPart cuts off the part of s that is long before the first sample, so that the cost of a query
// does not grow with a period that starts in the distant past. The margin is wider than the
// imprecision of the coverage.
func sampledPart(result *report.Result, s timetext.TimeRange) timetext.TimeRange {
	return s.Since(result.Coverage[0].From.Add(-maxQueryRange))
}

// alerts queries the alerts that fired during s and stores them in the given Result, longest first.
func (p *Source) alerts(ctx context.Context, s timetext.TimeRange, result *report.Result) error {
	times := map[string]float64{}
	for _, began := range []bool{true, false} {
		list, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.Alerts(s.Length(), began) }, s.To)
		if err != nil {
			return err
		}
		for _, v := range list {
			id := v.Metric.String()
			name := string(v.Metric[model.AlertNameLabel])
			bot := labelValue(v.Metric, metric.Bot)
			result.RulesEvaluated = true
			if began {
				times[id] = float64(v.Value)
			} else if name != "" {
				result.Alerts = append(result.Alerts, report.Alert{Name: name, Bot: bot, Times: times[id], Seconds: float64(v.Value)})
			}
		}
	}
	slices.SortFunc(result.Alerts, func(x, y report.Alert) int {
		return cmp.Or(cmp.Compare(y.Seconds, x.Seconds), strings.Compare(x.Bot+x.Name, y.Bot+y.Name))
	})
	return nil
}

// queryKPI queries one KPI for a sequence of adjacent spans and stores the values in the given
// Result.
func (p *Source) queryKPI(ctx context.Context, q *report.Query, kpi int, r spanRun, late *backlog, result *report.Result) error {
	k := &q.KPIs[kpi]
	by := q.Labels(k)
	text, err := r.writer.Report(onlySenders(withoutLateAcceptances(*k), result), r.Length(), q.UserWindow, by...)
	if err != nil {
		return err
	}
	times := r.queryRange(k.AtEnd())
	matrix, err := p.queryRange(ctx, text, times)
	if err != nil {
		return err
	}
	for _, s := range matrix {
		group := make([]string, len(by))
		for i, l := range by {
			group[i] = labelValue(s.Metric, l)
		}
		for _, v := range s.Values {
			after := v.Timestamp.Time().Sub(times.Start)
			step := int(after.Round(r.Length()) / r.Length())
			if off := after - time.Duration(step)*r.Length(); step < 0 || step >= len(r.indexes) || off.Abs() > time.Second {
				return fmt.Errorf("unexpected response from Prometheus: it has a sample at %s, which the query did not "+
					"request; check whether a proxy is changing the response",
					v.Timestamp.Time().In(r.To.Location()).Format(time.DateTime))
			}
			number := float64(v.Value) * late.shareStillMissed(s.Metric.Fingerprint(), q.Spans[r.indexes[step]])
			if k.Unit == collectors.UnitCount {
				number = math.Round(number)
			}
			result.Put(kpi, r.indexes[step], group, number)
		}
	}
	return nil
}

func labelValue(series model.Metric, l metric.Label) string {
	return string(series[model.LabelName(l.Name)])
}
