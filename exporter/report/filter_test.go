package report

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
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
			if !filter.Matches(Pair{e.Bot, e.Channel}) {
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
	require.EqualError(t, Pair{Bot: "shop"}.Check(nil),
		`no data for bot "shop" or for any other bot; choose another period with --from and --to`)
}
