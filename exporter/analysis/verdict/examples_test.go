package verdict

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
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
)

// exampleTolerances differ from each other, so that a mix-up shows.
var exampleTolerances = Tolerances{Cost: 0.4, Latency: 0.3}

func number(text string) float64 {
	v, _ := strconv.ParseFloat(text, 64)
	return v
}

// stepEvent returns the event for a step of an example, such as "csat:4".
func stepEvent(t *testing.T, step string) event.Event {
	t.Helper()
	name, arg, _ := strings.Cut(step, ":")
	amount := uint64(math.Round(1e9 * number(arg)))
	e, ok := map[string]event.Event{
		"open":     {Kind: event.ChatStarted},
		"end":      {Kind: event.ChatEnded},
		"ask":      {Kind: event.MessageUser, Input: event.InputText},
		"reply":    {Kind: event.MessageBot},
		"greet":    {Kind: event.MessageBot, Proactive: true},
		"fallback": {Kind: event.MessageBot, Fallback: true},
		"handover": {Kind: event.HandoverRequested, Via: event.ViaTakeover},
		"accept":   {Kind: event.HandoverAccepted},
		"up":       {Kind: event.FeedbackGiven, Message: "m", Rating: event.Positive},
		"down":     {Kind: event.FeedbackGiven, Message: "m", Rating: event.Negative},
		"survey":   {Kind: event.CSATOffered},
		"csat":     {Kind: event.CSATSubmitted, Score: uint8(number(arg)), Scale: 5},
		"tool":     {Kind: event.ToolCalled, Tool: "crm", Error: arg},
		"llm":      {Kind: event.LLMCalled, Provider: "p", Model: "m", Error: arg},
		"tokens":   {Kind: event.LLMCalled, Provider: "p", Model: "m", Tokens: event.Tokens{Input: uint64(number(arg))}},
		"usd":      {Kind: event.LLMCalled, Provider: "p", Model: "m", HasCost: true, Currency: "USD", Cost: amount},
		"eur":      {Kind: event.LLMCalled, Provider: "p", Model: "m", HasCost: true, Currency: "EUR", Cost: amount},
		"pass":     {Kind: event.GuardrailChecked, Guardrail: "harm", Side: 1, Verdict: event.Passed},
		"flag":     {Kind: event.GuardrailChecked, Guardrail: "harm", Side: 1, Verdict: event.Flagged},
		"block":    {Kind: event.GuardrailChecked, Guardrail: "harm", Side: 1, Verdict: event.Blocked},
		"run":      {Kind: event.AgentFinished, Agent: event.Agent{ID: "faq", Kind: 1}, Result: 1},
		"crash":    {Kind: event.AgentFinished, Agent: event.Agent{ID: "faq", Kind: 1}, Result: 2},
		"score":    {Kind: event.EvaluationGiven, Evaluator: "tone", HasGrade: true, Grade: amount},
		"label":    {Kind: event.EvaluationGiven, Evaluator: "tone", Label: arg},
		"custom":   {Kind: event.Custom, Key: arg},
	}[name]
	require.True(t, ok, "unknown step %q", step)
	return e
}

// cohortMessages returns the messages for one line of traffic. The file testdata/examples.txtar explains the notation.
func cohortMessages(t *testing.T, line string) (list []message) {
	t.Helper()
	words := strings.Fields(line)
	with := map[string]string{"bot": "shop", "channel": "web", "source": words[0], "to": "9", "chat": line}
	var script []message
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
		var m message
		switch word {
		case "invalid":
			m.reject = &event.Reject{Reason: event.InvalidValue, Kind: event.Custom}
		case "refused":
			m.reject = &event.Reject{Reason: event.Malformed, ReceiverRejected: 10}
		default:
			m.Event = stepEvent(t, word)
		}
		m.Time, m.HasTime = int64(elapsed), true
		m.Source, m.Version = with["source"], with["version"]
		m.Bot, m.Channel = with["bot"], with["channel"]
		m.Device, m.Browser = with["device"], with["browser"]
		m.Topic, m.Segment, m.Language = with["topic"], with["segment"], with["language"]
		script = append(script, m)
	}
	count := number(words[1])
	from, to := number(with["from"]), number(with["to"])
	for day := range strings.SplitSeq(words[0], ",") {
		for i := range int(count) {
			hours := from + (to-from)*float64(i)/count - 24*number(day)
			start := releaseTime.Add(time.Duration(hours * float64(time.Hour)))
			id := line + "/" + day + "/" + strconv.Itoa(i)
			for j, m := range script {
				m.ID = id + "/" + strconv.Itoa(j)
				m.Time += start.UnixNano()
				m.User = cmp.Or(with["user"], id)
				if with["chat"] != "" {
					m.Chat = id
				}
				list = append(list, m)
			}
		}
	}
	return list
}

