package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/alecthomas/kingpin/v2"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/prometheus/common/expfmt"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/catalog"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

// EventFileHelp is the help of an argument that package eventfile reads.
const EventFileHelp = "File of events: one in each line, pretty-printed, in arrays, or with their headers; gzip or zstd may compress it. - " +
	"is standard input."

func ReplayCommand(app *kingpin.Application) (string, Command) {
	cmd := app.Command("replay", "Count the events of a file, and print the KPIs as /metrics would show them. Exit code 1 when all "+
		"are rejected.")
	settings := AddStoredSettingFlags(cmd)
	file := cmd.Arg("file", EventFileHelp).Required().String()
	return cmd.FullCommand(), func(ctx context.Context, std Stdio) (int, error) {
		cfg, err := settings.Config(std.Warn)
		if err != nil {
			return 2, err
		}
		settings.WarnIfTZIgnored(cfg, std.Warn)
		set, result := collectors.New(cfg.KPIs), count.Result{}
		err = WithTextInput(ctx, *file, std.In, func(r io.Reader) error {
			if result, err = count.File(cfg, set, r); err != nil {
				return err
			}
			return expose.Of(set, set.Clock()).Render(std.Out, expose.Page{Format: expfmt.FmtText})
		})
		if err != nil {
			return 1, err
		}
		rejected := uint64(0)
		for _, n := range result.Rejected {
			rejected += n
		}
		fmt.Fprintf(std.Err, "%d messages, %d rejected\n", result.Messages, rejected)
		reasons := make([]event.Reason, 0, len(result.Rejected))
		for r := range result.Rejected {
			reasons = append(reasons, r)
		}
		slices.Sort(reasons)
		for _, r := range reasons {
			fmt.Fprintf(std.Err, "  %s: %d\n", r, result.Rejected[r])
		}
		var nothing error
		if result.Messages > 0 { // a day without events is none to fail on
			nothing = nothingIn(cmp.Or(*file, "-"), result, set)
		}
		if rejected > 0 && nothing == nil {
			fmt.Fprintln(std.Err, "bot-exporter check says which, and why")
		}
		for _, text := range result.Doubts {
			fmt.Fprintln(std.Err, text)
		}
		return 0, nothing
	}
}

func metricsCommand(app *kingpin.Application) (string, Command) {
	cmd := app.Command("metrics", "Print all metrics with their labels, in Markdown.")
	return cmd.FullCommand(), func(_ context.Context, std Stdio) (int, error) {
		return 0, catalog.Write(std.Out)
	}
}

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
