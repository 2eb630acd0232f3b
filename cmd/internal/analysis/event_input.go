package analysis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/inputfile"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// inputFlags select the historical events to read and the settings to count them with.
type inputFlags struct {
	*cli.AnalysisFlags
	settings  *cli.SettingFlags
	logs      *cli.LogFlags
	broker    *cli.NATSFlags
	partition *cli.PartitionFlags
}

// addInputFlags adds the flags of a command that reads either a file or the stream. The argument
// level is the default log level.
func addInputFlags(cmd *kingpin.CmdClause, level string, c cli.AnalysisCommand) *inputFlags {
	return &inputFlags{
		AnalysisFlags: cli.AddAnalysisFlags(cmd, c), settings: cli.AddStoredSettingFlags(cmd), logs: cli.AddLogFlags(cmd, level),
		broker: cli.AddNATSFlags(cmd), partition: cli.AddPartitionFlags(cmd),
	}
}

// defaultBudget is a number of messages that takes a few seconds to read and less than 300 MB to analyze.
const defaultBudget = 1_000_000

// eventInput reads events from a file or from the stream. By default, it reads all of them.
type eventInput struct {
	std    cli.Stdio
	cfg    config.Config
	log    cli.Logger
	nats   jetstream.Config
	source jetstream.Options
	file   *inputfile.File // if nil, the stream is read
	// streamOptions limit the read of the stream. If their Progress is nil, the progress is shown on standard error.
	streamOptions count.StreamOptions
	// ranges, if set, restrict the next read of the stream; see count.StreamOptions.Ranges. A file is always read whole.
	ranges      []timetext.TimeRange
	largeStream stream.Extent // the whole stream, if ranges is set
	budget      uint64        // size of the largest stream that the why and verdict commands read whole

	// check is the command line that validates the same input. It is empty if the exporter itself reads the stream.
	check      string
	streamSize uint64 // number of messages in the stream, as far as the last read has shown

	expired  bool     // the stream has lost its oldest messages
	warnings []string // about the events that were read last
	fileEnd  int64    // time of the file's last message, in Unix nanoseconds; 0 for the stream
}

// newInput returns the input that the flags select. The name identifies the NATS connection. The
// caller must close the input.
func (f *inputFlags) newInput(std cli.Stdio, name string) (eventInput, error) {
	in := eventInput{std: std, log: f.logs.NewLogger(std.Err), budget: defaultBudget}
	var errs [4]error
	in.cfg, errs[0] = f.settings.Config(in.log.WarnConfig)
	f.settings.WarnIfTZIgnored(in.cfg, in.log.WarnConfig)
	in.source, errs[1] = f.broker.SourceOptions()
	in.cfg.Partition, _, errs[2] = f.partition.Apply(&in.source)
	in.file, errs[3] = inputfile.New(f.AnalysisFlags, in.cfg, std, in.log.Logger)
	in.nats = f.broker.ConnectionConfig(name, nil) // No logger is needed, because count.Stream reports connection problems.
	in.check = f.checkCommand(&in)
	return in, errors.Join(errs[:]...)
}

func (in *eventInput) close() {
	if in.file != nil {
		in.file.Close()
	}
}

// readAndWarn counts all events like the read method. It also warns if an exporter that was upgraded
// from an older release would count chats differently, because it keeps the old settings for
// messenger channels such as Telegram.
func (in *eventInput) readAndWarn(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	end, err = in.read(ctx, set)
	if err == nil {
		in.warnAboutLegacySettings(set)
	}
	return end, err
}

