package receive

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The spans alternate between two receivers, and one receiver restarts halfway through.
func TestChatsAreCountedOnceAcrossReceiversAndRestarts(t *testing.T) {
	testutil.Slow(t)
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
	first := newReceiver(t, Config{Chats: ChatConfig{Bots: []string{"shop"}, HandoverTools: []string{"transfer-to-human"}}})
	second := first.another()
	stop := first.run()
	second.run()
	for i, request := range recorded.Requests {
		to := []*receiver{first, second}[i%2]
		if i == len(recorded.Requests)/2 {
			stop()
			first = first.another()
			first.run()
		}
		for range 2 { // senders retry if a response is lost
			resp := to.post(request.Path, string(request.Body), "Content-Type", jsonType)
			require.Equal(t, http.StatusOK, resp.Code, resp.Body)
		}
	}
	countEvents := func(kind string) int {
		ids := map[string]bool{}
		for _, m := range first.Stored() {
			if strings.Contains(string(m.Data), `"type":"bot.`+kind+`"`) {
				ids[m.Header["Nats-Msg-Id"][0]] = true
			}
		}
		return len(ids)
	}
	proctest.Until(t, "all turns are counted", func() bool {
		return countEvents("message.user") >= recorded.Expected[`bot_messages_total{sender="user"}`]
	}, nil)
	for kind, series := range map[string]string{
		"message.user": `bot_messages_total{sender="user"}`, "message.bot": `bot_messages_total{sender="bot"}`,
		"llm.called": "bot_llm_calls_total", "tool.called": "bot_tool_calls_total", "handover.requested": "bot_handover_requests_total",
	} {
		t.Run(kind, func(t *testing.T) {
			require.Equal(t, recorded.Expected[series], countEvents(kind), kind)
		})
	}
}

// A conversation turn with many spans is split over several messages in the span stream. All its
// events must still be published on one subject, which is derived from the user.
func TestLargeTurnIsPublishedForOneUser(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	r := newReceiver(t, Config{Prices: "internal/prices/testdata/prices.json", Chats: ChatConfig{Bots: []string{"parcels"}, HandoverTools: turns.HandoverTools}})
	const tools = 300
	request := strings.Replace(receivetest.TurnTrace(""), `"boolValue": true`, `"boolValue": false`, 1)
	last := request[strings.LastIndex(request, `{"traceId"`):strings.LastIndex(request, "]}]}]}")]
	for i := range tools - 1 {
		request = strings.Replace(request, last, last+","+strings.Replace(last, `"0000000000000002"`, fmt.Sprintf(`"%016x"`, 3+i), 1), 1)
	}
	call := strings.NewReplacer(`"0000000000000002"`, `"000000000000ffff"`, "execute_tool", "chat", "gen_ai.tool.name", "gen_ai.request.model", "transfer_to_human", "plain",
		`"attributes": [`, `"attributes": [{"key": "gen_ai.usage.input_tokens", "value": {"intValue": 3}},`).Replace(last)
	request = strings.Replace(request, last, last+","+call, 1)
	require.Equal(t, http.StatusOK, r.post("/parcels/kiosk/v1/traces", request, "Content-Type", jsonType).Code)
	require.Greater(t, len(r.Messages("BOT_EVENTS_SPANS")), 1, "the spans are split into several messages")

	stop := r.run()
	r.awaitEvents(tools + 6)
	stop()

	require.EqualValues(t, tools+6, r.metric("bot_exporter_receive_events_total", `protocol="otlp"`))
	kinds, subjects := map[string]int{}, map[string]bool{}
	for _, m := range r.Stored() {
		var e struct{ Type string }
		require.NoError(t, json.Unmarshal(m.Data, &e))
		kinds[strings.TrimPrefix(e.Type, "bot.")]++
		subjects[m.Subject] = true
	}
	require.Equal(t, map[string]int{"message.user": 1, "message.bot": 1, "agent.triggered": 1, "agent.finished": 1, "handover.requested": 1, "tool.called": tools, "llm.called": 1}, kinds)
	require.Equal(t, map[string]bool{"bot.events.parcels.kiosk.a24a7f55f278dd49": true}, subjects, "all events have the subject of one user")
	require.Contains(t, r.Payloads(), `"cost":0.0000075`)
}

const spanStream = "BOT_EVENTS_SPANS"

// receiverWithTurn returns a receiver whose span stream holds the spans of one conversation turn,
// not yet processed.
func receiverWithTurn(t *testing.T) *receiver {
	t.Helper()
	r := newReceiver(t, Config{Chats: ChatConfig{HandoverTools: turns.HandoverTools}})
	r.sendTurn("shop")
	return r
}

// sendTurn posts a trace with one turn. Service names of different lengths produce different trace
// IDs.
func (r *receiver) sendTurn(service string) {
	r.T.Helper()
	require.Equal(r.T, http.StatusOK, r.post("/v1/traces", receivetest.TurnTrace(service), "Content-Type", jsonType).Code)
}

func (r *receiver) awaitEvents(n int) {
	r.T.Helper()
	proctest.Until(r.T, "the events of all turns are stored", func() bool { return len(r.Stored()) == n }, r.Payloads)
}

func TestReaderFindsSpanStreamThatAnotherReceiverCreates(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	idle := newReceiver(t, Config{Chats: ChatConfig{HandoverTools: turns.HandoverTools}})
	lookups, err := idle.Conn.SubscribeSync("$JS.EVENT.ADVISORY.API")
	require.NoError(t, err)
	idle.run()
	// Wait until the idle receiver has asked for the missing span stream twice: once to check its
	// permission, and once to look it up.
	for found := 0; found < 2; {
		m, err := lookups.NextMsg(proctest.Timeout)
		require.NoError(t, err)
		if strings.Contains(string(m.Data), "STREAM.INFO."+spanStream) {
			found++
		}
	}

	idle.another().sendTurn("shop")

	idle.awaitEvents(receivetest.EventsPerTurn)
}

func TestReaderReplacesBrokenConsumer(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	for name, breakConsumer := range map[string]func(context.Context, api.Stream, string) error{
		"deleted": func(ctx context.Context, s api.Stream, name string) error { return s.DeleteConsumer(ctx, name) },
		"delivers only heartbeats": func(ctx context.Context, s api.Stream, name string) error {
			_, err := s.PauseConsumer(ctx, name, time.Now().Add(time.Hour))
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := receiverWithTurn(t)
			r.run()
			r.awaitEvents(receivetest.EventsPerTurn)
			stream, err := r.JetStream().Stream(t.Context(), spanStream)
			require.NoError(t, err)
			consumers := 0
			for name := range stream.ConsumerNames(t.Context()).Name() {
				require.NoError(t, breakConsumer(t.Context(), stream, name))
				consumers++
			}
			require.Positive(t, consumers)

			r.sendTurn("other-shop")

			r.awaitEvents(2 * receivetest.EventsPerTurn)
		})
	}
}

func TestEvictedTracesAreCounted(t *testing.T) {
	r := newReceiver(t, Config{})

	r.Handler.(*Receiver).server.spanHost().Evicted(turns.Evictions{Finished: 3, Recent: 2})

	require.EqualValues(t, 3, r.metric("bot_exporter_receive_evicted_traces_total", `state="finished"`))
	require.EqualValues(t, 2, r.metric("bot_exporter_receive_evicted_traces_total", `state="recent"`))
}
