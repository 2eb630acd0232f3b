// Package outputfile writes the files that users name on the command line. It behaves like a shell redirection,
// except that a regular file never has partial content.
package outputfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/google/renameio/v2"
)

// Write calls fill with a file whose content ends up under the given name. It follows symbolic links. A regular file is replaced
// only if fill succeeds, and keeps its permissions. Pipes, devices and open descriptors, such as /dev/stdout, are written directly.
func Write(name string, fill func(*os.File) error) error {
	to, err := resolve(name)
	if err != nil {
		return openError("create", err)
	}
	if to.isReplaced() {
		return replace(to, fill)
	}
	file, err := to.open()
	if err != nil {
		return openError("open", err)
	}
	return errors.Join(fill(file), file.Close())
}

// Dir returns the directory in which [Write] stores the content for the given name. It returns "" if the content is written
// directly, or if the name is invalid.
func Dir(name string) string {
	to, err := resolve(name)
	if err != nil || !to.isReplaced() {
		return ""
	}
	return to.dir()
}

// openError leaves the path out of err, because the caller knows the name and a temporary name means nothing to the user.
func openError(verb string, err error) error {
	return fmt.Errorf("failed to %s the file: %w", verb, cmp.Or(errors.Unwrap(err), err))
}

// replace fills a temporary file next to the destination, and renames it.
func replace(to destination, fill func(*os.File) error) (err error) {
	exists := to.info != nil
	mode := fs.FileMode(0o666) // the umask applies
	if exists {
		mode = 0o600 // a process that opens the file now could read it even after its permissions have changed
	}
	dir, err := filepath.EvalSymlinks(to.dir()) // renameio removes "..", which is wrong if the directory has links
	if err != nil {
		return openError("create", err)
	}
	temp, err := renameio.NewPendingFile(to.path, renameio.WithTempDir(dir), renameio.WithPermissions(mode))
	if err != nil && exists {
		return replaceError(err)
	}
	if err != nil {
		return openError("create", err)
	}
	defer func() { err = errors.Join(err, temp.Cleanup()) }()
	if err := fill(temp.File); err != nil {
		return err
	}
	// renameio.WithExistingPermissions copies only the mode, which would give another group access to the file.
	copyPermissions(temp.File, to.path)
	if err := temp.CloseAtomicallyReplace(); err != nil {
		return replaceError(err)
	}
	return nil
}

// replaceError is like openError. It adds a remedy if the directory entry cannot be changed, although the file may be writable.
// That happens in another user's directory, and with a single file that is mounted into a container.
func replaceError(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.EBUSY) {
		return fmt.Errorf("%w; choose a directory in which you can create and replace files", openError("replace", err))
	}
	return openError("replace", err)
}
