package deploytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// maxExposure is the highest score, from 0 to 10, that "systemd-analyze security" may give a unit.
// Version 252 reports 1.1 and other versions differ slightly. Scores below 2 are considered safe.
const maxExposure = 1.5

func TestSystemdUnitsAreValidAndHardened(t *testing.T) {
	for _, name := range []string{"bot-exporter", "bot-exporter-receive", "bot-exporter-report"} {
		t.Run(name, func(t *testing.T) {
			text := read(t, deploy+"/systemd/"+name+".service")
			help(t).accepts(t, strings.Fields(execStart.FindStringSubmatch(text)[2]))
			checkUnit(t, name, text)
		})
	}
	t.Run("bot-exporter-bridge", func(t *testing.T) {
		checkUnit(t, "bot-exporter-bridge@nats", read(t, deploy+"/systemd/bot-exporter-bridge@.service"))
	})
}

// execStart matches the program and the arguments of a unit.
var execStart = regexp.MustCompile(`(?m)^ExecStart=(\S+) (.*)$`)

func checkUnit(t *testing.T, name, text string) {
	t.Helper()
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		require.Empty(t, os.Getenv("CI"), "systemd-analyze is not installed")
		t.Skip("systemd-analyze is not installed")
	}
	verified := filepath.Join(t.TempDir(), name+".service") // systemd-analyze requires the program to exist
	require.NoError(t, os.WriteFile(verified, []byte(execStart.ReplaceAllString(text, "ExecStart="+proctest.Program(t)+" $2")), 0o600))
	for _, line := range strings.Split(succeeds(t, ".", analyze, "verify", verified), "\n") {
		assert.NotContains(t, line, "bot-exporter") // the output also mentions the host's other units
	}
	out := succeeds(t, ".", analyze, "security", "--offline=yes", "--no-pager", verified)
	score := regexp.MustCompile(`exposure level for ` + name + `.service: ([0-9.]+)`).FindStringSubmatch(out)
	require.NotNil(t, score, out)
	exposure, err := strconv.ParseFloat(score[1], 64)
	require.NoError(t, err)
	assert.LessOrEqual(t, exposure, maxExposure, out)
}
