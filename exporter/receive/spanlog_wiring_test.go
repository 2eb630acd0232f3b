package receive

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestResultsOfTheSpanReaderReachTheMetricsAndTheStatusPage(t *testing.T) {
	path := testutil.TempFile(t, "prices.json", `{"m": {"input_cost_per_token": 0.001}, "dear": {"input_cost_per_token": 1}}`)
	r := newReceiver(t, Config{Prices: path, Events: event.Config{MaxSize: 9000}})
	host := r.Handler.(*Receiver).server.spanHost()
	require.Equal(t, r.config.Events, host.Events)

	call := &event.Event{Kind: event.LLMCalled, Model: "alias", Tokens: event.Tokens{Input: 7}, Currency: "USD"}
	priced := host.AddCost(call, []byte(`{"data":{"model":"alias"}}`), span.PricingDetails{ResponseModel: "m"})
	require.Contains(t, string(priced), `"cost":0.007}`)

	host.Published(5)
	require.Contains(t, r.do(http.MethodGet, "/metrics", "").Body.String(), `="otlp"} 5`+"\n")
	host.Unreadable()
	require.Equal(t, 1, r.refused("malformed"))
	host.Rejected(event.Reject{Reason: event.TooLarge})
	require.Equal(t, 1, r.refused("too_large"))

	host.Waiting(map[string]turns.Wait{"shop": {Traces: 2}})
	host.Translated(&traces.Outcome{Turns: []turns.Summary{{Service: "shop", Conversation: "c"}}})
	warnings, err := PriceWarnings(path)
	require.NoError(t, err)
	require.Len(t, warnings, 1)
	page := r.do(http.MethodGet, "/-/status", "")
	require.Equal(t, http.Header{
		"Content-Type": {"text/plain; charset=utf-8"}, "X-Content-Type-Options": {"nosniff"}, "Cache-Control": {"no-store"},
	}, page.Header())
	lines := strings.Split(page.Body.String(), "\n")
	require.Equal(t, []string{"Price list: " + warnings[0] + ".", "", "Traces of service shop:"}, lines[:3])
	require.Contains(t, lines[3], "Found: 1 chat,")
	require.Contains(t, lines[5], "Pending: spans in 2 traces")
}

func TestRunningReceiverReadsSpansAndPublishesSummariesAndDeadLetters(t *testing.T) {
	r := receiverWithTurn(t)
	stop := r.run()
	proctest.Until(t, "a summary is stored", func() bool { return len(r.Messages("BOT_EVENTS")) > len(r.Stored()) }, nil)
	proctest.Until(t, "the receiver reads the span stream", func() bool {
		return strings.Contains(r.Handler.(*Receiver).SpanSummary(), "the active reader")
	}, nil)
	require.EqualValues(t, 1, r.metric(self.SpanReaderActive.Name))
	require.Contains(t, r.do(http.MethodGet, "/-/status", "").Body.String(), "Span stream: this receiver is the active reader.")
	r.post("/", "{")
	stop()
	require.Zero(t, r.metric(self.SpanReaderActive.Name))
	require.Equal(t, map[string]uint64{" malformed": 1}, r.Rejections())
}

func TestMessagesOfAListedBotAreSummarized(t *testing.T) {
	r := newReceiver(t, Config{Chats: ChatConfig{Bots: []string{"shop"}}})
	body := strings.NewReplacer("bot.chats", "other", "user.id", "gen_ai.prompt.0.role", "u-1", "user").Replace(receivetest.TurnTrace("shop"))
	require.Equal(t, http.StatusOK, r.post("/v1/traces", body, "Content-Type", jsonType).Code)
	spans, err := span.Unpack(r.Messages("BOT_EVENTS_SPANS")[0].Data)
	require.NoError(t, err)
	require.Equal(t, span.RoleUser, spans[0].LastRole())
}
