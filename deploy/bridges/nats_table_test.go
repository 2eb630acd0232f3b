package bridges

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const natsConfig = "nats/nats.yaml"

type translatedEvent struct {
	ID, Type, Time string
	Data           json.RawMessage
}

// translate runs the NATS bridge on saved messages, with the given table in place of the shipped
// table. The word "Sample" stands for message text, which must not reach the events or the log.
func translate(t *testing.T, table string, messages ...string) (events []translatedEvent) {
	t.Helper()
	shipped := regexp.MustCompile(`(?s)# START OF THE TABLE.*# END OF THE TABLE`)
	indented := strings.ReplaceAll(table+"\n#", "\n", "\n        ")
	config := filepath.Join(t.TempDir(), "nats.yaml")
	require.NoError(t, os.WriteFile(config, shipped.ReplaceAllLiteral(read(t, natsConfig), []byte(indented)), 0o600))

	var log bytes.Buffer
	cmd := exec.Command(proctest.Tool(t, "BENTO"), "-c", config, "--set", "input.type=stdin", "--set", "output.type=stdout")
	cmd.Env = []string{"NATS_URL=unused", "TZ=Asia/Tokyo"}
	cmd.Stdin = strings.NewReader(strings.Join(messages, "\x00"))
	cmd.Stderr = &log
	out, err := cmd.Output()
	require.NoError(t, err, log.String())
	assert.NotContains(t, string(out)+log.String(), "Sample")
	for line := range bytes.Lines(out) {
		var e translatedEvent
		require.NoError(t, json.Unmarshal(line, &e))
		events = append(events, e)
	}
	return events
}

// dumped returns a stored message as "nats sub --dump=-" prints it.
func dumped(t *testing.T, subject, body string) string {
	t.Helper()
	text, err := json.Marshal(&nats.Msg{Subject: subject, Reply: "$JS.ACK.SUPPORT.c.1.7.3.1798500000250000000.0", Data: []byte(body)})
	require.NoError(t, err)
	return string(text)
}

func TestNATSTableMapsOtherFormats(t *testing.T) {
	const table = `root.name = if $subject.2 == "message" { $json.role } else { $subject.2 }
		root.fields = {"bot": $subject.1, "chat": $json.session.id}
		root.events = match root.name {
			"customer" => {"type": "message.user"},
			2 => {"type": "message.operator"},
			"turn" => [{"type": "message.user"}, {"type": "message.bot", "fallback": $json.intent == "unknown"}],
			"thumbs" => {"type": "feedback.given", "rating": $json.vote},
			"vote" => {"type": "feedback.given", "message": 5, "rating": match $json.vote { "good" => "positive", "bad" => "negative" }},
			"stars" => {"type": "csat.submitted", "score": $json.stars},
			"nps" => {"type": "csat.submitted", "score": $json.stars.number() + 1, "scale": 11},
			"flow" => {"type": "agent.triggered", "agent": $json.flow},
			"end" => {"type": "chat.ended", "resolved": $json.solved},
			"typing" => [],
		}`
	events := translate(t, table,
		dumped(t, "x.shop.message", `{"role": "customer", "session": {"id": 9007199254740993}, "text": "`+strings.Repeat("Sample", 100_000)+`"}`),
		dumped(t, "x.shop.message", `{"role": 2}`),
		dumped(t, "x.shop.turn", "{\n\"intent\": \"unknown\"\n}"),
		dumped(t, "x.shop.typing", `{}`),
		dumped(t, "x.shop.thumbs", `{"vote": -1}`),
		dumped(t, "x.shop.vote", `{"vote": "good"}`),
		dumped(t, "x.shop.stars", `{"stars": "4"}`),
		dumped(t, "x.shop.nps", `{"stars": "0"}`),
		dumped(t, "x.shop.flow", `{"flow": {"id": 3, "prompt": "Sample"}}`),
		dumped(t, "x.shop.end", `{"solved": 1}`),
	)
	var got []string
	for _, e := range events {
		got = append(got, e.Type+" "+string(e.Data))
	}
	require.Equal(t, []string{
		`bot.message.user {"bot":"shop","chat":"9007199254740993"}`,
		`bot.message.operator {"bot":"shop"}`,
		`bot.message.user {"bot":"shop"}`,
		`bot.message.bot {"bot":"shop","fallback":true}`,
		`bot.feedback.given {"bot":"shop","message":"7-1798500000250000000-0","rating":"negative"}`,
		`bot.feedback.given {"bot":"shop","message":"5","rating":"positive"}`,
		`bot.csat.submitted {"bot":"shop","score":4}`,
		`bot.csat.submitted {"bot":"shop","scale":11,"score":1}`,
		`bot.agent.triggered {"agent":{"id":"3"},"bot":"shop"}`,
		`bot.chat.ended {"bot":"shop","resolved":true}`,
	}, got)
	assert.NotEqual(t, events[2].ID, events[3].ID, "the two events of a turn must both count")
}

