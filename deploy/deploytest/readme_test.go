package deploytest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// readmeBlocks holds the README's shell blocks.
type readmeBlocks struct {
	demo, start, publish, copyRules, copyDashboards string
}

func readREADMEBlocks(t *testing.T) readmeBlocks {
	t.Helper()
	blocks := shellBlocks(t, "README.md")
	require.Len(t, blocks, 5, "a test must run every shell block of the README")
	return readmeBlocks{
		demo:           blocks[0],
		start:          blocks[1],
		publish:        blocks[2],
		copyRules:      fillPlaceholders(blocks[3]),
		copyDashboards: fillPlaceholders(blocks[4]),
	}
}

func TestREADMEBuildsAndRunsTheDemo(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	here, err := filepath.Abs(root)
	require.NoError(t, err)
	git := filepath.Join(t.TempDir(), "gitconfig")
	require.NoError(t, os.WriteFile(git, fmt.Appendf(nil, "[safe]\n\tdirectory = *\n[url %q]\n\tinsteadOf = https://github.com/bot-exporter/bot-exporter\n", here), 0o600))
	env := []string{"GIT_CONFIG_GLOBAL=" + git, "MAKEFLAGS="}
	for _, cache := range []string{"GOCACHE", "GOMODCACHE"} {
		env = append(env, cache+"="+strings.TrimSpace(succeeds(t, ".", "go", "env", cache)))
	}
	pasted(t, strings.TrimSpace(readREADMEBlocks(t).demo)+` &
until curl --silent http://127.0.0.1:9850/report | grep Containment; do sleep 0.1; done
until curl --silent http://127.0.0.1:9850/metrics | grep ^bot_handover_requests_total; do sleep 0.1; done
`, env...)
}

// readerMachine returns a script that sets up what the README's reader already has: a clone with the
// programs in bin, a NATS server without a stream, and the directories of Prometheus and Grafana.
func readerMachine(t *testing.T, natsServer string) string {
	t.Helper()
	clone, err := filepath.Abs(root)
	require.NoError(t, err)
	return fmt.Sprintf(`set -e
sudo() { "$@"; }
nats() { %q "$@"; }
mkdir -p bin etc/prometheus etc/grafana/provisioning/dashboards
ln -s %q bin/bot-exporter
ln -s %q deploy
%q --jetstream --addr=127.0.0.1 --store_dir=nats 2> nats.log &
until grep -qs 'Server is ready' nats.log; do sleep 0.1; done
`, proctest.Tool(t, "NATS_CLI"), proctest.Program(t), filepath.Join(clone, "deploy"), natsServer)
}

const countedHandover = `bot_handover_requests_total{bot="shop",cause="direct",channel="web",via="takeover"} 1`

// The blocks are pasted together, so the event is lost unless the first block waits for the stream.
func TestREADMECountsItsEventEveryTime(t *testing.T) {
	t.Parallel()
	blocks := readREADMEBlocks(t)
	script := readerMachine(t, proctest.Tool(t, "NATS_SERVER")) + blocks.start + blocks.publish
	times := 30
	if testing.Short() {
		times = 3
	}
	for range times {
		require.Contains(t, pasted(t, script), "\n"+countedHandover+"\n")
	}
}

func TestREADMELeadsFromAnEventToAlertsAndDashboards(t *testing.T) {
	t.Parallel()
	blocks := readREADMEBlocks(t)
	scrapeConfig := regexp.MustCompile("(?ms)^ *```yaml\n(.*?)^ *```$").FindStringSubmatch(read(t, filepath.Join(root, "README.md")))
	require.NotNil(t, scrapeConfig)
	prometheusConfig := "global: {scrape_interval: 1s}\n" + regexp.MustCompile("(?m)^   ").ReplaceAllString(scrapeConfig[1], "")

	script := readerMachine(t, proctest.Tool(t, "NATS_SERVER")) + blocks.start + blocks.publish + blocks.copyRules
	script += fmt.Sprintf(`cat > etc/prometheus/prometheus.yml <<'END'
%sEND
%q --config.file=etc/prometheus/prometheus.yml --web.listen-address=127.0.0.1:9090 --storage.tsdb.path=tsdb 2> prometheus.log &
until curl -s http://127.0.0.1:9090/api/v1/query -d 'query=sum by (job, bot) (bot_handover_requests_total) == 1' | grep shop; do sleep 0.1; done
curl -sS http://127.0.0.1:9090/api/v1/rules | grep -o '"name":"Bot[A-Za-z]*"'
`, prometheusConfig, proctest.Tool(t, "PROMETHEUS"))
	script += blocks.copyDashboards
	script += `grep folder: etc/grafana/provisioning/dashboards/*.yaml
grep '"title": "Bot overview"' ."$(sed -n 's/^ *path: //p' etc/grafana/provisioning/dashboards/*.yaml)"/*.json
`

	out := pasted(t, script)
	assert.Contains(t, out, `"metric":{"bot":"shop","job":"bot-exporter"}`)
	assert.Contains(t, out, `"name":"BotHandoverRateHigh"`)
	assert.Contains(t, out, `"name":"BotCSATDropped"`)
	assert.Contains(t, out, `folder: "Virtual assistant"`)
	assert.Contains(t, out, "var/lib/grafana/dashboards/virtual-assistant/bot-overview.json")
}
