// Package buildinfo gives the programs a version when they are built without the linker flags that make and GoReleaser pass.
package buildinfo

import (
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/prometheus/common/version"
)

// developmentVersion is the version of every build that is not a release. It must equal the version of the Helm chart.
const developmentVersion = "0.14.0-dev"

// releaseTag matches the module version of a release or release candidate, but not the pseudo-version of an untagged commit.
var releaseTag = regexp.MustCompile(`^v\d+\.\d+\.\d+(-rc\.\d+)?$`)

// SetVersion sets the version that --version, the logs and the build info metric report, unless the linker has already set it.
func SetVersion() {
	if version.Version != "" {
		return
	}
	moduleVersion := ""
	if build, ok := debug.ReadBuildInfo(); ok {
		moduleVersion = build.Main.Version
	}
	version.Version = fromModuleVersion(moduleVersion)
}

func fromModuleVersion(moduleVersion string) string {
	if releaseTag.MatchString(moduleVersion) {
		return strings.TrimPrefix(moduleVersion, "v")
	}
	return developmentVersion
}
