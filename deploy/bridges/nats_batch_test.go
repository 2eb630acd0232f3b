package bridges

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestNATSTableSplitsBatches(t *testing.T) {
	t.Parallel()
	// A, B and C stand for events of the chats with these names, and "dead" for a dead letter.
	cases := []struct{ name, body, want string }{
		{"array", "[A, B, C]", "A B C"},
		{"lines", "A\nB\nC\n", "A B C"},
		{"Windows lines and empty lines", "\r\nA\r\n\r\nB\r\n", "A B"},
		{"concatenated", "AB C", "A B C"},
		{"arrays and objects", "[A, B][C]\nA", "A B C A"},
		{"indented", "{\n  \"event\": \"start\",\n  \"chat\": \"A\"\n}\n[\nB,\nC\n]", "A B C"},
		{"brackets and quotes in strings", `{"event": "start", "text": "Sample \"}{ \\", "chat": "}{"}B`, "}{ B"},
		{"64-bit ID", `A{"event": "start", "chat": 9007199254740993}`, "A 9007199254740993"},
		{"terminated by NUL", "A\x00", "A"},
		{"empty array", "[]", ""},
		{"elements that are not objects", `[A, null, "Sample", [B], C]`, "A dead dead dead C"},
		{"unknown event", `[A, {"event": "other"}, C]`, "A dead C"},
		{"warning", `[A, {"event": "start", "chat": "B", "at": "Sample"}, C]`, "A B C"},
		{"trailing text", "A Sample", "A dead"},
		{"trailing bracket", "A] Sample", "A dead"},
		{"line of text", "A\nSample\nC", "A dead C"},
		{"truncated line", "A\n{\"text\": \"Sample\nB\nC", "A dead B C"},
		{"truncated array", `[A, {"text": "Sample`, "dead"},
		{"binary data", "\x01\x00{}\x00Sample", "dead"},
	}
	expand := strings.NewReplacer(`"A"`, `"A"`, `"B"`, `"B"`,
		"A", `{"event": "start", "chat": "A"}`, "B", `{"event": "start", "chat": "B"}`, "C", `{"event": "start", "chat": "C"}`)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			var got []string
			ids := map[string]bool{}
			for _, e := range translate(t, smallTable, dumped(t, "x", expand.Replace(c.body))) {
				data := struct{ Chat string }{Chat: "dead"}
				require.NoError(t, json.Unmarshal(e.Data, &data))
				got = append(got, data.Chat)
				ids[e.ID] = true
			}
			assert.Equal(t, c.want, strings.Join(got, " "))
			assert.Len(t, ids, len(got), "each event needs its own ID")
		})
	}
}

// A message that is redelivered after an upgrade must get the IDs that released versions gave it.
func TestNATSTableKeepsReleasedIDs(t *testing.T) {
	const start = `{"event": "start"}`
	var ids []string
	for _, e := range translate(t, smallTable,
		dumped(t, "x", start), dumped(t, "x", start+"\n"+start), dumped(t, "x", `{"event": "other"}`), dumped(t, "x", "Sample"),
	) {
		ids = append(ids, e.ID)
	}
	assert.Equal(t, []string{
		"7-1798500000250000000-0",
		"7-1798500000250000000-0",
		"7-1798500000250000000.1-0",
		"951c294b646d40154c321e84d44826f6c54b2b4d07f3650c9646742a0c02cf29",
		"5725e18a7ba4e5c9e4c39e7b3a7995ed14fb6a1217b52f58de02a40a5bbc0840",
	}, ids)
}

func TestNATSBridgeCountsBatchesOnceAndInOrder(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	b.createSource(t, jetstream.LimitsPolicy)
	formats := []struct{ frame, separator string }{{"[%s]", ","}, {"%s\n", "\n"}, {"%s", ""}}
	for chat, format := range formats {
		var events []string
		for _, name := range ownChat {
			events = append(events, string(ownEvent(name, chat)))
		}
		_, err := b.js.Publish(t.Context(), "support.chat", fmt.Appendf(nil, format.frame, strings.Join(events, format.separator)))
		require.NoError(t, err)
	}
	for range 2 { // the second consumer delivers every batch again
		_, err := b.js.CreateConsumer(t.Context(), "SUPPORT", jetstream.ConsumerConfig{Durable: "bot-bridge", MaxAckPending: 1})
		require.NoError(t, err)
		bridge := b.startStreamBridge(t)
		b.awaitSource(t, bridge)
		bridge.Kill()
		require.NoError(t, b.js.DeleteConsumer(t.Context(), "SUPPORT", "bot-bridge"))
	}
	b.requireChatsCountedOnce(t, len(formats))
}
