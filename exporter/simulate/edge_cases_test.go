package simulate

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// chatHistory records what has been observed of one chat.
type chatHistory struct {
	// user is the bot name and user ID, and is set only for web chats. last is the type of the
	// chat's most recent event.
	user, last          string
	began, stored       time.Time
	latest              int64 // latest event time
	outreach            bool
	replied             bool
	ended               bool
	deviceKnown, header bool // whether the device is known, and whether the first event had a User-Agent
	headers, writes     int
	clicked, echoed     bool  // whether the last event was a quick-reply click, or the user message that repeats such a click
	operator            bool  // whether the last click was on the handover button
	requested           int64 // event time of the first handover request; 0 for none
	helped              bool  // a human agent took part
	ratings             map[string]event.Rating
	surveyScore         event.Score
}

// edgeCases counts occurrences of unusual situations.
type edgeCases struct {
	chats map[string]*chatHistory
	tabs  map[string]*chatHistory // each user's latest web chat
	n     map[string]int
}

func (c *edgeCases) scan(t *testing.T, at time.Time, e *event.Event) {
	t.Helper()
	if e.Chat == "" || isAIEvent(e) {
		return
	}
	s := c.chats[e.Chat]
	if s == nil {
		s = &chatHistory{began: at, ratings: map[string]event.Rating{}, outreach: e.Proactive, deviceKnown: hasDevice(e), header: e.UserAgent != ""}
		c.chats[e.Chat] = s
		if e.Proactive {
			c.n["outreach on "+e.Channel]++
		}
		if e.Channel == "web" && e.User != "" {
			s.user = e.Bot + " " + e.User
			if other := c.tabs[s.user]; other != nil && !other.ended && at.Sub(other.began) < 2*time.Minute {
				c.n["second tab"]++
			}
			c.tabs[s.user] = s
		}
	} else {
		c.order(t, s, at, e)
	}
	switch {
	case !s.deviceKnown && hasDevice(e):
		c.n["named later"]++
		s.deviceKnown = true
	case e.UserAgent != "":
		s.headers++
	}
	c.handover(s, at, e)
	c.corrections(s, e)
	switch e.Kind {
	// If chat.started arrives after the bot's greeting, the events were only reordered. The user
	// opened the chat, so it does not count as started by the bot.
	case event.ChatStarted:
		s.outreach = false
	case event.MessageBot:
		if s.ended {
			c.n["goodbye after the end"]++
		}
	case event.MessageUser:
		s.writes++
		if s.writes == 3 && s.header && s.headers == 1 {
			c.n["user agent at the beginning only"]++
		}
		if s.writes > 1 && at.Sub(s.stored) > 30*time.Minute && at.Sub(time.Unix(0, e.Time)) < time.Minute && e.Channel == "web" {
			c.n["back after the idle timeout"]++
		}
	case event.ChatEnded:
		s.ended = true
	}
	if s.outreach && !s.replied && (e.Kind == event.MessageUser || e.Kind == event.ElementClicked) {
		c.n["reply to outreach"]++
		s.replied = true
	}
	s.stored, s.last = at, e.Kind.String()
	s.latest = max(s.latest, e.Time)
}

func hasDevice(e *event.Event) bool { return e.Device != "" || e.Browser != "" || e.UserAgent != "" }

// order checks that a chat's event times do not decrease, except for late events and events
// reordered by a few seconds.
func (c *edgeCases) order(t *testing.T, s *chatHistory, at time.Time, e *event.Event) {
	t.Helper()
	if e.Time >= s.latest || at.Sub(time.Unix(0, e.Time)) > time.Minute {
		return
	}
	if gap := at.Sub(s.stored); gap > time.Duration(maxReorderDelay) {
		t.Errorf("out-of-order %v arrived %v after the later event", e.Kind, gap)
	}
	c.n[s.last+" before "+e.Kind.String()]++
}

