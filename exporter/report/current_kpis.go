package report

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Current returns the current KPIs for each bot and channel. Counts are totals since counting
// began. Unique users are for the rolling window that is closest to one day. The families must not
// be modified during the call.
func Current(families []metric.Family, now time.Time, windows []time.Duration) (*Sheet, error) {
	return currentSheet(families, now, Options{Windows: windows, By: []string{metric.Bot.Name, metric.Channel.Name}})
}

// Headlines returns the current values of the few KPIs that each module declares as its headlines,
// aggregated over all bots and channels. If a KPI is a list, such as chats by topic, only its
// largest item is kept. Costs are the exception and keep a row for each currency.
func Headlines(families []metric.Family, now time.Time, windows []time.Duration) (*Sheet, error) {
	s, err := currentSheet(families, now, Options{Windows: windows, headlines: true})
	if err != nil {
		return nil, err
	}
	all := s.Rows
	s.Rows = nil
	for i := range all {
		r := &all[i]
		last := len(s.Rows) - 1
		if last < 0 || s.Rows[last].Module != r.Module || s.Rows[last].KPI != r.KPI || r.Unit == collectors.UnitMoney {
			s.Rows = append(s.Rows, *r)
		} else if r.Value > s.Rows[last].Value {
			s.Rows[last] = *r
		}
	}
	return s, nil
}

func currentSheet(families []metric.Family, now time.Time, o Options) (*Sheet, error) {
	day := timetext.TimeRange{From: now.Add(-24 * time.Hour), To: now}
	o.Period = Period{TimeRange: day, requested: day}
	r, err := Make(context.Background(), currentSource{families, now}, o)
	if err != nil {
		return nil, err
	}
	r.Compared = false
	return &r.Sheet, nil
}

// currentSource is a Source that has only the current totals and no history.
type currentSource struct {
	families []metric.Family
	now      time.Time
}

func (s currentSource) Read(_ context.Context, q *Query) (*Result, error) {
	result := s.totals(q)
	result.Progress = s.totals(q.Progress)
	return result, nil
}

// totals returns a Result that has the totals in the last span of q.
func (s currentSource) totals(q *Query) *Result {
	l := newLedger(s.families, q)
	totals := l.read(s.now.UnixNano())
	result := &Result{Pairs: pairsOf(s.families), Senders: SendersIn(s.families)}
	l.senders = result.Senders
	for kpi := range q.KPIs {
		l.evaluate(kpi, len(q.Spans)-1, nil, totals, result)
	}
	return result
}
