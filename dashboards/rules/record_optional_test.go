package rules

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// manifestGroups returns the rule groups of the PrometheusRule that a configuration generates.
func manifestGroups(t *testing.T, settings string) []group {
	t.Helper()
	cfg, err := decodeConfig(settings)
	require.NoError(t, err)
	files, err := Generate(cfg)
	require.NoError(t, err)
	var manifest prometheusRule
	require.NoError(t, yaml.Unmarshal(files[operatorFile], &manifest))
	return manifest.Spec.Groups
}

func recordedNames(groups []group) (names []string) {
	for _, g := range groups {
		for _, r := range g.Rules {
			if r.Record != "" {
				names = append(names, r.Record)
			}
		}
	}
	return names
}

func TestOptionalRecordingRulesAreOptIn(t *testing.T) {
	required := []string{"job:bot_exporter_ready:min", "job:bot_exporter_lag_messages:max"}
	require.ElementsMatch(t, required, recordedNames(manifestGroups(t, "{}")))
	files, err := defaultFiles()
	require.NoError(t, err)
	require.NotContains(t, slices.Collect(maps.Keys(files)), OptionalFile)
	require.NoFileExists(t, deploy+"/"+OptionalFile)

	released := strings.Fields(testutil.ReadText(t, "testdata/recorded.txt"))
	require.Subset(t, recordedNames(manifestGroups(t, "optional_recording_rules: true")), released)
}

func TestOptionalRecordingRulesFollowTheOthersInThePrometheusRule(t *testing.T) {
	with, err := allFiles()
	require.NoError(t, err)
	without, err := Generate(Defaults().withExampleBudget())
	require.NoError(t, err)

	var optional ruleFile
	var all, rest prometheusRule
	require.NoError(t, yaml.Unmarshal(with[OptionalFile], &optional))
	require.NoError(t, yaml.Unmarshal(with[operatorFile], &all))
	require.NoError(t, yaml.Unmarshal(without[operatorFile], &rest))
	require.Equal(t, all.Spec.Groups, slices.Concat(rest.Spec.Groups, optional.Groups))
}

// recordedName matches the name of a recorded series, such as job:bot_exporter_ready:min.
var recordedName = regexp.MustCompile(`\w+:bot_\w+:\w+`)

// Every recorded series that a dashboard, alert, runbook, SLO, guide or program names must exist
// without the optional rules. "bot-dashboards check" runs the queries of these dashboards and alerts.
// Reports build their queries at run time, so their own tests use a Prometheus without any rules.
func TestNothingShippedNeedsOptionalRecordingRules(t *testing.T) {
	groups := manifestGroups(t, "{budgets: [{amount: 5}], overrides: [{bot: shop}]}")
	available := recordedNames(groups)
	generated, err := yaml.Marshal(groups)
	require.NoError(t, err)
	texts := shippedTexts(t)
	texts["the rules with a budget and an override"] = string(generated)
	require.Regexp(t, recordedName, texts["deploy/grafana/dashboards/bot-llm.json"], "the test must find the budget series")
	for file, text := range texts {
		if !strings.Contains(text, ":bot_") {
			continue // the regular expression is slow on large files
		}
		for _, name := range recordedName.FindAllString(text, -1) {
			assert.Contains(t, available, name, "%s needs a series that is optional", file)
		}
	}
}

// shippedTexts returns the contents of the files that users load or read, and of the programs'
// sources, keyed by path. It omits tests, and the files that define or list the optional rules.
func shippedTexts(t *testing.T) map[string]string {
	t.Helper()
	definitions := []string{
		"deploy/helm/bot-exporter/files/prometheusrule.yaml",
		"deploy/docs/reference/alerts.md",
	}
	repository := os.DirFS(path.Dir(deploy))
	texts := map[string]string{}
	visit := func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Name() == "testdata" {
			return fs.SkipDir
		}
		if !entry.Type().IsRegular() || strings.HasSuffix(name, "_test.go") || slices.Contains(definitions, name) {
			return nil
		}
		text, err := fs.ReadFile(repository, name)
		texts[name] = string(text)
		return err
	}
	for _, top := range []string{"README.md", "deploy", "cmd", "exporter"} {
		require.NoError(t, fs.WalkDir(repository, top, visit))
	}
	return texts
}
