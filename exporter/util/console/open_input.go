package console

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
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
