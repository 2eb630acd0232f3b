package dashboards

import (
	"fmt"
	"math"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// The dashboards and files for the default configuration. Tests share them and must not modify
// them.
var (
	defaultDashboards = sync.OnceValues(func() ([]Dashboard, error) { return All(Defaults()) })
	defaultFiles      = sync.OnceValues(func() (map[string][]byte, error) { return Generate(Defaults()) })
)

func allDashboards(t *testing.T) []Dashboard {
	t.Helper()
	list, err := defaultDashboards()
	require.NoError(t, err)
	return list
}

// Links refer to panels by ID, so every panel needs a permanent line in ids.txt. With -generate,
// the test adds the lines for new panels.
func TestEveryPanelHasAnID(t *testing.T) {
	for _, d := range allDashboards(t) {
		seen := map[uint32]bool{}
		has := func(id uint32, title string) {
			line := fmt.Sprintf("%s %d %s\n", d.UID, id, title)
			if golden.Generating() && !strings.Contains(idList, line) {
				idList += line
			}
			assert.True(t, strings.Contains(idList, line), "run make generate: ids.txt needs the line %s", line)
			assert.False(t, seen[id], "%s has the id %d twice", d.UID, id)
			seen[id] = true
		}
		for _, p := range d.Panels {
			has(*p.Id, *p.Title)
		}
		for _, p := range d.Classic.Panels {
			if p.RowPanel != nil {
				has(p.RowPanel.Id, *p.RowPanel.Title)
			}
		}
	}
	if golden.Generating() {
		require.NoError(t, os.WriteFile("ids.txt", []byte(idList), 0o644))
	}
}

// This test checks three layout rules:
//   - Panels must not overlap or leave gaps, which would look like missing panels.
//   - At most six stat panels stand side by side, which gives each 200 pixels on a laptop.
//   - Titles must differ in their first 20 characters, because narrow panels truncate them.
func TestPanelsFillTheGridWithoutOverlap(t *testing.T) {
	for _, d := range allDashboards(t) {
		taken, titles, height := map[[2]uint32]string{}, map[string]bool{}, uint32(0)
		place := func(title string, g *dashboard.GridPos) {
			require.LessOrEqual(t, g.X+g.W, uint32(24), title)
			height = max(height, g.Y+g.H)
			for i := range g.W * g.H {
				at := [2]uint32{g.X + i%g.W, g.Y + i/g.W}
				require.Empty(t, taken[at], "%s: %s overlaps another panel", d.UID, title)
				taken[at] = title
			}
		}
		for _, p := range d.Classic.Panels {
			if r := p.RowPanel; r != nil {
				place(*r.Title, r.GridPos)
			}
		}
		for _, p := range d.Panels {
			place(*p.Title, p.GridPos)
			if p.Type == "stat" {
				require.GreaterOrEqual(t, int(p.GridPos.W), 4, "%s: %s", d.UID, *p.Title)
			}
			start := p.Type + (*p.Title)[:min(len(*p.Title), 20)]
			require.False(t, titles[start], "%s: %s begins like another panel", d.UID, *p.Title)
			titles[start] = true
		}
		for i := range 24 * height {
			require.NotEmpty(t, taken[[2]uint32{i % 24, i / 24}], "%s has a gap in line %d", d.UID, i/24)
		}
	}
}

// Bars are stacked, and they start at their timestamps because each value covers the step
// after it. Lines are not stacked.
func TestOnlyBarsAreStackedAndAlignedAfter(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig)
			if !ok {
				continue
			}
			bars := *c.DrawStyle == common.GraphDrawStyleBars
			require.Equal(t, bars, c.BarAlignment != nil && *c.BarAlignment == common.BarAlignmentAfter, *p.Title)
			require.Equal(t, bars, c.Stacking != nil && *c.Stacking.Mode == common.StackingModeNormal, *p.Title)
		}
	}
}

