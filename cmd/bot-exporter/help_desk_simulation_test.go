package main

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
	_ "time/tzdata"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// deskMapping reads the messages of a helpDesk. Only the user's messages name the bot and the channel.
const deskMapping = `{chat, bot, channel, user, id, time: .ts}
+ if .event == "question" then {type: "message.user"}
  elif .event == "answer" then {type: "message.bot"}
  elif .event == "escalated" then {type: "handover.requested"}, {type: "message.bot"}
  elif .event == "ticket" then {type: "handover.requested", via: "ticket"}
  elif .event == "joined" then {type: "handover.accepted"}
  elif .event == "wrote" then {type: "message.operator"}
  elif .event == "solved" or .event == "closed" then {type: "chat.ended"}
  elif .event == "rated" then {type: "csat.submitted", score: 5}
  else empty end`

// helpDesk describes a bot and its help desk. The shares are percentages.
type helpDesk struct {
	channels     []string  // web and whatsapp by default
	start        time.Time // deskStart by default
	days         int       // 14 by default
	chatsPerDay  int
	opensAt      func(request time.Time) time.Time // by default, the help desk never closes
	meanWait     time.Duration
	missed       int  // share of the requests that nobody answers
	ownChats     int  // for each 100 chats of the bot
	neverEnds    bool // no service reports the end of a chat
	onlyAccepts  bool // the human agents' messages are not reported
	share        int  // of the chats that follow the story, or else of the handovers that follow the deskStory
	story        func(*deskChat)
	deskStory    func(*deskChat)
	editMessages func(*deskChat)
}

// deskTruth is what a person who read all conversations would count.
type deskTruth struct{ chats, escalated, abandoned, accepted, missed, waitSeconds float64 }

type deskMessage struct {
	at, stored time.Time
	fields     map[string]any
}

// deskChat writes one conversation.
type deskChat struct {
	*helpDesk
	random      *rand.Rand
	truth       *deskTruth
	id, channel string
	now         time.Time
	messages    []deskMessage
	isInCase    bool // the help desk still keeps the previous conversation with this ID
	isQueued    bool // the conversation ends with a missed request
}

var deskStart = time.Date(2026, 3, 16, 0, 0, 0, 0, time.UTC) // a Monday

func (c *deskChat) sometimes(percent int) bool { return c.random.IntN(100) < percent }

func (c *deskChat) upTo(d time.Duration) time.Duration {
	return time.Duration(c.random.Int64N(int64(d))).Truncate(time.Second)
}

// send adds a message after a delay, and returns its fields.
func (c *deskChat) send(delay time.Duration, event string) map[string]any {
	c.now = c.now.Add(delay)
	fields := map[string]any{"event": event, "chat": c.id, "ts": c.now.Unix()}
	if event == "question" {
		maps.Copy(fields, map[string]any{"bot": "shop", "channel": c.channel, "user": "user " + c.id})
	}
	c.messages = append(c.messages, deskMessage{c.now, c.now.Add(time.Second / 5), fields})
	return fields
}

func (c *deskChat) talkToBot() {
	c.truth.chats++
	for range 1 + c.random.IntN(2) {
		c.send(20*time.Second, "question")
		c.send(2*time.Second, "answer")
	}
}

func (c *deskChat) request() {
	c.send(20*time.Second, "question")
	c.send(time.Second, "escalated")
}

func (c *deskChat) escalate() {
	c.talkToBot()
	c.truth.escalated++
	c.request()
}

func (c *deskChat) accept() {
	wait := 15*time.Second + time.Duration(c.random.ExpFloat64()*float64(cmp.Or(c.meanWait, 90*time.Second))).Truncate(time.Second)
	wait = min(wait, 3*time.Hour)
	if c.opensAt != nil {
		wait += c.opensAt(c.now).Sub(c.now)
	}
	c.truth.accepted++
	c.truth.waitSeconds += wait.Seconds()
	c.send(wait, "joined")
	if !c.onlyAccepts {
		c.send(20*time.Second, "wrote")
		c.send(time.Minute, "question")
		c.send(time.Minute, "wrote")
	}
}

func (c *deskChat) end(event string) {
	if !c.neverEnds {
		c.send(2*time.Minute, event)
	}
	if c.sometimes(30) {
		c.send(time.Minute, "rated")
	}
}

func (c *deskChat) endBeforeReply() {
	c.send(20*time.Second, "question")
	c.send(3*time.Second, "closed")
	c.send(c.upTo(20*time.Second), "answer")
}

