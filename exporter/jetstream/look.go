package jetstream

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Report is what a look at the stream finds beside its messages.
type Report struct {
	Advice    []stream.Advice
	OriginLag uint64        // messages that the origin furthest ahead holds and the stream does not yet
	Clock     time.Duration // the clock of the stream's leader minus ours
	Timed     bool          // Clock is known
	Edits     []Edit        // of the configuration, since the last look
}

// Edit is a setting of the stream that was changed, as JSON.
type Edit struct{ Setting, Was, Is string }

// leaderInfo is the last answer of the stream's leader.
type leaderInfo struct {
	*jetstream.StreamInfo
	clock time.Duration
	timed bool
}

// newLeaderInfo compares the clocks: the server looked at its own somewhere between question and answer.
func newLeaderInfo(info *jetstream.StreamInfo, asked, answered time.Time) *leaderInfo {
	s := &leaderInfo{StreamInfo: info, timed: !info.TimeStamp.IsZero()}
	if s.timed {
		// Differences of wall clocks, since the server's has no monotonic reading.
		s.clock = info.TimeStamp.Sub(asked.Round(0).Add(answered.Sub(asked) / 2))
	}
	return s
}

// report looks at the stream, which may be edited at any time, and passes on what it finds.
func (s *Source) report(ctx context.Context, at stream.Position) error {
	if s.opts.Report == nil {
		return nil
	}
	r, err := s.look(ctx, at)
	if err != nil {
		return err
	}
	for _, e := range r.Edits {
		s.opts.Logger.Warn("stream was edited", "stream", s.opts.Stream, "setting", e.Setting, "was", e.Was, "is", e.Is)
	}
	s.opts.Report(r)
	return nil
}

// look reports on the stream as Open or Check saw it last. The error is ErrRetention, or says why the server could not be
// asked about a stream that was never seen.
func (s *Source) look(ctx context.Context, at stream.Position) (Report, error) {
	now := s.latest.Load()
	if now == nil {
		if err := connected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
			return Report{}, err
		}
		if _, err := s.info(ctx); err != nil {
			return Report{}, err
		}
		now = s.latest.Load()
	}
	advice, err := Advise(&now.Config, s.opts.MaxEvent)
	if err != nil {
		return Report{}, err
	}
	if most := s.nc.MaxPayload(); most > 0 && most < int64(s.opts.MaxEvent) {
		advice = append(advice, stream.Advice{Setting: "max_payload",
			Reason: fmt.Sprintf("the server refuses events of more than %d bytes, and events.max_bytes allows %d", most, s.opts.MaxEvent)})
	}
	r := Report{Advice: advice, Clock: now.clock, Timed: now.timed}
	s.lookAtOrigins(ctx, now, at, &r)
	all := held(&now.Config, s.originConfig)
	if none := missed(s.filter, all); len(none) > 0 {
		r.Advice = append(r.Advice, stream.Advice{Setting: stream.AdviceSubjects,
			Reason: fmt.Sprintf("the stream holds nothing under %s, only %s: nothing is counted from there; correct --nats.subjects, or "+
				"--nats.partition-prefix if there are partitions",
				strings.Join(none, " "), cmp.Or(strings.Join(all, " "), "what its origins do not send"))})
	}
	if before := s.config; before != nil {
		r.Edits = Edits(before, &now.Config)
	}
	s.config = &now.Config
	return r, nil
}

// Edits compares two configurations, setting by setting.
func Edits(was, is *jetstream.StreamConfig) (out []Edit) {
	a, b := settings(was), settings(is)
	for _, name := range slices.Sorted(maps.Keys(merged(a, b))) {
		if !bytes.Equal(a[name], b[name]) {
			out = append(out, Edit{name, string(a[name]), string(b[name])})
		}
	}
	return out
}

// settings are those of the operator: servers add metadata of their own, which an upgrade changes.
func settings(c *jetstream.StreamConfig) map[string]json.RawMessage {
	own := *c
	own.Metadata = maps.Clone(c.Metadata)
	maps.DeleteFunc(own.Metadata, func(key, _ string) bool { return strings.HasPrefix(key, "_nats.") })
	b, err := json.Marshal(own)
	if err != nil {
		panic("BUG: " + err.Error()) // it came as JSON
	}
	var m map[string]json.RawMessage
	if err := json.Unmarshal(b, &m); err != nil {
		panic("BUG: " + err.Error())
	}
	return m
}

func merged(a, b map[string]json.RawMessage) map[string]json.RawMessage {
	out := maps.Clone(a)
	maps.Copy(out, b)
	return out
}
