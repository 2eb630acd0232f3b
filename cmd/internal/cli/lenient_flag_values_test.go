package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNormalizeValueRewritesOnlyUnambiguousValues(t *testing.T) {
	for text, want := range map[string]string{
		" WARN\r": "warn", "Yes": "true", "ON": "true", "no": "false", "Off": "false", "1d": "24h0m0s", "0.5h": "30m0s", "90s": "1m30s", "1h30m": "1h30m0s", "2w": "336h0m0s",
		"5M": "5M", "1D": "1D", "1.5d": "1.5d", "-1s": "-1s", "": "", "Remote-Write": "remote-write",
	} {
		t.Run(text, func(t *testing.T) {
			require.Equal(t, want, normalizeValue(text), text)
		})
	}
}
