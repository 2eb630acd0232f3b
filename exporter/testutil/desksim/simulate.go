// Package desksim simulates a bot and its help desk that publish their own JSON, and knows the true counts of their conversations.
package desksim

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for the help desks that write local times

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const oneDay = 24 * time.Hour

// Mapping reads the messages of a HelpDesk. Only the user's messages name the bot and the channel.
const Mapping = `{chat, bot, channel, user, id, time: .ts}
+ if .event == "question" then {type: "message.user"}
  elif .event == "answer" then {type: "message.bot"}
  elif .event == "escalated" then {type: "handover.requested"}, {type: "message.bot"}
  elif .event == "ticket" then {type: "handover.requested", via: "ticket"}
  elif .event == "joined" then {type: "handover.accepted"}
  elif .event == "wrote" then {type: "message.operator"}
  elif .event == "solved" or .event == "closed" then {type: "chat.ended"}
  elif .event == "rated" then {type: "csat.submitted", score: 5}
  else empty end`

// HelpDesk describes a bot and its help desk. The shares are percentages.
type HelpDesk struct {
	Channels     []string  // web and whatsapp by default
	Start        time.Time // the package's Start by default
	Days         int       // 14 by default
	ChatsPerDay  int
	OpensAt      func(request time.Time) time.Time // by default, the help desk never closes
	meanWait     time.Duration
	missed       int  // share of the requests that nobody answers
	ownChats     int  // for each 100 chats of the bot
	neverEnds    bool // no service reports the end of a chat
	onlyAccepts  bool // the human agents' messages are not reported
	Share        int  // of the chats that follow the Story, or else of the handovers that follow the DeskStory
	Story        func(*Chat)
	DeskStory    func(*Chat)
	editMessages func(*Chat)
}

// Truth is what a person who read all conversations would count.
type Truth struct{ Chats, Escalated, Abandoned, Accepted, Missed, WaitSeconds float64 }

type deskMessage struct {
	At, Stored time.Time
	Fields     map[string]any
}

// Chat writes one conversation.
type Chat struct {
	*HelpDesk
	Random      *rand.Rand
	Truth       *Truth
	ID, Channel string
	Now         time.Time
	Messages    []deskMessage
	isInCase    bool // the help desk still keeps the previous conversation with this ID
	isQueued    bool // the conversation ends with a missed request
}

// Start is the Monday on which a simulation begins by default.
var Start = time.Date(2026, 3, 16, 0, 0, 0, 0, time.UTC)

// Sometimes returns true with the given probability.
func (c *Chat) Sometimes(percent int) bool { return c.Random.IntN(100) < percent }

// UpTo returns a random duration of whole seconds.
func (c *Chat) UpTo(d time.Duration) time.Duration {
	return time.Duration(c.Random.Int64N(int64(d))).Truncate(time.Second)
}

// Send adds a message after a delay, and returns its fields.
func (c *Chat) Send(delay time.Duration, event string) map[string]any {
	c.Now = c.Now.Add(delay)
	fields := map[string]any{"event": event, "chat": c.ID, "ts": c.Now.Unix()}
	if event == "question" {
		maps.Copy(fields, map[string]any{"bot": "shop", "channel": c.Channel, "user": "user " + c.ID})
	}
	c.Messages = append(c.Messages, deskMessage{c.Now, c.Now.Add(time.Second / 5), fields})
	return fields
}

// TalkToBot starts a chat in which the bot answers one or two questions.
func (c *Chat) TalkToBot() {
	c.Truth.Chats++
	for range 1 + c.Random.IntN(2) {
		c.Send(20*time.Second, "question")
		c.Send(2*time.Second, "answer")
	}
}

func (c *Chat) request() {
	c.Send(20*time.Second, "question")
	c.Send(time.Second, "escalated")
}

// Escalate starts a chat that leads to a handover request.
func (c *Chat) Escalate() {
	c.TalkToBot()
	c.Truth.Escalated++
	c.request()
}

// Accept lets a human agent accept the request.
func (c *Chat) Accept() {
	wait := 15*time.Second + time.Duration(c.Random.ExpFloat64()*float64(cmp.Or(c.meanWait, 90*time.Second))).Truncate(time.Second)
	wait = min(wait, 3*time.Hour)
	if c.OpensAt != nil {
		wait += c.OpensAt(c.Now).Sub(c.Now)
	}
	c.Truth.Accepted++
	c.Truth.WaitSeconds += wait.Seconds()
	c.Send(wait, "joined")
	if !c.onlyAccepts {
		c.Send(20*time.Second, "wrote")
		c.Send(time.Minute, "question")
		c.Send(time.Minute, "wrote")
	}
}

// End ends the chat with an event, after which the user may rate it.
func (c *Chat) End(event string) {
	if !c.neverEnds {
		c.Send(2*time.Minute, event)
	}
	if c.Sometimes(30) {
		c.Send(time.Minute, "rated")
	}
}

// EndBeforeReply ends the chat just before the bot's last answer.
func (c *Chat) EndBeforeReply() {
	c.Send(20*time.Second, "question")
	c.Send(3*time.Second, "closed")
	c.Send(c.UpTo(20*time.Second), "answer")
}

