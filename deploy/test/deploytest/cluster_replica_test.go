package deploytest

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A replica that is added with the steps in the chart's README has the full history, even if the stream has dropped most messages.
func TestClusterSecondReplicaHasFullHistory(t *testing.T) {
	steps := section(t, "helm/bot-exporter/README.md", "Add a second replica")
	require.Contains(t, steps[0], "users.existingSecret", "the first step must be the optional one that shares the key")

	// Install without a shared user pseudonymization key, so that the README's optional first step,
	// which shares the key, is tested too.
	i := newInstallation(t)
	install := block(t, chartPage, "helm install")
	install = strings.Replace(install[strings.Index(install, "helm install"):], "users.existingSecret=bot-exporter-users", "checkpointInterval=1s", 1)
	i.paste("kubectl create namespace bots\n" + install)
	scaleUp := func(steps []string) {
		i.publish(500)
		i.waitForCount(1)
		i.waitForCheckpoint()
		i.dropOldMessages()
		for _, step := range steps {
			i.paste(step)
			if strings.Contains(step, "volumeClaimTemplates") { // the next step links to the maintenance pod
				i.restoreOnto("data-bot-exporter-1")
			}
		}
		i.publish(100)
		i.waitForCount(2)
	}
	scaleUp(steps)

	// Scale down and up again. The second replica's volume survives, but the stream has meanwhile
	// dropped messages that its checkpoint lacks.
	i.upgrade("replicas=1")
	i.waitForCount(1)
	scaleUp(steps[1:])
}

// waitForCheckpoint waits until the first replica has written a checkpoint that includes every counted event.
func (i *installation) waitForCheckpoint() {
	i.t.Helper()
	// The sequence can exceed the number of events, because receivers can publish ticks.
	applied := proctest.Value(i.exporters("bot-exporter")[0].metrics, "bot_exporter_applied_sequence")
	proctest.Until(i.t, "a checkpoint includes every event", func() bool {
		backup, err := exec.Command("kubectl", "exec", "bot-exporter-0", "--namespace=bots", "--", "/usr/bin/bot-exporter", "checkpoint", "backup").Output()
		saved := regexp.MustCompile(`\d{20}\.snap`).Find(backup)
		return err == nil && string(saved) >= fmt.Sprintf("%020.0f.snap", applied)
	}, nil)
}
