package verdict

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	minUnansweredRun   = 8    // chats in a row, from different users
	unansweredRunAlpha = 1e-6 // probability with which such a run may occur by chance
)

func engaged(s *sample) bool { return s.owns && s.End.Outcome != session.Unengaged }

// checkLatestReplies raises a doubt if the latest chats all went unanswered. An outage that began
// recently is too small a part of the period to move its KPIs.
func (c *comparer) checkLatestReplies() {
	botMessages := c.Counter(chats.BotMessagesPerChat.PerChat.Numerator, "")
	neverAnswered := func(s *sample) bool { return s.End.Outcome == session.Abandoned && botMessages.In(s.Record) == 0 }
	users := map[int]bool{}
	for i := len(c.new.samples) - 1; i >= 0; i-- {
		if s := &c.new.samples[i]; engaged(s) {
			if !neverAnswered(s) {
				break
			}
			users[s.cluster] = true
		}
	}
	if len(users) < minUnansweredRun {
		return
	}
	unanswered, all := 1.0, 2.0 // a baseline without unanswered chats does not prove that they are impossible
	for _, p := range c.baseline {
		for i := range p.samples {
			if s := &p.samples[i]; engaged(s) {
				unanswered += oneIf(neverAnswered(s))
				all++
			}
		}
	}
	if math.Pow(unanswered/all, float64(len(users))) < unansweredRunAlpha {
		c.passingDoubt("BotSilent", "The bot did not reply to any of the last %d users.", len(users))
	}
}
