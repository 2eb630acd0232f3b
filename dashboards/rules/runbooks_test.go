package rules

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// legacyAlerts maps the names of removed alerts to their replacements. Their runbook links must
// keep working, because users keep old rules and old notifications.
var legacyAlerts = map[string]string{
	"BotHandoverRateAboveLastWeek": "BotHandoverRateHigh",
	"BotHandoverWaitingNow":        "BotHandoverWaitLong",
	"BotLabelOverflow":             "BotSeriesNearLimit",
	"BotMemoryNearLimit":           "", // has no replacement, because clusters have their own memory alerts
	"BotModelLatencyHigh":          "BotAnswersSlow",
}

var (
	codeSpan        = regexp.MustCompile("(?s)```.*?```|`[^`]*`")
	placeholderWord = regexp.MustCompile(`\b[A-Z]{1,}\b`) // an upper-case word in a runbook command, which the reader replaces
	codeFence       = regexp.MustCompile("(?s)```(\\w+)\n(.*?)\n```")
	runbookLayout   = regexp.MustCompile(`(?s)^# (\w+)\n\n\*\*Means\*\* .*\n\n\*\*\[Look\]\(README\.md\)\*\* .*\n\n\*\*Do\*\*[ \n]`)
)

// Every alert has a runbook with the standard layout, and the only other runbooks are for legacy
// alerts. Their queries read raw metrics instead of recorded series, so that they work wherever the
// exporter is scraped.
func TestEveryAlertHasItsRunbook(t *testing.T) {
	_, alerts, err := Rules(Defaults().withExampleBudget())
	require.NoError(t, err)
	known := knownNames(t)
	maps.DeleteFunc(known, func(name string, _ []string) bool { return strings.Contains(name, ":") })
	wanted := map[string]bool{"README": true}
	b, err := os.ReadFile(filepath.Join(deploy, "runbooks", "README.md"))
	require.NoError(t, err)
	key := string(b)
	for _, a := range alerts {
		wanted[a.Name] = true
	}
	for _, path := range glob(t, filepath.Join(deploy, "runbooks", "*")) {
		name := strings.TrimSuffix(filepath.Base(path), ".md")
		b, err := os.ReadFile(path)
		require.NoError(t, err)
		text := string(b)
		if now, ok := legacyAlerts[name]; ok {
			require.True(t, strings.HasPrefix(text, "# "+name+"\n"), name)
			require.Contains(t, text, now+".md", name)
			require.False(t, wanted[name], "%s is an alert", name)
			continue
		}
		require.True(t, wanted[name], "%s has no alert", name)
		if delete(wanted, name); name == "README" {
			continue
		}
		m := runbookLayout.FindStringSubmatch(text)
		require.NotNil(t, m, "%s must have a title, followed by the sections **Means**, **[Look](README.md)** and **Do**", name)
		require.Equal(t, name, m[1])
		for _, word := range placeholderWord.FindAllString(strings.Join(codeSpan.FindAllString(text, -1), " "), -1) {
			if word == "NATS" {
				continue
			}
			require.Contains(t, key, "`"+word+"`", "%s: explain %s in deploy/runbooks/README.md", name, word)
		}
		queries := 0
		for _, block := range codeFence.FindAllStringSubmatch(text, -1) {
			if block[1] != "promql" {
				continue
			}
			for q := range strings.SplitSeq(strings.ReplaceAll(block[2], "[WINDOW]", "[10m]"), "\n\n") {
				require.NoError(t, checkNames(q, known), "%s: %s", name, q)
				queries++
			}
		}
		require.NotZero(t, queries, name)
	}
	for name := range wanted {
		t.Errorf("%s has no runbook: write deploy/runbooks/%[1]s.md, with the same layout as the others", name)
	}
}
