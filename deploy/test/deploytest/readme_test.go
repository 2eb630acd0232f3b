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
	demo, countOwnJSON, startEmbedded, sendEvent, startOnNATS, copyRules, copyDashboards, startReceiver string
}

func readREADMEBlocks(t *testing.T) readmeBlocks {
	t.Helper()
	blocks := shellBlocks(t, "README.md")
	require.Len(t, blocks, 8, "a test must run every shell block of the README")
	return readmeBlocks{
		demo:           blocks[0],
		startEmbedded:  inOwnTerminal(blocks[1]),
		sendEvent:      blocks[2],
		countOwnJSON:   inOwnTerminal(blocks[3]),
		startOnNATS:    inOwnTerminal(blocks[4]),
		copyRules:      strings.ReplaceAll(blocks[5], " /etc/", " etc/"),
		copyDashboards: fillPlaceholders(blocks[6]),
		startReceiver:  inOwnTerminal(blocks[7]),
	}
}

// inOwnTerminal moves a command that occupies the reader's terminal to the background.
func inOwnTerminal(block string) string { return strings.TrimSpace(block) + " &\n" }

// inREADME returns the groups of a pattern's first match in the README.
func inREADME(t *testing.T, pattern string) []string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(read(t, filepath.Join(root, "README.md")))
	require.NotNil(t, match, "the README must match %s", pattern)
	return match[1:]
}

// readmeYAML returns the README's YAML block that starts with the given text.
func readmeYAML(t *testing.T, start string) string {
	t.Helper()
	block := inREADME(t, "(?ms)^ *```yaml\n(( *)"+start+".*?)^ *```$")
	return regexp.MustCompile("(?m)^"+block[1]).ReplaceAllString(block[0], "")
}

// offlineBuildEnv returns the variables with which git finds this repository at its public address, and go finds its caches.
func offlineBuildEnv(t *testing.T) []string {
	t.Helper()
	here, err := filepath.Abs(root)
	require.NoError(t, err)
	git := filepath.Join(t.TempDir(), "gitconfig")
	require.NoError(t, os.WriteFile(git, fmt.Appendf(nil, "[safe]\n\tdirectory = *\n[url %q]\n\tinsteadOf = https://github.com/bot-exporter/bot-exporter\n", here), 0o600))
	env := []string{"GIT_CONFIG_GLOBAL=" + git, "MAKEFLAGS="}
	for _, cache := range []string{"GOCACHE", "GOMODCACHE"} {
		env = append(env, cache+"="+strings.TrimSpace(succeeds(t, ".", "go", "env", cache)))
	}
	return env
}

func TestREADMEBuildsAndRunsTheDemo(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	out := pasted(t, strings.TrimSpace(readREADMEBlocks(t).demo)+` &
until curl --silent http://127.0.0.1:9850/report | grep Containment; do sleep 0.1; done
until curl --silent http://127.0.0.1:9850/metrics | grep ^bot_handover_requests_total; do sleep 0.1; done
`+probePorts, offlineBuildEnv(t)...)
	assert.Equal(t, allPortsClosed, probeResults(out))
}

// The module cache serves as a proxy, so that the last commit does not end up in it.
func TestGoInstallProvidesBothPrograms(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	testutil.Nightly(t)
	script := `set -e
export GOPROXY="file://$GOMODCACHE/cache/download" GOPRIVATE=github.com/bot-exporter GOSUMDB=off
export GOPATH="$PWD/go" GOMODCACHE= GOBIN= GOFLAGS="$GOFLAGS -modcacherw"
` + section(t, "docs/how-to/install.md", "Install with Go")[0] + `
bot-exporter --version
bot-dashboards generate --output=generated
ls generated/prometheus/rules generated/grafana/dashboards
`
	out := pasted(t, script, offlineBuildEnv(t)...)
	assert.Contains(t, out, "bot-exporter, version ")
	assert.Contains(t, out, "bot-handover.yml")
	assert.Contains(t, out, "bot-overview.json")
}

