// Package chats keeps one Record for each chat, which the commands chats, why and verdict read. Package session decides when a
// chat starts and ends, with the exporter's own timeouts, and the tallies of package collectors decide what is counted. The sums
// over all records therefore equal the metrics.
//
// Rows writes the records as a table. The package handles chat IDs, which must never appear in logs or metrics.
package chats

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Record describes one chat. Events that belong to no chat get records too, whose End is zero. Times are in Unix nanoseconds,
// and the IDs of attributes are indexes into Reader.Values.
type Record struct {
	ID          string
	User        uint64 // hash of the bot, the channel and the latest user ID; 0 if the user is unknown or a placeholder
	Start, Last int64
	// StartedAt and RequestedAt are the stream times at which the user started the chat and of its first handover, or else 0.
	StartedAt, RequestedAt int64
	// LastBeforeAgent is the value that Last had when a human agent first acted in the started chat, or else 0.
	LastBeforeAgent int64
	// End is the outcome of the chat. Unless Ended is set, it is the outcome that the chat gets if nothing more happens.
	End   session.Chat
	Ended bool

	Initiator session.Initiator
	Cause     event.Cause // of the first handover request
	Via       event.Via   // of the first handover, which needs no request
	Answered  bool        // at least one user message got an answer

	Source, ReplySource string   // of the event that opened the chat, and of its first bot message
	Values              []uint32 // the bot and the channel, followed by the distinct topics, models and so on
	// BeforeHandover is the length that Values had when a human agent was first requested or first wrote, or else 0.
	BeforeHandover int
	// Segment is the segment under which the metrics count the chat. SegmentOfEvents is also set if only an event outside
	// the open chat names a segment, such as a late CSAT rating.
	Segment, SegmentOfEvents uint32

	Parts []Part // one for each release that served the chat
	// Owner is the index of the part that handled the last turn before the chat ended or was handed over. The outcome is
	// attributed to it. If requests are routed at random, so is the last turn, which keeps a comparison fair.
	Owner uint8
	Cases []Case // see Options.Itemize
	Turn  *Turn  // the latest turn; see Options.Turns

	routing
	earlier          *Record // the state at the start of the latest pause; see Options.Quiet
	lastStarted      *Record // the previous chat with this ID, until this chat starts
	isEmitted        bool
	isCut            bool   // see cutChats
	changed, endedAt int64  // stream times of the latest event, even if it came late, and of the chat's end
	acceptedLateAt   int64  // stream time at which its missed request was accepted, or 0
	key              uint64 // hash of the bot, the channel and the chat ID
	events           uint32
	queued           uint32 // how often the record is in Reader.closed
}

// IsChat reports whether the record's events have opened a chat. An LLM call or a rating alone does not.
func (c *Record) IsChat() bool { return c.End.Session != 0 }

func (c *Record) isOpen() bool { return c.IsChat() && !c.Ended }

// precedes reports whether an event with the record's chat ID belongs to a later chat.
func (c *Record) precedes(f *session.Fact) bool {
	return c.IsChat() && f.Session != 0 && f.Session != c.End.Session
}

// ratedInstead returns the earlier chat to which an event belongs, or nil. A postscript or a campaign opens a chat without
// starting it, so a survey and the ratings still refer to the chat before.
func (c *Record) ratedInstead(kind event.Kind) *Record {
	earlier := c.lastStarted
	if earlier == nil || earlier.isEmitted || !earlier.End.Started || !isRating(kind) {
		return nil
	}
	return earlier
}

func isRating(kind event.Kind) bool {
	return kind == event.CSATOffered || kind == event.CSATSubmitted || kind == event.FeedbackGiven
}

func (c *Record) copyTotals() {
	for i := range c.Parts {
		c.Parts[i].totals = slices.Clone(c.Parts[i].totals)
	}
}

// Turn consists of a user's message, the reply, and all further events until the user writes again.
type Turn struct {
	Topic, Agent uint32   // carried over from the previous turn until changed; 0 if none
	Values       []uint32 // the input types, models, tools and so on of this turn

	answered bool
}

// Case is the contribution of one reply, call or rating to a KPI.
type Case struct {
	At          int64
	Numerator   int64
	Turn        *Turn
	Called      [2]uint32 // the provider and model, or the tool; 0 if none
	message     uint32    // hash of the message ID, by which a correction finds the case
	Counter     CounterID // of the denominator, which tells the item
	Denominator int8      // 0 if a rating was taken back
	Part        uint8
}
