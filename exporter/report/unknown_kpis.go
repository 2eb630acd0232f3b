package report

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// fileInput describes the file that a report's events come from. Unlike a stream, a file is all that
// there is to know about its bots, so a signal that never occurs in it was probably not recorded.
type fileInput struct {
	chatLog   *ChatLog            // nil for an event file
	signals   []collectors.Signal // the signals of all modules
	missing   map[string][]string // the names of the signals that never occur, by bot
	retention time.Duration       // how long inactive users are remembered
}

// describeFile finds the signals that each bot lacks, after all events have been applied to the set.
func (e *Events) describeFile(set *collectors.Set, pairs []Pair) *fileInput {
	in := &fileInput{chatLog: e.ChatLog, missing: map[string][]string{}, retention: e.Config.Session.Retention}
	for _, m := range sharedCatalog() {
		in.signals = append(in.signals, m.Signals...)
	}
	for i := range in.signals {
		s := &in.signals[i]
		if !in.needsEvidence(s) {
			continue
		}
		hasSignal := botsWith(s.Evidence, set.Families(), set.Clock())
		for _, p := range pairs {
			if !hasSignal[p.Bot] {
				in.missing[p.Bot] = appendNew(in.missing[p.Bot], s.Name)
			}
		}
	}
	return in
}

// needsEvidence reports whether the signal counts as missing if it never occurs in the file.
func (in *fileInput) needsEvidence(s *collectors.Signal) bool {
	switch {
	case s.HiddenBy != 0:
		return false
	case in.chatLog == nil:
		return !s.HasDefault
	case s.Reveals == collectors.AspectUser:
		return in.chatLog.NoUsers
	case s.Reveals == collectors.AspectFallback:
		return !in.chatLog.HasFallbacks
	default:
		return true
	}
}

// botsWith returns the bots for which a series of the evidence is positive at the given time.
func botsWith(evidence collectors.Count, families []metric.Family, at int64) map[string]bool {
	bots := map[string]bool{}
	for sender := range sendersOf(&collectors.Signal{Evidence: evidence}, families, at) {
		bots[sender.Bot] = true
	}
	return bots
}

// lacks reports whether the signal is missing for every bot that matches both the report's filter
// and the given filter.
func (r *Report) lacks(s *collectors.Signal, within Pair) bool {
	if s.HiddenBy != 0 {
		return r.hasLayout(s.HiddenBy, within)
	}
	in := r.result.file
	return in != nil && !slices.ContainsFunc(r.result.Pairs, func(p Pair) bool {
		return r.filter.Matches(p) && within.Matches(p) && !slices.Contains(in.missing[p.Bot], s.Name)
	})
}

// hasLayout reports whether the input is a chat log that has the layout for all matching bots.
func (r *Report) hasLayout(layout collectors.LogLayout, within Pair) bool {
	log := r.chatLog()
	switch {
	case log == nil:
		return false
	case layout == collectors.RowsAreChats:
		return log.RowsAreChats
	case layout == collectors.OnlyDialog:
		return log.HasOnlyDialog()
	default:
		return log.AlwaysAnswered && r.hides(collectors.AspectHandover, within) && r.hides(collectors.AspectFallback, within)
	}
}

// hides reports whether the matching bots lack every signal that would reveal the aspect. Only a file can hide an aspect other than
// handovers and users.
func (r *Report) hides(a collectors.Aspect, within Pair) bool {
	if a == collectors.AspectUser {
		return r.missingSignal(&collectors.ReturningRate, within) != nil
	}
	if in := r.result.file; in != nil {
		return !slices.ContainsFunc(in.signals, func(s collectors.Signal) bool { return s.Reveals == a && !r.lacks(&s, within) })
	}
	handovers := r.result.Senders[handoverSignal()]
	if a != collectors.AspectHandover || handovers == nil {
		return false
	}
	if bot := cmp.Or(within.Bot, r.filter.Bot); bot != "" {
		for sender := range handovers {
			if sender.Bot == bot {
				return false
			}
		}
		return true
	}
	return len(handovers) == 0
}

