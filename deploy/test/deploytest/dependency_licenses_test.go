package deploytest

import (
	"debug/buildinfo"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// go.mod must state the purpose of each direct dependency, and the license file must cover every
// module that is linked into the program.
func TestDependenciesAreExplainedAndLicensed(t *testing.T) {
	texts := read(t, filepath.Join(deploy, "THIRD_PARTY_LICENSES.txt"))

	requires, _, found := strings.Cut(read(t, filepath.Join(root, "go.mod")), "\n)")
	require.True(t, found)
	direct := regexp.MustCompile(`(?m)^\t(\S+) v\S+(?: // (.+))?$`).FindAllStringSubmatch(requires, -1)
	assert.Greater(t, len(direct), 10)
	for _, m := range direct {
		assert.NotEmpty(t, m[2], "go.mod does not say what %s is for", m[1])
	}

	info, err := buildinfo.ReadFile(proctest.Program(t))
	require.NoError(t, err)
	assert.Greater(t, len(info.Deps), 20)
	for _, m := range info.Deps {
		assert.Contains(t, texts, "\n"+m.Path+" "+m.Version+", ", "run make licenses")
	}
}
