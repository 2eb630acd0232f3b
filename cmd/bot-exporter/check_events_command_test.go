package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestCheckFollowsTheStreamUntilInterrupted(t *testing.T) {
	url, nc := startBroker(t)
	publish := func(kind, data string) {
		_, err := nc.Request("bot.events.shop", []byte(`{"specversion":"1.0","id":"`+kind+`","source":"/b","type":"bot.`+kind+`","data":{"bot":"b","channel":"web","chat":"c"`+data+`}}`), proctest.Timeout)
		require.NoError(t, err)
	}
	publish("message.user", `,"user":"u"`)
	p := startProgram(t, "check", "--nats", "--explain", "--follow=1h", "--nats.url="+url)
	p.Find(regexp.MustCompile(`message 1 +b web c +message.user +(chat opened)`))
	publish("message.bot", "")
	p.Find(regexp.MustCompile(`message 2 +b web c +message.bot +(responded after)`))
	require.Zero(t, p.Stop(os.Interrupt))
	require.Contains(t, p.Out.String(), "no csat.offered, needed by User satisfaction: ")
	require.NotContains(t, p.Out.String(), "no message.bot, needed by")
	require.Equal(t, "2 events, 0 rejected, 0 hints\n", p.Err.String())
}

// The simulator sends every event type and field, so no dashboard panel may be reported as empty.
func TestCheckFindsNoProblemsInSimulatedEvents(t *testing.T) {
	testutil.Slow(t)
	_, text, _ := runCommand(t, "", "simulate", "--output=-", "--events=20000", "--start=2026-03-02T08:00:00Z")
	code, out, _ := runCommand(t, text, "check", "--explain", "-")
	require.Equal(t, 0, code)
	require.Regexp(t, `The events provide data for all dashboard panels.\n(.* idle timeout .*\n)+No problems found.\n$`, out[len(out)-4000:])
}

// repeatedMistakes returns 20 duplicate events and 20 events of an unknown type.
func repeatedMistakes() string {
	const event = `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":"2026-03-02T08:00:00Z","data":{"bot":"b","channel":"web","chat":"c","user":"u"}}` + "\n"
	var text strings.Builder
	for i := range 20 {
		fmt.Fprintf(&text, event+event+event, i, "message.user", i, "message.user", i, fmt.Sprintf("wrong%d", i))
	}
	return text.String()
}

func TestCheckPrintsEveryFindingToAPipe(t *testing.T) {
	code, out, _ := runCommand(t, repeatedMistakes(), "check", "-")
	require.Equal(t, 1, code)
	require.Len(t, lines(out), 20+20, out)
	require.Contains(t, out, "\nline 60: unknown_type: ")
}

// A publisher must not be able to send escape sequences to the terminal of the user who runs check.
func TestCheckPrintsNoControlCharacters(t *testing.T) {
	const data = `"data":{"bot":"\u001b[2J\u202e\nline 9","channel":"\u009b2J","chat":"c","user":"u"}}`
	events := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user",` + data + "\n" +
		`{"specversion":"1.0","id":"2","source":"/b","type":"bot.\u009b2J",` + data
	for _, flag := range []string{"--explain", "--strict"} {
		_, out, _ := runCommand(t, events, "check", flag, "-")
		require.Contains(t, out, "line 2")
		require.Empty(t, strings.Map(func(r rune) rune {
			if r == '\n' || unicode.IsGraphic(r) {
				return -1
			}
			return r
		}, out))
		require.NotContains(t, out, "\nline 9")
	}
}

// Saved traces may be JSON or protobuf, and a file may hold one request or several.
func TestCheckExplainsEachSpanOfSavedTraces(t *testing.T) {
	const request = `{"resourceSpans":[{"resource":{"attributes":[{"key":"service.name","value":{"stringValue":"shop"}}]},"scopeSpans":[{"scope":{"name":"a"},"spans":[SPAN]}]}]}`
	const call = `{"traceId":"0af7651916cd43dd8448eb211c80319c","spanId":"000000000000000ID","name":"chat","startTimeUnixNano":"1800003600000000000","endTimeUnixNano":"1800003600100000000","attributes":[{"key":"gen_ai.operation.name","value":{"stringValue":"WHAT"}},{"key":"gen_ai.request.model","value":{"stringValue":"m"}}]}`
	one := strings.Replace(request, "SPAN", strings.NewReplacer("ID", "1", "WHAT", "chat").Replace(call), 1)
	other := strings.Replace(request, "SPAN", strings.NewReplacer("ID", "2", "WHAT", "create_agent").Replace(call), 1)
	wire := func(text string) string {
		var data trace.TracesData
		require.NoError(t, protojson.Unmarshal([]byte(text), &data))
		b, err := proto.Marshal(&data)
		require.NoError(t, err)
		return string(b)
	}
	framed := func(text string) string { return string(binary.BigEndian.AppendUint32(nil, uint32(len(text)))) + text }
	const firstSpan = `span 1, "chat" from a: bot.llm.called {"bot":"shop","channel":"web","provider":"unknown","model":"m","duration":0.1}` + "\n"
	const secondSpan = `span 2, "chat" from a: ignored because gen_ai.operation.name is create_agent, which is not an LLM call, tool call, agent run or evaluation` + "\n"
	for name, c := range map[string]struct{ input, want string }{
		"JSON":            {one, firstSpan},
		"JSON lines":      {one + "\n" + other + "\n", firstSpan + secondSpan},
		"JSON array":      {"[" + one + "," + other + "]", firstSpan + secondSpan},
		"protobuf":        {wire(one), firstSpan},
		"framed protobuf": {framed(wire(one)) + framed(wire(other)), firstSpan + secondSpan},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, text := runCommand(t, c.input, "check", "-")
			require.Zero(t, code, text)
			spans, summary, _ := strings.Cut(out, "Traces of service shop:\n")
			require.Equal(t, c.want, spans)
			require.Contains(t, summary, "Found: 1 LLM call")
			require.Equal(t, "1 event, 0 rejected, 0 hints, 1 warning about traces\n", text, "the call has no tokens")
		})
	}
}

