package chats

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// exportCSV returns the lines of the CSV table of a scenario, including the header.
func exportCSV(t *testing.T, story string) [][]string {
	t.Helper()
	rows, set := NewRows(collectors.Defaults())
	scenario.Apply(t, set, story)
	var table bytes.Buffer
	rows.Finish()
	_, err := rows.Write(&table, Table{Zone: time.UTC})
	require.NoError(t, err)
	lines, err := csv.NewReader(&table).ReadAll()
	require.NoError(t, err)
	return lines
}

func TestChatIDsAreNeitherChangedNorConverted(t *testing.T) {
	for _, id := range []string{
		"1766650000.123456", "1766650000.123459", "1766000008.000100", "-1001234567890123", "-1001234567890_7", "+41791234567", "0041",
		"12e34567", "3-12", "1,5", "MAR1", "WAHR", "auth0|5f7c",
	} {
		t.Run(id, func(t *testing.T) {
			require.Equal(t, id, formatCSV(chatID(id)))
			require.Equal(t, `="`+id+`"`, formatExcel(chatID(id)))
		})
	}
}

func TestExcelCellsAreTextAndRunNoFormula(t *testing.T) {
	long := strings.Repeat("topic 1; ", 30)
	for _, c := range []struct {
		cell any
		want string
	}{
		{"returns", "returns"}, {"1.10", `="1.10"`}, {"True", `="True"`}, {"", ""}, {long, long},
		{chatID("-NxQ_push"), `="-NxQ_push"`}, {chatID("@ada:example.org"), `="@ada:example.org"`},
		{chatID("=SUM(1)"), "'=SUM(1)"}, {chatID("-1+cmd|x!A0"), "'-1+cmd|x!A0"}, {chatID(`1"&X(1)&"`), `1"&X(1)&"`},
		{chatID("1,=X(1)"), "1,'=X(1)"}, {"1;＝X(1)", "1;'＝X(1)"},
		{long[:255], `="` + long[:255] + `"`}, {long[:256], long[:256]},
		{chatID("@" + strings.Repeat("1", 254)), `="@` + strings.Repeat("1", 254) + `"`},
		{decimal(2), "2"}, {decimal(0.04), "=40000000/1000000000"},
	} {
		t.Run(c.want, func(t *testing.T) { require.Equal(t, c.want, formatExcel(c.cell)) })
	}
}

// DuckDB infers the type of a column from its first rows. If those rows look like integers, it rounds
// a later cost of 0.04 to zero.
func TestCostsAndDurationsAlwaysHaveADecimalPoint(t *testing.T) {
	lines := exportCSV(t, `08:00:00 shop web free message.user "user":"ada"
08:00:02 shop web free message.bot
08:00:03 shop web free chat.ended
08:01:00 shop web priced message.user "user":"bob"
08:01:01 shop web priced llm.called "provider":"p","model":"m","cost":0.04
08:01:01 shop web priced llm.called "provider":"p","model":"m","cost":3,"currency":"EUR"
08:01:01.5 shop web priced message.bot
08:01:03 shop web priced chat.ended`)
	for column, want := range map[string][]string{
		"cost_usd": {"0.0", "0.04"}, "cost_eur": {"0.0", "3.0"}, "length_seconds": {"2.0", "1.5"}, "answer_seconds": {"2.0", "1.5"},
		"handover_wait_seconds": {"0.0", "0.0"}, "model_calls": {"0", "2"},
	} {
		i := slices.Index(lines[0], column)
		require.Equal(t, want, []string{lines[1][i], lines[2][i]}, column)
	}
}

func TestBotAndChannelCannotFormAFormulaWithADecimalComma(t *testing.T) {
	for names, want := range map[string]string{
		"+41791234567 whatsapp": "+41791234567", "-1 5+A1": "'-1", "+1 e+1": "'+1", "shop 5+A1": "shop",
	} {
		t.Run(names, func(t *testing.T) {
			require.Equal(t, want, exportCSV(t, "08:00:00 "+names+` c message.user "user":"ada"`)[1][0])
		})
	}
}
