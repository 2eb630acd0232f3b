package deploytest

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// isAgent reports whether a shell block installs and runs an example agent, which requires a
// package registry.
func isAgent(block string) bool { return strings.Contains(block, "agent/agent.") }

// The tutorial is pasted once with each of its example agents. Each agent has a chat of two turns,
// which the exporter must count. The pasted commands run without a network, so the test downloads
// their packages beforehand.
func TestExampleAgentsWorkAsPasted(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("installs packages")
	}
	testutil.Nightly(t)
	blocks := shellBlocks(t, "deploy/docs/tutorials/monitor-an-agent.md")
	agents := map[string]string{}
	for _, block := range blocks {
		if isAgent(block) {
			agents[regexp.MustCompile(`agent/agent\.(\w+)`).FindStringSubmatch(block)[1]] = block
		}
	}
	require.Len(t, agents, 2)

	for name, fetch := range map[string]func(t *testing.T, block string) []string{"py": fetchPython, "mjs": fetchNode} {
		t.Run(name, func(t *testing.T) {
			env := append(fetch(t, agents[name]), pathWithProgram(t), "LANGSMITH_TRACING=false", "DO_NOT_TRACK=1")
			var script strings.Builder
			for _, block := range blocks {
				if strings.HasPrefix(block, "kill ") { // the tutorial prints only some of the metrics that are checked below
					script.WriteString("curl -s http://127.0.0.1:9850/metrics\n")
				}
				if !isAgent(block) || block == agents[name] {
					script.WriteString(block)
				}
			}
			out := pasted(t, "set -e\n"+script.String(), env...)
			for _, line := range []string{
				`bot_chats_started_total{bot="parcels",channel="web",initiator="user"} 1`,
				`bot_messages_total{bot="parcels",channel="web",sender="user"} 2`,
				`bot_messages_total{bot="parcels",channel="web",sender="bot"} 2`,
				`bot_users_new_total{bot="parcels",browser="unknown",channel="web",device="unknown"} 1`,
				`bot_response_seconds_count{bot="parcels",channel="web",sender="bot"} 2`,
				`bot_agent_views_total{agent="clerk",bot="parcels",channel="web",kind="agent"} 2`,
			} {
				require.Contains(t, out, "\n"+line+"\n")
			}
		})
	}
}

// TestDocsWorkAsPasted has no package registry, so it skips the LangGraph steps of the guide. They must
// stay the same as in the tutorial, which TestExampleAgentsWorkAsPasted runs.
func TestTracingGuideMatchesTheTutorial(t *testing.T) {
	guide := read(t, filepath.Join(root, "deploy/docs/how-to/send-traces.md"))
	tutorial := read(t, filepath.Join(root, "deploy/docs/tutorials/monitor-an-agent.md"))
	require.Subset(t, packages(t, tutorial, "pip install -q"), packages(t, guide, "pip install"))

	frameworks := read(t, filepath.Join(root, "deploy/docs/reference/frameworks.md"))
	row := regexp.MustCompile("\\| LangChain or LangGraph.*`(.*)`.*`(.*)`").FindStringSubmatch(frameworks)
	require.NotEmpty(t, row, "the table of IDs must show the config of a LangGraph run")
	config := "config = {" + row[1] + ", " + row[2] + "}"
	withIDs := strings.NewReplacer(": chat", `: "c-1"`, ": user", `: "u-1"`).Replace(config)
	require.Contains(t, tutorial, withIDs)
}

// fetchPython downloads the packages that a block installs with pip, and returns the environment
// variables that make pip use them.
func fetchPython(t *testing.T, block string) []string {
	t.Helper()
	if out, err := exec.Command("python3.14", "-c", "import ensurepip, venv").CombinedOutput(); err != nil {
		t.Skipf("Python 3.14 with venv is not installed: %v %s", err, out)
	}
	dir := t.TempDir()
	pip := filepath.Join(dir, "venv/bin/pip")
	proctest.Run(t, exec.Command("python3.14", "-m", "venv", filepath.Join(dir, "venv")))
	if out, err := exec.Command(pip, "download", "--no-deps", "--dest", dir, "pip").CombinedOutput(); err != nil {
		t.Skipf("pip cannot reach a package registry: %s", out)
	}
	wheels := filepath.Join(dir, "wheels")
	proctest.Run(t, exec.Command(pip, append([]string{"download", "--dest", wheels}, packages(t, block, "pip install -q")...)...))
	return []string{"PIP_NO_INDEX=1", "PIP_FIND_LINKS=" + wheels}
}

// fetchNode is like fetchPython, but for npm.
func fetchNode(t *testing.T, block string) []string {
	t.Helper()
	if out, err := exec.Command("node", "-e", "if (parseInt(process.versions.node) < 26) throw 'too old'").CombinedOutput(); err != nil {
		t.Skipf("Node.js 26 is not installed: %v %s", err, out)
	}
	if out, err := exec.Command("npm", "view", "npm", "version").CombinedOutput(); err != nil {
		t.Skipf("npm cannot reach a package registry: %s", out)
	}
	dir := t.TempDir()
	cache := filepath.Join(dir, "cache")
	proctest.Run(t, exec.Command("npm", append([]string{"install", "--cache", cache, "--prefix", dir}, packages(t, block, "npm install --prefix agent")...)...))
	return []string{"npm_config_cache=" + cache, "npm_config_offline=true"}
}

// packages returns the arguments of an install command in a shell block.
func packages(t *testing.T, block, command string) []string {
	t.Helper()
	_, list, found := strings.Cut(block, command+" ")
	require.True(t, found, command)
	list, _, _ = strings.Cut(list, "\n")
	return strings.Fields(list)
}
