package deploytest

import (
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The test applies all common changes to an installation in random order while events arrive. Every
// exporter must count each event once. RAPID_SEED determines the order.
func TestClusterCountsOnceThroughRandomChanges(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	if seed == 0 {
		seed = rand.Uint64()
	}
	random := rand.New(rand.NewPCG(seed, 0))
	t.Logf("set RAPID_SEED=%d to reproduce this order", seed)
	i := newInstallation(t)
	releases := releasesWithImages(t)
	latest := releaseTag(releases[len(releases)-1])
	i.paste(strings.ReplaceAll(block(t, chartPage, "helm install"), "TAG", latest))
	i.createSecrets()
	upgrade := func() {
		i.upgrade("image.tag=local")
		i.upgrade("image.tag=local") // "helm rollback" must not return to the release, which need not read the new data
	}
	pick := func(values ...string) func() {
		return func() { i.upgrade(values[random.IntN(len(values))]) }
	}
	changes := []struct {
		name string
		make func()
	}{
		{"change the number of replicas", pick("replicas=1", "replicas=2")},
		{"upgrade", upgrade},
		{"change a setting", pick("timeZone=Europe/Rome", "config.chats.idle_timeouts.web=20m", "checkpointInterval=1s", "log.level=debug")},
		{"undo the last change of values", func() { i.paste("helm rollback bot-exporter --namespace bots --wait") }},
		{"restore", func() {
			upgrade() // the documented commands are those of this version
			i.backUpAndRestore()
		}},
		{"send events over HTTP", func() {
			to := i.enableReceivers(1 + random.IntN(2))
			for range 100 {
				i.sent++
				status, text := 0, ""
				proctest.Until(t, "the event is accepted", func() bool {
					status, text = to.post(t.Context(), http.DefaultClient, "u", i.sent)
					return status == http.StatusAccepted
				}, func() string { return text })
			}
		}},
		{"kill a pod", func() { i.kubectl(t, "delete", "pod/bot-exporter-0", "--namespace=bots", "--force") }},
	}
	rounds := 3
	if testing.Short() {
		rounds = 1
	}
	i.upgrade("replicas=2") // create a revision to roll back to
	for range rounds {
		for _, n := range random.Perm(len(changes)) {
			change := changes[n]
			t.Log(change.name)
			coming := i.startPublishing(500)
			change.make()
			require.Equal(t, 0, coming.ExitCode(), coming)
			i.waitForCount(i.replicas())
		}
	}
}