// missingSignal returns a signal that the KPI needs and that the matching bots lack, or nil.
func (r *Report) missingSignal(k *collectors.KPI, within Pair) *collectors.Signal {
	if in := r.result.file; in != nil {
		for i := range in.signals {
			if s := &in.signals[i]; k.Needs(s) && r.lacks(s, within) {
				return s
			}
		}
	}
	if _, signals, all := r.excludedBots(k, within); all {
		return signals[0]
	}
	return nil
}

// excludedBots names the matching bots and channels that lack a signal that the KPI requires. It also returns those signals, and
// whether no other channel matches.
func (r *Report) excludedBots(k *collectors.KPI, within Pair) (bots []string, signals []*collectors.Signal, all bool) {
	if k.Requires == nil {
		return nil, nil, false
	}
	var excluded []Pair
	isIncluded := map[string]bool{} // by bot
	for _, p := range r.result.Pairs {
		if !r.filter.Matches(p) || !within.Matches(p) {
			continue
		}
		if s := r.result.Senders.Lacks(p.Bot, p.Channel, k.Requires); s != nil {
			excluded = append(excluded, p)
			signals = append(signals, s)
		} else {
			isIncluded[p.Bot] = true
		}
	}
	for _, p := range excluded {
		name := p.Bot
		if isIncluded[p.Bot] {
			name += " on " + p.Channel
		}
		bots = appendNew(bots, name)
	}
	slices.Sort(bots)
	slices.SortFunc(signals, func(a, b *collectors.Signal) int { return cmp.Compare(a.Name, b.Name) })
	return bots, signals, bots != nil && len(isIncluded) == 0
}

// missingForItem is like missingSignal for one item of a KPI, given as its label values. An item can
// need a signal that the other items do not, as the escalated chats do among the outcomes.
func (r *Report) missingForItem(k *collectors.KPI, item string, within Pair) *collectors.Signal {
	if r.result.file == nil {
		return r.missingSignal(k, within)
	}
	one := *k
	for i, value := range splitLabels(item, len(k.GroupBy)) {
		one = one.Where(k.GroupBy[i], value)
	}
	return r.missingSignal(&one, within)
}

// withoutSignal returns the value to report for a KPI that lacks a signal. An event file keeps its
// counts and its values other than 0, because they are correct for its events. Only a rate or an
// average of 0 would be mistaken for a result.
func (in *fileInput) withoutSignal(v float64, unit collectors.Unit) float64 {
	isMisleadingZero := v == 0 && unit != collectors.UnitCount
	if in.chatLog != nil || isMisleadingZero {
		return math.NaN()
	}
	return v
}

// ExpiredSignalAdvice follows the reason for an unknown KPI if the stream has lost events, and the exporter's state is unavailable.
const ExpiredSignalAdvice = "If such events have expired from the stream, set --storage.path to get a value."

// explainUnknown adds the reason for unknown values to the description of a KPI, given all of its rows.
func (r *Report) explainUnknown(k *collectors.KPI, rows []Row) {
	var missing []*collectors.Signal
	allUnknown := true
	for i := range rows {
		if !rows[i].unknown() {
			allUnknown = false
		} else {
			missing = append(missing, rows[i].missing)
		}
	}
	log := r.chatLog()
	note := ""
	switch {
	case len(rows) == 0:
		return
	case allUnknown:
		rows[0].description = ""
		note = "Unknown, because " + log.reason(missing...) + "." + log.advice(missing...)
	case missing != nil:
		note = "The value is unknown where " + log.reason(missing...) + "." + log.advice(missing...)
	case k.Name == collectors.Containment.Name:
		note = r.containmentNote()
	case !k.IncludesAllBots && hasSampleSize(k):
		if bots, signals, _ := r.excludedBots(k, Pair{}); bots != nil {
			note = "Excludes " + joinWords(bots, "and") + ", for which " + log.reason(signals...) + "."
			rows[0].exclusion = note
		}
	}
	if e := r.result.expired; e != nil && e.hidesSenders && note != "" {
		if bots, _, _ := r.excludedBots(k, Pair{}); bots != nil {
			note += " " + ExpiredSignalAdvice
		}
	}
	rows[0].description = strings.TrimSpace(note + " " + rows[0].description)
}

