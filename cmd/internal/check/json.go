package check

import (
	"bufio"
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/emptypanels"
	"github.com/bot-exporter/bot-exporter/cmd/internal/check/explain"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/input/spool"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// checkJSON collects the JSON output of the check command. The lists that grow with the input are spooled, so memory stays bounded.
type checkJSON struct {
	findings, effects, spans spool.Buffer
	err                      error // the first failure to add to a list
}

type findingJSON struct {
	position
	Level  string `json:"level"` // rejected or hint
	Reason string `json:"reason,omitzero"`
	Field  string `json:"field,omitzero"`
	Text   string `json:"text"`
}

type effectJSON struct {
	position
	Bot     string `json:"bot"`
	Channel string `json:"channel"`
	Chat    string `json:"chat,omitzero"`
	Type    string `json:"type,omitzero"` // absent if a chat timed out
	Text    string `json:"text"`
}

type spanJSON struct {
	position
	Name            string           `json:"name"`
	Instrumentation string           `json:"instrumentation,omitzero"`
	Rejected        bool             `json:"rejected"`
	Reason          string           `json:"reason,omitzero"`
	Events          []jsontext.Value `json:"events"`
}

type summaryJSON struct {
	OK          bool             `json:"ok"` // whether the exit code is 0
	Error       *string          `json:"error"`
	Totals      totalsJSON       `json:"totals"`
	Table       *chatlog.Summary `json:"table"`
	Services    []serviceJSON    `json:"services"`
	Outcomes    []string         `json:"outcomes"`
	Problems    []string         `json:"problems"`
	EmptyPanels []needJSON       `json:"empty_panels"`
	Mapping     *mappingJSON     `json:"mapping,omitzero"`
}

type mappingJSON struct {
	Messages int             `json:"messages"`
	Types    []typeTally     `json:"types"`
	Subjects []*subjectTally `json:"subjects"`
	Skipped  int             `json:"events_of_unknown_chats"`

	PossiblyRejected int `json:"possibly_rejected,omitzero"` // part of Skipped
}

type totalsJSON struct {
	Events        int `json:"events"`
	Rejected      int `json:"rejected"`
	Hints         int `json:"hints"`
	TraceWarnings int `json:"trace_warnings"`
	Excluded      int `json:"excluded"` // by --from, --to, --bot and --channel
}

type serviceJSON struct {
	Service     string              `json:"service"`
	Counts      tracesummary.Counts `json:"counts"`
	Attributes  map[string][]string `json:"attributes"`
	Pending     string              `json:"pending,omitzero"`
	Unavailable []string            `json:"unavailable"`
	Warnings    []string            `json:"warnings"`
}

type needJSON struct {
	Type        string                  `json:"type,omitzero"`
	Field       string                  `json:"field,omitzero"`
	Alternative string                  `json:"alternative_field,omitzero"`
	Dashboards  []emptypanels.Dashboard `json:"dashboards"`
}

// lenientJSON keeps the output valid and stable if the input has invalid UTF-8 or repeated keys.
var lenientJSON = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true), json.Deterministic(true))

func (j *checkJSON) add(list *spool.Buffer, v any) {
	text, err := json.Marshal(v, lenientJSON)
	if err == nil {
		err = list.Add(text)
	}
	j.err = cmp.Or(j.err, err)
}

func (j *checkJSON) addFinding(at position, f lint.Finding) {
	item := findingJSON{position: at, Level: "hint", Field: f.Field, Text: strings.TrimSpace(f.Field + " " + f.Text)}
	if f.Reason != 0 {
		item.Level = "rejected"
		item.Reason = f.Reason.String()
	}
	j.add(&j.findings, item)
}

func (j *checkJSON) addEffects(at position, lines []explain.Line) {
	for _, l := range lines {
		item := effectJSON{Bot: l.Chat.Bot, Channel: l.Chat.Channel, Chat: l.Chat.ID, Type: l.Kind, Text: l.Text}
		if l.Kind != "" {
			item.position = at
		}
		j.add(&j.effects, item)
	}
}

func (j *checkJSON) addSpan(at position, f traces.Explanation) {
	item := spanJSON{position: at, Name: f.Span, Instrumentation: f.Instrumentation, Rejected: f.Rejected, Reason: f.Reason}
	for _, payload := range f.Events {
		item.Events = append(item.Events, payload)
	}
	j.add(&j.spans, item)
}

// write prints one object with the members of the summary, followed by the lists. It also releases the lists.
func (j *checkJSON) write(w io.Writer, summary summaryJSON) error {
	out := bufio.NewWriter(w)
	head, err := json.Marshal(summary, lenientJSON, jsontext.WithIndent("  "))
	errs := []error{j.err, err}
	// A bufio.Writer keeps its first error, which Flush returns.
	_, _ = out.WriteString(strings.TrimSuffix(string(head), "\n}"))
	for _, list := range []struct {
		key   string
		items *spool.Buffer
	}{{"findings", &j.findings}, {"effects", &j.effects}, {"spans", &j.spans}} {
		_, _ = out.WriteString(",\n  \"" + list.key + `": [`)
		separator := "\n    "
		end := "]"
		errs = append(errs, list.items.Each(func(item []byte) error {
			_, _ = out.WriteString(separator)
			separator = ",\n    "
			end = "\n  ]"
			_, err := out.Write(item)
			return err
		}), list.items.Close())
		_, _ = out.WriteString(end)
	}
	_, _ = out.WriteString("\n}\n")
	return errors.Join(append(errs, out.Flush())...)
}

// summaryJSON returns the results that concern the whole input. The failure is the error that ended the check, or nil.
func (c *checker) summaryJSON(failure error) summaryJSON {
	s := summaryJSON{
		OK: failure == nil && !c.failed(), Table: c.table,
		Totals: totalsJSON{c.events, c.rejected, c.hints, c.traceWarnings(), c.filter.excluded},
	}
	if failure != nil {
		s.Error = new(failure.Error())
		return s
	}
	if c.explainer != nil {
		ends := c.explainer.End()
		if c.explainEach {
			c.json.addEffects(position{}, ends)
		}
	}
	s.Outcomes, s.Problems = c.results()
	s.Problems = append(s.Problems, c.clock.Warnings()...)
	if t := c.trial; t != nil {
		s.Mapping = &mappingJSON{t.messages, t.types, t.sortedSubjects(), c.skippedEvents(), c.undecidedEvents()}
	}
	for i := range c.services {
		r := &c.services[i]
		service := serviceJSON{
			Service: r.Service, Counts: r.Counts, Pending: r.Pending(), Unavailable: r.Unavailable(),
			Attributes: map[string][]string{"conversation": r.Names.Conversation, "user": r.Names.User, "version": r.Names.Version},
		}
		if len(r.Names.Segment) > 0 {
			service.Attributes["segment"] = r.Names.Segment
		}
		for _, w := range r.Warnings {
			service.Warnings = append(service.Warnings, w.String())
		}
		s.Services = append(s.Services, service)
	}
	if c.seen != nil && c.events > c.rejected {
		for _, n := range c.seen.Missing() {
			s.EmptyPanels = append(s.EmptyPanels, needJSON{n.Kind, n.Field, n.Alternative, n.Dashboards})
		}
	}
	return s
}
