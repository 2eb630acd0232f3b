package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

// Each exported dashboard must list the plugins that it needs, or the catalog at grafana.com
// rejects it. Its data source must be a placeholder, which Grafana fills in on import.
func TestExportedDashboardsListRequirements(t *testing.T) {
	to := filepath.Join(t.TempDir(), "boards")
	require.NoError(t, run(to))
	shipped, err := dashboards.Generate(dashboards.Defaults())
	require.NoError(t, err)
	paths, err := filepath.Glob(to + "/*.json")
	require.NoError(t, err)
	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	require.Len(t, paths, len(all))
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		var board, was struct {
			Inputs     []struct{ Name, Type, PluginID string } `json:"__inputs"`
			Requires   []struct{ Type, ID string }             `json:"__requires"`
			Panels     []any
			Templating struct {
				List []struct {
					Name, Type string
					Current    struct{ Value any }
				}
			}
		}
		require.NoError(t, json.Unmarshal(text, &board))
		require.Equal(t, "prometheus", board.Inputs[0].PluginID)
		var needs, kinds []string
		for _, r := range board.Requires {
			if r.Type == "panel" {
				needs = append(needs, r.ID)
			}
		}
		for _, m := range regexp.MustCompile(`"type": "(bargauge|stat|state-timeline|table|timeseries)"`).FindAllSubmatch(shipped["grafana/dashboards/"+filepath.Base(path)], -1) {
			if m := string(m[1]); !slices.Contains(kinds, m) {
				kinds = append(kinds, m)
			}
		}
		require.ElementsMatch(t, kinds, needs, path)
		require.Equal(t, "datasource", board.Templating.List[0].Type)
		require.Equal(t, "${"+board.Inputs[0].Name+"}", board.Templating.List[0].Current.Value)
		require.NoError(t, json.Unmarshal(shipped["grafana/dashboards/"+filepath.Base(path)], &was))
		require.Equal(t, was.Panels, board.Panels)
		require.Equal(t, was.Templating.List[1:], board.Templating.List[1:])
	}
}
