package desksim

import (
	"html"
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// SetUp is a help desk with the exporter's configuration for it.
type SetUp struct {
	Name string
	HelpDesk
	Timeout string // chats.operator_timeout

	warning string // a pattern for every warning, from the channel on; empty if only the guide has the advice
	Mapping string // follows the advice; %s is the usual mapping
}

// Miscounted lists the help desks that the usual Mapping counts wrongly.
var Miscounted = []SetUp{
	{
		Name:     "the help desk writes local time",
		HelpDesk: HelpDesk{editMessages: edit("joined wrote solved", inLocalTime("America/New_York"))},
		warning:  `(web|whatsapp), the times of message.operator, handover.accepted are 4h behind .* add the time zone`,
		Mapping:  `(.ts | strings) += " America/New_York" | %s`,
	},
	{
		Name:     "only the requests have local time",
		HelpDesk: HelpDesk{editMessages: edit("escalated", inLocalTime("America/Sao_Paulo"))},
		warning:  `(web|whatsapp), the times of handover.requested are 3h behind .* add the time zone`,
		Mapping:  `(.ts | strings) += " America/Sao_Paulo" | %s`,
	},
	{
		Name: "the end precedes the last reply",
		HelpDesk: HelpDesk{Channels: []string{"web"}, Share: 20, Story: func(c *Chat) {
			c.TalkToBot()
			c.EndBeforeReply()
		}},
		warning: `web, the bot's reply arrived just after chat.ended.* or not at all`,
		Mapping: `select(.event != "closed") | %s`,
	},
	{
		Name: "the IDs differ on one channel",
		HelpDesk: HelpDesk{editMessages: edit("joined wrote solved", func(c *Chat, m *deskMessage) {
			if c.Channel == "whatsapp" {
				m.Fields["chat"] = "+" + c.ID
			}
		})},
		warning: `whatsapp, no human agent appears, while the agents' events match no chat.* the same ID .* alias`,
		Mapping: `(.chat | strings) |= ltrimstr("+") | %s`,
	},
	{
		Name: "the bot ends the chat before the request",
		HelpDesk: HelpDesk{Share: 20, Story: func(c *Chat) {
			c.TalkToBot()
			c.Truth.Escalated++
			c.Send(time.Second, "closed")["reason"] = "handover"
			c.Send(2*time.Second, "escalated")
			c.Accept()
			c.End("solved")
		}},
		Mapping: `select(.reason != "handover") | %s`,
	},
}

// Healthy lists the help desks that must be counted correctly without a warning.
var Healthy = []SetUp{
	{
		Name:     "closed at night",
		HelpDesk: HelpDesk{OpensAt: OpenBetween(7)},
	},
	{
		Name:     "closed at night, and reports no messages",
		HelpDesk: HelpDesk{OpensAt: OpenBetween(7), onlyAccepts: true},
	},
	{
		Name:     "closed on weekends",
		HelpDesk: HelpDesk{OpensAt: OpenBetween(5)},
	},
	{
		Name: "email cases last for days",
		HelpDesk: HelpDesk{Channels: []string{"web", "email"}, Share: 50, DeskStory: func(c *Chat) {
			c.Accept()
			if c.Channel == "email" {
				c.Send(c.UpTo(20*time.Hour), "wrote")
				c.Send(c.UpTo(27*time.Hour), "question")
				c.Send(time.Minute, "wrote")
			}
			c.End("solved")
		}},
	},
	{
		Name: "a user confirms after the timeout",
		HelpDesk: HelpDesk{Channels: []string{"whatsapp"}, Share: 30, DeskStory: func(c *Chat) {
			c.Accept()
			c.Send(20*time.Hour, "wrote")
			c.Send(5*time.Hour, "question")
			c.End("solved")
		}},
	},
	{
		Name: "agents begin conversations",
		HelpDesk: HelpDesk{Channels: []string{"whatsapp"}, Share: 20, Story: func(c *Chat) {
			c.Send(time.Hour, "wrote") // Before the first event of any bot, this message would be rejected.
			c.Send(c.UpTo(2*time.Hour), "question")
			c.Send(time.Minute, "wrote")
			c.Send(time.Minute, "solved")
		}},
	},
	{
		Name: "a second request after the agent has gone home",
		HelpDesk: HelpDesk{Channels: []string{"whatsapp"}, Share: 15, DeskStory: func(c *Chat) {
			c.Accept()
			pause := time.Hour + c.UpTo(8*time.Hour)
			c.Now = c.Now.Add(pause - 20*time.Second)
			c.request()
			if pause < 4*time.Hour { // The human agent still counts as present, so nobody waits.
				c.Now = c.Now.Add(4 * oneDay)
				return
			}
			c.Truth.Chats++ // On a messenger, the user has come back for a new chat.
			c.Truth.Escalated++
			c.miss()
		}},
	},
	{
		Name: "acceptances overtake the transcript",
		HelpDesk: HelpDesk{Channels: []string{"voice"}, onlyAccepts: true, editMessages: func(c *Chat) {
			request := slices.IndexFunc(c.Messages, func(m deskMessage) bool { return m.Fields["event"] == "escalated" })
			for i := range request + 1 {
				c.Messages[i].Stored = c.Messages[request].At.Add(time.Minute)
			}
		}},
	},
	{
		Name: "the bot ends the chat at the handover",
		HelpDesk: HelpDesk{Share: 100, DeskStory: func(c *Chat) {
			c.Send(0, "closed")["reason"] = "handover"
			c.Accept()
			c.End("solved")
		}},
	},
	{Name: "always open"},
	{Name: "without chat.ended", HelpDesk: HelpDesk{neverEnds: true}},
	{Name: "closed on weekends, with a long timeout", HelpDesk: HelpDesk{OpensAt: OpenBetween(5)}, Timeout: "72h"},
	{Name: "understaffed", HelpDesk: HelpDesk{meanWait: 40 * time.Minute, missed: 60, ownChats: 30}},
	{Name: "nobody answers", HelpDesk: HelpDesk{missed: 100}},
	{Name: "95% of the chats are its own", HelpDesk: HelpDesk{ChatsPerDay: 30, ownChats: 2500}},
	{Name: "agents step in", HelpDesk: HelpDesk{Share: 5, Story: func(c *Chat) {
		c.TalkToBot()
		c.Truth.Escalated++
		c.Send(time.Minute, "wrote")
		c.End("solved")
	}}},
	{Name: "tickets", HelpDesk: HelpDesk{Share: 20, Story: func(c *Chat) {
		c.TalkToBot()
		c.Truth.Escalated++
		c.Send(time.Second, "ticket")
		c.End("closed")
		c.Send(c.UpTo(48*time.Hour), "wrote")
		c.Now = c.Now.Add(48 * time.Hour)
	}}},
	{Name: "follow-ups", HelpDesk: HelpDesk{neverEnds: true, Share: 50, DeskStory: func(c *Chat) {
		c.Accept()
		c.Send(c.UpTo(48*time.Hour), "wrote")
	}}},
	{Name: "most users leave the queue", HelpDesk: HelpDesk{Share: 65, DeskStory: func(c *Chat) {
		patience := c.UpTo(10 * time.Minute)
		c.Send(patience, "closed")
		c.Send(time.Minute, "joined")
		c.Send(time.Minute, "wrote")
		c.miss()
		if patience <= 30*time.Second { // This looks like a bot that ends its session at the handover.
			c.Truth.Missed--
			c.Truth.Accepted++
			c.Truth.WaitSeconds += (patience + time.Minute).Seconds()
		}
	}}},
	{Name: "agents clean up expired requests", HelpDesk: HelpDesk{Share: 25, DeskStory: func(c *Chat) {
		c.Send(30*time.Hour, "joined")
		c.Send(time.Second, "solved")
		c.miss()
	}}},
	{Name: "impatient users", HelpDesk: HelpDesk{Share: 30, DeskStory: func(c *Chat) {
		c.Accept()
		c.Send(5*time.Minute, "escalated")
		c.Send(time.Minute, "wrote")
		c.End("solved")
	}}},
	{Name: "webhooks are retried", HelpDesk: HelpDesk{editMessages: edit("joined wrote solved", func(c *Chat, m *deskMessage) {
		m.Fields["id"] = m.At.Unix()
		if c.Sometimes(10) {
			c.Messages = append(c.Messages, deskMessage{m.At, m.Stored.Add(10 * time.Minute), maps.Clone(m.Fields)})
		}
	})}},
}

// These patterns match the warnings of check, and those of a page or a report.
var (
	PossibleProblem = regexp.MustCompile(`(?m)^Possible problem: .*`)
	PageWarning     = regexp.MustCompile(`In events from bot [^<\n]*|Nearly all events[^<]*`)
)

// RequireWarnings checks that a text has warnings only if the set-up is miscounted, and that each of them names the right cause.
func (s *SetUp) RequireWarnings(t *testing.T, text string, warning *regexp.Regexp) []string {
	t.Helper()
	found := warning.FindAllString(html.UnescapeString(text), -1)
	if s.warning == "" {
		require.Empty(t, found)
		return nil
	}
	require.NotEmpty(t, found, text)
	for _, w := range found {
		require.Regexp(t, `shop[:,] in \d+ of \d+ (sampled )?(handovers|chats) on `+s.warning, w)
	}
	return found
}

// Flags returns the flags for a mapping and an optional timeout.
func Flags(t *testing.T, mapping, timeout string) []string {
	t.Helper()
	flags := []string{"--mapping.file=" + testutil.TempFile(t, "support.jq", mapping)}
	if timeout != "" {
		flags = append(flags, "--config.file="+testutil.TempFile(t, "config.yml", "chats: {operator_timeout: "+timeout+"}"))
	}
	return flags
}

// UntilWednesday returns messages that end on a Wednesday afternoon, so that the last 1,000 of them span no weekend.
func (s *SetUp) UntilWednesday() []embedded.Message {
	messages, _ := s.Simulate(2)
	end := Start.Add((9*24 + 15) * time.Hour)
	return slices.DeleteFunc(messages, func(m embedded.Message) bool { return m.Stored.After(end) })
}
