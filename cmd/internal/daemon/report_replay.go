package daemon

import (
	"context"
	"errors"
	"fmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/throttle"
)

// maxReportMessages is the size of the largest stream that /report replays. A replay builds a second
// copy of the state for each user. If every event has a new user, that copy needs 220 MB, which fits
// next to the exporter's own copy in the Helm chart's default memory limit of 1 GiB.
const maxReportMessages = 2_000_000

// streamReader reads the stream a second time, next to the engine.
type streamReader struct {
	engine      *engine.Engine
	nats        jetstream.Config
	source      jetstream.Options
	maxMessages uint64 // for a report
}

func (d *daemon) newStreamReader(eng *engine.Engine) *streamReader {
	// Copy only what identifies the server, the stream and its mapping. The other callbacks belong to the engine's
	// connection and consumer, and a report must never create the stream.
	s := &streamReader{
		engine: eng, nats: d.nats, maxMessages: maxReportMessages,
		source: jetstream.Options{
			API: d.source.API, Stream: d.source.Stream, Subjects: d.source.Subjects,
			MappingIsConfigured: d.source.MappingIsConfigured, Kept: d.source.Kept,
		},
	}
	s.nats.Name = "bot-exporter /report"
	s.nats.Logger = nil
	s.nats.Observer = jetstream.Observer{}
	return s
}

// input returns the stream with the engine's current settings. Each read opens its own connection and consumer, and logs nothing.
func (s *streamReader) input() *input.Events {
	in := input.Events{Config: s.engine.ConfiguredSettings(), NATS: s.nats, Stream: s.source}
	in.Stream.Known = s.engine.Position()
	return in.WithoutLog()
}

func (s *streamReader) extent(ctx context.Context) (stream.Extent, error) {
	return s.input().Extent(ctx)
}

// events returns the stream as a source that leaves time and memory for the engine. It calls cancel if memory runs
// short. o.Progress must be set.
func (s *streamReader) events(cancel context.CancelCauseFunc, period report.Period, o count.StreamOptions) *report.Events {
	pending := func() uint64 { return s.engine.Status().Pending }
	o.Progress = throttle.Progress(pending, cancel, o.Progress)
	return s.input().ReportSource(period, o)
}

// replay calculates a report from all events in the stream.
func (s *streamReader) replay(ctx context.Context, o report.Options, progress func(done, all uint64)) (*report.Report, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	source := s.events(cancel, o.Period, count.StreamOptions{MaxMessages: s.maxMessages, Progress: progress})
	source.KnownSenders = func() collectors.Senders { return s.counted().Senders }
	r, err := report.Make(ctx, source, o)
	if errors.Is(err, input.ErrNoValidEvents) {
		return nil, fmt.Errorf("%w: %w", report.ErrNoData, err)
	}
	return r, err
}

// counted evaluates the engine's counters. It returns the zero value while KPIs are withheld.
func (s *streamReader) counted() (counted report.Counted) {
	s.engine.Read(func(set *collectors.Set) { counted = report.CountedIn(set.Families()) })
	return counted
}
