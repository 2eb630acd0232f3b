package deploytest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A released chart with its released image is upgraded with the command from the upgrade guide and then rolled back. Every event
// counts once.
func TestClusterUpgradeAndRollbackKeepCounts(t *testing.T) {
	upgrade := regexp.MustCompile("`(helm upgrade bot-exporter [^`]*)`").FindStringSubmatch(read(t, deploy+"/docs/how-to/upgrade.md"))
	require.NotNil(t, upgrade, "the upgrade guide must have a helm upgrade command")
	for _, release := range releasesWithImages(t) {
		t.Run(release, func(t *testing.T) {
			i := newInstallation(t)
			install, _, _ := strings.Cut(block(t, chartPage, "helm install"), "helm test")
			install = strings.Replace(install, ",--nats.create-max-age=22d", "", 1) // exporters before 0.5.0 reject it
			releasedChart := filepath.Join(releasedDeployDir(t, release), "helm/bot-exporter")
			i.paste(strings.NewReplacer("deploy/helm/bot-exporter", releasedChart, "TAG", releaseTag(release)).Replace(install))
			i.publish(300)
			i.waitForCount(1)
			i.dropOldMessages()

			i.paste(upgrade[1] + " --wait")
			i.publish(300)
			i.waitForCount(1)

			if readsCurrentCheckpoints(release) {
				i.paste("helm rollback bot-exporter --namespace bots --wait")
				i.publish(300)
				i.waitForCount(1)
			}
		})
	}
}
