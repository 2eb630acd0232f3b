package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync/atomic"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatlog"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatlog/rows"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/inputfile"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/textinput"
)

// checkInput checks the named file, and shows the progress if standard error is a terminal.
func (c *checker) checkInput(ctx context.Context, name string, std cli.Stdio) error {
	var read atomic.Uint64
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && cli.IsTerminal(std.Err) {
		if out := c.out; cli.IsTerminal(out) {
			c.out = lineEraser{out}
			defer func() { c.out = out }()
		}
		defer cli.ShowProgress(std.Err, slog.New(slog.DiscardHandler), "checking", func() (done, total uint64) {
			if done, total = read.Load(), uint64(info.Size()); done >= total {
				return 0, 0 // The file has been read, and the time that sorting a table takes is unknown.
			}
			return done, total
		})()
	}
	open := func(raw io.Reader) (io.Reader, error) { return textOrTraces(io.TeeReader(raw, byteCounter{&read})) }
	return cli.WithInput(ctx, name, std.In, open, func(r io.Reader) error { return c.checkFile(ctx, name, r) })
}

type byteCounter struct{ n *atomic.Uint64 }

func (c byteCounter) Write(p []byte) (int, error) {
	c.n.Add(uint64(len(p)))
	return len(p), nil
}

// lineEraser removes the progress bar from a terminal before each line of output.
type lineEraser struct{ terminal io.Writer }

func (e lineEraser) Write(line []byte) (int, error) {
	if _, err := fmt.Fprintf(e.terminal, "\r\x1b[K%s", line); err != nil {
		return 0, err
	}
	return len(line), nil
}

// checkFile checks a file of traces, a table of messages or a file of events.
func (c *checker) checkFile(ctx context.Context, name string, r io.Reader) error {
	in := bufio.NewReaderSize(r, inputfile.DetectionBytes)
	if startsWithTraces(in) {
		return c.checkTraces(in)
	}
	isTable, err := startsWithTable(in)
	if err != nil {
		return err
	}
	prefix, _ := in.Peek(in.Buffered())
	text := inputfile.DetectText(prefix)
	if !isTable {
		c.plainTextErr = text.Explain(name)
		return c.checkEvents(in)
	}
	log, err := chatlog.Read(ctx, in, c.chatLog)
	if err != nil {
		return text.ChatLogError(name, err)
	}
	return errors.Join(c.checkTable(log), log.Close())
}

// startsWithTable reports whether the input is a table of messages. It does not wait for more input once it has seen an event, so
// that events from a pipe are checked as they arrive.
func startsWithTable(in *bufio.Reader) (bool, error) {
	prefix, _ := in.Peek(in.Buffered())
	if bytes.Contains(prefix, []byte("specversion")) && !rows.IsTable(prefix) {
		return false, nil
	}
	prefix, err := in.Peek(inputfile.DetectionBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return false, err
	}
	return rows.IsTable(prefix), nil
}

// textOrTraces prepares an input file for checking. An event file is decompressed and decoded as
// text. A file of OTLP traces is only decompressed, because it may be binary protobuf.
func textOrTraces(file io.Reader) (io.Reader, error) {
	file, err := textinput.Decompress(file)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReader(file)
	if startsWithTraces(in) {
		return in, nil
	}
	return textinput.NewReader(in)
}

// startsWithTraces reports whether the input begins with an OTLP trace request.
func startsWithTraces(in *bufio.Reader) bool {
	_, _ = in.Peek(1)                   // Fill the buffer. A later read reports any error.
	prefix, _ := in.Peek(in.Buffered()) // Peeking further could block on a pipe.
	return span.IsTraces(prefix)
}
