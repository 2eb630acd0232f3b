package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxClockSkew is the largest harmless difference between the streams' clocks. A human agent or a user needs longer to react.
const maxClockSkew = 2 * time.Second

// waitingReason omits the error, which is in the engine's status and varies between attempts.
const waitingReason = "it cannot be read, so all counting waits for it"

// report passes the problems of all streams to Options.Report. If err blames a stream, counting waits for it until refill succeeds.
func (m *merger) report(ctx context.Context, err error) {
	if m.opts.Report == nil || ctx.Err() != nil {
		return
	}
	var failure *streamError
	switch {
	case errors.Is(err, ErrNotConnected), errors.Is(err, nats.ErrNoResponders): // no single stream is to blame
		m.waitingFor = stream.Advice{}
	case !m.inputs[0].nc.IsConnected(): // An unreachable stream makes the client try another server, so keep the advice.
	case errors.As(err, &failure):
		m.waitingFor = stream.Advice{Stream: failure.name, Setting: self.AdviceWaiting, Reason: waitingReason}
	}
	var all Report
	if m.waitingFor.Stream != "" {
		all.Advice = append(all.Advice, m.waitingFor)
	}
	for _, in := range m.inputs {
		all.Advice = append(all.Advice, in.advice()...)
		if r := &in.inspection; r.HasClockOffset && r.ClockOffset.Abs() >= all.ClockOffset.Abs() {
			all.ClockOffset = r.ClockOffset
			all.HasClockOffset = true
		}
	}
	all.Advice = slices.Concat(all.Advice, m.adviseOnSubjects(), m.adviseOnClocks())
	m.opts.Report(all)
}

func (in *input) advice() []stream.Advice {
	list := slices.Clone(in.inspection.Advice)
	if time.Since(in.possibleLossAt) < stream.PossibleLossShownFor {
		list = append(list, stream.Advice{Setting: self.AdviceSubjectFilter, Reason: stream.PossibleLoss})
	}
	for i := range list {
		list[i].Stream = in.opts.Stream
	}
	return list
}

// storedSubjects returns the subjects of all streams. It returns false if a stream has not answered yet.
func (m *merger) storedSubjects() (subjects []string, ok bool) {
	for _, in := range m.inputs {
		if in.leader == nil {
			return nil, false
		}
		subjects = append(subjects, StoredSubjects(&in.leader.Config)...)
	}
	return subjects, true
}

// MatchesNothing implements Reader.
func (m *merger) MatchesNothing() bool {
	stored, ok := m.storedSubjects()
	return ok && matchesNothing(m.opts.Subjects, stored)
}

func (m *merger) adviseOnSubjects() []stream.Advice {
	stored, ok := m.storedSubjects()
	unmatched := unmatchedFilters(m.opts.Subjects, stored)
	if !ok || len(unmatched) == 0 {
		return nil
	}
	reason := fmt.Sprintf("no events can arrive on %s because the streams store only %s; correct --nats.subjects or --nats.stream",
		strings.Join(unmatched, " "), strings.Join(stored, " "))
	return []stream.Advice{{Setting: stream.AdviceSubjects, Reason: reason}}
}

// adviseOnClocks compares the clocks of the streams' leaders, and blames the clock that is farthest from the others and the local one.
func (m *merger) adviseOnClocks() []stream.Advice {
	timed := slices.DeleteFunc(slices.Clone(m.inputs), func(in *input) bool { return !in.inspection.HasClockOffset })
	if len(timed) == 0 {
		return nil
	}
	offset := func(in *input) time.Duration { return in.inspection.ClockOffset }
	slices.SortFunc(timed, func(a, b *input) int { return cmp.Compare(offset(a), offset(b)) })
	wrong := timed[0]
	other := timed[len(timed)-1]
	skew := offset(other) - offset(wrong)
	if skew <= maxClockSkew {
		return nil
	}
	typical := time.Duration(0)
	if len(timed) > 2 {
		typical = offset(timed[len(timed)/2])
	}
	direction := "behind"
	if offset(other)-typical > typical-offset(wrong) {
		wrong, other = other, wrong
		direction = "ahead of"
	}
	reason := fmt.Sprintf("its server's clock is %s %s the clock of stream %s, so events are counted in the wrong order and can be "+
		"ignored or rejected; synchronize the clocks", skew.Round(time.Second), direction, other.opts.Stream)
	return []stream.Advice{{Stream: wrong.opts.Stream, Setting: self.AdviceClock, Reason: reason}}
}
