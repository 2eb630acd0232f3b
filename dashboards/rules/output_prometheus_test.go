package rules

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// promtool runs promtool and returns its output. It skips the test if PROMTOOL is not set.
func promtool(t *testing.T, args ...string) string {
	t.Helper()
	testutil.Slow(t)
	tool := os.Getenv("PROMTOOL")
	if tool == "" {
		t.Skip("PROMTOOL is not set")
	}
	out, err := exec.CommandContext(t.Context(), tool, args...).CombinedOutput()
	require.NoErrorf(t, err, "%s", out)
	return string(out)
}

// lint requires the rule files to pass promtool's checks, and returns promtool's output.
func lint(t *testing.T, files ...string) string {
	t.Helper()
	return promtool(t, append([]string{"check", "rules", "--lint=all", "--lint-fatal"}, files...)...)
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	list, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, list)
	return list
}

func TestAllRulesPassPromtool(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	list, alerts, err := Rules(withAllRules())
	require.NoError(t, err)
	found := 0
	for _, m := range regexp.MustCompile(`SUCCESS: (\d+) rules found`).FindAllStringSubmatch(lint(t, writeRuleFiles(t, files)...), -1) {
		n, err := strconv.Atoi(m[1])
		require.NoError(t, err)
		found += n
	}
	require.Equal(t, len(list)+len(alerts), found)
}

// writeRuleFiles writes the Prometheus rule files to a temporary directory, and returns their paths.
func writeRuleFiles(t *testing.T, files map[string][]byte) []string {
	t.Helper()
	dir := t.TempDir()
	for path, b := range files {
		if strings.HasPrefix(path, rulesDir) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, filepath.Base(path)), b, 0o600))
		}
	}
	return glob(t, dir+"/*.yml")
}

// Bot names may contain any text, including template syntax, and must work in combination with the
// other settings.
func TestSpecialCharactersInNamesGiveValidRules(t *testing.T) {
	cfg, err := decodeConfig(customSettings + `
  - {bot: "{{", alerts: {BotFallbackRateHigh: {above: 0.41}}}
  - {bot: "{{ $value }}", alerts: {BotFallbackRateHigh: {above: 0.42}}}
  - {bot: "a\"b\\c $HOME", alerts: {BotFallbackRateHigh: {above: 0.43}}}
  - {bot: 客服, alerts: {BotFallbackRateHigh: {above: 0.44}}}
conversations_url: "https://chat.example.com/?b={{Bot}}"
budgets: [{bot: "a\"b\\c $HOME {{ \x60", amount: 1}, {match: "model=~\"a$|{{ \x60\"", amount: 2}]
`)
	require.NoError(t, err)
	cfg.OptionalRecords = true
	cfg.Selector = "namespace=~\"`100%|b\""
	files, err := Generate(cfg)
	require.NoError(t, err)
	var p provisioning
	require.NoError(t, yaml.Unmarshal(files[grafanaFile], &p))
	uids, names := map[string]bool{}, []string{}
	for _, g := range p.Groups {
		for _, r := range g.Rules {
			require.False(t, uids[r.UID], r.Title)
			uids[r.UID] = true
			if override := r.Labels["override"]; override != "" {
				names = append(names, expand(t, os.Expand(override, func(string) string { return "$" }))) // unescape $$ as provisioning does
			}
		}
	}
	require.Equal(t, []string{"shop voice", "voice", "{{", "{{ $value }}", `a"b\c $HOME`, "客服", "voice"}, slices.Compact(names))
	lint(t, writeRuleFiles(t, files)...)
}
