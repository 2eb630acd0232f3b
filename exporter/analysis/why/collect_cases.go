package why

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// lateEventWait is how long a chat is kept after it has ended, because spans and parts of messages can arrive late.
const lateEventWait = 15 * time.Minute

// judgedCase is a chat, reply or call that no further event can change. There can be millions of them, so a judgedCase is small and
// does not refer to its chats.Record.
type judgedCase struct {
	*origin
	*factorSet
	at      int64           // Unix nanoseconds
	amount  float32         // the case's part of the KPI's numerator
	counter chats.CounterID // tells the item, if the question has items
	bad     bool            // by the criterion that was applied last
	ending  Ending
}

// origin identifies a chat and its user. All cases of the chat share it.
type origin struct {
	ID   string
	User uint64 // see chats.Record

	bot     uint32
	channel uint32
	segment uint32
	sources [2]uint32 // see sources.observe

	route      *factorSet // see routeOf
	hasRequest bool       // the chat has a handover request
	lacksChat  bool       // the cases are ratings of a chat that was not read
}

// factorSet is shared by all cases that have the same attributes.
type factorSet struct {
	factors []uint32 // distinct IDs of the attributes (chats.DimensionValue) that may explain the outcome
}

// Cases collects the chats, replies or calls (the "cases") that one Question is about.
// It is not safe for concurrent use.
type Cases struct {
	*chats.Reader
	Missing string // what the question needs but no event has had; empty if nothing is missing
	// Until is the end of the period to analyze, if it is known before the events are read. A chat that continues after that
	// time is judged as it stood at its last pause before it.
	Until time.Time
	// Periods limits the analysis to the cases in these periods, which are in ascending order. A zero To means no end. The caller must
	// also apply the events shortly before and after each period, so that its chats are complete. If Periods is nil, all cases count.
	Periods []timetext.TimeRange

	question       *Question
	set            *collectors.Set
	zone           *time.Location
	timeouts       func(channel string) session.Timeouts
	judged         []judgedCase
	lastActive     []int64               // of each chat, if the question has an idle timeout
	factorSets     map[string]*factorSet // keyed by the encoded attribute IDs
	sources        sources
	rejections     *rejectionLog
	lacked         *collectors.Signal // set if the KPI is unknown for all cases
	sendersExpired bool               // that signal may have expired from the stream
	clock          int64              // stream time of the last event, or the later time from AssumeQuietUntil
	finished       bool               // all cases are in judged, and have all their factors
	isOneOfMany    bool               // the cases are those of one channel, and the other channels are searched too
	second         *Cases             // the cases of Question.second, which share the Reader
}

// New returns an empty Cases and the collectors.Set that feeds it. The caller applies all events to the set, and then calls Finish.
func New(question *Question, cfg collectors.Config) (*Cases, *collectors.Set) {
	list, set := newSeveral(cfg, question)
	return list[0], set
}

// newSeveral is like New for several questions that one set feeds.
func newSeveral(cfg collectors.Config, questions ...*Question) (list []*Cases, _ *collectors.Set) {
	var options []chats.Options
	for _, q := range questions {
		options = append(options, q.readerOptions())
	}
	readers, set := chats.NewSeveral(cfg, options...)
	log := &rejectionLog{}
	set.OnReject(log.add)
	for i, question := range questions {
		create := func(q *Question) *Cases {
			return &Cases{
				Reader: readers[i], Missing: q.needs, question: q, set: set, zone: cmp.Or(cfg.Session.Location, time.UTC),
				factorSets: map[string]*factorSet{}, sources: newSources(), rejections: log, timeouts: cfg.Session.TimeoutsByChannel(),
			}
		}
		c := create(question)
		if question.second != nil {
			c.second = create(question.second)
		}
		c.Emit = func(record *chats.Record) {
			for each := c; each != nil; each = each.second {
				each.add(record, c.Until)
			}
		}
		list = append(list, c)
	}
	set.OnClock(func(next int64) {
		log.advance(set, next)
		for _, c := range list {
			if c.question.finalAt != nil && !c.Until.IsZero() && next > c.Until.UnixNano() {
				c.Tallies = nil // The chats count as they stood at the end of the period.
			}
		}
	})
	return list, set
}

