package rules

import (
	"strings"
	"testing"
	"text/template/parse"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestRuleFilesHaveShortLinesAndTheSummaryFirst(t *testing.T) {
	withReplicas := Defaults()
	withReplicas.Replicas = []string{"node"}
	for _, cfg := range testutil.Sample(1, []Config{Defaults(), withReplicas}) {
		files, err := Generate(cfg)
		require.NoError(t, err)
		delete(files, readmeFile)
		delete(files, thresholdsFile)
		for path, text := range files {
			lines := strings.Split(string(text), "\n")
			for i, line := range lines {
				if !strings.Contains(line, "_url: ") && !strings.Contains(line, "http://localhost:3000/") {
					assert.LessOrEqual(t, len(line), 200, "%s: %s", path, line)
				}
				if strings.HasSuffix(line, " annotations:") {
					assert.Contains(t, lines[i+1], " summary: ", path)
				}
			}
		}
	}
}

func TestFoldingChangesNoTemplate(t *testing.T) {
	parsed := func(text string) string {
		tree := parse.New("")
		tree.Mode = parse.SkipFuncCheck
		_, err := tree.Parse("{{ $labels := 0 }}{{ $value := 0 }}"+text, "", "", map[string]*parse.Tree{})
		require.NoError(t, err, text)
		return tree.Root.String()
	}
	custom := tunedConfig("normal")
	for _, bot := range []string{"a }} {{ with ` '\" # b", "🙂", "客服", strings.Repeat("a  or  - ", 7) + "b"} {
		custom.Budgets = append(custom.Budgets, Budget{Bot: Name(bot), Amount: 1})
	}
	for _, cfg := range []Config{Defaults(), custom} {
		for _, a := range AlertRules(cfg) {
			for _, want := range []annotations{a.prometheusRule(cfg).Annotations, a.grafanaRule(cfg).Annotations} {
				w := fileWriter{out: map[string][]byte{}}
				w.yaml("file", "", rule{Annotations: want})
				var got rule
				require.NoError(t, yaml.Unmarshal(w.out["file"], &got))
				for name := range want {
					assert.Equal(t, parsed(want[name]), parsed(got.Annotations[name]))
				}
			}
		}
	}
}
