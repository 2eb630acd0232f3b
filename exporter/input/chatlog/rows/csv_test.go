package rows

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	csvHeader = "chat,time,role,text\n"
	csvRows   = "a,2026-01-05 09:00,user,Grüße\na,2026-01-05 09:01,bot,5 €\nb,2026-01-05 10:00,user,ok\n"
	csvTable  = csvHeader + csvRows
)

func replaced(text string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(text)
}

var csvVariants = map[string]string{
	"plain":                       csvTable,
	"semicolons":                  replaced(csvTable, ",", ";"),
	"tabs":                        replaced(csvTable, ",", "\t"),
	"vertical bars":               replaced(csvTable, ",", "|"),
	"declared separator":          "sep=^\r\n" + replaced(csvTable, ",", "^"),
	"byte-order mark":             byteOrderMark + csvTable,
	"Windows-1252":                replaced(csvTable, "ü", "\xfc", "ß", "\xdf", "€", "\x80"),
	"CRLF":                        replaced(csvTable, "\n", "\r\n"),
	"CR":                          replaced(csvTable, "\n", "\r"),
	"no final line break":         strings.TrimSpace(csvTable),
	"title":                       "Chat export\n\n" + csvTable,
	"padded title":                "Chat export,,,\nExported,2026-01-06 08:00,,\nBy,admin,,\n,,,\n" + csvTable,
	"title with commas":           "Chats, January, all bots\n" + replaced(csvTable, ",", ";"),
	"title as wide":               "Chats, January, all bots, all channels\n" + csvTable,
	"dated title as wide":         "Exported,2026-01-06 08:00,by,admin\n" + csvTable,
	"title with a quote":          "\"Chats of January\n" + csvTable,
	"title in brackets":           "[export]\n" + csvTable,
	"comments":                    "# one, two, three, four, five\n# 2026-01-06\n" + csvTable + "# end, of, file\n",
	"commented header":            "# " + csvTable,
	"empty rows":                  "\n" + replaced(csvTable, "\n", "\n\n,,,\n \n"),
	"trailing separators":         replaced(csvTable, "\n", ",,\n"),
	"trailing in rows":            csvHeader + replaced(csvRows, "\n", ",\n"),
	"trailing in header":          replaced(csvHeader, "\n", ",\n") + csvRows,
	"padded":                      replaced(csvTable, ",", " , "),
	"all quoted":                  `"` + strings.TrimSuffix(replaced(csvTable, ",", `", "`, "\n", "\"\n\""), `"`),
	"formulas":                    replaced(csvTable, "\na,", "\n=\"a\",", "user", `="user"`),
	"concatenated":                replaced(csvTable, "\nb,", "\n"+byteOrderMark+csvHeader+"b,"),
	"quoted second header":        replaced(csvTable, "\nb,", "\n"+byteOrderMark+`"chat","time","role","text"`+"\nb,"),
	"time of the export":          csvTable + "2026-01-06 08:00\n",
	"no line break after a quote": replaced(csvTable, "ok\n", `"ok"`),
	"row count":                   csvTable + "(3 rows)\n",
	"total":                       csvTable + "Total,,,3\n",
	"end-of-file mark":            csvTable + "\x1a",
	"psql":                        replaced(csvHeader, ",", " | ") + "-----+-----+-----+-----\n" + replaced(csvRows, ",", " | ") + "(3 rows)\n",
	"Markdown":                    "| " + replaced(csvHeader+"---,---,---,---\n"+csvRows, ",", " | ", "\n", " |\n| "),
	"leading empty column":        "," + replaced(csvTable, "\n", "\n,"),
}

func TestCSVVariantsGiveTheSameRows(t *testing.T) {
	want := []string{"a¦2026-01-05 09:00¦user¦Grüße", "a¦2026-01-05 09:01¦bot¦5 €", "b¦2026-01-05 10:00¦user¦ok"}
	for name, text := range csvVariants {
		t.Run(name, func(t *testing.T) {
			require.True(t, IsTable([]byte(text)))
			require.Equal(t, want, mustRead(t, text, "chat", "time", "role", "text").rows)
		})
	}
}

