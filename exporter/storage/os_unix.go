//go:build unix

package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// OS is the file system of the operating system.
var OS FS = osFS{}

type osFS struct{}

func (osFS) MkdirAll(dir string) error {
	err := os.Mkdir(dir, 0o700)
	if up := filepath.Dir(dir); notExist(err) && up != dir {
		if err := OS.MkdirAll(up); err != nil {
			return err
		}
		err = os.Mkdir(dir, 0o700)
	}
	switch {
	case errors.Is(err, fs.ErrExist):
		return nil
	case err != nil:
		return err
	}
	made, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer func() { _ = made.Close() }()
	return errors.Join(inheritOwner(made), OS.SyncDir(filepath.Dir(dir)))
}

// Lock deliberately leaves the lock file in place after it is released. If the file were removed, a
// process that still had it open and a process that created a new file could both hold the lock.
func (osFS) Lock(name string) (Lock, error) {
	f, err := openForWriting(name, os.O_CREATE|syscall.O_NOFOLLOW)
	if err != nil {
		return nil, err
	}
	for {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	if errors.Is(err, syscall.EWOULDBLOCK) {
		err = ErrLocked
	}
	if err != nil {
		_ = f.Close()
		return nil, &fs.PathError{Op: "lock", Path: name, Err: err}
	}
	dir, err := os.Open(filepath.Dir(name))
	if err != nil {
		_ = f.Close()
		return nil, err
	}
	return osLock{f, dir}, nil
}

type osLock struct {
	*os.File
	dir *os.File // the lock file's directory, kept open so that its inode number cannot be reused
}

func (l osLock) Close() error { return errors.Join(l.File.Close(), l.dir.Close()) }

func (l osLock) Held() error {
	ours, err := l.Stat()
	if err != nil {
		return err
	}
	there, err := os.Lstat(l.Name())
	switch {
	case notExist(err):
	case err != nil:
		return err
	case os.SameFile(ours, there):
		return nil
	}
	dir, err := l.dir.Stat()
	if err != nil {
		return err
	}
	if now, err := os.Stat(l.dir.Name()); err == nil && os.SameFile(dir, now) {
		return &fs.PathError{Op: "lock", Path: l.Name(), Err: ErrUnlocked}
	}
	return &fs.PathError{Op: "lock", Path: l.Name(), Err: ErrReplaced}
}

func (osFS) ReadDir(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, nil
}

func (osFS) Create(name string) (File, error) {
	f, err := openForWriting(name, os.O_CREATE|os.O_EXCL)
	if err != nil {
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) OpenInPlace(name string) (InPlaceFile, error) {
	return openForWriting(name, os.O_CREATE|syscall.O_NOFOLLOW)
}

// openForWriting opens a file for writing with the given additional flags. If the process runs as
// root, the file is given to the owner of its directory.
func openForWriting(name string, flags int) (*os.File, error) {
	f, err := os.OpenFile(name, os.O_WRONLY|flags, 0o600)
	if err != nil {
		return nil, err
	}
	if err := inheritOwner(f); err != nil {
		_ = f.Close()
		return nil, err
	}
	return f, nil
}

// inheritOwner changes the owner of f to the owner of its parent directory if the process is
// running as root. This ensures that commands run by an administrator do not leave files that the
// exporter cannot read.
func inheritOwner(f *os.File) error {
	if os.Geteuid() != 0 {
		return nil
	}
	dir, err := os.Stat(filepath.Dir(f.Name()))
	if err != nil {
		return err
	}
	if owner, ok := dir.Sys().(*syscall.Stat_t); ok && owner.Uid != 0 {
		err = f.Chown(int(owner.Uid), int(owner.Gid))
	}
	if errors.Is(err, syscall.EPERM) { // root lacks CAP_CHOWN; assume that no other user needs to read the file
		return nil
	}
	return err
}

func (osFS) Open(name string) (File, error) {
	f, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // without O_NONBLOCK, opening a named pipe would block
	if err != nil {
		return nil, err
	}
	if info, err := f.Stat(); err != nil || !info.Mode().IsRegular() {
		_ = f.Close()
		if err == nil {
			err = fmt.Errorf("open %s: not a regular file", name)
		}
		return nil, err
	}
	return osFile{f}, nil
}

func (osFS) Rename(from, to string) error { return os.Rename(from, to) }

func (osFS) Remove(name string) error { return os.Remove(name) }

func (osFS) SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	err = d.Sync()
	if e := d.Close(); err == nil {
		err = e
	}
	return err
}

type osFile struct{ *os.File }

func (f osFile) Size() (int64, error) {
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

func notExist(err error) bool { return errors.Is(err, fs.ErrNotExist) }

// FreeSpace returns the number of bytes available to this process on the file system that contains
// dir.
func FreeSpace(dir string) (int64, error) {
	var disk syscall.Statfs_t
	if err := syscall.Statfs(dir, &disk); err != nil {
		return 0, err
	}
	return int64(disk.Bavail) * int64(disk.Bsize), nil //nolint:unconvert // the types differ between systems
}
