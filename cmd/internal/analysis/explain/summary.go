package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// tally is what events of one bot on one channel did.
type tally struct {
	bot, channel string

	events, ignored, repeated int
	asked, answered           int // messages of users, and answers
	requests, accepted        int // of and by humans
	sent, reused              int // messages, and parts of a message that came after another one was sent
	votes                     int // on a scale of which the event says nothing
	best                      uint8
	users                     int
	errors, topics            variety
	agents, keys              variety
	sources                   variety // of chats

	chats    int // closed ones that a user started
	nameless int // of them, without a known user
	wordless int // of them, without a message of the user, who chose a quick reply
	botOnly  int // closed ones that no user started, those with a proactive message aside
	single   int // closed ones of one event
	outcomes [session.Contained + 1]int

	timed   int           // events with a time
	clamped int           // whose time was not believed
	ahead   int           // that happened more than a second after they were stored, as far as believed
	least   time.Duration // smallest delay of those that are believed
}

// variety counts how often a field was there and, up to a limit, its different values.
type variety struct {
	given  int
	values map[string]struct{}
}

func (v *variety) add(value string) {
	if value == "" {
		return
	}
	if v.values == nil {
		v.values = map[string]struct{}{}
	}
	v.given++
	if _, ok := v.values[value]; !ok && len(v.values) < 1000 {
		v.values[strings.Clone(value)] = struct{}{}
	}
}

// free reports whether the values look like text that somebody wrote: each of them would be a label.
func (v *variety) free() bool { return len(v.values) > 20 && 2*len(v.values) > v.given }

func (t *Explainer) pair(e *event.Event) *tally {
	for _, p := range t.pairs {
		if p.bot == e.Bot && p.channel == e.Channel {
			return p
		}
	}
	p := &tally{bot: strings.Clone(e.Bot), channel: strings.Clone(e.Channel)}
	t.pairs = append(t.pairs, p)
	return p
}

func (p *tally) count(f *session.Fact) {
	p.events++
	p.errors.add(f.Error)
	p.topics.add(f.Event.Topic)
	p.keys.add(f.Key)
	if f.Kind == event.AgentTriggered {
		p.agents.add(f.Agent.ID)
	}
	switch f.Kind {
	case event.MessageUser:
		p.asked++
	case event.HandoverRequested:
		p.requests++
	case event.HandoverAccepted:
		p.accepted++
	case event.CSATSubmitted:
		if f.Scale == event.DefaultScale {
			p.votes, p.best = p.votes+1, max(p.best, f.Score)
		}
	}
	if f.Answers {
		p.answered++
	}
	if f.NewUser {
		p.users++
	}
	switch delay := time.Duration(f.Stored - f.At); {
	case !f.HasTime:
		return
	case f.Clamped != session.Unclamped:
		p.clamped++
	case p.timed == p.clamped || delay < p.least:
		p.least = delay
	}
	if p.timed++; f.At > f.Stored+int64(time.Second) {
		p.ahead++
	}
}

func (p *tally) close(c *chat, ended *session.Chat) {
	if c.events == 1 {
		p.single++
	}
	switch {
	case ended.Started:
		p.chats++
		p.sources.add(c.source)
		p.outcomes[ended.Outcome]++
		if !c.seen {
			p.nameless++
		}
		if ended.Outcome == session.Unengaged && c.chose {
			p.wordless++
		}
	case ended.ProactiveResult == session.NotProactive:
		p.botOnly++
	}
}

// few is how many chats can look alike by chance.
const few = 3

// manyVotes are so many that the best score is hardly missing by chance.
const manyVotes = 20

