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

	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

// EventFileHelp is the help of an argument that package eventfile reads.
const EventFileHelp = "File of events: one in each line, pretty-printed, in arrays, or with their headers; gzip or zstd may compress it. - " +
	"is standard input."

// UnreadableError says that a file is not there or cannot be read, whatever it says.
type UnreadableError struct{ Err error }

// Error returns the text of the wrapped error.
func (e UnreadableError) Error() string { return e.Err.Error() }

func (e UnreadableError) Unwrap() error { return e.Err }

// WithTextInput calls f with the text of a file, or of standard input for -, which kingpin turns into an empty argument. The
// input ends with the context: a read from a terminal or a pipe does not.
func WithTextInput(ctx context.Context, name string, in io.Reader, f func(io.Reader) error) error {
	return WithInput(ctx, name, in, textfile.NewReader, f)
}

// WithInput does the same with what a function makes of the file.
func WithInput(ctx context.Context, name string, in io.Reader, open func(io.Reader) (io.Reader, error), f func(io.Reader) error) error {
	if name == "-" || name == "" {
		name = "standard input"
	} else {
		file, err := os.Open(name)
		if err != nil {
			return UnreadableError{Err: err}
		}
		defer file.Close()
		in = file
	}
	r, w := io.Pipe()
	defer r.Close() //nolint:errcheck // a pipe always returns nil
	defer context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })()
	go func() {
		text, err := open(in)
		if err == nil {
			_, err = io.Copy(w, text)
		}
		if err != nil {
			err = UnreadableError{Err: fmt.Errorf("%s cannot be read: %w", name, err)}
		}
		w.CloseWithError(err)
	}()
	return f(r)
}

// WithOutput calls f with standard output for -, or with a file, which appears under its name when f has succeeded, and is
// compressed if that ends in .gz or .zst. What is no regular file, such as a pipe, is written at once.
func WithOutput(name string, out io.Writer, f func(io.Writer) error) error {
	info, err := os.Stat(name)
	switch {
	case name == "-":
		return f(out)
	case name == "":
		return errors.New("--output must name a file, or be - for standard output")
	case err == nil && info.IsDir():
		return fmt.Errorf("--output=%s is a directory; name a file", name)
	case err == nil && !info.Mode().IsRegular():
		file, err := os.OpenFile(name, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return errors.Join(WithCompression(name, file, f), file.Close())
	}
	_ = os.Remove(name + ".tmp") // of a run that was killed, or a link that somebody put there for it to follow
	file, err := os.OpenFile(name+".tmp", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return fmt.Errorf("--output=%s: %w", name, errors.Unwrap(err))
	}
	if err := errors.Join(WithCompression(name, file, f), file.Close()); err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return os.Rename(file.Name(), name)
}

// WithCompression calls f with a writer that compresses what goes to a file of a name that says so.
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
