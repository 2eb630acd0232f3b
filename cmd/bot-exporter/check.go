package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/emptypanels"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/eventfile"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/explain"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

func checkCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("check", "Check events against the contract, from a file or the stream, or say what becomes of each span of saved "+
		"traces. On a terminal, repeated findings are abbreviated; a pipe or a file gets all of them. "+
		"Exit code 1 when any is rejected, 2 when the file cannot be read.")
	settings, broker := cli.AddSettingFlags(cmd), cli.AddNATSFlags(cmd)
	files := cmd.Arg("file", "One at most. "+cli.EventFileHelp).Strings() // none, or one: - is an empty one
	live := cmd.Flag("nats", "Read the stream instead of a file, and say what the dashboards cannot show without further events or fields.").
		Bool()
	last := cmd.Flag("last", "With --nats: how many messages to read, counted from the end of the stream.").Default("1000").Uint64()
	follow := cmd.Flag("follow", "With --nats: for how long to read what comes after them.").Default("0s").Duration()
	strict := cmd.Flag("strict", "Exit code 1 for hints, too.").Bool()
	tell := cmd.Flag("explain", "Say what each event does, such as opening a chat or answering the user, what looks wrong, and what the "+
		"dashboards cannot show.").Bool()
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		cfg, err := settings.Config(std.Warn)
		source, wrong := broker.SourceOptions()
		switch err = errors.Join(err, wrong); {
		case err != nil:
			return 2, err
		case *live && len(*files) > 0 || !*live && len(*files) != 1:
			return 2, errors.New("give one file, - for standard input, or --nats")
		case *follow != 0 && !*live:
			return 2, errors.New("--follow is for --nats")
		}
		c := &checker{Linter: lint.New(cfg.Events), config: cfg.Events, out: std.Out, abbreviate: cli.IsTerminal(std.Out),
			kinds: map[string]int{}}
		if c.tells = *tell; *tell || *live {
			c.explainer, c.seen = explain.New(cfg.KPIs), emptypanels.New()
		}
		if *live {
			err = c.stream(ctx, broker.ConnectionConfig("bot-exporter-check", nil), source, *last, *follow)
		} else {
			err = cli.WithInput(ctx, (*files)[0], std.In, textOrTraces, c.file)
		}
		if err != nil {
			return 1, err
		}
		c.conclude()
		if !c.tells { // else it has said more of it
			for _, text := range c.clock.Doubts() {
				fmt.Fprintf(std.Err, "for replay, report and backfill: %s\n", text)
			}
		}
		fmt.Fprintf(std.Err, "%d events, %d rejected, %d hints\n", c.events, c.rejected, c.hints)
		if c.rejected > 0 || *strict && c.hints > 0 {
			return 1, nil
		}
		return 0, nil
	}
}

// checker prints what there is to say about messages, and counts.
type checker struct {
	*lint.Linter
	config                  event.Config
	out                     io.Writer
	events, rejected, hints int

	abbreviate bool // print only the first findings of each kind

	kinds map[string]int // findings of each kind, by what is the same in their texts
	more  []string       // kinds with more findings than are printed

	explainer *explain.Explainer // finds what looks wrong in many events; nil for a file, unless it tells
	tells     bool               // what each event does
	clock     eventfile.Clock
	seen      *emptypanels.Seen // nil unless asked for what is missing
}

// textOrTraces returns the text of a file, or requests of OpenTelemetry as they are, which may be in protobuf.
func textOrTraces(file io.Reader) (io.Reader, error) {
	file, err := textfile.Unpack(file)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReader(file)
	if begins(in) {
		return in, nil
	}
	return textfile.NewReader(in)
}

// begins reports whether there are traces to come.
func begins(in *bufio.Reader) bool {
	_, _ = in.Peek(1)                  // what is wrong with it, its reader will say
	begin, _ := in.Peek(in.Buffered()) // no more: a pipe would wait
	return traces.IsTraces(begin)
}

func (c *checker) file(r io.Reader) error {
	in := bufio.NewReader(r)
	if begins(in) {
		return c.traces(in)
	}
	return eventfile.Read(in, func(m eventfile.Message) error {
		c.message(fmt.Sprintf("line %d", m.Line), m)
		return nil
	})
}

// traces says of each span what becomes of it, and checks its events like others.
func (c *checker) traces(r io.Reader) error {
	saved, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	defer func() { c.clock = eventfile.Clock{} }() // spans come when they end, which is no fault of anybody
	n := 0
	return traces.Explain(saved, c.config, func(f traces.Fate) {
		n++
		where := fmt.Sprintf("span %d", n)
		what := []string{f.Why}
		for _, payload := range f.Events {
			var e struct {
				Type string
				Data json.RawMessage
			}
			if err := json.Unmarshal(payload, &e); err == nil {
				what = append(what, e.Type+" "+string(e.Data))
			}
		}
		c.line("%s, %q of %s: %s", where, f.Span, cmp.Or(f.Instrumentation, "an unnamed instrumentation"),
			strings.TrimSpace(strings.Join(what, " ")))
		if f.Refused {
			c.events, c.rejected = c.events+1, c.rejected+1
		}
		for _, payload := range f.Events {
			c.message(where, eventfile.Message{Payload: payload})
		}
	})
}

func (c *checker) stream(ctx context.Context, to jetstream.Config, from jetstream.Options, last uint64, follow time.Duration) error {
	from.Failed = &jetstream.LastError{}
	to.Observer.Failed = from.Failed.Set
	nc, err := jetstream.Connect(ctx, to)
	if err != nil {
		return err
	}
	defer nc.Close()
	stored := func(m stream.Message) {
		where := fmt.Sprintf("message %d", m.Seq)
		if !c.tells {
			where += " on " + m.Subject
		}
		c.message(where, eventfile.Message{Stored: m.Time, Header: m.Header, Payload: m.Data})
	}
	return jetstream.ReadLast(ctx, nc, from, last, follow, stored)
}

func (c *checker) message(where string, m eventfile.Message) {
	e, findings := c.Message(where, m.Header, m.Payload)
	if len(findings) > 0 || !e.IsTick() {
		c.events++
	}
	var reject *event.Reject
	for _, f := range findings {
		if f.Reason != 0 {
			reject = &event.Reject{Reason: f.Reason, Field: f.Field, Refused: f.Refused}
			c.rejected += max(1, int(f.Refused))
			c.events += max(1, int(f.Refused)) - 1
		} else {
			c.hints++
		}
	}
	if c.seen != nil && reject == nil {
		c.seen.Add(&e)
	}
	stored := c.clock.Stored(m, &e, reject)
	if c.explainer != nil {
		if lines := c.explainer.Tell(stored, &e, reject); c.tells {
			findings = c.tell(where, lines, findings)
		}
	}
	for _, f := range findings {
		c.finding(where, f)
	}
}

// ownValue is what differs between findings of one kind: what the message has, and where another is.
var ownValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bon \S+|\d[^\s:,;]*`)

// finding prints a finding. When abbreviating, it prints the first few of each kind and counts the rest, because a bot repeats
// the same mistake in every message.
func (c *checker) finding(where string, f lint.Finding) {
	if !c.abbreviate {
		c.line("%s: %s", where, f)
		return
	}
	kind := ownValue.ReplaceAllString(f.String(), "…")
	if c.kinds[kind]++; c.kinds[kind] <= most {
		c.line("%s: %s", where, f)
	} else if c.kinds[kind] == most+1 {
		c.more = append(c.more, kind)
	}
}
