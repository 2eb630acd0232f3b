// Package inputflags has the flags that select what an analysis command reads: a file, the stream or Prometheus.
package inputflags

import (
	"errors"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Flags select the historical events to read and the settings to count them with.
type Flags struct {
	*cli.AnalysisFlags
	Settings  *cli.SettingFlags
	logs      *cli.LogFlags
	broker    *cli.NATSFlags
	partition *cli.PartitionFlags
	// WarnConfig logs a warning about a flag or a setting. NewEvents sets it.
	WarnConfig cli.WarnFunc
}

// Add adds the flags of a command that reads either a file or the stream. The argument
// level is the default log level.
func Add(cmd *kingpin.CmdClause, level string, c cli.AnalysisCommand) *Flags {
	return &Flags{
		AnalysisFlags: cli.AddAnalysisFlags(cmd, c), Settings: cli.AddStoredSettingFlags(cmd), logs: cli.AddLogFlags(cmd, level),
		broker: cli.AddNATSFlags(cmd), partition: cli.AddPartitionFlags(cmd),
	}
}

// defaultBudget is a number of messages that takes a few seconds to read and less than 300 MB to analyze.
const defaultBudget = 1_000_000

// NewEvents returns the input that the flags select. The name identifies the NATS connection. The
// caller must close the input.
func (f *Flags) NewEvents(std console.Stdio, name string) (*input.Events, error) {
	log := f.logs.NewLogger(std.Err)
	f.WarnConfig = log.WarnConfig
	in := &input.Events{Std: std, Log: log.Logger, Budget: defaultBudget}
	if path := f.Settings.StoragePath(); path != "" {
		in.CheckpointDir = cli.CheckpointDir(path)
	}
	var errs [4]error
	in.Config, errs[0] = f.Settings.Config(f.WarnConfig)
	f.broker.InheritStream(f.Settings)
	in.Stream, errs[1] = f.broker.SourceOptionsFor(in.Config)
	in.Config.Partition, _, errs[2] = f.partition.Apply(&in.Stream)
	in.File, errs[3] = NewFile(f.AnalysisFlags, f.Settings, in.Config, std, in.Log)
	in.NATS = f.broker.ConnectionConfig(name, nil) // No logger is needed, because count.Stream reports connection problems.
	in.CheckCommand = f.checkCommand(in)
	in.MappingFlags = f.Settings.SuggestedMapping(in.Config)
	return in, errors.Join(errs[:]...)
}

// NewFollowUp returns the builder for commands that read the input. The commands name credential
// files, but never contain a credential.
func (f *Flags) NewFollowUp(in *input.Events, read input.ReadResult) suggest.FollowUp {
	next := suggest.FollowUp{Program: cli.SuggestedProgram(), Flags: slices.Concat(f.SuggestedFlags(), f.Settings.SuggestedFlags(in.Config))}
	next.Segment = f.Segment
	next.Check = in.CheckAllCommand(read.StreamSize)
	if in.File == nil {
		source, _ := f.broker.SourceOptionsFor(in.Config) // NewEvents has reported the error
		next.Flags = append(next.Flags, cli.ConnectionFlags(cli.WithAbsolutePaths(in.NATS), source)...)
	}
	next.Flags = slices.Concat(next.Flags, f.partition.SuggestedFlags(), f.Settings.SuggestedStoragePath(in.Config))
	if span, err := ParseTimeRange("", "to", f.To, in.Config.KPIs.Session.Location); err == nil && f.To != "" {
		next.Flags = append([]string{suggest.TimeFlag("to", span.To)}, next.Flags...)
	}
	return next
}

// checkCommand returns the command line that validates the input with the same settings.
func (f *Flags) checkCommand(in *input.Events) string {
	words := slices.Concat([]string{cli.SuggestedProgram(), "check"}, f.SuggestedFlags(), f.Settings.SuggestedFlags(in.Config))
	if in.File == nil {
		// The check command has no --partition, so it gets the partition's own stream and subjects.
		words = append(words, "--nats")
		words = append(words, cli.ConnectionFlags(cli.WithAbsolutePaths(in.NATS), in.Stream)...)
	}
	return strings.Join(words, " ")
}
