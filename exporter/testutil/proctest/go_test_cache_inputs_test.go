package proctest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// sampleModule has a test that runs a program built by Build, and a tool that reads a file in deploy.
var sampleModule = map[string]string{
	"cmd/main.go":    "package main\n\nimport \"sample/lib\"\n\nfunc main() { lib.Run() }\n",
	"lib/lib.go":     "package lib\n\nimport _ \"embed\"\n\n//go:embed text\nvar text string\n\nfunc Run() { _ = text[0] }\n",
	"lib/text":       "not empty",
	"deploy/load.sh": "exit 0",
	"e2e/e2e_test.go": `package e2e

import (
	"os/exec"
	"testing"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestPrograms(t *testing.T) {
	dir := t.TempDir()
	if err := proctest.Build("sample/cmd", dir); err != nil {
		t.Fatal(err)
	}
	proctest.Run(t, exec.Command(dir+"/cmd"))
	proctest.Run(t, exec.Command(proctest.Tool(t, "SAMPLE_TOOL"), "../deploy/load.sh"))
}
`,
}

func TestChangedSubprocessInputInvalidatesCachedResult(t *testing.T) {
	testutil.Slow(t)
	for name, change := range map[string]struct{ path, text string }{
		"main package":     {"cmd/main.go", "package main\n\nfunc main() { panic(1) }\n"},
		"imported package": {"lib/lib.go", "package lib\n\nfunc Run() { panic(1) }\n"},
		"new source file":  {"lib/new.go", "package lib\n\nfunc init() { panic(1) }\n"},
		"embedded file":    {"lib/text", ""},
		"file in deploy":   {"deploy/load.sh", "exit 1 # broken"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := writeSampleModule(t)
			goTest := func() string {
				cmd := exec.Command("go", "test", "-mod=mod", "-vet=off", "./e2e")
				cmd.Dir, cmd.Env = dir, append(os.Environ(), "SAMPLE_TOOL=/bin/sh", "GOPROXY=off")
				out, _ := cmd.CombinedOutput()
				return string(out)
			}
			require.Contains(t, goTest(), "ok ")
			require.Contains(t, goTest(), "(cached)", "an unchanged tree keeps its cached result")

			require.NoError(t, os.WriteFile(filepath.Join(dir, change.path), []byte(change.text), 0o600))
			require.Contains(t, goTest(), "--- FAIL: TestPrograms")
		})
	}
}

// writeSampleModule writes sampleModule to a temporary directory, with the same dependencies as this module.
func writeSampleModule(t *testing.T) string {
	t.Helper()
	const module = "github.com/bot-exporter/bot-exporter"
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	dir := t.TempDir()
	write := func(path, text string) {
		require.NoError(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(path)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, path), []byte(text), 0o600))
	}
	read := func(path string) string {
		return testutil.ReadText(t, filepath.Join(root, path))
	}
	for path, text := range sampleModule {
		write(path, text)
	}
	write("go.sum", read("go.sum"))
	write("go.mod", strings.Replace(read("go.mod"), "module "+module, "module sample", 1)+
		"\nrequire "+module+" v0.0.0\nreplace "+module+" => \""+root+"\"\n")
	return dir
}
