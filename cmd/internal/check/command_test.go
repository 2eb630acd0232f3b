package check

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/emptypanels"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// transcript runs the command, and returns the lines of its output that match a pattern, its standard error and its exit code.
func transcript(t *testing.T, stdin, args, pattern string) string {
	t.Helper()
	app := kingpin.New("", "")
	_, command := Command(app)
	_, err := app.Parse(strings.Fields("check " + args))
	require.NoError(t, err)
	var stdout, stderr, text strings.Builder
	code, err := command(t.Context(), console.Stdio{In: strings.NewReader(stdin), Out: &stdout, Err: &stderr})
	filter := regexp.MustCompile(pattern)
	for line := range strings.Lines(stdout.String()) {
		if filter.MatchString(line) {
			text.WriteString(line)
		}
	}
	for line := range strings.Lines(stderr.String()) {
		text.WriteString("! " + line)
	}
	fmt.Fprintf(&text, "exit code %d, error: %v\n", code, err)
	return text.String()
}

func eventLine(minute int, kind, fields string) string {
	return fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":"2026-03-09T10:%02[1]d:00Z",`+
		`"data":{"bot":"shop","channel":"web","chat":"c"%[3]s}}`+"\n", minute, kind, fields)
}

// tracedTurn returns a trace with an LLM call and a tool call, whose root span has attributes with custom names.
func tracedTurn() string {
	span := func(id int, parent, attributes string) string {
		list := regexp.MustCompile(`([^,=]+)=([^,]+)`).ReplaceAllString(attributes, `{"key":"$1","value":{"stringValue":"$2"}}`)
		return fmt.Sprintf(`{"traceId":"%032x","spanId":"%016x","name":"step %[2]d","parentSpanId":%q,"startTimeUnixNano":"1773050400000000000",`+
			`"endTimeUnixNano":"1773050405000000000","attributes":[%s]}`, 1, id, parent, list)
	}
	const root = "0000000000000001"
	return `{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},` +
		`"scopeSpans":[{"scope":{"name":"lib"},"spans":[` + span(2, root, "gen_ai.operation.name=chat,gen_ai.request.model=m") + "," +
		span(3, root, "gen_ai.operation.name=execute_tool,gen_ai.tool.name=page") + "," + span(1, "", "room=r-1,person=p-1,build=7,plan=gold") + `]}]}]}`
}

func TestOutputForEachKindOfFile(t *testing.T) {
	const (
		noPanels   = `^( ?[^ ]|   )`
		traceFlags = "--receive.chats=shop --receive.chats.human-tool=page --receive.chats.conversation-attribute=room " +
			"--receive.chats.user-attribute=person --receive.version-attribute=build --receive.segment-attribute=plan"
	)
	question := eventLine(0, "message.user", `,"user":"u"`)
	files := map[string]string{
		"valid":    question + eventLine(1, "message.bot", ""),
		"hints":    eventLine(0, "message.user", `,"user":"anonymous"`) + eventLine(1, "message.bot", `,"fallbak":true`) + eventLine(2, "chat.ended", `,"resolvd":true`),
		"unsorted": eventLine(9, "message.bot", "") + question + "[{},{}]\n",
		"invalid":  "{}",
		"text":     "The bot is starting.\n",
		"traces":   tracedTurn(),
		"pairs":    "timestamp,question,answer\n2026-03-09T10:00:00Z,hi,hello\n",
		"table": "chat_id,user_id,timestamp,role,text,fallback,handover\na,{{id}},2026-03-09T10:00:00Z,user,hi,false,false\n" +
			"a,{{id}},2026-03-09T10:00:02Z,bot,hello,false,true\na,{{id}},2026-03-09T10:00:03Z,system,note,false,false\n",
	}
	var out strings.Builder
	for _, c := range []struct{ file, flags, pattern string }{
		{"valid", "--explain --strict", noPanels},
		{"valid", "--explain --format=json", `"ok"|"text"|shop web|"alternative_field"|"field": "device"|"type": "csat.offered"`},
		{"hints", "--strict", ""},
		{"hints", "--strict --from=2026-03-09T10:01:00Z --to=2026-03-09T10:01:30Z", ""},
		{"hints", "--explain", noPanels},
		{"hints", "--bot=shop --channel=sms", ""},
		{"unsorted", "--explain", noPanels},
		{"unsorted", "--format=json", ""},
		{"invalid", "--explain", ""},
		{"invalid", "--explain --format=json", "empty_panels"},
		{"text", "", ""},
		{"traces", traceFlags, ""},
		{"traces", traceFlags + " --format=json", ""},
		{"traces", traceFlags + " --explain", "problem"},
		{"traces", "--bot=bank", "^span"},
		{"pairs", "--explain", ""},
		{"table", "--strict --column=user=user_id", ""},
		{"valid", "--follow=1s", ""},
		{"valid", "--from=soon", ""},
		{"valid", "--date-order=x --nats.stream=a.b --config.file=missing.yml", ""},
	} {
		fmt.Fprintf(&out, "== %s\n%s", strings.TrimSpace(c.file+" "+c.flags), transcript(t, files[c.file], "- "+c.flags, c.pattern))
	}
	golden.File(t, "testdata/files.txt", out.String())
}

