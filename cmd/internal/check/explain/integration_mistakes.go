package explain

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
)

// channelStats summarizes the events of one bot on one channel.
type channelStats struct {
	bot, channel string
	idleTimeout  time.Duration
	mapped       bool

	events, ignored, duplicates int
	traced, directMessages      int // events that were derived from traces, and messages that were not
	userMessages, replies       int
	botMessages, fallbacks      int
	requests, accepted          int // handover requests and acceptances
	answered, ratings           int // requests that a human agent accepted, and rated messages and chats
	replacedCSAT                int // CSAT ratings for a chat that already had one
	// messages counts the messages from users, bots and human agents. reusedIDs counts the messages
	// that repeat an earlier message ID although a different sender wrote last.
	messages, reusedIDs int
	csatRatings         int // number of CSAT ratings on the default scale
	afterEnd            int // messages that arrived after their chat's chat.ended, but are older
	maxScore            uint8
	users               int
	errors, topics      distinctValues
	agents, keys        distinctValues
	sources             distinctValues // CloudEvents source attributes of the chats
	segments            distinctValues // segments of the chats that a user started
	segmentChanges      int            // events that name another segment than their chat has

	handoverTopics map[string]int // chats with a handover request, by their topic at that time
	otherTopics    map[string]int // the other chats, by their last topic

	chats       int // closed chats that a user started
	resumed     int // user-started chats with the ID of a chat that had timed out
	anonymous   int // user-started chats without a known user
	unnamed     int // user-started chats whose user no event has named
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

const (
	maxDistinctValues = 1000 // limits the memory of a distinctValues
	maxFixedNames     = 20   // so many values of a field never count as free text
)

// distinctValues counts how often a field was set, and collects its first distinct values.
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
	if _, ok := v.values[value]; !ok && len(v.values) < maxDistinctValues {
		v.values[strings.Clone(value)] = struct{}{}
	}
}

// looksLikeFreeText reports whether the values are too varied to be used as label values.
func (v *distinctValues) looksLikeFreeText() bool {
	return len(v.values) > maxFixedNames && 2*len(v.values) > v.total
}

func (ex *Explainer) statsFor(e *event.Event) *channelStats {
	for _, s := range ex.allStats {
		if s.bot == e.Bot && s.channel == e.Channel {
			return s
		}
	}
	s := &channelStats{bot: strings.Clone(e.Bot), channel: strings.Clone(e.Channel), idleTimeout: ex.timeouts(e.Channel).Idle,
		mapped: e.Mapped, handoverTopics: map[string]int{}, otherTopics: map[string]int{}}
	ex.allStats = append(ex.allStats, s)
	return s
}

func (s *channelStats) addEvent(f *session.Fact) {
	s.events++
	switch {
	case strings.HasPrefix(f.Event.Source, mistakes.TraceSourcePrefix):
		s.traced++
	case f.Kind == event.MessageUser, f.Kind == event.MessageBot:
		s.directMessages++
	}
	s.errors.add(f.Error)
	s.topics.add(f.Event.Topic)
	s.keys.add(f.Key)
	if changesSegment(f) {
		s.segmentChanges++
	}
	if f.Kind == event.AgentTriggered {
		s.agents.add(f.Agent.ID)
	}
	switch f.Kind {
	case event.MessageUser:
		s.userMessages++
	case event.MessageBot:
		s.botMessages++
	case event.HandoverRequested:
		s.requests++
	case event.HandoverAccepted:
		s.accepted++
	case event.CSATSubmitted:
		if !f.FirstCSAT {
			s.replacedCSAT++
		}
		if f.Scale == event.DefaultScale {
			s.csatRatings++
			s.maxScore = max(s.maxScore, f.Score)
		}
	}
	if f.IsFirstAnswer || f.IsStaleAnswer {
		s.replies++
	}
	if f.NewFallback {
		s.fallbacks++
	}
	if f.Accepted {
		s.answered++
	}
	if f.FirstRating || f.FirstCSAT {
		s.ratings++
	}
	if f.HandoverTopic != "" {
		s.handoverTopics[strings.Clone(f.HandoverTopic)]++
	}
	if f.NewUser {
		s.users++
	}
	switch delay := time.Duration(f.Stored - f.At); {
	case !f.HasTime:
		return
	case f.Clamped != session.Unclamped:
		s.clamped++
		if f.Event.Time < f.Stored {
			s.tooOld++
		}
	case s.timed == s.clamped || delay < s.minDelay:
		s.minDelay = delay
	}
	s.timed++
	if f.At > f.Stored+int64(time.Second) {
		s.future++
	}
}

