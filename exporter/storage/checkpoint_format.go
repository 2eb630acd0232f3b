package storage

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// A checkpoint file has the following layout. All fixed-size numbers are little-endian.
//
//	magic     8 bytes
//	version   4 bytes, the format version
//	checksum  4 bytes, CRC32C of the preceding 12 bytes; the layout up to here is the same in every version
//	length    4 bytes, the size of the header
//	header    the metadata fields of engine.Checkpoint, such as the stream position (see encodeHeader);
//	          format 1 uses a different hash of the last message and lacks the Gate, Lost and History fields
//	checksum  4 bytes, CRC32C of the length and the header
//	data      the concatenated sections
//	table     the name, version, length and CRC32C of each section
//	checksum  4 bytes, CRC32C of the table
//	length    8 bytes, the size of the table
//	length    8 bytes, the size of the whole file
//	digest    32 bytes, SHA-256 of everything before it
//
// The table follows the data, because the length of a section is known only after the section has been written.
//
// Each section has its own version, so adding a field does not require a new format version. Formats 2 and 3 have the same layout.
const (
	magic         = "BOTXSNAP"
	formatVersion = 3

	prefixSize  = len(magic) + 4 + 4
	crcSize     = 4
	trailerSize = 8 + 8 + sha256.Size

	maxHeader = 1 << 20
	maxTable  = 1 << 20
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

const appliedSize = 3 + 8 // minimum encoded size of a history entry, in bytes

// sumWriter computes the length, CRC32C and SHA-256 of the bytes that are written through it.
type sumWriter struct {
	w   io.Writer
	n   uint64
	crc uint32
	sha hash.Hash
}

func (s *sumWriter) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n, err := s.w.Write(p)
	if n != len(p) && err == nil {
		err = io.ErrShortWrite
	}
	if err != nil {
		return n, err
	}
	s.n += uint64(n)
	s.crc = crc32.Update(s.crc, castagnoli, p)
	s.sha.Write(p)
	return n, nil
}

// encode streams a checkpoint to w. It writes sections through a small buffer, so it never holds
// the whole checkpoint in memory.
func encode(w io.Writer, c *engine.Checkpoint) error {
	out := &sumWriter{w: w, sha: sha256.New()}
	header := encodeHeader(c)
	if len(header) > maxHeader {
		return fmt.Errorf("header size of %d bytes exceeds the limit of %d", len(header), maxHeader)
	}
	if _, err := out.Write(header); err != nil {
		return err
	}
	table := codec.NewWriter(nil)
	sections := c.Sections
	if c.Cursor != nil {
		sections = append(slices.Clip(sections), encodeCursor(c.Cursor))
	}
	table.Uint(uint64(len(sections)))
	names := map[string]bool{}
	for _, s := range sections {
		if names[s.Name] {
			panic("BUG: two sections are named " + s.Name)
		}
		names[s.Name] = true
		start := out.n
		out.crc = 0
		to := codec.NewWriter(out)
		s.Write(to)
		if err := to.Flush(); err != nil {
			return fmt.Errorf("section %s: %w", s.Name, err)
		}
		table.String(s.Name)
		table.Uint(s.Version)
		table.Uint(out.n - start)
		table.Uint(uint64(out.crc))
	}
	if len(table.Bytes()) > maxTable {
		return fmt.Errorf("section table size of %d bytes exceeds the limit of %d", len(table.Bytes()), maxTable)
	}
	end := appendCRC(table.Bytes(), 0)
	end = binary.LittleEndian.AppendUint64(end, uint64(len(end)-crcSize))
	end = binary.LittleEndian.AppendUint64(end, out.n+uint64(len(end))+8+sha256.Size)
	if _, err := out.Write(end); err != nil {
		return err
	}
	_, err := out.Write(out.sha.Sum(nil))
	return err
}

func encodeHeader(h *engine.Checkpoint) []byte {
	fields := codec.NewWriter(nil)
	fields.String(h.Stream)
	fields.Int(h.Created.Unix()) // UnixNano cannot represent the zero time
	fields.Uint(uint64(h.Created.Nanosecond()))
	fields.Uint(uint64(len(h.Subjects)))
	for _, s := range h.Subjects {
		fields.String(s)
	}
	fields.Uint(h.Seq)
	fields.Int(h.Time)
	fields.Word(h.Hash) // fixed width, because most hashes would be longer as varints
	fields.Uint(h.Epoch)
	fields.Uint(h.Gate)
	fields.Uint(h.Lost)
	fields.Uint(uint64(len(h.History)))
	var last stream.Applied
	for _, a := range h.History { // delta-encoded, because the differences are small
		fields.Uint(a.Seq - last.Seq)
		fields.Uint(a.Count - last.Count)
		fields.Int(a.Time - last.Time)
		fields.Word(a.Hash)
		last = a
	}
	fields.String(h.Fingerprint)
	fields.String(h.KeyID)

	b := []byte(magic)
	b = binary.LittleEndian.AppendUint32(b, formatVersion)
	b = appendCRC(b, 0)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(fields.Bytes())))
	b = append(b, fields.Bytes()...)
	return appendCRC(b, prefixSize)
}

func appendCRC(b []byte, from int) []byte {
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b[from:], castagnoli))
}
