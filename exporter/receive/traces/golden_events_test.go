package traces

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

var longID = regexp.MustCompile(`\b([0-9a-f]{4})([0-9a-f]{12}|[0-9a-f]{28})\b`)

// formatEvent formats an event as one line. It omits the most common values (bot "shop", channel
// "web" and operation "chat") and shortens IDs.
func formatEvent(payload []byte) string {
	var e struct {
		ID, Source, Type string
		Time             time.Time
		Data             map[string]any
	}
	if err := json.Unmarshal(payload, &e); err != nil {
		return err.Error()
	}
	if e.Type == "bot.csat.submitted" && e.Data["scale"] == nil {
		e.Data["scale"] = event.DefaultScale // the default is not encoded
	}
	words := []string{e.Time.Format("15:04:05.000"), strings.TrimPrefix(e.Type, "bot.")}
	for _, name := range slices.Sorted(maps.Keys(e.Data)) {
		v := e.Data[name]
		switch of := v.(type) {
		case map[string]any: // an agent
			v = fmt.Sprint(of["name"], "/", of["id"])
			if strings.HasPrefix(e.Type, "bot.agent.") {
				v = fmt.Sprint(cmp.Or(of["kind"], "agent"), " ", v)
			}
		case float64:
			v = fmt.Sprintf("%.6g", of)
		}
		if v != map[string]any{"bot": "shop", "channel": "web", "operation": "chat"}[name] {
			words = append(words, fmt.Sprintf("%s=%v", name, v))
		}
	}
	if e.Source != fmt.Sprint("/opentelemetry/", e.Data["bot"]) {
		words = append(words, "source="+e.Source)
	}
	return longID.ReplaceAllString(strings.Join(append(words, "id="+e.ID), " "), "$1")
}

// readGoldenEvents returns the lines of each section of a txtar file.
func readGoldenEvents(t testing.TB, path string) map[string][]string {
	t.Helper()
	all, err := txtar.ParseFile(path)
	require.NoError(t, err)
	lines := map[string][]string{}
	for _, f := range all.Files {
		for line := range strings.Lines(string(f.Data)) {
			lines[f.Name] = append(lines[f.Name], strings.TrimSuffix(line, "\n"))
		}
	}
	return lines
}

// requireEvents compares event lines with the sections of a golden file.
func requireEvents(t testing.TB, path string, got map[string][]string) {
	t.Helper()
	if golden.Updating() {
		var all txtar.Archive
		for _, name := range slices.Sorted(maps.Keys(got)) {
			all.Files = append(all.Files, txtar.File{Name: name, Data: []byte(strings.Join(append(got[name], ""), "\n"))})
		}
		require.NoError(t, os.WriteFile(path, txtar.Format(&all), 0o600))
	}
	want := readGoldenEvents(t, path)
	for name := range got {
		golden.Equal(t, path+", section "+name, strings.Join(want[name], "\n"), strings.Join(got[name], "\n"))
	}
}

// recordedInstrumentations returns the OTLP/JSON requests of each recorded instrumentation and test case.
func recordedInstrumentations(t testing.TB) map[string][]json.RawMessage {
	t.Helper()
	sent := map[string][]json.RawMessage{}
	paths, err := filepath.Glob("../testdata/instrumentations/*.json")
	require.NoError(t, err)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		var recorded struct{ Requests []json.RawMessage }
		require.NoError(t, json.Unmarshal(text, &recorded))
		sent[strings.TrimSuffix(filepath.Base(path), ".json")] = recorded.Requests
	}
	paths, err = filepath.Glob("../testdata/cases/*.txtar")
	require.NoError(t, err)
	for _, path := range paths {
		archive, err := txtar.ParseFile(path)
		require.NoError(t, err)
		for _, f := range archive.Files {
			if strings.HasSuffix(f.Name, ".json") && f.Name != "prices.json" {
				name := "case " + strings.TrimSuffix(filepath.Base(path), ".txtar")
				sent[name] = append(sent[name], f.Data)
			}
		}
	}
	return sent
}

func TestRecordedInstrumentationsProduceGoldenEvents(t *testing.T) {
	got := map[string][]string{}
	for name, requests := range recordedInstrumentations(t) {
		got[name] = nil // a recording without events must be compared too
		var memory Memory
		translator := Translator{Emit: func(_ *Step, _ *event.Event, payload []byte) { got[name] = append(got[name], formatEvent(payload)) }}
		for _, request := range requests {
			spans, err := span.ReadAll(request, true)
			require.NoError(t, err)
			translator.Translate(spans, &memory, dedup.AlreadyStored)
		}
	}
	requireEvents(t, "testdata/instrumentations.txtar", got)
}
