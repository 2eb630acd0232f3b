package history

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// messagesSeries is the name under which a Day has the numbers of stream messages, by stream and by group of subjects. No mapping,
// rule or setting changes them, so they show whether the stream still has the counted messages. Releases up to 0.12.0 do not record them.
const messagesSeries = "stream_messages"

// subjectGroups keeps the messages of a newly added subject from hiding the loss of another subject.
const subjectGroups = 16

// messageCounts holds the numbers of messages that a Day does not have yet.
type messageCounts []streamCounts

type streamCounts struct {
	name    string
	byGroup [subjectGroups]int64
}

// add counts a message, unless it is a tick or holds no event for another reason.
func (c *messageCounts) add(name string, m *stream.Message) {
	if m.Skip || len(m.Data) == 0 {
		return
	}
	if m.Cursor != nil {
		name = m.Cursor.Parts[m.Cursor.Origin].Stream
	}
	i := slices.IndexFunc(*c, func(s streamCounts) bool { return s.name == name })
	if i < 0 {
		i = len(*c)
		*c = append(*c, streamCounts{name: name})
	}
	(*c)[i].byGroup[xxhash.Sum64String(m.Subject)%subjectGroups]++
}

// moveTo adds the counts to a step of the day, and starts again from 0.
func (c *messageCounts) moveTo(day *Day, step Step) {
	for i := range *c {
		s := &(*c)[i]
		for group, n := range s.byGroup {
			if n > 0 {
				day.addChange(strings.Join([]string{messagesSeries, s.name, strconv.Itoa(group)}, labelSeparator), whole, step, n)
			}
		}
	}
	*c = (*c)[:0]
}

// The names under which a Day has the numbers of events that depend on the previous week, by bot and channel.
const (
	casesSeries   = "chats_in_cases"
	repeatsSeries = "repeated_ratings" // including changed ratings and reminders of surveys
)

// countDependent counts an event that a replay counts differently if it lacks the previous week.
func (r *metricReader) countDependent(f *session.Fact) {
	isRating := f.Kind == event.FeedbackGiven || f.Kind == event.CSATSubmitted || f.Kind == event.CSATOffered
	isFirst := f.FirstRating || f.FirstCSAT || f.FirstSurvey
	switch {
	case f.FoundCase:
		r.dependent[casesSeries+labelSeparator+pairKey(r.set.PairLabels(f.Pair))]++
	case isRating && !isFirst:
		r.dependent[repeatsSeries+labelSeparator+pairKey(r.set.PairLabels(f.Pair))]++
	}
}

// readDependent adds the counts of countDependent to a step of the day. It also adds the events that wait for their chat to the
// ignored events, so that a replay has an outcome for each message in the same step, as the days of releases up to 0.12.0 do.
func (r *metricReader) readDependent(day *Day, step Step) {
	for _, series := range slices.Sorted(maps.Keys(r.dependent)) {
		day.addChange(series, whole, step, r.dependent[series])
	}
	clear(r.dependent)
	waiting := r.set.WaitingEvents()
	if waiting != r.waiting {
		day.addChange(ofUnknownChats, whole, step, int64(waiting)-int64(r.waiting))
	}
	r.waiting = waiting
}

// addChange adds a point for a series that the day may already have, because the encoding merges series of the same name.
func (d *Day) addChange(series string, f Field, step Step, n int64) {
	d.Changes = append(d.Changes, Point{seriesCell(len(d.Series), f), step, n})
	d.Series = append(d.Series, series)
}
