package collectors

import (
	"maps"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Signal is a type of data that an input can lack altogether, such as handover requests. The metrics
// that depend on a missing signal stay at 0, which does not mean that nothing happened. Each module
// declares its signals in [Module.Signals].
type Signal struct {
	Name     string       // a plural noun that completes the sentence "The input has no ..."
	Evidence Count        // positive if the input has the signal
	Reveals  Aspect       // what the signal tells about a chat's success or cost; 0 for most signals
	Kinds    []event.Kind // the kinds of events of which the signal needs at least one; may be nil
	Reason   string       // why the signal is missing, as a clause; empty if the input simply lacks it
	// HasDefault is set if an event always has a value for the signal, even if it is only a default.
	// Such a signal can be missing only from input that was not written as events, such as a chat log.
	HasDefault bool

	// These fields are set only for the signals in [KPI.Requires].
	Events  string   // the events that supply the signal, as a plural noun
	Tallies []*Tally // count the same events as Evidence
	// OnlyAfter, if set, is a signal that shows that this signal is missing. Without it, a channel is assumed to have this signal,
	// so that the data of releases that counted neither signal keeps its values.
	OnlyAfter *Signal

	// These fields apply only to chat logs.
	Columns  []string  // the columns that can supply the signal, as in the flag --column; the most usual column comes first
	Inferred bool      // the signal can follow from the messages themselves, so it needs no column of its own
	HiddenBy LogLayout // if set, the signal has no evidence, and is missing only from chat logs with this layout

	series []Series // the series that depend on the signal
	label  string   // a label whose values depend on the signal, in any metric
}

// Aspect is something that the containment rate or the money saved must take into account.
type Aspect uint8

// Aspects of a chat. Several signals can reveal the same aspect.
const (
	AspectUser Aspect = iota + 1
	AspectHandover
	AspectFallback
	AspectRating
	AspectCost
)

// LogLayout is a property of a chat log that dictates some KPIs, however well the bot works.
type LogLayout uint8

// Layouts of chat logs.
const (
	AlwaysAnswered LogLayout = iota + 1 // every question has an answer, and nothing reveals handovers or fallbacks
	RowsAreChats                        // every question counts as a separate chat
	OnlyDialog                          // nothing reveals handovers or fallbacks, so every answered chat counts as contained
)

// signal returns a signal that is present if evidence is positive. The series of evidence and all
// series of the other metrics depend on it.
func signal(name string, evidence Count, others ...*metric.Def) Signal {
	s := Signal{Name: name, Evidence: evidence, series: slices.Clone(evidence.Series)}
	for _, d := range others {
		s.series = append(s.series, Series{Metric: d})
	}
	return s
}

// required returns a signal for [KPI.Requires].
func required(name, events string, evidence Count, tallies ...*Tally) Signal {
	return Signal{Name: name, Events: events, Evidence: evidence, Tallies: tallies}
}

// RequiredSignals returns the signals that any KPI of the modules requires.
func RequiredSignals(modules []*Module) (list []*Signal) {
	for _, m := range modules {
		for i := range m.KPIs {
			for _, s := range m.KPIs[i].Signals() {
				if !slices.Contains(list, s) {
					list = append(list, s)
				}
			}
		}
	}
	return list
}

// Signals returns the signals that decide whether the KPI, or a term of its numerator, is known.
func (k KPI) Signals() []*Signal {
	list := slices.Clone(k.Requires)
	for _, term := range k.Numerator.Series {
		list = append(list, term.Requires...)
	}
	for _, s := range k.Requires {
		if s.OnlyAfter != nil {
			list = append(list, s.OnlyAfter)
		}
	}
	return list
}

// Sender is a bot on one channel.
type Sender struct{ Bot, Channel string }

// Senders holds the senders of each signal.
type Senders map[*Signal]map[Sender]bool

// Lacks returns the first of the signals that a bot's channel lacks, or nil. It ignores the signals that have no entry.
func (all Senders) Lacks(bot, channel string, signals []*Signal) *Signal {
	sender := Sender{bot, channel}
	for _, s := range signals {
		senders, isTracked := all[s]
		isAssumed := s.OnlyAfter != nil && !all[s.OnlyAfter][sender]
		if isTracked && !isAssumed && !senders[sender] {
			return s
		}
	}
	return nil
}

// Add adds the senders in other, for the signals that have an entry.
func (all Senders) Add(other Senders) {
	for s, senders := range all {
		maps.Copy(senders, other[s])
	}
}

// IgnoreColumns removes the signals that a chat log has in columns, because a column covers all bots in the log.
func (all Senders) IgnoreColumns() {
	maps.DeleteFunc(all, func(s *Signal, _ map[Sender]bool) bool { return s.Columns != nil })
}

// userIDs returns the signal for metrics that are meaningless unless the input tells users apart. It
// has no evidence, because every chat has a user, even if the ID is only a substitute.
func userIDs(metrics ...*metric.Def) Signal {
	return signal("user IDs", Count{}, metrics...).reveals(AspectUser).hasDefault().inColumn("user")
}

// chatOutcomes returns the signal for series that are meaningless unless a chat can fail.
func chatOutcomes(c Count) Signal {
	return Signal{Name: "chat outcomes", HiddenBy: AlwaysAnswered, series: c.Series}.from(event.HandoverRequested)
}

// containedOutcomes returns the signal for series that are meaningless unless an answered chat can fail.
func containedOutcomes(c Count) Signal {
	return Signal{Name: "outcomes of answered chats", HiddenBy: OnlyDialog, series: c.Series}
}

// onlyInEvents returns the signal for series that no row of a chat log can increase.
func onlyInEvents(name string, c Count) Signal { return signal(name, c).hasDefault().inferred() }

// fallbackMarks returns the signal for series that are meaningless unless the input marks fallbacks.
func fallbackMarks(c Count) Signal {
	return Signal{Name: "fallbacks", Evidence: fallbackSignal.Evidence, series: c.Series}.
		reveals(AspectFallback).inColumn("fallback", "intent")
}

// wholeChats returns the signal for series that are meaningless unless a chat can have several questions.
func wholeChats(c Count) Signal {
	return Signal{Name: "chat IDs", HiddenBy: RowsAreChats, series: c.Series}.inColumn("chat")
}

// labelSignal returns a signal that is present if the metric has counted a label value other than the default.
func labelSignal(name string, d *metric.Def, label string, defaultValue any) Signal {
	return Signal{Name: name, Evidence: All(d).Not(label, defaultValue), HasDefault: true, label: label}
}

func (s Signal) reveals(a Aspect) Signal { s.Reveals = a; return s }

func (s Signal) from(kinds ...event.Kind) Signal { s.Kinds = kinds; return s }

func (s Signal) shownBy(evidence Count) Signal { s.Evidence = evidence; return s }

func (s Signal) onlyAfter(absence Signal) Signal { s.OnlyAfter = &absence; return s }

func (s Signal) hasDefault() Signal { s.HasDefault = true; return s }

func (s Signal) inColumn(meanings ...string) Signal { s.Columns = meanings; return s }

func (s Signal) inferred() Signal { s.Inferred = true; return s }

// Needs reports whether the KPI is meaningless without the signal. The answer follows from the
// series that the KPI reads and from the labels that it is grouped by.
func (k KPI) Needs(s *Signal) bool {
	return slices.ContainsFunc(k.GroupBy, func(l metric.Label) bool { return l.Name == s.label }) ||
		slices.ContainsFunc(k.Numerator.And(k.Denominator).Series, func(read Series) bool {
			return slices.ContainsFunc(s.series, read.within)
		})
}

// HoldsForSample reports whether the KPI is an average or a share of the signal's own events, so that some of them are enough. That
// does not hold for handovers, because a request without its reply counts as missed.
func (k KPI) HoldsForSample(s *Signal) bool {
	isHandover := slices.Contains(s.Kinds, event.HandoverRequested) || slices.Contains(s.Kinds, event.MessageOperator)
	return !isHandover && KPI{Numerator: k.Numerator}.Needs(s) && KPI{Numerator: k.Denominator}.Needs(s)
}

// within reports whether s selects from the same metric as o and has all of the filters of o, including its bucket.
func (s Series) within(o Series) bool {
	for _, want := range o.Where {
		if !slices.ContainsFunc(s.Where, func(m Match) bool {
			return m.Label.Name == want.Label.Name && m.Not == want.Not && slices.Equal(m.Values, want.Values)
		}) {
			return false
		}
	}
	return s.Metric == o.Metric && (o.UpTo == 0 || s.UpTo == o.UpTo)
}
