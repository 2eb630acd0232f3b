// Package inputfile opens the file that an analysis command reads. The file holds events, a chat log
// or traces, and the package tells them apart by their content.
package inputfile

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync/atomic"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// File is an input file, which is opened when it is first needed.
type File struct {
	Name  string       // "-" for standard input
	Log   *chatlog.Log // the content of a chat log; nil for any other file, and before Open
	Kind  Kind         // set by Open
	Quiet bool         // keeps Open from printing anything
	// RequiresMapping says that the command line names the mapping, so the file must not be read without it.
	RequiresMapping bool
	// TestsMapping applies such a mapping to a JSON file even if it yields no event, so that the caller can show why.
	TestsMapping bool
	// IsLive keeps the order of a dump, because merging would wait for the end of the input.
	IsLive bool

	Config  config.Config
	ChatLog chatlog.Options
	Std     console.Stdio
	Logger  *slog.Logger // receives the progress if standard error is not a terminal

	CommandForPipe string // the running command line, with standard input in place of its files

	input       io.Closer
	unread      *bufio.Reader // the events or traces; nil once Apply has read them
	text        textKind
	binary      bool // the file has traces that are not text
	isDump      bool // the file may hold the dumps of several streams
	done, total atomic.Uint64

	warnedOfTempFile bool
}

// DisplayName returns the name of a file for use in messages.
func DisplayName(file string) string {
	if file == "-" {
		return "standard input"
	}
	return file
}

// Open opens and classifies the file, unless it is open already. If it is a chat log, Open reads all of it and prints on standard
// error how it was read.
func (f *File) Open(ctx context.Context) error {
	if f.input != nil {
		return nil
	}
	if err := f.openContent(ctx); err != nil {
		return err
	}
	if err := f.classify(ctx); err != nil {
		return f.explainContainer(err)
	}
	if f.Log == nil || f.Quiet {
		return nil
	}
	for _, line := range f.Log.Summary.Lines() {
		fmt.Fprintln(f.Std.Err, line)
	}
	for _, text := range f.Log.Summary.Warnings {
		f.Std.Warn(text)
	}
	return nil
}

func (f *File) readChatLog(ctx context.Context, in io.Reader) error {
	if !f.Quiet {
		defer f.ShowProgress("reading the chat log")()
	}
	log, err := chatlog.Read(ctx, in, f.ChatLog)
	if err != nil {
		return f.text.chatLogError(f.Name, err)
	}
	f.Kind = ChatLog
	f.Log = log
	return nil
}

// Content returns the events or traces of an open file, for a caller that reads them instead of calling Apply.
func (f *File) Content(ctx context.Context) io.Reader {
	content := f.unread
	if !f.isDump || f.IsLive {
		return content
	}
	merged, w := io.Pipe()
	context.AfterFunc(ctx, func() { w.CloseWithError(context.Cause(ctx)) })
	go func() { w.CloseWithError(eventfile.MergeDumps(w, content)) }()
	return merged
}

func (f *File) openContent(ctx context.Context) error {
	f.done.Store(0)
	if info, err := os.Stat(f.Name); err == nil && info.Mode().IsRegular() {
		f.total.Store(uint64(info.Size()))
	}
	input, err := console.OpenInput(ctx, f.Name, f.Std.In, func(raw io.Reader) (io.Reader, error) {
		return decode(countingReader{raw, &f.done})
	})
	if err != nil {
		return err
	}
	f.input = input
	f.unread = bufio.NewReaderSize(input, detectionBytes)
	return nil
}

type countingReader struct {
	io.Reader
	count *atomic.Uint64
}

func (r countingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.count.Add(uint64(n))
	return n, err
}

// ShowProgress reports how much of the file has been processed, until stop is called.
func (f *File) ShowProgress(task string) (stop func()) {
	return console.ShowProgress(f.Std.Err, f.Logger, task, func() (done, total uint64) {
		done = f.done.Load()
		total = f.total.Load()
		if done >= total {
			return 0, 0 // the file has been read, and the time that sorting takes is unknown
		}
		return done, total
	})
}

// Repeatable reports, after Open, whether Apply can be called more than once. That is true of chat logs and of
// regular files, but not of events from a pipe.
func (f *File) Repeatable() bool { return f.Log != nil || f.IsRegular() }

// IsRegular reports whether the file is a regular file, rather than standard input or a pipe.
func (f *File) IsRegular() bool { return isRegular(f.Name) }

func isRegular(name string) bool {
	info, err := os.Stat(name)
	return name != "-" && err == nil && info.Mode().IsRegular()
}

// Apply applies the events of the file to set. A chat log is always in time order. The argument
// order applies to an event file. Apply fails for a file of traces, unless valid events follow them.
func (f *File) Apply(ctx context.Context, set count.Applier, order count.Order) (count.Result, error) {
	if err := f.Open(ctx); err != nil {
		return count.Result{}, err
	}
	if f.binary {
		return count.Result{}, console.UnreadableError{Err: f.tracesError()}
	}
	defer f.ShowProgress("processing events")()
	if f.Log != nil {
		return f.applyLog(ctx, set)
	}
	if f.unread == nil {
		if err := errors.Join(f.input.Close(), f.openContent(ctx)); err != nil {
			return count.Result{}, err
		}
	}
	text := f.Content(ctx)
	f.unread = nil
	result, err := count.File(ctx, f.Config, set, text, order)
	if f.Kind == Traces && result.Valid() == 0 {
		return result, f.tracesError()
	}
	if result.TempFileErr != nil && !f.warnedOfTempFile {
		f.warnedOfTempFile = true
		f.Logger.Warn("failed to use a temporary file; sorted the events in memory instead", "err", result.TempFileErr)
	}
	return result, err
}

// progressInterval is the number of events after which applyLog updates the progress and checks for cancellation.
const progressInterval = 4096

func (f *File) applyLog(ctx context.Context, set count.Applier) (result count.Result, err error) {
	f.done.Store(0)
	f.total.Store(uint64(f.Log.Len()))
	err = f.Log.Each(func(_ int, e *event.Event) error {
		set.Apply(e.Time, e, nil)
		result.Messages++
		if result.Messages%progressInterval != 0 {
			return nil
		}
		f.done.Store(result.Messages)
		return context.Cause(ctx)
	})
	return result, err
}

// Close releases the file and any temporary files. It returns no error, because nothing was written
// that is still needed.
func (f *File) Close() {
	if f.input != nil {
		_ = f.input.Close()
	}
	if f.Log != nil {
		_ = f.Log.Close()
	}
}
