package why

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Question defines a kind of failure to investigate, such as abandoned chats or slow replies. It
// examines the same things that the corresponding alert counts: chats, replies or calls (the
// "cases").
type Question struct {
	names     []string // alerts and KPIs that this question explains
	Cases     string   // plural noun for the cases, such as "chats"
	predicate string   // describes the failure in a sentence, such as "were abandoned" in "20% of 692 chats were abandoned"

	// judgeEvent decides whether an event counts as a success or a failure. judgeEnd does the same
	// for a chat that has ended. Either may be nil.
	judgeEvent func(*session.Fact) verdict
	judgeEnd   func(*chats.Chat, *session.Chat) verdict
	// idleTimeout is how long a chat may be inactive before it is closed and judged. It is the same
	// on all channels. Otherwise an abandoned messenger chat would not be counted for a day, while
	// a successful chat often ends immediately.
	idleTimeout time.Duration
	// perTurn looks for causes only in the turn (user message and reply) that failed, instead of in
	// the whole chat. If whole chats are judged, the last turn is used.
	perTurn bool
	calls   bool // true if LLM calls or tool calls are examined, instead of chats or replies
	// lastDimension, if not 0, restricts which attributes may be named as a cause. For example,
	// chats.Topic allows the chats.Dimension constants from Bot to Topic, and so excludes agents,
	// models and tools.
	lastDimension chats.Dimension
	// needs is the data without which every case would get the same verdict. It is nil if the cases
	// themselves are all that the question needs.
	needs *Data
	// abandonment is true if abandoned chats count as failures, so that the answer says how they ended.
	abandonment bool
	// ratings is true if the cases are ratings, which can arrive or change long after their chat has ended.
	ratings bool
	// ServiceDesk is true if the outcome depends on the human agents rather than on the bot.
	ServiceDesk bool
	// AboutSegment is true if the alert compares a segment with its own past.
	AboutSegment bool
	// second is another rate that can fire the same alert. It must have the same idleTimeout.
	second *Question
	// KPI is set if the alert covers two rates. It is the name of the question about this rate alone.
	KPI string
}

// Data is something that a chat log may not record at all.
type Data struct {
	Name   string // a plural noun
	occurs func(*session.Fact) bool
}

// The data that questions can need.
var (
	Fallbacks        = &Data{"fallbacks", func(f *session.Fact) bool { return f.NewFallback }}
	handoverRequests = &Data{"handover requests", func(f *session.Fact) bool { return f.FirstRequest }}
	responseTimes    = &Data{"response times", func(f *session.Fact) bool { return f.Response > 0 }}
)

// verdict says whether a chat, reply or call counts as a success or a failure.
type verdict uint8

const (
	none verdict = iota // the event or chat is irrelevant to the question
	good
	bad
	withdrawn // cancels an earlier verdict, as when a user takes back a rating
)

// Thresholds of the alerts on slow replies and on long waits for a human agent.
const (
	SlowAnswer = 10 * time.Second
	LongWait   = 5 * time.Minute
)

var questions = []Question{
	{
		names: []string{"BotChatsAbandoned", "Abandonment rate"}, Cases: "chats", predicate: "were abandoned",
		idleTimeout: 10 * time.Minute, judgeEnd: abandoned, perTurn: true, abandonment: true,
	},
	{
		names: []string{"BotSilent"}, Cases: "chats", predicate: "ended without a reply or with a fallback",
		idleTimeout: 3 * time.Minute, judgeEnd: abandoned, perTurn: true, abandonment: true,
	},
	{
		names: []string{"BotHandoverRateHigh", "Chat handover rate"}, Cases: "chats", predicate: "had a handover request",
		idleTimeout: 10 * time.Minute, needs: handoverRequests,
		judgeEnd: func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, c.HandoverRequested) },
	},
	{
		names: []string{"Containment rate"}, Cases: "chats", predicate: "were escalated to a human agent or abandoned",
		abandonment: true,
		idleTimeout: 10 * time.Minute, judgeEnd: func(_ *chats.Chat, c *session.Chat) verdict {
			return judge(engaged(c), c.Outcome == session.Escalated || c.Outcome == session.Abandoned)
		},
	},
	{
		names: []string{"BotHandoverFell"}, Cases: "chats", predicate: "had no handover request",
		idleTimeout: 10 * time.Minute, needs: handoverRequests,
		judgeEnd: func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, !c.HandoverRequested) },
		// Do not blame agents, models or tools. Chats without a handover last longer, so they
		// naturally involve more of them.
		lastDimension: chats.Topic,
	},
	{
		names: []string{"BotHandoverUnanswered", "Missed handover rate"},
		Cases: "handover requests", predicate: "were never accepted by a human agent", ServiceDesk: true,
		idleTimeout: time.Hour, judgeEvent: func(f *session.Fact) verdict { return judge(f.Accepted, false) },
		judgeEnd: func(_ *chats.Chat, c *session.Chat) verdict { return judge(c.Unanswered, true) },
	},
	{
		names: []string{"BotHandoverWaitLong", "Average handover wait time"},
		Cases: "accepted handover requests", predicate: "had a wait time of more than 5 minutes", ServiceDesk: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Accepted, f.Wait > int64(LongWait)) },
	},
	{
		names: []string{"BotFallbackRateHigh", "Fallback rate"}, Cases: "bot messages", predicate: "were fallbacks", perTurn: true,
		needs: Fallbacks,
		judgeEvent: func(f *session.Fact) verdict {
			return judge(f.Kind == event.MessageBot && (!f.IsContinuation || f.NewFallback), f.NewFallback)
		},
	},
	{
		names: []string{"BotAnswersSlow", "Average bot response time"},
		Cases: "bot responses", predicate: "took more than 10 seconds", perTurn: true, needs: responseTimes,
		judgeEvent: func(f *session.Fact) verdict {
			return judge(f.IsFirstAnswer && f.Kind != event.MessageOperator, f.Response > int64(SlowAnswer))
		},
	},
	{
		names: []string{"BotNegativeFeedbackHigh", "Positive feedback rate"},
		Cases: "feedback ratings", predicate: "were negative", perTurn: true, ratings: true,
		judgeEvent: func(f *session.Fact) verdict {
			if f.Rating == event.Neutral || f.Rating == event.Withdrawn {
				return withdrawn
			}
			return judge(f.Rating != event.Unrated, f.Rating == event.Negative)
		},
	},
	{
		names: []string{"BotCSATLow", "BotCSATDropped", "Satisfaction rate", "CSAT score"},
		Cases: "CSAT ratings", predicate: "were 3 or lower on the 5-point scale", ratings: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.CSAT > 0, f.CSAT < 4) },
	},
	{
		names: []string{"BotModelErrorsHigh", "LLM error rate"}, Cases: "LLM calls", predicate: "failed", perTurn: true, calls: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Kind == event.LLMCalled, f.Error != "") },
	},
	{
		names: []string{"BotToolErrorsHigh", "Tool error rate"}, Cases: "tool calls", predicate: "failed", perTurn: true, calls: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Kind == event.ToolCalled, f.Error != "") },
	},
	{
		names: []string{"BotSegmentUnhealthy"}, Cases: "chats", predicate: "were abandoned", KPI: "Abandonment rate",
		idleTimeout: 10 * time.Minute, judgeEnd: abandoned, perTurn: true, abandonment: true, AboutSegment: true,
		second: &Question{
			names: []string{"BotSegmentUnhealthy"}, Cases: "chats", predicate: "were escalated to a human agent", KPI: "Chat handover rate",
			idleTimeout: 10 * time.Minute, judgeEnd: escalated, AboutSegment: true,
		},
	},
}

