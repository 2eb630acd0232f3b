package deploytest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// readmeBlocks holds the README's shell blocks.
type readmeBlocks struct {
	demo, start, copyRules, copyDashboards, awaitScrape, publish string
}

func readREADMEBlocks(t *testing.T) readmeBlocks {
	t.Helper()
	blocks := shellBlocks(t, "README.md")
	require.Len(t, blocks, 6, "a test must run every shell block of the README")
	return readmeBlocks{
		demo:           blocks[0],
		start:          blocks[1],
		copyRules:      strings.ReplaceAll(blocks[2], " /etc/", " etc/"),
		copyDashboards: fillPlaceholders(blocks[3]),
		awaitScrape:    blocks[4],
		publish:        blocks[5],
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
	script += "until curl -sS http://127.0.0.1:9850/metrics | grep '^bot_handover_requests_total.* 1$'; do sleep 0.1; done\n"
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

	script := readerMachine(t, proctest.Tool(t, "NATS_SERVER")) + blocks.start + blocks.copyRules
	script += fmt.Sprintf(`cat > etc/prometheus/prometheus.yml <<'END'
%sEND
%q --config.file=etc/prometheus/prometheus.yml --web.listen-address=127.0.0.1:9090 --storage.tsdb.path=tsdb 2> prometheus.log &
`, prometheusConfig, proctest.Tool(t, "PROMETHEUS"))
	script += blocks.copyDashboards + blocks.awaitScrape + blocks.publish
	script += `query() { curl -sS http://127.0.0.1:9090/api/v1/query --data-urlencode query@-; echo; }
until query <<< 'sum by (job, bot) (sum_over_time(bot_chats_outcome_total[1h])) >= 3' | grep shop; do sleep 0.1; done
curl -sS http://127.0.0.1:9090/api/v1/rules | grep -oE '"name":"Bot[A-Za-z]*"|"file":"[^"]*"|https?://[^/]*/d/' | sort -u
nats stream info BOT_EVENTS --json | grep max_age
`
	tiles := map[string]float64{"Users (last $window)": 1, "Chats": 1, "Containment rate": 0, "Chat handover rate": 100, "CSAT score": 4}
	for title := range tiles {
		script += fmt.Sprintf("printf '%s: '\nquery <<'END'\n%s\nEND\n", title, overviewQuery(t, title))
	}
	script += `grep folder: etc/grafana/provisioning/dashboards/*.yaml
grep '"title": "Bot overview"' ."$(sed -n 's/^ *path: //p' etc/grafana/provisioning/dashboards/*.yaml)"/*.json
`

	out := pasted(t, script)
	for title, want := range tiles {
		assert.InDelta(t, want, printedValue(t, out, title), 1e-9, title)
	}
	assert.Contains(t, out, fmt.Sprintf(`"max_age": %d,`, 22*24*time.Hour))
	assert.Contains(t, out, "https://grafana.example.com/d/")
	assert.NotContains(t, out, "localhost:3000")
	assert.NotContains(t, out, "bot-recorded.yml")
	assert.Contains(t, out, `"metric":{"bot":"shop","job":"bot-exporter"}`)
	assert.Contains(t, out, `"name":"BotHandoverRateHigh"`)
	assert.Contains(t, out, `"name":"BotCSATDropped"`)
	assert.Contains(t, out, `folder: "Virtual assistant"`)
	assert.Contains(t, out, "var/lib/grafana/dashboards/virtual-assistant/bot-overview.json")
}

// overviewQuery returns the first query of a panel on the shipped overview dashboard, for the default time range.
func overviewQuery(t *testing.T, title string) string {
	t.Helper()
	var overview struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(read(t, "../grafana/dashboards/bot-overview.json")), &overview))
	for _, panel := range overview.Panels {
		if panel.Title == title {
			return dashboards.View{Range: 24 * time.Hour}.Fill(panel.Targets[0].Expr)
		}
	}
	require.FailNow(t, "the overview lacks a panel", title)
	return ""
}

// printedValue returns the value in the response of Prometheus that follows a title in the output.
func printedValue(t *testing.T, out, title string) float64 {
	t.Helper()
	match := regexp.MustCompile(regexp.QuoteMeta(title) + `: .*"value":\[[\d.]+,"(.*?)"`).FindStringSubmatch(out)
	require.NotNil(t, match, "%s has no value:\n%s", title, out)
	value, err := strconv.ParseFloat(match[1], 64)
	require.NoError(t, err)
	return value
}

func TestNoDocumentedLoopWaitsForever(t *testing.T) {
	t.Parallel()
	for _, page := range pages(t) {
		for _, block := range blocksIn(read(t, page)) {
			assert.NotRegexp(t, `(?m)^\s*(until|while !) `, block, page)
		}
	}
}
