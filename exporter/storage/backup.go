package storage

import (
	"archive/tar"
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"path/filepath"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// BackupInfo describes the checkpoint that Backup has archived.
type BackupInfo struct {
	Seq        uint64 // sequence number of the last message that the checkpoint includes; 0 if there is none
	Time       int64  // time at which NATS stored that message, in Unix nanoseconds
	KeyMissing bool   // whether the archive lacks the pseudonymization key
}

// Backup writes a tar archive with the newest intact checkpoint in dir, its pseudonymization key and
// the report history. If the key is not in dir, the archive lacks it and KeyMissing is true. Backup
// skips damaged checkpoints and history files, and it passes the error for each to the rejected
// callback. It uses very little memory and is safe to run while an exporter is using dir.
func Backup(dir string, to io.Writer, rejected func(error)) (BackupInfo, error) {
	paths, err := List(dir)
	if err != nil {
		return BackupInfo{}, err
	}
	damaged := engine.ErrNoCheckpoint
	for _, path := range paths {
		info, err := backup(dir, path, to, rejected)
		var d *DamageError
		if !errors.As(err, &d) || errors.Is(err, fs.ErrPermission) {
			return info, err
		}
		rejected(err)
		damaged = ErrDamaged
	}
	return BackupInfo{}, damaged
}

// backup archives one checkpoint file. It writes nothing if the file is damaged.
func backup(dir, file string, to io.Writer, rejected func(error)) (BackupInfo, error) {
	f, size, err := open(OS, file)
	if err != nil {
		return BackupInfo{}, err
	}
	defer func() { _ = f.Close() }()
	l, err := parse(f, size)
	if err == nil {
		err = l.check(f)
	}
	if err != nil {
		return BackupInfo{}, withPath(file, err)
	}
	archive := tar.NewWriter(to)
	add := func(name string, size int64, from io.Reader) error {
		err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: size})
		if err == nil {
			_, err = io.Copy(archive, from)
		}
		return err
	}
	key, id, err := StoredKey(dir)
	info := BackupInfo{Seq: l.header.Seq, Time: l.header.Time, KeyMissing: err != nil || id != l.header.KeyID}
	// Write the checkpoint last, so that a truncated archive cannot hold a complete checkpoint without
	// its key and its history.
	if !info.KeyMissing {
		text := hex.EncodeToString(key[:]) + "\n"
		if err := add(keyName, int64(len(text)), strings.NewReader(text)); err != nil {
			return BackupInfo{}, fmt.Errorf("failed to write backup: %w", err)
		}
	}
	// The history is read after opening the checkpoint, because a day leaves the checkpoints only after it has been stored.
	err = eachIntactDay(dir, rejected, func(l history.Label, data []byte) error {
		if err := add(path.Join(historyName, l.Name()), int64(len(data)), bytes.NewReader(data)); err != nil {
			return fmt.Errorf("failed to write backup: %w", err)
		}
		return nil
	})
	if err != nil {
		return BackupInfo{}, err
	}
	if err := errors.Join(add(filepath.Base(file), size, io.NewSectionReader(f, 0, size)), archive.Close()); err != nil {
		return BackupInfo{}, fmt.Errorf("failed to write backup: %w", err)
	}
	return info, nil
}

// eachIntactDay calls visit for each intact history file in dir. If a file disappears, it lists the directory again,
// because a running exporter may have replaced that file with others.
func eachIntactDay(dir string, rejected func(error), visit func(history.Label, []byte) error) error {
	seen := map[history.Label]bool{}
	for changed := true; changed; {
		changed = false
		days, err := ListHistory(dir)
		if err != nil {
			return err
		}
		for _, day := range days {
			if seen[day.Label] {
				continue
			}
			seen[day.Label] = true
			switch data, err := readIntact(day); {
			case notExist(err):
				changed = true
			case err != nil:
				rejected(fmt.Errorf("%w: %s: %w", ErrSkippedDay, HistoryPath(dir, day.Label), err))
			default:
				if err := visit(day.Label, data); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
