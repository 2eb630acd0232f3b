package simulate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Subject returns the default subject for an event, bot.events.<bot>.<channel>. Characters that are
// invalid or unsafe in a NATS subject token are replaced with underscores.
func Subject(bot, channel string) string {
	return "bot.events." + event.SubjectToken(bot) + "." + event.SubjectToken(channel)
}

// SubjectsLike returns a function for Pace.Subject that fills in the wildcards of a NATS subject
// pattern. A final ">" becomes the bot and the channel, so "chat.>" gives "chat.shop.web".
// Otherwise, the first "*" becomes the bot, and a second "*" the channel. A pattern without
// wildcards is used as the subject of all events.
func SubjectsLike(pattern string) (func(bot, channel string) string, error) {
	tokens := strings.Split(pattern, ".")
	wild := 0
	for i, t := range tokens {
		switch {
		case t == "*":
			wild++
		case t == ">" && i == len(tokens)-1:
			wild += 2
		case t == "" || strings.ContainsAny(t, "*> \t\r\n"):
			return nil, fmt.Errorf("invalid subject %q: expected a NATS subject such as bot.events.>", pattern)
		}
	}
	if wild > 2 {
		return nil, fmt.Errorf("invalid subject %q: too many wildcards; use either a final > or at most two *, which are replaced with the "+
			"bot and the channel", pattern)
	}
	return func(bot, channel string) string {
		out := slices.Clone(tokens)
		fill := []string{event.SubjectToken(bot), event.SubjectToken(channel)}
		for i, t := range out {
			switch t {
			case "*":
				out[i] = fill[0]
				fill = fill[1:]
			case ">":
				out[i] = strings.Join(fill, ".")
			}
		}
		return strings.Join(out, ".")
	}, nil
}