// reliesOnTraces reports whether the bot sends traces and no message events. If its chats are
// incomplete, the remedy is in the summary of its traces, and sending events would be bad advice.
func (s *channelStats) reliesOnTraces() bool { return s.traced > 0 && s.directMessages == 0 }

func (s *channelStats) addChat(c *openChat, ended *session.Chat) {
	if c.events == 1 {
		s.singleEvent++
	}
	if ended.NewUser != nil {
		s.users++
	}
	switch {
	case ended.Started:
		s.chats++
		s.sources.add(c.source)
		s.segments.add(ended.Segment)
		s.outcomes[ended.Outcome]++
		if !c.userKnown {
			s.anonymous++
		}
		if !c.identified {
			s.unnamed++
		}
		if ended.Topic != "" && !ended.Requested {
			s.otherTopics[strings.Clone(ended.Topic)]++
		}
		if ended.Outcome == session.Unengaged && c.clickedQuickReply {
			s.clickOnly++
		}
	case ended.ProactiveResult == session.NotProactive:
		s.botOnly++
	}
}

// maxCoincidences is how many suspicious chats or events are put down to chance. The checks that
// use it warn only above this number.
const maxCoincidences = 3

// minCSATRatings is how many CSAT ratings are needed to suspect a wrong scale if none has the top
// score. With fewer ratings, the top score may be missing by chance.
const minCSATRatings = 20

// incompleteChatChecks detect chats that lack events. They see one channel at a time, so their advice is wrong if the events are
// merely in another chat.
var incompleteChatChecks = []func(*channelStats) string{
	func(s *channelStats) string {
		return warnIf(s.userMessages > 0 && s.replies == 0 && !s.endsTooEarly(),
			"found %s but no bot responses; send a message.bot event for each response, with the same data.chat as the user's message",
			cli.Plural(s.userMessages, "user message"))
	},
	func(s *channelStats) string {
		return warnIf(s.botOnly > maxCoincidences && s.chats == 0 && !s.reliesOnTraces(),
			"all %d chats have bot activity but no user activity; send a message.user event for each user message", s.botOnly)
	},
	func(s *channelStats) string {
		return warnIf(s.anonymous*10 > s.chats, "no user ID in %d of %s; set data.user", s.anonymous, cli.Plural(s.chats, "chat"))
	},
	func(s *channelStats) string {
		return warnIf(s.singleEvent > maxCoincidences && s.singleEvent == s.chats+s.botOnly && !s.reliesOnTraces(),
			"all %d chats have only one event; use the same data.chat for all events of a chat", s.singleEvent)
	},
	func(s *channelStats) string {
		return warnIf(s.accepted > 0 && s.requests == 0, "found %s but no handover requests; send handover.requested when the user "+
			"asks for a human agent", cli.Plural(s.accepted, "accepted handover"))
	},
}

