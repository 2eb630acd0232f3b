package reportcmd

import (
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/promsource"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestReportSourceDescribesTheFile(t *testing.T) {
	analysistest.EnterExampleDir(t)
	read := func(name string) (*input.Events, *report.Events) {
		in := commandtest.NewInput(t, name)
		t.Cleanup(in.Close)
		require.NoError(t, in.File.Open(t.Context()))
		source := in.ReportSource(report.Period{}, count.StreamOptions{})
		_, err := source.Run(t.Context(), collectors.New(source.Config))
		require.NoError(t, err)
		require.True(t, source.FromFile)
		require.False(t, source.SinglePass)
		return in, source
	}
	_, source := read("flawed.ndjson")
	_, warnings := source.Notes()
	require.Len(t, warnings, 2, "one about a missing time, and one about rejected events")

	in, source := read("pairs.csv")
	about, warnings := source.Notes()
	require.Equal(t, in.File.Log.Summary.Lines(), about)
	require.Equal(t, in.File.Log.Summary.Warnings, warnings)
	require.Equal(t, &report.ChatLog{NoUsers: true, NoHandovers: true, AlwaysAnswered: true, RowsAreChats: true, Columns: []string{"time", "question", "answer"}}, source.ChatLog)

	require.True(t, commandtest.NewInput(t, "-").ReportSource(report.Period{}, count.StreamOptions{}).SinglePass)
}

func TestHTMLReportSuggestsWhyUnlessItReadsAPipe(t *testing.T) {
	analysistest.EnterExampleDir(t)
	const command = "report --format=html --from=2025-12-03 --to=2025-12-03 --channel=web "
	suggestion := regexp.MustCompile(`bot-exporter why [^<"]*`)
	page := commandtest.RunLine(t, Command, command+"release.ndjson")
	require.Positive(t, strings.Count(page, "<svg"), "charts")
	require.Equal(t, "bot-exporter why 'Fallback rate' --bot=shop --channel=web --from=2025-12-03T00:00:00Z --to=2025-12-03T11:58:02Z --events=DIR/release.ndjson",
		html.UnescapeString(suggestion.FindString(page)))
	require.Empty(t, suggestion.FindString(commandtest.RunLine(t, Command, command+"- < release.ndjson")))
}

func TestReportOfANewInstallationCoversItsFirstDays(t *testing.T) {
	zone := testutil.ZoneAtNoon(t)
	now := time.Now().In(zone)
	settings := testutil.TempFile(t, "config.yml", "time: {zone: "+zone.String()+"}")
	server := analysistest.ServeEvents(t, analysistest.TurnLines(now, "/v1 shop web a", "", ""))
	command := "report --config.file=" + settings + " --nats.url=" + server.URL()
	require.Equal(t, "! bot-exporter: last week has no data, so the report covers the days since "+now.Format(time.DateOnly)+"\n",
		commandtest.RunLine(t, Command, command+" | grep ^$"))
	require.Regexp(t, "^exit code 1: ", commandtest.RunLine(t, Command, command+" --from=2025-12 --to=2025-12"))
}

func TestReportQueriesPrometheusWithTheSelector(t *testing.T) {
	analysistest.EnterExampleDir(t)
	var query atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		query.Store(r.FormValue("query"))
		w.WriteHeader(http.StatusForbidden)
	}))
	defer server.Close()
	command := "report --prometheus.url=" + server.URL + " --nats.url=" + analysistest.ServeEvents(t, "").URL()
	require.NotContains(t, commandtest.RunLine(t, Command, command+` --prometheus.selector=job="a"`), "NATS")
	require.Contains(t, query.Load(), `job="a"`)
	require.Equal(t, "exit code 2: cannot use both a file and --prometheus.url; choose one data source\n", commandtest.RunLine(t, Command, command+" three.ndjson"))
	require.Regexp(t, "^exit code 2: .*missing.yml", commandtest.RunLine(t, Command, command+" --prometheus.config.file=missing.yml"))

	flags := inputflags.PrometheusFlags{URL: server.URL, Selector: `job="a"`}
	require.NoError(t, flags.CheckSelector())
	source, err := flags.Source()
	require.NoError(t, err)
	want := promql.Rules(`job="a"`)
	require.Equal(t, want, source.Writer)
	want.Replicas = []string{"instance", "pod"}
	require.Equal(t, want, source.Merged(promsource.Copies{}))
	flags.Selector = "job="
	require.ErrorContains(t, flags.CheckSelector(), "invalid --prometheus.selector: ")
}

func TestStreamSourceDescribesItsLastRead(t *testing.T) {
	in := commandtest.NewInput(t, "--nats.url="+analysistest.ServeEvents(t, analysistest.ReleaseEvents()).URL())
	var total uint64
	options := count.StreamOptions{Progress: func(_, all uint64) { total = all }}
	in.CheckCommand = "" // as in the exporter
	source := in.ReportSource(report.Period{}, options)
	nc, err := jetstream.Connect(t.Context(), in.NATS)
	require.NoError(t, err)
	defer nc.Close()
	for expired := range 2 {
		until, err := source.Run(t.Context(), collectors.New(source.Config))
		require.NoError(t, err)
		require.NotZero(t, until)
		require.EqualValues(t, 724-expired, total)
		require.Equal(t, expired > 0, source.Expired())
		about, warnings := source.Notes()
		require.Empty(t, about)
		require.Equal(t, []string{"rejected events are missing from the results (1 event); to see why, open the exporter's status page"}, warnings)
		_, err = nc.RequestWithContext(t.Context(), "$JS.API.STREAM.PURGE."+cli.DefaultStream, []byte(`{"seq":2}`))
		require.NoError(t, err)
	}
}
