package storage

import (
	"crypto/sha256"
	"encoding/binary"
	"hash/crc32"
	"io"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/history"
)

var (
	Decode    = decode
	Encode    = encode
	CreateKey = createKey

	CheckKeyPermissions = checkKeyPermissions
)

const (
	FormatVersion = formatVersion

	PrefixSize  = prefixSize
	TrailerSize = trailerSize
)

// Seal assembles a checkpoint file with valid checksums from parts that may be malformed.
func Seal(version uint32, header, data, table []byte) []byte {
	b := binary.LittleEndian.AppendUint32([]byte(magic), version)
	b = appendCRC(b, 0)
	b = binary.LittleEndian.AppendUint32(b, uint32(len(header)))
	b = append(b, header...)
	b = appendCRC(b, prefixSize)
	b = append(b, data...)
	b = append(b, table...)
	b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(table, castagnoli))
	b = binary.LittleEndian.AppendUint64(b, uint64(len(table)))
	b = binary.LittleEndian.AppendUint64(b, uint64(len(b)+8+sha256.Size))
	return Digest(append(b, make([]byte, sha256.Size)...))
}

// Digest recomputes the SHA-256 digest at the end of a checkpoint file.
func Digest(b []byte) []byte {
	body := b[:len(b)-sha256.Size]
	sum := sha256.Sum256(body)
	return append(body, sum[:]...)
}

// Parts splits an intact checkpoint file into its header, section data and section table. Seal
// reassembles them.
func Parts(b []byte) (header, data, table []byte) {
	start := prefixSize + 4 + int(binary.LittleEndian.Uint32(b[prefixSize:]))
	end := len(b) - trailerSize - crcSize
	from := end - int(binary.LittleEndian.Uint64(b[len(b)-trailerSize:]))
	return slices.Clone(b[prefixSize+4 : start]), slices.Clone(b[start+crcSize : from]), slices.Clone(b[from:end])
}

func Unpack(from io.Reader) (checkpoint []byte, key *[16]byte, err error) {
	backup := backupReader{
		onCheckpoint: func(r io.Reader) (err error) {
			checkpoint, err = io.ReadAll(r)
			return err
		},
		onDay: func(history.Label, []byte) error { return nil },
	}
	err = backup.read(from)
	return checkpoint, backup.key, err
}

func ListHistoryOn(fsys FS, dir string) ([]history.File, error) {
	files, _, err := listHistory(fsys, dir)
	return files, err
}
