package proctest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var built struct {
	once sync.Once
	dir  string
	err  error
}

// Main runs a package's tests and then removes the binary that Program built. Call it from
// TestMain.
func Main(m *testing.M) (code int) {
	_ = os.Unsetenv("TZ") // The program would warn about it, and many tests expect no warning.
	// The test process keeps the GOGC that make has set, but the programs that it starts must use their own tuning.
	_ = os.Unsetenv("GOGC")
	code = m.Run()
	if built.dir != "" {
		_ = os.RemoveAll(built.dir)
	}
	return code
}

// Self returns a command that runs the current test binary with an extra environment variable,
// given as NAME=value. TestMain checks for the variable and acts as a helper program.
func Self(variable string, args ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(os.Environ(), variable)
	return cmd
}

// Run runs cmd and returns its combined output. It fails the test if the command fails.
func Run(t testing.TB, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", cmd, out)
	return string(out)
}

// Tool returns the path of an external program, such as Prometheus, from the given environment
// variable. It skips the test if the variable is empty.
//
// Tool also makes Go's test cache rerun the test when a file in deploy changes, because these
// programs load those files. The same applies to the program itself if it is inside the module.
func Tool(t testing.TB, variable string) string {
	t.Helper()
	testutil.Slow(t)
	path := os.Getenv(variable)
	if path == "" {
		t.Skipf("%s is not set: make check builds the program and sets it", variable)
	}
	dependOn(path)
	require.NoError(t, dependOnDeploy())
	return path
}

// Program builds bot-exporter once per test binary and returns its path.
func Program(t testing.TB) string {
	t.Helper()
	testutil.Slow(t)
	built.once.Do(func() {
		built.dir, built.err = os.MkdirTemp("", "proctest-")
		if built.err == nil {
			built.err = Build("github.com/bot-exporter/bot-exporter/cmd/bot-exporter", built.dir)
		}
	})
	require.NoError(t, built.err)
	return filepath.Join(built.dir, "bot-exporter")
}

// Build compiles a main package into dir, with the same flags as a release build. It also makes
// Go's test cache rerun the test when the package's sources change.
func Build(pkg, dir string) error {
	if err := dependOnSources(pkg); err != nil {
		return err
	}
	_, err := goCommand("build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w -funcalign=16", "-o", dir+"/", pkg)
	return err
}

// buildEnv returns the environment of the go command, with the settings that the Makefile uses for a build.
func buildEnv() []string { return append(os.Environ(), "CGO_ENABLED=0", "GOGC=400") }

// goCommand runs the go command without cgo and returns its standard output.
func goCommand(args ...string) ([]byte, error) {
	var stderr strings.Builder
	cmd := exec.Command("go", args...)
	cmd.Env = buildEnv()
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	return out, nil
}

// BuildRelease builds bot-exporter from the given commit in dir and returns its path. It skips the test
// if the clone lacks the commit. Tests of any release but the latest are left to the nightly workflow.
func BuildRelease(t testing.TB, commit, dir string) string {
	t.Helper()
	testutil.Slow(t)
	if commit != LatestRelease() {
		testutil.Nightly(t)
	}
	top := strings.TrimSpace(Run(t, exec.Command("git", "rev-parse", "--show-toplevel")))
	source := filepath.Join(dir, commit+".tar")
	path := filepath.Join(dir, commit)
	if out, err := exec.Command("git", "-C", top, "archive", "--output="+source, commit).CombinedOutput(); err != nil {
		t.Skipf("this clone does not have %s: %s", commit, out)
	}
	require.NoError(t, os.Mkdir(path, 0o755))
	Run(t, exec.Command("tar", "-xf", source, "-C", path))
	build := exec.Command("go", "build", "-C", path, "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", "released", "./cmd/bot-exporter")
	build.Env = buildEnv()
	Run(t, build)
	return filepath.Join(path, "released")
}
