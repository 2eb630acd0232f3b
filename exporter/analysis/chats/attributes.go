package chats

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// addAttributes records the user and the dimension values of an event.
func (r *Reader) addAttributes(c *Record, f *session.Fact) {
	c.User = cmp.Or(r.userOf(f), c.User)
	r.addSegment(c, f)
	showsHandover := f.Handover != 0 || f.Kind == event.MessageOperator
	if c.BeforeHandover == 0 && showsHandover {
		c.BeforeHandover = len(c.Values)
	}
	add := func(v DimensionValue) uint32 {
		id := r.Intern(v)
		c.Values = appendDistinct(c.Values, id)
		return id
	}
	add(DimensionValue{Language, f.Language, ""})
	add(DimensionValue{Version, f.Version, ""})
	for _, v := range [...]DimensionValue{{Device, f.Device, ""}, {Browser, f.Browser, ""}} {
		if v.Name != "unknown" { // "unknown" only means that the user did not use a browser
			add(v)
		}
	}
	topic := add(DimensionValue{Topic, f.Topic, ""})
	agent := add(DimensionValue{Agent, f.Agent.Label(), ""})
	var used [3]uint32
	for i, v := range usedValues(f) {
		used[i] = add(v)
	}
	if r.Turns {
		c.addToTurn(f.Kind, topic, agent, used)
	}
}

// userOf returns a hash of the user that an event has named or inherited. It returns 0 if there is none.
func (r *Reader) userOf(f *session.Fact) uint64 {
	switch {
	case f.Mapped:
		return f.UserKey[0]
	case f.User != "":
		return maphash.Comparable(r.seed, [3]string{f.Bot, f.Channel, f.User})
	}
	return 0
}

func (c *Record) addToTurn(kind event.Kind, topic, agent uint32, used [3]uint32) {
	if c.Turn == nil {
		c.Turn = &Turn{}
	}
	if kind == event.MessageUser && c.Turn.answered {
		c.Turn = &Turn{Topic: c.Turn.Topic, Agent: c.Turn.Agent}
	}
	turn := c.Turn
	turn.answered = turn.answered || kind == event.MessageBot || kind == event.MessageOperator
	turn.Topic = cmp.Or(topic, turn.Topic)
	turn.Agent = cmp.Or(agent, turn.Agent)
	for _, id := range used {
		turn.Values = appendDistinct(turn.Values, id)
	}
}

func appendDistinct(ids []uint32, id uint32) []uint32 {
	if id == 0 || slices.Contains(ids, id) {
		return ids
	}
	return append(ids, id)
}

func (r *Reader) addSegment(c *Record, f *session.Fact) {
	if c.Segment == 0 && c.isOpen() {
		c.Segment = r.Intern(DimensionValue{Segment, f.ChatSegment, ""})
	}
	c.SegmentOfEvents = cmp.Or(c.Segment, c.SegmentOfEvents)
	if c.SegmentOfEvents == 0 {
		c.SegmentOfEvents = r.Intern(DimensionValue{Segment, metric.Truncate(f.Segment), ""})
	}
}

// Selects reports whether the segment with the given ID passes the Segment filter.
func (r *Reader) Selects(segment uint32) bool {
	return r.Segment == "" || r.Values[segment].Name == r.Segment
}

// Names returns the sorted names of the values of a dimension that occur in the selected bots and channels.
func (r *Reader) Names(d Dimension) (names []string) {
	for _, v := range r.Values[1:] {
		if v.Dimension == d {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)
	return names
}

// First returns the name of a record's first value of a dimension, or "" if it has none.
func (r *Reader) First(c *Record, d Dimension) string {
	for _, id := range c.Values {
		if r.Values[id].Dimension == d {
			return r.Values[id].Name
		}
	}
	return ""
}

// Intern returns the ID of a dimension value, and assigns a new ID if necessary. It returns 0 if the value has no name.
func (r *Reader) Intern(v DimensionValue) uint32 {
	if v.Name == "" {
		return 0
	}
	id, known := r.ids[v]
	if !known {
		id = uint32(len(r.Values))
		v.Name = strings.Clone(v.Name)
		v.Error = strings.Clone(v.Error)
		r.Values = append(r.Values, v)
		r.ids[v] = id
	}
	return id
}

// Name returns a shared copy of a string, because the strings of an event are reused.
func (r *Reader) Name(s string) string {
	shared, ok := r.names[s]
	if !ok {
		shared = strings.Clone(s)
		r.names[shared] = shared
	}
	return shared
}