// collect returns a finished Collector that has read the traffic.
func collect(t *testing.T, cfg collectors.Config, traffic string) *Collector {
	t.Helper()
	var messages []message
	flags := map[string]string{}
	for line := range strings.Lines(strings.TrimSpace(traffic)) {
		line = strings.TrimSpace(line)
		if flag, value, _ := strings.Cut(line, "="); strings.HasPrefix(flag, "--") {
			flags[flag] = value
			continue
		}
		if strings.HasPrefix(line, "old ") {
			flags["--old"], flags["--new"] = "old", "new"
		}
		messages = append(messages, cohortMessages(t, line)...)
	}
	c, set := NewCollector(cfg, flags["--old"], flags["--new"])
	c.Bot, c.Channel, c.Segment = flags["--bot"], flags["--channel"], flags["--segment"]
	applyInOrder(set, messages)
	set.Apply(releaseTime.Add(testPeriod+time.Hour).UnixNano(), &event.Event{}, nil)
	c.Finish()
	return c
}

// applyInOrder sorts indexes, because messages are large and slow to move.
func applyInOrder(set *collectors.Set, messages []message) {
	order := make([]int, len(messages))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(messages[a].Time, messages[b].Time), a-b) })
	for _, i := range order {
		set.Apply(messages[i].Time, &messages[i].Event, messages[i].reject)
	}
}

func judgeTraffic(t *testing.T, traffic string) *Result {
	t.Helper()
	r, err := collect(t, collectors.Defaults(), traffic).Judge(releaseTime, releaseTime.Add(testPeriod), exampleTolerances)
	require.NoError(t, err)
	return r
}

// describeComparison leaves out the KPIs that did not change.
func describeComparison(c *Comparison) []string {
	lines := []string{fmt.Sprintf("%s: %d old and %d new chats, %d more needed; %d KPIs, %d passed, %d not measured",
		c.Verdict, c.Old, c.New, c.ChatsNeeded, len(c.KPIs), len(c.Passed), len(c.NotMeasured))}
	changes := slices.Concat(c.KPIs, c.Passed)
	for i := range changes {
		if k := &changes[i]; math.Abs(k.Difference) > 1e-9 {
			// Rounding to float32 hides the last bits, which depend on the processor.
			lines = append(lines, fmt.Sprintf("  %s: %.4g to %.4g (%+.4g), margin %.4g, tolerance %.4g: %s",
				k.JSONKey, float32(k.Old), float32(k.New), float32(k.Difference), float32(k.Margin), float32(k.Tolerance), k.Assessment))
		}
	}
	for _, doubt := range c.Doubts {
		lines = append(lines, "  doubt: "+doubt)
	}
	for _, note := range c.Notes {
		lines = append(lines, "  note: "+note)
	}
	if c.Question != "" {
		lines = append(lines, "  why: "+c.Question)
	}
	return lines
}

func describeResult(r *Result) string {
	lines := describeComparison(&r.Comparison)
	for i := 0; i < len(r.Bots) && len(r.Bots) > 1; i++ {
		lines = append(lines, r.Bots[i].Bot+", "+strings.Join(describeComparison(&r.Bots[i].Comparison), "\n"))
	}
	for _, s := range r.Shifts {
		lines = append(lines, fmt.Sprintf("moved: %s from %.3g to %.3g", s.Name, s.Old, s.New))
	}
	if r.HasRejections {
		lines = append(lines, fmt.Sprintf("rejected more often: %+v", r.Rejections))
	}
	if r.SharedChats+r.Unfinished > 0 {
		lines = append(lines, fmt.Sprintf("%d shared and %d unfinished chats", r.SharedChats, r.Unfinished))
	}
	if len(r.BaselineDays) > 0 {
		lines = append(lines, fmt.Sprint("baseline days: ", r.BaselineDays))
	}
	return strings.Join(lines, "\n") + "\n\n"
}

func TestExamplesGetTheirVerdictsAndFigures(t *testing.T) {
	const file, arrow = "testdata/examples.txtar", "=>\n"
	archive, err := txtar.ParseFile(file)
	require.NoError(t, err)
	for i, example := range archive.Files {
		verdict, name, _ := strings.Cut(example.Name, ": ")
		t.Run(name, func(t *testing.T) {
			traffic, want, _ := strings.Cut(string(example.Data), arrow)
			r := judgeTraffic(t, traffic)
			archive.Files[i].Data = []byte(traffic + arrow + describeResult(r))
			assert.Equal(t, verdict, r.Verdict, findings(r))
			text, err := json.Marshal(r)
			require.NoError(t, err, "all figures must be finite")
			assert.NotContains(t, string(text), "null", "an empty list must be an array")
			if !golden.Updating() {
				golden.Equal(t, file, want, describeResult(r))
			}
		})
	}
	if golden.Updating() {
		golden.File(t, file, string(txtar.Format(archive)))
	}
}
