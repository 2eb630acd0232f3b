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

// Question is what can go wrong. Its cases are what the alert counts: chats, answers, calls and so on.
type Question struct {
	names []string // of alerts and KPIs
	Cases string   // "chats"
	says  string   // after "20 % of 692 chats": "were abandoned"

	// event judges what an event says; end does the same for a chat that ended.
	event func(*session.Fact) verdict
	end   func(*chats.Chat, *session.Chat) verdict
	// patience is how long a chat may be quiet before it is judged by its end, the same for all: else an abandoned chat of a
	// messenger would be missing for a day, while a good one often ends at once.
	patience time.Duration
	// within says that a case is to be explained by its turn, that of a chat being the last one, or else by the whole chat.
	within bool
	calls  bool // cases are calls of models or tools
	// last is the last aspect that explains anything, unless it is 0.
	last chats.Aspect
}

// verdict is how something went.
type verdict uint8

const (
	none verdict = iota // it does not count
	good
	bad
	withdrawn // what was said before counts no more
)

// Limits of the alerts on slow answers and on long waits.
const (
	SlowAnswer = 10 * time.Second
	LongWait   = 5 * time.Minute
)

var questions = []Question{
	{
		names: []string{"BotChatsAbandoned", "Abandoned"}, Cases: "chats", says: "were abandoned",
		patience: 10 * time.Minute, end: abandoned, within: true,
	},
	{
		names: []string{"BotSilent"}, Cases: "chats", says: "got no answer or a fallback",
		patience: 3 * time.Minute, end: abandoned, within: true,
	},
	{
		names: []string{"BotHandoverRateHigh", "Handover rate of chats"}, Cases: "chats", says: "asked for a human",
		patience: 10 * time.Minute, end: func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, c.Asked) },
	},
	{
		names: []string{"Containment"}, Cases: "chats", says: "needed a human, or were abandoned",
		patience: 10 * time.Minute, end: func(_ *chats.Chat, c *session.Chat) verdict {
			return judge(engaged(c), c.Outcome == session.Escalated || c.Outcome == session.Abandoned)
		},
	},
	{
		names: []string{"BotHandoverFell"}, Cases: "chats", says: "did not ask for a human",
		patience: 10 * time.Minute, end: func(c *chats.Chat, end *session.Chat) verdict { return judge(end.Started, !c.Asked) },
		last: chats.Topic, // a chat without a human goes on for longer, and so meets more agents and models
	},
	{
		names: []string{"BotHandoverUnanswered", "Unanswered"}, Cases: "requests for an operator", says: "were never accepted",
		patience: time.Hour, event: func(f *session.Fact) verdict { return judge(f.Accepted, false) },
		end: func(_ *chats.Chat, c *session.Chat) verdict { return judge(c.Unanswered, true) },
	},
	{
		names: []string{"BotHandoverWaitLong", "Average wait for an operator"}, Cases: "waits for an operator", says: "took more than 5 minutes",
		event: func(f *session.Fact) verdict { return judge(f.Accepted, f.Wait > int64(LongWait)) },
	},
	{
		names: []string{"BotFallbackRateHigh", "Fallback rate"}, Cases: "bot messages", says: "were fallbacks", within: true,
		event: func(f *session.Fact) verdict {
			return judge(f.Kind == event.MessageBot && (!f.Part || f.NewFallback), f.NewFallback)
		},
	},
	{
		names: []string{"BotAnswersSlow", "Average time to the assistant's answer"},
		Cases: "answers", says: "took more than 10 seconds", within: true,
		event: func(f *session.Fact) verdict {
			return judge(f.Answers && f.Kind != event.MessageOperator, f.Response > int64(SlowAnswer))
		},
	},
	{
		names: []string{"BotNegativeFeedbackHigh", "Positive share"}, Cases: "ratings", says: "were negative", within: true,
		event: func(f *session.Fact) verdict {
			if f.Rating == event.Neutral || f.Rating == event.Withdrawn {
				return withdrawn
			}
			return judge(f.Rating != event.Unrated, f.Rating == event.Negative)
		},
	},
	{
		names: []string{"BotCSATLow", "BotCSATDropped", "Satisfied users", "CSAT score"}, Cases: "votes", says: "were below 4 of 5",
		event: func(f *session.Fact) verdict { return judge(f.Vote > 0, f.Vote < 4) },
	},
	{
		names: []string{"BotModelErrorsHigh", "Failed model calls"}, Cases: "calls of models", says: "failed", within: true, calls: true,
		event: func(f *session.Fact) verdict { return judge(f.Kind == event.LLMCalled, f.Error != "") },
	},
	{
		names: []string{"BotToolErrorsHigh", "Failed tool calls"}, Cases: "calls of tools", says: "failed", within: true, calls: true,
		event: func(f *session.Fact) verdict { return judge(f.Kind == event.ToolCalled, f.Error != "") },
	},
}

func engaged(c *session.Chat) bool { return c.Started && c.Outcome != session.Unengaged }

func abandoned(_ *chats.Chat, c *session.Chat) verdict {
	return judge(engaged(c), c.Outcome == session.Abandoned)
}

func judge(counts, wrong bool) verdict {
	switch {
	case !counts:
		return none
	case wrong:
		return bad
	}
	return good
}

func (q *Question) String() string { return q.Cases + " " + q.says }

// Alert is the one that asks this; empty for a KPI without any.
func (q *Question) Alert() string {
	if strings.HasPrefix(q.names[0], "Bot") {
		return q.names[0]
	}
	return ""
}

// Names are those of alerts and KPIs that there is an answer to.
func Names() (list []string) {
	for _, q := range questions {
		list = append(list, q.names...)
	}
	return list
}

// Ask returns the question that an alert or a KPI stands for.
func Ask(name string) (*Question, error) {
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