// containmentNote explains what the containment rate means for bots whose failures the input does
// not show. It returns "" if there are no such bots.
func (r *Report) containmentNote() string {
	var notes []string
	withChats := r.botsWithChats()
	log := r.chatLog()
	for _, c := range []struct {
		handovers, fallbacks bool // whether the input hides them
		signals              []*collectors.Signal
		shows, condition     string
	}{
		{true, true, []*collectors.Signal{anyHandovers, anyFallbacks}, "neither handovers nor fallbacks", "if its last message was answered"},
		{false, true, []*collectors.Signal{anyFallbacks}, "no fallbacks", "even if the bot did not understand its last message"},
		{true, false, []*collectors.Signal{anyHandovers}, "no handovers", "even if its user went on to a human agent"},
	} {
		bots := slices.DeleteFunc(slices.Clone(withChats), func(bot string) bool {
			return r.hides(collectors.AspectHandover, Pair{Bot: bot}) != c.handovers ||
				r.hides(collectors.AspectFallback, Pair{Bot: bot}) != c.fallbacks
		})
		if len(bots) == 0 {
			continue
		}
		which := ""
		if len(bots) < len(r.bots) {
			which = " for " + joinWords(bots, "and")
		}
		effect := ", so a chat counts as contained " + c.condition
		dictated := r.missingSignal(&collectors.Containment, Pair{Bot: bots[0]})
		switch {
		case log == nil:
			notes = append(notes, "The input shows "+c.shows+which+effect+".")
		case dictated != nil:
			notes = append(notes, "The containment rate is unknown"+which+", because "+log.Explain(dictated))
		default:
			reason := log.reason(c.signals...)
			if which != "" {
				reason = strings.TrimSpace(which) + ", " + reason
			}
			notes = append(notes, capitalize(reason)+effect+"."+log.advice(c.signals...))
		}
	}
	return strings.Join(notes, " ")
}

// botsWithChats returns the bots that have chats in the period, as opposed to only LLM calls, for example.
func (r *Report) botsWithChats() []string {
	hasChats := map[string]bool{}
	for i := range r.perBot {
		for n := range r.perBot[i].rows {
			row := &r.perBot[i].rows[n]
			if row.Value > 0 && (row.KPI == collectors.Chats.Name || row.KPI == collectors.Containment.Name) {
				hasChats[row.Group[0]] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(r.bots), func(bot string) bool { return !hasChats[bot] })
}

// missingCostsNote names what the money saved could not take into account. It returns "" if the
// input has all the necessary signals.
func (r *Report) missingCostsNote() string {
	var list []string
	for _, deduction := range []struct {
		name   string
		aspect collectors.Aspect
	}{
		{"repeat contacts", collectors.AspectUser},
		{"handovers", collectors.AspectHandover},
		{"chats that ended with a fallback", collectors.AspectFallback},
		{"badly rated chats", collectors.AspectRating},
		{"LLM costs", collectors.AspectCost},
	} {
		if r.hides(deduction.aspect, Pair{}) {
			list = append(list, deduction.name)
		}
	}
	if list == nil {
		return ""
	}
	cause := ", which the input does not show."
	if r.chatLog() != nil {
		cause = ", which were not recognized in the chat log."
	}
	return " The real savings may be lower, because the report could not subtract " + joinWords(list, "or") + cause
}

// rowsByKPI returns the rows for human readers, with one element for each KPI. A KPI that is unknown
// in all of its rows gets a single row.
func (r *Report) rowsByKPI() (list [][]Row) {
	for rest := r.Rows; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(row Row) bool { return row.Module != rest[0].Module || row.KPI != rest[0].KPI })
		if n < 0 {
			n = len(rest)
		}
		rows := rest[:n]
		rest = rest[n:]
		if !slices.ContainsFunc(rows, func(row Row) bool { return !row.unknown() }) {
			row := rows[0]
			row.Item = ""
			row.Group = nil
			rows = []Row{row}
		}
		list = append(list, rows)
	}
	return list
}

// kpisOfModule returns the elements of a result of rowsByKPI that belong to the module with the given title.
func kpisOfModule(kpis [][]Row, title string) [][]Row {
	return slices.DeleteFunc(slices.Clone(kpis), func(rows []Row) bool { return rows[0].Module != title })
}

// joinWords joins a list as in "a, b and c".
func joinWords(words []string, conjunction string) string {
	last := len(words) - 1
	if last < 1 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:last], ", ") + " " + conjunction + " " + words[last]
}
