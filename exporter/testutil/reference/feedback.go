package reference

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// ratedMessage is a rated or rateable message that is remembered. The slice that holds them begins with the least recently touched.
type ratedMessage struct {
	chat    ChatKey
	message string
	agent   *agent
	rating  string    // empty: not rated yet
	session int       // of the chat that it was rated in, 0 where none was open
	touched time.Time // sent or rated, fold clock
}

// vote is what is remembered of the votes of a chat. The slice that holds them begins with the least recent.
type vote struct {
	key   ChatKey
	score int
	last  time.Time // fold clock
}

// forgetRatingsAndVotes: each is forgotten the feedback window after it was last touched, to the nanosecond.
func (f *fold) forgetRatingsAndVotes() {
	f.messages = slices.DeleteFunc(f.messages, func(m *ratedMessage) bool { return f.hasPassed(m.touched, f.opt.FeedbackWindow) })
	f.votes = slices.DeleteFunc(f.votes, func(v *vote) bool { return f.hasPassed(v.last, f.opt.FeedbackWindow) })
}

// touch returns what is remembered of a message, which becomes the most recently touched. Beyond the limit, the least recently
// touched is forgotten.
func (f *fold) touch(key ChatKey, message string) *ratedMessage {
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

// sent remembers a message of the bot that has an id and is reviewable or names an agent.
//
// Decision: one that is neither touches nothing, even if its id is remembered.
// Decision: of several messages with one id, the last that names an agent gives the agent. A rating outlives a message sent again.
func (f *fold) sent(key ChatKey, ev happening) {
	if ev.Message == "" || !ev.Reviewable && ev.Agent.ID == "" {
		return
	}
	m := f.touch(key, ev.Message)
	if a := agentOf(ev); a != nil {
		m.agent = a
	}
}

// rate counts a rating: the first of a message, or a change if it differs from the one before; none is one of them, but of a message
// that has no rating it does nothing. The chat is nil if it is not open.
//
// Mix: a rating is given in the open chat if that has started, else in none, and adds to it. A different one takes the former out
// only if that was given in the same chat; the same again adds to a chat that it was not given in before.
func (f *fold) rate(key ChatKey, c *chat, ev happening, p pair) {
	rating := ev.Rating.String()
	if rating == "none" && !f.isRated(key, ev.Message) {
		return
	}
	m := f.touch(key, ev.Message)
	before := m.rating
	f.rated(p, before, -1)
	f.rated(p, rating, 1)
	if before == "" {
		f.series.add("bot_feedback_total", p.labels(labels{"rating": rating}), 1)
		f.countAgentFeedback(m, ev, p)
	} else if before != rating {
		f.series.add("bot_feedback_changes_total", p.labels(labels{"from": before, "to": rating}), 1)
	}
	session := 0 // none
	if c != nil && c.started {
		session = c.session
		if m.session != session {
			before = ""
		}
		c.addToMix(before, -1)
		c.addToMix(rating, 1)
	}
	m.rating, m.session = rating, session
}

func (f *fold) isRated(key ChatKey, message string) bool {
	return slices.ContainsFunc(f.messages, func(m *ratedMessage) bool { return m.chat == key && m.message == message && m.rating != "" })
}

// rated adds a rating to those that stand, or takes it out.
func (f *fold) rated(p pair, rating string, n float64) {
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

// countAgentFeedback counts a first rating for the agent of the event, else of the rated message while it is remembered.
func (f *fold) countAgentFeedback(m *ratedMessage, ev happening, p pair) {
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

// vote counts a vote for the last chat that started under its key: the first of a chat, or a change if the score differs from the one
// before. The same score again changes nothing but how long the vote is remembered. Scores are those of a scale from 1 to 5.
//
// Decision: votes have a table of their own, with the same limit as the one of messages.
func (f *fold) vote(key ChatKey, ev happening, p pair) {
	score := 1 + int(math.Floor(4*float64(ev.Score-1)/float64(ev.Scale-1)+0.5))
	v := &vote{key: key, score: score}
	f.stands(p, score, 1)
	if i := slices.IndexFunc(f.votes, func(v *vote) bool { return v.key == key }); i >= 0 {
		v = f.votes[i]
		f.stands(p, v.score, -1)
		f.votes = slices.Delete(f.votes, i, i+1)
		if v.score != score {
			f.series.add("bot_csat_changes_total", p.labels(labels{"from": fmt.Sprint(v.score), "to": fmt.Sprint(score)}), 1)
			v.score = score
		}
	} else {
		f.series.observe("bot_csat_score", p.labels(nil), float64(score))
	}
	v.last = f.clock
	f.votes = append(f.votes, v)
	f.votes = latest(f.votes, f.opt.FeedbackMax)
}

// stands adds a vote to those that stand, or takes it out.
func (f *fold) stands(p pair, score, n int) {
	f.series.add("bot_csat_votes", p.labels(labels{"score": fmt.Sprint(score)}), float64(n))
	f.series.add("bot_csat_points", p.labels(nil), float64(n*score))
}