func TestCheckReportsFindingsAndExitCodes(t *testing.T) {
	good := strings.Join(strings.SplitN(testutil.ReadText(t, sample), "\n", 6)[:5], "\n")
	code, out, end := runCommand(t, good, "check", "-")
	require.Equal(t, 0, code)
	require.Empty(t, out)
	require.Equal(t, "5 events, 0 rejected, 0 hints\n", end)

	hint := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.chat.ended","data":{"bot":"b","channel":"web","chat":"c","resolvd":true}}`
	code, out, end = runCommand(t, hint, "check", "-")
	require.Equal(t, 0, code)
	require.Equal(t, "line 1: hint: data.resolvd is unknown and ignored; did you mean resolved?\n", out)
	require.Equal(t, "warning for replay, report and backfill: no event has a time, so the events cannot be assigned to any period; set the time attribute on every event\n1 event, 0 rejected, 1 hint\n", end)
	code, _, _ = runCommand(t, hint, "check", "--strict", "-")
	require.Equal(t, 1, code)
	code, out, _ = runCommand(t, strings.Replace(hint, "bot.chat", "bot.chats", 1), "check", "-")
	require.Equal(t, 1, code)
	require.Equal(t, "line 1: unknown_type: type is \"bot.chats.ended\"; did you mean bot.chat.ended?\n", out)

	for _, command := range []string{"replay ", "check ", "report --events=", "backfill --events=", "check-config --config.file="} {
		code, out, text := runCommand(t, "", strings.Fields(command+filepath.Join(t.TempDir(), "nothing.ndjson"))...)
		require.Equal(t, 2, code, command)
		require.Empty(t, out)
		require.Contains(t, text, "nothing.ndjson")
	}
	for _, command := range []string{"replay", "check"} {
		code, out, text := runCommand(t, "BZh91AY&SY", command, "-")
		require.Equal(t, 2, code)
		require.Empty(t, out)
		require.Contains(t, text, "failed to read standard input: unsupported format: the input is compressed with bzip2;")
		code, _, text = runCommand(t, "", command, sample, "--config.file="+testutil.TempFile(t, "c.yml", "chats: {idle: 1h}"))
		require.Equal(t, 2, code)
		require.Contains(t, text, "unknown setting chats.idle")
	}
}

func TestCheckReadsTheLastMessagesOfTheStream(t *testing.T) {
	url, nc := startBroker(t)
	code, out, end := runCommand(t, "", "check", "--nats", "--nats.url="+url)
	require.Equal(t, 0, code)
	require.Empty(t, out)
	require.Equal(t, "0 events, 0 rejected, 0 hints\n", end)
	for _, id := range []string{"1", "2", "3"} {
		_, err := nc.RequestMsg(&nats.Msg{Subject: "bot.events.shop", Data: []byte(`{"bot":"b","channel":"web","chat":"c"}`),
			Header: nats.Header{"ce-specversion": {"1.0"}, "ce-id": {id}, "ce-source": {"/b"}, "ce-type": {"bot.chat.ended"}, "ce-time": {"noon"}}}, proctest.Timeout)
		require.NoError(t, err)
	}
	code, out, end = runCommand(t, "", "check", "--nats", "--nats.url="+url, "--last=2")
	require.Equal(t, 1, code)
	require.Equal(t, 2, strings.Count(out, "invalid_value: time is \"noon\""))
	require.Contains(t, out, "message 2 on bot.events.shop: ")
	require.Equal(t, "all events were rejected (2 invalid_value): "+engine.AllRejectedRemedy(false)+"\n2 events, 2 rejected, 0 hints\n", end)
	code, _, text := runCommand(t, "", "check", "--nats", "--nats.url="+url, "--nats.stream=NONE")
	require.Equal(t, 1, code)
	require.Contains(t, text, "NONE")
}

func TestExplainNumbersTheEventsOnOneLine(t *testing.T) {
	file := testutil.TempFile(t, "events.json", "[{}, {}, {}]\n{}\n")
	require.Regexp(t, `(?ms)^line 1: .*^line 1, event 2: .*^line 1, event 3: .*^line 2: `, transcript(t, "check --explain "+file))
	require.NotContains(t, transcript(t, "check "+file), "event 2")
}

func TestCheckWarnsAboutAnUnsortedFileOnlyForReplay(t *testing.T) {
	_, _, stderr := runCommand(t, eventLine(7200, "chat.ended", "a", "")+eventLine(0, "chat.ended", "b", ""), "check", "-")
	require.Regexp(t, `^warning for replay: .*sort the file by time\n2 events`, stderr)
}
