package analysis

import (
	"context"
	"errors"
	"log/slog"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/inputfile"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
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

// eventInput describes a file or a stream, and the settings with which its events are counted. Reading does not change it.
type eventInput struct {
	std    cli.Stdio
	cfg    config.Config
	log    cli.Logger
	nats   jetstream.Config
	source jetstream.Options
	file   *inputfile.File // if nil, the stream is read
	budget uint64          // size of the largest stream that the why and verdict commands read whole
	// check is the command line that validates the same input. It is empty if the exporter itself reads the stream.
	check string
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

func (in *eventInput) isChatLog() bool { return in.file != nil && in.file.Log != nil }

// withoutLog returns a copy of the input that logs nothing.
func (in *eventInput) withoutLog() *eventInput {
	quiet := *in
	quiet.log.Logger = slog.New(slog.DiscardHandler)
	return &quiet
}

// warnAboutLegacySettings warns if an exporter that was upgraded from an older release would count chats differently, because it
// keeps the old settings for messenger channels such as Telegram.
func (in *eventInput) warnAboutLegacySettings(set *collectors.Set) {
	if lines := in.cfg.LegacyConfig(set); lines != "" && !in.isChatLog() {
		in.log.Warn(config.LegacyHint+", or set --storage.path to that exporter's data directory", "configuration", lines)
	}
}

// connect returns the stream and a function that closes the connection to it.
func (in *eventInput) connect(ctx context.Context) (source *jetstream.Source, disconnect func(), err error) {
	options := in.source
	options.Failed = &jetstream.LastError{}
	options.Logger = in.log.Logger
	connection := in.nats
	connection.Observer.Failed = options.Failed.Set
	nc, err := jetstream.Connect(ctx, connection)
	if err != nil {
		return nil, nil, err
	}
	source, err = jetstream.NewSource(nc, options)
	if err != nil {
		nc.Close()
		return nil, nil, err
	}
	return source, nc.Close, nil
}

// openLargeStream returns the stream if it has more than the given number of messages. The source is nil for a smaller
// stream and for a file. It is also nil if the stream is unavailable, which the read that follows will retry and report.
func (in *eventInput) openLargeStream(ctx context.Context, messages uint64) (_ *jetstream.Source, _ stream.Extent, disconnect func()) {
	if in.file != nil {
		return nil, stream.Extent{}, nil
	}
	source, disconnect, err := in.connect(ctx)
	if err != nil {
		return nil, stream.Extent{}, nil
	}
	extent, err := source.Extent(ctx)
	if err != nil || extent.Messages <= messages {
		disconnect()
		return nil, extent, nil
	}
	return source, extent, disconnect
}
