// Package outputfile writes the files that users name on the command line. It behaves like a shell redirection,
// except that a regular file never has partial content.
package outputfile

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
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
	dir, _ := filepath.Split(to.path)
	return cmp.Or(dir, ".")
}

// openError leaves the path out of err, because the caller knows the name and a temporary name means nothing to the user.
func openError(verb string, err error) error {
	return fmt.Errorf("failed to %s the file: %w", verb, cmp.Or(errors.Unwrap(err), err))
}

// replace fills a temporary file next to the destination, and renames it.
func replace(to destination, fill func(*os.File) error) error {
	exists := to.info != nil
	mode := fs.FileMode(0o666) // the umask applies
	if exists {
		mode = 0o600 // a process that opens the file now could read it even after its permissions have changed
	}
	dir, _ := filepath.Split(to.path)
	temp, err := os.OpenFile(dir+".bot-exporter-"+rand.Text()+".tmp", os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if exists && forbidsReplacing(err) {
		return overwriteViaTempDir(to.path, fill)
	}
	if err != nil {
		return openError("create", err)
	}
	err = fill(temp)
	if err == nil {
		copyPermissions(temp, to.path)
	}
	if err := errors.Join(err, temp.Close()); err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	err = os.Rename(temp.Name(), to.path)
	if err == nil {
		return nil
	}
	if exists && forbidsReplacing(err) {
		err = overwriteFromFile(to.path, temp.Name())
	}
	return errors.Join(err, os.Remove(temp.Name()))
}

// forbidsReplacing reports whether an error means that the directory entry of a file cannot be changed, although the file may be
// writable. That happens in another user's directory, and with a single file that is mounted into a container.
func forbidsReplacing(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.EBUSY)
}

// overwriteViaTempDir fills a file in the system's temporary directory, and then copies its content to path.
func overwriteViaTempDir(path string, fill func(*os.File) error) error {
	probe, err := os.OpenFile(path, os.O_WRONLY, 0) // fail before the work is done
	if err != nil {
		return openError("open", err)
	}
	probe.Close()
	temp, err := os.CreateTemp("", "bot-exporter-*")
	if err != nil {
		return err
	}
	defer temp.Close()
	if err := os.Remove(temp.Name()); err != nil {
		return err
	}
	if err := fill(temp); err != nil {
		return err
	}
	if _, err := temp.Seek(0, io.SeekStart); err != nil {
		return err
	}
	return overwrite(path, temp)
}

func overwriteFromFile(path, source string) error {
	content, err := os.Open(source)
	if err != nil {
		return err
	}
	defer content.Close()
	return overwrite(path, content)
}

// overwrite changes a file in place. It is the last resort, because a full disk would leave partial content.
func overwrite(path string, content io.Reader) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}
