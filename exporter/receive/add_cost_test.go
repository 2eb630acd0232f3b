package receive

import (
	"encoding/base64"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

func TestMissingCostIsAddedFromPriceList(t *testing.T) {
	path := filepath.Join(t.TempDir(), "prices.json")
	require.NoError(t, os.WriteFile(path, []byte(`{"gpt-5": {"input_cost_per_token": 1e-6, "output_cost_per_token": 0.00001},
		"free": {"input_cost_per_token": 0},
		"azure/gpt-5": {"input_cost_per_token": 2e-6, "output_cost_per_token": 0.00002}}`), 0o600))
	r := newReceiver(t, Config{Prices: path})
	const data = `{"bot":"shop","channel":"web","provider":"openai","model":"MODEL","input_tokens":1000,"output_tokens":50 }`
	call := func(id, data string) string {
		return `{"specversion":"1.0","id":"` + id + `","source":"/b","type":"bot.llm.called","time":"2026-12-24T09:00:00Z","data":` + data + `}`
	}
	dataFor := func(model string) string { return strings.Replace(data, "MODEL", model, 1) }
	inBase64 := base64.StdEncoding.EncodeToString([]byte(dataFor("gpt-5")))
	onAzure := strings.Replace(dataFor("gpt-5"), "openai", "Azure OpenAI", 1)
	var want []string
	for _, c := range []struct {
		name, body string
		header     []string
		want       string // the stored payload; empty if it equals body
	}{
		{"structured", call("1", dataFor("gpt-5")), nil, call("1", strings.Replace(dataFor("gpt-5"), "{", `{"cost":0.0015,`, 1))},
		{"binary", dataFor("gpt-5"), []string{"Ce-Specversion", "1.0", "Ce-Id", "b", "Ce-Source", "/b", "Ce-Type", "bot.llm.called"}, strings.Replace(dataFor("gpt-5"), "{", `{"cost":0.0015,`, 1)},
		{"provider with its own price", call("12", onAzure), nil, call("12", strings.Replace(onAzure, "{", `{"cost":0.003,`, 1))},
		{"free", call("3", dataFor("free")), nil, call("3", strings.Replace(dataFor("free"), "{", `{"cost":0,`, 1))},
		{"null", call("4", strings.Replace(dataFor("gpt-5"), " }", `,"cost": null}`, 1)), nil, call("4", strings.Replace(dataFor("gpt-5"), " }", `,"cost": 0.0015}`, 1))},
		{"given", call("5", strings.Replace(dataFor("gpt-5"), " }", `,"cost": 0}`, 1)), nil, ""},
		{"in base64", strings.Replace(call("6", `"`+inBase64+`"`), `"data"`, `"datacontenttype":"application/json","data_base64"`, 1), nil,
			strings.Replace(call("6", `"`+base64.StdEncoding.EncodeToString([]byte(strings.Replace(dataFor("gpt-5"), "{", `{"cost":0.0015,`, 1)))+`"`), `"data"`, `"datacontenttype":"application/json","data_base64"`, 1)},
		{"null and base64", strings.Replace(call("6b", `"`+inBase64+`"`), `"data"`, `"data":null,"datacontenttype":"application/json","data_base64"`, 1), nil,
			strings.Replace(call("6b", `"`+base64.StdEncoding.EncodeToString([]byte(strings.Replace(dataFor("gpt-5"), "{", `{"cost":0.0015,`, 1)))+`"`), `"data"`, `"data":null,"datacontenttype":"application/json","data_base64"`, 1)},
		{"no price", call("7", dataFor("new")), nil, ""},
		{"no price again", call("8", dataFor("new")), nil, ""},
		{"no tokens", call("9", strings.Replace(strings.Replace(dataFor("gpt-5"), "1000", "0", 1), "50", "0", 1)), nil, ""},
		{"other currency", call("10", strings.Replace(dataFor("gpt-5"), " }", `,"currency":"EUR"}`, 1)), nil, ""},
		{"not an LLM call", messageEvent, nil, ""},
		{"cost would exceed the size limit", strings.Replace(call("11", dataFor("gpt-5")), "{", `{"note":"`+strings.Repeat("x", event.DefaultMaxSize-len(call("11", dataFor("gpt-5")))-len(`"note":"",`))+`",`, 1), nil, ""},
	} {
		resp := r.post("/", c.body, c.header...)
		require.Equal(t, http.StatusAccepted, resp.Code, "%s: %s", c.name, resp.Body)
		if c.want == "" {
			c.want = c.body
		}
		want = append(want, c.want)
	}
	require.Equal(t, strings.Join(want, "\n")+"\n", r.Payloads())
	decoder := event.NewDecoder(event.Config{})
	for _, m := range r.Stored() {
		var e event.Event
		require.NoError(t, decoder.Decode(m.Header, m.Data, &e))
	}
	require.Contains(t, r.do(http.MethodGet, "/metrics", "").Body.String(), `bot_exporter_receive_unpriced_calls_total{model="new"} 2`+"\n")
}

func TestCallWithAMissingPriceIsUnpricedAndLoggedOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "prices.json")
	require.NoError(t, os.WriteFile(path, []byte(`{"m": {"input_cost_per_token": 1e-6}}`), 0o600))
	r := newReceiver(t, Config{Prices: path})
	var log strings.Builder
	r.Handler.(*Receiver).server.pricer.log = slog.New(slog.NewTextHandler(&log, nil))
	for id, fields := range []string{
		`,"input_tokens":1000,"output_tokens":5`, `,"output_tokens":5`, ``, `,"input_tokens":1000,"output_tokens":5,"operation":"embeddings"`,
	} {
		resp := r.post("/", fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.llm.called",`+
			`"data":{"bot":"shop","channel":"web","provider":"acme","model":"m"%s}}`, id, fields))
		require.Equal(t, http.StatusAccepted, resp.Code, resp.Body)
	}
	require.Equal(t, 1, strings.Count(r.Payloads(), `"cost"`), "only the embeddings call has a cost")
	require.Contains(t, string(r.Stored()[3].Data), `"cost":0.001,`)
	require.Contains(t, r.do(http.MethodGet, "/metrics", "").Body.String(), `bot_exporter_receive_unpriced_calls_total{model="m"} 2`+"\n")
	require.Equal(t, 1, strings.Count(log.String(), "output_cost_per_token is missing"), log.String())
}

