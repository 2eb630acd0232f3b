package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// recordedQuery is a query that fakePrometheus received, with its time range.
type recordedQuery struct {
	query      string
	start, end time.Time
	step       time.Duration
}

// fakePrometheus starts a server that returns 1 for every requested timestamp. It returns a checker
// that uses the server, and the list in which the server records its queries.
func fakePrometheus(t *testing.T, now time.Time, span time.Duration) (*checker, *[]recordedQuery) {
	t.Helper()
	var list []recordedQuery
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		number := func(name string) float64 {
			v, err := strconv.ParseFloat(r.FormValue(name), 64)
			require.NoError(t, err)
			return v
		}
		a := recordedQuery{query: r.FormValue("query")}
		if !strings.HasSuffix(r.URL.Path, "_range") {
			a.start = time.Unix(int64(number("time")), 0)
			fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[%.0f,"1"]}]}}`, number("time"))
		} else {
			a.start, a.end, a.step = time.Unix(int64(number("start")), 0), time.Unix(int64(number("end")), 0), time.Duration(number("step"))*time.Second
			var values []string
			for at := a.start; !at.After(a.end); at = at.Add(a.step) {
				values = append(values, fmt.Sprintf(`[%d,"1"]`, at.Unix()))
			}
			fmt.Fprintf(w, `{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"tool":"t","channel":"c","bot":"b","job":"j"},"values":[%s]}]}}`,
				strings.Join(values, ","))
		}
		list = append(list, a)
	}))
	t.Cleanup(server.Close)
	api, err := httpclient.Prometheus(server.URL, "")
	require.NoError(t, err)
	return &checker{api, now, span}, &list
}

// The check command uses the same query steps as Grafana: 3 hours for a range of a week, and 5
// minutes for a range of an hour. It also rounds the time range down to the step.
func TestCheckUsesGrafanaRangesAndSteps(t *testing.T) {
	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	board := all[slices.IndexFunc(all, func(d dashboards.Dashboard) bool { return d.UID == "bot-custom" })]
	board.Panels = slices.DeleteFunc(board.Panels, func(p dashboards.Panel) bool { return *p.Title != "Custom events over time" })
	now := time.Unix(1_800_000_000, 0)
	for span, step := range map[time.Duration]time.Duration{week: 3 * time.Hour, time.Hour: 5 * time.Minute} {
		t.Run(span.String(), func(t *testing.T) {
			c, list := fakePrometheus(t, now, span)
			require.NoError(t, c.check(t.Context(), []dashboards.Dashboard{board, {Title: "Empty"}}, io.Discard))
			require.Len(t, *list, 2) // the first query only tests the connection
			for _, a := range (*list)[1:] {
				require.Contains(t, a.query, fmt.Sprintf("[%ds]", int(step.Seconds())))
				require.Equal(t, []any{now.Add(-span).Truncate(step), now.Truncate(step), step}, []any{a.start, a.end, a.step})
			}
		})
	}
}

// An alert that fires for two weeks is reported as a single firing with its labels, although the
// range is split into several queries.
func TestBacktestJoinsAFiringAcrossQueryChunks(t *testing.T) {
	_, alerts, err := rules.Rules(rules.Defaults())
	require.NoError(t, err)
	i := slices.IndexFunc(alerts, func(a *rules.Alert) bool { return a.Name == "BotCheckpointStale" })
	now := time.Unix(1_800_000_000, 0)
	c, list := fakePrometheus(t, now, 2*week)
	found, err := c.firings(t.Context(), alerts[i])
	require.NoError(t, err)
	require.Greater(t, len(*list), 4)
	from := now.Add(-2*week + time.Duration(alerts[i].For))
	histories := alertHistories{}
	histories.add(alerts[i], found["j b c tool=t"])
	periods := histories[alerts[i].Name+"\tj b c tool=t"].periods
	require.Equal(t, "1\t13d23h55m\t"+from.Local().Format(timeLayout)+" for 13d23h55m (still firing)", formatIncidents(periods, c.now))
}
