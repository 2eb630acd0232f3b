package storage

import (
	"archive/tar"
	"bufio"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// Restore installs a checkpoint in dir as the newest checkpoint, so that the exporter continues
// from it at the next start. It returns the path of the new file. The input is either a checkpoint
// file or a backup archive. If the archive has a pseudonymization key or days of the report
// history, they are installed too. Damaged days are passed to the skipped callback instead. The
// directory must not be in use. The name argument identifies the input in error messages.
func Restore(dir, name string, from io.Reader, skipped func(error)) (string, error) {
	backup, err := unpack(from)
	if err != nil {
		return "", fmt.Errorf("failed to restore %s: %w", name, err)
	}
	b := backup.checkpoint
	key := backup.key
	c, err := decode(b)
	if err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", withPath(name, err))
	}
	if key != nil && KeyID(*key) != c.KeyID {
		return "", fmt.Errorf("failed to restore %s: the pseudonymization key in the backup does not match its checkpoint", name)
	}
	s, err := Open(Config{Dir: dir})
	if err != nil {
		return "", fmt.Errorf("failed to restore checkpoint: %w", err)
	}
	created := ""
	err = switchKey(dir, c.KeyID, key)
	if err == nil {
		err = s.restoreDays(backup.days, skipped)
	}
	if err == nil {
		created, err = s.add(c.Seq, func(w io.Writer) error {
			_, err := w.Write(b)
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

// restoreDays writes the days of a backup. It keeps the days that the backup lacks.
func (s *Store) restoreDays(days []history.File, skipped func(error)) error {
	_, leftovers, err := listHistory(s.cfg.FS, s.cfg.Dir)
	if err != nil {
		return err
	}
	remove(s.cfg.FS, leftovers)
	for _, day := range days {
		if _, err := readIntact(day); err != nil {
			skipped(fmt.Errorf("%w: %s: %w", ErrSkippedDay, day.Name(), err))
			continue
		}
		if err := s.writeDay(day); err != nil {
			return err
		}
	}
	return nil
}

// backupContents holds the files of a backup.
type backupContents struct {
	checkpoint []byte    // the newest checkpoint
	key        *[16]byte // nil if the backup has no key
	days       []history.File
}

// unpack reads either a checkpoint file or a tar archive of a storage directory.
func unpack(from io.Reader) (backup backupContents, err error) {
	in := bufio.NewReader(from)
	if start, _ := in.Peek(len(magic)); string(start) == magic {
		backup.checkpoint, err = io.ReadAll(in)
		return backup, err
	}
	return fromArchive(in)
}

var errNoArchive = errors.New("expected a checkpoint file or a backup archive; if the file is compressed, decompress it first")

var errIncomplete = errors.New("the file is incomplete or is not a backup; copy the backup again, or use another backup")

// ErrCompressed means that a backup was compressed after it was written.
var ErrCompressed = errors.New("the file is compressed; decompress it first")

// compressionFormats lists the first bytes of common compressed files, and the program that decompresses each.
var compressionFormats = []struct{ magic, program string }{
	{"\x1f\x8b", "gunzip"}, {"\x28\xb5\x2f\xfd", "unzstd"}, {"\xfd7zXZ", "unxz"}, {"BZh", "bunzip2"}, {"PK\x03\x04", "unzip"},
}

// fromArchive is like readArchive, but explains the errors for compressed and truncated files.
func fromArchive(from io.Reader) (backup backupContents, err error) {
	in := bufio.NewReader(from)
	peeked, _ := in.Peek(len(magic))
	start := string(peeked)
	backup, err = readArchive(in)
	if err == nil {
		return backup, nil
	}
	for _, format := range compressionFormats {
		if strings.HasPrefix(start, format.magic) {
			return backupContents{}, fmt.Errorf("%w, for example with %s", ErrCompressed, format.program)
		}
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = errIncomplete
	}
	return backupContents{}, err
}

// readArchive returns the contents of a tar archive.
func readArchive(in io.Reader) (backup backupContents, err error) {
	newest := ""
	for archive := tar.NewReader(in); ; {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF) && newest == "":
			return backupContents{}, errors.New("the archive contains no checkpoint, or is truncated")
		case errors.Is(err, io.EOF):
			return backup, nil
		case errors.Is(err, tar.ErrHeader):
			return backupContents{}, errNoArchive
		case err != nil:
			return backupContents{}, err
		}
		name := path.Base(header.Name)
		_, isCheckpoint := parseName(name)
		label, isDay := history.ParseName(name)
		switch {
		case isCheckpoint && name > newest:
			newest = name
			backup.checkpoint, err = readEntry(header, archive)
		case isDay:
			var data []byte
			data, err = readEntry(header, archive)
			backup.days = append(backup.days, history.InMemory(label, data))
		case name == keyName:
			backup.key = new([16]byte)
			*backup.key, _, err = readKey(header.Name, archive)
		}
		if err != nil {
			return backupContents{}, err
		}
	}
}

func readEntry(header *tar.Header, archive io.Reader) ([]byte, error) {
	if isSparse(header) {
		return nil, fmt.Errorf("%s is a sparse file, which is not supported; create the archive without --sparse", header.Name)
	}
	return io.ReadAll(archive)
}

// isSparse reports whether h describes a sparse file, which can be much larger than the archive
// that contains it.
func isSparse(h *tar.Header) bool {
	return h.Typeflag == tar.TypeGNUSparse || h.PAXRecords["GNU.sparse.major"] != "" || h.PAXRecords["GNU.sparse.map"] != ""
}
