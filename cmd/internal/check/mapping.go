package check

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// mappingTrial runs a mapping for the check command, and collects what its author needs to know.
type mappingTrial struct {
	translator *mapping.Translator
	linter     *lint.Linter      // accepts events that have yet to inherit
	wording    *strings.Replacer // words findings in terms of the program's outputs instead of CloudEvents

	start    int64 // time of the first valid event
	messages int
	types    []typeTally
	subjects map[string]*subjectTally
	mistakes mappingMistakes
	unknown  unknownChats
	raised   map[string]int // how often the program passed each value to error
}

// typeTally counts the valid events of one type.
type typeTally struct {
	Type    string         `json:"type"`
	Events  int            `json:"events"`
	Example jsontext.Value `json:"example"`
}

// subjectTally counts what became of the messages on one subject.
type subjectTally struct {
	Subject  string `json:"subject"` // empty for the lines of a plain file
	Messages int    `json:"messages"`
	Failed   int    `json:"failed"` // the program failed, or one of its events was rejected
	Ignored  int    `json:"ignored"`

	firstFailed, firstIgnored position
}

// maxSubjects limits the subjects that are told apart, because subjects may contain IDs.
const maxSubjects = 10_000

// maxLines limits the lists of subjects and of error values.
const maxLines = 20

// A mapping sets id in order to drop repetitions, so duplicates are often intended.
const (
	uniqueIDAdvice = "give each event a unique id"
	mappedIDAdvice = "that is right for redeliveries and repeated states, but different events need different IDs"
)

func newMappingTrial(p *mapping.Program, cfg event.Config) *mappingTrial {
	cfg.Mapped = true
	return &mappingTrial{
		linter: lint.New(cfg), unknown: newUnknownChats(), raised: map[string]int{},
		translator: mapping.NewTranslator(p, cfg), subjects: map[string]*subjectTally{}, mistakes: newMappingMistakes(p),
		wording: strings.NewReplacer(" data.", " ", " "+cfg.TypePrefix, " ", `"`+cfg.TypePrefix, `"`, "and source are", "is",
			"is {}", "is an object", "is []", "is an array", lint.AnonymousUserAdvice, lint.MappedUserAdvice,
			uniqueIDAdvice, mappedIDAdvice),
	}
}

// checkForeign translates one of the bots' own messages, and checks its events.
func (c *checker) checkForeign(where position, m *stream.Message) {
	t := c.trial
	t.translator.Reset()
	outputs := t.translator.Translate(m)
	failed := false
	hasTime := false
	hasIDs := false
	for n := range outputs {
		out := &outputs[n]
		if out.Failure != nil {
			c.checkEvent(where, eventfile.Message{Stored: m.Time}, &event.Event{}, []lint.Finding{t.addFailure(out.Failure)})
			failed = true
			continue
		}
		e, findings := t.linter.Message(where.String(), nil, out.Payload)
		for i := range findings {
			findings[i].Field = strings.TrimPrefix(findings[i].Field, "data.")
			findings[i].Text = t.wording.Replace(findings[i].Text)
		}
		if out.UnreadableTime {
			findings = append(findings, lint.Finding{Field: "time", Text: "is unreadable, so the event gets the time at which NATS stored " +
				"it; convert the value to RFC 3339 or Unix time"})
		}
		message := eventfile.Message{Stored: m.Time, Payload: out.Payload}
		if isValid(findings) {
			out.Complete(&e)
			var skip bool
			findings, skip = c.inherit(where, message, &e, findings)
			t.start = cmp.Or(t.start, t.unknown.now)
			if skip {
				continue
			}
		}
		isRepeated := slices.ContainsFunc(findings, isIDHint)
		if e.Kind == event.HandoverRequested { // A mapping may give it a constant ID, so that a repeated status counts once.
			findings = slices.DeleteFunc(findings, isIDHint)
		}
		excluded := c.filter.excluded
		if !c.checkEvent(where, message, &e, findings) {
			failed = true
			continue
		}
		// Sooner than that, an event can only have repeated an event that was left out.
		outlastsWindow := time.Duration(t.unknown.now-t.start) >= c.kpis.Session.DedupWindow
		if isRepeated && outlastsWindow && c.filter.excluded == excluded && c.explainer.CountedAgain() {
			t.mistakes.lateRepeats++
		}
		if c.filter.excluded == excluded {
			c.countReleased()
		}
		t.addEvent(&e)
		hasTime = hasTime || e.HasTime
		hasIDs = hasIDs || out.HasOwnID
	}
	t.addMessage(where, m.Subject, failed, len(outputs) == 0 && !failed)
	t.mistakes.add(m, hasTime, hasIDs)
}

// warnings returns the problems that no single event reveals.
func (t *mappingTrial) warnings() []string {
	return append(t.mistakes.warnings(), t.translator.ZoneWarnings()...)
}

