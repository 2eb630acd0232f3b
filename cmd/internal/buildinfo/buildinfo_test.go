package buildinfo

import (
	"os"
	"testing"

	"github.com/prometheus/common/version"
	"github.com/stretchr/testify/require"
)

func TestOnlyTaggedBuildsReportARelease(t *testing.T) {
	for moduleVersion, want := range map[string]string{
		"v0.4.0":                               "0.4.0",
		"v1.0.0-rc.2":                          "1.0.0-rc.2",
		"v0.4.0+dirty":                         developmentVersion,
		"v0.0.0-20261225120000-0123456789ab":   developmentVersion,
		"v0.4.1-0.20261225120000-0123456789ab": developmentVersion,
		"(devel)":                              developmentVersion,
		"":                                     developmentVersion,
	} {
		t.Run(moduleVersion, func(t *testing.T) { require.Equal(t, want, fromModuleVersion(moduleVersion)) })
	}
}

func TestVersionFromTheLinkerTakesPrecedence(t *testing.T) {
	t.Cleanup(func() { version.Version = "" })
	SetVersion()
	require.Equal(t, developmentVersion, version.Version)

	version.Version = "1.2.3"
	SetVersion()
	require.Equal(t, "1.2.3", version.Version)
}

func TestShippedFilesUseTheDevelopmentVersion(t *testing.T) {
	for _, c := range []struct{ file, want string }{
		{"helm/bot-exporter/Chart.yaml", "\nversion: " + developmentVersion + "\n"},
		{"helm/bot-exporter/Chart.yaml", "\nappVersion: \"" + developmentVersion + `"`},
		{"kubernetes/base/kustomization.yaml", `newTag: "` + developmentVersion + `"`},
		{"kubernetes/receiver/kustomization.yaml", `newTag: "` + developmentVersion + `"`},
		{"kubernetes/report.yaml", "bot-exporter:" + developmentVersion + "\n"},
		{"docker/Dockerfile", "ARG VERSION=" + developmentVersion + " "},
		{"docker/Dockerfile", "=off VERSION=" + developmentVersion + " "},
	} {
		t.Run(c.file, func(t *testing.T) {
			text, err := os.ReadFile("../../../deploy/" + c.file)
			require.NoError(t, err)
			require.Contains(t, string(text), c.want)
		})
	}
}
