package proctest

import (
	_ "embed"
	"strings"
)

//go:embed releases.txt
var releases string

// Releases returns the released commits, oldest first. Every upgrade test takes its starting points from this list, so a new
// release needs only a new line in releases.txt.
func Releases() []string { return strings.Fields(releases) }

// LatestRelease returns the commit of the newest release.
func LatestRelease() string {
	all := Releases()
	return all[len(all)-1]
}
