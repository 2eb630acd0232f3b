package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// Question defines a kind of failure to investigate, such as abandoned chats or slow replies. It
// examines the same things that the corresponding alert counts: chats, replies or calls (the
// "cases").
type Question struct {
	names []string // alerts and KPIs that this question explains
	alert string   // the alert that the user named, unless it is the first name
	Cases string   // plural noun for the cases, such as "chats"
	// predicate describes the failure in a sentence, such as "were abandoned" in "20% of 692 chats were abandoned". LIMIT stands for a
	// threshold, such as "more than 2s". ITEM stands for the item of the measure.
	predicate string

	measure chats.Measure // its denominator counts the cases, and its numerator gives their amounts
	fixed   []criterion   // replaces the criteria that follow from the measure; see Question.criteria
	perChat bool          // the cases are chats, although the denominator counts events
	Traffic bool          // the failures are the chats that did not take place
	// idleTimeout is how long a chat that is still open must be quiet before it is judged. It is the same on all channels. Otherwise
	// an abandoned messenger chat would not be counted for a day, while a successful chat often ends immediately.
	idleTimeout time.Duration
	// finalAt is set instead of idleTimeout if no later event can undo a chat's failure. All chats then count as they stand, as they
	// do in alerts, at the time that finalAt returns. That time must not be the chat's last activity, because the latest cases would
	// then be all chats that are open, and long chats fail more often.
	finalAt func(*chats.Record) int64
	// perTurn looks for causes only in the turn (user message and reply) that failed, instead of in
	// the whole chat. If whole chats are judged, the last turn is used.
	perTurn bool
	calls   bool // true if LLM calls or tool calls are examined, instead of chats or replies
	// lastDimension, if not 0, restricts which attributes may be named as a cause. For example,
	// chats.Topic allows the chats.Dimension constants from Bot to Topic, and so excludes agents,
	// models and tools.
	lastDimension chats.Dimension
	// needs names the data of the numerator, if a chat log may not record it at all.
	needs string
	// abandonment is true if abandoned chats count as failures, so that the answer says how they ended.
	abandonment bool
	// ratings is true if the cases depend on ratings or evaluations, which can arrive or change long after their chat has ended.
	ratings bool
	// surveys is true if the cases are ratings of whole chats, which cannot tell a bad handover from the problem that led to it.
	surveys bool
	// ServiceDesk is true if the outcome depends on the human agents rather than on the bot.
	ServiceDesk bool
	// AboutSegment is true if the alert compares a segment with its own past.
	AboutSegment bool
	// second is another rate that can fire the same alert. It must have the same idleTimeout.
	second *Question
	// KPI is set if the alert covers two rates. It is the name of the question about this rate alone.
	KPI string
}

// Fallbacks is the value of Cases.Missing if no message was a fallback.
const Fallbacks = "fallbacks"

// Signal returns the most important signal that the question's KPI needs, or nil if it needs none.
func (q *Question) Signal() *collectors.Signal {
	for _, m := range collectors.Catalog() {
		for i := range m.Signals {
			if s := &m.Signals[i]; s.HiddenBy == 0 && q.measure.Needs(s) {
				return s
			}
		}
	}
	return nil
}

// AboutOutcomes reports whether the failures are chats with a bad outcome.
func (q *Question) AboutOutcomes() bool { return q.abandonment }

// judgesChats reports whether each chat is at most one case.
func (q *Question) judgesChats() bool {
	return q.perChat || q.measure.PerChat.Denominator.OfEvent == nil
}

// timeOf returns the time at which a whole chat counts.
func (q *Question) timeOf(chat *chats.Record) int64 {
	switch {
	case q.Traffic:
		return chat.Start
	case q.finalAt != nil:
		return q.finalAt(chat)
	case q.ignoresHelpDesk(chat):
		return chat.LastBeforeAgent
	}
	return chat.Last
}

// ignoresHelpDesk reports whether a human agent has joined a chat, and the rest of it does not matter to the question. The help desk can
// take hours, so the last activity of such a chat says little about when the failure happened, and a sample would cut the chat in two.
func (q *Question) ignoresHelpDesk(chat *chats.Record) bool {
	return chat.LastBeforeAgent != 0 && !q.ratings && !q.ServiceDesk
}

// about returns the question for one item of its measure.
func (q *Question) about(item string) *Question {
	narrowed := *q
	narrowed.measure = q.measure.For(item)
	narrowed.predicate = strings.Replace(q.predicate, "ITEM", item, 1)
	return &narrowed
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
		return cmp.Or(q.alert, q.names[0])
	}
	return ""
}

// askedAs returns the question under one of its names. If several alerts share it, the answer then refers to the right runbook.
func (q *Question) askedAs(name string) *Question {
	if name == q.names[0] || !strings.HasPrefix(name, "Bot") {
		return q
	}
	renamed := *q
	renamed.alert = name
	return &renamed
}

// AllNames returns the names of all alerts and KPIs that this package can explain.
func AllNames() (list []string) {
	for i := range questions {
		list = append(list, questions[i].names...)
	}
	return list
}

// ListNames returns a line for each question whose names contain all words of the given text, ignoring case. The lines are sorted,
// and each starts with a line break. The names are quoted for a shell.
func ListNames(text string) string {
	var lines []string
	for i := range questions {
		names := slices.Clone(questions[i].names)
		all := strings.ToLower(strings.Join(names, " "))
		isMissing := func(word string) bool { return !strings.Contains(all, word) }
		if names == nil || slices.ContainsFunc(strings.Fields(strings.ToLower(text)), isMissing) {
			continue
		}
		for n := range names {
			names[n] = console.ShellQuote(names[n])
		}
		slices.Sort(names) // The quotes put the KPIs before the alerts.
		lines = append(lines, "\n  "+strings.Join(names, ", "))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

// Lookup returns the question for an alert or KPI name, ignoring case. It also accepts the former
// name of a KPI, because scripts may still use it.
func Lookup(name string) (*Question, error) {
	former := formerNames()
	similar := ""
	for i := range questions {
		if item, ok := questions[i].measure.ItemIn(strings.TrimSpace(name)); ok {
			q := questions[i].about(item)
			q.names = []string{q.measure.Name}
			return q, nil
		}
		for _, current := range questions[i].names {
			for _, accepted := range []string{current, cmp.Or(former[current], current)} {
				if strings.EqualFold(accepted, strings.TrimSpace(name)) {
					return questions[i].askedAs(current), nil
				}
				if spelling.Similar(name, accepted) {
					similar = current
				}
			}
		}
	}
	if similar != "" {
		return nil, fmt.Errorf("unknown alert or KPI %q; did you mean %q?", name, similar)
	}
	if matching := ListNames(name); matching != "" {
		return nil, fmt.Errorf("unknown alert or KPI %q; use one of these names:%s", name, matching)
	}
	// The name may be a real alert that this command does not support, so the list is still needed.
	if closest := spelling.Closest(name, AllNames()); closest != "" {
		return nil, fmt.Errorf("unknown or unsupported alert or KPI %q; did you mean %q? Valid names are:%s", name, closest, ListNames(""))
	}
	return nil, fmt.Errorf("unknown or unsupported alert or KPI %q; valid names are:%s", name, ListNames(""))
}

// IdleTimeout returns how long a chat must be inactive before it is judged. It is 0 if the question
// does not depend on the end of a chat.
func (q *Question) IdleTimeout() time.Duration { return q.idleTimeout }

// formerNames maps the display name of each renamed KPI to its former name.
var formerNames = sync.OnceValue(func() map[string]string {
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
})
