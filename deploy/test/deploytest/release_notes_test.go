package deploytest

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A release is a commit without a tag, so only the release notes tell users which version they run.
func TestReleaseNotesNameEveryRelease(t *testing.T) {
	notes := read(t, filepath.Join(deploy, "docs/reference/release-notes.md"))
	for _, commit := range proctest.Releases() {
		assert.Regexp(t, `(?m)^\| \d+\.\d+\.\d+ \| .`+commit+`. \|`, notes, "the table of versions must list %s", commit)
	}
}
