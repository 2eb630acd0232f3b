package storage

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"hash/crc32"
	"io"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// layout describes the structure of a checkpoint file, as read from its header and section table.
type layout struct {
	header   *engine.Checkpoint // the checkpoint's metadata, without its section data
	sections []sectionEntry
	size     int64
}

type sectionEntry struct {
	name    string
	version uint64
	off     int64
	size    int64
	crc     uint32
}

// parse reads the header and the section table of a checkpoint file and verifies their checksums.
// Call layout.check to verify the rest of the file. Both functions use bounded memory, even if a
// damaged file claims huge lengths.
func parse(r io.ReaderAt, size int64) (*layout, error) {
	_, header, start, err := parseHeader(r, size)
	if err != nil {
		return nil, err
	}
	if size < start+crcSize+int64(trailerSize) {
		return nil, damage(Truncated, "the file is too short (size %d)", size)
	}
	trailer, err := readAt(r, size-int64(trailerSize), trailerSize)
	if err != nil {
		return nil, err
	}
	tableSize := binary.LittleEndian.Uint64(trailer)
	total := binary.LittleEndian.Uint64(trailer[8:])
	if total != uint64(size) {
		return nil, damage(Truncated, "the file size of %d bytes does not match the size recorded in the file", size)
	}
	available := size - int64(trailerSize) - crcSize - start
	if tableSize > maxTable || int64(tableSize) > available {
		return nil, damage(Checksum, "invalid section table size %d in a file of %d bytes", tableSize, size)
	}
	table, err := readChecked(r, size-int64(trailerSize)-crcSize-int64(tableSize), int(tableSize), "table")
	if err != nil {
		return nil, err
	}
	l := &layout{header: header, size: size}
	if l.sections, err = parseTable(table, start, available-int64(tableSize)); err != nil {
		return nil, err
	}
	return l, nil
}

// parseHeader returns the format version, the header, and the offset of the section data. The
// version is 0 if it cannot be read.
func parseHeader(r io.ReaderAt, size int64) (version uint32, h *engine.Checkpoint, start int64, err error) {
	prefix, err := readAt(r, 0, int(min(size, int64(prefixSize)+4)))
	if err != nil {
		return version, nil, 0, err
	}
	n := min(len(prefix), len(magic))
	if string(prefix[:n]) != magic[:n] {
		return version, nil, 0, damage(Magic, "the file is not a checkpoint")
	}
	if len(prefix) < prefixSize+4 {
		return version, nil, 0, damage(Truncated, "the file is too short (size %d)", size)
	}
	if crc32.Checksum(prefix[:prefixSize-crcSize], castagnoli) != binary.LittleEndian.Uint32(prefix[prefixSize-crcSize:]) {
		return version, nil, 0, damage(Checksum, "checksum mismatch in the format version")
	}
	version = binary.LittleEndian.Uint32(prefix[len(magic):])
	if version == 0 || version > formatVersion {
		return version, nil, 0, &VersionError{Version: version}
	}
	length := int64(binary.LittleEndian.Uint32(prefix[prefixSize:]))
	switch {
	case length > maxHeader:
		return version, nil, 0, damage(Checksum, "invalid header size of %d bytes", length)
	case int64(prefixSize)+4+length+crcSize > size:
		return version, nil, 0, damage(Truncated, "the header size %d is too large for a file of %d bytes", length, size)
	}
	b, err := readChecked(r, int64(prefixSize), 4+int(length), "header")
	if err != nil {
		return version, nil, 0, err
	}
	h, err = decodeHeader(version, b[4:])
	return version, h, int64(prefixSize) + 4 + length + crcSize, err
}

