package main

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// helpDesk gets a request every six minutes. While it is open, it accepts four of five requests in time. A request
// comes 40 seconds before each full hour, so its wait crosses the ends of the periods.
type helpDesk struct {
	isClosed       func(moment) bool
	answersBacklog bool // otherwise, the requests of the closed hours stay missed
}

// deskRequest is a handover request. Its acceptance is 0 if no human agent comes.
type deskRequest struct{ asked, accepted moment }

func (d helpDesk) requests(until moment) (list []deskRequest) {
	waits := []time.Duration{30 * time.Second, 9 * time.Minute, time.Minute, 4 * time.Minute, 2 * time.Minute}
	for asked := moment(5*time.Minute + 20*time.Second); asked < until; asked += moment(6 * time.Minute) {
		r := deskRequest{asked: asked}
		switch {
		case !d.isClosed(asked):
			r.accepted = asked + moment(waits[len(list)%len(waits)])
		case d.answersBacklog:
			r.accepted = asked
			for d.isClosed(r.accepted) {
				r.accepted += moment(6 * time.Minute)
			}
		}
		list = append(list, r)
	}
	return list
}

// trueServiceLevel counts the requests that were accepted in time, or became too late, in a period. It returns NaN if no request has ever been accepted.
func (d helpDesk) trueServiceLevel(from, until moment) float64 {
	requests := d.requests(until)
	if !slices.ContainsFunc(requests, func(r deskRequest) bool { return r.accepted != 0 }) {
		return math.NaN()
	}
	var inTime, all float64
	for _, r := range requests {
		decided := r.asked + moment(5*time.Minute)
		isInTime := r.accepted != 0 && r.accepted <= decided
		if isInTime {
			decided = r.accepted
		}
		if decided < from || decided >= until {
			continue
		}
		all++
		if isInTime {
			inTime++
		}
	}
	return inTime / all
}

// count applies the events up to a time. No chat is ended, so a missed request waits until its chat times out.
func (d helpDesk) count(set *collectors.Set, until moment) {
	var events []*event.Event
	for chat, r := range d.requests(until) {
		add := func(kind event.Kind, at moment) {
			e := event.New(kind, "/shop", strconv.Itoa(len(events)), at.time())
			e.Bot, e.Channel = "shop", "web"
			e.Chat = strconv.Itoa(chat)
			e.User = e.Chat
			if kind == event.HandoverRequested {
				e.Via = event.ViaTakeover
			}
			events = append(events, &e)
		}
		add(event.MessageUser, r.asked)
		add(event.HandoverRequested, r.asked)
		if r.accepted != 0 && r.accepted < until {
			add(event.HandoverAccepted, r.accepted)
		}
	}
	slices.SortStableFunc(events, func(a, b *event.Event) int { return cmp.Compare(a.Time, b.Time) })
	for _, e := range events {
		set.Apply(e.Time, e, nil)
	}
	set.AdvanceTo(until.time().UnixNano())
}

// reportSources returns the events and the report history as they are at a time.
func (d helpDesk) reportSources(now moment) map[string]report.Source {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	d.count(set, now)
	return map[string]report.Source{
		"history": &report.HistorySource{Files: recorder.Unstored(now.time().UnixNano()), Settings: cfg.Session},
		"events": &report.Events{Config: cfg, Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
			d.count(set, now)
			return now.time(), nil
		}},
	}
}

// serviceLevel returns the KPI and the counter of acceptances without times. It looks them up, because the handover module must
// stay deletable.
func serviceLevel() (kpi collectors.KPI, untimed *metric.Def) {
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			if k.Name == "Service level" {
				kpi = k
			}
		}
		for _, d := range m.Defs {
			if d.Name == "bot_handover_untimed_total" {
				untimed = d
			}
		}
	}
	return kpi, untimed
}

func reportedServiceLevel(t *testing.T, source report.Source, from, until moment) float64 {
	t.Helper()
	period, err := report.ParsePeriod(from.time().Format(time.RFC3339), until.time().Format(time.RFC3339), until.time(), time.UTC)
	require.NoError(t, err)
	r, err := report.Make(t.Context(), source, report.Options{Period: period, RowsOnly: true})
	require.NoError(t, err)
	kpi, _ := serviceLevel()
	i := slices.IndexFunc(r.Rows, func(row report.Row) bool { return row.KPI == kpi.Name })
	if i < 0 {
		return math.NaN()
	}
	return r.Rows[i].Value
}