// readerClone returns a script that sets up what the quick start leaves behind: a clone with the exporter in bin.
func readerClone(t *testing.T) string {
	t.Helper()
	clone, err := filepath.Abs(root)
	require.NoError(t, err)
	return fmt.Sprintf("set -e\nmkdir bin\nln -s %q bin/bot-exporter\nln -s %q deploy\n", proctest.Program(t), filepath.Join(clone, "deploy"))
}

// readerServers returns a script that sets up a NATS server without a stream, and the directories of Prometheus and Grafana.
func readerServers(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf(`sudo() { "$@"; }
nats() { %q "$@"; }
mkdir -p etc/prometheus etc/grafana/provisioning/dashboards
%q --jetstream --addr=127.0.0.1 --store_dir=nats 2> nats.log &
until grep -qs 'Server is ready' nats.log; do sleep 0.1; done
`, proctest.Tool(t, "NATS_CLI"), proctest.Tool(t, "NATS_SERVER"))
}

const (
	awaitUserMessage = `until curl -s http://127.0.0.1:9850/metrics | grep -q '^bot_messages_total.*sender="user"} 1$'; do sleep 0.1; done` + "\n"
	printStatusPage  = "curl -fsS http://127.0.0.1:9850/\n"
	pressCtrlC       = "kill -INT $!\nwait $!\n"
)

// withoutTags returns the words of an HTML text, separated by single spaces.
func withoutTags(html string) string {
	return strings.Join(strings.Fields(regexp.MustCompile(`<[^<>]*>`).ReplaceAllString(html, " ")), " ")
}

// The blocks are pasted together, so the event is lost unless curl waits for the receiver.
func TestREADMEShowsItsEventInTheReportEveryTime(t *testing.T) {
	t.Parallel()
	blocks := readREADMEBlocks(t)
	report := inREADME(t, `<(.*)> now shows one user and one chat`)[0]
	script := readerClone(t) + blocks.startEmbedded + blocks.sendEvent + awaitUserMessage
	script += "curl -fsS " + report + "\n" + printStatusPage + pressCtrlC
	times := 30
	if testing.Short() {
		times = 3
	}
	for range times {
		out := pasted(t, script)
		require.Contains(t, withoutTags(out), " Unique users 1 Chats 1 ")
		require.NotContains(t, out, `id="problems"`)
	}
}

// The function date stops the clock, so an ID that is only a timestamp would repeat.
func TestExampleEventsCountAgainAfterAnEdit(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	readme := readREADMEBlocks(t)
	for _, example := range []struct {
		name, block string
		events      int
	}{
		{"README", readme.sendEvent, 1},
		{"Compose", section(t, installGuide, "Docker Compose")[1], 1},
		{"single server", section(t, singleServerGuide, "Install the package")[2], 1},
		{"HTTP", section(t, "docs/how-to/send-events-http.md", "Send an event")[0], 1},
		{"batch", section(t, "docs/how-to/send-events-http.md", "Send a batch")[0], 2},
		{"release", section(t, "docs/how-to/check-a-release.md", "Record releases")[0], 1},
		{"tutorial", section(t, "docs/tutorials/getting-started.md", "3. Send the events of a chat")[1], 3},
		{"complete chat", section(t, "events/README.md", "Send a complete chat")[1], 7},
	} {
		t.Run(example.name, func(t *testing.T) {
			edited := strings.ReplaceAll(example.block, `"web"`, `"app"`)
			require.NotEqual(t, example.block, edited)
			script := readerClone(t) + readme.startEmbedded + `now=$(date +%s)
date() { command date --date="@$now" "$@"; }
until curl -fs http://127.0.0.1:4318/-/ready; do sleep 0.1; done
`
			out := pasted(t, script+example.block+edited+"bin/bot-exporter check --nats\n")
			assert.Contains(t, out, fmt.Sprintf("\n%d events, 0 rejected", 2*example.events))
		})
	}
}

