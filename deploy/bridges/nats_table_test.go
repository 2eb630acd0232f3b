package bridges

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const natsConfig = "nats/nats.yaml"

type translatedEvent struct {
	ID, Type, Time string
	BotVersion     *string
	Data           json.RawMessage
}

// translate runs the NATS bridge on saved messages, with the given table in place of the shipped
// table. The word "Sample" stands for message text, which must not reach the events or the log.
func translate(t *testing.T, table string, messages ...string) []translatedEvent {
	t.Helper()
	events, _ := translateWithWarnings(t, table, messages...)
	return events
}

// configWithTable writes a copy of the NATS bridge with the given table, and returns its path.
func configWithTable(t *testing.T, table string) string {
	t.Helper()
	shipped := regexp.MustCompile(`(?s)# START OF THE TABLE.*# END OF THE TABLE`)
	indented := strings.ReplaceAll(table+"\n#", "\n", "\n        ")
	config := filepath.Join(t.TempDir(), "nats.yaml")
	require.NoError(t, os.WriteFile(config, shipped.ReplaceAllLiteral(read(t, natsConfig), []byte(indented)), 0o600))
	return config
}

func translateWithWarnings(t *testing.T, table string, messages ...string) (events []translatedEvent, warnings []string) {
	t.Helper()
	var log bytes.Buffer
	cmd := exec.Command(proctest.Tool(t, "BENTO"), "-c", configWithTable(t, table), "--set", "input.type=stdin", "--set", "output.type=stdout")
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
	// Bento logs this on a busy machine when it exits, even though its HTTP server is disabled.
	const shutdownRace = "Service failed to close HTTP server gracefully in time"
	for _, match := range regexp.MustCompile(`level=(?:warning|error) msg="(.*?)"`).FindAllStringSubmatch(log.String(), -1) {
		if match[1] != shutdownRace {
			warnings = append(warnings, match[1])
		}
	}
	return events, warnings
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

// guideExample returns the code in the row of the guide's examples that starts with the given text.
func guideExample(t *testing.T, row string) string {
	t.Helper()
	match := regexp.MustCompile("\\| " + row + ".* \\| `(.*)` \\|").FindSubmatch(read(t, "nats/README.md"))
	require.NotNil(t, match, "the guide has no example for %q", row)
	return string(match[1])
}

func turnTable(t *testing.T) string {
	t.Helper()
	return `root.name = "turn"
		root.fields = {"time": $json.at}
		root.events = match root.name { ` + guideExample(t, "A question and its answer") + ` }`
}

func TestNATSTableCountsNoAnswerForFailedTurn(t *testing.T) {
	var types []string
	for _, e := range translate(t, turnTable(t), `{"answered_at": null}`, `{}`, `{"answered_at": ""}`, `{"answered_at": 1798500000}`) {
		types = append(types, e.Type)
	}
	assert.Equal(t, []string{"bot.message.user", "bot.message.user", "bot.message.user", "bot.message.user", "bot.message.bot"}, types)
}

func TestNATSTableReadsHeadersInTrialAndFromStream(t *testing.T) {
	t.Parallel()
	table := guideExample(t, "The event name in a header") + `
		root.fields = {"bot": $header."Bot-Name", "chat": $header."ce-subject"}
		root.events = match root.name { "asked" => {"type": "message.user"} }`
	message := &nats.Msg{
		Subject: "support.chat", Data: []byte("{}"),
		Header: nats.Header{"Ce-Type": {"asked"}, "ce-subject": {"c1", "c2"}, "Bot-Name": {"shop"}, "Text": {"Sample"}},
	}
	const want = `{"bot":"shop","chat":"c1"}`

	dump, err := json.Marshal(message)
	require.NoError(t, err)
	events := translate(t, table, string(dump), "{}")
	require.Len(t, events, 2)
	assert.JSONEq(t, want, string(events[0].Data))
	assert.Contains(t, string(events[1].Data), "no event name", "a message without headers")

	b := startBroker(t)
	b.createSource(t, jetstream.LimitsPolicy)
	proctest.Run(t, b.addConsumer(t))
	_, err = b.js.PublishMsg(t.Context(), message)
	require.NoError(t, err)
	cmd := b.guideCommand(t, "support.>", `bento -c nats.yaml`)
	cmd.Dir = filepath.Dir(configWithTable(t, table))
	b.awaitSource(t, proctest.Start(t, cmd))
	stored := b.stored(t, 1)
	require.Len(t, stored, 1)
	var live translatedEvent
	require.NoError(t, json.Unmarshal(stored[0].Data, &live))
	assert.JSONEq(t, want, string(live.Data))
	assert.Empty(t, stored[0].Header.Get("Text"), "the bot's headers must not be forwarded")
}

func TestNATSTableReadsPositionFromDirectGetHeaders(t *testing.T) {
	header := nats.Header{"Nats-Sequence": {"7"}, "Nats-Time-Stamp": {"2026-12-28T23:20:00.25Z"}}
	direct, err := json.Marshal(&nats.Msg{Subject: "x", Header: header, Data: []byte(`{"event": "start"}`)})
	require.NoError(t, err)
	events := translate(t, smallTable, dumped(t, "x", `{"event": "start"}`), string(direct))
	require.Len(t, events, 2)
	assert.Equal(t, events[0], events[1])
}

func TestNATSTableMakesBotVersionAnAttribute(t *testing.T) {
	table := `root.name = "start"
		root.fields = {"bot": "shop", ` + guideExample(t, "The bot's version") + `}
		root.events = {"type": "chat.started"}`
	events := translate(t, table, `{"release": "4.2.1"}`, `{"release": 42}`, `{}`)
	require.Len(t, events, 3)
	assert.Equal(t, new("4.2.1"), events[0].BotVersion)
	assert.Equal(t, new("42"), events[1].BotVersion)
	assert.Nil(t, events[2].BotVersion)
	assert.JSONEq(t, `{"bot": "shop"}`, string(events[0].Data))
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
