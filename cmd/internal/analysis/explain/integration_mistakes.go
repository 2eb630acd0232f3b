package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter"
)

// channelStats summarizes the events of one bot on one channel.
type channelStats struct {
	bot, channel string

	events, ignored, duplicates int
	traced, directMessages      int // events that were derived from traces, and messages that were not
	userMessages, replies       int
	requests, accepted          int // handover requests and acceptances
	// messages counts the messages from users, bots and human agents. reusedIDs counts the messages
	// that repeat an earlier message ID although a different sender wrote last.
	messages, reusedIDs int
	csatRatings         int // number of CSAT ratings on the default scale
	maxScore            uint8
	users               int
	errors, topics      distinctValues
	agents, keys        distinctValues
	sources             distinctValues // CloudEvents source attributes of the chats
	segments            distinctValues // segments of the chats that a user started
	segmentChanges      int            // events that name another segment than their chat has

	chats       int // closed chats that a user started
	anonymous   int // user-started chats without a known user
	clickOnly   int // user-started chats in which the user clicked a quick reply but sent no message
	botOnly     int // closed chats that no user started, excluding proactive chats
	singleEvent int // closed chats with only one event
	outcomes    [session.Contained + 1]int

	timed    int           // events that have a time
	clamped  int           // events whose time was implausible and was replaced by the stored time
	tooOld   int           // clamped events whose time is in the past
	future   int           // events with a plausible time more than a second after their stored time
	minDelay time.Duration // smallest delay between a plausible event time and its stored time
}

// distinctValues counts how often a field was set, and collects up to 1000 of its distinct values.
type distinctValues struct {
	total  int
	values map[string]struct{}
}

func (v *distinctValues) add(value string) {
	if value == "" {
		return
	}
	if v.values == nil {
		v.values = map[string]struct{}{}
	}
	v.total++
	if _, ok := v.values[value]; !ok && len(v.values) < 1000 {
		v.values[strings.Clone(value)] = struct{}{}
	}
}

// looksLikeFreeText reports whether the values are too varied to be used as label values.
func (v *distinctValues) looksLikeFreeText() bool {
	return len(v.values) > 20 && 2*len(v.values) > v.total
}

func (t *Explainer) statsFor(e *event.Event) *channelStats {
	for _, p := range t.allStats {
		if p.bot == e.Bot && p.channel == e.Channel {
			return p
		}
	}
	p := &channelStats{bot: strings.Clone(e.Bot), channel: strings.Clone(e.Channel)}
	t.allStats = append(t.allStats, p)
	return p
}

func (p *channelStats) addEvent(f *session.Fact) {
	p.events++
	switch {
	case strings.HasPrefix(f.Event.Source, exporter.TraceSourcePrefix):
		p.traced++
	case f.Kind == event.MessageUser, f.Kind == event.MessageBot:
		p.directMessages++
	}
	p.errors.add(f.Error)
	p.topics.add(f.Event.Topic)
	p.keys.add(f.Key)
	if changesSegment(f) {
		p.segmentChanges++
	}
	if f.Kind == event.AgentTriggered {
		p.agents.add(f.Agent.ID)
	}
	switch f.Kind {
	case event.MessageUser:
		p.userMessages++
	case event.HandoverRequested:
		p.requests++
	case event.HandoverAccepted:
		p.accepted++
	case event.CSATSubmitted:
		if f.Scale == event.DefaultScale {
			p.csatRatings++
			p.maxScore = max(p.maxScore, f.Score)
		}
	}
	if f.IsFirstAnswer {
		p.replies++
	}
	if f.NewUser {
		p.users++
	}
	switch delay := time.Duration(f.Stored - f.At); {
	case !f.HasTime:
		return
	case f.Clamped != session.Unclamped:
		p.clamped++
		if f.Event.Time < f.Stored {
			p.tooOld++
		}
	case p.timed == p.clamped || delay < p.minDelay:
		p.minDelay = delay
	}
	p.timed++
	if f.At > f.Stored+int64(time.Second) {
		p.future++
	}
}

// reliesOnTraces reports whether the bot sends traces and no message events. If its chats are
// incomplete, the remedy is in the summary of its traces, and sending events would be bad advice.
func (p *channelStats) reliesOnTraces() bool { return p.traced > 0 && p.directMessages == 0 }

func (p *channelStats) addChat(c *openChat, ended *session.Chat) {
	if c.events == 1 {
		p.singleEvent++
	}
	switch {
	case ended.Started:
		p.chats++
		p.sources.add(c.source)
		p.segments.add(ended.Segment)
		p.outcomes[ended.Outcome]++
		if !c.userKnown {
			p.anonymous++
		}
		if ended.Outcome == session.Unengaged && c.clickedQuickReply {
			p.clickOnly++
		}
	case ended.ProactiveResult == session.NotProactive:
		p.botOnly++
	}
}

// maxCoincidences is how many suspicious chats or events are put down to chance. The checks that
// use it warn only above this number.
const maxCoincidences = 3

// minCSATRatings is how many CSAT ratings are needed to suspect a wrong scale if none has the top
// score. With fewer ratings, the top score may be missing by chance.
const minCSATRatings = 20

