// Package textinput reads text files that may have a byte-order mark, be encoded in UTF-16, or be
// compressed with gzip or zstd. The exporter uses it for event files, request bodies and secrets.
// Format detection must not wait for more input than it needs, because the input may be a pipe.
package textinput

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"unicode"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	encoding "golang.org/x/text/encoding/unicode"
)

const (
	gzipMagic = "\x1f\x8b"
	zstdMagic = "\x28\xb5\x2f\xfd"
)

// NewReader returns a reader for the contents of file as UTF-8, and decompresses gzip and zstd. If
// the file is not text, the error names its format. A leading byte-order mark is removed.
// Concatenated files may contain further byte-order marks, which callers can trim with [Invisible].
func NewReader(file io.Reader) (io.Reader, error) { return NewLimitedReader(file, zstd.MaxWindowSize) }

// NewLimitedReader is like NewReader, but limits the zstd window to maxWindow bytes. Use it for
// untrusted input, because a few bytes of zstd can otherwise demand half a gigabyte of memory.
func NewLimitedReader(file io.Reader, maxWindow uint64) (io.Reader, error) {
	file, err := decompress(file, maxWindow)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReaderSize(decodeText(file), bufferSize)
	if _, err := in.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if first, _ := in.Peek(1); string(first) == byteOrderMark[:1] {
		if mark, _ := in.Peek(len(byteOrderMark)); string(mark) == byteOrderMark {
			_, _ = in.Discard(len(mark))
		}
	}
	first, _ := in.Peek(in.Buffered()) // peek only at buffered bytes, because reading more from a pipe could block
	if err := checkFormat(first); err != nil {
		return nil, err
	}
	return in, nil
}

const (
	bufferSize    = 64 << 10
	byteOrderMark = "\uFEFF"
)

// Decompress returns a reader that decompresses file if it is compressed with gzip or zstd, and
// otherwise returns its contents unchanged.
func Decompress(file io.Reader) (io.Reader, error) { return decompress(file, zstd.MaxWindowSize) }

func decompress(file io.Reader, maxWindow uint64) (io.Reader, error) {
	in := bufio.NewReaderSize(file, bufferSize)
	first, err := in.Peek(len(zstdMagic)) // a shorter file returns fewer bytes and io.EOF
	switch {
	case bytes.HasPrefix(first, []byte(gzipMagic)):
		return gzip.NewReader(in)
	case string(first) == zstdMagic:
		// With a concurrency of 1, the decoder starts no goroutines and need not be closed.
		return zstd.NewReader(in, zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderConcurrency(1))
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	}
	return in, nil
}

// decodeUTF16 converts the input to UTF-8 if it starts with a UTF-16 byte-order mark.
func decodeUTF16(file io.Reader) io.Reader {
	in := bufio.NewReaderSize(file, bufferSize)
	if mark, _ := in.Peek(2); string(mark) == "\xff\xfe" || string(mark) == "\xfe\xff" {
		return encoding.UTF16(encoding.LittleEndian, encoding.ExpectBOM).NewDecoder().Reader(in)
	}
	return in
}

// decodeText is like decodeUTF16, but also recognizes UTF-16 without a byte-order mark. In the Latin, Greek, Cyrillic, Hebrew and Arabic
// scripts, the high byte of each character is a control character that does not occur in UTF-8 text.
func decodeText(file io.Reader) io.Reader {
	in := bufio.NewReaderSize(file, bufferSize)
	if _, err := in.Peek(4); err != nil {
		return decodeUTF16(in)
	}
	first, _ := in.Peek(min(in.Buffered(), 64) &^ 1)
	var controls [2]int
	for i, c := range first {
		if isControl(c) {
			controls[i%2]++
		}
	}
	for high, order := range []encoding.Endianness{encoding.BigEndian, encoding.LittleEndian} {
		if 4*controls[high] > len(first) && 8*controls[1-high] < controls[high] {
			return encoding.UTF16(order, encoding.UseBOM).NewDecoder().Reader(in)
		}
	}
	return decodeUTF16(in)
}

// ReadAll returns the contents of a file. Like NewReader, it decompresses gzip and zstd and
// converts UTF-16 to UTF-8. Unlike NewReader, it accepts contents that do not look like text, and
// keeps a UTF-8 byte-order mark.
func ReadAll(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	unpacked, err := Decompress(f)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(decodeUTF16(unpacked))
}

// Secret reads a password, token, key or certificate, and trims leading and trailing [Invisible]
// characters.
func Secret(file io.Reader) ([]byte, error) {
	text, err := io.ReadAll(decodeUTF16(file))
	return bytes.TrimFunc(text, Invisible), err
}

// ReadSecret is like [Secret], but reads the file at path.
func ReadSecret(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return Secret(f)
}

// Invisible reports whether r is whitespace, a control character, or a format character such as a
// byte-order mark.
func Invisible(r rune) bool { return unicode.In(r, unicode.White_Space, unicode.Cc, unicode.Cf) }
