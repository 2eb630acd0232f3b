package why

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
)

// Summarize returns the likely cause of an incident in one channel. The cases must include all channels of the bot.
func (c *Cases) Summarize(channel string, since, until time.Time) incident.Cause {
	a := c.Explain(since, until)
	if a.Causes == nil {
		return incident.Cause{}
	}
	first := &a.Causes[0]
	var names []string
	for _, v := range first.Values {
		switch v.Dimension {
		case chats.Channel: // The alert names its channel, and the problem of another channel does not explain it.
			if v.Name != channel {
				return incident.Cause{}
			}
		case chats.Source: // A source can contain a chat ID.
			names = append(names, "one event source")
		default:
			names = append(names, v.Quoted())
		}
	}
	evidence := strings.Join(describeCause(a.Question, first, false)[1:], "")
	return incident.Cause{Name: printable(strings.Join(names, ", ")), Evidence: printable(strings.TrimSpace(evidence))}
}
