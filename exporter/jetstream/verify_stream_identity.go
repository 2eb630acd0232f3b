package jetstream

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// quorumSilence is how long a replica may be inactive before it no longer counts toward the
// leader's quorum. Healthy replicas are active at least once per second.
const quorumSilence = 5 * time.Second

// verifiedStream describes a stream that has been confirmed to be the stream that the exporter was
// reading before.
type verifiedStream struct {
	*jetstream.StreamInfo
	filter         []string         // the subjects to read
	filterChange   *stream.Mismatch // set if the configured filter selects other messages than the position's filter
	consumerFilter []string         // filter to set on the consumer; empty to read the whole stream
	gone           bool             // whether the last applied message has been deleted from the stream
}

// chooseFilter selects the filter for reading after a position. With a mapping, the position's filter stays in effect, so that the
// messages that a scrape has included can be replayed before a new filter applies.
func (s *Source) chooseFilter(info *jetstream.StreamInfo, at stream.Position) *verifiedStream {
	v := &verifiedStream{StreamInfo: info, filter: s.wantedFilter(&info.Config)}
	if was := canonical(at.Subjects); !at.Created.IsZero() && !sameFilter(was, v.filter, &info.Config) {
		v.filterChange = &stream.Mismatch{Field: "subjects", Want: subjectList(was), Have: subjectList(v.filter)}
		if s.opts.MappingIsConfigured {
			v.filter = was
		}
	}
	v.consumerFilter = consumerFilter(s.ownSubjects(v.filter, &info.Config), &info.Config)
	return v
}

// verify checks that reading can resume at the given position. It returns a *stream.Mismatch if the
// stream was recreated or ends before the position, or if the last applied message has changed.
// Without a mapping, a changed subject filter is a mismatch too.
func (s *Source) verify(ctx context.Context, at stream.Position) (*verifiedStream, error) {
	info, err := s.settledInfo(ctx, at)
	if err != nil {
		return nil, err
	}
	if s.opts.isListed {
		if err := checkListed(&info.Config); err != nil {
			return nil, err
		}
	}
	if s.opts.MappingIsConfigured {
		if err := checkForeignRetention(&info.Config); err != nil {
			return nil, err
		}
	}
	v := s.chooseFilter(info, at)
	if at.Created.IsZero() {
		return v, nil
	}
	if v.filterChange != nil && !s.opts.MappingIsConfigured {
		v.filterChange.MatchesNothing = matchesNothing(v.filter, possibleSubjects(&info.Config, s.originConfig))
		return nil, v.filterChange
	}
	switch {
	case at.Seq == 0:
	case at.Seq < info.State.FirstSeq:
		v.gone = true
	case at.Time == 0 && (s.opts.isListed || at.Cursor != nil): // a list can start after a message that it has not read
	default:
		v.gone, err = s.verifyAnchor(ctx, at)
	}
	return v, err
}

// settledInfo fetches the stream information. It returns a *stream.Mismatch if the stream was
// recreated or ends before the position.
//
// After a leader change, the new leader may briefly lack messages that the old leader delivered. If
// a replicated stream ends too early, settledInfo therefore retries for the duration
// s.timing.settle before it reports the mismatch.
func (s *Source) settledInfo(ctx context.Context, at stream.Position) (*jetstream.StreamInfo, error) {
	deadline := time.Now().Add(s.timing.settle)
	for {
		info, err := s.info(ctx)
		switch {
		case err != nil:
			return nil, err
		case at.Created.IsZero():
			return info, nil
		case at.IsMerged():
			return nil, leaveList(at, s.opts.Stream)
		case !info.Created.Equal(at.Created):
			return nil, mismatchCreated(at.Created, info.Created)
		case info.State.LastSeq >= at.Seq:
			return info, nil
		case info.Config.Replicas < 2 || time.Now().After(deadline):
			return nil, &stream.Mismatch{
				Field: "last_sequence", Want: fmt.Sprintf("%d or more", at.Seq), Have: fmt.Sprint(info.State.LastSeq),
			}
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(s.timing.poll()):
		}
	}
}

