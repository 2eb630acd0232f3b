package deploytest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A released chart with its released image is upgraded with the command from the upgrade guide and then rolled back with its
// backup. Every event counts once.
func TestClusterUpgradeAndRollbackKeepCounts(t *testing.T) {
	upgrade := regexp.MustCompile("`(helm upgrade bot-exporter [^`]*)`").FindStringSubmatch(read(t, deploy+"/docs/how-to/upgrade.md"))
	require.NotNil(t, upgrade, "the upgrade guide must have a helm upgrade command")
	for _, release := range releasesWithImages(t) {
		t.Run(release, func(t *testing.T) {
			i := newInstallation(t)
			install, _, _ := strings.Cut(block(t, chartPage, "helm install"), "helm test")
			releasedChart := filepath.Join(releasedDeployDir(t, release), "helm/bot-exporter")
			released := strings.NewReplacer("deploy/helm/bot-exporter", releasedChart, "TAG", releaseTag(release))
			i.paste(released.Replace(install))
			i.publish(300)
			i.waitForCount(1)
			i.dropOldMessages()
			if hasBackupCommand(release) {
				// The restart writes a checkpoint, so the backup includes the dropped messages.
				i.paste("kubectl -n bots rollout restart statefulset bot-exporter\nkubectl -n bots rollout status statefulset bot-exporter")
				i.paste(block(t, "deploy/"+backupGuide, "/usr/bin/bot-exporter checkpoint backup"))
			}

			i.paste(upgrade[1] + " --wait")
			i.publish(300)
			i.waitForCount(1)

			if hasBackupCommand(release) {
				i.restoreForRollback()
				i.paste(released.Replace(upgrade[1]) + " --wait --set replicas=1")
				i.publish(300)
				i.waitForCount(1)
			}
		})
	}
}

// restoreForRollback stops the exporter, and replaces its checkpoints with backup.tar as the upgrade guide describes.
func (i *installation) restoreForRollback() {
	i.t.Helper()
	move := regexp.MustCompile(`(?m)^mv .*`).FindString(section(i.t, upgradeGuide, "Roll back")[0])
	require.NotEmpty(i.t, move, "the upgrade guide must move the checkpoints aside")
	i.paste(block(i.t, manifestsPage, "scale statefulset bot-exporter --replicas=0"))
	i.startMaintenancePod("data-bot-exporter-0")
	i.paste("kubectl -n bots exec bot-exporter-maintenance -c shell -- " + strings.ReplaceAll(move, "/var/lib/bot-exporter", "/data"))
	i.paste(block(i.t, manifestsPage, "checkpoint restore"))
	i.paste(block(i.t, manifestsPage, "delete pod bot-exporter-maintenance"))
	i.upgrade("replicas=0") // as when the job name changes
}
