package receive

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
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
	asBase64 := strings.NewReplacer(`"data"`, `"datacontenttype":"application/json","data_base64"`).Replace
	with := func(field string) string { return strings.Replace(dataFor("gpt-5"), " }", ","+field+"}", 1) }
	for i, c := range []struct {
		name, body string
		header     []string
		want       string // the stored cost; empty if there is none
	}{
		{"structured", call("1", dataFor("gpt-5")), nil, "0.0015"},
		{"binary", dataFor("gpt-5"), []string{"Ce-Specversion", "1.0", "Ce-Id", "b", "Ce-Source", "/b", "Ce-Type", "bot.llm.called"}, "0.0015"},
		{"provider with its own price", call("12", onAzure), nil, "0.003"},
		{"free", call("3", dataFor("free")), nil, "0"},
		{"null", call("4", with(`"cost": null`)), nil, "0.0015"},
		{"given", call("5", with(`"cost": 0`)), nil, "0"},
		{"in base64", asBase64(call("6", `"`+inBase64+`"`)), nil, "0.0015"},
		{"null and base64", `{"data":null,` + asBase64(call("6b", `"`+inBase64+`"`))[1:], nil, "0.0015"},
		{"no price", call("7", dataFor("new")), nil, ""},
		{"no price again", call("8", dataFor("new")), nil, ""},
		{"no tokens", call("9", strings.Replace(strings.Replace(dataFor("gpt-5"), "1000", "0", 1), "50", "0", 1)), nil, ""},
		{"other currency", call("10", with(`"currency":"EUR"`)), nil, ""},
		{"not an LLM call", messageEvent, nil, ""},
		{"at the size limit", call("11", with(`"note":"`+strings.Repeat("x", event.DefaultMaxSize-len(call("11", with(`"note":""`))))+`"`)), nil, "0.0015"},
	} {
		resp := r.post("/", c.body, c.header...)
		require.Equal(t, http.StatusAccepted, resp.Code, "%s: %s", c.name, resp.Body)
		m := r.Stored()[i]
		var stored struct{ Data struct{ Cost json.Number } }
		require.NoError(t, json.Unmarshal(m.Data, &stored))
		require.Equal(t, c.want, stored.Data.Cost.String(), c.name)
		require.NoError(t, event.NewDecoder(event.Config{}).Decode(m.Header, m.Data, new(event.Event)))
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
	require.Contains(t, string(r.Stored()[3].Data), `"cost":0.001}`)
	require.Contains(t, r.do(http.MethodGet, "/metrics", "").Body.String(), `bot_exporter_receive_unpriced_calls_total{model="m"} 2`+"\n")
	require.Equal(t, 1, strings.Count(log.String(), "output_cost_per_token is missing"), log.String())
}
