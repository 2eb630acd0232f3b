package receive

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestTokenIsAcceptedAsBasicPassword(t *testing.T) {
	path := testutil.TempFile(t, "tokens", "to:ken\n")
	r := newReceiver(t, Config{Tokens: path})
	for login, want := range map[string]int{
		"pk:to:ken": http.StatusOK, ":to:ken": http.StatusOK,
		"pk:wrong": http.StatusUnauthorized, "pk:": http.StatusUnauthorized, "to:ken": http.StatusUnauthorized,
	} {
		resp := r.do(http.MethodGet, "/api/public/projects", "", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(login)))
		require.Equal(t, want, resp.Code, login)
	}
	require.Equal(t, http.StatusUnauthorized, r.post("/api/public/scores", "[]").Code)
	require.Equal(t, http.StatusOK, r.do(http.MethodGet, "/api/public/health", "").Code, "the health check needs no token")
}

func TestLangfuseAPIResponses(t *testing.T) {
	const valid, invalid = `{"id": "s", "traceId": "t", "name": "thumbs", "value": 1}`, `{"traceId": "t", "name": "accuracy"}`
	r := newReceiver(t, Config{})
	for _, prefix := range []string{"", "/shop/kiosk"} {
		for _, c := range []struct {
			request, body string
			status        int
			response      string
		}{
			{"GET health", "", 200, `"status":"OK"`},
			{"GET projects", "", 200, `{"data":[{"id":`},
			{"POST otel/v1/traces", "{}", 200, "{}"},
			{"POST scores", valid, 200, `{"id":"s"}`},
			{"POST scores", invalid, 400, `{"message":"the score \"accuracy\" has no value"}`},
			{"POST scores", "", 400, "not a JSON object"},
			{"POST scores", "[" + valid + "]", 202, `{"message":"Accepted"}`},
			{"POST scores", "[]", 202, `{"message":"Accepted"}`},
			{"POST scores", "[" + valid + "," + invalid + "]", 207, `has no value"}],"rejected":1}`},
			{"POST scores", "[" + valid, 400, "expected a JSON array"},
			{"POST scores", "[" + strings.Repeat("0,", maxScoresPerRequest) + "0]", 413, "too many scores"},
			{"DELETE scores/s", "", 202, `{"message":"Accepted"}`},
			{"POST ingestion", `{"batch": [{"id": "e", "type": "score-create", "body": ` + valid + `}]}`, 207,
				`{"errors":[],"successes":[{"id":"e","status":201}]}`},
			{"POST ingestion", `{"batch": [{"id": "e", "type": "trace-create", "body": {}}]}`, 207,
				`{"errors":[{"id":"e","status":400,"message":"bot-exporter accepts only scores`},
			{"POST ingestion", `{"batch": [5]}`, 207, "the event is not an object"},
			{"POST ingestion", `{}`, 400, "expected a JSON array"},
			{"GET v2/prompts/greeting", "", 404, `{"message":"unsupported Langfuse API call`},
		} {
			method, path, _ := strings.Cut(c.request, " ")
			resp := r.do(method, prefix+langfuseAPI+path, c.body, "Content-Type", jsonType)
			require.Equal(t, c.status, resp.Code, "%s %s: %s", prefix, c.request, resp.Body)
			require.Contains(t, resp.Body.String(), c.response, "%s %s", prefix, c.request)
		}
	}
	for reason, want := range map[string]float64{"missing_field": 4, "unknown_type": 2, "not_found": 2} {
		require.InDelta(t, want, r.metric("bot_exporter_receive_refused_total", `reason="`+reason+`"`), 0, reason)
	}
}

