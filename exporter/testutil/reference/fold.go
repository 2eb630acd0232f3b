// Package reference is the slow, obvious implementation of the KPI definitions, against which tests compare the real one.
//
// It folds a whole stream of events into the series of all metrics that have rules; it leaves out what merely counts events. Maps
// are plain, every step scans whatever there is, nothing is cached and nothing can be resumed. It takes events as they are decoded, and
// shares no other code with the real
// implementation: the worth of a comparison is that the two were written apart. "Decision:" marks each place where the definitions
// leave room and says what was taken.
package reference

import (
	"errors"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// fold is everything known after some messages.
type fold struct {
	opt     Options
	clock   time.Time // the fold clock
	started bool      // false until the first message has set the clock
	doubted bool      // the message before was

	remembered []rememberedID
	chats      []*chat         // that are open, in order of opening
	sessions   int             // chats opened so far
	ended      map[ChatKey]end // of chats that had started, the last one explicitly ended under a key
	messages   []*ratedMessage
	votes      []*vote
	persons    map[personKey]*person
	users      map[userKey]*user
	days       map[dayKey]int // user messages of days that have not ended
	limits     limits
	series     series
}

// eventID is what makes two events the same one.
type eventID struct{ source, id string }

type rememberedID struct {
	eventID
	at time.Time // fold clock
}

// Fold reads NDJSON of structured CloudEvents, one message per line, as the replay command does, and returns the series.
// Lines end with '\n' only; a last line without one counts, a trailing one does not begin another line. Keys are sample
// identities of the text format with label names in order: bot_messages_total{bot="shop",channel="web",sender="user"}.
// Sums of histograms are floating point additions in stream order: compare them with a tolerance.
func Fold(ndjson []byte, opt Options) map[string]float64 {
	return FoldMessages(Messages(ndjson), opt)
}

// FoldMessages is Fold for messages as a stream stores them. Gauges are read at the last fold clock. Messages can change to the later
// settings.
func FoldMessages(messages []Message, opt Options, later ...Options) map[string]float64 {
	f := &fold{
		opt:     opt,
		ended:   map[ChatKey]end{},
		persons: map[personKey]*person{},
		users:   map[userKey]*user{},
		days:    map[dayKey]int{},
		limits:  limits{},
		series:  series{},
	}
	decoder := event.NewDecoder(event.Config{MaxSize: f.opt.MaxEventSize})
	for _, m := range messages {
		if m.Change > 0 {
			f.change(later[m.Change-1])
			continue
		}
		var e event.Event
		var reject *event.Reject
		errors.As(decoder.Decode(m.Header, m.Payload, &e), &reject)
		f.message(m.Stored, &e, reject)
	}
	f.exposeGauges()
	return f.series
}

// message does the work for one message in the defined order: decode and validate; the clock moves and due chats close; what
// is not valid is rejected; env; the duplicate check; apply.
func (f *fold) message(stored time.Time, e *event.Event, reject *event.Reject) {
	switch {
	case reject != nil:
		f.moveClock(stored, nil)
		f.series.add("bot_events_rejected_total", labels{"reason": reject.Reason.String(), "kind": reject.Kind.String()}, 1)
		return
	case e.IsTick(): // moves the fold clock and nothing else: neither an event nor rejected
		f.moveClock(stored, nil)
		return
	}
	stored = f.moveClock(stored, e)
	if e.Env == "test" && !f.opt.IncludeTest {
		f.series.add("bot_events_ignored_total", labels{"reason": "test"}, 1)
		return
	}
	id := eventID{e.Source, e.ID}
	if slices.ContainsFunc(f.remembered, func(r rememberedID) bool { return r.eventID == id }) {
		f.series.add("bot_events_duplicate_total", nil, 1)
		return
	}
	// Decision: when the ids are at their limit, the one remembered first is forgotten.
	f.remembered = append(f.remembered, rememberedID{id, f.clock})
	f.remembered = latest(f.remembered, f.opt.MaxIDs)
	f.apply(place(*e, stored, f.opt))
}

// moveClock moves the fold clock to a stored time, if that is later and believed, and does all that is due by then. It returns
// the stored time that the message has from here on: that of a doubted message counts as the fold clock. The event is nil
// where the message is no valid one.
//
// A message that would move the clock by more than the largest jump moves it only if it is a valid event whose own time is
// within the bounds of event time of its stored time, or if the message before it would have moved it so far too.
//
// Decision: the message before would have moved it so far too if it was doubted itself. One that did move the clock confirms
// no further jump.
// Decision: an ignored event and a duplicate are valid events, and confirm a jump; a tick has no time of its own and can be doubted.
// Decision: the first message of a stream sets the clock and jumps over nothing.
func (f *fold) moveClock(stored time.Time, e *event.Event) time.Time {
	jumps := f.started && stored.Sub(f.clock) > f.opt.MaxJump
	given := timeOf(e)
	confirmed := f.doubted || given != nil && !isPast(*given, stored, f.opt) && !isFuture(*given, stored, f.opt)
	f.doubted = jumps && !confirmed
	switch {
	case f.doubted:
		f.series.add("bot_events_clock_doubted_total", nil, 1)
		stored = f.clock
	case !f.started || stored.After(f.clock):
		f.clock = stored
		f.started = true
	}
	f.forgetIDs()
	f.forgetRatingsAndVotes()
	f.closeIdleChats()
	f.endDays()
	f.forgetUsers()
	return stored
}

// forgetIDs: a remembered id is forgotten once the clock is the dedup window or more past the moment it was remembered.
func (f *fold) forgetIDs() {
	f.remembered = slices.DeleteFunc(f.remembered, func(r rememberedID) bool { return f.hasPassed(r.at, f.opt.DedupWindow) })
}

// hasPassed reports whether the clock is so long or more past a moment.
func (f *fold) hasPassed(moment time.Time, length time.Duration) bool {
	return f.clock.Sub(moment) >= length
}