func (c *edgeCases) handover(s *chatHistory, at time.Time, e *event.Event) {
	night := at.Hour() < 8 // no human agent works from midnight to 8:00, even to finish a chat
	clicked, echoed, operator := s.clicked, s.echoed, s.operator
	s.clicked, s.echoed = false, false
	switch e.Kind {
	case event.ElementClicked:
		s.clicked, s.operator = e.Element == event.QuickReply, e.Operator
	case event.MessageUser:
		s.echoed = clicked && e.Input == event.InputButton
		if s.echoed && !operator {
			c.n["echo of a quick reply"]++
		}
	case event.HandoverRequested:
		switch {
		case echoed && e.Cause != event.CauseAbsent:
			c.n["cause after an echo"]++
		case echoed && operator:
			c.n["echo of the operator button, then a request"]++
		case echoed:
			c.n["echo of a quick reply, then a request"]++
		}
		if night {
			c.n["request at night"]++
		}
		if s.outreach && s.requested == 0 {
			c.n["request after outreach"]++
		}
		if s.requested == 0 {
			s.requested = e.Time
		}
	case event.HandoverAccepted, event.MessageOperator:
		wait := time.Duration(e.Time - s.requested)
		switch {
		case s.requested == 0 && !s.helped:
			c.n["unasked "+e.Kind.String()]++
		case e.Kind == event.HandoverAccepted && wait >= 30*time.Minute && wait < 62*time.Minute:
			c.n["slow operator"]++
		}
		s.helped = true
		if night {
			c.n["operator at night"]++
		}
	}
}

func (c *edgeCases) corrections(s *chatHistory, e *event.Event) {
	when := map[bool]string{false: "in the chat", true: "after it"}[s.ended]
	switch e.Kind {
	case event.FeedbackGiven:
		if was := s.ratings[e.Message]; was != event.Unrated && was != e.Rating {
			c.n["rating changed "+when]++
		}
		s.ratings[e.Message] = e.Rating
	case event.CSATSubmitted:
		if s.surveyScore != 0 {
			c.n["vote changed "+when]++
			if s.surveyScore == e.CSATRating() {
				c.n["vote repeated"]++
			}
		}
		s.surveyScore = e.CSATRating()
	}
}

// The simulator produces edge cases on purpose, such as changed ratings and events out of order.
// Each must occur within a simulated day, but not too often.
func TestEdgeCasesOccurAtPlausibleRates(t *testing.T) {
	testutil.Slow(t)
	s := New(Config{Seed: 1, Start: monday})
	c := edgeCases{chats: map[string]*chatHistory{}, tabs: map[string]*chatHistory{}, n: map[string]int{}}
	for {
		at, e := s.Next()
		if at.Sub(monday) >= 24*time.Hour {
			break
		}
		c.scan(t, at, e)
	}
	t.Log(c.n)
	for what, limits := range map[string][2]int{
		"outreach on web":                             {100, 700},
		"outreach on whatsapp":                        {500, 1500},
		"reply to outreach":                           {150, 500},
		"request after outreach":                      {10, 100},
		"echo of a quick reply":                       {1000, 8000},
		"echo of a quick reply, then a request":       {50, 1000},
		"echo of the operator button, then a request": {100, 2000},
		"cause after an echo":                         {0, 0},
		"slow operator":                               {10, 100},
		"request at night":                            {50, 1000},
		"operator at night":                           {0, 0},
		"unasked handover.accepted":                   {20, 500},
		"unasked message.operator":                    {20, 500},
		"rating changed in the chat":                  {100, 3000},
		"rating changed after it":                     {10, 300},
		"vote changed in the chat":                    {10, 500},
		"vote changed after it":                       {10, 300},
		"vote repeated":                               {0, 0},
		"second tab":                                  {100, 600},
		"named later":                                 {100, 2000},
		"user agent at the beginning only":            {500, 8000},
		"goodbye after the end":                       {200, 2000},
		"back after the idle timeout":                 {10, 300},
		"message.bot before message.user":             {20, 600},
		"handover.accepted before handover.requested": {1, 100},
		"message.user before chat.started":            {5, 100},
	} {
		t.Run(what, func(t *testing.T) {
			assert.GreaterOrEqual(t, c.n[what], limits[0])
			assert.LessOrEqual(t, c.n[what], limits[1])
		})
	}
}

func TestAdjustCanDisableSlowAgentsAndOutreachReplies(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true, Adjust: func(_ time.Time, _, _ string, b *Behavior) {
		b.SlowShare, b.OperatorWait, b.ReplyShare = 0, 5, 0
	}})
	c := edgeCases{chats: map[string]*chatHistory{}, tabs: map[string]*chatHistory{}, n: map[string]int{}}
	for range 100_000 {
		at, e := s.Next()
		c.scan(t, at, e)
	}
	assert.Zero(t, c.n["slow operator"])
	assert.Zero(t, c.n["reply to outreach"])
	assert.Positive(t, c.n["operator at night"], "Flat keeps human agents on duty")
}
