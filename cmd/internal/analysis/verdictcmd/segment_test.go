package verdictcmd

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
)

func TestVerdictJudgesOnlyTheSelectedSegment(t *testing.T) {
	script := analysistest.TenantScript(8, "silence")
	out, code, err := commandtest.RunScript(t, script, Command, "--from=2025-12-02T12:00:00Z", "--segment=tenant 7")
	require.NoError(t, err)
	require.Equal(t, exitWorse, code, out)
	require.Contains(t, out, " --segment='tenant 7' ")

	out, code, err = commandtest.RunScript(t, script, Command, "--from=2025-12-02T12:00:00Z", "--segment=tenant 1")
	require.NoError(t, err)
	require.NotEqual(t, exitWorse, code, out)

	_, code, err = commandtest.RunScript(t, script, Command, "--from=2025-12-02T12:00:00Z", "--segment=acme", "--too-few=pass")
	require.ErrorContains(t, err, `no chats match --segment="acme"; the events contain the segments "tenant 0", "tenant 1", `)
	require.Equal(t, 1, code)
}
