package bridges

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// object is a JSON object in a platform's request.
type object = map[string]any

// conversationStart is the time at which each made-up conversation begins.
var conversationStart = time.Date(2026, 1, 15, 9, 0, 0, 0, time.UTC)

// translator passes conversations through a running bridge.
type translator struct {
	broker *broker
	bridge *bento
	stored int
}

func startTranslator(t *testing.T, platform string) *translator {
	t.Helper()
	b := startBroker(t)
	return &translator{broker: b, bridge: platformNamed(t, platform).run(t, b)}
}

// translate sends the requests, and returns a file with the resulting events, after which every chat times out.
func (tr *translator) translate(t *testing.T, requests []object) string {
	t.Helper()
	for _, request := range requests {
		body, err := json.Marshal(request)
		require.NoError(t, err)
		status, answer := tr.bridge.send(body)
		require.Equal(t, http.StatusOK, status, answer)
	}
	var events bytes.Buffer
	for _, m := range tr.broker.stored(t, uint64(tr.stored)+1) {
		tr.stored++
		require.NotContains(t, string(m.Data), "bot.dead_letter")
		events.Write(append(m.Data, '\n'))
	}
	events.WriteString(later)
	file := filepath.Join(t.TempDir(), "events.ndjson")
	require.NoError(t, os.WriteFile(file, events.Bytes(), 0o600))
	return file
}

// chatRows runs the command "chats" on a file. For each chat that started, it returns the values of the columns, joined by spaces.
func chatRows(t *testing.T, file string, columns ...string) []string {
	t.Helper()
	out, err := exec.Command(proctest.Program(t), "chats", "--format=csv", file).Output()
	require.NoError(t, err)
	table, err := csv.NewReader(bytes.NewReader(out)).ReadAll()
	require.NoError(t, err)
	header := table[0]
	var rows []string
	for _, row := range table[1:] {
		if row[slices.Index(header, "initiator")] == "" {
			continue
		}
		var values []string
		for _, column := range columns {
			require.Contains(t, header, column)
			values = append(values, row[slices.Index(header, column)])
		}
		rows = append(rows, strings.Join(values, " "))
	}
	return rows
}
