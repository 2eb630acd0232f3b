package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/bot-exporter/bot-exporter/cmd/internal/outputfile"
)

// WithOutput calls f with a writer for the named file, which it writes with [outputfile.Write]. If the name is "-", f gets the
// writer out, which is usually standard output. The data is compressed if the name ends in .gz or .zst.
func WithOutput(name string, out io.Writer, f func(io.Writer) error) error {
	info, err := os.Stat(name)
	switch {
	case name == "-":
		return f(out)
	case name == "":
		return errors.New("--output must be a file path, or - for standard output")
	case err == nil && info.IsDir():
		return fmt.Errorf("--output=%s is a directory; expected a file path", name)
	}
	opened := false
	err = outputfile.Write(name, func(file *os.File) error {
		opened = true
		return WithCompression(name, file, f)
	})
	if err != nil && !opened {
		return fmt.Errorf("--output=%s: %w", name, err)
	}
	return err
}

// WithCompression calls f with a writer that compresses the data according to the file name's
// extension, .gz or .zst, and passes it to the destination writer. With any other extension, the
// data is not compressed.
func WithCompression(name string, to io.Writer, f func(io.Writer) error) error {
	var w io.WriteCloser
	switch filepath.Ext(name) {
	case ".gz":
		w = gzip.NewWriter(to)
	case ".zst":
		var err error
		if w, err = zstd.NewWriter(to); err != nil {
			return err
		}
	default:
		return f(to)
	}
	return errors.Join(f(w), w.Close())
}
