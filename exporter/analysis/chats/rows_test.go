package chats

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func readRows(t *testing.T, segment, story string) *Rows {
	t.Helper()
	rows, set := NewRows(collectors.Defaults())
	rows.Segment = segment
	scenario.Apply(t, set, story)
	rows.Finish()
	return rows
}

func TestSegmentColumnAndFilterFollowTheMetrics(t *testing.T) {
	var column []string
	for _, line := range exportCSV(t, segmentStory) {
		column = append(column, line[len(line)-1])
	}
	assert.Equal(t, []string{"segment", "gold", ""}, column)

	rows := readRows(t, "gold", segmentStory)
	require.Len(t, rows.chats, 1)
	assert.Equal(t, "a", rows.chats[0].ID)
	assert.Equal(t, "tool_calls 1", rows.DescribeUnassigned())
}

func TestTableHasDollarsAndFourOtherCurrencies(t *testing.T) {
	var story strings.Builder
	for _, currency := range []string{"EUR", "CHF", "GBP", "JPY", "SEK"} {
		fmt.Fprintf(&story, `08:00:00 shop web - llm.called "provider":"p","model":"m","cost":1,"currency":%q`+"\n", currency)
	}
	names := exportCSV(t, story.String())[0]
	assert.Equal(t, []string{"cost_usd", "cost_eur", "cost_chf", "cost_gbp", "cost_jpy", "segment"}, names[len(names)-6:])
}

func TestBothFormatsHoldTheChatsThatStartedInTheSpan(t *testing.T) {
	rows := readRows(t, "", `07:59:59 shop web early message.user "user":"bob"
		08:00:00 shop web 007 message.user "user":"ada","topic":"say \"hi\""
		08:00:01.125 shop web 007 message.bot
		08:00:02 shop web early message.bot
		08:00:03 shop web 007 llm.called "provider":"p","model":"m","input_tokens":12,"cost":1.000000001
		08:00:04 shop web 007 chat.ended
		08:00:30 shop web again message.user "user":"ada"
		08:00:59.5 shop web unheard message.bot "proactive":true
		08:01:00 shop web late message.user "user":"cy"`)
	from := scenario.Start.Add(8 * time.Hour)
	table := Table{Span: timetext.TimeRange{From: from, To: from.Add(time.Minute)}, Zone: time.FixedZone("", 3600)}
	var out strings.Builder
	for _, write := range []func(io.Writer, Table) (Written, error){rows.Write, rows.WriteJSON} {
		written, err := write(&out, table)
		require.NoError(t, err)
		assert.Equal(t, Written{Rows: 3, NotStarted: 1}, written)

		reader, closed := io.Pipe()
		require.NoError(t, reader.Close())
		_, err = write(closed, table)
		require.ErrorIs(t, err, io.ErrClosedPipe)
	}
	golden.File(t, "testdata/formats.txt", strings.ReplaceAll(out.String(), "\r", `\r`))
}

func TestJSONWithoutChatsIsAnEmptyArray(t *testing.T) {
	var out strings.Builder
	_, err := readRows(t, "", "").WriteJSON(&out, Table{})
	require.NoError(t, err)
	assert.Equal(t, "[]\n", out.String())
}

func TestASpanMayBeOpenAtEitherEnd(t *testing.T) {
	rows := readRows(t, "", `07:00:00 shop web a message.user "user":"ada"
		08:00:00 shop web b message.user "user":"bob"
		09:00:00 shop web c message.user "user":"cy"`)
	eight := scenario.Start.Add(8 * time.Hour)
	for want, span := range map[int]timetext.TimeRange{1: {To: eight}, 2: {From: eight}} {
		written, err := rows.Write(io.Discard, Table{Span: span, Zone: time.UTC})
		require.NoError(t, err)
		assert.Equal(t, Written{Rows: want}, written)
	}
}