const smallTable = `root.name = $json.event
	root.fields = {"id": $json.id, "chat": $json.chat, "time": $json.at, "score": $json.score, "rating": $json.rating}
	root.events = match root.name {
		"start" => {"type": "chat.started"},
		"call" => {"type": "tool.called", "duration": $json.ms.number() / 1000},
	}`

func TestNATSTableReadsTimeFormats(t *testing.T) {
	times := []string{
		`"2026-12-28T23:20:00.25Z"`, `"2026-12-29T01:20:00.250+02:00"`, `"2026-12-28T18:20:00.25-0500"`, `"2026-12-28 23:20:00.25"`,
		`1798500000.25`, `1798500000250`, `"1798500000250"`, `1.79850000025E12`, `1798500000250000`, `1798500000250000000`, `null`, `""`,
	}
	var messages []string
	for _, at := range times {
		messages = append(messages, dumped(t, "x", fmt.Sprintf(`{"event": "start", "at": %s}`, at)))
	}
	events := translate(t, smallTable, messages...)
	require.Len(t, events, len(times))
	for i, e := range events {
		assert.Equal(t, "2026-12-28T23:20:00.25Z", e.Time, times[i])
	}
}

func TestNATSTableReadsPositionFromDirectGetHeaders(t *testing.T) {
	header := nats.Header{"Nats-Sequence": {"7"}, "Nats-Time-Stamp": {"2026-12-28T23:20:00.25Z"}}
	direct, err := json.Marshal(&nats.Msg{Subject: "x", Header: header, Data: []byte(`{"event": "start"}`)})
	require.NoError(t, err)
	events := translate(t, smallTable, dumped(t, "x", `{"event": "start"}`), string(direct))
	require.Len(t, events, 2)
	assert.Equal(t, events[0], events[1])
}

func TestNATSTableScopesOwnIDsToTheirChat(t *testing.T) {
	const retried = `{"event": "start", "id": 1, "chat": "a"}`
	events := translate(t, smallTable, retried, retried, `{"event": "start", "id": 1, "chat": "b"}`)
	require.Len(t, events, 3)
	assert.Equal(t, events[0].ID, events[1].ID)
	assert.NotEqual(t, events[0].ID, events[2].ID)
}

func TestNATSTableExplainsBadMessagesWithoutTheirText(t *testing.T) {
	cases := []struct{ message, reason string }{
		{`Sample`, "not a JSON object"},
		{`["Sample"]`, "not a JSON object"},
		{`{"Subject": "x", "Reply": "", "Data": "Sample text"}`, "not a JSON object"},
		{dumped(t, "x", ""), "not a JSON object"},
		{`{"text": "Sample"}`, "no event name"},
		{`{"event": "order.paid"}`, "unknown event order.paid"},
		{`{"event": "Sample text"}`, "unknown event (hidden)"},
		{`{"event": "start", "chat": {"text": "Sample"}}`, "event start: chat has the wrong type"},
		{`{"event": "start", "at": "Sample"}`, "event start: time has the wrong type"},
		{`{"event": "start", "score": "NaN"}`, "event start: score has the wrong type"},
		{`{"event": "start", "rating": "Sample"}`, "event start: rating has the wrong type"},
		{`{"event": "call", "ms": "Sample"}`, "the table failed"},
	}
	var messages []string
	for _, c := range cases {
		messages = append(messages, c.message)
	}
	events := translate(t, smallTable, messages...)
	require.Len(t, events, len(cases))
	for i, c := range cases {
		assert.Equal(t, "bot.dead_letter", events[i].Type, c.message)
		assert.Contains(t, string(events[i].Data), c.reason, c.message)
	}
}