// checks detect likely mistakes in a bot's integration. Each returns a warning, or "" if it finds
// no problem.
var checks = []func(*channelStats) string{
	func(s *channelStats) string {
		return warnIf(s.mapped && s.unnamed > s.anonymous && mistakes.NearlyAll(s.unnamed, s.chats),
			"no user ID in %d of %s; %s", s.unnamed, cli.Plural(s.chats, "chat"), mistakes.AnonymousChatsAdvice)
	},
	func(s *channelStats) string {
		return warnIf(s.endsTooEarly(), "%s happened before chat.ended but arrived after it, so chats are incomplete or counted "+
			"twice; send chat.ended last, after any transcript", cli.Plural(s.afterEnd, "message"))
	},
	(*channelStats).checkHandoverTopics,
	func(s *channelStats) string {
		return warnIf(s.clickOnly > 0, "%d of %s ended as unengaged because quick reply clicks had no message.user event; for each "+
			"such click, also send message.user with data.input set to button", s.clickOnly, cli.Plural(s.chats, "chat"))
	},
	func(s *channelStats) string {
		return warnIf(s.users == 1 && s.chats > maxCoincidences,
			"all %d chats have the same user; set data.user to the ID of the person who is chatting", s.chats)
	},
	func(s *channelStats) string {
		return warnIf(s.reusedIDs > maxCoincidences && s.reusedIDs*4 > s.messages,
			"%d of %d messages reuse an earlier message ID, so they are counted as parts of the earlier message; give each message a "+
				"unique data.message",
			s.reusedIDs, s.messages)
	},
	func(s *channelStats) string {
		return warnIf(s.csatRatings >= minCSATRatings && s.maxScore < event.DefaultScale,
			"none of the %d CSAT ratings is above %d; if that is your survey's highest score, set data.scale to it",
			s.csatRatings, s.maxScore)
	},
	func(s *channelStats) string {
		n := len(s.sources.values) // more than three sources are probably replicas of one bot
		return warnIf(n == 2 || n == 3, "chats from %d sources (%s) are counted as one bot; if the sources are different bots, give "+
			"each its own data.bot", n, strings.Join(slices.Sorted(maps.Keys(s.sources.values)), ", "))
	},
	func(s *channelStats) string { return s.errors.check("data.error", "timeout") },
	func(s *channelStats) string { return s.topics.check("data.topic", "delivery") },
	func(s *channelStats) string {
		return warnIf(s.segmentChanges > 0, "data.segment differs from the chat's first segment in %s, but a chat keeps its first "+
			"segment; do not change the segment within a chat", cli.Plural(s.segmentChanges, "event"))
	},
	func(s *channelStats) string {
		n := len(s.segments.values)
		return warnIf(s.segments.looksLikeFreeText() && 10*n >= 9*s.segments.total, "data.segment has %d different values in %d chats; "+
			"make sure that it is a customer, plan or region, and not a person or a chat", n, s.segments.total)
	},
	func(s *channelStats) string { return s.agents.check("data.agent.id", "parcel-tracking") },
	func(s *channelStats) string { return s.keys.check("data.event", "order-placed") },
	func(s *channelStats) string {
		return warnIf(s.clamped*10 > s.events,
			"the event time is too far from the time of storage in %d of %s; check the bot's clock and time zone%s",
			s.clamped, cli.Plural(s.events, "event"), warnIf(s.tooOld > 0, "; %s", mistakes.PastChatsAdvice))
	},
	func(s *channelStats) string {
		return warnIf(s.minDelay >= notableDelay, "every event arrived at least %s late; check the bot's clock and time zone%s",
			formatDuration(int64(s.minDelay)), warnIf(s.minDelay >= time.Hour, "; %s", mistakes.PastChatsAdvice))
	},
	func(s *channelStats) string {
		return warnIf(s.future*10 > s.events, "event times are up to %s in the future; check the bot's clock",
			formatDuration(int64(-s.minDelay)))
	},
	func(s *channelStats) string {
		mayLackTime := s.mapped && s.timed > 0 // Many platforms have no time in some of their messages.
		return warnIf(s.timed < s.events && !mayLackTime, "no time attribute in %d of %s, so the time of storage is used instead "+
			"(in a file, the previous event's time); set time in every event", s.events-s.timed, cli.Plural(s.events, "event"))
	},
	func(s *channelStats) string {
		return warnIf(s.duplicates > maxCoincidences && s.duplicates*10 > s.events,
			"%d of %d events were ignored as duplicates; give each event a unique id", s.duplicates, s.duplicates+s.events)
	},
	func(s *channelStats) string {
		return warnIf(s.events == 0 && s.ignored > 0, "all events were ignored because data.env is test; omit data.env in production")
	},
}