func isIDHint(f lint.Finding) bool { return f.Field == "id" && f.Reason == 0 }

// addFailure describes a failure. Unlike the exporter, it shows the value that was passed to error, because whoever runs the command
// can read the messages anyway.
func (t *mappingTrial) addFailure(failure *mapping.Failure) lint.Finding {
	finding := lint.Finding{Reason: failure.Reason, Field: failure.Field, Text: failure.Text}
	if failure.Raised == "" {
		return finding
	}
	value := fmt.Sprintf("%.100q", failure.Raised)
	finding.Text = "called error(" + value + ")"
	if t.raised[value] == 0 && len(t.raised) >= maxLines {
		value = "other values"
	}
	t.raised[value]++
	return finding
}

func (t *mappingTrial) addEvent(e *event.Event) {
	i := slices.IndexFunc(t.types, func(tally typeTally) bool { return tally.Type == e.Kind.String() })
	if i < 0 {
		i = len(t.types)
		t.types = append(t.types, typeTally{Type: e.Kind.String(), Example: flatten(e)})
	}
	t.types[i].Events++
}

// flatten returns the fields that the exporter has read from an output.
func flatten(e *event.Event) jsontext.Value {
	text := e.AppendData(nil)
	text = text[:len(text)-1] // the closing brace
	if e.Version != "" {
		text, _ = jsontext.AppendQuote(append(text, `,"`+event.VersionAttribute+`":`...), e.Version) // The decoder has validated it.
	}
	if e.HasTime {
		text = fmt.Appendf(text, `,"time":%q`, time.Unix(0, e.Time).UTC().Format(time.RFC3339Nano))
	}
	return append(text, '}')
}

func (t *mappingTrial) addMessage(where position, subject string, failed, ignored bool) {
	t.messages++
	if t.subjects[subject] == nil && len(t.subjects) >= maxSubjects {
		subject = ">"
	}
	tally := t.subjects[subject]
	if tally == nil {
		tally = &subjectTally{Subject: subject}
		t.subjects[subject] = tally
	}
	where.Subject = ""
	tally.Messages++
	if failed {
		tally.Failed++
		tally.firstFailed = cmp.Or(tally.firstFailed, where)
	}
	if ignored {
		tally.Ignored++
		tally.firstIgnored = cmp.Or(tally.firstIgnored, where)
	}
}

// sortedSubjects returns the subjects with the most messages first.
func (t *mappingTrial) sortedSubjects() []*subjectTally {
	list := make([]*subjectTally, 0, len(t.subjects))
	for _, tally := range t.subjects {
		list = append(list, tally)
	}
	slices.SortFunc(list, func(a, b *subjectTally) int {
		return cmp.Or(cmp.Compare(b.Messages, a.Messages), cmp.Compare(a.Subject, b.Subject))
	})
	return list
}

// printTrial prints an example of each event type, and the subjects that failed or yielded nothing.
func (c *checker) printTrial() {
	t := c.trial
	if len(t.types) == 0 {
		c.printLine("The mapping yielded no valid events for %s.", console.Plural(t.messages, "message"))
	} else {
		c.printLine("The mapping yielded these events for %s, with an example of each type:", console.Plural(t.messages, "message"))
	}
	for _, tally := range t.types {
		c.printLine("  %6d  %-18s  %s", tally.Events, tally.Type, tally.Example)
	}
	c.printSubjects("These messages failed, or yielded a rejected event:", func(s *subjectTally) (int, position) {
		return s.Failed, s.firstFailed
	})
	if len(t.raised) > 0 {
		c.printLine("The mapping called error with these values:")
	}
	for _, value := range slices.Sorted(maps.Keys(t.raised)) {
		c.printLine("  %6d  %s", t.raised[value], value)
	}
	c.printSubjects("These messages yielded nothing, so they are ignored:", func(s *subjectTally) (int, position) {
		return s.Ignored, s.firstIgnored
	})
	if text := t.unknown.summary(); text != "" {
		c.printLine("%s", text)
	}
}

// printSubjects lists the subjects for which the function pick returns a count above 0.
func (c *checker) printSubjects(heading string, pick func(*subjectTally) (count int, first position)) {
	lines := 0
	for _, s := range c.trial.sortedSubjects() {
		count, first := pick(s)
		if count == 0 {
			continue
		}
		if lines == 0 {
			c.printLine("%s", heading)
		}
		lines++
		if lines <= maxLines {
			c.printLine("  %6d  of %d on %s, such as %s", count, s.Messages, cmp.Or(s.Subject, "the file's lines"), first)
		}
	}
	if lines > maxLines {
		c.printLine("  and those on %s", console.Plural(lines-maxLines, "more subject"))
	}
}
