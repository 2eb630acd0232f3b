package why

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func number(text string) float64 {
	v, _ := strconv.ParseFloat(text, 64)
	return v
}

// hour returns the time that many hours after the start of an example, or the zero time for "".
func hour(text string) time.Time {
	if text == "" {
		return time.Time{}
	}
	return scenario.Start.Add(time.Duration(number(text) * float64(time.Hour)))
}

// hourRanges parses a list such as "8-10,32-34".
func hourRanges(text string) (list []timetext.TimeRange) {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' }) {
		from, to, _ := strings.Cut(part, "-")
		list = append(list, timetext.TimeRange{From: hour(from), To: hour(to)})
	}
	return list
}

// stepEvent returns the event for a step of an example, such as "csat:4".
func stepEvent(t *testing.T, step string) event.Event {
	t.Helper()
	args := strings.Split(step+"::", ":")
	amount := uint64(1e9 * number(args[2]))
	e, ok := map[string]event.Event{
		"start":    {Kind: event.ChatStarted},
		"ask":      {Kind: event.MessageUser, Input: event.InputText, Topic: args[1]},
		"reply":    {Kind: event.MessageBot},
		"fallback": {Kind: event.MessageBot, Fallback: true},
		"end":      {Kind: event.ChatEnded},
		"handover": {Kind: event.HandoverRequested, Via: event.ViaTakeover},
		"accept":   {Kind: event.HandoverAccepted},
		"csat":     {Kind: event.CSATSubmitted, Score: uint8(number(args[1])), Scale: 5},
		"tool":     {Kind: event.ToolCalled, Tool: args[1], Error: args[2]},
		"agent":    {Kind: event.AgentTriggered, Agent: event.Agent{ID: args[1], Kind: event.KindAgent}},
		"llm":      {Kind: event.LLMCalled, Provider: "p", Model: args[1], Error: args[2]},
		"cost":     {Kind: event.LLMCalled, Provider: "p", Model: "m", HasCost: true, Currency: args[1], Cost: amount},
		"score":    {Kind: event.EvaluationGiven, Evaluator: args[1], HasGrade: true, Grade: amount},
		"custom":   {Kind: event.Custom, Key: args[1]},
		"invalid":  {},
	}[args[0]]
	require.True(t, ok, "unknown step %q", step)
	return e
}

// cohortEvents returns the events for one line of traffic. The file testdata/examples.txtar explains the notation.
func cohortEvents(t *testing.T, line string) (list []*event.Event) {
	t.Helper()
	words := strings.Fields(line)
	with := map[string]string{"bot": "shop", "channel": "web", "source": "api"}
	var script []event.Event
	var elapsed time.Duration
	for _, word := range words[2:] {
		if key, value, ok := strings.Cut(word, "="); ok {
			with[key] = value
			continue
		}
		if pause, err := time.ParseDuration(word); err == nil {
			elapsed += pause
			continue
		}
		e := stepEvent(t, word)
		e.Time, e.HasTime = int64(elapsed), true
		e.Source, e.Version = with["source"], with["version"]
		e.Bot, e.Channel = with["bot"], with["channel"]
		e.Topic = cmp.Or(e.Topic, with["topic"])
		e.Segment, e.Language = with["segment"], with["language"]
		e.Device = with["device"]
		script = append(script, e)
	}
	count := time.Duration(number(words[1]))
	for _, span := range hourRanges(words[0]) {
		for i := range count {
			start := span.From.Add(span.Length() / count * i).UnixNano()
			chat := fmt.Sprint(line, start, i)
			for j := range script {
				e := script[j]
				e.ID = chat + strconv.Itoa(j)
				e.Time += start
				e.Chat = chat
				e.User = cmp.Or(with["user"], chat)
				list = append(list, &e)
			}
		}
	}
	return list
}

// explainExample answers the question on the first line of an example.
func explainExample(t *testing.T, example string) (*Cases, Answer) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(example), "\n")
	command := strings.Split(lines[0], " --")
	flags := map[string]string{"to": "10", "zone": "UTC"}
	for _, flag := range command[1:] {
		name, value, _ := strings.Cut(flag, "=")
		flags[name] = value
	}
	q, err := Lookup(command[0])
	require.NoError(t, err)
	cfg := collectors.Defaults()
	cfg.Session.Location, err = time.LoadLocation(flags["zone"])
	require.NoError(t, err)
	c, set := New(q, cfg)
	c.Segment = flags["segment"]
	c.Channel = flags["channel"]
	c.Periods = hourRanges(flags["read"])
	c.Until = hour(flags["to"])
	var events []*event.Event
	for _, line := range lines[1:] {
		events = append(events, cohortEvents(t, line)...)
	}
	slices.SortStableFunc(events, func(a, b *event.Event) int { return cmp.Compare(a.Time, b.Time) })
	for _, e := range events {
		var reject *event.Reject
		if e.Kind == event.None {
			reject = &event.Reject{Reason: event.Malformed}
		}
		set.Apply(e.Time, e, reject)
	}
	c.AssumeQuietUntil(c.Until.Add(time.Hour))
	return c, c.Explain(hour(flags["from"]), c.Until)
}

