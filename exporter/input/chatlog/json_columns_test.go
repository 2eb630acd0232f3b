package chatlog

import (
	"encoding/csv"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// inBothFormats converts lines whose cells are separated by vertical bars into CSV, and into JSON lines whose values are all strings.
func inBothFormats(t *testing.T, lines ...string) []string {
	t.Helper()
	header := strings.Split(lines[0], "|")
	records := [][]string{header}
	var asCSV, asJSON strings.Builder
	for _, line := range lines[1:] {
		cells := strings.Split(strings.ReplaceAll(line, "@", "174082320"), "|")
		records = append(records, cells)
		var members []string
		for i, cell := range cells {
			members = append(members, strconv.Quote(header[i])+":"+strconv.Quote(cell))
		}
		fmt.Fprintf(&asJSON, "{%s}\n", strings.Join(members, ","))
	}
	require.NoError(t, csv.NewWriter(&asCSV).WriteAll(records))
	return []string{asCSV.String(), asJSON.String()}
}

const twoMessages = `[{"role":"user","text":"a","ts":@0},{"role":"bot","text":"b","ts":@1}]`

func TestJSONInCellsIsExpandedOnlyIfNeeded(t *testing.T) {
	const answered, withVisit = "c: user(c)@0 bot@1\n", "c: user(c)@0 bot@1 user(c)@2\n"
	payloads := []string{
		"chat|time|role|payload", `c|@0|user|{"type":"text","text":"a"}`, `c|@1|bot|{"type":"text","text":"b"}`, `c|@2|user|{"type":"visit"}`,
	}
	jsonAnswer := []string{"chat|time|role|text|meta", `c|@0|user|a|`, `c|@1|bot|{"type":"event","role":"user"}|{"csat":4}`}
	for _, test := range []struct {
		name         string
		lines, flags []string
		want         string
	}{
		{"a transcript", []string{"id|created|content", `c|@9|{"activities":` + twoMessages + `}`}, nil, answered},
		{"only an ID and a list", []string{"id|messages", `c|` + twoMessages}, nil, answered},
		{"a message", []string{"chat|time|x", `c|@0|{"role":"user","text":"a"}`, `c|@1|{"role":"bot","text":"b"}`}, nil, answered},
		{"an author", []string{"chat|time|sender", `c|@0|{"type":"user"}`, `c|@1|{"type":"bot"}`}, nil, answered},
		{"a readable table", payloads, nil, withVisit},
		{"a flag for the whole cell", payloads, []string{"column text=payload"}, withVisit},
		{"a flag for a key", payloads, []string{"column kind=payload.type", "column text=payload", "column role=3"}, answered},
		{"a flag for a kind", payloads, []string{"role visit=skip"}, answered},
		{"text that is JSON", jsonAnswer, nil, answered},
		{"text that is JSON beside a key", jsonAnswer, []string{"column csat=meta.csat"}, "c: user(c)@0 bot@1 csat(4/5)@1\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			for _, table := range inBothFormats(t, test.lines...) {
				require.True(t, rows.IsTable([]byte(table)), table)
				require.Equal(t, test.want, transcript(eventsOf(t, readText(t, table, test.flags...))), table)
			}
		})
	}
}

func TestJSONInNestedMessagesIsExpanded(t *testing.T) {
	log := readText(t, `[{"id": "c", "messages": [
		{"ts": 1740823200, "payload": "{\"role\": \"user\"}"}, {"ts": 1740823201, "payload": "{\"role\": \"bot\"}"}]}]`)
	require.Equal(t, "c: user(c)@0 bot@1\n", transcript(eventsOf(t, log)))
}

func TestTranscriptsAfterTheSampleAreReadOrCountedAsDamaged(t *testing.T) {
	lines := []string{"id|messages"}
	for i := range maxSampleRows + 1 {
		lines = append(lines, strconv.Itoa(i)+"|"+twoMessages)
	}
	lines = append(lines, "cut|"+twoMessages[:40])
	log := readText(t, inBothFormats(t, lines...)[0])
	require.Equal(t, 2*(maxSampleRows+1), log.Len())
	require.Equal(t, map[string]int{"invalid JSON": 1}, log.Summary.Skipped)
}
