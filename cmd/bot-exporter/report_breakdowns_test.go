package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// breakdownValues runs the report command and returns the values of the breakdowns, keyed by the kpi column.
func breakdownValues(t *testing.T, flags ...string) map[string]float64 {
	t.Helper()
	text, _ := runReport(t, "", append(flags, "--format=json")...)
	var rows []struct {
		KPI   string
		Value *float64
	}
	require.NoError(t, json.Unmarshal([]byte(text), &rows))
	values := map[string]float64{}
	for _, row := range rows {
		if name, _, isItem := strings.Cut(row.KPI, ": "); isItem && strings.Contains(name, ", ") && row.Value != nil &&
			!strings.HasSuffix(name, " (in period)") { // Prometheus has only rolling windows
			values[row.KPI] = *row.Value
		}
	}
	return values
}

func TestReportHasTheSameBreakdownsFromPrometheusAsFromEvents(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	day := time.Date(2026, 3, 11, 0, 0, 0, 0, time.UTC)
	released := day.Add(14 * time.Hour)
	sim := simulate.New(simulate.Config{Seed: 3, Start: day.Add(-6 * time.Hour), ChatsPerHour: 8, Bots: []simulate.Bot{{Name: "shop"}}})
	var lines []byte
	pending := true
	for at, e := sim.Next(); at.Before(day.Add(30 * time.Hour)); at, e = sim.Next() {
		if pending && at.After(released) {
			pending = false
			lines = fmt.Appendf(lines, `{"specversion":"1.0","id":"r","source":"/ci","type":"bot.custom","time":%q,`+
				`"data":{"bot":"shop","channel":"web","event":"release"}}`+"\n", released.Format(time.RFC3339))
		}
		// Leave the hours around midnight empty, because Prometheus cannot tell on which day their events happened.
		if at.Hour() > 0 && at.Hour() < 22 {
			e.Time = at.UnixNano()
			lines = append(e.AppendJSON(lines, ""), '\n')
		}
	}
	events := testutil.TempFile(t, "events.ndjson", string(lines))
	server := backfilledPrometheus(t, events, "")

	want := breakdownValues(t, "--from=2026-03-11", "--to=2026-03-11", "--events="+events)
	have := breakdownValues(t, "--from=2026-03-11", "--to=2026-03-11", "--prometheus.url="+server.URL())
	require.Greater(t, len(want), 250)
	for key, v := range want {
		if v > 0 {
			require.Contains(t, have, key)
		}
		require.InDelta(t, v, have[key], 0.02*v+0.001, key) // Prometheus extrapolates to the ends of the day
	}

	api, err := httpclient.Prometheus(server.URL(), "")
	require.NoError(t, err)
	source := &promsource.Source{API: api, Writer: promql.Rules()}
	for _, from := range []string{"2026-03-11", "0001-01-01"} {
		period, err := report.ParsePeriod(from, "2026-03-11", day.AddDate(0, 1, 0), time.UTC)
		require.NoError(t, err)
		r, err := report.Make(t.Context(), source, report.Options{Period: period}.Charted())
		require.NoError(t, err)
		require.Equal(t, []string{"shop"}, r.Bots)
		require.Len(t, r.Tables, 12)
		require.Len(t, r.Releases, 1)
		require.WithinDuration(t, released, r.Releases[0].At, 20*time.Minute)
	}
}
