package reference

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// ratedMessage is a remembered message that was rated or can be rated. The list model.messages is
// ordered by when each message was last sent or rated, oldest first.
type ratedMessage struct {
	chat    ChatKey
	message string
	agent   *agent
	rating  string    // empty if not rated yet
	session int       // serial number of the chat in which it was rated; 0 if no started chat was open
	touched time.Time // stream time when it was last sent or rated
}

// csatRating is the remembered survey of a chat, and its rating. model.csat is ordered from oldest to newest.
type csatRating struct {
	key     ChatKey
	score   int // 0 if the user has not answered
	offered bool
	last    time.Time // stream time when the survey was last offered or answered, or the chat closed as escalated

	escalated bool   // the chat has closed as escalated
	handler   string // who had the chat at the latest score
}

// expireRatings forgets messages and CSAT ratings that have not been sent or rated for the duration
// Options.FeedbackWindow.
func (f *model) expireRatings() {
	f.messages = slices.DeleteFunc(f.messages, func(m *ratedMessage) bool { return f.hasPassed(m.touched, f.opt.FeedbackWindow) })
	f.csat = slices.DeleteFunc(f.csat, func(v *csatRating) bool { return f.hasPassed(v.last, f.opt.FeedbackWindow) })
	f.forgetSegments(func(s closedSegment) bool { return f.hasPassed(s.closed, f.opt.FeedbackWindow) })
}

// touch returns the record of a message and marks it as most recently used. If the limit is
// exceeded, it evicts the least recently used record.
func (f *model) touch(key ChatKey, message string) *ratedMessage {
	is := func(m *ratedMessage) bool { return m.chat == key && m.message == message }
	m := &ratedMessage{chat: key, message: message}
	if i := slices.IndexFunc(f.messages, is); i >= 0 {
		m = f.messages[i]
		f.messages = slices.Delete(f.messages, i, i+1)
	}
	m.touched = f.clock
	f.messages = append(f.messages, m)
	f.messages = latest(f.messages, f.opt.FeedbackMax)
	return m
}

// rememberMessage records a bot message that may be rated later. The message must have an ID, and
// must either be reviewable or name an agent.
//
// Decision: Other messages have no effect, even if their ID is already remembered.
//
// Decision: If several messages share an ID, the last message with an agent determines the agent.
// Resending a message keeps its rating.
func (f *model) rememberMessage(key ChatKey, ev timedEvent) {
	if ev.Message == "" || (!ev.Reviewable && ev.Agent.ID == "") {
		return
	}
	m := f.touch(key, ev.Message)
	if a := agentOf(ev); a != nil {
		m.agent = a
	}
}

// rate counts the first rating of a message, or a change if the rating differs from the previous
// rating. The rating "none" withdraws a rating. It counts as a change, but has no effect on an
// unrated message. c is nil if the chat is not open.
//
// If the chat is open and has started, rate also updates the chat's counts of positive and negative
// ratings. The previous rating is only subtracted if it was given in this chat, and not in an
// earlier chat with the same ID. A rating that is repeated in a later chat therefore counts in both
// chats.
func (f *model) rate(key ChatKey, c *chat, ev timedEvent, p pair) {
	rating := ev.Rating.String()
	if rating == "none" && !f.isRated(key, ev.Message) {
		return
	}
	m := f.touch(key, ev.Message)
	before := m.rating
	f.addRating(p, before, -1)
	f.addRating(p, rating, 1)
	if before == "" {
		f.series.add("bot_feedback_total", p.labels(labels{"rating": rating}), 1)
		f.countAgentFeedback(m, ev, p)
	} else if before != rating {
		f.series.add("bot_feedback_changes_total", p.labels(labels{"from": before, "to": rating}), 1)
	}
	session := 0 // serial number of the chat that gets the rating; 0 if no started chat is open
	if c != nil && c.started {
		session = c.session
		if m.session != session {
			before = ""
		}
		c.addToMix(before, -1)
		c.addToMix(rating, 1)
	}
	m.rating = rating
	m.session = session
}

func (f *model) isRated(key ChatKey, message string) bool {
	return slices.ContainsFunc(f.messages, func(m *ratedMessage) bool { return m.chat == key && m.message == message && m.rating != "" })
}

