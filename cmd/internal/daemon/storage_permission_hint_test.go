package daemon

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// A permission error on the storage directory suggests a shell command such as chown. An
// administrator runs that command as root, so it must affect only the storage directory.
func TestOwnershipHintAffectsOnlyTheStorage(t *testing.T) {
	parent := t.TempDir()
	volume, used := filepath.Join(parent, "volume"), filepath.Join(parent, "used")
	require.NoError(t, os.Mkdir(volume, 0o700))
	require.NoError(t, os.MkdirAll(filepath.Join(used, "checkpoints"), 0o700))
	err := fmt.Errorf("storage: %w", &fs.PathError{Op: "mkdir", Path: "x", Err: fs.ErrPermission})
	for dir, command := range map[string]string{filepath.Join(parent, "missing"): "install -d -o 7 ", volume: "chown 7 ", used: "chown -R 7 "} {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			require.EqualError(t, addOwnershipHint(err, dir, 7), "storage: mkdir x: permission denied; bot-exporter runs as user 7 and needs write access to the data directory; run as root: "+command+dir)
		})
	}
	require.Equal(t, err, addOwnershipHint(err, volume, 0))
	require.Equal(t, fs.ErrNotExist, addOwnershipHint(fs.ErrNotExist, volume, 7))
	if os.Getuid() != 0 { // Permissions do not restrict root.
		require.NoError(t, os.Chmod(used, 0))
		defer os.Chmod(used, 0o700)
		require.ErrorContains(t, addOwnershipHint(err, used, 7), "chown -R 7 "+used)
	}
}

func TestOwnershipHintWorksInAnyDirectory(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	require.ErrorContains(t, addOwnershipHint(fs.ErrPermission, "data", 1), "install -d -o 1 "+dir+"/data")
}
