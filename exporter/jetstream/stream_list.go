package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Reader reads one stream, or a list of streams as if they were one.
type Reader interface {
	stream.Seeker
	Extent(ctx context.Context) (stream.Extent, error)
	MatchesNothing() bool
	seqBeforeLast(ctx context.Context, info stream.Info, n uint64) (uint64, error)
}

// NewReader returns a Reader for the stream or the list in o.Stream. It contacts the server only if o.Stream could be either.
func NewReader(ctx context.Context, nc *nats.Conn, o Options) (Reader, error) {
	s, err := NewSource(nc, o)
	if err != nil {
		return nil, err
	}
	return s.reader(ctx, o.Known)
}

// MayBeList reports whether o.Stream can be a list. An exporter's position, which may be zero, can show that it is a name with a comma.
func (o *Options) MayBeList(known stream.Position) bool {
	isKnownName := known.Stream == o.Stream && !known.IsMerged()
	return o.MappingIsInEffect() && strings.Contains(o.Stream, ",") && !isKnownName
}

func (s *Source) reader(ctx context.Context, known stream.Position) (Reader, error) {
	if !s.opts.MayBeList(known) {
		if err := s.refuseListWithoutMapping(ctx, known); err != nil {
			return nil, err
		}
		return s, nil
	}
	if known.IsIn(s.opts.Stream) {
		return newMerger(s)
	}
	var newSubjects []string
	if s.opts.Create != nil {
		newSubjects = s.opts.Create.Subjects
	}
	isList, err := s.IsList(ctx, newSubjects...)
	switch {
	case err != nil:
		return nil, err
	case isList:
		return newMerger(s)
	}
	return s, nil
}

func (s *Source) refuseListWithoutMapping(ctx context.Context, known stream.Position) error {
	if known.Stream == s.opts.Stream || s.opts.Create != nil {
		return nil
	}
	isList, err := s.IsList(ctx)
	if isList {
		return fmt.Errorf("cannot read --nats.stream=%s: %w", s.opts.Stream, stream.ErrListWithoutMapping)
	}
	return err
}

// IsList reports whether Options.Stream is a list, rather than a stream with a comma in its name. If that stream may still be created,
// pass its subjects. A list must then name a stream that already stores one of them, which rules out the creation.
func (s *Source) IsList(ctx context.Context, subjects ...string) (bool, error) {
	names := stream.SplitList(s.opts.Stream)
	if len(names) == 0 || !strings.Contains(s.opts.Stream, ",") {
		return false, nil
	}
	if whole, err := s.lookUp(ctx, s.opts.Stream); whole != nil || err != nil {
		return false, err
	}
	if len(subjects) == 0 {
		return true, nil
	}
	for _, name := range names {
		listed, err := s.lookUp(ctx, name)
		if err != nil {
			return false, err
		}
		if listed != nil && !matchesNothing(subjects, listed.Config.Subjects) {
			return true, nil
		}
	}
	return false, nil
}

// lookUp describes the named stream. It returns nil if the NATS user cannot see such a stream.
func (s *Source) lookUp(ctx context.Context, name string) (*jetstream.StreamInfo, error) {
	if err := waitConnected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	var handle jetstream.Stream
	err := s.opts.API.CheckPermission(ctx, s.nc, "STREAM.INFO."+name)
	if err == nil {
		handle, err = s.js.Stream(ctx, name)
	}
	switch {
	case err == nil:
		return handle.CachedInfo(), nil
	case errors.Is(err, jetstream.ErrStreamNotFound), errors.Is(err, nats.ErrPermissionViolation), errors.Is(err, nats.ErrNoResponders):
		return nil, nil
	}
	return nil, fmt.Errorf("failed to get information about stream %s%s: %w", name, s.opts.API.location(), err)
}

// isDeniedListQuery reports whether err is the expected answer to IsList for a NATS user who may read only the listed streams.
func isDeniedListQuery(err error) bool {
	_, name, isQuery := strings.Cut(err.Error(), ".STREAM.INFO.")
	return errors.Is(err, nats.ErrPermissionViolation) && isQuery && strings.Contains(name, ",")
}

// Follow returns the source for the engine. Unlike NewReader, it needs no connection yet. For a list, the source holds back new messages
// until their order is certain, so that a replay after a crash has the same result.
func (s *Source) Follow() stream.Source { return &follower{Source: s, single: s} }

// follower chooses between a stream and a list whenever it is opened, until the position shows which of them Options.Stream names.
type follower struct {
	stream.Source
	single *Source
}

// Open implements stream.Source.
func (f *follower) Open(ctx context.Context, at stream.Position) (stream.Info, error) {
	chosen, err := f.single.reader(ctx, at)
	if err != nil {
		return stream.Info{}, err
	}
	m, isList := chosen.(*merger)
	if _, wasList := f.Source.(*merger); isList != wasList {
		_ = f.Close() // The consumers expire if this fails.
		f.Source = chosen
	}
	if isList {
		m.margin = m.timing.margin
	}
	info, err := f.Source.Open(ctx, at)
	var change *stream.Mismatch
	if errors.As(err, &change) && change.Field == stream.FieldStreams {
		change.Previous = f.single.sourceAt(at)
	}
	return info, err
}

// sourceAt returns a source that only reads the stream or the list of a position. It returns nil if the position names no stream.
func (s *Source) sourceAt(at stream.Position) stream.Source {
	o := Options{
		API: s.opts.API, Stream: at.Stream, Subjects: at.Subjects, MappingIsConfigured: true, Logger: s.opts.Logger, Failed: s.opts.Failed,
	}
	previous, err := NewSource(s.nc, o)
	if err != nil {
		return nil
	}
	previous.timing = s.timing
	return previous.Follow()
}

var errNotListable = errors.New("a list in --nats.stream cannot include")

// checkListed returns an error unless the stream can be merged with others. A copy would duplicate the messages of its origin, and
// receives them too late for their stored times.
func checkListed(c *jetstream.StreamConfig) error {
	const recipe = `"Combine several streams" in deploy/nats/README.md`
	switch {
	case c.Mirror != nil:
		return fmt.Errorf("%w a mirror; list its origin %s instead, or follow %s", errNotListable, c.Mirror.Name, recipe)
	case len(c.Sources) > 0:
		return fmt.Errorf("%w a stream with sources; list its origins instead, or add the other streams to its sources and read only "+
			"this stream", errNotListable)
	case c.Retention == jetstream.InterestPolicy:
		return fmt.Errorf("%w a stream with interest retention; follow %s instead", errNotListable, recipe)
	case c.Retention == jetstream.WorkQueuePolicy:
		return fmt.Errorf("%w a work queue; use the bridge in %s instead", errNotListable, stream.BridgeGuide)
	}
	return nil
}

// ownSubjects removes the other streams' subjects from the filter for one stream of a list, because the NATS user may be allowed to
// read only certain subjects of the stream.
func (s *Source) ownSubjects(filter []string, c *jetstream.StreamConfig) []string {
	if !s.opts.isListed || matchesNothing(filter, StoredSubjects(c)) {
		return filter
	}
	others := unmatchedFilters(filter, StoredSubjects(c))
	return slices.DeleteFunc(slices.Clone(filter), func(subject string) bool { return slices.Contains(others, subject) })
}
