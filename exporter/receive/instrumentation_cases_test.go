package receive

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Each file in testdata/cases holds requests recorded from one instrumentation, followed by the
// expected totals of calls, tokens and cost.
func TestInstrumentationQuirksAreCountedCorrectlyInAnyOrder(t *testing.T) {
	paths, err := filepath.Glob("testdata/cases/*.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txtar"), func(t *testing.T) {
			archive, err := txtar.ParseFile(path)
			require.NoError(t, err)
			var c Config
			want := archive.Files[len(archive.Files)-1].Data
			for _, f := range archive.Files {
				if f.Name == "prices.json" {
					c.Prices = filepath.Join(t.TempDir(), f.Name)
					require.NoError(t, os.WriteFile(c.Prices, f.Data, 0o600))
				}
			}
			requests := slices.DeleteFunc(slices.Clone(archive.Files[:len(archive.Files)-1]), func(f txtar.File) bool { return f.Name == "prices.json" })
			for range len(requests) { // rotate the requests so that each is sent first once
				r := newReceiver(t, c)
				for _, f := range requests {
					resp := r.post("/v1/traces", string(f.Data), "Content-Type", jsonType)
					require.Equal(t, http.StatusOK, resp.Code)
					require.Equal(t, "{}", resp.Body.String())
				}
				if golden.Updating() {
					archive.Files[len(archive.Files)-1].Data = []byte(r.summary())
					require.NoError(t, os.WriteFile(path, txtar.Format(archive), 0o600))
					return
				}
				golden.Equal(t, path, string(want), r.summary())
				requests = append(requests[1:], requests[0])
			}
		})
	}
}

// summary returns the totals of the stored events, with one line for each model, tool and agent of
// each bot.
func (r *receiver) summary() string {
	r.T.Helper()
	sums, order := map[string]map[string]float64{}, []string{"calls", "errors", "input", "output", "cached", "written", "reasoning", "cost"}
	decoder := event.NewDecoder(event.Config{})
	for _, m := range r.Stored() {
		var e event.Event
		require.NoError(r.T, decoder.Decode(m.Header, m.Data, &e))
		key := map[event.Kind]string{event.LLMCalled: "model " + e.Model, event.ToolCalled: "tool " + e.Tool, event.AgentTriggered: e.Agent.Kind.String() + " " + e.Agent.Label()}[e.Kind]
		if key == "" {
			continue
		}
		if e.Chat != "" && e.Kind != event.AgentTriggered {
			key += " in " + e.Chat
		}
		key = strings.Clone(e.Bot + ": " + key)
		if sums[key] == nil {
			sums[key] = map[string]float64{}
		}
		sums[key]["calls"]++
		if e.Error != "" {
			sums[key]["errors"]++
		}
		for name, n := range map[string]uint64{"input": e.Tokens.Input, "output": e.Tokens.Output, "cached": e.Tokens.CacheRead, "written": e.Tokens.CacheWrite, "reasoning": e.Tokens.Reasoning} {
			sums[key][name] += float64(n)
		}
		sums[key]["cost"] += float64(e.Cost) / 1e9
	}
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(sums)) {
		b.WriteString(key)
		for _, name := range order {
			if n := sums[key][name]; n != 0 {
				fmt.Fprintf(&b, " %s=%.10g", name, n)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}
