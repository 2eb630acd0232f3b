package report

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

func filterPeriod() Period {
	day := time.Date(2026, 3, 22, 0, 0, 0, 0, time.UTC)
	return PeriodOf(day, day, time.UTC)
}

func TestFilterGivesTheReportOfTheMatchingEvents(t *testing.T) {
	for _, filter := range []Pair{{"shop", ""}, {"", "web"}, {"bank", "web"}} {
		o := Options{Period: filterPeriod(), By: []string{"channel"}, Value: ChatValue{4, "EUR"}}
		// Test events are ignored, but they advance the clock as the other bots' events do.
		want, err := Make(t.Context(), simulated(3, shortOr(4.0, 20), func(e *event.Event) {
			if !filter.matches(Pair{e.Bot, e.Channel}) {
				e.Env = "test"
			}
		}), o)
		require.NoError(t, err)
		o.Bot, o.Channel = filter.Bot, filter.Channel
		got, err := Make(t.Context(), simulated(3, shortOr(4.0, 20), nil), o)
		require.NoError(t, err)
		requireSameText(t, render(t, want.CSV), render(t, got.CSV), filter.describe())
		require.Equal(t, fmt.Sprint(summaryTables(want)), fmt.Sprint(summaryTables(got)), filter)
		require.Contains(t, render(t, got.Table), "Sunday, 22 March 2026, "+filter.describe()+"\n")
	}
}

func TestFilterWithoutMatchListsTheAlternatives(t *testing.T) {
	for filter, want := range map[Pair]string{
		{"shp", ""}:     `no data for bot "shp"; set --bot to one of these values: "bank", "shop"`,
		{"shop", "fax"}: `no data for bot "shop" on channel "fax"; set --channel to one of these values: "`,
	} {
		_, err := Make(t.Context(), simulated(3, shortOr(4.0, 20), nil), Options{Period: filterPeriod(), Bot: filter.Bot, Channel: filter.Channel})
		require.ErrorContains(t, err, want)
	}
}

func TestFilterWithoutAnyDataSuggestsAnotherPeriod(t *testing.T) {
	require.EqualError(t, Pair{Bot: "shop"}.check(nil),
		`no data for bot "shop" or for any other bot; choose another period with --from and --to`)
}

func TestFilterAppliesToPrometheusAndItsAlerts(t *testing.T) {
	p := filterPeriod()
	server := &fakePrometheus{numbers: map[string]model.Vector{}, scraped: []timetext.TimeRange{{From: p.From.AddDate(0, 0, -2), To: p.To}}}
	events := func() Source { return recordingSource{metricsOnly{simulated(3, shortOr(4.0, 20), nil)}, server} }
	_, err := Make(t.Context(), events(), Options{Period: p, By: []string{"bot", "channel"}})
	require.NoError(t, err)
	want, err := Make(t.Context(), events(), Options{Period: p, Bot: "shop"})
	require.NoError(t, err)
	query, _ := fakeWriter("").Alerts(p.Length(), false)
	server.alerts = map[string]model.Vector{query: {
		sample(900, "alertname", "BotExporterDown"), sample(600, "alertname", "BotCSATLow", "bot", "bank"),
		sample(300, "alertname", "BotCSATLow", "bot", "shop"),
	}}
	source := &Prometheus{server, fakeWriter("single"), mergingWriter}

	got, err := Make(t.Context(), source, Options{Period: p, Bot: "shop"})
	require.NoError(t, err)
	require.Equal(t, render(t, want.CSV), render(t, got.CSV))
	require.Equal(t, []Alert{{Name: "BotExporterDown", Seconds: 900}, {Name: "BotCSATLow", Bot: "shop", Seconds: 300}}, got.result.Alerts)

	_, err = Make(t.Context(), source, Options{Period: p, Bot: "shp"})
	require.ErrorContains(t, err, `set --bot to one of these values: "bank", "shop"`)
}
