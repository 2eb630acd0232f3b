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

const quorumSilence = 5 * time.Second // replicas speak at least once a second

// verified is a stream that is the one of the position.
type verified struct {
	*jetstream.StreamInfo
	inForce []string // filter that the consumer needs; empty to read the whole stream
	gone    bool     // the message of the position
}

// verify compares the stream with the position, and returns an *stream.Mismatch when it is another one.
func (s *Source) verify(ctx context.Context, at stream.Position) (*verified, error) {
	info, err := s.settled(ctx, at)
	if err != nil {
		return nil, err
	}
	v := &verified{StreamInfo: info, inForce: inForce(s.filter, &info.Config)}
	if at.Created.IsZero() {
		return v, nil
	}
	if was := canonical(at.Subjects); !sameFilter(was, s.filter, &info.Config) {
		return nil, &stream.Mismatch{Field: "subjects", Want: subjectList(was), Have: subjectList(s.filter)}
	}
	switch {
	case at.Seq == 0:
	case at.Seq < info.State.FirstSeq:
		v.gone = true
	default:
		v.gone, err = s.compare(ctx, info, at)
	}
	return v, err
}

// settled describes the stream, if it was created when the position says and did not lose messages at its end that were
// applied. After a change of leader the new one may for a moment lack what the old one had delivered: with
// replicas, only a last sequence that stays below ours means that the stream lost its tail.
func (s *Source) settled(ctx context.Context, at stream.Position) (*jetstream.StreamInfo, error) {
	deadline := time.Now().Add(s.timing.settle)
	for {
		info, err := s.info(ctx)
		switch {
		case err != nil:
			return nil, err
		case at.Created.IsZero():
			return info, nil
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

// ErrNoLeader says that no leader with a quorum vouches for what the stream holds.
var ErrNoLeader = errors.New("stream has no leader")

// quorum reports whether the answer comes from a leader that most replicas follow. A server that is cut off believes for a
// while that it still leads, and then answers for itself, though it knows nothing new.
func quorum(c *jetstream.ClusterInfo) bool {
	if c == nil { // a single server
		return true
	}
	near := 1
	for _, r := range c.Replicas {
		if !r.Offline && r.Active < quorumSilence {
			near++
		}
	}
	return c.Leader != "" && near > (len(c.Replicas)+1)/2
}

// info asks a second time when no answer comes: while the leader of a cluster changes, the first request may have gone to
// a server that is gone.
func (s *Source) info(ctx context.Context) (*jetstream.StreamInfo, error) {
	info, err := s.infoWithin(ctx, s.timing.request/4)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		info, err = s.infoWithin(ctx, s.timing.request)
	}
	return info, err
}

func (s *Source) infoWithin(ctx context.Context, limit time.Duration) (*jetstream.StreamInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	asked := time.Now()
	handle, err := s.js.Stream(ctx, s.opts.Stream)
	switch {
	case errors.Is(err, jetstream.ErrStreamNotFound):
		return nil, fmt.Errorf("%w: %s%s", stream.ErrNoStream, s.opts.Stream, s.opts.API.where())
	case errors.Is(err, nats.ErrNoResponders):
		return nil, fmt.Errorf("no JetStream answers%s: it is not enabled there, or domain or prefix are wrong: %w", s.opts.API.where(), err)
	case err != nil:
		return nil, fmt.Errorf("read information of stream %s%s: %w", s.opts.Stream, s.opts.API.where(), err)
	}
	info := handle.CachedInfo()
	if !quorum(info.Cluster) {
		return nil, fmt.Errorf("%w: %s", ErrNoLeader, s.opts.Stream)
	}
	s.latest.Store(newLeaderInfo(info, asked, time.Now()))
	return info, nil
}

// compare compares the message at the position with the one that the stream holds there now. A stream restored from an
// older copy keeps its creation time and soon reaches the sequence again: only the message gives it away. gone is true
// when the stream holds none there, which a delete inside the stream explains.
func (s *Source) compare(ctx context.Context, info *jetstream.StreamInfo, at stream.Position) (gone bool, err error) {
	// Only a direct get that agrees proves something: each replica and each mirror answers it, also one that lags behind or
	// holds an earlier stream. The leader speaks for the stream.
	if info.Config.AllowDirect && s.agrees(ctx, at) {
		return false, nil
	}
	have, err := s.ofLeader(ctx, fmt.Appendf(nil, `{"seq":%d}`, at.Seq))
	switch {
	case errors.Is(err, jetstream.ErrMsgNotFound):
		return true, nil
	case err != nil:
		return false, fmt.Errorf("read message %d of stream %s to recognize it: %w", at.Seq, s.opts.Stream, err)
	case !at.Is(have):
		return false, &stream.Mismatch{Field: "anchor", Want: identity(at.Applied), Have: identity(stream.NewApplied(have, 0))}
	}
	return false, nil
}

// agrees reports whether a direct get returns the message at the position.
func (s *Source) agrees(ctx context.Context, at stream.Position) bool {
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	m, err := s.nc.RequestWithContext(ctx, s.opts.API.subject("DIRECT.GET."+s.opts.Stream), fmt.Appendf(nil, `{"seq":%d}`, at.Seq))
	if err != nil {
		return false
	}
	times := m.Header["Nats-Time-Stamp"] // a message may bring its own, as republished ones do; the server's comes last
	if len(times) == 0 {
		return false
	}
	t, err := time.Parse(time.RFC3339Nano, times[len(times)-1])
	return err == nil && at.Is(&stream.Message{Time: t.UnixNano(), Data: m.Data})
}

func mismatchCreated(want, have time.Time) *stream.Mismatch {
	return &stream.Mismatch{
		Field: "created", Want: want.UTC().Format(time.RFC3339Nano), Have: have.UTC().Format(time.RFC3339Nano),
	}
}

func identity(a stream.Applied) string {
	return fmt.Sprintf("message %d stored %s with hash %016x", a.Seq, time.Unix(0, a.Time).UTC().Format(time.RFC3339Nano), a.Hash)
}

func subjectList(subjects []string) string {
	if len(subjects) == 0 {
		return "the whole stream"
	}
	return strings.Join(subjects, " ")
}
