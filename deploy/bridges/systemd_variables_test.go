package bridges

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The guide's steps for systemd use Botpress as the example, but they apply to every platform.
func TestSystemdStepsSaveTheVariablesOfEveryBridge(t *testing.T) {
	t.Parallel()
	step := regexp.MustCompile(`env \| .*botpress\.env`).FindString(string(read(t, "README.md")))
	require.NotEmpty(t, step)
	b := startBroker(t)
	for _, p := range platforms {
		t.Run(p.name, func(t *testing.T) {
			dir := t.TempDir()
			needed := append([]string{"NATS_URL=" + b.URL()}, p.env...)
			cmd := exec.Command("sh", "-c", strings.NewReplacer("botpress", p.name, "/etc/bot-exporter/bridges", dir).Replace(step))
			cmd.Dir = p.name
			cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "OTHER_NATS_URL=unrelated"}, needed...)
			proctest.Run(t, cmd)

			saved := strings.Fields(string(read(t, filepath.Join(dir, p.name+".env"))))
			assert.ElementsMatch(t, needed, saved)
			p.env = saved
			p.run(t, b) // waits until the bridge is ready
		})
	}
}
