package storage

import (
	"archive/tar"
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// backupReader reads a backup in one pass, and holds at most one day in memory.
type backupReader struct {
	onCheckpoint func(io.Reader) error             // called for each checkpoint that is newer than the checkpoints before it
	onDay        func(history.Label, []byte) error // called for each intact day; must not retain the data

	key         *[16]byte // nil if the backup has no key
	damagedDays []error
	day         bytes.Buffer
}

var errNoArchive = errors.New("expected a checkpoint file or a backup archive; if the file is compressed, decompress it first")

var errIncomplete = errors.New("the file is incomplete or is not a backup; copy the backup again, or use another backup")

// ErrCompressed means that a backup was compressed after it was written.
var ErrCompressed = errors.New("the file is compressed; decompress it first")

// compressionFormats lists the first bytes of common compressed files, and the program that decompresses each.
var compressionFormats = []struct{ magic, program string }{
	{"\x1f\x8b", "gunzip"}, {"\x28\xb5\x2f\xfd", "unzstd"}, {"\xfd7zXZ", "unxz"}, {"BZh", "bunzip2"}, {"PK\x03\x04", "unzip"},
}

// read reads either a checkpoint file or a tar archive of a storage directory.
func (r *backupReader) read(from io.Reader) error {
	in := bufio.NewReader(from)
	peeked, _ := in.Peek(len(magic))
	start := string(peeked)
	if start == magic {
		return r.onCheckpoint(in)
	}
	return explainArchiveError(r.readArchive(in), start)
}

// explainArchiveError explains the errors for compressed and truncated files, given their first bytes.
func explainArchiveError(err error, start string) error {
	if err == nil {
		return nil
	}
	for _, format := range compressionFormats {
		if strings.HasPrefix(start, format.magic) {
			return fmt.Errorf("%w, for example with %s", ErrCompressed, format.program)
		}
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errIncomplete
	}
	return err
}

// readArchive reads a tar archive. It does not read ahead, so in is at the start of a checkpoint when onCheckpoint is called.
func (r *backupReader) readArchive(in io.Reader) error {
	newest := ""
	for archive := tar.NewReader(in); ; {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF) && newest == "":
			return errors.New("the archive contains no checkpoint, or is truncated")
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, tar.ErrHeader):
			return errNoArchive
		case err != nil:
			return err
		}
		name := path.Base(header.Name)
		_, isCheckpoint := parseName(name)
		isNewest := isCheckpoint && name > newest
		label, isDay := history.ParseName(name)
		switch {
		case (isNewest || isDay) && isSparse(header):
			err = fmt.Errorf("%s is a sparse file, which is not supported; create the archive without --sparse", header.Name)
		case isNewest:
			newest = name
			err = r.onCheckpoint(archive)
		case isDay:
			err = r.readDay(label, archive)
		case name == keyName:
			r.key = new([16]byte)
			*r.key, _, err = readKey(header.Name, archive)
		}
		if err != nil {
			return err
		}
	}
}

func (r *backupReader) readDay(l history.Label, from io.Reader) error {
	r.day.Reset()
	if _, err := r.day.ReadFrom(io.LimitReader(from, history.MaxFileSize)); err != nil {
		return err
	}
	data, err := readIntact(history.InMemory(l, r.day.Bytes()))
	if err != nil {
		r.damagedDays = append(r.damagedDays, fmt.Errorf("%s: %w", l.Name(), err))
		return nil
	}
	return r.onDay(l, data)
}

// isSparse reports whether h describes a sparse file, which can be much larger than the archive
// that contains it.
func isSparse(h *tar.Header) bool {
	return h.Typeflag == tar.TypeGNUSparse || h.PAXRecords["GNU.sparse.major"] != "" || h.PAXRecords["GNU.sparse.map"] != ""
}