func decodeHeader(version uint32, b []byte) (*engine.Checkpoint, error) {
	r := codec.NewReader(b)
	h := &engine.Checkpoint{}
	h.Stream = r.String()
	sec := r.Int()
	nsec := r.Uint()
	h.Created = time.Unix(sec, int64(nsec%1e9)).UTC()
	for range r.Len(1) {
		h.Subjects = append(h.Subjects, r.String())
	}
	h.Seq = r.Uint()
	h.Time = r.Int()
	if version == 1 {
		_ = r.String()
		h.Epoch = r.Uint()
		if h.Seq > 0 {
			h.History = []stream.Applied{{Seq: h.Seq, Count: h.Seq, Time: h.Time}}
		}
	} else {
		h.Hash = r.Word()
		h.Epoch = r.Uint()
		h.Gate = r.Uint()
		h.Lost = r.Uint()
		h.History = readHistory(r)
	}
	if n := len(h.History); n > 0 {
		h.Count = h.History[n-1].Count
	}
	h.Fingerprint = r.String()
	h.KeyID = r.String()
	if err := r.Close(); err != nil {
		return nil, damage(Malformed, "invalid header: %w", err)
	}
	return h, nil
}

func readHistory(r *codec.Reader) (list []stream.Applied) {
	var last stream.Applied
	for range r.Len(appliedSize) {
		a := stream.Applied{Seq: last.Seq + r.Uint(), Count: last.Count + r.Uint(), Time: last.Time + r.Int(), Hash: r.Word()}
		if a.Count <= last.Count || a.Seq <= last.Seq {
			r.Fail()
			return nil
		}
		list = append(list, a)
		last = a
	}
	return list
}

func parseTable(b []byte, off, available int64) ([]sectionEntry, error) {
	r := codec.NewReader(b)
	var list []sectionEntry
	names := map[string]bool{}
	for range r.Len(4) {
		p := sectionEntry{name: r.String(), version: r.Uint(), off: off}
		size := r.Uint()
		p.crc = uint32(r.Uint())
		if size > uint64(available) || names[p.name] {
			r.Fail()
			break
		}
		names[p.name] = true
		p.size = int64(size)
		off += p.size
		available -= p.size
		list = append(list, p)
	}
	if err := r.Close(); err != nil || available != 0 {
		return nil, damage(Malformed, "the section table does not match the file's contents")
	}
	return list, nil
}

// check verifies every byte of the file. It verifies the fast section checksums before the SHA-256
// digest.
func (l *layout) check(r io.ReaderAt) error {
	buf := make([]byte, min(1<<18, l.size))
	sum := func(h hash.Hash, off, n int64) ([]byte, error) {
		if m, err := io.CopyBuffer(h, io.NewSectionReader(r, off, n), buf); err != nil || m != n {
			return nil, damage(Unreadable, "%w", cmp.Or(err, io.ErrUnexpectedEOF))
		}
		return h.Sum(nil), nil
	}
	for _, p := range l.sections {
		crc, err := sum(crc32.New(castagnoli), p.off, p.size)
		if err != nil {
			return err
		}
		if binary.BigEndian.Uint32(crc) != p.crc {
			return damage(Checksum, "checksum mismatch in section %s", p.name)
		}
	}
	have, err := sum(sha256.New(), 0, l.size-sha256.Size)
	if err != nil {
		return err
	}
	want, err := readAt(r, l.size-sha256.Size, sha256.Size)
	if err != nil {
		return err
	}
	if !bytes.Equal(have, want) {
		return damage(Checksum, "SHA-256 checksum mismatch")
	}
	return nil
}

func readAt(r io.ReaderAt, off int64, n int) ([]byte, error) {
	b := make([]byte, n)
	if m, err := r.ReadAt(b, off); m < n {
		return nil, damage(Unreadable, "%w", err)
	}
	return b, nil
}

func readChecked(r io.ReaderAt, off int64, n int, what string) ([]byte, error) {
	b, err := readAt(r, off, n+crcSize)
	if err != nil {
		return nil, err
	}
	if crc32.Checksum(b[:n], castagnoli) != binary.LittleEndian.Uint32(b[n:]) {
		return nil, damage(Checksum, "checksum mismatch in the %s", what)
	}
	return b[:n], nil
}
