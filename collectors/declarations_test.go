package collectors

import (
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Reports, dashboards and the analysis commands are generated from the modules' declarations, so the golden files show any
// change to a formula, a key or a table in one place.
func TestDeclarationsMatchGoldenFiles(t *testing.T) {
	for _, m := range Catalog() {
		t.Run(m.Name, func(t *testing.T) {
			golden.File(t, filepath.Join("testdata", "declarations", m.Name+".txt"), formatDeclarations(m))
		})
	}
}

func formatDeclarations(m *Module) string {
	var out strings.Builder
	for _, group := range []struct {
		name string
		kpis []KPI
	}{{"KPI", m.KPIs}, {"headline", m.Headlines}, {"detail", m.Details}, {"chat column", m.ChatColumns}, {"unlisted", unlistedKPIs[m.Name]}} {
		for _, k := range group.kpis {
			fmt.Fprintf(&out, "%s %s\n", group.name, formatKPI(m, k))
		}
	}
	for _, b := range m.Breakdowns {
		fmt.Fprintf(&out, "table %s:%s\n", b.Title, formatNonZero("layout", b.Layout, "share", b.Share, "remark", b.Remark != ""))
		for _, d := range b.Dimensions {
			fmt.Fprintf(&out, "  dimension %s: %s\n", d.Heading, d.Label.Name)
		}
		for _, c := range b.Columns {
			fmt.Fprintf(&out, "  column %s%s: %s\n", c.Heading, formatNonZero("listed", c.Listed, "optional", c.Optional), formatKPI(m, c.KPI))
		}
		if b.Layout == WorstFirst {
			rate, cases := b.Ranking()
			fmt.Fprintf(&out, "  ranked by %s of %s\n", b.Columns[rate].Heading, b.Columns[cases].Heading)
		}
	}
	for _, s := range m.Signals {
		fmt.Fprintf(&out, "signal %s:%s\n", s.Name, formatNonZero("evidence", formatSeries(s.Evidence.Series), "reveals", s.Reveals,
			"default", s.HasDefault, "columns", s.Columns, "inferred", s.Inferred, "hiddenBy", s.HiddenBy, "label", s.label,
			"series", formatSeries(s.series)))
	}
	for _, g := range m.UserGauges {
		fmt.Fprintf(&out, "user gauge %s: cohorts %d\n", g.Metric.Name, g.Cohorts)
	}
	if m.Releases.Series != nil {
		fmt.Fprintln(&out, "releases", formatSeries(m.Releases.Series))
	}
	return out.String()
}

func formatKPI(m *Module, k KPI) string {
	var labels, signals, required []string
	for _, s := range k.Requires {
		required = append(required, s.Events)
	}
	for _, l := range k.GroupBy {
		labels = append(labels, l.Name)
	}
	for _, s := range m.Signals {
		if k.Needs(&s) {
			signals = append(signals, s.Name)
		}
	}
	formula := formatSeries(k.Numerator.Series)
	if k.Denominator.Series != nil {
		formula += " / " + formatSeries(k.Denominator.Series)
	}
	options := formatNonZero("by", labels, "requires", required, "lookback", k.Lookback, "remark", k.Remark != "", "needs", signals)
	for _, tally := range []*Tally{k.PerChat.Numerator, k.PerChat.Denominator} {
		if tally != nil {
			options += formatNonZero("tally", tally.Name, "itemized", tally.Item != nil)
		}
	}
	return fmt.Sprintf("%s (%s)%s\n    %s", k.Key(), strings.Join(attributesOf(k), ", "), options, formula)
}

func formatSeries(list []Series) string {
	var terms []string
	for _, s := range list {
		term := s.Metric.Name + map[Read]string{ReadChange: ":change", ReadCount: "_count", ReadSum: "_sum"}[s.Read]
		for _, m := range s.Where {
			term += "{" + m.Label.Name + map[bool]string{false: "=", true: "!="}[m.Not] + strings.Join(m.Values, "|") + "}"
		}
		terms = append(terms, term+formatNonZero("subtracted", s.Minus, "upTo", s.UpTo, "legacy", formatSeries(s.Legacy)))
	}
	return strings.Join(terms, " + ")
}

// formatNonZero formats alternating names and values, and leaves out the zero values.
func formatNonZero(pairs ...any) string {
	var out strings.Builder
	for pair := range slices.Chunk(pairs, 2) {
		if !reflect.ValueOf(pair[1]).IsZero() {
			fmt.Fprintf(&out, " %s=%v", pair[0], pair[1])
		}
	}
	return out.String()
}

func TestWhereFiltersEverySeriesOfACopy(t *testing.T) {
	k := Ratio("", "", All(Messages).withLegacy(All(ToolCalls)), Failed(ToolCalls)).perChat(toolCallTally, nil)
	filtered := k.Where(metric.Bot, "shop")
	require.Equal(t, "bot_messages_total{bot=shop} legacy=bot_tool_calls_total{bot=shop}", formatSeries(filtered.Numerator.Series))
	require.Equal(t, "bot_tool_calls_total{error!=}{bot=shop}", formatSeries(filtered.Denominator.Series))
	require.Zero(t, filtered.PerChat)
	require.Equal(t, "bot_messages_total legacy=bot_tool_calls_total", formatSeries(k.Numerator.Series))
}

func TestKPINeedsASignalOnlyIfItHasTheSameFilter(t *testing.T) {
	calls := All(ToolCalls)
	s := signal("", calls.Is("error", "x"))
	require.True(t, countOf(calls.Is("bot", "shop").Is("error", "x")).Needs(&s))
	for _, c := range []Count{calls, calls.Not("error", "x"), calls.Is("error", "y"), calls.Is("bot", "x"), All(LLMCalls).Is("error", "x")} {
		require.False(t, countOf(c).Needs(&s), formatSeries(c.Series))
	}
}

func TestFilesWithoutAPrefixAreTheModules(t *testing.T) {
	want := []string{"collectors.go", "migrate.go"}
	for _, m := range Catalog() {
		want = append(want, m.Name+".go")
	}
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	isOther := regexp.MustCompile(`^(baseline|kpi|set)[_.]|_test\.go$`).MatchString
	require.ElementsMatch(t, want, slices.DeleteFunc(files, isOther))
}