// checks detect likely mistakes in a bot's integration. Each returns a warning, or "" if it finds
// no problem.
var checks = []func(*channelStats) string{
	func(p *channelStats) string {
		return warnIf(p.userMessages > 0 && p.replies == 0,
			"found %s but no bot responses; send a message.bot event for each response, with the same data.chat as the user's message",
			cli.Plural(p.userMessages, "user message"))
	},
	func(p *channelStats) string {
		return warnIf(p.botOnly > maxCoincidences && p.chats == 0 && !p.reliesOnTraces(),
			"all %d chats have bot activity but no user activity; send a message.user event for each user message", p.botOnly)
	},
	func(p *channelStats) string {
		return warnIf(p.clickOnly > 0, "%d of %s ended as unengaged because quick reply clicks had no message.user event; for each "+
			"such click, also send message.user with data.input set to button", p.clickOnly, cli.Plural(p.chats, "chat"))
	},
	func(p *channelStats) string {
		return warnIf(p.anonymous*10 > p.chats, "no user ID in %d of %s; set data.user", p.anonymous, cli.Plural(p.chats, "chat"))
	},
	func(p *channelStats) string {
		return warnIf(p.singleEvent > maxCoincidences && p.singleEvent == p.chats+p.botOnly && !p.reliesOnTraces(),
			"all %d chats have only one event; use the same data.chat for all events of a chat", p.singleEvent)
	},
	func(p *channelStats) string {
		return warnIf(p.users == 1 && p.chats > maxCoincidences,
			"all %d chats have the same user; set data.user to the ID of the person who is chatting", p.chats)
	},
	func(p *channelStats) string {
		return warnIf(p.accepted > 0 && p.requests == 0, "found %s but no handover requests; send handover.requested when the user "+
			"asks for a human agent", cli.Plural(p.accepted, "accepted handover"))
	},
	func(p *channelStats) string {
		return warnIf(p.reusedIDs > maxCoincidences && p.reusedIDs*4 > p.messages,
			"%d of %d messages reuse an earlier message ID, so they are counted as parts of the earlier message; give each message a "+
				"unique data.message",
			p.reusedIDs, p.messages)
	},
	func(p *channelStats) string {
		return warnIf(p.csatRatings >= minCSATRatings && p.maxScore < event.DefaultScale,
			"none of the %d CSAT ratings is above %d; if that is your survey's highest score, set data.scale to it",
			p.csatRatings, p.maxScore)
	},
	func(p *channelStats) string {
		n := len(p.sources.values) // more than three sources are probably replicas of one bot
		return warnIf(n == 2 || n == 3, "chats from %d sources (%s) are counted as one bot; if the sources are different bots, give "+
			"each its own data.bot", n, strings.Join(slices.Sorted(maps.Keys(p.sources.values)), ", "))
	},
	func(p *channelStats) string { return p.errors.check("data.error", "timeout") },
	func(p *channelStats) string { return p.topics.check("data.topic", "delivery") },
	func(p *channelStats) string {
		return warnIf(p.segmentChanges > 0, "data.segment differs from the chat's first segment in %s, but a chat keeps its first "+
			"segment; do not change the segment within a chat", cli.Plural(p.segmentChanges, "event"))
	},
	func(p *channelStats) string {
		n := len(p.segments.values)
		return warnIf(p.segments.looksLikeFreeText() && 10*n >= 9*p.segments.total, "data.segment has %d different values in %d chats; "+
			"make sure that it is a customer, plan or region, and not a person or a chat", n, p.segments.total)
	},
	func(p *channelStats) string { return p.agents.check("data.agent.id", "parcel-tracking") },
	func(p *channelStats) string { return p.keys.check("data.event", "order-placed") },
	func(p *channelStats) string {
		return warnIf(p.clamped*10 > p.events,
			"the event time is too far from the time of storage in %d of %s; check the bot's clock and time zone%s",
			p.clamped, cli.Plural(p.events, "event"), warnIf(p.tooOld > 0, "; %s", exporter.PastChatsAdvice))
	},
	func(p *channelStats) string {
		return warnIf(p.minDelay >= notableDelay, "every event arrived at least %s late; check the bot's clock and time zone%s",
			formatDuration(int64(p.minDelay)), warnIf(p.minDelay >= time.Hour, "; %s", exporter.PastChatsAdvice))
	},
	func(p *channelStats) string {
		return warnIf(p.future*10 > p.events, "event times are up to %s in the future; check the bot's clock",
			formatDuration(int64(-p.minDelay)))
	},
	func(p *channelStats) string {
		return warnIf(p.timed < p.events, "no time attribute in %d of %s, so the time of storage is used instead (in a file, the "+
			"previous event's time); set time in every event", p.events-p.timed, cli.Plural(p.events, "event"))
	},
	func(p *channelStats) string {
		return warnIf(p.duplicates > maxCoincidences && p.duplicates*10 > p.events,
			"%d of %d events were ignored as duplicates; give each event a unique id", p.duplicates, p.duplicates+p.events)
	},
	func(p *channelStats) string {
		return warnIf(p.events == 0 && p.ignored > 0, "all events were ignored because data.env is test; omit data.env in production")
	},
}

func (v *distinctValues) check(field, example string) string {
	return warnIf(v.looksLikeFreeText(),
		"%s has %d different values in %d events, and each value creates new time series; use a small set of fixed names, such as %s",
		field, len(v.values), v.total, example)
}

func warnIf(condition bool, format string, args ...any) string {
	if !condition {
		return ""
	}
	return fmt.Sprintf(format, args...)
}

// Summary returns one line per bot and channel with its chat outcomes, and one line per likely
// mistake. It counts only closed chats, so call End first.
func (t *Explainer) Summary() (counts, mistakes []string) {
	applicable := checks
	if t.table {
		applicable = tableChecks
	}
	for _, p := range t.allStats {
		name := p.bot + " " + p.channel
		text := name + ": " + cli.Plural(p.chats, "user-started chat")
		for o, n := range p.outcomes {
			if n > 0 {
				text += fmt.Sprintf(", %d %s", n, session.Outcome(o))
			}
		}
		counts = append(counts, text)
		for _, check := range applicable {
			if d := check(p); d != "" {
				mistakes = append(mistakes, name+": "+d)
			}
		}
	}
	return counts, mistakes
}
