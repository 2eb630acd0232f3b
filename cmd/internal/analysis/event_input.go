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
	p := eventInput{std: std, log: f.logs.NewLogger(std.Err), budget: defaultBudget}
	var errs [4]error
	p.cfg, errs[0] = f.settings.Config(p.log.WarnConfig)
	f.settings.WarnIfTZIgnored(p.cfg, p.log.WarnConfig)
	p.source, errs[1] = f.broker.SourceOptions()
	p.cfg.Partition, _, errs[2] = f.partition.Apply(&p.source)
	p.file, errs[3] = inputfile.New(f.AnalysisFlags, p.cfg, std, p.log.Logger)
	p.nats = f.broker.ConnectionConfig(name, nil) // No logger is needed, because count.Stream reports connection problems.
	p.check = f.checkCommand(&p)
	return p, errors.Join(errs[:]...)
}

func (p *eventInput) close() {
	if p.file != nil {
		p.file.Close()
	}
}

// readAndWarn counts all events like the read method. It also warns if an exporter that was upgraded
// from an older release would count chats differently, because it keeps the old settings for
// messenger channels such as Telegram.
func (p *eventInput) readAndWarn(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	end, err = p.read(ctx, set)
	if err == nil {
		p.warnAboutLegacySettings(set)
	}
	return end, err
}

func (p *eventInput) warnAboutLegacySettings(set *collectors.Set) {
	if lines := p.cfg.LegacyConfig(set); lines != "" && (p.file == nil || p.file.Log == nil) {
		p.log.Warn(config.LegacyHint+", or set --storage.path to that exporter's data directory", "configuration", lines)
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
func (p *eventInput) storedRange(set *collectors.Set, zone *time.Location) (span timetext.TimeRange) {
	for _, f := range set.Families() {
		if f.Def() == collectors.Events {
			span = timetext.TimeRange{From: time.Unix(0, f.Start(0)).In(zone), To: time.Unix(0, cmp.Or(p.fileEnd, set.Clock())).In(zone)}
		}
	}
	if n := len(p.ranges); n > 0 && p.file == nil {
		span.From = p.largeStream.From.In(zone)
		if !p.ranges[n-1].To.IsZero() {
			span.To = p.largeStream.To.In(zone)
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
func (p *eventInput) read(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	end, err = p.readEvents(ctx, set)
	if err == nil {
		p.closeLastChats(set)
	}
	return end, err
}

// closeLastChats closes the chats of a file that have timed out since its last event. A stream needs
// no such step, because it contains ticks.
func (p *eventInput) closeLastChats(set *collectors.Set) {
	if p.file != nil {
		count.NewTimeouts(p.cfg.KPIs, set).CloseUntil(time.Now())
	}
}

// readEvents applies all events of the file or the stream to the collector set, and warns if any
// were rejected. It fails if all events were rejected, or if a file has no event with a time. It
// returns the time up to which the stream was read, or the zero time for a file.
func (p *eventInput) readEvents(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	p.warnings = nil
	if p.file != nil {
		err = p.readFile(ctx, set)
	} else {
		end, err = p.readStream(ctx, set)
	}
	if rejected := sumCounter(set, collectors.EventsRejected); err == nil && rejected > 0 {
		const text = "rejected events are missing from the results"
		p.log.Warn(text+"; to see why they were rejected, run this command", "command", p.checkAllCommand(), "events", rejected)
		p.warnings = append(p.warnings, fmt.Sprintf("%s (%s); %s", text, cli.Plural(int(rejected), "event"), p.rejectionHint()))
	}
	return end, err
}

func (p *eventInput) readFile(ctx context.Context, set *collectors.Set) error {
	read, err := p.file.Apply(ctx, count.NewTimeouts(p.cfg.KPIs, set), count.TimeOrder)
	p.fileEnd = set.Clock()
	for _, text := range read.Warnings {
		p.log.Warn("event file has problems with times or order", "details", text)
	}
	p.warnings = read.Warnings
	if err == nil {
		err = checkHasEvents(p.file, read, set)
	}
	if err == nil && set.Clock() == 0 {
		err = fmt.Errorf(`no event in %s has a time; set the "time" attribute on every event`, inputfile.DisplayName(p.file.Name))
	}
	return err
}

// ErrNoValidEvents indicates that all events that were read from the stream were rejected.
var ErrNoValidEvents = errors.New("no valid events")

func (p *eventInput) readStream(ctx context.Context, set *collectors.Set) (end time.Time, err error) {
	o := p.streamOptions
	o.Ranges = p.ranges
	var done, all atomic.Uint64
	if o.Progress == nil {
		defer cli.ShowProgress(p.std.Err, p.log.Logger, "processing events", func() (uint64, uint64) { return done.Load(), all.Load() })()
		o.Progress = func(n, total uint64) {
			done.Store(n)
			all.Store(total)
		}
	}
	source, disconnect, err := p.connect(ctx)
	if err != nil {
		return end, err
	}
	defer disconnect()
	read, err := count.Stream(ctx, p.cfg, set, source, p.log.Logger, o)
	p.expired = read.Expired
	p.streamSize = max(all.Load(), p.largeStream.Messages)
	if err == nil && allRejected(set) {
		err = fmt.Errorf("stream %s has %w; %s", p.source.Stream, ErrNoValidEvents, p.rejectionHint())
	}
	return read.Opened, err
}

// connect returns the stream and a function that closes the connection to it.
func (p *eventInput) connect(ctx context.Context) (source *jetstream.Source, disconnect func(), err error) {
	p.source.Failed = &jetstream.LastError{}
	p.source.Logger = p.log.Logger
	p.nats.Observer.Failed = p.source.Failed.Set
	nc, err := jetstream.Connect(ctx, p.nats)
	if err != nil {
		return nil, nil, err
	}
	if source, err = jetstream.NewSource(nc, p.source); err != nil {
		nc.Close()
		return nil, nil, err
	}
	return source, nc.Close, nil
}

// openLargeStream returns the stream if it has more than the given number of messages, and records its
// extent in p.largeStream. It returns nil for a smaller stream and for a file. It also returns nil if
// the stream is unavailable, which the read that follows will retry and report.
func (p *eventInput) openLargeStream(ctx context.Context, messages uint64) (source *jetstream.Source, disconnect func()) {
	if p.file != nil {
		return nil, nil
	}
	source, disconnect, err := p.connect(ctx)
	if err != nil {
		return nil, nil
	}
	p.largeStream, err = source.Extent(ctx)
	if err != nil || p.largeStream.Messages <= messages {
		disconnect()
		return nil, nil
	}
	return source, disconnect
}
