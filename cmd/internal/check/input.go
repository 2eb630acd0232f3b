package check

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/input/inputfile"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// checkFile checks a file of traces, a chat log or a file of events. It shows the progress if standard error is a terminal.
func (c *checker) checkFile(ctx context.Context, file *inputfile.File, stderr io.Writer) error {
	defer file.Close()
	if file.IsRegular() && console.IsTerminal(stderr) {
		if out := c.out; console.IsTerminal(out) {
			c.out = lineEraser{out}
			defer func() { c.out = out }()
		}
		defer file.ShowProgress("checking")()
	}
	file.IsLive = !file.IsRegular()
	file.Quiet = true // The summary of a chat log is part of this command's output.
	if err := file.Open(ctx); err != nil {
		return err
	}
	if file.Kind != inputfile.Events {
		c.trial = nil
	}
	switch file.Kind {
	case inputfile.Traces:
		return c.checkTraces(file.Content(ctx))
	case inputfile.ChatLog:
		return c.checkTable(file.Log)
	default:
		c.plainTextErr = file.PlainTextError()
		return c.checkEvents(file.Content(ctx))
	}
}

// explainMissingMessages returns the warnings about subjects that no stream stores, and about the clocks and the history of a list.
func explainMissingMessages(ctx context.Context, nc *nats.Conn, o jetstream.Options, zone *time.Location) (warnings []string) {
	o.Report = func(r jetstream.Report) {
		for _, advice := range r.Advice {
			switch {
			case advice.Setting != stream.AdviceSubjects && advice.Setting != self.AdviceClock:
			case advice.Stream != "":
				warnings = append(warnings, "stream "+advice.Stream+": "+advice.Reason)
			default:
				warnings = append(warnings, advice.Reason)
			}
		}
	}
	source, err := jetstream.NewReader(ctx, nc, o)
	if err != nil {
		return nil // The check itself has succeeded, so a failure only costs the warnings.
	}
	info, _ := source.Check(ctx, stream.Position{})
	return append(warnings, info.Cursor.HistoryWarnings(timetext.TimeRange{}, zone)...)
}

// lineEraser removes the progress bar from a terminal before each line of output.
type lineEraser struct{ terminal io.Writer }

func (e lineEraser) Write(line []byte) (int, error) {
	if _, err := fmt.Fprintf(e.terminal, "\r\x1b[K%s", line); err != nil {
		return 0, err
	}
	return len(line), nil
}