func (c *deskChat) play() {
	switch {
	case c.story != nil && c.sometimes(c.share):
		c.story(c)
	case c.sometimes(5):
		if !c.isInCase { // Otherwise, a single message looks like a reply to the human agent.
			c.truth.chats++
			c.truth.abandoned++
		}
		c.send(0, "question")
		c.now = c.now.Add(4 * 24 * time.Hour) // The user returns only after the chat has timed out.
	case c.sometimes(75):
		c.talkToBot()
		c.end("closed")
	case c.deskStory != nil && c.sometimes(c.share):
		c.escalate()
		c.deskStory(c)
	case c.sometimes(cmp.Or(c.missed, 5)):
		c.escalate()
		c.miss()
	default:
		c.escalate()
		c.accept()
		c.end("solved")
	}
}

// endOfCase returns until when the help desk keeps the conversation, or zero if no human agent has it.
func (c *deskChat) endOfCase() time.Time {
	isByAgent := func(m deskMessage) bool { return m.fields["event"] == "joined" || m.fields["event"] == "wrote" }
	if c.isQueued || !slices.ContainsFunc(c.messages, isByAgent) {
		return time.Time{}
	}
	closed := c.messages[len(c.messages)-1].at
	if c.neverEnds {
		closed = closed.Add(oneDay)
	}
	return closed.Add(session.CaseWindow)
}

func (c *deskChat) miss() {
	c.truth.missed++
	c.isQueued = c.messages[len(c.messages)-1].fields["event"] == "escalated"
	c.now = c.now.Add(4 * 24 * time.Hour)
}

// simulate returns the messages, sorted by their stored times. On WhatsApp, users come back with the same chat ID.
func (d helpDesk) simulate(seed uint64) (messages []embedded.Message, truth deskTruth) {
	random := rand.New(rand.NewPCG(seed, 1))
	channels := d.channels
	if channels == nil {
		channels = []string{"web", "whatsapp"}
	}
	days := cmp.Or(d.days, 14)
	chats := days * cmp.Or(d.chatsPerDay, 100)
	var all []deskMessage
	busyUntil := map[string]time.Time{}
	caseUntil := map[string]time.Time{}
	for i := range chats {
		c := &deskChat{helpDesk: &d, random: random, truth: &truth, id: fmt.Sprint("c", i), channel: channels[i%len(channels)]}
		c.now = cmp.Or(d.start, deskStart).Add(time.Duration(days) * oneDay / time.Duration(chats) * time.Duration(i)).Truncate(time.Second)
		if phone := fmt.Sprint("49", random.IntN(chats)); c.channel == "whatsapp" && busyUntil[phone].Before(c.now) {
			c.id = phone
		}
		start := c.now
		c.isInCase = start.Before(caseUntil[c.id])
		c.play()
		if len(c.messages) > 1 {
			caseUntil[c.id] = c.endOfCase()
		}
		busyUntil[c.id] = c.now.Add(time.Hour)
		if d.neverEnds {
			busyUntil[c.id] = c.now.Add(25 * time.Hour)
		}
		if d.editMessages != nil {
			d.editMessages(c)
		}
		for own := i * d.ownChats / 100; own < (i+1)*d.ownChats/100; own++ {
			c.id = fmt.Sprint("own", own)
			c.now = start
			c.send(c.upTo(time.Hour), "joined")
			c.send(time.Minute, "wrote")
			c.end("solved")
		}
		all = append(all, c.messages...)
	}
	slices.SortStableFunc(all, func(a, b deskMessage) int { return a.stored.Compare(b.stored) })
	for _, m := range all {
		data, _ := json.Marshal(m.fields)
		messages = append(messages, embedded.Message{Subject: "support", Stored: m.stored, Data: data})
	}
	return messages, truth
}

// saveMessages writes messages as the nats command saves them, followed by a week of pings, in which all chats time out.
func saveMessages(t *testing.T, messages []embedded.Message) (path string) {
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

// openBetween returns the opensAt of a help desk that works from 07:00 to 22:00, and on the first days of each week.
func openBetween(days int) func(time.Time) time.Time {
	return func(at time.Time) time.Time {
		for at.Hour() < 7 || at.Hour() >= 22 || int(at.Weekday()+6)%7 >= days {
			at = at.Truncate(time.Hour).Add(time.Hour)
		}
		return at
	}
}

// edit changes the messages with the given events.
func edit(events string, change func(*deskChat, *deskMessage)) func(*deskChat) {
	return func(c *deskChat) {
		for i := range c.messages {
			if slices.Contains(strings.Fields(events), c.messages[i].fields["event"].(string)) {
				change(c, &c.messages[i])
			}
		}
	}
}

// inLocalTime writes a message's time without its zone.
func inLocalTime(zone string) func(*deskChat, *deskMessage) {
	location, _ := time.LoadLocation(zone)
	return func(_ *deskChat, m *deskMessage) { m.fields["ts"] = m.at.In(location).Format(time.DateTime) }
}
