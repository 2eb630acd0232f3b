package promql

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// The golden file has one KPI of each form, as reports and dashboards query it.
func TestKPIQueriesMatchGoldenFile(t *testing.T) {
	var out strings.Builder
	write := func(text string, err error) {
		require.NoError(t, err)
		fmt.Fprintf(&out, "\t%s\n", strings.ReplaceAll(text, "\n", "\n\t\t"))
	}
	report := Rules(`env="a"`)
	replicas := Scope{Target: report.Target, BotChannel: []string{`bot="b"`}, Replicas: []string{"instance", "bot"}, Anchored: true, MinCount: 5}
	board := Dashboard(`env="a"`)
	board.UserWindow = "$window"
	board.Filters = []metric.Label{collectors.Model}
	for _, k := range []collectors.KPI{
		collectors.UserMessageCount, collectors.UniqueUsers, collectors.FallbackRate, collectors.PositiveFeedback, collectors.NoFeedback,
		collectors.PositiveShare, collectors.MessagesPerUserPerDay, collectors.Containment,
		{Name: "Missing is zero", Numerator: collectors.All(collectors.LLMUnpricedCalls), Denominator: collectors.All(collectors.LLMCalls), MissingIsZero: true},
	} {
		fmt.Fprintln(&out, k.Name, "in reports")
		write(report.Report(k, 48*time.Hour, "7d"))
		write(replicas.Report(k, 90*time.Minute, "1d", metric.Bot))
		fmt.Fprintln(&out, k.Name, "on dashboards")
		write(board.KPI(k, Range, "", metric.Bot).PromQL())
		write(board.KPI(k, Range, "3d").PromQL())
		write(board.KPI(k, Interval, "").PromQL())
		write(board.KPI(k, Interval, "3d").PromQL())
	}
	fmt.Fprintln(&out, "Duration and starts of alerts")
	write(replicas.Alerts(2*time.Hour, false))
	write(replicas.Alerts(2*time.Hour, true))
	fmt.Fprintln(&out, "Exporters")
	write(report.KPIsExposed(1500 * time.Millisecond))
	write(report.Targets())
	fmt.Fprintln(&out, "Selectors")
	write(report.Of(collectors.UsersActive).Ago("1d").LastAcrossInstances(metric.Bot).PromQL())
	write(report.Of(collectors.ChatsStarted).ChangeInStep().PromQL())
	write(report.Of(collectors.ChatsOpen).Is(metric.Bot, "a.b", "c").AtEnd().Now().Lowest(metric.Bot).Top(3).PromQL())
	write(replicas.Of(collectors.CSATScore).UpTo(3).Increase("7d:1h").PromQL())
	golden.File(t, "testdata/kpi_queries.txt", out.String())
}

// The operator "or" would drop the series of an optional term that had the same labels as the term before it.
func TestOptionalTermsHaveTheirOwnLabels(t *testing.T) {
	kpis := []collectors.KPI{collectors.SegmentScore}
	for _, m := range collectors.Catalog() {
		kpis = append(kpis, m.KPIs...)
	}
	for _, k := range kpis {
		var before collectors.Series
		for _, term := range k.Numerator.And(k.Denominator).Series {
			if !term.Optional {
				before = term
				continue
			}
			require.False(t, before.Minus || before.AtEnd(), "%s: %s must follow an increase that is added", k.Name, term.Metric.Name)
			if term.Read == collectors.ReadChange { // The query adds a label.
				continue
			}
			require.NotEqual(t, before.Metric.LabelNames(), term.Metric.LabelNames(), "%s: labels of %s", k.Name, term.Metric.Name)
		}
	}
}
