package outputfile

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// destination is the file that a name leads to.
type destination struct {
	path          string      // not a symbolic link, unless it is in descriptorDir
	info          fs.FileInfo // nil if the file does not exist
	descriptorDir string      // the directory, such as /proc/7/fd, if path stands for an open descriptor
}

// maxLinks is the number of symbolic links that Linux follows in one path.
const maxLinks = 40

// resolve follows the symbolic links at the end of a name. The last link may dangle.
func resolve(name string) (destination, error) {
	to, err := followLinks(name)
	if err != nil {
		return to, err
	}
	if to.path == name || to.descriptorDir != "" {
		return to, nil
	}
	// Let the kernel follow the links too. It refuses links that another user has planted in a directory such as /tmp.
	info, err := os.Stat(name)
	switch {
	case to.info == nil && errors.Is(err, fs.ErrNotExist):
		return to, nil
	case err != nil:
		return to, err
	case !os.SameFile(info, to.info):
		return to, errors.New("the target of the symbolic link has just changed")
	}
	return to, nil
}

func followLinks(path string) (destination, error) {
	for range maxLinks + 1 {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			return destination{path: path}, nil
		}
		if err != nil {
			return destination{}, err
		}
		dir, _ := filepath.Split(path)
		to := destination{path: path, info: info, descriptorDir: asDescriptorDir(dir)}
		if to.descriptorDir != "" || info.Mode()&fs.ModeSymlink == 0 {
			return to, nil
		}
		path, err = os.Readlink(path)
		if err != nil {
			return destination{}, err
		}
		if !filepath.IsAbs(path) {
			path = dir + path // filepath.Join would remove "..", which is wrong if dir has links
		}
	}
	return destination{}, syscall.ELOOP
}

// descriptorDirs matches the directories that list the open files of a process on macOS and on Linux.
var descriptorDirs = regexp.MustCompile(`^(/dev|/proc/\d+(/task/\d+)?)/fd$`)

// asDescriptorDir returns the real path of dir if it lists the open files of a process, and "" otherwise.
func asDescriptorDir(dir string) string {
	resolved, err := filepath.EvalSymlinks(dir)
	if err == nil {
		resolved, err = filepath.Abs(resolved)
	}
	if err != nil || !descriptorDirs.MatchString(resolved) {
		return ""
	}
	return resolved
}

// dir returns the directory of the destination. Unlike filepath.Dir, it keeps "..".
func (d destination) dir() string {
	dir, _ := filepath.Split(d.path)
	return cmp.Or(dir, ".")
}

// isReplaced reports whether the destination gets its content by a rename. The file behind a descriptor must stay the same file,
// because its owner continues to use it.
func (d destination) isReplaced() bool {
	if d.descriptorDir != "" {
		return false
	}
	return d.info == nil || d.info.Mode().IsRegular()
}

// open opens a destination that is written directly.
func (d destination) open() (*os.File, error) {
	if d.descriptorDir == "" {
		return os.OpenFile(d.path, os.O_WRONLY, 0)
	}
	number, err := strconv.Atoi(filepath.Base(d.path))
	isOwn := d.descriptorDir == asDescriptorDir("/dev/fd") || d.descriptorDir == asDescriptorDir("/proc/self/fd")
	if err != nil || !isOwn {
		return os.OpenFile(d.path, os.O_WRONLY|os.O_APPEND, 0)
	}
	// A duplicate shares the file offset with the shell, so the commands before and after this command keep their output.
	duplicate, err := unix.FcntlInt(uintptr(number), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(duplicate), d.path), nil
}