func TestQuotesNeverSwallowRows(t *testing.T) {
	for name, c := range map[string]struct{ first, second, wantFirst, wantSecond string }{
		"doubled":                {`"say ""hi"", ok"`, `""`, `say "hi", ok`, ""},
		"line breaks":            {"\"one\r\n\r\ntwo, three, four, five\"", "x", "one\r\n\r\ntwo, three, four, five", "x"},
		"backslashes":            {`"say \"hi\", ok"`, `"a \"b\""`, `say "hi", ok`, `a "b"`},
		"backslash at the end":   {`"C:\"`, `"x"`, `C:\`, "x"},
		"backslash and a break":  {"\"say \\\"hi\\\"\nok\"", "x", "say \"hi\"\nok", "x"},
		"escaped separator":      {`one\, two`, "x", "one, two", "x"},
		"unescaped":              {`"say "hi" to me"`, "x", `say "hi" to me`, "x"},
		"inches":                 {`a 5" screen`, `or 7"`, `a 5" screen`, `or 7"`},
		"quotation at the start": {`"Hi" she said`, `"ok"`, `"Hi" she said`, "ok"},
		"never closed":           {`"Hi`, "x", `"Hi`, "x"},
		"closed in the next row": {`"Hi`, `7"`, `"Hi`, `7"`},
		"opened in both rows":    {`"Hi`, `"Ho`, `"Hi`, `"Ho`},
		"nulls":                  {"NULL", `\N`, "", ""},
	} {
		for layout, row := range map[string]string{"last": "TIME,user,TEXT\n", "first": "TEXT,TIME,user\n", "middle": "TIME,TEXT,user\n"} {
			t.Run(name+" in the "+layout+" column", func(t *testing.T) {
				text := replaced(row, "TIME", "time", "TEXT", "text", "user", "role")
				for _, cell := range []string{c.first, c.second, "end"} {
					text += replaced(row, "TIME", "2026-01-05 09:00", "TEXT", cell)
				}
				all := mustRead(t, text, "role", "text")
				require.Equal(t, []string{"user¦" + c.wantFirst, "user¦" + c.wantSecond, "user¦end"}, all.rows)
				require.Equal(t, strings.Count(text, "\n"), all.lines[2])
			})
		}
	}
}

func TestChainOfStrayQuotesIsReadLineByLine(t *testing.T) {
	all := mustRead(t, "time,question,answer\n"+strings.Repeat("2026-01-05 09:00,5\",\"Hi\n", 20_000), "question", "answer")
	require.Len(t, all.rows, 20_000)
	require.Equal(t, `5"¦"Hi`, all.rows[0])
}

func TestSeparatorIsNotTakenFromText(t *testing.T) {
	for separator, format := range map[string]string{";": "CSV with semicolons", "\t": "TSV"} {
		all := mustRead(t, replaced("time^text\n"+strings.Repeat("Jan 5, 2026, 9:00^a, b, c\n", 300), "^", separator))
		require.Equal(t, format, all.Format())
		require.Equal(t, []string{"time", "text"}, all.Columns())
	}
}

func TestColumnNamesAreUnique(t *testing.T) {
	all := mustRead(t, ",id,id,id (2),time\n0,a,b,c,2026-01-05 09:00\n")
	require.Equal(t, []string{"1", "id", "id (2)", "id (2) (2)", "time"}, all.Columns())
}

func TestTableWithoutHeaderHasNumberedColumns(t *testing.T) {
	for _, text := range []string{csvRows, "Chat export\n" + csvRows, replaced(csvRows, "2026-01-05 ", "46343.", ":", "")} {
		all := mustRead(t, text)
		require.True(t, IsTable([]byte(text)))
		require.False(t, all.HasHeader())
		require.Equal(t, []string{"1", "2", "3", "4"}, all.Columns())
		require.Empty(t, all.Skipped())
		require.Len(t, all.rows, 3)
	}
}

func TestRowWithoutTimeIsNotTheHeader(t *testing.T) {
	for _, text := range []string{csvHeader + "a,,user,hi\n" + csvRows, csvHeader + "a,unknown,user,hi\n" + csvRows} {
		all := mustRead(t, text)
		require.Equal(t, []string{"chat", "time", "role", "text"}, all.Columns())
		require.Len(t, all.rows, 4)
	}
	all := mustRead(t, replaced(csvRows, "2026-01-05 09:01", "unknown"))
	require.False(t, all.HasHeader())
	require.Len(t, all.rows, 3)
}

func TestFewBadRowsAreSkippedAndCounted(t *testing.T) {
	all := mustRead(t, csvTable+"c,2026-01-05 11:00,user,one, two\n"+csvTable+"c,\"2026-01-05 11:00\" x\nc,2026-01-05 11:00\n(8 rows)\n")
	require.Equal(t, map[string]int{skipExtraCells: 1, skipBrokenQuotes: 1, skipRepeatedHeader: 1, skipNote: 1}, all.Skipped())
	require.Equal(t, []int{2, 3, 4, 7, 8, 9, 11}, all.lines)
}

func TestLinesOfAQuotedCellAreSkippedWithTheirRow(t *testing.T) {
	all := mustRead(t, csvTable+"c,2026-01-05 11:00,user,\"one\ntwo\",extra\n"+csvRows)
	require.Equal(t, map[string]int{skipExtraCells: 1}, all.Skipped())
	require.Equal(t, []int{2, 3, 4, 7, 8, 9}, all.lines)
}

func TestRefusalNamesTheMoreFrequentDefect(t *testing.T) {
	const extra, broken = "c,2026-01-05 11:00,user,one, two\n", "c,\"2026-01-05 11:00\" x\n"
	for text, want := range map[string]string{
		csvTable + extra + broken + broken:         "line 5: 3 of 6 rows have unbalanced quotes",
		csvTable + extra + extra + broken + broken: "line 5: 4 of 7 rows have more cells than the header, which has 4",
		csvRows + csvRows + extra + extra + extra:  "line 7: 3 of 9 rows have more cells than the other rows, which have 4",
	} {
		_, err := readAll(strings.NewReader(text))
		require.EqualError(t, err, want+`; name every column in the header, and put quotes around text that contains ","`)
	}
}

func TestRowWithATimeIsNeitherACommentNorATotal(t *testing.T) {
	all := mustRead(t, csvTable+"#help,2026-01-05 11:00,user,a\nsum,1767603600,user,a\n#help,,user,a\nSum:,12345,,\n", "chat")
	require.Equal(t, []string{"a", "a", "b", "#help", "sum"}, all.rows)
	require.Equal(t, map[string]int{skipNote: 2}, all.Skipped())
}

func TestStrayQuotesSwallowNoRowsWithDayNumbers(t *testing.T) {
	all := mustRead(t, "time,role,text\n46343.5,user,\"Hi\n46343.6,bot,7\"\n", "text")
	require.Equal(t, []string{`"Hi`, `7"`}, all.rows)
}

func TestHeaderIsAboveTheThirdRow(t *testing.T) {
	all := mustRead(t, csvRows+csvTable)
	require.False(t, all.HasHeader())
	require.Equal(t, []int{1, 2, 3, 4, 5, 6, 7}, all.lines)
}

func TestShortRowsMayStartATableWithoutHeader(t *testing.T) {
	require.Equal(t, []int{2, 3, 4, 5}, mustRead(t, "Exported,2026-01-06 08:00\na,2026-01-05 08:59,user\n"+csvRows).lines)
}

func TestLinesWithoutTimesStayInTheirQuotedCell(t *testing.T) {
	all := mustRead(t, "chat,role,text\nc,user,\"a\nb,c,d\"\n", "text")
	require.Equal(t, []string{"a\nb,c,d"}, all.rows)
}

func TestHeaderMayUseEitherWayToEscapeQuotes(t *testing.T) {
	for header, want := range map[string]string{
		`"say ""hi"", ok"`: `say "hi", ok`, `"say \"hi\", ok"`: `say "hi", ok`, `"a, b\"`: `a, b\`, `"a\\b"`: `a\\b`,
	} {
		all := mustRead(t, replaced(csvTable, "text", header))
		require.Equal(t, []string{"chat", "time", "role", want}, all.Columns(), header)
	}
}

func TestWiderOfTwoEquallyFrequentRowWidthsIsUsed(t *testing.T) {
	const short, full = "a,2026-01-05 09:00,user\n", "a,2026-01-05 09:01,bot,hi\n"
	for _, text := range []string{short + full, full + short} {
		require.Equal(t, []string{"1", "2", "3", "4"}, mustRead(t, text).Columns(), text)
	}
}
