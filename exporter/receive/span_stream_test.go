package receive

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	streams "github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestDeletedSpanStreamIsRecreated(t *testing.T) {
	testutil.Slow(t) // the NATS client retries for half a second before it reports a missing stream
	r := newReceiver(t, Config{})
	send := func() int { return r.post("/v1/traces", receivetest.TurnTrace("shop"), "Content-Type", jsonType).Code }
	require.Equal(t, http.StatusOK, send())
	js, err := jetstream.New(r.Conn)
	require.NoError(t, err)
	require.NoError(t, js.DeleteStream(t.Context(), "BOT_EVENTS_SPANS"))
	require.Equal(t, http.StatusOK, send())
	require.Equal(t, 2, storedSpans(r))
	require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/-/ready", "").Code)
}

func storedSpans(r *receiver) (n int) {
	r.T.Helper()
	for _, m := range r.Messages("BOT_EVENTS_SPANS") {
		spans, err := span.Unpack(m.Data)
		require.NoError(r.T, err)
		n += len(spans)
	}
	return n
}

// evaluatedSpans returns an OTLP/JSON request with one span for each argument, which gives the
// span's number of evaluations. The service opts in to chats.
func evaluatedSpans(evaluations ...int) string {
	const evaluation = `{"attributes": [{"key": "gen_ai.evaluation.name", "value": {"stringValue": "relevance"}},
		{"key": "gen_ai.evaluation.score.value", "value": {"intValue": 1}}]}`
	var spans []string
	for i, n := range evaluations {
		spans = append(spans, fmt.Sprintf(`{"traceId": "%032x", "spanId": "%016x", "events": [%s]}`, 1, i+1,
			strings.Join(slices.Repeat([]string{evaluation}, n), ",")))
	}
	return `{"resourceSpans": [{"resource": {"attributes": [{"key": "bot.chats", "value": {"boolValue": true}}]},
		"scopeSpans": [{"spans": [` + strings.Join(spans, ",") + `]}]}]}`
}

func TestEverySpanIsStoredOrRejectedAsTooLarge(t *testing.T) {
	for name, c := range testutil.SampleMap(2, map[string]struct {
		maxMsgSize  int32 // 0 lets the receiver create the span stream
		evaluations []int
		rejected    int
	}{
		"spans that fit only separately": {0, []int{400, 400, 400}, 0},
		"a span that is too large":       {0, []int{1, 1000, 1}, 1},
		"a stream with a low limit":      {1000, slices.Repeat([]int{2}, 50), 0},
		"large spans and a low limit":    {1000, []int{1, 20, 1, 1, 20, 1}, 2},
	}) {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			if c.maxMsgSize > 0 {
				_, err := r.JetStream().CreateStream(t.Context(),
					jetstream.StreamConfig{Name: "BOT_EVENTS_SPANS", Subjects: []string{"bot.events_spans.>"}, MaxMsgSize: c.maxMsgSize})
				require.NoError(t, err)
			}
			for attempt := 1; attempt <= 2; attempt++ { // JetStream must not take a rejected message's retry for a duplicate
				resp := r.post("/v1/traces", evaluatedSpans(c.evaluations...), "Content-Type", jsonType)
				require.Equal(t, http.StatusOK, resp.Code)
				require.Equal(t, len(c.evaluations)-c.rejected, storedSpans(r))
				require.EqualValues(t, attempt*c.rejected, r.metric(self.ReceiverRejected.Name, "too_large"))
				if c.rejected > 0 {
					require.Contains(t, resp.Body.String(), fmt.Sprintf(`"rejectedSpans":"%d"`, c.rejected))
					require.Contains(t, resp.Body.String(), "too large for the stream BOT_EVENTS_SPANS")
				}
			}
		})
	}
}

// Two installations share a NATS server, and each has its own span stream. A receiver that is
// configured with the other installation's stream name gets an error instead of reading the other
// installation's spans.
func TestInstallationsDoNotMix(t *testing.T) {
	testutil.Slow(t)
	production := newReceiver(t, Config{Subject: "bot.events.http", Chats: ChatConfig{HandoverTools: turns.HandoverTools}}) // BOT_EVENTS also captures bot.events.http_spans
	production.run()
	_, err := streams.EnsureStream(t.Context(), production.Conn, streams.StreamSettings{Name: "STAGING", Subjects: []string{"staging.events.>"}})
	require.NoError(t, err)
	production.config.Subject = "staging.events"
	unnamed := production.another()
	unnamed.run()
	production.config.Chats.EventStream = "STAGING"
	staging := production.another()

	send := func(r *receiver, service string) *http.Response {
		return r.post("/v1/traces", receivetest.TurnTrace(service), "Content-Type", jsonType).Result()
	}
	require.Equal(t, http.StatusOK, send(production, "shop").StatusCode)
	resp := unnamed.post("/v1/traces", receivetest.TurnTrace("test-shop"), "Content-Type", jsonType)
	require.Equal(t, http.StatusServiceUnavailable, resp.Code)
	require.Contains(t, resp.Body.String(), "BOT_EVENTS_SPANS has the subject prefix bot.events_spans; set --nats.stream to the stream that stores events under staging.events")
	require.Equal(t, http.StatusOK, send(staging, "test-shop").StatusCode)
	js, err := jetstream.New(production.Conn)
	require.NoError(t, err)
	// Simulate a progress mark that an earlier receiver left in the span stream.
	_, err = js.Publish(t.Context(), "staging.events_spans.marks", []byte(`{"done":0,"from":1}`))
	require.NoError(t, err)
	staging.run()

	for name, bot := range map[string]string{"BOT_EVENTS": "shop", "STAGING": "test-shop"} {
		t.Run(name, func(t *testing.T) {
			events := func() []stream.Message {
				return slices.DeleteFunc(production.Messages(name), func(m stream.Message) bool { return m.Header[tracesummary.Header] != nil })
			}
			proctest.Until(t, "the events of the turn are stored", func() bool { return len(events()) == 6 }, func() string { return fmt.Sprint(len(events())) })
			subjects := map[string]bool{}
			for _, m := range events() {
				require.Contains(t, string(m.Data), fmt.Sprintf(`"bot":%q`, bot))
				subjects[m.Subject[strings.LastIndexByte(m.Subject, '.'):]] = true
			}
			require.Len(t, subjects, 1, "all events of a chat go to one partition")
		})
	}
	var names []string
	for name := range js.StreamNames(t.Context()).Name() {
		names = append(names, name)
	}
	slices.Sort(names)
	require.Equal(t, []string{"BOT_EVENTS", "BOT_EVENTS_SPANS", "STAGING", "STAGING_SPANS"}, names)
}