// A chart's step must cover at least one scrape for a gauge, and five scrapes for a counter's
// increase. Charts of increases have at most 48 steps, so that readers can tell the steps apart.
func TestChartStepsCoverEnoughScrapes(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			for _, q := range p.Queries() {
				if !strings.Contains(q.Expr, string(promql.Interval)) {
					continue
				}
				step, err := time.ParseDuration(*p.Interval)
				require.NoError(t, err)
				minStep, maxDataPoints := time.Minute, 360.0
				if strings.Contains(q.Expr, "increase(") {
					minStep = 5 * time.Minute
					if !*q.Instant {
						maxDataPoints = 48
					}
				}
				require.GreaterOrEqual(t, step, minStep, *p.Title)
				require.LessOrEqual(t, *p.MaxDataPoints, maxDataPoints, *p.Title)
			}
		}
	}
}

// This test checks the texts and number formats of every panel:
//   - The description is a full sentence, and there is a specific text for missing data.
//   - Shares and counts outside charts have a fixed number of decimals. Durations need not, because they would read "919.7 ms".
//   - Each axis of a chart has a single unit. Unless it shows counts, it has automatic decimals, so that its axis does not read "15.000 ms".
func TestEveryPanelHasDescriptionAndValueFormat(t *testing.T) {
	sentence := regexp.MustCompile(`(?s)^\p{Lu}.*\.$`)
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			fields := p.FieldConfig.Defaults
			require.Regexp(t, sentence, *p.Description)
			require.NotContains(t, []string{"", "No data"}, *fields.NoValue, "%s: call noValue to explain what an empty panel means", *p.Title)
			switch unit := *fields.Unit; {
			case p.Type != "timeseries":
				require.True(t, fields.Decimals != nil || unit == unitPlain || unit == unitWhen || unit == unitSeconds, *p.Title)
			case unit == unitCount:
				require.Zero(t, *fields.Decimals, *p.Title)
			default:
				require.Nil(t, fields.Decimals, *p.Title)
			}
			for _, o := range p.FieldConfig.Overrides {
				require.NotEmpty(t, o.Properties, "%s: Grafana fails on null", *p.Title)
				rightAxis := slices.ContainsFunc(o.Properties, func(f dashboard.DynamicConfigValue) bool { return f.Id == "custom.axisPlacement" })
				for _, f := range o.Properties {
					if p.Type == "timeseries" && !rightAxis {
						require.NotEqual(t, "unit", f.Id, "%s: two units on one axis", *p.Title)
					}
					if f.Id == "custom.hidden" {
						require.Contains(t, o.Properties, hide()[1].DynamicConfigValue, "%s: Grafana 12.2 shows the column", *p.Title)
					}
				}
			}
		}
	}
}

// Opening a dashboard runs a limited number of queries.
func TestDashboardsOpenWithFewQueries(t *testing.T) {
	for _, d := range allDashboards(t) {
		queries := 0
		for _, p := range d.Classic.Panels {
			if p.Panel != nil {
				queries += len((&Panel{Panel: *p.Panel}).Queries())
			}
		}
		assert.LessOrEqual(t, queries, 57, d.UID)
	}
}

// Users cannot adapt a panel whose values pass through a long chain of transformations.
func TestPanelsHaveFewTransformations(t *testing.T) {
	limits := map[string]int{"table": 4, "stat": 2, "bargauge": 2} // charts need none
	// These tables would otherwise make Prometheus read large metrics several times.
	calculated := map[string]int{"Topics, worst first": 19, "Models": 6, "Tools": 6}
	panels, plain := 0, 0
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			assert.LessOrEqual(t, len(p.Transformations), max(limits[p.Type], calculated[*p.Title]), "%s: %s", d.UID, *p.Title)
			panels++
			if len(p.Transformations) == 0 {
				plain++
			}
		}
	}
	assert.Greater(t, 2*plain, panels, "most panels must have no transformation")
}