// addRating adds n to the gauge of current ratings.
func (f *model) addRating(p pair, rating string, n float64) {
	if slices.Contains(ratings, rating) {
		f.series.add("bot_feedback_ratings", p.labels(labels{"rating": rating}), n)
	}
}

func (c *chat) addToMix(rating string, n int) {
	switch rating {
	case "positive":
		c.positive += n
	case "negative":
		c.negative += n
	}
}

// countAgentFeedback attributes a first rating to the event's agent or, failing that, to the
// remembered agent of the rated message.
func (f *model) countAgentFeedback(m *ratedMessage, ev timedEvent, p pair) {
	a := agentOf(ev)
	if a == nil {
		a = m.agent
	}
	if a == nil {
		return
	}
	l := p.labels(f.agentLabels("bot_agent_feedback_total", a, p))
	l["rating"] = ev.Rating.String()
	f.series.add("bot_agent_feedback_total", l, 1)
}

// applyCSAT counts a CSAT rating for the most recently started chat with the given key. It counts
// either a first rating or a changed score, after conversion to the scale from 1 to 5. Repeating
// the same score only extends how long the rating is remembered.
//
// Decision: CSAT ratings have their own table, with the same size limit as the table of messages.
func (f *model) applyCSAT(key ChatKey, ev timedEvent, p pair) {
	score := 1 + int(math.Floor(4*float64(ev.Score-1)/float64(ev.Scale-1)+0.5))
	v := f.touchSurvey(key)
	f.addCSAT(p, score, 1)
	if v.score == 0 {
		f.series.observe("bot_csat_score", p.labels(nil), float64(score))
	} else {
		f.addCSAT(p, v.score, -1)
	}
	if v.score != 0 && v.score != score {
		f.series.add("bot_csat_changes_total", p.labels(labels{"from": fmt.Sprint(v.score), "to": fmt.Sprint(score)}), 1)
	}
	if v.score != score {
		f.countSegmentVote(key, ev, p, v.score, score)
	}
	f.countHandlerVote(v, p, score)
	v.score = score
}

// countHandlerVote counts a CSAT rating for the bot or, after a handover, for the human agents.
func (f *model) countHandlerVote(v *csatRating, p pair, score int) {
	c := f.find(v.key)
	handedOver := c != nil && c.isEscalated()
	if c == nil || !c.started {
		handedOver = handedOver || v.escalated || f.caseOf(v.key) != nil
	}
	handler := "bot"
	if handedOver || v.handler == "operator" {
		handler = "operator"
	}
	l := p.labels(labels{"handler": handler})
	change := score - v.score
	if handler != v.handler {
		f.series.add("bot_csat_handler_votes_total", l, 1)
		change = score
	}
	f.series.add("bot_csat_handler_points_total", l, float64(max(0, change)))
	f.series.add("bot_csat_handler_reduced_points_total", l, float64(max(0, -change)))
	v.handler = handler
}

// offerSurvey counts the survey of the most recently started chat with the given key, unless it is a reminder.
func (f *model) offerSurvey(key ChatKey, p pair) {
	if v := f.touchSurvey(key); !v.offered {
		v.offered = true
		f.series.add("bot_csat_offered_total", p.labels(nil), 1)
	}
}

// touchSurvey returns the record of a chat's survey and marks it as most recently used.
func (f *model) touchSurvey(key ChatKey) *csatRating {
	v := &csatRating{key: key}
	if i := slices.IndexFunc(f.csat, func(v *csatRating) bool { return v.key == key }); i >= 0 {
		v = f.csat[i]
		f.csat = slices.Delete(f.csat, i, i+1)
	}
	v.last = f.clock
	f.csat = latest(append(f.csat, v), f.opt.FeedbackMax)
	return v
}

// addCSAT adds n ratings with the given score to the CSAT gauges.
func (f *model) addCSAT(p pair, score, n int) {
	f.series.add("bot_csat_votes", p.labels(labels{"score": fmt.Sprint(score)}), float64(n))
	f.series.add("bot_csat_points", p.labels(nil), float64(n*score))
}
