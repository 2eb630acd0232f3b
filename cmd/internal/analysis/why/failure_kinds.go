package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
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
	predicate string   // describes the failure in a sentence, such as "were abandoned" in "20 % of 692 chats were abandoned"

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
}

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
		names: []string{"BotChatsAbandoned", "Abandoned"}, Cases: "chats", predicate: "were abandoned",
		idleTimeout: 10 * time.Minute, judgeEnd: abandoned, perTurn: true,
	},
	{
		names: []string{"BotSilent"}, Cases: "chats", predicate: "got no answer or a fallback",
		idleTimeout: 3 * time.Minute, judgeEnd: abandoned, perTurn: true,
	},
	{
		names: []string{"BotHandoverRateHigh", "Handover rate of chats"}, Cases: "chats", predicate: "asked for a human",
		idleTimeout: 10 * time.Minute,
		judgeEnd:    func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, c.HandoverRequested) },
	},
	{
		names: []string{"Containment"}, Cases: "chats", predicate: "needed a human, or were abandoned",
		idleTimeout: 10 * time.Minute, judgeEnd: func(_ *chats.Chat, c *session.Chat) verdict {
			return judge(engaged(c), c.Outcome == session.Escalated || c.Outcome == session.Abandoned)
		},
	},
	{
		names: []string{"BotHandoverFell"}, Cases: "chats", predicate: "did not ask for a human",
		idleTimeout: 10 * time.Minute,
		judgeEnd:    func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, !c.HandoverRequested) },
		// Do not blame agents, models or tools. Chats without a handover last longer, so they
		// naturally involve more of them.
		lastDimension: chats.Topic,
	},
	{
		names: []string{"BotHandoverUnanswered", "Unanswered"}, Cases: "requests for an operator", predicate: "were never accepted",
		idleTimeout: time.Hour, judgeEvent: func(f *session.Fact) verdict { return judge(f.Accepted, false) },
		judgeEnd: func(_ *chats.Chat, c *session.Chat) verdict { return judge(c.Unanswered, true) },
	},
	{
		names: []string{"BotHandoverWaitLong", "Average wait for an operator"},
		Cases: "waits for an operator", predicate: "took more than 5 minutes",
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Accepted, f.Wait > int64(LongWait)) },
	},
	{
		names: []string{"BotFallbackRateHigh", "Fallback rate"}, Cases: "bot messages", predicate: "were fallbacks", perTurn: true,
		judgeEvent: func(f *session.Fact) verdict {
			return judge(f.Kind == event.MessageBot && (!f.IsContinuation || f.NewFallback), f.NewFallback)
		},
	},
	{
		names: []string{"BotAnswersSlow", "Average time to the assistant's answer"},
		Cases: "answers", predicate: "took more than 10 seconds", perTurn: true,
		judgeEvent: func(f *session.Fact) verdict {
			return judge(f.IsFirstAnswer && f.Kind != event.MessageOperator, f.Response > int64(SlowAnswer))
		},
	},
	{
		names: []string{"BotNegativeFeedbackHigh", "Positive share"}, Cases: "ratings", predicate: "were negative", perTurn: true,
		judgeEvent: func(f *session.Fact) verdict {
			if f.Rating == event.Neutral || f.Rating == event.Withdrawn {
				return withdrawn
			}
			return judge(f.Rating != event.Unrated, f.Rating == event.Negative)
		},
	},
	{
		names: []string{"BotCSATLow", "BotCSATDropped", "Satisfied users", "CSAT score"}, Cases: "votes", predicate: "were below 4 of 5",
		judgeEvent: func(f *session.Fact) verdict { return judge(f.CSAT > 0, f.CSAT < 4) },
	},
	{
		names: []string{"BotModelErrorsHigh", "Failed model calls"}, Cases: "calls of models", predicate: "failed", perTurn: true, calls: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Kind == event.LLMCalled, f.Error != "") },
	},
	{
		names: []string{"BotToolErrorsHigh", "Failed tool calls"}, Cases: "calls of tools", predicate: "failed", perTurn: true, calls: true,
		judgeEvent: func(f *session.Fact) verdict { return judge(f.Kind == event.ToolCalled, f.Error != "") },
	},
}

func engaged(c *session.Chat) bool { return c.Started && c.Outcome != session.Unengaged }

func abandoned(_ *chats.Chat, c *session.Chat) verdict {
	return judge(engaged(c), c.Outcome == session.Abandoned)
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

// Alert returns the name of the question's alert, or "" if the question belongs only to a KPI.
func (q *Question) Alert() string {
	if strings.HasPrefix(q.names[0], "Bot") {
		return q.names[0]
	}
	return ""
}

// Names returns the names of all alerts and KPIs that this package can explain.
func Names() (list []string) {
	for _, q := range questions {
		list = append(list, q.names...)
	}
	return list
}

// Lookup returns the question for an alert or KPI name, ignoring case.
func Lookup(name string) (*Question, error) {
	for i := range questions {
		if slices.ContainsFunc(questions[i].names, func(n string) bool { return strings.EqualFold(n, strings.TrimSpace(name)) }) {
			return &questions[i], nil
		}
	}
	known := Names()
	if i := slices.IndexFunc(known, func(n string) bool { return spelling.Similar(name, n) }); i >= 0 {
		return nil, fmt.Errorf("there is no answer to %q; did you mean %s?", name, known[i])
	}
	return nil, fmt.Errorf("there is no answer to %q; there is one to %s", name, strings.Join(known, ", "))
}