// queriedValue returns the only value of a query, or NaN if it has no result.
func queriedValue(t *testing.T, scrapes promtest.History, query string, at moment) float64 {
	t.Helper()
	samples := scrapes.At(t, query, at.time())
	if len(samples) == 0 {
		return math.NaN()
	}
	require.Len(t, samples, 1)
	return samples[0].F
}

func TestServiceLevelMatchesTheCountedRequests(t *testing.T) {
	testutil.Slow(t)
	const chartWindow = 3 * time.Hour
	boards, err := botTableDashboards()
	require.NoError(t, err)
	board := boards[slices.IndexFunc(boards, func(d dashboards.Dashboard) bool { return d.UID == "bot-handover" })]
	panel := func(title string) *dashboards.Panel {
		return &board.Panels[slices.IndexFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title == title })]
	}
	tile := panel("Service level")
	chart := panel("Service level over time")

	outage := between(on(1, 10), on(1, 16))
	duringAndAfter := []moment{on(1, 10), on(1, 11), on(1, 13), on(1, 16), on(1, 17), on(1, 19), on(1, 22), on(2, 0)}
	for name, c := range map[string]struct {
		helpDesk
		from moment // the start of the tile's range and of the report's period
		ends []moment
	}{
		"outage":                {helpDesk{outage, false}, on(1, 0), duringAndAfter},
		"outage with a backlog": {helpDesk{outage, true}, on(1, 0), duringAndAfter},
		"closed at night":       {helpDesk{outsideHours(8, 18), true}, on(1, 0), []moment{on(1, 3), on(1, 9), on(1, 12), on(1, 20), on(2, 0)}},
		"calm week":             {helpDesk{between(0, 0), false}, on(1, 0), []moment{on(8, 0)}},
		"no human agents":       {helpDesk{since(0), false}, on(1, 0), []moment{on(1, 12)}},
	} {
		t.Run(name, func(t *testing.T) {
			last := c.ends[len(c.ends)-1]
			steps := backfill.Range{From: on(0, 0).time(), Until: last.time(), Step: time.Minute}
			kpi, untimed := serviceLevel()
			inputs := append(slices.Clone(tile.Metrics), untimed, collectors.Messages)
			data := recordBlocks(t, "bots", steps, func(set *collectors.Set) { c.count(set, last) }, inputs...)
			scrapes := readBlocks(t, data, func(labels.Labels) bool { return true })
			nextDay := c.reportSources(last + on(1, 0))
			for _, now := range c.ends {
				at := now.time().Format("Mon 15:04")
				want := c.trueServiceLevel(c.from, now)
				for name, source := range c.reportSources(now) {
					assert.InDelta(t, want, reportedServiceLevel(t, source, c.from, now), 1e-9, "%s on %s", name, at)
					assert.InDelta(t, want, reportedServiceLevel(t, nextDay[name], c.from, now), 1e-9, "%s up to %s, read later", name, at)
				}

				view := dashboards.View{Range: time.Duration(now - c.from), Step: 10 * time.Minute, Smoothing: chartWindow, End: now.time()}
				shown := func(p *dashboards.Panel) float64 {
					return queriedValue(t, scrapes, grafanatest.SelectValues(view, p.Queries()[0].Expr, nil), now)
				}
				assert.InDelta(t, want, shown(tile)/100, 0.01, "tile on %s", at)
				firstSample := now - moment(chartWindow-5*time.Minute) // The chart reads a sample every five minutes.
				assert.InDelta(t, c.trueServiceLevel(firstSample, now), shown(chart), 0.03, "chart on %s", at)

				query, err := promql.Scope{HideUnknown: true}.Report(kpi, view.Range, "")
				require.NoError(t, err)
				assert.InDelta(t, want, queriedValue(t, scrapes, query, now), 0.01, "report from Prometheus on %s", at)
			}
		})
	}
}