func TestREADMELeadsFromAnEventToAlertsAndDashboards(t *testing.T) {
	t.Parallel()
	blocks := readREADMEBlocks(t)
	publishToNATS := section(t, "docs/how-to/publish-events-nats.md", "Publish an event")[0]
	sendCompleteChat := section(t, "events/README.md", "Send a complete chat")[1]

	script := readerClone(t) + blocks.startEmbedded + blocks.sendEvent + awaitUserMessage + pressCtrlC
	script += readerServers(t) + blocks.startOnNATS + blocks.copyRules
	script += fmt.Sprintf(`cat > etc/prometheus/prometheus.yml <<'END'
global: {scrape_interval: 1s}
%sEND
%q --config.file=etc/prometheus/prometheus.yml --web.listen-address=127.0.0.1:9090 --storage.tsdb.path=tsdb 2> prometheus.log &
`, readmeYAML(t, "rule_files:"), proctest.Tool(t, "PROMETHEUS"))
	script += blocks.copyDashboards
	script += `query() { curl -s http://127.0.0.1:9090/api/v1/query --data-urlencode query@-; echo; }
until query <<< 'bot_exporter_ready == 1' | grep value; do sleep 0.1; done
`
	script += blocks.startReceiver + blocks.sendEvent + awaitUserMessage + publishToNATS
	script += strings.Replace(awaitUserMessage, " 1$", " 2$", 1)
	// The containment rate depends on whether Prometheus has seen the chat while it was open.
	script += "until query <<< 'bot_chats_open == 1' | grep shop; do sleep 0.1; done\n"
	script += sendCompleteChat
	script += `until query <<< 'sum by (job, bot) (sum_over_time(bot_chats_outcome_total[1h])) >= 3' | grep shop; do sleep 0.1; done
curl -sS http://127.0.0.1:9090/api/v1/rules | grep -oE '"name":"Bot[A-Za-z]*"|bot-[a-z]*\.yml|https?://[^/]*/d/' | sort -u
nats stream info BOT_EVENTS --json | grep max_age
` + printStatusPage
	tiles := map[string]float64{"Users (last $window)": 1, "Chats": 1, "Chat handover rate": 100, "CSAT score": 4}
	for title := range tiles {
		script += fmt.Sprintf("printf '%s: '\nquery <<'END'\n%s\nEND\n", title, overviewQuery(t, title))
	}
	script += fmt.Sprintf("printf 'Containment rate: '\nquery <<'END'\n%s\nEND\n", overviewQuery(t, "Containment rate"))
	script += `grep folder: etc/grafana/provisioning/dashboards/*.yaml
grep '"title": "Bot overview"' ."$(sed -n 's/^ *path: //p' etc/grafana/provisioning/dashboards/*.yaml)"/*.json
`

	out := pasted(t, script)
	assert.Regexp(t, `Containment rate: .*"result":\[\]`, out, "the rate has no value while a new bot's open chats distort it")
	for title, want := range tiles {
		assert.InDelta(t, want, printedValue(t, out, title), 1e-9, title)
	}
	assert.Contains(t, out, fmt.Sprintf(`"max_age": %d,`, 22*24*time.Hour))
	assert.Contains(t, out, "https://grafana.example.com/d/")
	assert.NotContains(t, out, "localhost:3000")
	assert.Contains(t, out, "bot-handover.yml")
	assert.Contains(t, out, `"metric":{"bot":"shop","job":"bot-exporter"}`)
	assert.Contains(t, out, `"name":"BotHandoverRateHigh"`)
	assert.Contains(t, out, `"name":"BotCSATDropped"`)
	assert.Contains(t, out, `folder: "Virtual assistant"`)
	assert.Contains(t, out, "var/lib/grafana/dashboards/virtual-assistant/bot-overview.json")

	problems := regexp.MustCompile(`(?s)id="problems">(.*?)</section>`).FindStringSubmatch(out)
	require.NotNil(t, problems, "the README announces a problem on the status page")
	assert.Contains(t, problems[1], "the stream has fewer than 3 replicas")
	assert.Equal(t, 1, strings.Count(problems[1], "<p>"), "the README must explain every problem: %s", problems[1])
}