// ErrNoLeader indicates that the stream has no leader with a quorum, so its state cannot be
// trusted.
var ErrNoLeader = errors.New("stream has no leader")

// hasQuorum reports whether the response came from a leader that is in contact with a majority of
// the replicas. A partitioned server considers itself the leader for a while and answers with stale
// data.
func hasQuorum(c *jetstream.ClusterInfo) bool {
	if c == nil { // not clustered
		return true
	}
	active := 1
	for _, r := range c.Replicas {
		if !r.Offline && r.Active < quorumSilence {
			active++
		}
	}
	return c.Leader != "" && active > (len(c.Replicas)+1)/2
}

// info fetches the stream information and retries once after a timeout. During a leader change, the
// first request may have gone to a server that is down.
func (s *Source) info(ctx context.Context) (*jetstream.StreamInfo, error) {
	info, err := s.infoWithin(ctx, s.timing.request/4)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		info, err = s.infoWithin(ctx, s.timing.request)
	}
	return info, err
}

func (s *Source) infoWithin(ctx context.Context, timeout time.Duration) (*jetstream.StreamInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	sent := time.Now()
	handle, err := s.js.Stream(ctx, s.opts.Stream)
	switch {
	case errors.Is(err, jetstream.ErrStreamNotFound):
		return nil, fmt.Errorf("%w: %s%s", stream.ErrNoStream, s.opts.Stream, s.opts.API.location())
	case errors.Is(err, nats.ErrNoResponders):
		return nil, fmt.Errorf("JetStream is not responding%s; check that JetStream is enabled (nats-server -js), and that "+
			"--nats.jetstream-domain and --nats.jetstream-prefix are correct: %w", s.opts.API.location(), err)
	case err != nil:
		return nil, fmt.Errorf("failed to get information about stream %s%s: %w", s.opts.Stream, s.opts.API.location(), err)
	}
	info := handle.CachedInfo()
	if !hasQuorum(info.Cluster) {
		return nil, fmt.Errorf("%w: %s", ErrNoLeader, s.opts.Stream)
	}
	s.latest.Store(newLeaderInfo(info, sent, time.Now()))
	return info, nil
}

// verifyAnchor checks that the last applied message, called the anchor, is unchanged in the stream.
// A stream restored from an older backup keeps its creation time and soon reaches the same sequence
// number, so only the message itself reveals the restore. The boolean result is true if the message
// has been deleted and so cannot be compared.
func (s *Source) verifyAnchor(ctx context.Context, at stream.Position) (gone bool, err error) {
	have, err := s.getFromLeader(ctx, fmt.Appendf(nil, `{"seq":%d}`, at.Seq))
	switch {
	case errors.Is(err, jetstream.ErrMsgNotFound):
		return true, nil
	case err != nil:
		return false, fmt.Errorf("failed to verify message %d of stream %s against the checkpoint: %w", at.Seq, s.opts.Stream, err)
	case !at.Is(have):
		return false, &stream.Mismatch{Field: "anchor", Want: identity(at.Applied), Have: identity(stream.NewApplied(have, 0))}
	}
	return false, nil
}

func mismatchCreated(want, have time.Time) *stream.Mismatch {
	return &stream.Mismatch{
		Field: "created", Want: want.UTC().Format(time.RFC3339Nano), Have: have.UTC().Format(time.RFC3339Nano),
	}
}

func identity(a stream.Applied) string {
	return fmt.Sprintf("message %d stored at %s with hash %016x", a.Seq, time.Unix(0, a.Time).UTC().Format(time.RFC3339Nano), a.Hash)
}

func subjectList(subjects []string) string {
	if len(subjects) == 0 {
		return "the whole stream"
	}
	return strings.Join(subjects, " ")
}
