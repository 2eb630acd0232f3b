package storage

import (
	"fmt"
	"io"

	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// Restore installs a checkpoint in dir as the newest checkpoint, so that the exporter continues
// from it at the next start. It returns the path of the new file. The input is either a checkpoint
// file or a backup archive. If the archive has a pseudonymization key or days of the report
// history, they are installed too. Damaged days are passed to the skipped callback instead. The
// directory must not be in use, and does not change unless the input is complete and its checkpoint
// is intact. The name argument identifies the input in error messages.
func Restore(dir, name string, from io.Reader, skipped func(error)) (string, error) {
	staged, err := newStagedBackup(dir)
	if err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", err)
	}
	defer staged.close()
	backup := backupReader{onCheckpoint: staged.setCheckpoint, onDay: staged.addDay}
	if err := backup.read(from); err != nil {
		return "", fmt.Errorf("failed to restore %s: %w", name, err)
	}
	info := Info{Size: staged.checkpoint.size}
	if err := info.fill(staged.checkpoint.file); err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", withPath(name, err))
	}
	c := &info.Header
	key := backup.key
	if key != nil && KeyID(*key) != c.KeyID {
		return "", fmt.Errorf("failed to restore %s: the pseudonymization key in the backup does not match its checkpoint", name)
	}
	s, err := Open(Config{Dir: dir})
	if err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", err)
	}
	for _, damage := range backup.damagedDays {
		skipped(fmt.Errorf("%w: %w", ErrSkippedDay, damage))
	}
	created := ""
	err = s.restoreDays(staged)
	if err == nil {
		err = switchKey(dir, c.KeyID, key)
	}
	if err == nil {
		created, err = s.add(c.Seq, func(w io.Writer) error {
			_, err := io.Copy(w, io.NewSectionReader(staged.checkpoint.file, 0, info.Size))
			return err
		})
	}
	if e := s.Close(); err == nil {
		err = e
	}
	if err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", err)
	}
	return created, nil
}

// restoreDays merges the days of a backup into the history. It starts with the newest day, so that the staged copy
// shrinks as the history grows.
func (s *Store) restoreDays(staged *stagedBackup) error {
	stored, leftovers, err := listHistory(s.cfg.FS, s.cfg.Dir)
	if err != nil {
		return err
	}
	remove(s.cfg.FS, leftovers)
	for days := history.Select(staged.days); len(days) > 0; {
		first := len(days) - 1
		for first > 0 && shareAStep(days[first-1], days[first]) { // only together can they replace that step
			first--
		}
		run, err := loadDays(days[first:])
		if err != nil {
			return err
		}
		stored, err = s.mergeDays(stored, run, history.PreferAdded)
		if err != nil {
			return err
		}
		days = days[:first]
		if err := staged.keepOnly(days); err != nil {
			return err
		}
	}
	return nil
}

func shareAStep(earlier, later history.File) bool {
	return earlier.To == later.From && later.From%int64(history.Resolution) != 0
}

// loadDays reads staged days into memory.
func loadDays(days []history.File) (loaded []history.File, err error) {
	for _, day := range days {
		data, err := readIntact(day)
		if notExist(err) { // the day was already stored, and has just been merged with a day that overlaps it
			continue
		}
		if err != nil {
			return nil, err
		}
		loaded = append(loaded, history.InMemory(day.Label, data))
	}
	return loaded, nil
}
