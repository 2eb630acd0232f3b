package chats

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// The golden file covers two exports of one bot's chats: all channels as CSV, and half an hour on
// one channel in Excel format.
func TestTablesMatchGoldenFile(t *testing.T) {
	const file = "testdata/chats.txtar"
	a, err := txtar.ParseFile(file)
	require.NoError(t, err)
	have := &txtar.Archive{Comment: a.Comment, Files: a.Files[:1:1]}
	for name, c := range map[string]struct {
		channel string
		excel   bool
		in      timetext.TimeRange
	}{
		"a bot":   {},
		"a while": {"web", true, timetext.TimeRange{From: scenario.Start.Add(8*time.Hour + 10*time.Minute), To: scenario.Start.Add(8*time.Hour + 40*time.Minute)}},
	} {
		rows, set := NewRows(collectors.Defaults())
		rows.Bot, rows.Channel = "shop", c.channel
		scenario.Apply(t, set, string(a.Files[0].Data))
		rows.Finish()
		var table bytes.Buffer
		written, err := rows.Write(&table, Table{Span: c.in, Zone: time.UTC, Excel: c.excel})
		require.NoError(t, err)
		text := fmt.Sprintf("%d chats\nin no chat: %s\n", written.Rows, rows.DescribeUnassigned())
		for _, r := range rows.Releases {
			text += fmt.Sprintf("%s released at %s\n", r.Bot, r.At.UTC().Format(time.TimeOnly))
		}
		have.Files = append(have.Files, txtar.File{Name: name, Data: []byte(text + describeTable(t, table.Bytes(), c.excel))})
	}
	rows, set := NewRows(collectors.Defaults())
	scenario.Apply(t, set, string(a.Files[0].Data))
	last, users := txtar.File{Name: "last events"}, map[uint64]int{0: 0}
	rows.Finish()
	for _, r := range rows.chats {
		if r.Ended {
			if _, known := users[r.User]; !known {
				users[r.User] = len(users)
			}
			last.Data = fmt.Appendf(last.Data, "%s of person %d at %s\n", r.ID, users[r.User], time.Unix(0, r.Last).UTC().Format(time.TimeOnly))
		}
	}
	have.Files = append(have.Files, last)
	slices.SortFunc(have.Files[1:], func(a, b txtar.File) int { return strings.Compare(a.Name, b.Name) })
	golden.File(t, file, string(txtar.Format(have)))
}

func TestEndedChatsAreFollowedByOpenChatsInTheOrderOfOpening(t *testing.T) {
	var story strings.Builder
	var want, got []string
	for _, hour := range []string{"08", "12"} { // the first chats time out when the later chats begin
		for i := range 50 {
			chat := fmt.Sprint("c", hour, "-", i*37%50)
			fmt.Fprintf(&story, "%s:00:%02d shop web %s message.user \"user\":%[3]q\n", hour, i, chat)
			want = append(want, chat)
		}
	}
	for _, line := range exportCSV(t, story.String())[1:] {
		got = append(got, line[slices.Index(attributeColumns, "chat")])
	}
	require.Equal(t, want, got)
}

// describeTable lists the cells of a table, one per line, omitting cells that are empty, 0 or
// false.
func describeTable(t *testing.T, table []byte, excel bool) string {
	t.Helper()
	if excel {
		var err error
		table, err = unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Bytes(table)
		require.NoError(t, err)
	}
	in := csv.NewReader(bytes.NewReader(table))
	if excel {
		in.Comma = '\t'
	}
	lines, err := in.ReadAll()
	require.NoError(t, err)
	var text strings.Builder
	for _, line := range lines[1:] {
		for i, v := range line {
			if v != "" && v != "0" && v != "0.0" && v != "false" {
				text.WriteString("\n" + lines[0][i] + " " + v)
			}
		}
		text.WriteString("\n")
	}
	return text.String()
}
