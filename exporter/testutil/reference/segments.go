package reference

import (
	"slices"
	"time"
)

// closedSegment is the remembered segment of a closed chat. model.closedSegments is ordered from
// oldest to newest.
type closedSegment struct {
	key     ChatKey
	segment string
	closed  time.Time // stream time
}

// countSegmentCost handles an event that does not otherwise affect chats. It counts the cost of an
// LLM call under the segment of the event, or else of the open chat.
//
// Decision: Such an event can set the segment of its open chat, unless the chat had timed out when
// the event happened.
func (f *model) countSegmentCost(ev timedEvent, p pair) {
	segment := ev.Segment
	if c := f.find(ChatKey{ev.Bot, ev.Channel, ev.Chat}); c != nil && !f.isTooLateFor(c, ev) {
		c.segment = firstOf(c.segment, ev.Segment)
		segment = firstOf(ev.Segment, c.segment)
	}
	if segment == "" || ev.kind != "llm.called" || ev.Cost == 0 {
		return
	}
	l := f.segmentLabels("bot_segment_cost_total", segment, p)
	l["currency"] = ev.Currency // the generators use fewer currencies than the limit allows
	f.series.add("bot_segment_cost_total", l, float64(ev.Cost)/1e9)
}

// countSegmentVote counts a first or changed CSAT rating under the segment of the event, or else of the last
// chat that started under the key. The previous score of a first rating is 0.
func (f *model) countSegmentVote(key ChatKey, ev timedEvent, p pair, previous, score int) {
	segment := ev.Segment
	for _, s := range f.closedSegments {
		if s.key == key {
			segment = firstOf(segment, s.segment)
		}
	}
	if c := f.find(key); c != nil {
		segment = firstOf(segment, c.segment)
	}
	if segment == "" {
		return
	}
	l := f.segmentLabels("bot_segment_csat_votes_total", segment, p)
	change := score - previous
	if previous == 0 {
		change = 0
		f.series.add("bot_segment_csat_votes_total", l, 1)
		f.series.add("bot_segment_csat_points_total", l, float64(score))
	}
	for direction, points := range map[string]int{"up": max(0, change), "down": max(0, -change)} {
		changed := p.labels(labels{"segment": l["segment"], "direction": direction})
		f.series.add("bot_segment_csat_changed_points_total", changed, float64(points))
	}
}

// countSegmentChat counts a closed chat under its segment, and remembers the segment for late CSAT ratings.
//
// Decision: The segments have their own table, with the same window and size limit as the ratings.
func (f *model) countSegmentChat(c *chat, outcome string) {
	if c.segment == "" {
		return
	}
	l := f.segmentLabels("bot_segment_chats_total", c.segment, c.pair)
	l["outcome"] = outcome
	f.series.add("bot_segment_chats_total", l, 1)
	f.closedSegments = latest(append(f.closedSegments, closedSegment{c.key, c.segment, f.clock}), f.opt.FeedbackMax)
}

// forgetSegments forgets the segments of the closed chats that match.
func (f *model) forgetSegments(match func(closedSegment) bool) {
	f.closedSegments = slices.DeleteFunc(f.closedSegments, match)
}

func (f *model) segmentLabels(metric, segment string, p pair) labels {
	return p.labels(labels{"segment": f.limitPerPair(metric, p, "segment", segment, f.opt.MaxSegments)})
}

// segmentField returns the segment of the nth generated event, which is missing in most events. It
// uses no random numbers, so all other fields are the same as without segments.
func segmentField(n int) members {
	values := []string{`"free"`, `"pro"`, `" pro"`, "42", `""`, "null", "true", `{"id":1}`}
	if n%11 != 0 {
		return nil
	}
	return members{{"segment", values[n/11%len(values)]}}
}
