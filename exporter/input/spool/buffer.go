// Package spool stores and sorts more records than fit in memory. Records beyond a fixed amount go
// to a compressed and encrypted temporary file. The file is unlinked as soon as it is created, so no
// other process can open it, and it disappears even if the program is killed. If the file cannot be
// written, the compressed records stay in memory.
package spool

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
)

// bufferBytes is how much a Buffer keeps in memory.
const bufferBytes = 1 << 20

// Buffer is a list of records. The zero value is ready to use. It is not safe for concurrent use.
type Buffer struct {
	limit  int    // overrides bufferBytes in tests
	memory []byte // the latest records, each preceded by its length
	file   tempFile
}

// Add appends a copy of a record.
func (b *Buffer) Add(record []byte) error {
	b.memory = append(binary.AppendUvarint(b.memory, uint64(len(record))), record...)
	if len(b.memory) < cmp.Or(b.limit, bufferBytes) {
		return nil
	}
	err := b.file.appendRun(func(w io.Writer) error {
		_, err := w.Write(b.memory)
		return err
	})
	b.memory = b.memory[:0]
	return err
}

// Each calls f with each record, in the order in which they were added. A record is valid only
// until f returns. Each can be called more than once, and returns the first error.
func (b *Buffer) Each(f func(record []byte) error) error {
	for i := range b.file.runs {
		if err := newRecordReader(b.file.openRun(i)).each(f); err != nil {
			return err
		}
	}
	return newRecordReader(bytes.NewReader(b.memory)).each(f)
}

// Close releases the memory and the temporary file.
func (b *Buffer) Close() error {
	b.memory = nil
	return b.file.close()
}
