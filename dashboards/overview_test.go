package dashboards

import (
	"slices"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// firstScreenLines is the number of grid lines that a laptop with 1366×768 pixels shows.
const firstScreenLines = 16

func overviewPanel(t *testing.T, all []Dashboard, titlePrefix string) Panel {
	t.Helper()
	panels := all[slices.IndexFunc(all, func(d Dashboard) bool { return d.UID == overviewUID })].Panels
	i := slices.IndexFunc(panels, func(p Panel) bool { return strings.HasPrefix(*p.Title, titlePrefix) })
	require.GreaterOrEqual(t, i, 0, "the overview has no panel %q", titlePrefix)
	return panels[i]
}

func TestOverviewKPIsLinkToTheirDashboards(t *testing.T) {
	all := allDashboards(t)
	removed := func(uid string) bool {
		return !slices.ContainsFunc(all, func(d Dashboard) bool { return d.UID == uid })
	}
	for title, want := range map[string][]string{
		"Users": {"bot-users"}, "Chats": {"bot-chats"}, "Chat handover rate": {"bot-handover"},
		"CSAT score": {"bot-satisfaction"}, "LLM cost": {"bot-llm"},
		"Containment rate":             {"bot-chats", "bot-topics", "bot-segments"},
		"Containment rate over time":   {"bot-chats", "bot-topics", "bot-segments"},
		"Chat handover rate over time": {"bot-handover"}, "CSAT score over time": {"bot-satisfaction"},
	} {
		t.Run(title, func(t *testing.T) {
			if removed(want[0]) {
				t.Skip("the module was removed")
			}
			var got []string
			for _, l := range overviewPanel(t, all, title).FieldConfig.Defaults.Links {
				uid, _, _ := strings.Cut(strings.TrimPrefix(*l.Url, "/d/"), "?")
				got = append(got, uid)
			}
			assert.Equal(t, slices.DeleteFunc(want, removed), got)
		})
	}
}

func TestOverviewComparesWithLastWeekByDefault(t *testing.T) {
	all := allDashboards(t)
	variables := all[slices.IndexFunc(all, func(d Dashboard) bool { return d.UID == overviewUID })].Classic.Templating.List
	compare := variables[slices.IndexFunc(variables, func(v dashboard.VariableModel) bool { return v.Name == "compare" })]
	assert.Equal(t, option("1w earlier", "1w"), offsetFor(t, day, *compare.Current.Value.String, *compare.Current.Text.String))
}

func TestOverviewCountsUsersOverItsDefaultTimeRange(t *testing.T) {
	all := allDashboards(t)
	overview := all[slices.IndexFunc(all, func(d Dashboard) bool { return d.UID == overviewUID })].Classic
	variables := overview.Templating.List
	window := variables[slices.IndexFunc(variables, func(v dashboard.VariableModel) bool { return v.Name == "window" })]
	assert.Equal(t, "now-24h", overview.Time.From)
	assert.Equal(t, "1d", *window.Current.Value.String)
}