// Each palette color has enough WCAG contrast in both Grafana themes, and the generated files use
// no other colors.
func TestColorsAreLegibleAndFromThePalette(t *testing.T) {
	const onDark, onLight = 0.0105, 1 // luminance of #181B1F and of white
	palette := []string{positive, negative, warning, neutral, primary, second, third}
	for _, c := range palette {
		luminance := 0.0
		for i, part := range []float64{0.2126, 0.7152, 0.0722} {
			v, err := strconv.ParseUint(c[1+2*i:3+2*i], 16, 8)
			require.NoError(t, err)
			luminance += part * math.Pow((float64(v)/255+0.055)/1.055, 2.4)
		}
		require.GreaterOrEqual(t, (luminance+0.05)/(onDark+0.05), 4.5, c)
		require.GreaterOrEqual(t, (onLight+0.05)/(luminance+0.05), 3.0, c)
	}
	palette = append(palette, plain, "transparent")
	files, err := defaultFiles()
	require.NoError(t, err)
	for path, b := range files {
		for _, m := range regexp.MustCompile(`"(?:color|fixedColor)": "([^"]+)"`).FindAllSubmatch(b, -1) {
			require.Contains(t, palette, string(m[1]), path)
		}
	}
}

// A column needs 8 pixels per letter of its heading, plus padding and the filter icon, or Grafana
// truncates the heading.
func TestColumnsAreWideEnoughForTheirHeadings(t *testing.T) {
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			for _, o := range p.FieldConfig.Overrides {
				set := map[string]any{}
				for _, f := range o.Properties {
					set[f.Id] = f.Value
				}
				if p.Type != "table" || o.Matcher.Id != "byName" || set["custom.hidden"] != nil {
					continue
				}
				need := 16 + 8*len(o.Matcher.Options.(string))
				if set["custom.filterable"] != nil {
					need += 20
				}
				width, _ := set["custom.width"].(int)
				minimum, _ := set["custom.minWidth"].(int)
				assert.Zero(t, width*minimum, "%s: a column must not have both a width and a minimum width", *p.Title)
				assert.GreaterOrEqual(t, max(width, minimum), need, "%s: %s: %s", d.UID, *p.Title, o.Matcher.Options)
			}
		}
	}
}

// Links must point to existing dashboards. They must percent-encode bot and channel names, which
// may contain &, # or +. A dashboard must define every variable that it uses, because a query with
// an undefined variable matches nothing.
func TestLinksAndVariablesResolve(t *testing.T) {
	uids := []string{"${__dashboard.uid}", "bot-${__data.fields.module}"}
	for _, d := range allDashboards(t) {
		require.Regexp(t, `^bot-[a-z]+$`, d.UID)
		require.NotContains(t, uids, d.UID)
		uids = append(uids, d.UID)
	}
	for _, d := range allDashboards(t) {
		b, err := encodeJSON(d.Classic)
		require.NoError(t, err)
		for _, m := range regexp.MustCompile(`"url": "/d/(.+?)\?(.*)"`).FindAllSubmatch(b, -1) {
			require.Contains(t, uids, string(m[1]))
			require.Regexp(t, `^(\$\{__url_time_range\}|from=now-(3h|\$\{__data\.fields\.Range\})&to=now|from=\$\{__data\.fields\.from\}&to=\$\{__data\.fields\.to\})(&\$\{(__all_variables|[a-z]+:queryparam)\}|&var-[a-z]+=\$\{(__data\.fields\.[A-Z][a-z]+|__value\.raw):percentencode\})+$`, string(m[2]))
		}
		var got []string
		for _, v := range d.Classic.Templating.List {
			got = append(got, v.Name)
			if v.Name == "channel" {
				require.Contains(t, *v.Query.String, "${bot:regex}", "the channel options must depend on the selected bots")
			}
			if v.AllValue != nil { // "All" must also match series with an empty label
				require.True(t, regexp.MustCompile("^(?:"+*v.AllValue+")$").MatchString(""), "%s: %s", d.UID, v.Name)
			}
		}
		require.Equal(t, []string{"datasource", "job"}, got[:2])
		for _, m := range regexp.MustCompile(`\$\{?([a-z]+)`).FindAllSubmatch(b, -1) {
			require.Contains(t, got, string(m[1]), d.UID)
		}
	}
}

