package proctest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// builds has a *sharedBuild for each name that the tests of a package have asked for.
var builds sync.Map

type sharedBuild struct {
	once sync.Once
	dir  string
	err  error
}

// BuildOnce calls build with an empty directory, once per test binary and name, and returns that directory.
func BuildOnce(t testing.TB, name string, build func(dir string) error) string {
	t.Helper()
	value, _ := builds.LoadOrStore(name, &sharedBuild{})
	b := value.(*sharedBuild) //nolint:errcheck // the map has no other values
	b.once.Do(func() {
		b.dir, b.err = os.MkdirTemp("", "proctest-")
		if b.err == nil {
			b.err = build(b.dir)
		}
	})
	require.NoError(t, b.err)
	return b.dir
}

// Main runs a package's tests and then removes the directories of BuildOnce. Call it from TestMain.
func Main(m *testing.M) (code int) {
	_ = os.Unsetenv("TZ") // The program would take its time zone from it.
	// The test process keeps the GOGC that make has set, but the programs that it starts must use their own tuning.
	_ = os.Unsetenv("GOGC")
	code = m.Run()
	for _, value := range builds.Range {
		_ = os.RemoveAll(value.(*sharedBuild).dir) //nolint:errcheck // the map has no other values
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
	built := BuildOnce(t, "current", func(dir string) error {
		return Build("github.com/bot-exporter/bot-exporter/cmd/bot-exporter", dir)
	})
	return filepath.Join(built, "bot-exporter")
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

// BuildRelease builds bot-exporter from the given commit, once per test binary, and returns its path. It skips the test
// if the clone lacks the commit. Tests of any release but the last two are left to the nightly workflow.
func BuildRelease(t testing.TB, commit string) string {
	t.Helper()
	testutil.Slow(t)
	releases := Releases()
	if !slices.Contains(releases[len(releases)-2:], commit) {
		testutil.Nightly(t)
	}
	top := strings.TrimSpace(Run(t, exec.Command("git", "rev-parse", "--show-toplevel")))
	if out, err := exec.Command("git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		t.Skipf("this clone does not have %s: %s", commit, out)
	}
	built := BuildOnce(t, commit, func(dir string) error {
		source := t.TempDir()
		archive := filepath.Join(t.TempDir(), "source.tar")
		for _, cmd := range []*exec.Cmd{
			exec.Command("git", "-C", top, "archive", "--output="+archive, commit),
			exec.Command("tar", "-xf", archive, "-C", source),
		} {
			if out, err := cmd.CombinedOutput(); err != nil {
				return fmt.Errorf("%s: %w\n%s", cmd, err, out)
			}
		}
		_, err := goCommand("build", "-C", source, "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", dir+"/", "./cmd/bot-exporter")
		return err
	})
	return filepath.Join(built, "bot-exporter")
}
