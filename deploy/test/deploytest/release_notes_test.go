package deploytest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A release is a commit without a tag, so only the release notes tell users which version they run.
func TestReleaseNotesNameEveryRelease(t *testing.T) {
	notes := read(t, filepath.Join(deploy, "docs/reference/release-notes.md"))
	for _, commit := range proctest.Releases() {
		assert.Regexp(t, `(?m)^\| \d+\.\d+\.\d+ \| .`+commit+`. \|`, notes, "the table of versions must list %s", commit)
	}
}

// recentReleaseNotes returns the text of each section from 0.10.0 on, by version.
func recentReleaseNotes(t *testing.T) map[string]string {
	notes := read(t, filepath.Join(deploy, "docs/reference/release-notes.md"))
	notes, _, found := strings.Cut(notes, "\n## 0.9.0\n")
	require.True(t, found)
	sections := map[string]string{}
	for _, text := range strings.Split(notes, "\n## ") {
		if version := regexp.MustCompile(`^\d\S+`).FindString(text); version != "" {
			sections[version] = strings.TrimPrefix(text, version)
		}
	}
	require.Contains(t, sections, "0.11.0")
	return sections
}

func TestReleaseNotesBeginWithWhatIsNew(t *testing.T) {
	for version, text := range recentReleaseNotes(t) {
		opening, _, _ := strings.Cut(text, "\n### ")
		assert.Regexp(t, `^\n\n(\* .+\n){1,3}$`, opening, "%s must begin with one to three list items", version)
	}
}

// A needless restore lowers counters, because the old version counts the events since the backup by its own rules.
func TestReleaseNotesSayWhetherARollbackNeedsTheBackup(t *testing.T) {
	for version, text := range recentReleaseNotes(t) {
		_, rollback, _ := strings.Cut(text, "### Rolling back")
		assert.Regexp(t, `you (need not|must) restore a backup`, rollback, version)
	}
}
