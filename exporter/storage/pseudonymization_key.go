package storage

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

const (
	keyName    = "users.key"
	nextSuffix = ".next"
)

// LoadOrCreateKey returns the pseudonymization key in dir and its ID, and creates the key if it
// does not exist. The caller must hold the directory's lock. An existing key that is unusable
// causes an error and is never replaced, because every user would be counted as new under another
// key.
func LoadOrCreateKey(dir string) (key [16]byte, id string, err error) {
	if _, err := os.Lstat(filepath.Join(dir, keyName)); notExist(err) {
		return createKey(OS, filepath.Join(dir, keyName))
	}
	return StoredKey(dir)
}

// StoredKey returns the pseudonymization key in dir and its ID. It returns an error if there is no
// key.
func StoredKey(dir string) (key [16]byte, id string, err error) {
	path := filepath.Join(dir, keyName)
	// Do not follow symlinks, because root may be running this in another user's directory.
	if f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK|syscall.O_NOFOLLOW, 0); err == nil {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Mode()&0o007 == 0 {
			_ = f.Chmod(0o600) // Kubernetes grants group access to volumes at every start, which LoadKey would reject
		}
		_ = f.Close()
	}
	return LoadKey(path)
}

// ReplaceKey replaces the key in dir with a new random key, and returns the new key and its ID. The
// caller must hold the directory's lock. After an error, dir holds either the old key or the new
// key.
func ReplaceKey(dir string) (key [16]byte, id string, err error) {
	names, err := OS.ReadDir(dir)
	if err != nil {
		return key, "", fmt.Errorf("cannot replace pseudonymization key: %w", err)
	}
	for _, name := range names { // delete the old keys that Restore kept, so that nobody can link old pseudonyms to users
		if !strings.HasPrefix(name, keyName+".") {
			continue
		}
		if left := remove(OS, []string{filepath.Join(dir, name)}); left != nil {
			return key, "", fmt.Errorf("cannot remove pseudonymization key file %s", left[0])
		}
	}
	if _, err := rand.Read(key[:]); err != nil {
		return key, "", fmt.Errorf("cannot generate pseudonymization key: %w", err)
	}
	if err := setKey(dir, key); err != nil {
		return [16]byte{}, "", err
	}
	return key, KeyID(key), nil
}

// setKey atomically replaces the key in dir.
func setKey(dir string, key [16]byte) error {
	path := filepath.Join(dir, keyName)
	next := path + nextSuffix
	if left := remove(OS, []string{next}); left != nil {
		return fmt.Errorf("cannot remove pseudonymization key file %s", left[0])
	}
	err := writeKey(OS, next, key)
	if err == nil {
		err = OS.Rename(next, path)
	}
	if err == nil {
		err = OS.SyncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("cannot write pseudonymization key: %w", err)
	}
	return nil
}

// switchKey makes the pseudonymization key with the given ID the current key in dir. The key
// argument is the key from a backup archive. If it is nil, switchKey looks for a copy named
// users.key.<id>. If there is no copy either, it does nothing, and the operator must supply the key
// at the next start. The key that is replaced is kept as users.key.<its id>, so that older
// checkpoints can still be restored.
func switchKey(dir, id string, key *[16]byte) error {
	archivedPath := func(id string) string { return filepath.Join(dir, keyName+"."+id) }
	old, oldID, err := StoredKey(dir)
	if err == nil && oldID == id {
		return nil
	}
	if key == nil {
		archived, keptID, err := LoadKey(archivedPath(id))
		if err != nil || keptID != id {
			return nil
		}
		key = &archived
	}
	if err == nil {
		if left := remove(OS, []string{archivedPath(oldID)}); left != nil {
			return fmt.Errorf("cannot remove pseudonymization key file %s", left[0])
		}
		err = writeKey(OS, archivedPath(oldID), old)
	}
	if err != nil && !notExist(err) {
		return err
	}
	return setKey(dir, *key)
}

func createKey(fsys FS, path string) (key [16]byte, id string, err error) {
	if _, err := rand.Read(key[:]); err != nil {
		return key, "", fmt.Errorf("cannot generate pseudonymization key: %w", err)
	}
	if err := writeKey(fsys, path, key); err != nil {
		return [16]byte{}, "", fmt.Errorf("cannot write pseudonymization key: %w", err)
	}
	return key, KeyID(key), nil
}

func writeKey(fsys FS, path string, key [16]byte) error {
	if left := remove(fsys, []string{path + tempSuffix}); left != nil {
		return fmt.Errorf("cannot remove temporary file %s", left[0])
	}
	_, err := writeAtomically(fsys, filepath.Dir(path), path, func(w io.Writer) error {
		_, err := io.WriteString(w, hex.EncodeToString(key[:])+"\n")
		return err
	})
	return err
}

// LoadKey reads a key of 32 hexadecimal digits from a file, and returns the key and its ID. Only
// the file's owner may have access to it. As an exception, a file owned by root may be readable by
// its group, because Kubernetes mounts secrets that way.
func LoadKey(path string) (key [16]byte, id string, err error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return key, "", fmt.Errorf("cannot read pseudonymization key: %w", err)
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return key, "", fmt.Errorf("cannot read pseudonymization key: %w", err)
	}
	if err := checkKeyPermissions(path, info); err != nil {
		return key, "", err
	}
	return readKey(path, f)
}

// readKey parses the contents of a key file, and returns the key and its ID.
func readKey(path string, text io.Reader) (key [16]byte, id string, err error) {
	digits, err := textinput.Secret(io.LimitReader(text, 256))
	if err != nil {
		return key, "", fmt.Errorf("cannot read pseudonymization key: %w", err)
	}
	if len(digits) != 2*len(key) {
		return key, "", fmt.Errorf("invalid pseudonymization key in %s: expected %d hexadecimal digits; "+
			"to generate a key, run openssl rand -hex %d", path, 2*len(key),
			len(key))
	}
	if _, err := hex.Decode(key[:], digits); err != nil {
		// Do not wrap err, because it would quote part of the key.
		return [16]byte{}, "", fmt.Errorf("invalid pseudonymization key in %s: expected %d hexadecimal digits; "+
			"to generate a key, run openssl rand -hex %d", path,
			2*len(key), len(key))
	}
	if bytes.Count(key[:], key[:1]) == len(key) { // probably a placeholder, such as all zeros
		return [16]byte{}, "", fmt.Errorf("invalid pseudonymization key in %s: it repeats a single byte, so it is easy to guess; "+
			"to generate a key, run openssl rand -hex %d", path, len(key))
	}
	return key, KeyID(key), nil
}

func checkKeyPermissions(path string, info fs.FileInfo) error {
	if !info.Mode().IsRegular() {
		return fmt.Errorf("invalid pseudonymization key file %s: expected a regular file", path)
	}
	loose := info.Mode().Perm() & 0o077
	if st, ok := info.Sys().(*syscall.Stat_t); ok && st.Uid == 0 && os.Geteuid() != 0 {
		loose &^= 0o040
	}
	if loose != 0 {
		return fmt.Errorf("pseudonymization key file %s has mode %04o, so other users can access it; run chmod 600 on the file",
			path, info.Mode().Perm())
	}
	return nil
}

// KeyID returns a short identifier for a key that does not reveal the key.
func KeyID(key [16]byte) string {
	sum := sha256.Sum256(append([]byte("bot-exporter key id"), key[:]...))
	return hex.EncodeToString(sum[:4])
}