func TestBotTablesLinkToConversationsURL(t *testing.T) {
	cfg := Defaults()
	cfg.Rules.ConversationsURL = "https://bots.example/{bot}/{channel}?from={from}&to={to}"
	files, err := Generate(cfg)
	require.NoError(t, err)
	require.Contains(t, string(files["grafana/dashboards/bot-chats.json"]),
		`"https://bots.example/${__data.fields.Bot:percentencode}/${__data.fields.Channel:percentencode}?from=${__from}&to=${__to}"`)
}

// Every alert has a panel on its own dashboard, so that Grafana can show it there. The recording
// rule that dashboards use to detect rule evaluation must exist too.
func TestEveryAlertHasItsPanel(t *testing.T) {
	cfg := Defaults().Rules
	cfg.Budgets = []rules.Budget{{Bot: "shop", Amount: 500}} // the default dashboards also show budget alerts
	records, list, err := rules.Rules(cfg)
	require.NoError(t, err)
	boards := allDashboards(t)
	panels := PanelsOf(boards, list)
	for _, a := range list {
		require.NotEmpty(t, panels[a.PanelKey()].Dashboard, "%s: the dashboard of module %s has no panel with %s", a.Name, a.Module, a.Expr.Defs()[0].Name)
		for _, d := range boards {
			if d.UID != panels[a.PanelKey()].Dashboard {
				continue
			}
			shown := d.Panels[slices.IndexFunc(d.Panels, func(p Panel) bool { return *p.Id == panels[a.PanelKey()].ID })]
			watched := slices.ContainsFunc(d.Panels, func(p Panel) bool { return slices.Contains(p.Alerts, a.Key) })
			require.Equal(t, watched, slices.Contains(shown.Alerts, a.Key), "%s is tied to a different panel than %s", a.Name, *shown.Title)
			// Several rules can share an alert name. The panel must show the first metric of at
			// least one of them.
			require.True(t, watched || slices.ContainsFunc(list, func(o *rules.Alert) bool {
				return o.Name == a.Name && slices.Contains(shown.Metrics, o.Expr.Defs()[0])
			}), "%s is not about %s", a.Name, *shown.Title)
		}
	}
	for _, d := range allDashboards(t) {
		for _, p := range d.Panels {
			for _, name := range p.Alerts {
				require.True(t, slices.ContainsFunc(list, func(a *rules.Alert) bool { return a.Key == name }), "no alert %s", name)
			}
		}
	}
	require.True(t, slices.ContainsFunc(records, func(r rules.Record) bool { return r.Name == rulesEvaluated.Name }))
}

func TestLoadMergesSettingsWithDefaults(t *testing.T) {
	c, _, err := Load(strings.NewReader("folder: Bots\nthresholds:\n  containment: {warning: 0.7, critical: 0.5}\nrules:\n  alerts:\n    BotCSATLow: {below: 3.8}\n"))
	require.NoError(t, err)
	want := Defaults()
	want.Folder, want.Thresholds.Containment = "Bots", Limit{0.7, 0.5}
	low := rules.Settings[rules.Score](want.Rules.Alerts, "BotCSATLow")
	low.Below = 3.8
	low.Chosen = true
	want.Rules.Alerts["BotCSATLow"] = low
	require.Equal(t, want, c)
	c, _, err = Load(strings.NewReader(""))
	require.NoError(t, err)
	require.Equal(t, Defaults(), c)
	for file, want := range map[string]string{
		"value: {amount: 4, currency: Euro}": `value.currency: invalid value "Euro"; expected a currency code of three capital letters, such as USD`,
		"value: {bots: {shop: -1}}":          "value.bots.shop is -1; it must not be negative",
	} {
		t.Run(file, func(t *testing.T) {
			_, _, err = Load(strings.NewReader(file))
			require.ErrorContains(t, err, want, file)
		})
	}
	c, _, err = Load(strings.NewReader("thresholds: {containment: {critical: 0.7}, csat_response: {warning: 0.03}}\nverified: {label: ' done '}\n---\n"))
	require.NoError(t, err)
	require.Equal(t, Thresholds{CSATResponseRate: Limit{0.03, 0.03}, Containment: Limit{0.7, 0.7}}, c.Thresholds, "a single threshold beyond the other's default sets both")
	require.Equal(t, Evaluation{"resolution", "done"}, c.Verified)
}