// endsTooEarly reports whether more than an occasional message arrives after chat.ended, although it is older.
func (s *channelStats) endsTooEarly() bool { return 10*s.afterEnd > s.userMessages+s.botMessages }

// minHandovers is how many handovers are needed to judge their topics.
const minHandovers = 10

// checkHandoverTopics looks for a topic that has at least 90% of the handovers, but less than half of the other chats.
func (s *channelStats) checkHandoverTopics() string {
	handovers := sumOf(s.handoverTopics)
	for topic, n := range s.handoverTopics {
		if n >= minHandovers && 10*n >= 9*handovers && 2*s.otherTopics[topic] < sumOf(s.otherTopics) {
			return fmt.Sprintf("the topic %q has %d of %d handovers; if it only means that the user asks for a human agent, leave it out "+
				"of data.topic, because it replaces the chat's real topic", topic, n, handovers)
		}
	}
	return ""
}

func sumOf(counts map[string]int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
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

// Summary returns one line per bot and channel with its counts, and one line per likely
// mistake. It counts only closed chats, so call End first.
func (ex *Explainer) Summary() (counts, warnings []string) {
	problems := ex.sample.Problems(0)
	for _, p := range problems {
		warnings = append(warnings, p.Bot+": "+p.Text)
	}
	for _, s := range ex.allStats {
		name := s.bot + " " + s.channel
		counts = append(counts, name+": "+s.describeCounts())
		applicable := slices.Concat(incompleteChatChecks, checks)
		if ex.table {
			applicable = tableChecks
		} else if slices.ContainsFunc(problems, func(p chatsample.Problem) bool { return p.Splits(s.bot, s.channel) }) {
			applicable = checks
		}
		for _, check := range applicable {
			if d := check(s); d != "" {
				warnings = append(warnings, name+": "+d)
			}
		}
	}
	if ex.onlyHumansAnswer() {
		warnings = append(warnings, "only human agents answer, so no chat counts as contained; send a message.bot event for each of "+
			"the bot's responses, and message.operator only for human agents")
	}
	return counts, warnings
}

// onlyHumansAnswer reports whether the input has answers, but no bot messages. It looks at all channels, because human agents may
// serve some channels alone.
func (ex *Explainer) onlyHumansAnswer() bool {
	var chats, replies, botMessages int
	for _, s := range ex.allStats {
		chats += s.chats
		replies += s.replies
		botMessages += s.botMessages
	}
	return !ex.table && chats > maxCoincidences && replies > 0 && botMessages == 0
}

func (s *channelStats) describeCounts() string {
	text := cli.Plural(s.chats, "user-started chat")
	for o, n := range s.outcomes {
		if n > 0 {
			text += fmt.Sprintf(", %d %s", n, session.Outcome(o))
		}
	}
	ratings := cli.Plural(s.ratings, "rating")
	if s.replacedCSAT > 0 {
		ratings += fmt.Sprintf(" (and %d that replaced an earlier CSAT rating with the same chat ID)", s.replacedCSAT)
	}
	text += fmt.Sprintf("; %s, %s, %s (%d accepted), %s; idle timeout %s", cli.Plural(s.users, "user"), cli.Plural(s.fallbacks, "fallback"),
		cli.Plural(s.requests, "handover request"), s.answered, ratings, model.Duration(s.idleTimeout))
	mayBeMessenger := s.idleTimeout < time.Hour && s.channel != "web"
	if s.resumed > 0 && mayBeMessenger {
		text += fmt.Sprintf(", after which %s continued and counted again (for a longer timeout, use a messenger's name such as whatsapp "+
			"as the channel, or set chats.idle_timeouts)", cli.Plural(s.resumed, "chat"))
	}
	return text
}
