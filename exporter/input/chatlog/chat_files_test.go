package chatlog

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const header = "time,role\n"

// combine joins the rows of several files as awk does.
func combine(files ...string) string { return header + strings.Join(files, header) }

func TestFilesWithOneChatEachAreKeptApart(t *testing.T) {
	const want = "file:1: user(file:1)@0 bot@90\nfile:2: user(file:2)@0 bot@2\n"
	files := []string{timedRows(0, "user", 90, "bot"), timedRows(30, "user", 32, "bot")}
	saved := func(header, lineBreak string) string {
		return strings.ReplaceAll(header+files[0]+header+files[1], "\n", lineBreak)
	}
	for name, table := range map[string]string{
		"plain":                      combine(files...),
		"byte-order marks and CRLF":  saved("\uFEFF"+header, "\r\n"),
		"byte-order marks and quote": saved("\uFEFF\"time\",\"role\"\n", "\n"),
		"titles":                     saved("Transcript\n\n"+header, "\n"),
		"JSON": `[{"time": 1740823200, "role": "user"}, {"time": 1740823290, "role": "bot"}]` + "\n[\n" +
			`{"time": 1740823230, "role": "user"},` + "\n" + `{"time": 1740823232, "role": "bot"}]`,
		"questions and answers": "time,question,answer,latency_s\n1740823200,a,a,90\ntime,question,answer,latency_s\n1740823230,a,a,2\n",
	} {
		t.Run(name, func(t *testing.T) {
			log := readText(t, table)
			require.Equal(t, want, transcript(eventsOf(t, log)))
			require.Empty(t, log.Summary.Warnings)
			require.False(t, log.Summary.RowsAreChats)
		})
	}
}

func TestSimultaneousChatsInSeparateFilesHaveTheirOwnOutcomes(t *testing.T) {
	metrics := metricsOf(t, eventsOf(t, readText(t, combine(
		timedRows(0, "user", 2, "bot"),
		timedRows(60, "user", 62, "bot", 360, "operator"),
		"",
		timedRows(120, "user", 123, "bot", 180, "user"),
		timedRows(600, "user", 602, "bot", 90000, "user", 90002, "bot"),
	))))
	for outcome, chats := range map[string]int{"contained": 3, "escalated": 1, "abandoned": 1} {
		require.Contains(t, metrics, fmt.Sprintf(`bot_chats_outcome_total{bot="bot",channel="web",outcome=%q} %d.0`, outcome, chats))
	}
}

func TestFilesThatAreNoChatsAreJoined(t *testing.T) {
	const midnight = 14 * 3600
	twoChats := timedRows(0, "user", 2, "bot", 9000, "user", 9002, "bot")
	for name, files := range map[string][]string{
		"a chat across midnight": {timedRows(midnight-60, "user", midnight-58, "bot"), timedRows(midnight+60, "user", midnight+62, "bot")},
		"a chat on two pages":    {timedRows(0, "user", 2, "bot", 30, "user"), timedRows(32, "bot", 60, "user", 62, "bot")},
		"a file for each side":   {timedRows(0, "user", 30, "user"), timedRows(2, "bot", 32, "bot")},
		"overlapping exports":    {twoChats, twoChats + timedRows(20000, "user", 20002, "bot")},
	} {
		t.Run(name, func(t *testing.T) {
			joined := readText(t, header+strings.Join(files, ""))
			require.Equal(t, transcript(eventsOf(t, joined)), transcript(eventsOf(t, readText(t, combine(files...)))))
		})
	}
}

func TestFilesOfChatsAreToldFromPagesAndPeriodsAtAnyTraffic(t *testing.T) {
	type message struct{ chat, at, number int }
	for _, secondsPerChat := range testutil.Sample(2, []int{5, 60, 600, 3600, 20000}) {
		random := rand.New(rand.NewPCG(1, uint64(secondsPerChat)))
		var messages []message
		start := 0
		for chat := range 200 {
			start += int(random.ExpFloat64() * float64(secondsPerChat))
			at := start
			for range 1 + random.IntN(5) {
				messages = append(messages, message{chat, at, len(messages)}, message{chat, at + 2, len(messages) + 1})
				at += 5 + int(random.ExpFloat64()*40)
			}
		}
		slices.SortStableFunc(messages, func(a, b message) int { return a.at - b.at })
		for name, fileOf := range map[string]func(row int, m message) int{
			"chats":       func(_ int, m message) int { return m.chat },
			"days":        func(_ int, m message) int { return (m.at + 10*3600) / 86400 },
			"hours":       func(_ int, m message) int { return m.at / 3600 },
			"pages of 10": func(row int, _ message) int { return row / 10 },
			"pages of 99": func(row int, _ message) int { return row / 99 },
		} {
			files := map[int]string{}
			for row, m := range messages {
				files[fileOf(row, m)] += timedRows(m.at, []string{"user", "bot"}[m.number%2])
			}
			var table strings.Builder
			for _, n := range slices.Sorted(maps.Keys(files)) {
				table.WriteString(header + files[n])
			}
			assert.Equal(t, name == "chats", readText(t, table.String()).Summary.FilesAreChats, "%s, a chat every %d s", name, secondsPerChat)
		}
	}
}