// readerOptions returns the details that the records must have for the question.
func (q *Question) readerOptions() chats.Options {
	o := chats.Options{Turns: q.perTurn, Quiet: q.idleTimeout, Keep: lateEventWait}
	if q.ratings {
		o.Keep = 0
	}
	if parts := q.measure.PerChat; q.judgesChats() {
		o.Tallies = []*collectors.Tally{parts.Numerator, parts.Denominator}
	} else {
		o.Itemize = parts
	}
	return o
}

// add adds the cases of a record.
func (c *Cases) add(record *chats.Record, until time.Time) {
	q := c.question
	from := &origin{
		ID: record.ID, User: record.User, bot: record.Values[0], channel: record.Values[1], segment: record.SegmentOfEvents,
		sources: c.sources.observe(c.Reader, record), route: c.routeOf(record), hasRequest: record.RequestedAt != 0,
		lacksChat: q.ratings && !record.IsChat(),
	}
	if q.measure.PerChat.Denominator.OfEnd != nil {
		from.segment = record.Segment
	}
	add := func(in judgedCase, factors []uint32) {
		if in.amount > 0 {
			c.Missing = ""
		}
		if c.Selects(from.segment) {
			in.origin = from
			in.factorSet = c.internFactors(factors)
			c.judged = append(c.judged, in)
		}
	}
	for i := range record.Cases {
		in := &record.Cases[i]
		if in.Denominator > 0 && (q.measure.Item == "" || q.measure.Item == c.ItemOf(in.Counter)) {
			amount := chats.InUnit(q.measure.PerChat.Numerator, in.Numerator)
			add(judgedCase{at: in.At, amount: float32(amount), counter: in.Counter}, q.factorsOf(c.Reader, record, in))
		}
	}
	if q.idleTimeout > 0 {
		record = c.asOf(record, until, from.segment)
	}
	if q.finalAt != nil && !until.IsZero() && record.RequestedAt > until.UnixNano() {
		record = new(*record)
		record.RequestedAt = 0
		record.End.Requested = false
	}
	if record == nil {
		return
	}
	items := []string{q.measure.Item}
	if q.measure.HasItems() && q.judgesChats() {
		items = c.ItemsOf(q.measure)
	}
	// Unless the question judges whole chats, the record has no totals, so only the outcome of the chat counts here.
	measure := q.measure
	for _, item := range items {
		measure.Item = item
		numerator, denominator := c.Counters(measure)
		if denominator.In(record) <= 0 {
			continue
		}
		in := judgedCase{at: q.timeOf(record), amount: float32(numerator.In(record)), counter: numerator.ID, ending: endingOf(record)}
		add(in, q.factorsOf(c.Reader, record, &chats.Case{Turn: record.Turn}))
	}
}

// asOf returns a record as it stood at its last pause before until, or nil if it had no such pause. A chat that had passed to the help
// desk by then needs no pause. asOf also notes the chat for ActiveAfter.
func (c *Cases) asOf(record *chats.Record, until time.Time, segment uint32) *chats.Record {
	state := record
	isWithDesk := c.question.ignoresHelpDesk(record) && max(record.RequestedAt, record.LastBeforeAgent) <= until.UnixNano()
	if !until.IsZero() && !isWithDesk {
		state = c.AsOf(record, until.UnixNano(), math.MaxInt64)
	}
	isInPeriod := until.IsZero() || record.Start <= until.UnixNano()
	isRelevant := record.End.Requested || !c.question.ServiceDesk
	if record.IsChat() && isInPeriod && isRelevant && c.Selects(segment) {
		c.lastActive = append(c.lastActive, c.question.timeOf(cmp.Or(state, record)))
	}
	return state
}

// ActiveAfter returns the number of chats that are left out if the analysis ends at the given time, because they were active later.
func (c *Cases) ActiveAfter(t time.Time) (n int) {
	for _, last := range c.lastActive {
		if last > t.UnixNano() {
			n++
		}
	}
	return n
}

func (c *Cases) internFactors(ids []uint32) *factorSet {
	key := make([]byte, 0, 64)
	for _, n := range ids {
		key = binary.AppendUvarint(key, uint64(n))
	}
	set := c.factorSets[string(key)]
	if set == nil {
		set = &factorSet{slices.Clone(ids)}
		c.factorSets[string(key)] = set
	}
	return set
}

