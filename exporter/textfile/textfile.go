// Package textfile reads text as people save it: with a byte-order mark, in UTF-16, or compressed.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	encoding "golang.org/x/text/encoding/unicode"
)

const (
	gzipped = "\x1f\x8b"
	zstded  = "\x28\xb5\x2f\xfd"
)

// others are formats that people take for text, by how they begin.
var others = [][2]string{
	{gzipped, "compressed twice"}, {zstded, "compressed twice"}, {"\xfd7zXZ", "compressed by xz"}, {"BZh91AY&SY", "compressed by bzip2"},
	{"PK\x03\x04", "a zip archive"}, {"{\x00", "UTF-16 without a byte-order mark"}, {"\x00{\x00", "UTF-16 without a byte-order mark"},
}

// NewReader returns the text of a file as UTF-8. It unpacks what gzip or zstd compressed. For a file that holds no text, the
// error says what it is. A byte-order mark is left out; joined files have more of them, which are Invisible.
func NewReader(file io.Reader) (io.Reader, error) { return NewLimitedReader(file, zstd.MaxWindowSize) }

// NewLimitedReader is NewReader for what strangers send: a few bytes of zstd may ask for half a gigabyte of memory, and get no more
// than so many bytes.
func NewLimitedReader(file io.Reader, memory uint64) (io.Reader, error) {
	file, err := unpack(file, memory)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReaderSize(decode(file), bufferSize)
	if _, err := in.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if first, _ := in.Peek(1); string(first) == byteOrderMark[:1] {
		if mark, _ := in.Peek(len(byteOrderMark)); string(mark) == byteOrderMark {
			_, _ = in.Discard(len(mark))
		}
	}
	first, _ := in.Peek(in.Buffered()) // no more: a pipe would wait
	for _, f := range others {
		if bytes.HasPrefix(first, []byte(f[0])) {
			return nil, notText(f[1])
		}
	}
	// A log that was emptied while its writer went on begins with zeros.
	beforeJSON, _, _ := bytes.Cut(bytes.TrimLeft(first, "\x00"), []byte("{"))
	if bytes.ContainsFunc(beforeJSON, func(r rune) bool { return r < '\t' }) {
		return nil, notText("not text")
	}
	return in, nil
}

const (
	bufferSize    = 64 << 10
	byteOrderMark = "\uFEFF"
)

// Unpack returns what a file holds that gzip or zstd may have compressed.
func Unpack(file io.Reader) (io.Reader, error) { return unpack(file, zstd.MaxWindowSize) }

func unpack(file io.Reader, memory uint64) (io.Reader, error) {
	in := bufio.NewReaderSize(file, bufferSize)
	first, err := in.Peek(len(zstded)) // a shorter file is judged by what there is
	switch {
	case bytes.HasPrefix(first, []byte(gzipped)):
		return gzip.NewReader(in)
	case string(first) == zstded:
		return zstd.NewReader(in, zstd.WithDecoderMaxWindow(memory), zstd.WithDecoderConcurrency(1)) // which starts no goroutine
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	}
	return in, nil
}

func notText(what string) error {
	return fmt.Errorf("it is %s; give it as UTF-8 text, plain or compressed by gzip or zstd", what)
}

// decode turns UTF-16 into UTF-8.
func decode(file io.Reader) io.Reader {
	in := bufio.NewReaderSize(file, bufferSize)
	if mark, _ := in.Peek(2); string(mark) == "\xff\xfe" || string(mark) == "\xfe\xff" {
		return encoding.UTF16(encoding.LittleEndian, encoding.ExpectBOM).NewDecoder().Reader(in)
	}
	return in
}

// ReadAll returns the contents of a file, decompressed and decoded like those of NewReader. Unlike NewReader, it accepts contents
// that do not look like text, and keeps a UTF-8 byte-order mark.
func ReadAll(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	unpacked, err := Unpack(f)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(decode(unpacked))
}

// Secret returns the password, token, key or certificate that a file holds, without what is Invisible around it.
func Secret(file io.Reader) ([]byte, error) {
	text, err := io.ReadAll(decode(file))
	return bytes.TrimFunc(text, Invisible), err
}

// ReadSecret returns the Secret in the file of a path.
func ReadSecret(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return Secret(f)
}

// Invisible reports whether nobody sees a character at the end of a line: blanks, line ends, controls and marks.
func Invisible(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Cf) }
