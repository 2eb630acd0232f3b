package chats

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// countColumns names the tallies that the table shows. The costs in each currency follow them.
var countColumns = []string{
	"handover_requests", "csat", "handovers_accepted", "handover_wait_seconds", "user_messages", "bot_messages", "operator_messages",
	"answers", "answer_seconds", "fallbacks", "reviewable", "positive", "negative", "neutral", "surveys", "tool_calls",
	"failed_tool_calls", "model_calls", "failed_model_calls", "input_tokens", "output_tokens",
}

// durationColumns names the tallies of all cases and of the measured cases, for the columns that are unknown if no case has a time.
var durationColumns = map[string]struct{ all, timed string }{
	"answer_seconds":        {"answers", "timed_answers"},
	"handover_wait_seconds": {"handovers_accepted", "timed_waits"},
}

const maxCurrencies = 5

var missedHandovers = KPIOf("handover", "Missed handover rate")

// Rows is the table of chats. All records stay in memory until the last event, because ratings can still arrive.
type Rows struct {
	*Reader
	chats      []*Record
	unassigned Part            // the totals of the events that belong to no chat
	cameBack   map[uint32]bool // the session numbers of the chats that had a repeat contact
}

// NewRows returns an empty Rows and the collectors.Set that feeds it. The caller applies all events to the set, and then
// calls Finish.
func NewRows(cfg collectors.Config) (*Rows, *collectors.Set) {
	r := &Rows{cameBack: map[uint32]bool{}}
	o := Options{Emit: r.add, Tallies: []*collectors.Tally{CostPerChat.PerChat.Numerator}}
	for _, name := range countColumns {
		o.Tallies = append(o.Tallies, TallyNamed(name))
		if cases, ok := durationColumns[name]; ok {
			o.Tallies = append(o.Tallies, TallyNamed(cases.timed))
		}
	}
	reader, set := New(cfg, o)
	r.Reader = reader
	r.Counter(CostPerChat.PerChat.Numerator, "USD") // always has a column
	var repeats session.RepeatContacts
	note := func(serial uint32) { r.cameBack[serial] = true }
	r.OnFact = func(f *session.Fact) { repeats.Observe(f, note) }
	return r, set
}

func (r *Rows) add(c *Record) {
	switch {
	case c.IsChat() && r.Selects(c.Segment):
		r.chats = append(r.chats, c)
	case !c.IsChat() && r.Selects(c.SegmentOfEvents):
		r.unassigned.Merge(&c.Parts[0])
	}
}

// numericColumn is a column whose sum equals a metric, apart from the events that belong to no chat.
type numericColumn struct {
	name string
	Counter
}

func (r *Rows) numericColumns() (list []numericColumn) {
	for _, name := range countColumns {
		list = append(list, numericColumn{name, r.Counter(TallyNamed(name), "")})
	}
	cost := CostPerChat.PerChat.Numerator
	currencies := r.Items(cost)
	for _, currency := range currencies[:min(len(currencies), maxCurrencies)] {
		list = append(list, numericColumn{"cost_" + strings.ToLower(currency), r.Counter(cost, currency)})
	}
	return list
}

var attributeColumns = []string{
	"bot", "channel", "chat", "started", "length_seconds", "initiator", "outcome", "came_back", "handover", "handover_via",
	"handover_unanswered", "feedback", "topic", "topics", "agents", "tool_errors", "language", "device", "browser", "source",
}

// header returns the names of all columns.
func header(numeric []numericColumn) []string {
	names := slices.Clone(attributeColumns)
	for _, column := range numeric {
		names = append(names, column.name)
	}
	return append(names, "segment") // last, because scripts may refer to the other columns by position
}

// hasUnknownWait reports whether a chat's handover seems missed, but its bot never reports human agents.
func (r *Rows) hasUnknownWait(c *Record) bool {
	return c.End.Unanswered && r.Lacks(c.Values[0], c.Values[1], &missedHandovers) != nil
}

// isUntimed reports whether a column has the durations of a chat's replies or waits, and none of them was measured.
func (r *Rows) isUntimed(c *Record, column string) bool {
	cases, isDuration := durationColumns[column]
	return isDuration && r.Counter(TallyNamed(cases.all), "").In(c) > 0 && r.Counter(TallyNamed(cases.timed), "").In(c) == 0
}

// cells returns the values of all columns for a chat.
func (r *Rows) cells(c *Record, numeric []numericColumn, zone *time.Location) []any {
	var length, via, unanswered any = "", "", unknownFlag{}
	var end session.Chat // the outcome columns stay empty unless a user started the chat, as in the KPIs
	if c.Ended && c.End.Started {
		end = c.End
		length = decimal(time.Duration(end.Duration).Seconds())
		unanswered = end.Unanswered
	}
	if r.hasUnknownWait(c) {
		unanswered = ""
	}
	if c.Via != 0 {
		via = c.Via
	}
	var cameBack int64
	if r.cameBack[c.End.Session] {
		cameBack = 1
	}
	names := r.namesOf(c)
	cells := []any{
		names[Bot], names[Channel], chatID(c.ID), time.Unix(0, c.Start).In(zone), length, c.Initiator, end.Outcome, cameBack, c.Cause, via,
		unanswered, end.Mix, end.Topic, names[Topic], names[Agent], names[Tool], names[Language], names[Device], names[Browser], c.Source,
	}
	for _, column := range numeric {
		switch v := column.In(c); {
		case column.name == "csat" && v == 0, v == 0 && r.isUntimed(c, column.name):
			cells = append(cells, "")
		case column.Billionths:
			cells = append(cells, decimal(v))
		default:
			cells = append(cells, int64(v))
		}
	}
	return append(cells, r.Values[c.Segment].Name)
}

// namesOf returns a chat's values of each dimension, joined by "; ". Of the tools, it lists only those that failed.
func (r *Rows) namesOf(c *Record) (names [Custom + 1]string) {
	for _, id := range c.Values {
		v := r.Values[id]
		if v.Error != "" {
			v.Name += ": " + v.Error
		} else if v.Dimension == Tool {
			continue
		}
		if names[v.Dimension] != "" {
			names[v.Dimension] += "; "
		}
		names[v.Dimension] += v.Name
	}
	return names
}

// DescribeUnassigned lists the nonzero totals of the events that belong to no chat. It returns "" if there are none.
func (r *Rows) DescribeUnassigned() string {
	var parts []string
	for _, column := range r.numericColumns() {
		if v := column.InPart(&r.unassigned); v != 0 {
			parts = append(parts, column.name+" "+formatNumber(v))
		}
	}
	return strings.Join(parts, ", ")
}
