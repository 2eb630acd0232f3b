package dashboards

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// The provisioned dashboard path matches the Compose file, the folder title may contain any
// characters, and the data source has the UID that alerts use.
func TestProvisioningMatchesComposeFileAndAlerts(t *testing.T) {
	cfg := Defaults()
	cfg.Folder = `Bots: "A" \ #1`
	files, err := Generate(cfg)
	require.NoError(t, err)
	var boards struct {
		Providers []struct {
			Folder, Type string
			Options      struct{ Path string }
		}
	}
	require.NoError(t, yaml.Unmarshal(files["grafana/provisioning/dashboards/virtual-assistant.yaml"], &boards))
	require.Len(t, boards.Providers, 1)
	require.Equal(t, cfg.Folder, boards.Providers[0].Folder)
	require.Equal(t, "file", boards.Providers[0].Type)
	containers, err := os.ReadFile("../deploy/compose.yaml")
	require.NoError(t, err)
	require.Contains(t, string(containers), "./grafana/dashboards:"+boards.Providers[0].Options.Path+":ro")
	var sources struct {
		Datasources []struct{ UID, Type, URL string }
	}
	require.NoError(t, yaml.Unmarshal(files["grafana/provisioning/datasources/prometheus.yaml"], &sources))
	require.Equal(t, []struct{ UID, Type, URL string }{{rules.Defaults().Datasource, "prometheus", "http://prometheus:9090"}}, sources.Datasources)
}
