package deploytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestContributingGuideNamesExistingFiles(t *testing.T) {
	guide := read(t, filepath.Join(root, ".github", "CONTRIBUTING.md"))
	for _, m := range regexp.MustCompile("`([a-z_/]+/[a-zA-Z_.]+|\\.tools/scripts/[a-z-]+)`").FindAllStringSubmatch(guide, -1) {
		name := strings.NewReplacer("MODULE", "feedback", "ALERT", "BotSilent", "CONVENTION", "litellm").Replace(m[1])
		_, err := os.Stat(filepath.Join(root, name))
		assert.NoError(t, err)
	}
	pictures := regexp.MustCompile("(?s)```mermaid.*?```").FindAllString(guide, -1)
	dir, files := "", 0
	for line := range strings.Lines(strings.Join(pictures, "")) {
		if m := regexp.MustCompile(`subgraph (?:\w+\[")?([a-z/]+)`).FindStringSubmatch(line); m != nil {
			dir = m[1]
		}
		for _, name := range regexp.MustCompile(`[a-z_/]+\.go`).FindAllString(line, -1) {
			files++
			assert.FileExists(t, filepath.Join(root, dir, name))
		}
	}
	assert.Greater(t, files, 20)
}

func TestMakeExplainsMissingOrOldGo(t *testing.T) {
	old := filepath.Join(t.TempDir(), "go")
	require.NoError(t, os.WriteFile(old, []byte("#!/bin/sh\necho go1.19.8\n"), 0o755))
	for program, says := range map[string]string{old: "Go 1.19.8 is too old", old + "/none": "Go is not installed"} {
		t.Run(says, func(t *testing.T) {
			text, err := exec.Command("make", "-C", root, "build", "GO="+program).CombinedOutput()
			require.Error(t, err)
			assert.Regexp(t, says+`; install Go 1\.\d+ or later from https://go.dev/dl`, string(text))
		})
	}
}

func TestWorkflowRunsEveryStageOfTheCIScript(t *testing.T) {
	script := read(t, filepath.Join(root, ".ci/run"))
	var stages []string
	for _, match := range regexp.MustCompile(`(?m)^stage_(\w+)\(\)`).FindAllStringSubmatch(script, -1) {
		stages = append(stages, match[1])
	}
	require.Contains(t, script, "\nstages=("+strings.Join(stages, " ")+")\n")
	require.Contains(t, read(t, filepath.Join(root, ".github/workflows/ci.yml")), "stage: ["+strings.Join(stages, ", ")+"]\n")
}
