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

	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

const (
	keyName    = "users.key"
	nextSuffix = ".next"
)

// LoadOrCreateKey returns the key of the pseudonyms in the storage directory, which must be locked, and its id. A key
// that is there and cannot be used is an error and never replaced: without it every user would count as new.
func LoadOrCreateKey(dir string) (key [16]byte, id string, err error) {
	if _, err := os.Lstat(filepath.Join(dir, keyName)); notExist(err) {
		return createKey(OS, filepath.Join(dir, keyName))
	}
	return StoredKey(dir)
}

// StoredKey returns the key in the storage directory and its id. A missing key is an error.
func StoredKey(dir string) (key [16]byte, id string, err error) {
	path := filepath.Join(dir, keyName)
	// root may run this in a directory of others
	if f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK|syscall.O_NOFOLLOW, 0); err == nil {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() && info.Mode()&0o007 == 0 {
			_ = f.Chmod(0o600) // Kubernetes opens a volume's files to its group at every start; LoadKey refuses others
		}
		_ = f.Close()
	}
	return LoadKey(path)
}

// ReplaceKey replaces the key in the storage directory, which must be locked, by a new one, and returns that and its id.
// After an error either the old one or the new one is there.
func ReplaceKey(dir string) (key [16]byte, id string, err error) {
	names, err := OS.ReadDir(dir)
	if err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	for _, name := range names { // those of restored checkpoints: pseudonyms of before must belong to nobody
		if !strings.HasPrefix(name, keyName+".") {
			continue
		}
		if left := remove(OS, []string{filepath.Join(dir, name)}); left != nil {
			return key, "", fmt.Errorf("users key: %s cannot be removed", left[0])
		}
	}
	if _, err := rand.Read(key[:]); err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	if err := setKey(dir, key); err != nil {
		return [16]byte{}, "", err
	}
	return key, KeyID(key), nil
}

// setKey gives the storage directory another key.
func setKey(dir string, key [16]byte) error {
	path := filepath.Join(dir, keyName)
	next := path + nextSuffix
	if left := remove(OS, []string{next}); left != nil {
		return fmt.Errorf("users key: %s cannot be removed", left[0])
	}
	err := writeKey(OS, next, key)
	if err == nil {
		err = OS.Rename(next, path)
	}
	if err == nil {
		err = OS.SyncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("users key: %w", err)
	}
	return nil
}

// switchKey gives the storage directory the key with an id, which a backup may bring. The one that was there stays beside it, so
// that older checkpoints can be restored, too. A key that is nowhere here comes from elsewhere at the next start.
func switchKey(dir, id string, brought *[16]byte) error {
	beside := func(id string) string { return filepath.Join(dir, keyName+"."+id) }
	old, oldID, err := StoredKey(dir)
	if err == nil && oldID == id {
		return nil
	}
	if brought == nil {
		key, keptID, err := LoadKey(beside(id))
		if err != nil || keptID != id {
			return nil
		}
		brought = &key
	}
	if err == nil {
		if left := remove(OS, []string{beside(oldID)}); left != nil {
			return fmt.Errorf("users key: %s cannot be removed", left[0])
		}
		err = writeKey(OS, beside(oldID), old)
	}
	if err != nil && !notExist(err) {
		return err
	}
	return setKey(dir, *brought)
}

func createKey(fsys FS, path string) (key [16]byte, id string, err error) {
	if _, err := rand.Read(key[:]); err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	if err := writeKey(fsys, path, key); err != nil {
		return [16]byte{}, "", fmt.Errorf("users key: %w", err)
	}
	return key, KeyID(key), nil
}

func writeKey(fsys FS, path string, key [16]byte) error {
	if left := remove(fsys, []string{path + tempSuffix}); left != nil {
		return fmt.Errorf("%s cannot be removed", left[0])
	}
	_, err := install(fsys, filepath.Dir(path), path, func(w io.Writer) error {
		_, err := io.WriteString(w, hex.EncodeToString(key[:])+"\n")
		return err
	})
	return err
}

// LoadKey returns the key in a file, 32 hexadecimal digits, and its id. Nobody but the owner may be able to read the
// file; a group may when it belongs to root, as secrets that Kubernetes mounts do.
func LoadKey(path string) (key [16]byte, id string, err error) {
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	defer func() { _ = f.Close() }()
	info, err := f.Stat()
	if err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	if err := private(path, info); err != nil {
		return key, "", err
	}
	return readKey(path, f)
}

// readKey returns the key in the text of a file, and its id.
func readKey(path string, text io.Reader) (key [16]byte, id string, err error) {
	digits, err := textfile.Secret(io.LimitReader(text, 256))
	if err != nil {
		return key, "", fmt.Errorf("users key: %w", err)
	}
	if len(digits) != 2*len(key) {
		return key, "", fmt.Errorf("users key: %s must hold %d hexadecimal digits, such as openssl rand -hex %d prints", path, 2*len(key),
			len(key))
	}
	if _, err := hex.Decode(key[:], digits); err != nil {
		// The cause would quote the key.
		return [16]byte{}, "", fmt.Errorf("users key: %s must hold %d hexadecimal digits, such as openssl rand -hex %d prints", path,
			2*len(key), len(key))
	}
	if bytes.Count(key[:], key[:1]) == len(key) { // zeros above all: a placeholder that was never filled in
		return [16]byte{}, "", fmt.Errorf("users key: %s holds one byte over and over, which anybody can guess; make one with: openssl rand "+
			"-hex %d", path, len(key))
	}
	return key, KeyID(key), nil
}

func private(path string, info fs.FileInfo) error {
	if !info.Mode().IsRegular() {
		return fmt.Errorf("users key: %s is not a regular file", path)
	}
	loose := info.Mode().Perm() & 0o077
	if st, ok := info.Sys().(*syscall.Stat_t); ok && st.Uid == 0 && os.Geteuid() != 0 {
		loose &^= 0o040
	}
	if loose != 0 {
		return fmt.Errorf("users key: %s has mode %04o: others may read it; run chmod 600", path, info.Mode().Perm())
	}
	return nil
}

// KeyID names a key without giving it away.
func KeyID(key [16]byte) string {
	sum := sha256.Sum256(append([]byte("bot-exporter key id"), key[:]...))
	return hex.EncodeToString(sum[:4])
}
