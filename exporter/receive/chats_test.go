package receive

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The spans of chats come through two receivers, of which one ends in between, and each chat counts once.
func TestChatsThroughReceivers(t *testing.T) {
	text, err := os.ReadFile("testdata/chats/openllmetry.json")
	require.NoError(t, err)
	var recorded struct {
		Expected map[string]int
		Requests []struct {
			Path string
			Body json.RawMessage
		}
	}
	require.NoError(t, json.Unmarshal(text, &recorded))
	first := newReceiver(t, Config{Chats: Chats{Bots: []string{"shop"}, HumanTools: []string{"transfer-to-human"}}})
	second := first.again()
	end := first.run()
	second.run()
	for i, request := range recorded.Requests {
		to := []*receiver{first, second}[i%2]
		if i == len(recorded.Requests)/2 {
			end()
			first = first.again()
			first.run()
		}
		for range 2 { // an answer may get lost
			answer := to.send(request.Path, string(request.Body), "Content-Type", asJSON)
			require.Equal(t, http.StatusOK, answer.Code, answer.Body)
		}
	}
	happened := func(kind string) int {
		ids := map[string]bool{}
		for _, m := range first.stored() {
			if strings.Contains(string(m.Data), `"type":"bot.`+kind+`"`) {
				ids[m.Header["Nats-Msg-Id"][0]] = true
			}
		}
		return len(ids)
	}
	proctest.Until(t, "all turns are counted", func() bool { return happened("message.user") >= recorded.Expected[`bot_messages_total{sender="user"}`] }, nil)
	for kind, series := range map[string]string{
		"message.user": `bot_messages_total{sender="user"}`, "message.bot": `bot_messages_total{sender="bot"}`,
		"llm.called": "bot_llm_calls_total", "tool.called": "bot_tool_calls_total", "handover.requested": "bot_handover_requests_total",
	} {
		require.Equal(t, recorded.Expected[series], happened(kind), kind)
	}
}

// A turn with many spans is stored in several messages, and all its events go to the subject of its user.
func TestLargeTurnIsPublishedForOneUser(t *testing.T) {
	r := newReceiver(t, Config{Prices: "internal/prices/testdata/prices.json", Chats: Chats{Bots: []string{"parcels"}, HumanTools: traces.HumanTools}})
	const tools = 60
	request := strings.Replace(turn(""), `"boolValue": true`, `"boolValue": false`, 1)
	last := request[strings.LastIndex(request, `{"traceId"`):strings.LastIndex(request, "]}]}]}")]
	for i := range tools - 1 {
		request = strings.Replace(request, last, last+","+strings.Replace(last, `"0000000000000002"`, fmt.Sprintf(`"%016x"`, 3+i), 1), 1)
	}
	call := strings.NewReplacer(`"0000000000000002"`, `"00000000000000ff"`, "execute_tool", "chat", "gen_ai.tool.name", "gen_ai.request.model", "transfer_to_human", "plain",
		`"attributes": [`, `"attributes": [{"key": "gen_ai.usage.input_tokens", "value": {"intValue": 3}},`).Replace(last)
	request = strings.Replace(request, last, last+","+call, 1)
	require.Equal(t, http.StatusOK, r.send("/parcels/kiosk/v1/traces", request, "Content-Type", asJSON).Code)
	require.Len(t, r.in("BOT_EVENTS_SPANS"), 3, "messages of spans are small")

	require.NoError(t, r.openReader().process(t.Context(), r.spansThenTicks(time.Minute)))

	require.EqualValues(t, tools+6, r.metric("bot_exporter_receive_events_total", `protocol="otlp"`))
	kinds, persons := map[string]int{}, map[string]bool{}
	for _, m := range r.stored() {
		var e struct{ Type string }
		require.NoError(t, json.Unmarshal(m.Data, &e))
		kinds[strings.TrimPrefix(e.Type, "bot.")]++
		persons[m.Subject] = true
	}
	require.Equal(t, map[string]int{"message.user": 1, "message.bot": 1, "agent.triggered": 1, "agent.finished": 1, "handover.requested": 1, "tool.called": tools, "llm.called": 1}, kinds)
	require.Equal(t, map[string]bool{"bot.events.parcels.kiosk.a24a7f55f278dd49": true}, persons, "all are of one person")
	require.Contains(t, r.payloads(), `{"cost":0.0000075,`)
}