// checks find what looks like a mistake in how a bot is wired. Each returns a sentence, or nothing.
var checks = []func(*tally) string{
	func(p *tally) string {
		return when(p.asked > 0 && p.answered == 0, "the bot never answers (user messages: %d); send message.bot for each of its answers, with "+
			"the same data.chat", p.asked)
	},
	func(p *tally) string {
		return when(p.botOnly > few && p.chats == 0, "in all %d chats only the bot speaks; send message.user for what the user writes", p.botOnly)
	},
	func(p *tally) string {
		return when(p.wordless > 0, "clicks on quick replies without a message.user leave chats unengaged: %d of %d; send message.user with "+
			"data.input button for each such click, too", p.wordless, p.chats)
	},
	func(p *tally) string {
		return when(p.nameless*10 > p.chats, "chats without a user: %d of %d; name the user in data.user", p.nameless, p.chats)
	},
	func(p *tally) string {
		return when(p.single > few && p.single == p.chats+p.botOnly,
			"each of %d chats has one event only; data.chat must stay the same for a whole chat", p.single)
	},
	func(p *tally) string {
		return when(p.users == 1 && p.chats > few, "all %d chats are of one user; data.user must be the end user's id", p.chats)
	},
	func(p *tally) string {
		return when(p.accepted > 0 && p.requests == 0, "operators take over (%d), but nobody asked for them; send handover.requested when the "+
			"user does", p.accepted)
	},
	func(p *tally) string {
		return when(p.reused > few && p.reused*4 > p.sent,
			"messages with the id of one before: %d of %d, and they count as parts of it; data.message must be another one for each message",
			p.reused, p.sent)
	},
	func(p *tally) string {
		return when(p.votes >= manyVotes && p.best < event.DefaultScale,
			"no vote of %d is above %d; if that is the best, send it as data.scale", p.votes, p.best)
	},
	func(p *tally) string {
		n := len(p.sources.values) // many are processes of one assistant
		return when(n == 2 || n == 3, "chats come from %d sources, %s, and count as those of one assistant; if there are more, give each a "+
			"data.bot of its own", n, strings.Join(slices.Sorted(maps.Keys(p.sources.values)), " and "))
	},
	func(p *tally) string { return p.errors.check("data.error", "timeout") },
	func(p *tally) string { return p.topics.check("data.topic", "delivery") },
	func(p *tally) string { return p.agents.check("data.agent.id", "parcel-tracking") },
	func(p *tally) string { return p.keys.check("data.event", "order-placed") },
	func(p *tally) string {
		return when(p.clamped*10 > p.events, "times too far from when the event was stored: %d of %d; check the bot's clock and time zone",
			p.clamped, p.events)
	},
	func(p *tally) string {
		return when(p.least >= late, "every event is at least %s late; check the bot's clock and time zone", length(int64(p.least)))
	},
	func(p *tally) string {
		return when(p.ahead*10 > p.events, "events happen up to %s after they are stored; check the bot's clock", length(int64(-p.least)))
	},
	func(p *tally) string {
		return when(p.timed < p.events, "events without a time: %d of %d; they count as of when they are stored, and in a file as of the event "+
			"before them", p.events-p.timed, p.events)
	},
	func(p *tally) string {
		return when(p.repeated > few && p.repeated*10 > p.events,
			"events whose id was there before: %d, and %d others; each event needs an id of its own", p.repeated, p.events)
	},
	func(p *tally) string {
		return when(p.events == 0 && p.ignored > 0, "all events have env test and do not count; leave env out in production")
	},
}

func (v *variety) check(field, example string) string {
	return when(v.free(), "%s has %d different values in %d events, and each becomes a label; send a short, fixed name such as %s", field,
		len(v.values), v.given, example)
}

func when(holds bool, format string, args ...any) string {
	if !holds {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// Summary returns a line for each bot and channel with the outcomes of its chats, and one for each thing that looks like a
// mistake. It counts closed chats only, so call End before.
func (t *Explainer) Summary() (counts, mistakes []string) {
	for _, p := range t.pairs {
		name := p.bot + " " + p.channel
		text := fmt.Sprintf("%s: chats of users: %d", name, p.chats)
		for o, n := range p.outcomes {
			if n > 0 {
				text += fmt.Sprintf(", %s: %d", session.Outcome(o), n)
			}
		}
		counts = append(counts, text)
		for _, check := range checks {
			if d := check(p); d != "" {
				mistakes = append(mistakes, name+": "+d)
			}
		}
	}
	return counts, mistakes
}
