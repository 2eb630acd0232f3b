package receive

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// The golden file has the status, headers and body of each response, and the subject, headers and
// payload of each stored message.
func TestResponsesAndStoredMessagesMatchGolden(t *testing.T) {
	tokens := testutil.TempFile(t, "tokens", "t-1\nt-2")
	r := newReceiver(t, Config{Tokens: tokens, Prices: "internal/prices/testdata/prices.json"})
	call := func(id, model string, tokens int) string {
		return fmt.Sprintf(`{"specversion":"1.0","id":%q,"source":"/b","type":"bot.llm.called","time":"2026-12-24T09:00:00Z",`+
			`"data":{"bot":"shop","channel":"web","provider":"openai","model":%q,"input_tokens":%d}}`, id, model, tokens)
	}
	spans := strings.NewReplacer("RESOURCE", "", "SPAN", `{"key": "gen_ai.request.model", "value": {"stringValue": "plain"}}, {"key": "gen_ai.usage.input_tokens", "value": {"intValue": 3}},`).Replace(oneSpan)
	without := strings.Replace(spans, `"0000000000000001"`, `""`, 1)
	var got strings.Builder
	known := 0
	for _, c := range []struct {
		name, to, body string
		header         []string
	}{
		{"an event without a user or chat", "POST /", customEvent, nil},
		{"events with a user and with only a chat", "POST /", messageEvent + strings.NewReplacer(`"2"`, `"3"`, `,"user":"u-1"`, "", "message.user", "message.bot").Replace(messageEvent), nil},
		{"an event in headers", "POST /", `{"bot":"a.b *","channel":"WhatsApp","event":"paid"}`, []string{"Content-Type", jsonType, "Ce-Specversion", "1.0", "Ce-Id", "4", "Ce-Source", "/b", "Ce-Type", "bot.custom",
			"Ce-Time", "2026-12-24T09:00:00Z", "Ce-Subject", "x", "Nats-Expected-Stream", "x", "User-Agent", "x"}},
		{"calls without a cost", "POST /", call("5", "embedder", 1) + call("6", "plain", 3) + call("7", "new", 3), nil},
		{"some invalid events", "POST /", "[" + customEvent + "," + invalidEvent + "," + strings.Replace(customEvent, "custom", "costum", 1) + "]", nil},
		{"a truncated event", "POST /", customEvent + "\n" + customEvent[:40] + "\n" + customEvent, nil},
		{"a span in JSON", "POST /v1/traces", spans, []string{"Content-Type", jsonType}},
		{"a span in protobuf", "POST /other/kiosk/v1/traces", marshalProto(t, parseOTLPJSON(t, spans)), []string{"Content-Type", protobufType}},
		{"a span without a content type", "POST /third/web/v1/traces", spans, nil},
		{"an evaluation", "POST /third/kiosk/v1/logs", `{"resourceLogs": [{"scopeLogs": [{"logRecords": [{"traceId": "0AF7651916CD43DD8448EB211C80319C", "timeUnixNano": "1800003600000000000", "eventName": "gen_ai.evaluation.result", "attributes": [
			{"key": "gen_ai.evaluation.name", "value": {"stringValue": "tone"}}, {"key": "gen_ai.evaluation.score.value", "value": {"doubleValue": 0.5}}]}]}]}]}`, []string{"Content-Type", jsonType}},
		{"wrong evaluations", "POST /v1/logs", `{"resourceLogs": [{"scopeLogs": [{"logRecords": [{"eventName": "gen_ai.evaluation.result"}, {"eventName": "gen_ai.evaluation.result", "attributes": [
			{"key": "gen_ai.evaluation.name", "value": {"stringValue": "tone"}}]}]}]}]}`, []string{"Content-Type", jsonType}},
		{"an invalid span in JSON", "POST /v1/traces", without, []string{"Content-Type", jsonType}},
		{"an invalid span in protobuf", "POST /v1/traces", marshalProto(t, parseOTLPJSON(t, without)), []string{"Content-Type", protobufType}},
		{"something else in protobuf", "POST /v1/traces", customEvent, []string{"Content-Type", protobufType}},
		{"something else in JSON", "POST /v1/logs", customEvent, []string{"Content-Type", jsonType}},
		{"no token", "POST /", customEvent, []string{"Authorization", ""}},
		{"an unknown token", "POST /v1/traces", spans, []string{"Authorization", "Bearer t-3", "Content-Type", jsonType}},
		{"the other token", "POST /", customEvent, []string{"Authorization", "bearer t-2"}},
		{"no place", "POST /events", customEvent, nil},
		{"a webhook handshake without a token", "OPTIONS /", "", []string{"Authorization", "", "WebHook-Request-Origin", "example.com", "WebHook-Request-Rate", "120"}},
		{"a browser preflight request", "OPTIONS /", "", []string{"Authorization", "", "Origin", "https://example.com"}},
		{"alive", "GET /-/healthy", "", nil},
		{"ready", "GET /-/ready", "", nil},
	} {
		method, path, _ := strings.Cut(c.to, " ")
		resp := r.do(method, path, c.body, append([]string{"Authorization", "Bearer t-1"}, c.header...)...)
		fmt.Fprintf(&got, "# %s\n%d\n", c.name, resp.Code)
		writeHeader(&got, resp.Header())
		fmt.Fprintf(&got, "%q\n", resp.Body)
		stored := r.Stored()
		for _, m := range stored[known:] {
			fmt.Fprintf(&got, "stored: %s\n", m.Subject)
			writeHeader(&got, m.Header)
			fmt.Fprintf(&got, "%s\n", m.Data)
		}
		known = len(stored)
		got.WriteByte('\n')
	}
	got.WriteString("# all metrics\n")
	for line := range strings.Lines(r.do(http.MethodGet, "/metrics", "", "Authorization", "Bearer t-1").Body.String()) {
		if strings.HasPrefix(line, "bot_") {
			got.WriteString(line)
		}
	}
	got.WriteString("\n# rejected events\n")
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	rejects := r.Rejections()
	for _, why := range slices.Sorted(maps.Keys(rejects)) {
		fmt.Fprintf(&got, "%s: %d\n", strings.TrimSpace(why), rejects[why])
	}
	golden.File(t, "testdata/answers.txt", got.String())
}

func writeHeader(b *strings.Builder, header map[string][]string) {
	for _, name := range slices.Sorted(maps.Keys(header)) {
		fmt.Fprintf(b, "%s: %s\n", name, strings.Join(header[name], ", "))
	}
}
