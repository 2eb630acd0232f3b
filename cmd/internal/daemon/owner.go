package daemon

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
)

// refused adds to an error of opening the storage how its directory comes to belong to this user, if that is what is wrong:
// a new volume often belongs to root. Only root can follow it, so it must change nothing but the storage.
func refused(err error, dir string, uid int) error {
	if uid <= 0 || !errors.Is(err, fs.ErrPermission) {
		return err
	}
	if abs, err := filepath.Abs(dir); err == nil {
		dir = abs
	}
	how := "chown"
	if _, err := os.Stat(dir); err != nil {
		how = "install -d -o"
	} else if _, err := os.Stat(cli.CheckpointDir(dir)); err == nil || errors.Is(err, fs.ErrPermission) { // root may have begun to fill it
		how = "chown -R"
	}
	return fmt.Errorf("%w: user %d runs this program and must be able to write there: %s %d %s", err, uid, how, uid, dir)
}
