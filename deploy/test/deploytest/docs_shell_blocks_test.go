package deploytest

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// stubbedCommands lists the commands that cannot run in this test, and what they would need. They
// are replaced with no-ops.
var stubbedCommands = map[string]string{
	"apt-get":    "a machine of its own; the package tests boot one",
	"dnf":        "an RPM-based distribution",
	"docker":     "third-party images; make check-containers runs the project's own image and compose.yaml",
	"gcloud":     "Google Cloud",
	"go":         "a clone; TestGoInstallProvidesBothPrograms has one",
	"helm":       "a cluster; the chart tests render it",
	"journalctl": "systemd; the package tests boot it",
	"kubectl":    "a cluster; TestKustomizationsAreValid checks the manifests",
	"nsc":        "a NATS tool that is not built here",
	"systemctl":  "systemd; the package tests boot it",
}

// pagesWithOwnTests lists the pages whose shell blocks need a clone or a whole machine.
var pagesWithOwnTests = []string{"README.md", "deploy/docs/how-to/single-server.md"}

// The shell blocks of each page must run when they are pasted into one shell in order. The shell
// starts with testdata/docs/prelude.sh, which runs an exporter. Placeholders and host names are
// substituted, and absolute paths are made relative to the test's directory. All runbooks share one
// shell, and so do all bridge guides.
func TestDocsWorkAsPasted(t *testing.T) {
	t.Parallel()
	clone, err := filepath.Abs(root)
	require.NoError(t, err)
	path := filepath.Dir(proctest.Program(t))
	for _, tool := range []string{"NATS_SERVER", "NATS_CLI", "PROMETHEUS", "BENTO"} {
		path += ":" + filepath.Dir(proctest.Tool(t, tool))
	}
	generator := t.TempDir()
	require.NoError(t, proctest.Build("github.com/bot-exporter/bot-exporter/cmd/bot-dashboards", generator))
	path += ":" + generator
	prelude := fmt.Sprintf("set -e\ncp -r %s/deploy .\n%s", clone, read(t, "testdata/docs/prelude.sh"))
	for command, needs := range stubbedCommands {
		prelude += fmt.Sprintf("%s() { echo %[1]s \"$@\", skipped because it needs %[2]q; }\n", command, needs)
	}

	blocks := shellBlocksBySession(t)
	for _, name := range slices.Sorted(maps.Keys(blocks)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			steps := readTestSteps(t, name)
			out := pasted(t, prelude+steps.script(t, blocks[name]), "PATH="+path+":"+os.Getenv("PATH"))
			assert.NotRegexp(t, `HTTP/1\.1 [45]`, out)
			for _, step := range steps {
				if step.kind == "expect" {
					assert.Regexp(t, step.argument, out)
				}
			}
		})
	}
}

// shellBlocksBySession returns the shell blocks that run in one shell, keyed by a name such as
// docs-how-to-backup for deploy/docs/how-to/backup.md.
func shellBlocksBySession(t *testing.T) map[string][]string {
	t.Helper()
	sessions := map[string][]string{}
	for _, page := range pages(t) {
		path, err := filepath.Rel(root, page)
		require.NoError(t, err)
		if slices.Contains(pagesWithOwnTests, path) {
			continue
		}
		name := strings.NewReplacer("deploy/", "", "/README.md", "", ".md", "", "/", "-").Replace(path)
		if group, _, _ := strings.Cut(name, "-"); group == "runbooks" || group == "bridges" {
			name = group
		}
		for _, block := range shellBlocks(t, path) {
			require.NotRegexp(t, `(?m)(^|\s)#`, heredoc.ReplaceAllString(block, ""), "%s: an interactive zsh treats a comment as arguments", path)
			sessions[name] = append(sessions[name], block)
		}
	}
	return sessions
}

var heredoc = regexp.MustCompile(`(?ms)<<'?END'?.*?^END$`)

// testSteps holds what the test does for a page in addition to pasting its blocks. The steps are
// read from testdata/docs/NAME.txt, in which each step starts with one of these lines:
//
//	-- before TEXT   The following lines run before each block that contains TEXT. They stand in
//	                 for what the page tells the reader to do in prose.
//	-- after TEXT    The following lines run after each block that contains TEXT, to check its effect.
//	-- skip TEXT     Blocks that contain TEXT do not run. The following lines give the reason, such as
//	                 another test that runs them.
//	-- expect REGEXP The output of the shell must match REGEXP.
type testSteps []testStep

type testStep struct{ kind, argument, body string }

func readTestSteps(t *testing.T, name string) (steps testSteps) {
	t.Helper()
	text, err := os.ReadFile("testdata/docs/" + name + ".txt")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	require.NoError(t, err)
	for _, part := range strings.Split("\n"+string(text), "\n-- ")[1:] {
		line, body, _ := strings.Cut(part, "\n")
		kind, argument, _ := strings.Cut(line, " ")
		require.Contains(t, []string{"before", "after", "skip", "expect"}, kind)
		steps = append(steps, testStep{kind, argument, body})
	}
	return steps
}

// script returns the blocks with the steps inserted. Every step must apply to a block.
func (steps testSteps) script(t *testing.T, blocks []string) string {
	t.Helper()
	var script strings.Builder
	used := map[testStep]bool{}
	for _, block := range blocks {
		lines := map[string]string{}
		for _, step := range steps {
			if step.kind != "expect" && strings.Contains(block, step.argument) {
				used[step] = true
				lines[step.kind] += step.body + "\n"
			}
		}
		if lines["skip"] == "" {
			script.WriteString(lines["before"] + fillPlaceholders(block) + lines["after"])
		}
	}
	for _, step := range steps {
		require.True(t, used[step] || step.kind == "expect", "no block contains %q", step.argument)
	}
	return script.String()
}

// fillPlaceholders replaces the host names, paths and placeholders that readers fill in themselves.
func fillPlaceholders(block string) string {
	block = regexp.MustCompile(`//(?:[^ /]+@)?[A-Za-z.-]+:(\d)`).ReplaceAllString(block, "//127.0.0.1:$1")
	block = regexp.MustCompile(`([ =])/(etc|prometheus|var)\b`).ReplaceAllString(block, "$1$2")
	for name, is := range map[string]string{"BOT": "shop", "SEGMENT": "free", "N": "4"} {
		block = regexp.MustCompile(`\b`+name+`\b`).ReplaceAllString(block, is)
	}
	return block
}