func TestREADMECountsOwnJSONAgainAfterACorrection(t *testing.T) {
	t.Parallel()
	script := readerClone(t) + readerServers(t) + `for stream in ASSISTANT DESK SURVEY; do nats stream add $stream --subjects=$stream --defaults; done
publish() { nats pub --jetstream $1 '{"session": 1, '"$2"'}'; }
publish ASSISTANT '"event": "opened", "bot": "shop", "channel": "web", "customer": 2'
publish ASSISTANT '"event": "escalated"'
publish DESK '"event": "agent_joined"'
publish DESK '"event": "solved"'
publish SURVEY '"stars": null'
publish ASSISTANT '"event": "turn", "answer": {}'
`
	trial := readREADMEBlocks(t).countOwnJSON
	mistaken := strings.Replace(trial, `{type: "handover.requested"}`, "empty", 1)
	require.NotEqual(t, trial, mistaken)
	script += mistaken + awaitUserMessage + pressCtrlC
	out := pasted(t, script+trial+awaitUserMessage+probePorts+printStatusPage)
	assert.Equal(t, "4222 closed, 9850 closed", probeResults(out))
	assert.Contains(t, withoutTags(out), "Events counted 6 ")
	assert.NotContains(t, out, `id="problems"`)
}

// The benchmarks check or produce the figures in the reference.
func TestREADMEFiguresMatchTheReference(t *testing.T) {
	alerts := read(t, filepath.Join(deploy, "docs/reference/alerts.md"))
	delay := inREADME(t, `from (\S+) to (\S+) at (\S+), after (\d+ days of learning), .* is (\d+) minutes at 1,000 chats a day, and (\S+) hours at 100\.`)
	assert.Contains(t, alerts, fmt.Sprintf("start at %s, after %s", delay[2], delay[3]))
	assert.Contains(t, alerts, "| Incident | 100 chats a day | 1,000 |")
	assert.Regexp(t, fmt.Sprintf(`\| Handovers %s → %s \| %s h[^|]*\| %s min`, delay[0], delay[1], delay[5], delay[4]), alerts)

	falseAlarms := inREADME(t, `company with (\S+ bots) .*\[(\d+ false alarms in two months)\]`)
	assert.Contains(t, alerts, "its "+falseAlarms[0])
	assert.Regexp(t, "company gets (about )?"+falseAlarms[1], alerts)

	cost := inREADME(t, `\[(\S+ µs of CPU time)\]`)[0]
	assert.Contains(t, read(t, filepath.Join(deploy, "docs/reference/capacity.md")), "| Count an event | "+cost+" in the exporter")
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
	require.NoError(t, json.Unmarshal([]byte(read(t, deploy+"/grafana/dashboards/bot-overview.json")), &overview))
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

func TestProceduresCanBeFollowedFromTopToBottom(t *testing.T) {
	t.Parallel()
	for _, page := range pages(t) {
		if filepath.Base(page) == "CONTRIBUTING.md" {
			continue // not part of the manual
		}
		text := read(t, page)
		assert.Empty(t, stepElsewhere.FindAllString(text, -1), "%s must link to whole procedures", page)
		assert.Empty(t, removesShippedFile.FindAllString(text, -1), "%s must not delete shipped files", page)
	}
}

var (
	stepElsewhere      = regexp.MustCompile(`steps? \d+( (and|to) \d+)? of (the )?(\[|README)`)
	removesShippedFile = regexp.MustCompile(`rm (-\w+ )?(deploy|\S*rules)/\S+`)
)

func TestDocumentedPatternLoadsAllRules(t *testing.T) {
	pattern := regexp.MustCompile(`rule_files:\s+- (\S+)`).FindStringSubmatch(read(t, deploy+"/prometheus/README.md"))
	require.NotNil(t, pattern)
	loaded, err := filepath.Glob(filepath.Join(deploy, "prometheus", pattern[1]))
	require.NoError(t, err)
	all, err := filepath.Glob(filepath.Join(deploy, "prometheus/rules/*"))
	require.NoError(t, err)
	assert.ElementsMatch(t, all, loaded)
}
