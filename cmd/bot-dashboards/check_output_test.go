package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// engineAPI answers queries with Prometheus's engine, without a server.
type engineAPI struct {
	v1.API
	t       *testing.T
	past    promtest.History
	refused string // queries that contain this text fail
}

func (e engineAPI) Query(_ context.Context, query string, at time.Time, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	if strings.Contains(query, e.refused) {
		return nil, nil, nil, errors.New("refused")
	}
	return make(model.Vector, len(e.past.At(e.t, query, at))), nil, nil, nil
}

func (e engineAPI) QueryRange(_ context.Context, query string, r v1.Range, _ ...v1.Option) (model.Value, v1.Warnings, v1.Infos, error) {
	if strings.Contains(query, e.refused) {
		return nil, nil, nil, errors.New("refused")
	}
	var result model.Matrix
	for _, s := range e.past.Over(e.t, query, r.Start, r.End, r.Step) {
		stream := &model.SampleStream{Metric: model.Metric{}}
		for name, value := range s.Metric.Map() {
			stream.Metric[model.LabelName(name)] = model.LabelValue(value)
		}
		for _, p := range s.Floats {
			stream.Values = append(stream.Values, model.SamplePair{Timestamp: model.Time(p.T)})
		}
		result = append(result, stream)
	}
	return result, nil, nil, nil
}

func atMinute(n int64) time.Time { return time.Unix(60*n, 0) }

// withSeparators replaces the padding between the columns of a table.
func withSeparators(table string) string {
	return regexp.MustCompile(`  +`).ReplaceAllString(table, "|")
}

func TestCheckListsThePanelsWithoutData(t *testing.T) {
	panel := func(title string, instant bool, queries ...string) (p dashboards.Panel) {
		p.Title = &title
		for _, q := range queries {
			p.Targets = append(p.Targets, prometheus.Dataquery{Expr: q, Instant: &instant})
		}
		return p
	}
	api := engineAPI{t: t, refused: "broken"}
	api.past.Load(t, time.Minute, "current 1x60")
	api.past.Load(t, time.Minute, "earlier 1x30")
	mixed := dashboards.Dashboard{Title: "Mixed", Panels: []dashboards.Panel{
		panel("Tile", true, "current", "missing"), panel("Chart", false, "earlier", "missing"), panel("Text", true),
		panel("Old tile (last $window)", true, "earlier"), panel("Empty chart", false, "missing"),
	}}
	empty := dashboards.Dashboard{Title: "Empty", Panels: []dashboards.Panel{panel("Tile", true, "missing")}}
	broken := dashboards.Dashboard{Title: "Broken", Panels: []dashboards.Panel{panel("Tile", true, "broken")}}
	c := &checker{api, atMinute(60), time.Hour}

	var out strings.Builder
	require.NoError(t, c.check(t.Context(), []dashboards.Dashboard{mixed, empty}, &out))
	require.Regexp(t, `^DASHBOARD\|PANELS\|SECONDS\|PANELS WITHOUT DATA\nMixed\|4\|\d+\.\d\|Empty chart, Old tile\nEmpty\|1\|\d+\.\d\|Tile\n$`,
		withSeparators(out.String()))
	require.EqualError(t, c.check(t.Context(), []dashboards.Dashboard{empty}, io.Discard), "no panel has data in the time range; "+noDataAdvice)
	require.EqualError(t, c.check(t.Context(), []dashboards.Dashboard{broken, mixed}, io.Discard),
		`failed to query panel "Tile" of dashboard "Broken": refused`)
}

// The data begins in minute 100. Half of the responses from minute 121 to minute 140 are fallbacks, so
// the rate in ten minutes is above 20% from minute 124 to minute 145.
func TestBacktestReportsFiringsAndSkippedTime(t *testing.T) {
	api := engineAPI{t: t, refused: "broken"}
	for _, series := range []string{
		`bot_exporter_ready{job="j"} _x100 1x100`,
		`bot_events_total{job="j"} _x100 0+100x100`,
		`bot_messages_total{job="j",bot="shop",channel="web",sender="bot"} _x100 0+100x100`,
		`bot_fallbacks_total{job="j",bot="shop",channel="web"} _x100 1000x20 1050+50x19 2000x59`,
	} {
		api.past.Load(t, time.Minute, series)
	}
	cfg, _, err := dashboards.Load(strings.NewReader("rules: {alerts: {BotFallbackRateHigh: {windows: [10m], above: 0.2, for: 3m, sensitivity: off}}}"))
	require.NoError(t, err)
	backtest := func(span time.Duration) (string, error) {
		var out strings.Builder
		err := (&checker{api, atMinute(200), span}).backtest(t.Context(), cfg.Rules, &out)
		return withSeparators(out.String()), err
	}
	at := func(minute int64) string { return atMinute(minute).Format("Mon 2 Jan 15:04") }
	count := len(rules.AlertRules(cfg.Rules))

	out, err := backtest(106 * time.Minute)
	require.NoError(t, err)
	require.Equal(t, fmt.Sprintf(`ALERT|LABELS|TIMES FIRED|TOTAL DURATION|WHEN
BotFallbackRateHigh|j shop web|1|29m|%s for 29m

%d of %d rules would not have fired since %s.
The time from %s to %[4]s was skipped, because Prometheus has no exporter data for it.
Prometheus has no bot_baseline_deviation gauges in the time range, so BotTrafficStopped and the comparisons with usual values were not tested for that time.
`, at(127), count-1, count, at(100), at(94)), out)

	api.refused = "bot_fallbacks_total"
	out, err = backtest(105 * time.Minute)
	require.EqualError(t, err, "failed to evaluate alert BotFallbackRateHigh 10m: refused")
	require.Contains(t, out, " since "+at(95)+".\nPrometheus has no bot_baseline", "a gap of five minutes must not be skipped")

	api.refused = "[1m]"
	_, err = backtest(time.Hour)
	require.EqualError(t, err, "failed to find the exporter's first sample: refused")

	first, err := (&checker{engineAPI{t: t, past: api.past, refused: "broken"}, atMinute(500), 20 * week}).firstSample(t.Context(), "", collectors.Events)
	require.NoError(t, err)
	require.Equal(t, atMinute(100), first)

	cfg.Rules.Selector = `job="other"`
	_, err = backtest(time.Hour)
	require.EqualError(t, err, "no exporter data found in the time range; "+noDataAdvice)
}

func TestCheckFlagsReachTheFirstQuery(t *testing.T) {
	requests := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, _, _ := r.BasicAuth()
		requests <- user + ": " + r.FormValue("query")
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer server.Close()
	check := []string{"check", "--prometheus.url", server.URL, "--prometheus.config.file", configFile(t, "basic_auth: {username: ann}")}
	for flags, want := range map[string]string{
		"":         "ann: vector(1)",
		"--alerts": "ann: group(present_over_time(bot_events_total[7d]))",
		`--alerts --range=17h --selector={env="a"}`: `ann: group(present_over_time(bot_events_total{env="a"}[17h]))`,
	} {
		err := run(t.Context(), slices.Concat(check, strings.Fields(flags)), io.Discard, io.Discard)
		require.ErrorContains(t, err, "client error: 401")
		require.Equal(t, want, <-requests)
	}
	require.ErrorContains(t, run(t.Context(), append(check, "--selector=env=a"), io.Discard, io.Discard), `invalid selector "env=a"`)
}