func (in *eventInput) warnAboutLegacySettings(set *collectors.Set) {
	if lines := in.cfg.LegacyConfig(set); lines != "" && (in.file == nil || in.file.Log == nil) {
		in.log.Warn(config.LegacyHint+", or set --storage.path to that exporter's data directory", "configuration", lines)
	}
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

// storedRange returns the time range of the events that the collector set has counted. It uses the
// times at which the first and the last event were stored in the stream. If only parts of the
// stream were read, it returns the range of the whole stream.
func (in *eventInput) storedRange(set *collectors.Set, zone *time.Location) (span timetext.TimeRange) {
	for _, f := range set.Families() {
		if f.Def() == collectors.Events {
			span = timetext.TimeRange{From: time.Unix(0, f.Start(0)).In(zone), To: time.Unix(0, cmp.Or(in.fileEnd, set.Clock())).In(zone)}
		}
	}
	if n := len(in.ranges); n > 0 && in.file == nil {
		span.From = in.largeStream.From.In(zone)
		if !in.ranges[n-1].To.IsZero() {
			span.To = in.largeStream.To.In(zone)
		}
	}
	return span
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

// read applies all events like readEvents, and then closes the last chats of a file.
func (in *eventInput) read(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	end, err = in.readEvents(ctx, set)
	if err == nil {
		in.closeLastChats(set)
	}
	return end, err
}

// closeLastChats closes the chats of a file that have timed out since its last event. A stream needs
// no such step, because it contains ticks.
func (in *eventInput) closeLastChats(set *collectors.Set) {
	if in.file != nil {
		count.NewTimeouts(in.cfg.KPIs, set).CloseUntil(time.Now())
	}
}

// readEvents applies all events of the file or the stream to the collector set, and warns if any
// were rejected. It fails if all events were rejected, or if a file has no event with a time. It
// returns the time up to which the stream was read, or the zero time for a file.
func (in *eventInput) readEvents(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	in.warnings = nil
	if in.file != nil {
		err = in.readFile(ctx, set)
	} else {
		end, err = in.readStream(ctx, set)
	}
	if rejected := sumCounter(set, collectors.EventsRejected); err == nil && rejected > 0 {
		const text = "rejected events are missing from the results"
		in.log.Warn(text+"; to see why they were rejected, run this command", "command", in.checkAllCommand(), "events", rejected)
		in.warnings = append(in.warnings, fmt.Sprintf("%s (%s); %s", text, cli.Plural(int(rejected), "event"), in.rejectionHint()))
	}
	return end, err
}

func (in *eventInput) readFile(ctx context.Context, set *collectors.Set) error {
	read, err := in.file.Apply(ctx, count.NewTimeouts(in.cfg.KPIs, set), count.TimeOrder)
	in.fileEnd = set.Clock()
	for _, text := range read.Warnings {
		in.log.Warn("event file has problems with times or order", "details", text)
	}
	in.warnings = read.Warnings
	if err == nil {
		err = checkHasEvents(in.file, read, set)
	}
	if err == nil && set.Clock() == 0 {
		err = fmt.Errorf(`no event in %s has a time; set the "time" attribute on every event`, inputfile.DisplayName(in.file.Name))
	}
	return err
}

// ErrNoValidEvents indicates that all events that were read from the stream were rejected.
var ErrNoValidEvents = errors.New("no valid events")

func (in *eventInput) readStream(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	o := in.streamOptions
	o.Ranges = in.ranges
	var done, all atomic.Uint64
	if o.Progress == nil {
		defer cli.ShowProgress(in.std.Err, in.log.Logger, "processing events", func() (uint64, uint64) { return done.Load(), all.Load() })()
		o.Progress = func(n, total uint64) {
			done.Store(n)
			all.Store(total)
		}
	}
	source, disconnect, err := in.connect(ctx)
	if err != nil {
		return end, err
	}
	defer disconnect()
	read, err := count.Stream(ctx, in.cfg, set, source, in.log.Logger, o)
	in.expired = read.Expired
	in.streamSize = max(all.Load(), in.largeStream.Messages)
	if err == nil && allRejected(set) {
		err = fmt.Errorf("stream %s has %w; %s", in.source.Stream, ErrNoValidEvents, in.rejectionHint())
	}
	return read.Opened, err
}

// connect returns the stream and a function that closes the connection to it.
func (in *eventInput) connect(ctx context.Context) (source *jetstream.Source, disconnect func(), err error) {
	in.source.Failed = &jetstream.LastError{}
	in.source.Logger = in.log.Logger
	in.nats.Observer.Failed = in.source.Failed.Set
	nc, err := jetstream.Connect(ctx, in.nats)
	if err != nil {
		return nil, nil, err
	}
	if source, err = jetstream.NewSource(nc, in.source); err != nil {
		nc.Close()
		return nil, nil, err
	}
	return source, nc.Close, nil
}

// openLargeStream returns the stream if it has more than the given number of messages, and records its
// extent in in.largeStream. It returns nil for a smaller stream and for a file. It also returns nil if
// the stream is unavailable, which the read that follows will retry and report.
func (in *eventInput) openLargeStream(ctx context.Context, messages uint64) (source *jetstream.Source, disconnect func()) {
	if in.file != nil {
		return nil, nil
	}
	source, disconnect, err := in.connect(ctx)
	if err != nil {
		return nil, nil
	}
	in.largeStream, err = source.Extent(ctx)
	if err != nil || in.largeStream.Messages <= messages {
		disconnect()
		return nil, nil
	}
	return source, disconnect
}