// FuzzWithCost checks that withCost sets the cost of any valid event and changes no other field.
func FuzzWithCost(f *testing.F) {
	const data = `{"bot":"shop","channel":"web","provider":"openai","model":"gpt-5" , "note":{"cost":1,"data":[]}}`
	f.Add(`{"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called", "data" : ` + data + `}`)
	f.Add(`{"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called","data_base64":"` + base64.StdEncoding.EncodeToString([]byte(data)) + `"}`)
	f.Add(`{"data":null,"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called","data_base64":"` + base64.StdEncoding.EncodeToString([]byte(data)) + `"}`)
	f.Add(strings.Replace(`{"data":DATA,"specversion":"1.0","id":"1","source":"/b","type":"bot.llm.called"}`, "DATA", strings.Replace(data, "{", `{"c\u006fst":null,`, 1), 1))
	f.Fuzz(func(t *testing.T, payload string) {
		defer watchdog.Watch(payload)()
		decoder := event.NewDecoder(event.Config{})
		var e, priced event.Event
		if decoder.Decode(nil, []byte(payload), &e) != nil || e.Kind != event.LLMCalled {
			return
		}
		patched, ok := withCost([]byte(payload), true, "0.5")
		if !ok {
			return
		}
		require.NoError(t, decoder.Decode(nil, patched, &priced), string(patched))
		require.EqualValues(t, 5e8, priced.Cost)
		priced.HasCost, priced.Cost = e.HasCost, e.Cost
		require.Equal(t, e, priced)
	})
}
