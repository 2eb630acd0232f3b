package daemon

import (
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSampleEventCommandUsesAnAddressThatCurlCanReach(t *testing.T) {
	for host, want := range map[string]string{
		"127.0.0.1:4318": "curl -s https://127.0.0.1:4318/ -d ",
		"[::1]:4318":     "curl -s 'https://[::1]:4318/' -d ",
		"[::]:4318":      "curl -s https://localhost:4318/ -d ",
		"0.0.0.0:4318":   "curl -s https://localhost:4318/ -d ",
	} {
		require.Contains(t, sampleEventCommand(&url.URL{Scheme: "https", Host: host, Path: "/"}, "bot."), want)
	}
	require.Empty(t, sampleEventCommand(nil, "bot."))
}
