package why

import (
	"cmp"
	"encoding/binary"
	"hash/maphash"
	"slices"
	"sort"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// lateEventWait is how long a chat is kept after it has ended, because spans and parts of messages can arrive late.
const lateEventWait = 15 * time.Minute

// pendingCase is a chat, reply or call under investigation. Later events can still change whether
// it counts as failed and which attributes it has.
type pendingCase struct {
	turn    *chats.Turn // turn in which the reply or call happened; nil if a whole chat is judged
	called  []uint32    // attribute IDs of an LLM call's provider and model, or of a tool call's tool
	at      int64       // Unix nanoseconds; 0 means the time of the chat's last activity
	message uint64      // hash of the message ID, used to match later updates
	serial  uint32
	ending  Ending
	verdict
}

// judgedCase is a chat, reply or call whose outcome, failed or not, is final. There can be millions of them, so a judgedCase is
// small and does not refer to its chats.Chat.
type judgedCase struct {
	*origin
	*factorSet
	at     int64  // Unix nanoseconds
	serial uint32 // orders cases that have the same time
	bad    bool
	ending Ending
}

// origin identifies a chat and its user. All cases of the chat share it.
type origin struct {
	ID   string
	User uint64 // hash of the user ID; 0 if unknown

	membership *chats.Membership
	sources    [2]uint32 // see sources.ofChat
}

// factorSet is shared by all cases that have the same attributes.
type factorSet struct {
	factors []uint32 // distinct IDs of the attributes (chats.DimensionValue) that may explain the outcome
}

// closedChat is a chat that is not open, with the stream time from which no more events are expected for it.
type closedChat struct {
	*chats.Chat
	expires int64
}

// Cases collects the chats, replies or calls (the "cases") that one Question is about, and notes
// which of them failed. It is not safe for concurrent use.
type Cases struct {
	*chats.Reader
	Missing *Data // what the question needs but no event has had so far; nil if nothing is missing
	// Periods limits the analysis to the cases in these periods, which are in ascending order. A zero To means no end. The caller must
	// also apply the events shortly before and after each period, so that its chats are complete. If Periods is nil, all cases count.
	Periods []report.TimeRange

	question   *Question
	set        *collectors.Set
	zone       *time.Location
	seed       maphash.Seed
	pending    map[*chats.Chat][]pendingCase
	closed     []closedChat // oldest first
	judged     []judgedCase
	factorSets map[string]*factorSet // keyed by the encoded attribute IDs
	serial     uint32
	sources    sources
	rejections rejectionLog
	clock      int64  // stream time of the last event, or the later time from AssumeQuietUntil
	finished   bool   // all cases are in judged, and have all their factors
	second     *Cases // the cases of Question.second, which share the Reader
}

// New returns an empty Cases and the collectors.Set that feeds it. The caller applies all events to
// the set.
func New(question *Question, cfg collectors.Config) (*Cases, *collectors.Set) {
	var configured *session.Config
	if question.judgeEnd != nil {
		configured = new(cfg.Session)
		cfg.Session.IdleTimeout, cfg.Session.OperatorTimeout, cfg.Session.IdleTimeouts = question.idleTimeout, question.idleTimeout, nil
	}
	reader, set := chats.New(cfg)
	c := newCases(question, reader, set, cmp.Or(cfg.Session.Location, time.UTC))
	reader.Configured, reader.OnFact, reader.OnEnd = configured, c.onFact, c.onEnd
	set.OnClock(c.onClock)
	return c, set
}

func newCases(question *Question, reader *chats.Reader, set *collectors.Set, zone *time.Location) *Cases {
	c := &Cases{
		Reader: reader, Missing: question.needs, question: question, set: set, zone: zone, seed: maphash.MakeSeed(),
		pending: map[*chats.Chat][]pendingCase{}, factorSets: map[string]*factorSet{}, sources: newSources(),
	}
	if question.second != nil {
		c.second = newCases(question.second, reader, set, zone)
	}
	return c
}

func (c *Cases) onClock(next int64) {
	if c.second != nil {
		c.second.onClock(next)
	}
	c.rejections.advance(c.set, next)
	for len(c.closed) > 0 && c.closed[0].expires < next {
		if chat := c.closed[0].Chat; !chat.IsOpen() {
			c.settle(chat)
		}
		c.closed[0], c.closed = closedChat{}, c.closed[1:]
	}
}

// settleLater schedules a chat that is not open for the settle method.
func (c *Cases) settleLater(chat *chats.Chat) {
	if !c.question.ratings {
		c.closed = append(c.closed, closedChat{chat, c.set.Clock() + int64(lateEventWait)})
	}
}

func (c *Cases) onEnd(chat *chats.Chat, end *session.Chat) {
	if c.second != nil {
		c.second.onEnd(chat, end)
	}
	if c.question.judgeEnd != nil {
		c.add(chat, pendingCase{verdict: c.question.judgeEnd(chat, end), ending: endingOf(chat, end)})
	}
	c.settleLater(chat)
}

func (c *Cases) onFact(chat *chats.Chat, f *session.Fact) {
	if c.second != nil {
		c.second.onFact(chat, f)
	}
	if f.Session != 0 {
		c.sources.observe(c.Reader, chat, f)
	}
	if c.Missing != nil && c.Missing.occurs(f) {
		c.Missing = nil
	}
	if c.question.judgeEvent != nil {
		c.judgeEvent(chat, f)
	}
	switch {
	case chat.IsOpen() || chat.Ended: // The onEnd method schedules these chats.
	case chat.ID == "": // No later event can refer to the chat.
		c.settle(chat)
	default:
		c.settleLater(chat)
	}
}

func (c *Cases) judgeEvent(chat *chats.Chat, f *session.Fact) {
	pc := pendingCase{turn: chat.Turn, at: f.Clock, verdict: c.question.judgeEvent(f)}
	if pc.verdict == none {
		return
	}
	if c.question.calls {
		for _, t := range chats.UsedValues(f) {
			if n := c.Intern(t); n != 0 && t.Error == "" {
				pc.called = append(pc.called, n)
			}
		}
	}
	if f.Message != "" {
		pc.message = maphash.String(c.seed, f.Message)
	}
	// Do not count a further part of a message, or a changed rating, a second time. Instead, update
	// whether the original message or rating counts as failed.
	if f.IsContinuation || f.Kind == event.FeedbackGiven && !f.FirstRating || f.Kind == event.CSATSubmitted && !f.FirstCSAT {
		for i, was := range slices.Backward(c.pending[chat]) {
			if was.message == pc.message {
				c.pending[chat][i].verdict = pc.verdict
				return
			}
		}
	}
	c.add(chat, pc)
}

func (c *Cases) add(chat *chats.Chat, pc pendingCase) {
	if pc.verdict == good || pc.verdict == bad {
		c.serial++
		pc.serial = c.serial
		c.pending[chat] = append(c.pending[chat], pc)
	}
}

// settle makes the cases of a chat final and frees the chat.
func (c *Cases) settle(chat *chats.Chat) {
	// A chat without a segment is kept despite the filter, because a later event may still name its segment.
	if cases, segment := c.pending[chat], chat.Membership.Counted; cases != nil && (segment == 0 || c.Selects(segment)) {
		from := &origin{chat.ID, chat.User, chat.Membership, c.sources.ofChat[chat]}
		for i := range cases {
			pc := &cases[i]
			if at := cmp.Or(pc.at, chat.Last); pc.verdict != withdrawn {
				c.judged = append(c.judged, judgedCase{from, c.internFactors(c.factorsOf(chat, pc)), at, pc.serial, pc.verdict == bad, pc.ending})
			}
		}
	}
	delete(c.pending, chat)
	delete(c.sources.ofChat, chat)
	c.Forget(chat)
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
	contains := func(p report.TimeRange) bool { return !at.Before(p.From) && (p.To.IsZero() || !at.After(p.To)) }
	return c.Periods != nil && !slices.ContainsFunc(c.Periods, contains)
}

// NearestRelease returns the release closest to at, or nil if there is none within an hour.
func (c *Cases) NearestRelease(at time.Time) (found *chats.Release) {
	best := time.Hour
	for i := range c.Releases {
		if distance := c.Releases[i].At.Sub(at).Abs(); distance <= best {
			found, best = &c.Releases[i], distance
		}
	}
	return found
}

// AssumeQuietUntil declares that no event follows the last one before the given time, as at the end of a file. The last chats are
// then analyzed too, if they have been idle for long enough by that time.
func (c *Cases) AssumeQuietUntil(t time.Time) { c.clock = t.UnixNano() }

// JudgedUntil returns the end of the period that can be analyzed. Chats that were active later have
// not reached the idle timeout yet, so their outcome is unknown.
func (c *Cases) JudgedUntil() time.Time { return time.Unix(0, c.clock-int64(c.question.idleTimeout)) }

// judgedCases returns the chats, replies or calls up to the given time, oldest first, each marked as
// failed or not. No more events may be applied after the first call.
func (c *Cases) judgedCases(end int64) []judgedCase {
	if !c.finished {
		c.closeChats()
		for each := c; each != nil; each = each.second {
			each.clock, each.Periods = c.clock, c.Periods
			each.finish()
		}
	}
	end = min(end, c.JudgedUntil().UnixNano())
	return c.judged[:sort.Search(len(c.judged), func(i int) bool { return c.judged[i].at > end })]
}

// closeChats closes the chats that are still open after the last event.
func (c *Cases) closeChats() {
	stream := c.set.Clock()
	c.clock = max(c.clock, stream)
	var tick event.Event
	// Close the open chats by advancing stream time with an empty event (a tick). Apply it twice,
	// because a large jump in time is accepted only if a second message confirms it.
	for range 2 {
		c.set.Apply(stream+int64(2*c.question.idleTimeout), &tick, nil)
	}
}

// finish makes all cases final and sorts them.
func (c *Cases) finish() {
	for chat := range c.pending {
		c.settle(chat)
	}
	c.judged = slices.DeleteFunc(c.judged, c.isOutsidePeriods)
	c.addChatAttributes()
	slices.SortFunc(c.judged, func(a, b judgedCase) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.serial, b.serial)) })
	c.finished = true
}

// factorsOf returns the IDs of the attributes, such as the channel, topic or model, that may
// explain why a chat, reply or call failed.
func (c *Cases) factorsOf(chat *chats.Chat, pc *pendingCase) []uint32 {
	ids := chat.ValueIDs
	if !c.question.perTurn {
		if chat.BeforeHandover > 0 { // values that appear after a handover cannot have caused it
			ids = ids[:chat.BeforeHandover]
		}
		if c.question.lastDimension == 0 {
			return ids
		}
		return slices.DeleteFunc(slices.Clone(ids), func(n uint32) bool { return c.Values[n].Dimension > c.question.lastDimension })
	}
	turn := cmp.Or(pc.turn, chat.Turn)
	list := make([]uint32, 0, 12)
	for _, n := range ids {
		a := c.Values[n].Dimension
		named := n == turn.Topic || n == turn.Agent || a == chats.Topic && turn.Topic == 0 || a == chats.Agent && turn.Agent == 0
		if a <= chats.Segment || named {
			list = append(list, n)
		}
	}
	if c.question.calls {
		return append(list, pc.called...)
	}
	return append(list, turn.ValueIDs...)
}
