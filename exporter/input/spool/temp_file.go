package spool

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/klauspost/compress/s2"
)

// blockBytes is the size of a compressed block. Each run that is being read needs about three
// blocks of memory.
const blockBytes = 64 << 10

// tempFile holds runs of records. It is created when the first run is written.
type tempFile struct {
	file *os.File
	size int64               // offset of the end of the last run in the file
	runs []*io.SectionReader // compressed and encrypted runs
	err  error               // the first failure to write the file
	key  cipher.Block        // encrypts the runs, because a dump's records contain message text
}

// appendRun stores the records that write produces as a run. If the file cannot be written, appendRun calls
// write again, and keeps this run and all later runs in memory.
func (t *tempFile) appendRun(write func(io.Writer) error) error {
	if t.key == nil {
		var secret [32]byte
		rand.Read(secret[:])
		t.key, _ = aes.NewCipher(secret[:]) // The length is valid.
	}
	if t.err == nil {
		err := t.writeRun(write)
		if err == nil {
			return nil
		}
		t.err = fmt.Errorf("failed to write a temporary file; set TMPDIR to a writable directory with free space: %w", err)
		if t.file != nil {
			_ = t.file.Truncate(t.size) // the partial run would keep the disk full
		}
	}
	var run bytes.Buffer
	err := t.encodeRun(&run, write)
	t.runs = append(t.runs, io.NewSectionReader(bytes.NewReader(bytes.Clone(run.Bytes())), 0, int64(run.Len())))
	return err
}

func (t *tempFile) writeRun(write func(io.Writer) error) error {
	if t.file == nil {
		file, err := os.CreateTemp("", "bot-exporter-*")
		if err != nil {
			return err
		}
		t.file = file
		if err := os.Remove(file.Name()); err != nil {
			return err
		}
	}
	if err := t.encodeRun(t.file, write); err != nil {
		return err
	}
	end, err := t.file.Seek(0, io.SeekCurrent)
	if err == nil {
		t.runs = append(t.runs, io.NewSectionReader(t.file, t.size, end-t.size))
		t.size = end
	}
	return err
}

// keyStream returns the cipher of run i. Each run has its own range of counter values.
func (t *tempFile) keyStream(i int) cipher.Stream {
	var counter [aes.BlockSize]byte
	binary.BigEndian.PutUint64(counter[:], uint64(i))
	return cipher.NewCTR(t.key, counter[:]) //nolint:gosec // each file has its own random key
}

func (t *tempFile) encodeRun(to io.Writer, write func(io.Writer) error) error {
	encrypted := cipher.StreamWriter{S: t.keyStream(len(t.runs)), W: to}
	w := s2.NewWriter(encrypted, s2.WriterBlockSize(blockBytes), s2.WriterConcurrency(1))
	return cmp.Or(write(w), w.Close())
}

func (t *tempFile) openRun(i int) io.Reader {
	decrypted := cipher.StreamReader{S: t.keyStream(i), R: io.NewSectionReader(t.runs[i], 0, t.runs[i].Size())}
	return s2.NewReader(decrypted, s2.ReaderMaxBlockSize(blockBytes))
}

func (t *tempFile) close() error {
	file := t.file
	*t = (tempFile{})
	if file == nil {
		return nil
	}
	return file.Close()
}

// recordReader reads records that are each preceded by their length.
type recordReader struct {
	in     *bufio.Reader
	record []byte
}

func newRecordReader(in io.Reader) *recordReader { return &recordReader{in: bufio.NewReader(in)} }

// next reads the next record into r.record. It returns false at the end of the run.
func (r *recordReader) next() (bool, error) {
	size, err := binary.ReadUvarint(r.in)
	if errors.Is(err, io.EOF) {
		return false, nil
	}
	if err == nil {
		r.record = slices.Grow(r.record[:0], int(size))[:size]
		_, err = io.ReadFull(r.in, r.record)
	}
	if err != nil {
		return false, fmt.Errorf("failed to read a temporary file: %w", err)
	}
	return true, nil
}

func (r *recordReader) each(f func([]byte) error) error {
	for {
		if ok, err := r.next(); !ok {
			return err
		}
		if err := f(r.record); err != nil {
			return err
		}
	}
}
