package storage

import (
	"errors"
	"fmt"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
)

// ErrLocked means that another process is using the directory.
var ErrLocked = errors.New("in use by another process")

// ErrReplaced means that the locked directory was removed, moved or mounted over. Another process
// may be using the directory that is now at its path.
var ErrReplaced = errors.New("the directory was replaced while in use; " +
	"stop the exporter, put the correct directory back, and start the exporter again")

// ErrUnlocked means that the lock file was deleted or replaced, although the directory is
// unchanged. Another process may now be using the directory too.
var ErrUnlocked = errors.New("the lock file was deleted while in use; stop all exporters that use this directory, then start only one")

// ErrDamaged means that checkpoints exist, but none of them is intact.
var ErrDamaged = engine.ErrDamaged

// Reason describes how a file is damaged. It is used as a label value, so the set of reasons is
// fixed.
type Reason string

// The reasons for which a file is rejected.
const (
	Unreadable Reason = "unreadable" // the file system returned an error
	Truncated  Reason = "truncated"  // the file's size differs from the size recorded in it
	Magic      Reason = "magic"      // the file does not start with the expected magic bytes
	Checksum   Reason = "checksum"   // a checksum does not match
	Malformed  Reason = "malformed"  // the checksums match, but the structure is invalid
)

// DamageError reports that a file is not an intact checkpoint.
type DamageError struct {
	Path   string
	Reason Reason
	Err    error
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("cannot read %s (%s): %v", e.Path, e.Reason, e.Err)
}

// Unwrap returns the cause.
func (e *DamageError) Unwrap() error { return e.Err }

func damage(reason Reason, format string, args ...any) error {
	return &DamageError{Reason: reason, Err: fmt.Errorf(format, args...)}
}

// VersionError reports that a file was written in a format version that this program cannot read.
// It is distinct from DamageError, because Load must not silently fall back to an older checkpoint
// in this case.
type VersionError struct {
	Path    string
	Version uint32
}

func (e *VersionError) Error() string { return "checkpoint " + e.Path + " has " + e.Detail() }

// Detail returns the problem and its remedy without the path of the file.
func (e *VersionError) Detail() string {
	return fmt.Sprintf("unsupported format version %d, expected at most %d; "+
		"run the version of bot-exporter that wrote it; to roll back, restore the backup from before the upgrade", e.Version, formatVersion)
}

// withPath adds the file's path to a *DamageError or *VersionError. It returns other errors
// unchanged.
func withPath(path string, err error) error {
	var d *DamageError
	var v *VersionError
	switch {
	case errors.As(err, &d):
		d.Path = path
	case errors.As(err, &v):
		v.Path = path
	}
	return err
}
