package jetstream

import (
	"bytes"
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

// Report is the result of inspecting a stream's configuration and health.
type Report struct {
	Advice         []stream.Advice
	OriginLag      uint64        // largest lag behind an upstream stream, in messages; only for mirrors and streams with sources
	ClockOffset    time.Duration // how far the clock of the stream's leader is ahead of the local clock
	HasClockOffset bool          // whether ClockOffset is known
	Edits          []Edit        // configuration changes since the previous inspection
}

// Edit describes a changed stream setting. The old and new values are JSON.
type Edit struct{ Setting, Was, Is string }

// leaderInfo is stream information from the leader, along with the offset of the leader's clock.
type leaderInfo struct {
	*jetstream.StreamInfo
	clockOffset time.Duration
	hasClock    bool
}

// newLeaderInfo adds to the stream information an estimate of how far the server's clock is ahead
// of the local clock. It assumes that the server read its clock halfway between the request and the
// response.
func newLeaderInfo(info *jetstream.StreamInfo, sent, received time.Time) *leaderInfo {
	s := &leaderInfo{StreamInfo: info, hasClock: !info.TimeStamp.IsZero()}
	if s.hasClock {
		// Compare wall clocks, because the server's timestamp has no monotonic reading.
		s.clockOffset = info.TimeStamp.Sub(sent.Round(0).Add(received.Sub(sent) / 2))
	}
	return s
}

// report inspects the stream, whose configuration can change at any time, and passes the result to
// Options.Report.
func (s *Source) report(ctx context.Context, at stream.Position) error {
	if s.opts.Report == nil {
		return nil
	}
	r, err := s.inspect(ctx, at)
	if err != nil {
		return err
	}
	for _, e := range r.Edits {
		s.opts.Logger.Warn("stream configuration changed", "stream", s.opts.Stream, "setting", e.Setting, "was", e.Was, "is", e.Is)
	}
	s.opts.Report(r)
	return nil
}

// inspect looks for risky settings and configuration changes. It uses the stream information from
// the last Open or Check, and fetches the information only if there is none yet. It fails if that
// request fails, or with ErrRetention if the stream's retention policy is unsuitable.
func (s *Source) inspect(ctx context.Context, at stream.Position) (Report, error) {
	current := s.latest.Load()
	if current == nil {
		if err := waitConnected(ctx, s.nc, s.timing.request, s.opts.Failed); err != nil {
			return Report{}, err
		}
		if _, err := s.info(ctx); err != nil {
			return Report{}, err
		}
		current = s.latest.Load()
	}
	advice, err := s.advise(current)
	if err != nil {
		return Report{}, err
	}
	r := Report{Advice: advice, ClockOffset: current.clockOffset, HasClockOffset: current.hasClock}
	s.inspectOrigins(ctx, current, at, &r)
	r.Advice = append(r.Advice, s.adviseOnSubjects(&current.Config)...)
	if before := s.config; before != nil {
		r.Edits = Edits(before, &current.Config)
	}
	s.config = &current.Config
	return r, nil
}

// adviseOnSubjects returns a warning if the stream's subjects do not fit the configured subjects.
func (s *Source) adviseOnSubjects(c *jetstream.StreamConfig) []stream.Advice {
	all := possibleSubjects(c, s.originConfig)
	if s.opts.MappingIsInEffect() && !s.opts.isListed && c.Description == foreignDescription && slices.Equal(all, c.Subjects) {
		return s.adviseOnCreatedSubjects(c)
	}
	unmatched := unmatchedFilters(s.ownSubjects(s.wantedFilter(c), c), all)
	if len(unmatched) == 0 {
		return nil
	}
	stored := "no such subjects"
	if len(all) > 0 {
		stored = "only " + strings.Join(all, " ")
	}
	remedy := "correct --nats.subjects, or add the subjects with " + editCommand(c)
	if s.opts.isListed {
		remedy = "add this stream's subjects to --nats.subjects, or remove it from --nats.stream"
	}
	if !s.opts.MappingIsInEffect() {
		remedy = "correct --nats.subjects, or --nats.partition-prefix if you use partitions; " + stream.MappingAdvice
	}
	reason := fmt.Sprintf("no events can arrive on %s because the stream stores %s; %s", strings.Join(unmatched, " "), stored, remedy)
	return []stream.Advice{{Setting: stream.AdviceSubjects, Reason: reason}}
}

// advise returns warnings about the settings of the stream and the server.
func (s *Source) advise(info *leaderInfo) ([]stream.Advice, error) {
	if s.opts.MappingIsInEffect() {
		return adviseOnForeign(info.StreamInfo, time.Now().Add(info.clockOffset)), nil
	}
	advice, err := Advise(&info.Config, s.opts.MaxEventSize)
	if limit := s.nc.MaxPayload(); limit > 0 && limit < int64(s.opts.MaxEventSize) {
		advice = append(advice, stream.Advice{Setting: "max_payload",
			Reason: fmt.Sprintf("the NATS server rejects events larger than %d bytes, but events.max_bytes allows %d; "+
				"raise max_payload on the server", limit, s.opts.MaxEventSize)})
	}
	return advice, err
}

// Edits returns the settings that differ between two configurations, sorted by name.
func Edits(before, after *jetstream.StreamConfig) (out []Edit) {
	a := userSettings(before)
	b := userSettings(after)
	for _, name := range slices.Sorted(maps.Keys(merged(a, b))) {
		if !bytes.Equal(a[name], b[name]) {
			out = append(out, Edit{name, string(a[name]), string(b[name])})
		}
	}
	return out
}

// userSettings returns the settings by their JSON names. It omits the metadata that the server
// adds, because a server upgrade changes it.
func userSettings(c *jetstream.StreamConfig) map[string]json.RawMessage {
	own := *c
	own.Metadata = maps.Clone(c.Metadata)
	maps.DeleteFunc(own.Metadata, func(key, _ string) bool { return strings.HasPrefix(key, "_nats.") })
	b, err := json.Marshal(own)
	if err != nil {
		panic("BUG: " + err.Error()) // the configuration was decoded from JSON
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