func describeTime(at time.Time) string {
	if at.IsZero() {
		return "unknown"
	}
	return at.Sub(scenario.Start).Round(time.Second).String()
}

// describeAnswer prints each share as {failed all}.
func describeAnswer(a *Answer) string {
	var text strings.Builder
	add := func(format string, args ...any) { fmt.Fprintf(&text, format+"\n", args...) }
	add("%v to %v from %s until %s", a.Before, a.Now, describeTime(a.Since), describeTime(a.Until))
	if !a.Ended.IsZero() {
		add("ended at %s, then %v", describeTime(a.Ended), a.After)
	}
	for _, o := range a.Outages {
		add("outage [%s] from %s to %s: %v", o.Values, describeTime(o.From), describeTime(o.To), o.Share)
	}
	for _, c := range a.Causes {
		add("cause [%s]: %v to %v, %d expected cases, %d examples", c.Values, c.Before, c.Share, c.ExpectedCases, len(c.Chats))
		if c.OneUser {
			add("one user")
		}
		if c.RuledOut != nil {
			add("ruled out: %v", c.RuledOut)
		}
	}
	if a.Rest != nil {
		add("rest %s: %v to %v", a.Rest.Status, a.Rest.Before, a.Rest.Now)
	}
	for _, b := range a.Breakdowns {
		for _, g := range b.Groups {
			add("%s %s %s: %v to %v", b.Dimension, g.Name, g.Status, g.Before, g.Now)
		}
	}
	for _, p := range a.Patterns {
		add("pattern [%s] from %s, weekly %t: %v, usually %v", p.Values, describeTime(p.Since), p.Weekly, p.Now, p.Usual)
	}
	for _, e := range a.Endings {
		name := map[Ending]string{NeverAnswered: "never answered", LastUnanswered: "last unanswered", AfterFallback: "after a fallback"}
		add("%s: %v to %v", name[e.Ending], e.Before, e.Now)
	}
	if r := a.Rejections; r != nil {
		add("rejections from %s: %v to %v", describeTime(r.Since), r.Before, r.Now)
	}
	if a.Weighted != nil {
		add("weighted: %.2f%%", *a.Weighted)
	}
	if a.MayBeOlder {
		add("may be older")
	}
	if a.SideBySide {
		add("side by side")
	}
	if a.AlsoWorse != nil {
		add("also worse: %s", a.AlsoWorse)
	}
	if other := a.OtherRate; other != nil {
		add("other rate: %s: %v to %v", other.Question, other.Before, other.Now)
	}
	return text.String()
}

func TestExamplesGetTheirCausesAndFigures(t *testing.T) {
	const file, arrow = "testdata/examples.txtar", "=>\n"
	archive, err := txtar.ParseFile(file)
	require.NoError(t, err)
	for i, example := range archive.Files {
		name, wantCauses, _ := strings.Cut(example.Name, ": ")
		t.Run(name, func(t *testing.T) {
			input, want, _ := strings.Cut(string(example.Data), arrow)
			_, a := explainExample(t, input)
			got := a.Question.String() + ": " + describeAnswer(&a) + "\n"
			archive.Files[i].Data = []byte(input + arrow + got)
			var causes []string
			for _, c := range a.Causes {
				causes = append(causes, cmp.Or(strings.Join(c.Values.Names(), ", "), "everything"))
			}
			assert.Equal(t, wantCauses, strings.Join(causes, "; "))
			if !golden.Updating() {
				golden.Equal(t, file, want, got)
			}
		})
	}
	if golden.Updating() {
		golden.File(t, file, string(txtar.Format(archive)))
	}
}

func TestExampleChatsDoNotPrecedeTheGivenStart(t *testing.T) {
	for traffic, want := range map[string]int{"0-8 10 ask": 0, "0-8 10 ask\n8-9 1 ask": 1} {
		_, a := explainExample(t, "Abandonment rate --from=8\n0-10 100 ask reply\n"+traffic)
		assert.Len(t, a.Chats, want, traffic)
	}
}
