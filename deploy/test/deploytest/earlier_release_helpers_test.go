package deploytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// releasedDeployDir extracts the chart and the test data of an earlier release from Git, and
// returns the path of the extracted deploy directory.
func releasedDeployDir(t *testing.T, release string) string {
	t.Helper()
	if exec.CommandContext(t.Context(), "git", "-C", root, "cat-file", "-e", release+"^{commit}").Run() != nil {
		t.Skip("this clone does not have the commit", release)
	}
	dir := t.TempDir()
	succeeds(t, root, "git", "archive", "--output="+dir+"/deploy.tar", release, "deploy/helm/bot-exporter", "deploy/*deploytest/testdata/*")
	succeeds(t, dir, "tar", "--extract", "--file=deploy.tar")
	dir = filepath.Join(dir, "deploy")
	if _, err := os.Stat(dir + "/test"); err != nil { // releases up to 0.8.0 have their tests directly in deploy
		require.NoError(t, os.Symlink(".", dir+"/test"))
	}
	return dir
}

// releasesWithImages returns the earlier releases whose images .tools/scripts/containers has built,
// oldest first. The Makefile passes them in UPGRADE_FROM, and takes them from the same list that
// proctest.Releases reads.
func releasesWithImages(t *testing.T) []string {
	t.Helper()
	if os.Getenv("PODMAN") == "" && os.Getenv("CLUSTER") == "" {
		t.Skip("the images of releases are missing: make check-containers and make check-kubernetes build them")
	}
	releases := strings.Fields(os.Getenv("UPGRADE_FROM"))
	require.NotEmpty(t, releases, "UPGRADE_FROM must name at least one release")
	return releases
}

// releaseTag returns the tag that .tools/scripts/containers gives to the image of a release.
func releaseTag(release string) string { return "release-" + release }

// hasBackupCommand reports whether an earlier release can take the backup that a rollback needs.
func hasBackupCommand(release string) bool { return release != "8fec5d7" && release != "673ff6d" }
