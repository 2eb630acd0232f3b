package rules

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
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
	var traffic ruleFile
	require.NoError(t, yaml.Unmarshal(files[rulesDir+"bot-traffic.yml"], &traffic))
	require.Empty(t, traffic.Groups)
}

func TestRulesBeyondTheOperatorLimitCauseAWarning(t *testing.T) {
	require.Empty(t, SizeWarnings(map[string][]byte{operatorFile: make([]byte, 512*1024)}))
	require.Len(t, SizeWarnings(map[string][]byte{operatorFile: make([]byte, 512*1024+1)}), 1)
}
