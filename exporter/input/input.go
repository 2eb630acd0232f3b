// Package input reads the historical events for the analysis commands, from a file or from the stream. Its
// subdirectories parse event files and chat logs, and apply the events to the collectors.
package input

import (
	"context"
	"log/slog"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input/inputfile"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// archiveAge is the silence after which a stream is taken for an archive, such as a restored backup, rather than for an outage.
const archiveAge = 28 * 24 * time.Hour

// Events describes a file or a stream, and the settings with which its events are counted. Reading does not change it.
type Events struct {
	Std    console.Stdio
	Config config.Config
	Log    *slog.Logger
	NATS   jetstream.Config
	Stream jetstream.Options
	File   *inputfile.File // if nil, the stream is read
	Budget uint64          // size of the largest stream that the why and verdict commands read whole

	CheckCommand  string   // the command line that validates the same input; empty if the exporter itself reads the stream
	MappingFlags  []string // the shell-quoted flags that give another command the same mapping
	CheckpointDir string   // holds the checkpoints of the exporter that counts the stream; may be empty
}

// Close releases the file, if there is one.
func (in *Events) Close() {
	if in.File != nil {
		in.File.Close()
	}
}

// IsChatLog reports whether the open file is a chat log.
func (in *Events) IsChatLog() bool { return in.File != nil && in.File.Log != nil }

// WithoutLog returns a copy of the input that logs nothing.
func (in *Events) WithoutLog() *Events {
	quiet := *in
	quiet.Log = slog.New(slog.DiscardHandler)
	return &quiet
}

// Connect returns the stream and a function that closes the connection to it.
func (in *Events) Connect(ctx context.Context) (source jetstream.Reader, disconnect func(), err error) {
	options := in.Stream
	options.Failed = &jetstream.LastError{}
	options.Logger = in.Log
	options.KindsOf = mapping.NewDecoder(in.Config.Mapping, in.Config.Events).KindsOf
	connection := in.NATS
	connection.Observer.Failed = options.Failed.Set
	nc, err := jetstream.Connect(ctx, connection)
	if err != nil {
		return nil, nil, err
	}
	source, err = jetstream.NewReader(ctx, nc, options)
	if err != nil {
		nc.Close()
		return nil, nil, err
	}
	return source, nc.Close, nil
}

// Extent describes the stream without reading its messages or logging anything.
func (in *Events) Extent(ctx context.Context) (stream.Extent, error) {
	source, disconnect, err := in.WithoutLog().Connect(ctx)
	if err != nil {
		return stream.Extent{}, err
	}
	defer disconnect()
	return source.Extent(ctx)
}

// OpenLargeStream returns the stream if it has more than the given number of messages. The source is nil for a smaller
// stream and for a file. It is also nil if the stream is unavailable, which the read that follows will retry and report.
func (in *Events) OpenLargeStream(ctx context.Context, messages uint64) (_ jetstream.Reader, _ stream.Extent, disconnect func()) {
	if in.File != nil {
		return nil, stream.Extent{}, nil
	}
	source, disconnect, err := in.Connect(ctx)
	if err != nil {
		return nil, stream.Extent{}, nil
	}
	extent, err := source.Extent(ctx)
	if extent.Messages > 0 && extent.Now.Sub(extent.To) > archiveAge {
		in.Log.Warn("stream has had no messages for over four weeks; the analysis ends at its last message", "last_message", extent.To.UTC())
		extent.Now = extent.To
	}
	if err != nil || extent.Messages <= messages {
		disconnect()
		return nil, extent, nil
	}
	return source, extent, disconnect
}

// DescribeChatLog returns the recognized layout of the open chat log, or nil if the input is not a chat log.
func (in *Events) DescribeChatLog() *report.ChatLog {
	if !in.IsChatLog() {
		return nil
	}
	s := &in.File.Log.Summary
	log := &report.ChatLog{
		NoUsers: !s.HasUsers, HasFallbacks: s.HasFallbacks, NoHandovers: !s.HasHandovers,
		AlwaysAnswered: s.AlwaysAnswered, RowsAreChats: s.RowsAreChats,
	}
	for _, c := range s.Columns {
		log.Columns = append(log.Columns, c.Meaning)
	}
	return log
}
