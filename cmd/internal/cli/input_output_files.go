package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"github.com/bot-exporter/bot-exporter/cmd/internal/outputfile"
	"github.com/bot-exporter/bot-exporter/exporter/textinput"
)

// UnreadableError reports that a file is missing or cannot be read, as opposed to having invalid
// content. It makes the program exit with 2.
type UnreadableError struct{ Err error }

// Error returns the text of the wrapped error.
func (e UnreadableError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e UnreadableError) Unwrap() error { return e.Err }

// WithTextInput is like [WithInput], but decompresses the file and decodes it as text.
func WithTextInput(ctx context.Context, name string, in io.Reader, f func(io.Reader) error) error {
	return WithInput(ctx, name, in, textinput.NewReader, f)
}

// WithInput calls f with the reader that [OpenInput] returns, and closes the reader afterward.
func WithInput(ctx context.Context, name string, in io.Reader, open func(io.Reader) (io.Reader, error), f func(io.Reader) error) error {
	r, err := OpenInput(ctx, name, in, open)
	if err != nil {
		return err
	}
	defer r.Close()
	return f(r)
}

// OpenInput returns a reader for the content of the named file. If the name is "-", it reads from
// the argument in, which is usually standard input. An empty name does the same, because kingpin
// turns "-" into "". The open function wraps the raw input first, for example to decompress it.
// Reads fail as soon as ctx is done, even on a terminal or a pipe.
func OpenInput(ctx context.Context, name string, in io.Reader, open func(io.Reader) (io.Reader, error)) (io.ReadCloser, error) {
	file := io.NopCloser(in)
	if name == "-" || name == "" {
		name = "standard input"
	} else {
		var err error
		if file, err = os.Open(name); err != nil {
			return nil, UnreadableError{Err: err}
		}
	}
	r, w := io.Pipe()
	stop := context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })
	// Read in a separate goroutine, because a read from a terminal or a pipe cannot be interrupted.
	go func() {
		text, err := open(file)
		if err == nil {
			_, err = io.Copy(w, text)
		}
		if err != nil {
			err = UnreadableError{Err: fmt.Errorf("failed to read %s: %w", name, err)}
		}
		w.CloseWithError(err)
	}()
	return &pipedInput{r, file, stop}, nil
}

type pipedInput struct {
	*io.PipeReader
	file io.Closer
	stop func() bool
}

func (p *pipedInput) Close() error {
	p.stop()
	return errors.Join(p.PipeReader.Close(), p.file.Close())
}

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
