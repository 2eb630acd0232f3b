package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// Running generate again deletes obsolete alerts from Grafana and empties the rule files that only
// earlier releases needed.
func TestRegeneratingRemovesObsoleteAlertsAndRules(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "rules[new") // the name must not be read as a pattern
	path := func(name string) string { return filepath.Join(dir, filepath.FromSlash(name)) }
	write := func(name, text string) string {
		require.NoError(t, os.MkdirAll(filepath.Dir(path(name)), 0o755))
		require.NoError(t, os.WriteFile(path(name), []byte(text), 0o600))
		return path(name)
	}
	read := func(name string) string {
		return testutil.ReadText(t, path(name))
	}
	generate := func(args ...string) (string, error) {
		var out strings.Builder
		err := run(t.Context(), append([]string{"generate", "--out", dir}, args...), &out, io.Discard)
		return out.String(), err
	}
	const alerts, overrideUID = "grafana/provisioning/alerting/bot-exporter.yaml", "uid: bot-csat-low-shop\n"
	const head = "# Generated from the metric definitions; do not edit.\n"
	old := write("prometheus/rules/bot-former.yml", head+"groups: [{name: former}]\n")
	write("prometheus/rules/bot-mine.yml", "groups: [{name: mine}]\n")
	require.NoError(t, os.Symlink("missing", path("prometheus/rules/bot-dangling.yml"))) // unreadable files are skipped

	output, err := generate("--config", write("settings.yml", "rules:\n  grafana_url: https://grafana.example.com\n  held_above: 7\n"+
		"  overrides: [{bot: shop, alerts: {BotCSATLow: {below: 2}}}]\n"))
	require.NoError(t, err)
	require.Equal(t, "You can remove these deprecated settings, because they have no effect: rules.held_above (since 0.2.0)\n"+
		"Removed all rules from an obsolete rule file: "+old+"\n", output)
	require.Equal(t, head+"groups: []\n", read("prometheus/rules/bot-former.yml"))
	require.Equal(t, "groups: [{name: mine}]\n", read("prometheus/rules/bot-mine.yml"))
	rules, deleted, _ := strings.Cut(read(alerts), "\ndeleteRules:\n")
	require.Contains(t, rules, overrideUID)
	require.NotContains(t, deleted, overrideUID)

	output, err = generate()
	require.NoError(t, err)
	require.Equal(t, "Alerts link to http://localhost:3000. If your Grafana has a different URL, set rules.grafana_url in --config.file.\n", output)
	rules, deleted, _ = strings.Cut(read(alerts), "\ndeleteRules:\n")
	require.NotContains(t, rules, overrideUID)
	require.Contains(t, deleted, overrideUID)
	_, err = generate("--check") // another run must change nothing, so the alert stays under deleteRules
	require.NoError(t, err)
}

func TestObsoleteRuleFileIsReportedUnlessItIsAlreadyEmpty(t *testing.T) {
	const name, empty = "prometheus/rules/bot-former.yml", "# Generated from the metric definitions\ngroups: []\n"
	dir := t.TempDir()
	path := filepath.Join(dir, name)
	require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
	for text, want := range map[string][]string{empty: nil, empty + "# a note\n": {path}, strings.TrimSpace(empty): {path}} {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		files := dashboards.Files{}
		require.Equal(t, want, emptyObsoleteRuleFiles(files, dir), text)
		require.Equal(t, dashboards.Files{name: []byte(empty)}, files)
	}
}
