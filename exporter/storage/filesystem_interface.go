package storage

import (
	"io"
	"path/filepath"
)

// FS is the file system interface that a Store uses, which allows tests to inject faults. All names
// are paths, and errors include the operation and the path.
type FS interface {
	// MkdirAll durably creates a directory and any missing parents, accessible only to the owner.
	// The directory may already exist.
	MkdirAll(dir string) error
	// Lock acquires an exclusive lock that is released when the process exits. It returns ErrLocked
	// instead of blocking.
	Lock(name string) (Lock, error)
	// ReadDir returns the names in a directory.
	ReadDir(dir string) ([]string, error)
	// Create creates a file for writing. It fails if the file exists.
	Create(name string) (File, error)
	// Open opens a regular file for reading, without blocking.
	Open(name string) (File, error)
	// OpenInPlace opens a file for overwriting in place, and creates it if it does not exist.
	OpenInPlace(name string) (InPlaceFile, error)
	// Rename renames a file within its directory.
	Rename(from, to string) error
	// Remove deletes a file.
	Remove(name string) error
	// SyncDir makes a directory's entries durable. Without it, a power failure can undo a rename.
	SyncDir(dir string) error
}

// Lock is a lock on a file. Close releases it.
type Lock interface {
	io.Closer
	// Held returns ErrReplaced or ErrUnlocked if the lock file has been deleted or replaced, in
	// which case the lock no longer excludes other processes.
	Held() error
}

// File is an open file.
type File interface {
	io.Writer
	io.ReaderAt
	io.Closer
	// Size returns the length in bytes.
	Size() (int64, error)
	// Sync makes the contents durable. It must not be retried after a failure, because the kernel
	// may have discarded the dirty pages and would then report success.
	Sync() error
}

// InPlaceFile is an open file that is overwritten in place. Writes survive a process crash, but a power
// failure may undo all or part of them.
type InPlaceFile interface {
	io.WriterAt
	io.Closer
}

// writeAtomically creates the file at path with the content that fill writes. The file is either
// complete or absent, even after a power failure. After an error, the file must not be used. In
// that case, writeAtomically tries to delete what it created, and returns the paths that it could
// not delete.
func writeAtomically(fsys FS, dir, path string, fill func(io.Writer) error) (leftover []string, err error) {
	temp := path + tempSuffix
	discard := []string{temp}
	err = writeAndSync(fsys, temp, fill)
	if err == nil {
		discard = append(discard, path) // a rename that reports failure may have taken effect
		err = fsys.Rename(temp, path)
	}
	if err == nil {
		err = fsys.SyncDir(dir)
	}
	if err == nil {
		return nil, nil
	}
	return remove(fsys, discard), err
}

// writeAndSync creates a file with the content that fill writes, and makes that content durable.
func writeAndSync(fsys FS, path string, fill func(io.Writer) error) error {
	f, err := fsys.Create(path)
	if err != nil {
		return err
	}
	err = fill(f)
	if err == nil {
		err = f.Sync()
	}
	closeErr := f.Close()
	if err == nil {
		err = closeErr
	}
	return err
}

// remove deletes files and returns the paths that it could not delete.
func remove(fsys FS, paths []string) (left []string) {
	for _, path := range paths {
		if err := fsys.Remove(path); err != nil && !notExist(err) {
			left = append(left, path)
		}
	}
	return left
}

// readFile reads at most maxSize bytes of a file in the store's directory.
func (s *Store) readFile(name string, maxSize int64) ([]byte, error) {
	f, err := s.cfg.FS.Open(filepath.Join(s.cfg.Dir, name))
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	return io.ReadAll(io.NewSectionReader(f, 0, maxSize))
}

// writeFile atomically replaces a file in the store's directory.
func (s *Store) writeFile(name string, content []byte) error {
	if err := s.checkLock(); err != nil {
		return err
	}
	path := filepath.Join(s.cfg.Dir, name)
	// Remove any temporary file that a killed process left behind. If that fails, writeAtomically
	// reports an error.
	_ = remove(s.cfg.FS, []string{path + tempSuffix})
	_, err := writeAtomically(s.cfg.FS, s.cfg.Dir, path, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
	return err
}