func TestSettingsApplyToTracesAndSharedIDs(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("config.yml", []byte("events: {type_prefix: acme., include_test: true}"), 0o600))
	require.Contains(t, transcript(t, tracedTurn(), "- --config.file=config.yml", "^span"), " acme.llm.called ")
	var events string
	table := "chat_id,user_id,timestamp,question,answer\n"
	for i := range 40 {
		events += strings.NewReplacer(`"c"`, fmt.Sprintf(`"c-%d"`, i), "bot.", "acme.").Replace(eventLine(i, "message.user", `,"user":"load-1","env":"test"`))
		table += fmt.Sprintf("c-%d,load-1,2026-03-09T10:%02[1]d:00Z,hi,hello\n", i)
	}
	require.Equal(t, 1, strings.Count(transcript(t, events, "- --config.file=config.yml", ""), "data.user has the same value"))
	require.Equal(t, 1, strings.Count(transcript(t, table, "- --column=user=user_id", ""), "the user column has a value that many people appear to share"))
}

func TestRejectedMessageIsLeftOutOnlyIfItClearlyDiffers(t *testing.T) {
	from := time.Date(2026, 3, 9, 0, 0, 0, 0, time.UTC)
	filter := eventFilter{bot: "Shop", channel: "web", span: timetext.TimeRange{From: from}}
	binary := func(at string) map[string][]string {
		return map[string][]string{"ce-specversion": {"1.0"}, "Ce-Time": {at}}
	}
	for _, c := range []struct {
		header  map[string][]string
		stored  int64
		payload string
		want    bool
	}{
		{nil, 0, `{"data":{"bot":" sHOP ","channel":5}}`, true},
		{nil, 0, `{"data":{"channel":"sms"}}`, false},
		{nil, 0, `{"time":"2026-03-08T00:00:00Z","data":{"bot":"bank"},`, true},
		{nil, 0, `{"time":"0001-01-01T00:00:00Z"}`, true},
		{nil, 1, `{}`, false},
		{nil, 1, `{"time":"2026-03-09T00:00:00Z"}`, true},
		{binary("2026-03-08T23:59:59Z"), 0, `{}`, false},
		{binary("noon"), 0, `{"bot":"bank"}`, false},
		{binary("noon"), 0, `{"bot":"bank",`, true},
	} {
		require.Equal(t, c.want, filter.mayMatch(eventfile.Message{Header: c.header, Stored: c.stored, Payload: []byte(c.payload)}), "%+v", c)
	}
	require.True(t, (&eventFilter{span: timetext.TimeRange{To: from}}).isOutsideSpan(from.UnixNano()), "midnight belongs to the next day")
	require.True(t, filter.matches(&event.Event{}, 1), "a tick")
	require.False(t, filter.matches(&event.Event{Kind: event.Custom}, 1))
	require.True(t, filter.matches(&event.Event{Kind: event.Custom, HasTime: true, Time: from.UnixNano()}, 1))
}

func TestMissingEventsAreListedWithTheirPanels(t *testing.T) {
	var out strings.Builder
	c := checker{out: &out}
	needs := []emptypanels.Need{
		{Kind: "custom", Dashboards: []emptypanels.Dashboard{{Title: "A", Panels: strings.Fields("a b c d")}, {Title: "B", Panels: strings.Fields("a b c d e")}}},
		{Field: "device", Alternative: "user_agent", Dashboards: []emptypanels.Dashboard{{Title: "C", Panels: []string{"f"}}}},
	}
	c.printEmptyPanels(nil)
	c.printEmptyPanels(needs)
	c.printMissingTypes(needs)
	require.Equal(t, `The events provide data for all dashboard panels.
These event types or fields are missing, so some panels will lack data (listed as dashboard: panels):
  no custom, needed by A: a, b, c, d; B: a, b, c and 2 more
  no event with data.device or data.user_agent, needed by C: f
Some panels will lack data, because the input lacks custom. To list the panels and the missing fields, add --explain.
`, out.String())
}

func TestFailedWriteIsReported(t *testing.T) {
	_, closed := io.Pipe()
	require.NoError(t, closed.Close())
	for _, format := range []string{"text", "json"} {
		var c checker
		err := c.run(closed, format, func() error {
			c.checkSpan(position{Span: 1}, traces.Explanation{Rejected: true})
			return nil
		})
		require.ErrorIs(t, err, io.ErrClosedPipe, format)
		require.Equal(t, totalsJSON{Events: 1, Rejected: 1}, c.summaryJSON(nil).Totals)
	}
}

func TestTerminalShowsThreeRepetitionsOfAMistake(t *testing.T) {
	var out strings.Builder
	c := checker{out: &out, abbreviate: true, patternCounts: map[string]int{}}
	for i, text := range []string{`a "x"`, `a "y"`, "a on s", "a 4", "b", "b", "b"} {
		c.printFinding(position{Line: i + 1}, lint.Finding{Text: text})
	}
	c.printSummary()
	require.Equal(t, `line 1: hint: a "x"
line 2: hint: a "y"
line 3: hint: a on s
line 5: hint: b
line 6: hint: b
line 7: hint: b
1 similar line not shown: hint: a …
`, out.String())
}

func TestColumnWithoutFallbacksIsNotCalledMissing(t *testing.T) {
	for _, meaning := range []string{"fallback", "intent"} {
		var out strings.Builder
		columns := []chatlog.Column{{Meaning: meaning}, {Meaning: "handover"}}
		c := checker{out: &out, table: &chatlog.Summary{HasUsers: true, HasResponseTimes: true, Columns: columns}}
		c.printMissingColumns()
		require.Equal(t, "No fallbacks were recognized in their column, so the fallback rate is unknown.\n", out.String())
	}
}

func TestExplicitDefaultProvidesItsField(t *testing.T) {
	for fields, isMissing := range map[string]bool{`,"agent":{"id":"a"}`: true, `,"agent":{"id":"a","kind":"agent"}`: false} {
		out := transcript(t, eventLine(0, "agent.triggered", fields), "- --explain", "")
		require.Equal(t, isMissing, strings.Contains(out, "no agent.triggered with data.agent.kind"), fields)
	}
}
