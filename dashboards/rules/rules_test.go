package rules

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

const deploy = "../../deploy"

// Mimir takes the rules with its limits, and Amazon the one file, also with overrides that repeat alerts.
func TestRuleGroupsFitMimirAndAmazonLimits(t *testing.T) {
	const rules, groups, bytes = 20, 70, 1e6 // ruler.max-rules-per-rule-group and ruler.max-rule-groups-per-tenant; Amazon's size of a file
	cfg, err := decodeConfig(`overrides: [{bot: a}, {bot: b}, {bot: c}, {bot: d}, {bot: e}]`)
	require.NoError(t, err)
	for name, cfg := range map[string]Config{"default": Defaults(), "overrides": cfg} {
		files, err := Generate(cfg)
		require.NoError(t, err)
		require.Less(t, len(files[operatorFile]), int(bytes), name)
		var all prometheusRule
		require.NoError(t, yaml.Unmarshal(files[operatorFile], &all))
		require.LessOrEqual(t, len(all.Spec.Groups), groups, name)
		names := map[string]bool{}
		for _, g := range all.Spec.Groups {
			require.LessOrEqual(t, len(g.Rules), rules, g.Name)
			for i, r := range g.Rules {
				for _, later := range g.Rules[i:] {
					require.False(t, later.Record != "" && strings.Contains(r.Expr, later.Record), "%s reads %s, which comes later", r.Record, later.Record)
				}
				if regexp.MustCompile(`:[a-z_]+(1h|6h|5m|15m)$`).MatchString(r.Record) {
					require.Equal(t, "1m", g.Interval, r.Record)
				}
			}
			require.NotEmpty(t, g.Rules, g.Name)
			names[g.Name] = true
		}
		require.Len(t, names, len(all.Spec.Groups), "names come twice")
		for path, b := range files {
			if strings.HasPrefix(path, rulesDir) {
				var f ruleFile
				require.NoError(t, yaml.Unmarshal(b, &f))
				for _, g := range f.Groups {
					require.True(t, names[g.Name], "%s is not in the one file", g.Name)
				}
			}
		}
	}
}

// The package spells no metric name.
func TestSourceContainsNoMetricNameLiterals(t *testing.T) {
	sources, err := filepath.Glob("*.go")
	require.NoError(t, err)
	spelled := regexp.MustCompile("[\"`]bot_[a-z]")
	for _, path := range sources {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		b, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Empty(t, spelled.FindAllString(string(b), -1), path)
	}
}

// Every setting has an alert, and every alert says what a person needs.
func TestEveryAlertIsComplete(t *testing.T) {
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	var settings, keys []string
	names := map[string]bool{}
	for name, s := range Defaults().Alerts {
		if _, ok := s.(Removed); !ok {
			settings = append(settings, name)
		}
	}
	for _, a := range alerts {
		if !slices.Contains(keys, a.Key) {
			keys = append(keys, a.Key)
		}
		names[a.Name] = true
		require.Regexp(t, `^Bot[A-Z][A-Za-z]+$`, a.Name)
		require.Contains(t, a.Summary, "$labels", "a summary names its subject")
		require.Contains(t, a.Summary, ": ", "a summary says what it means")
		require.Regexp(t, `^[A-Z].*[.]$`, a.Meaning, a.Name)
		for _, text := range []string{a.Summary, a.Description} {
			read := expand(t, grafanaText(text), 12) // as it is read when the alert fires
			require.Regexp(t, `^\S+( \S+){7,}[.]$`, read, "%s needs a whole sentence", a.Name)
			require.NotRegexp(t, `(?i)\b(todo|tbd|fixme|xxx)\b|%!|no value`, read, "%s is not finished", a.Name)
		}
		require.NotEqual(t, a.Summary, a.Description, a.Name)
		require.NotEmpty(t, a.Threshold, a.Name)
		require.Contains(t, []string{critical, warning, info}, a.Severity, "%s: its defaults stand in Defaults", a.Name)
	}
	require.ElementsMatch(t, settings, keys)
	require.LessOrEqual(t, len(names), 41, "nobody learns more names: merge two alerts that say the same, or raise this limit")
}

// The names of what was ever recorded stay.
func TestReleasedRecordingRulesAreKept(t *testing.T) {
	b, err := os.ReadFile("testdata/recorded.txt")
	require.NoError(t, err)
	records, _, err := Rules(Defaults())
	require.NoError(t, err)
	var got []string
	for _, r := range records {
		got = append(got, r.Name)
	}
	require.Subset(t, got, strings.Split(strings.TrimSpace(string(b)), "\n"))
}

// Nobody can read a rule that does not fit on a screen.
func TestAlertsReadRawMetricsAndGroupsRunOften(t *testing.T) {
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	for _, a := range alerts {
		require.LessOrEqual(t, strings.Count(a.expr, "\n"), 10, a.Name)
		require.LessOrEqual(t, len(a.expr), 800, a.Name)
		require.NotContains(t, a.expr, "job_bot_channel:", a.Name)
	}
	files, err := Generate(Defaults())
	require.NoError(t, err)
	for path, b := range files {
		if strings.HasPrefix(path, rulesDir) {
			require.NotRegexp(t, `interval: ([5-9]|\d\d+)m`, string(b), "%s: Prometheus forgets a value after five minutes", path)
			require.True(t, len(b) < 50_000 || strings.Contains(path, "recorded"), path)
		}
	}
}