// Langfuse's Python SDK sends a whole batch three times if the response lists an error.
func TestValidScoresThatCannotBeCountedAreNoErrors(t *testing.T) {
	for reason, scores := range map[string][]string{
		"invalid_value": {
			`{"id": "s", "traceId": "t", "name": "answer_length", "value": 120}`,
			`{"id": "s", "traceId": "t", "name": "tone", "value": 9, "metadata": {"gen_ai.evaluation.score.max": 5}}`,
			`{"id": "s", "traceId": "t", "name": "note", "value": "Ann", "dataType": "TEXT"}`,
			`{"id": "s", "traceId": "t", "name": "feedback", "value": "gave up"}`,
		},
		"missing_field": {`{"id": "s", "datasetRunId": "d", "name": "accuracy", "value": 1}`},
	} {
		r := newReceiver(t, Config{})
		for _, score := range scores {
			batch := r.post("/shop/web/api/public/ingestion", `{"batch": [{"id": "e", "type": "score-create", "body": `+score+`}]}`)
			require.JSONEq(t, `{"errors":[],"successes":[{"id":"e","status":201}]}`, batch.Body.String(), score)
			single := r.post("/shop/web/api/public/scores", score)
			require.Equal(t, http.StatusOK, single.Code, score)
			require.JSONEq(t, `{"id":"s"}`, single.Body.String(), score)
		}
		require.InDelta(t, 2*len(scores), r.metric("bot_exporter_receive_refused_total", `reason="`+reason+`"`), 0, reason)
	}
}

func TestEvaluationScoreNeedsNoTurnIfThePathNamesTheBot(t *testing.T) {
	r := newReceiver(t, Config{})
	for range 2 {
		resp := r.post("/shop/kiosk/api/public/scores", `{"id": "s", "traceId": "t", "name": "accuracy", "value": 0.5}`)
		require.Equal(t, http.StatusOK, resp.Code)
	}
	require.Len(t, r.Stored(), 1, "the retry is deduplicated")
	for _, want := range []string{`"bot.evaluation.given"`, `"bot":"shop"`, `"channel":"kiosk"`, `"score":0.5`} {
		require.Contains(t, r.Payloads(), want)
	}
}

// The bot opts in to chats only through its resource, and the score arrives first, at another receiver.
func TestVoteTakesItsBotFromTheTurn(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	r := newReceiver(t, Config{Chats: ChatConfig{HandoverTools: []string{"transfer_to_human"}}})
	score := fmt.Sprintf(`[{"id": "s", "traceId": "%032x", "name": "user-feedback", "value": 0, "comment": "secret"}]`, len("shop"))
	require.Equal(t, http.StatusAccepted, r.another().post("/api/public/scores", score).Code)
	r.sendTurn("shop")
	r.run()
	r.awaitEvents(receivetest.EventsPerTurn + 1)
	require.Regexp(t, `"bot.feedback.given".*"bot":"shop".*"rating":"negative"`, r.Payloads())
	for _, m := range r.Messages(spanStream) {
		require.NotContains(t, string(m.Data), "secret")
	}
}

func TestScoresWithoutASpanStreamNeedABotInThePath(t *testing.T) {
	r := newReceiver(t, Config{})
	r.config.Chats.Conn = nil
	r = r.another()
	const score = `{"id":"s","type":"score-create","timestamp":"2026-01-02T03:04:05Z","body":{"traceId":"t","name":"thumbs","value":1}}`
	const batch = `{"batch":[{"id":"l","type":"sdk-log"},` + score + "," + score + "]}"
	for _, prefix := range []string{"", "/shop/web"} {
		require.JSONEq(t, `{"errors":[],"successes":[{"id":"l","status":201},{"id":"s","status":201},{"id":"s","status":201}]}`,
			r.post(prefix+"/api/public/ingestion", batch).Body.String())
	}
	require.Len(t, r.Stored(), 1)
	require.Contains(t, r.Payloads(), `"time":"2026-01-02T03:04:05`)
	require.Equal(t, 2, r.refused("missing_field"))
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" missing_field": 2}, r.Rejections())
	require.Equal(t, http.StatusAccepted, r.do(http.MethodDelete, "/api/public/scores/s", "").Code)
	require.Equal(t, http.StatusBadRequest, r.post("/api/public/ingestion", "[]").Code)
}