func (c *Cases) isOutsidePeriods(in judgedCase) bool {
	at := time.Unix(0, in.at)
	contains := func(p timetext.TimeRange) bool { return periodCovers(p, at, at) }
	return c.Periods != nil && !slices.ContainsFunc(c.Periods, contains)
}

// periodCovers reports whether an element of Cases.Periods includes both from and to. A period with a zero To has no end.
func periodCovers(p timetext.TimeRange, from, to time.Time) bool {
	endsEarlier := !p.To.IsZero() && to.After(p.To)
	return !from.Before(p.From) && !endsEarlier
}

// NearestRelease returns the release closest to at, or nil if there is none within an hour.
func (c *Cases) NearestRelease(at time.Time) (found *chats.Release) {
	best := time.Hour
	for i := range c.Releases {
		if distance := c.Releases[i].At.Sub(at).Abs(); distance <= best {
			found = &c.Releases[i]
			best = distance
		}
	}
	return found
}

// AssumeQuietUntil declares that no event follows the last one before the given time, as at the end of a file. The last chats are
// then analyzed too, if they have been idle for long enough by that time.
func (c *Cases) AssumeQuietUntil(t time.Time) { c.clock = t.UnixNano() }

// JudgedUntil returns the end of the period that can be analyzed. Chats that were active later have
// not reached the idle timeout yet, so their outcome is unknown.
func (c *Cases) JudgedUntil() time.Time { return time.Unix(0, c.clock-int64(c.IdleTime())) }

// IdleTime returns how long a chat must have been quiet before its outcome can be trusted.
func (c *Cases) IdleTime() time.Duration {
	if c.question.ServiceDesk && c.question.idleTimeout > 0 {
		return c.Patience()
	}
	return c.question.idleTimeout
}

// judgedCases returns the chats, replies or calls up to the given time, oldest first.
// No more events may be applied after the first call.
func (c *Cases) judgedCases(end int64) []judgedCase {
	if !c.finished {
		c.Finish()
		c.clock = max(c.clock, c.set.Clock())
		for each := c; each != nil; each = each.second {
			each.clock = c.clock
			each.Periods = c.Periods
			each.finish()
		}
	}
	end = min(end, c.JudgedUntil().UnixNano())
	return c.judged[:sort.Search(len(c.judged), func(i int) bool { return c.judged[i].at > end })]
}

// finish completes the factors of the cases, and sorts the cases.
func (c *Cases) finish() {
	c.judged = slices.DeleteFunc(c.judged, c.isOutsidePeriods)
	c.dropUnknownBots()
	c.addChatAttributes()
	slices.SortStableFunc(c.judged, func(a, b judgedCase) int { return cmp.Compare(a.at, b.at) })
	c.finished = true
}

// factorsOf returns the IDs of the attributes, such as the channel, topic or model, that may
// explain why a chat, reply or call failed.
func (q *Question) factorsOf(r *chats.Reader, chat *chats.Record, in *chats.Case) []uint32 {
	ids := chat.Values
	if !q.perTurn {
		if chat.BeforeHandover > 0 { // values that appear after a handover cannot have caused it
			ids = ids[:chat.BeforeHandover]
		}
		if q.lastDimension == 0 {
			return ids
		}
		return slices.DeleteFunc(slices.Clone(ids), func(n uint32) bool { return r.Values[n].Dimension > q.lastDimension })
	}
	turn := in.Turn
	list := make([]uint32, 0, 12)
	for _, n := range ids {
		if appliesToTurn(turn, n, r.Values[n].Dimension) {
			list = append(list, n)
		}
	}
	if q.calls {
		return append(list, slices.DeleteFunc(slices.Clone(in.Called[:]), func(id uint32) bool { return id == 0 })...)
	}
	return append(list, turn.Values...)
}

// appliesToTurn reports whether an attribute of a chat describes one of its turns. A turn that has no topic or agent yet gets all
// topics or agents of the chat.
func appliesToTurn(turn *chats.Turn, id uint32, d chats.Dimension) bool {
	switch d {
	case chats.Topic:
		return turn.Topic == 0 || turn.Topic == id
	case chats.Agent:
		return turn.Agent == 0 || turn.Agent == id
	default:
		return d <= chats.Segment
	}
}
