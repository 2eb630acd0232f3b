package rules

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
	kubernetes "sigs.k8s.io/yaml"
)

func TestDisabledAlertsLeaveFilesThatReplaceTheShippedFiles(t *testing.T) {
	cfg := Defaults()
	for _, a := range AlertRules(cfg) {
		cfg.Alerts.set(a.Key, "Disabled", true)
	}
	files, err := Generate(cfg)
	require.NoError(t, err)
	shipped, err := defaultFiles()
	require.NoError(t, err)
	require.Equal(t, slices.Sorted(maps.Keys(shipped)), slices.Sorted(maps.Keys(files)))
	require.Empty(t, SizeWarnings(shipped))
	var traffic ruleFile
	require.NoError(t, yaml.Unmarshal(files[rulesDir+"bot-traffic.yml"], &traffic))
	require.Empty(t, traffic.Groups)
}

// Without --server-side, kubectl copies the object into an annotation, and annotations are limited to 256 KiB.
func TestPrometheusRuleWithoutOverridesFitsAClientSideApply(t *testing.T) {
	files, err := allFiles()
	require.NoError(t, err)
	asJSON, err := kubernetes.YAMLToJSON(files[operatorFile])
	require.NoError(t, err)
	require.Less(t, len(asJSON), 262_144)
}

func TestManyOverridesAreSplitIntoObjectsThatTheOperatorAccepts(t *testing.T) {
	settings := "overrides:\n"
	for i := range 50 {
		settings += fmt.Sprintf("- {bot: b%d, alerts: {BotHandoverRateHigh: {severity: critical}, BotChatsAbandoned: {severity: critical}}}\n", i)
	}
	cfg := Defaults()
	require.NoError(t, yaml.Unmarshal([]byte(settings), &cfg))
	files, err := Generate(cfg)
	require.NoError(t, err)
	var names []any
	objects := files[operatorFile]
	for text := range bytes.SplitSeq(objects, []byte("\n---\n")) {
		var object struct{ Metadata, Spec map[string]any }
		require.NoError(t, yaml.Unmarshal(text, &object))
		spec, err := kubernetes.Marshal(object.Spec)
		require.NoError(t, err)
		require.LessOrEqual(t, len(spec), 524_288)
		names = append(names, object.Metadata["name"])
	}
	require.Equal(t, []any{"bot-exporter", "bot-exporter-2", "bot-exporter-3"}, names)
	require.Len(t, SizeWarnings(files), 1)
	rules := 0
	for path, text := range files {
		if strings.HasPrefix(path, rulesDir) {
			rules += bytes.Count(text, []byte(" expr: "))
		}
	}
	require.Equal(t, rules, bytes.Count(objects, []byte(" expr: ")))
}
