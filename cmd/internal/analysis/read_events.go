package analysis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/inputfile"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// ErrNoValidEvents indicates that all events that were read from the stream were rejected.
var ErrNoValidEvents = errors.New("no valid events")

// readOptions limit one read of the stream. The zero value reads all of it, and a file is always read whole.
type readOptions struct {
	count.StreamOptions               // if Progress is nil, the progress is shown on standard error
	extent              stream.Extent // the whole stream; required if Ranges is set
}

// readResult describes the events of one read.
type readResult struct {
	// stored is the time from the first to the last message of the whole input, even if only parts of it were read.
	stored     timetext.TimeRange
	until      time.Time // up to when the stream was read; zero for a file
	expired    bool      // the stream has lost its oldest messages
	streamSize uint64    // number of messages in the stream; 0 for a file
	warnings   []string
}

// readEvents applies the events of the file or the stream to the collector set, and warns if any
// were rejected. It fails if all events were rejected, or if a file has no event with a time.
func (in *eventInput) readEvents(ctx context.Context, set *collectors.Set, o readOptions) (read readResult, err error) {
	if in.file != nil {
		read, err = in.readFile(ctx, set)
	} else {
		read, err = in.readStream(ctx, set, o)
	}
	if err != nil {
		return read, err
	}
	read.stored = storedRange(set, o, in.cfg.KPIs.Session.Location)
	if rejected := sumCounter(set, collectors.EventsRejected); rejected > 0 {
		const text = "rejected events are missing from the results"
		in.log.Warn(text+"; to see why they were rejected, run this command", "command", in.checkAllCommand(read.streamSize), "events", rejected)
		warning := fmt.Sprintf("%s (%s); %s", text, cli.Plural(int(rejected), "event"), in.rejectionHint(read.streamSize))
		read.warnings = append(read.warnings, warning)
	}
	return read, nil
}

func (in *eventInput) readFile(ctx context.Context, set *collectors.Set) (readResult, error) {
	counted, err := in.file.Apply(ctx, count.NewTimeouts(in.cfg.KPIs, set), count.TimeOrder)
	for _, text := range counted.Warnings {
		in.log.Warn("event file has problems with times or order", "details", text)
	}
	if err == nil {
		err = checkHasEvents(in.file, counted, set)
	}
	if err == nil && set.Clock() == 0 {
		err = fmt.Errorf(`no event in %s has a time; set the "time" attribute on every event`, inputfile.DisplayName(in.file.Name))
	}
	return readResult{warnings: counted.Warnings}, err
}

func (in *eventInput) readStream(ctx context.Context, set *collectors.Set, o readOptions) (readResult, error) {
	var done, all atomic.Uint64
	if o.Progress == nil {
		stop := cli.ShowProgress(in.std.Err, in.log.Logger, "processing events", func() (uint64, uint64) { return done.Load(), all.Load() })
		defer stop()
		o.Progress = func(n, total uint64) {
			done.Store(n)
			all.Store(total)
		}
	}
	source, disconnect, err := in.connect(ctx)
	if err != nil {
		return readResult{}, err
	}
	defer disconnect()
	counted, err := count.Stream(ctx, in.cfg, set, source, in.log.Logger, o.StreamOptions)
	read := readResult{until: counted.Opened, expired: counted.Expired, streamSize: max(all.Load(), o.extent.Messages)}
	if err == nil && allRejected(set) {
		err = fmt.Errorf("stream %s has %w; %s", in.source.Stream, ErrNoValidEvents, in.rejectionHint(read.streamSize))
	}
	return read, err
}

// closeLastChats closes the chats of a file that have timed out since its last event. A stream needs
// no such step, because it contains ticks.
func (in *eventInput) closeLastChats(set *collectors.Set) {
	if in.file != nil {
		count.NewTimeouts(in.cfg.KPIs, set).CloseUntil(time.Now())
	}
}

// storedRange returns readResult.stored for a set that has just been filled with the given options.
func storedRange(set *collectors.Set, o readOptions, zone *time.Location) timetext.TimeRange {
	var from time.Time
	for _, f := range set.Families() {
		if f.Def() == collectors.Events {
			from = time.Unix(0, f.Start(0))
		}
	}
	to := time.Unix(0, set.Clock())
	if n := len(o.Ranges); n > 0 {
		from = o.extent.From
		if !o.Ranges[n-1].To.IsZero() {
			to = o.extent.To
		}
	}
	return timetext.TimeRange{From: from.In(zone), To: to.In(zone)}
}

// sumCounter returns the sum of all series of a counter.
func sumCounter(set *collectors.Set, counter *metric.Def) (n float64) {
	for _, f := range set.Families() {
		if s, ok := f.(metric.Scalars); ok && f.Def() == counter {
			for _, v := range s.Read(nil, 0) {
				n += v
			}
		}
	}
	return n
}

func allRejected(set *collectors.Set) bool {
	return sumCounter(set, collectors.Events) == 0 && sumCounter(set, collectors.EventsRejected) > 0
}

// errNoMatch reports that collectors.Set.Restrict has left nothing to count.
var errNoMatch = errors.New(`no events match --bot and --channel; to see which bots and channels occur, run "bot-exporter report ` +
	`--by=bot,channel"`)

// checkHasEvents returns an error if a file has no events or if all of them were rejected.
func checkHasEvents(file *inputfile.File, read count.Result, set *collectors.Set) error {
	switch {
	case read.Messages == 0:
		return fmt.Errorf("%s contains no events", inputfile.DisplayName(file.Name))
	case allRejected(set):
		return cmp.Or(file.PlainTextError(),
			fmt.Errorf(`%s has no valid events (%d rejected); to see why, run "bot-exporter check --explain %s"`,
				inputfile.DisplayName(file.Name), read.Messages, cli.ShellQuote(file.Name)))
	}
	return nil
}
