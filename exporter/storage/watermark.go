package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"path/filepath"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// The position of the last page is one sector that is overwritten in place and never synced: it must
// survive the end of the process, not that of the machine, and it is written for each page. All numbers are little-endian:
//
//	magic     8 bytes
//	version   4 bytes
//	length    4 bytes, of the name
//	sequence  8 bytes
//	epoch     8 bytes
//	created   8 bytes, seconds of Unix time, and 4 bytes, nanoseconds
//	name      of the stream, 255 bytes at most as servers have it; then zeros
//	count     8 bytes, of the messages applied; 0 in marks of earlier releases
//	checksum  4 bytes, CRC32C of everything before
const (
	shownName    = "shown"
	shownMagic   = "BOTXMARK"
	shownVersion = 1
	shownSize    = 512
	shownStart   = len(shownMagic) + 4 + 4 + 8 + 8 + 8 + 4 // of the name
	shownEnd     = shownSize - crcSize - 8                 // of the name and the zeros
)

// shownFile holds it. It stays open.
type shownFile struct {
	mu     sync.Mutex
	slot   Slot // nil until it is written
	closed bool
}

// Shown returns the position that was set last, without subjects and what identifies the message, the zero Position when there
// is none, and a *DamageError when it cannot be read.
func (s *Store) Shown() (stream.Position, error) {
	path := filepath.Join(s.cfg.Dir, shownName)
	f, size, err := open(s.cfg.FS, path)
	if notExist(err) {
		return stream.Position{}, nil
	}
	if err != nil {
		return stream.Position{}, err
	}
	defer func() { _ = f.Close() }()
	if size != shownSize {
		return stream.Position{}, withPath(path, damage(Truncated, "it has %d bytes", size))
	}
	b, err := readAt(f, 0, shownSize)
	if err != nil {
		return stream.Position{}, withPath(path, err)
	}
	m, err := decodeShown(b)
	return m, withPath(path, err)
}

// SetShown replaces that position. It may run concurrently with all other methods.
func (s *Store) SetShown(at stream.Position) error {
	s.shown.mu.Lock()
	defer s.shown.mu.Unlock()
	if s.shown.closed {
		return errClosed
	}
	if s.shown.slot == nil {
		slot, err := s.cfg.FS.Update(filepath.Join(s.cfg.Dir, shownName))
		if err != nil {
			return fmt.Errorf("store position of the last scrape: %w", err)
		}
		s.shown.slot = slot
	}
	b, err := encodeShown(at)
	if err == nil {
		_, err = s.shown.slot.WriteAt(b, 0)
	}
	if err != nil {
		return fmt.Errorf("store position of the last scrape: %w", err)
	}
	return nil
}

func (f *shownFile) close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	if f.slot == nil {
		return nil
	}
	return f.slot.Close()
}

func encodeShown(at stream.Position) ([]byte, error) {
	if len(at.Stream) > shownEnd-shownStart {
		return nil, errors.New("name of the stream is too long")
	}
	b := append(make([]byte, 0, shownSize), shownMagic...)
	b = binary.LittleEndian.AppendUint32(b, shownVersion)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(at.Stream)))
	b = binary.LittleEndian.AppendUint64(b, at.Seq)
	b = binary.LittleEndian.AppendUint64(b, at.Epoch)
	b = binary.LittleEndian.AppendUint64(b, uint64(at.Created.Unix()))
	b = binary.LittleEndian.AppendUint32(b, uint32(at.Created.Nanosecond()))
	b = append(b, at.Stream...)
	b = binary.LittleEndian.AppendUint64(b[:shownEnd], at.Count)
	return appendCRC(b, 0), nil
}

func decodeShown(b []byte) (stream.Position, error) {
	n := binary.LittleEndian.Uint32(b[12:])
	switch {
	case string(b[:len(shownMagic)]) != shownMagic:
		return stream.Position{}, damage(Magic, "it does not start as such a file")
	case crc32.Checksum(b[:shownSize-crcSize], castagnoli) != binary.LittleEndian.Uint32(b[shownSize-crcSize:]):
		return stream.Position{}, damage(Checksum, "position of the last scrape")
	case binary.LittleEndian.Uint32(b[8:]) != shownVersion || int64(n) > int64(shownEnd-shownStart):
		return stream.Position{}, damage(Malformed, "position of another version")
	}
	return stream.Position{
		Stream:  string(b[shownStart : shownStart+int(n)]),
		Created: time.Unix(int64(binary.LittleEndian.Uint64(b[32:])), int64(binary.LittleEndian.Uint32(b[40:]))).UTC(),
		Epoch:   binary.LittleEndian.Uint64(b[24:]),
		Applied: stream.Applied{Seq: binary.LittleEndian.Uint64(b[16:]), Count: binary.LittleEndian.Uint64(b[shownEnd:])},
	}, nil
}