// Play writes a random conversation.
func (c *Chat) Play() {
	switch {
	case c.Story != nil && c.Sometimes(c.Share):
		c.Story(c)
	case c.Sometimes(5):
		if !c.isInCase { // Otherwise, a single message looks like a reply to the human agent.
			c.Truth.Chats++
			c.Truth.Abandoned++
		}
		c.Send(0, "question")
		c.Now = c.Now.Add(4 * 24 * time.Hour) // The user returns only after the chat has timed out.
	case c.Sometimes(75):
		c.TalkToBot()
		c.End("closed")
	case c.DeskStory != nil && c.Sometimes(c.Share):
		c.Escalate()
		c.DeskStory(c)
	case c.Sometimes(cmp.Or(c.missed, 5)):
		c.Escalate()
		c.miss()
	default:
		c.Escalate()
		c.Accept()
		c.End("solved")
	}
}

// endOfCase returns until when the help desk keeps the conversation, or zero if no human agent has it.
func (c *Chat) endOfCase() time.Time {
	isByAgent := func(m deskMessage) bool { return m.Fields["event"] == "joined" || m.Fields["event"] == "wrote" }
	if c.isQueued || !slices.ContainsFunc(c.Messages, isByAgent) {
		return time.Time{}
	}
	closed := c.Messages[len(c.Messages)-1].At
	if c.neverEnds {
		closed = closed.Add(oneDay)
	}
	return closed.Add(session.CaseWindow)
}

func (c *Chat) miss() {
	c.Truth.Missed++
	c.isQueued = c.Messages[len(c.Messages)-1].Fields["event"] == "escalated"
	c.Now = c.Now.Add(4 * 24 * time.Hour)
}

// Simulate returns the messages, sorted by their stored times. On WhatsApp, users come back with the same chat ID.
func (d HelpDesk) Simulate(seed uint64) (messages []embedded.Message, truth Truth) {
	random := rand.New(rand.NewPCG(seed, 1))
	channels := d.Channels
	if channels == nil {
		channels = []string{"web", "whatsapp"}
	}
	days := cmp.Or(d.Days, 14)
	chats := days * cmp.Or(d.ChatsPerDay, 100)
	var all []deskMessage
	busyUntil := map[string]time.Time{}
	caseUntil := map[string]time.Time{}
	for i := range chats {
		c := &Chat{HelpDesk: &d, Random: random, Truth: &truth, ID: fmt.Sprint("c", i), Channel: channels[i%len(channels)]}
		c.Now = cmp.Or(d.Start, Start).Add(time.Duration(days) * oneDay / time.Duration(chats) * time.Duration(i)).Truncate(time.Second)
		if phone := fmt.Sprint("49", random.IntN(chats)); c.Channel == "whatsapp" && busyUntil[phone].Before(c.Now) {
			c.ID = phone
		}
		start := c.Now
		c.isInCase = start.Before(caseUntil[c.ID])
		c.Play()
		if len(c.Messages) > 1 {
			caseUntil[c.ID] = c.endOfCase()
		}
		busyUntil[c.ID] = c.Now.Add(time.Hour)
		if d.neverEnds {
			busyUntil[c.ID] = c.Now.Add(25 * time.Hour)
		}
		if d.editMessages != nil {
			d.editMessages(c)
		}
		for own := i * d.ownChats / 100; own < (i+1)*d.ownChats/100; own++ {
			c.ID = fmt.Sprint("own", own)
			c.Now = start
			c.Send(c.UpTo(time.Hour), "joined")
			c.Send(time.Minute, "wrote")
			c.End("solved")
		}
		all = append(all, c.Messages...)
	}
	slices.SortStableFunc(all, func(a, b deskMessage) int { return a.Stored.Compare(b.Stored) })
	for _, m := range all {
		data, _ := json.Marshal(m.Fields)
		messages = append(messages, embedded.Message{Subject: "support", Stored: m.Stored, Data: data})
	}
	return messages, truth
}

// SaveMessages writes messages as the nats command saves them, followed by a week of pings, in which all chats time out.
func SaveMessages(t *testing.T, messages []embedded.Message) (path string) {
	t.Helper()
	for range 14 {
		next := messages[len(messages)-1].Stored.Add(12 * time.Hour)
		messages = append(slices.Clip(messages), embedded.Message{Subject: "support", Stored: next, Data: []byte("{}")})
	}
	var dump strings.Builder
	for i, m := range messages {
		reply := fmt.Sprintf("$JS.ACK.SUPPORT.c.1.%d.%[1]d.%d.0", i+1, m.Stored.UnixNano())
		require.NoError(t, json.NewEncoder(&dump).Encode(map[string]any{"Subject": m.Subject, "Reply": reply, "Data": m.Data}))
	}
	return testutil.TempFile(t, "messages.dump", dump.String())
}

// OpenBetween returns the OpensAt of a help desk that works from 07:00 to 22:00, and on the first days of each week.
func OpenBetween(days int) func(time.Time) time.Time {
	return func(at time.Time) time.Time {
		for at.Hour() < 7 || at.Hour() >= 22 || int(at.Weekday()+6)%7 >= days {
			at = at.Truncate(time.Hour).Add(time.Hour)
		}
		return at
	}
}

// edit changes the messages with the given events.
func edit(events string, change func(*Chat, *deskMessage)) func(*Chat) {
	return func(c *Chat) {
		for i := range c.Messages {
			if slices.Contains(strings.Fields(events), fmt.Sprint(c.Messages[i].Fields["event"])) {
				change(c, &c.Messages[i])
			}
		}
	}
}

// inLocalTime writes a message's time without its zone.
func inLocalTime(zone string) func(*Chat, *deskMessage) {
	location, _ := time.LoadLocation(zone)
	return func(_ *Chat, m *deskMessage) { m.Fields["ts"] = m.At.In(location).Format(time.DateTime) }
}