func engaged(c *session.Chat) bool { return c.Started && c.Outcome != session.Unengaged }

func abandoned(_ *chats.Chat, c *session.Chat) verdict {
	return judge(engaged(c), c.Outcome == session.Abandoned)
}

func escalated(_ *chats.Chat, c *session.Chat) verdict {
	return judge(engaged(c), c.Outcome == session.Escalated)
}

func judge(counts, isBad bool) verdict {
	switch {
	case !counts:
		return none
	case isBad:
		return bad
	}
	return good
}

func (q *Question) String() string { return q.Cases + " " + q.predicate }

// Describe returns a clause such as "20% of 692 chats were abandoned", where total is "692 chats".
func (q *Question) Describe(percent float64, total string) string {
	return fmt.Sprintf("%.0f%% of %s %s", percent, total, q.predicate)
}

// Name returns the name of the question's alert or, if it has none, of its KPI.
func (q *Question) Name() string { return q.names[0] }

// Alert returns the name of the question's alert, or "" if the question belongs only to a KPI.
func (q *Question) Alert() string {
	if strings.HasPrefix(q.names[0], "Bot") {
		return q.names[0]
	}
	return ""
}

// Names returns the names of all alerts and KPIs that this package can explain.
func Names() (list []string) {
	for i := range questions {
		list = append(list, questions[i].names...)
	}
	return list
}

// Lookup returns the question for an alert or KPI name, ignoring case. It also accepts the former
// name of a KPI, because scripts may still use it.
func Lookup(name string) (*Question, error) {
	former, similar := formerNames(), ""
	for i := range questions {
		for _, current := range questions[i].names {
			for _, accepted := range []string{current, cmp.Or(former[current], current)} {
				if strings.EqualFold(accepted, strings.TrimSpace(name)) {
					return &questions[i], nil
				}
				if similar == "" && spelling.Similar(name, accepted) {
					similar = current
				}
			}
		}
	}
	if similar != "" {
		return nil, fmt.Errorf("unknown alert or KPI %q; did you mean %q?", name, similar)
	}
	// The name may be a real alert that this command does not support, so the list is still needed.
	if closest := spelling.Closest(name, Names()); closest != "" {
		return nil, fmt.Errorf("unknown or unsupported alert or KPI %q; did you mean %q? Valid names are %s",
			name, closest, strings.Join(Names(), ", "))
	}
	return nil, fmt.Errorf("unknown or unsupported alert or KPI %q; valid names are %s", name, strings.Join(Names(), ", "))
}

// IdleTimeout returns how long a chat must be inactive before it is judged. It is 0 if the question
// does not depend on the end of a chat.
func (q *Question) IdleTimeout() time.Duration { return q.idleTimeout }

// formerNames maps the display name of each renamed KPI to its former name.
func formerNames() map[string]string {
	names := map[string]string{}
	for _, m := range collectors.Catalog() {
		for _, list := range [][]collectors.KPI{m.KPIs, m.Headlines} {
			for i := range list {
				if list[i].FormerName != "" {
					names[list[i].Name] = list[i].FormerName
				}
			}
		}
	}
	return names
}
