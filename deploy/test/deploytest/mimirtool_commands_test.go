package deploytest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// mimirtool names a namespace after its file. Its command sync skips the files that --namespaces does not list, and
// deletes the listed namespaces that have no file.
func TestMimirtoolCommandsCoverTheSameFilesAndFitGrafanaCloud(t *testing.T) {
	const maxGrafanaCloudGroups = 35
	dir := filepath.Join(deploy, "prometheus")
	guide := read(t, filepath.Join(dir, "README.md"))
	load := regexp.MustCompile("mimirtool rules load ([^`]+)").FindStringSubmatch(guide)
	require.NotNil(t, load)
	sync := regexp.MustCompile(`--namespaces=(\S+)`).FindStringSubmatch(guide)
	require.NotNil(t, sync)

	namespaces := []string{"bot-recorded"} // sync must add or delete the optional rules too
	groups := 0
	for file := range strings.FieldsSeq(succeeds(t, dir, "sh", "-c", "echo "+load[1])) {
		namespaces = append(namespaces, strings.TrimSuffix(filepath.Base(file), ".yml"))
		groups += strings.Count(read(t, filepath.Join(dir, file)), "\n  - name: ")
	}
	assert.ElementsMatch(t, namespaces, strings.Split(sync[1], ","))
	assert.LessOrEqual(t, groups, maxGrafanaCloudGroups)
}
