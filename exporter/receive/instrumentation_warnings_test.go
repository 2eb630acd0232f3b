package receive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
)

// postSpan sends one span of the service shop. The argument "attributes" is a list of OTLP attributes in JSON.
func (r *receiver) postSpan(id int, scope, attributes string) {
	r.T.Helper()
	resp := r.post("/shop/web/v1/traces", fmt.Sprintf(`{"resourceSpans": [{"scopeSpans": [{"scope": {"name": %q}, "spans": [`+
		`{"traceId": "%032x", "spanId": "0000000000000001", "attributes": [%s]}]}]}]}`, scope, id, attributes), "Content-Type", jsonType)
	require.Equal(r.T, http.StatusOK, resp.Code, resp.Body)
}

const callAttributes = `{"key": "gen_ai.operation.name", "value": {"stringValue": "chat"}},
	{"key": "gen_ai.request.model", "value": {"stringValue": "plain"}}, {"key": "gen_ai.usage.input_tokens", "value": {"intValue": 3}}`

func TestIgnoredSpansAreCountedByInstrumentationUpToALimit(t *testing.T) {
	r := newReceiver(t, Config{})
	r.postSpan(1, "openai", callAttributes)
	limit := self.IgnoredSpans.Label("instrumentation").Limit
	for i := range limit + 3 {
		r.postSpan(2+i, fmt.Sprint("scope", i), "")
	}
	require.EqualValues(t, 1, r.metric(self.IgnoredSpans.Name, `"scope0"`))
	require.EqualValues(t, 3, r.metric(self.IgnoredSpans.Name, `"__other__"`))
	require.EqualValues(t, limit+3, r.metric(self.IgnoredSpans.Name))
}

func TestStatusPageSaysWhetherCallsHaveACost(t *testing.T) {
	for prices, unavailable := range map[string]bool{"": true, "internal/prices/testdata/prices.json": false} {
		t.Run(prices, func(t *testing.T) {
			r := newReceiver(t, Config{Prices: prices})
			r.postSpan(1, "openai", callAttributes)
			page := r.do(http.MethodGet, "/-/status", "").Body.String()
			require.Contains(t, page, "Traces of service shop:\n  Found: 1 LLM call (3 input and 0 output tokens), 0 tool calls in 1 span.\n")
			require.Equal(t, unavailable, strings.Contains(page, "Unavailable: cost"), page)
		})
	}
}

func TestSummaryIsStoredUnderTheSubjectOfItsBot(t *testing.T) {
	r := newReceiver(t, Config{})
	r.postSpan(1, "http", "")
	s := r.Handler.(*Receiver).server
	s.diagnostics.Flush(t.Context(), s.Log, s.publisher.PublishSummary)
	stored := r.Messages("BOT_EVENTS")
	require.Len(t, stored, 1)
	require.Equal(t, "bot.events.shop._traces._summary", stored[0].Subject)
	require.Empty(t, stored[0].Data)
	require.Contains(t, stored[0].Header[tracesummary.Header][0], `"spans":1`)
}

func TestStatusPageDoesNotMissChatsOfABotThatPostsThemAsEvents(t *testing.T) {
	r := newReceiver(t, Config{})
	r.postSpan(1, "openai", callAttributes)
	require.Contains(t, r.do(http.MethodGet, "/-/status", "").Body.String(), "Unavailable: chats")
	resp := r.post("/", `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user",`+
		`"data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`)
	require.Equal(t, http.StatusAccepted, resp.Code, resp.Body)
	require.NotContains(t, r.do(http.MethodGet, "/-/status", "").Body.String(), "Unavailable: chats")
}
