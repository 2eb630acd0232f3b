package collectors

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// deleteChecks are the go commands that must succeed after a module is deleted. They include
// regenerating the dashboards, the rules and the golden file whose queries list the modules.
var deleteChecks = [][]string{
	{"vet", "./..."},
	{"run", "./cmd/bot-dashboards", "generate", "--out", "deploy"},
	{"test", "-exec", "env UPDATE_GOLDEN=1", "-run", "^TestKPIQueriesMatchGoldenFile$", "./dashboards/promql"},
	{"test", "-short", "./collectors/...", "./dashboards", "./dashboards/promql"},
}

// Each KPI module is registered in these files, so TestDelete must edit them when it deletes a
// module. It removes one line from each file in moduleLists, and one block of lines from each file
// in moduleTables.
var (
	moduleLists  = []string{"collectors/collectors.go", "dashboards/dashboards.go"}
	moduleTables = []string{"dashboards/rules/alert_kpis.go", "dashboards/rules/alert_events_missing.go", "dashboards/rules/record_modules.go"}
)

// TestDelete checks that a KPI module can be removed cleanly. It copies the repository without the
// module's files and registrations, and then builds and tests the copy. Package session is left
// unchanged, even though some fields of session.Fact become unused.
func TestDelete(t *testing.T) {
	// Do not use testutil.Slow here. The nested go test below sets SLOW_TESTS, so it would run this
	// test again, recursively.
	if testing.Short() {
		t.Skip("rebuilds the repository for each module")
	}
	testutil.Nightly(t)
	files, err := exec.Command("git", "-C", "..", "ls-files", "-z").Output()
	if err != nil {
		t.Skip("not a git repository: ", err)
	}
	for _, m := range []string{"handover", "topics"} { // the modules that other code refers to most
		t.Run(m, func(t *testing.T) {
			dir := t.TempDir()
			own := regexp.MustCompile(`^(collectors|dashboards|dashboards/rules)/(testdata/)?` + m + `(_test)?\.(go|txtar)$`)
			line := regexp.MustCompile(`(?im)^\s*(new` + m + `\(d\),|` + m + `Module\(\),)$\n`)
			part := regexp.MustCompile(`(?ims)^\t\t// ` + m + `$.*?\n\n|^\t\{"` + m + `", .*?^\t\}\},\n`)
			gone := 0
			for _, name := range strings.Split(strings.TrimSuffix(string(files), "\x00"), "\x00") {
				if own.MatchString(name) {
					gone++
					continue
				}
				from, err := os.Lstat(filepath.Join("..", name))
				if err != nil || !from.Mode().IsRegular() {
					continue // deleted but not yet committed, or a symbolic link
				}
				data, err := os.ReadFile(filepath.Join("..", name))
				require.NoError(t, err)
				if slices.Contains(moduleLists, name) {
					data = line.ReplaceAll(data, nil)
				}
				if slices.Contains(moduleTables, name) {
					data = part.ReplaceAll(data, nil)
				}
				to := filepath.Join(dir, name)
				require.NoError(t, os.MkdirAll(filepath.Dir(to), 0o755))
				require.NoError(t, os.WriteFile(to, data, from.Mode().Perm()))
			}
			require.GreaterOrEqual(t, gone, 3, "files of the module")
			for _, args := range deleteChecks {
				cmd := exec.Command("go", args...)
				cmd.Dir = dir
				cmd.Env = append(os.Environ(), "SLOW_TESTS=1") // also run the slow tests, with their reduced inputs
				out, err := cmd.CombinedOutput()
				require.NoError(t, err, "go %s:\n%s", strings.Join(args, " "), out)
			}
		})
	}
}