func TestGrafanaProvisioningFileIsValid(t *testing.T) {
	files, err := Generate(Defaults().withExampleBudget())
	require.NoError(t, err)
	text := string(files[grafanaFile])
	require.NotContains(t, text, "$", "provisioning replaces it by environment variables")
	var p provisioning
	require.NoError(t, yaml.Unmarshal([]byte(text), &p))
	require.Equal(t, 1, p.APIVersion)
	uids, titles := map[string]bool{}, map[string]bool{}
	n := 0
	for _, g := range p.Groups {
		require.Equal(t, 1, g.OrgID)
		require.Equal(t, "Virtual assistant", g.Folder)
		require.Equal(t, "1m", g.Interval)
		require.NotEmpty(t, g.Name)
		for _, r := range g.Rules {
			n++
			require.Regexp(t, `^[a-z0-9-]{1,40}$`, r.UID)
			require.False(t, uids[r.UID] || titles[r.Title], r.Title)
			uids[r.UID], titles[r.Title] = true, true
			require.Equal(t, "C", r.Condition)
			require.Equal(t, "OK", r.NoDataState)
			require.Contains(t, []string{"KeepLast", "Error"}, r.ExecErrState)
			require.Len(t, r.Data, 3)
			for i, q := range r.Data {
				id := string(rune('A' + i))
				require.Equal(t, id, q.RefID)
				require.Equal(t, id, q.Model["refId"])
			}
			require.Equal(t, "prometheus", r.Data[0].DatasourceUID)
			evaluator := r.Data[2].Model["conditions"].([]any)[0].(map[string]any)["evaluator"]
			require.Equal(t, map[string]any{"type": "gt", "params": []any{-1}}, evaluator, "a value of 0 fires, too")
			for name, text := range r.Annotations {
				require.NotContains(t, expand(t, text, 1), "<no value>", "%s of %s", name, r.Title)
				expand(t, text)
			}
		}
	}
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	require.Equal(t, len(alerts), n)
}

// expand fills in an annotation as Grafana does: what it does not know is an error.
func expand(t *testing.T, text string, value ...float64) string {
	return expandWithLabels(t, text, map[string]string{"job": "j", "bot": "b&c", "channel": "web", "instance": "i", "field": "created", "metric": "m", "label": "l",
		"setting": "subjects", "sequence": "65536", "currency": "USD", "tool": "t", "evaluator": "e"}, value...)
}

func expandWithLabels(t *testing.T, text string, labels map[string]string, value ...float64) string {
	format := func(float64) string { return "12" }
	tmpl, err := template.New("").Option("missingkey=error").Funcs(template.FuncMap{
		"humanize": format, "humanizePercentage": func(string) string { return "12%" }, "humanizeDuration": format, "humanizeTimestamp": format,
	}).Parse(text)
	require.NoError(t, err)
	var b strings.Builder
	values := map[string]any{"B": nil}
	for _, v := range value {
		values["B"] = struct{ Value float64 }{v}
	}
	require.NoError(t, tmpl.Execute(&b, map[string]any{"Labels": labels, "Values": values}), text)
	return b.String()
}

// Grafana takes no more than 40 characters. uids.txt has the shorter ones.
func TestLongUIDsAreShortenedAndStayUnique(t *testing.T) {
	long := &Alert{Name: "BotHandoverRateAboveLastWeek", Suffix: "a long name of a bot"}
	require.Len(t, long.uid(), 40)
	require.NotEqual(t, long.uid(), (&Alert{Name: long.Name, Suffix: long.Suffix + " 2"}).uid())
}

func TestDurationsAreFormattedAndParsed(t *testing.T) {
	for d, words := range map[Duration]string{hour: "hour", 6 * hour: "6 hours", day: "day", 14 * day: "14 days", 5 * minute: "5 minutes",
		Duration(90 * time.Second): "90 seconds", 90 * minute: "90 minutes"} {
		require.Equal(t, words, d.words())
	}
	var d Duration
	require.NoError(t, yaml.Unmarshal([]byte("1w"), &d))
	require.Equal(t, 7*day, d)
}

// An alert that is disabled goes in all its forms, and from Grafana, which keeps what vanishes from a file.
func TestDisabledAlertsAreRemovedAndDeletedFromGrafana(t *testing.T) {
	cfg, err := decodeConfig(`
alerts: {BotHandoverRateHigh: {disabled: true}, BotSeriesNearLimit: {disabled: true}}
overrides:
- {bot: shop, alerts: {BotHandoverWaitLong: {disabled: true}}}
- {bot: bank, alerts: {BotHandoverRateHigh: {disabled: false}}}
`)
	require.NoError(t, err)
	cfg.Known = []string{"bot-of-a-former-override"}
	_, alerts, err := Rules(cfg)
	require.NoError(t, err)
	written := map[string]bool{}
	for _, a := range alerts {
		written[a.uid()] = true
		require.NotEqual(t, "BotSeriesNearLimit", a.Name)
		if a.Name == "BotHandoverRateHigh" {
			require.Equal(t, "bank", a.Labels["override"])
		}
		if a.Name == "BotHandoverWaitLong" {
			require.Contains(t, a.expr, `"shop"`, "all but this bot")
		}
	}
	require.True(t, written["bot-handover-rate-high-last-week-bank"])
	deleted := map[string]bool{}
	for _, r := range grafanaProvisioning(cfg, alerts).DeleteRules {
		require.False(t, written[r.UID], r.UID)
		deleted[r.UID] = true
	}
	for _, uid := range append(strings.Fields(releasedUIDs), cfg.Known...) {
		require.True(t, written[uid] || deleted[uid], uid)
	}
	require.True(t, deleted["bot-handover-rate-high-last-week"] && deleted["bot-series-near-limit-label"])

	_, alerts, err = Rules(Defaults())
	require.NoError(t, err)
	for _, a := range alerts {
		require.Contains(t, strings.Fields(releasedUIDs), a.uid(), "add it to uids.txt, from which none ever goes")
	}
}
