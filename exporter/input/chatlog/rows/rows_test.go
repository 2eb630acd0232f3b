package rows

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// result is a whole table. Each row has its cells joined with "¦".
type result struct {
	*Reader
	rows  []string
	lines []int
}

// readAll reads a table and keeps the given columns, or all of them.
func readAll(in io.Reader, columns ...string) (result, error) {
	r, err := NewReader(in)
	all := result{Reader: r}
	for err == nil {
		var row Row
		if row, err = r.Next(); err != nil {
			break
		}
		cells := row.Cells
		if columns != nil {
			byName := map[string]string{}
			for i, cell := range cells {
				byName[r.Columns()[i]] = cell
			}
			cells = nil
			for _, name := range columns {
				cells = append(cells, byName[name])
			}
		}
		all.rows, all.lines = append(all.rows, strings.Join(cells, "¦")), append(all.lines, row.Line)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return all, err
}

func mustRead(t *testing.T, text string, columns ...string) result {
	t.Helper()
	all, err := readAll(strings.NewReader(text), columns...)
	require.NoError(t, err)
	return all
}

// endless repeats a text forever and counts the bytes that were read.
type endless struct {
	text string
	read int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.text[e.read%len(e.text):])
	e.read += n
	return n, nil
}

func TestOversizedRowIsRefusedWithoutReadingOn(t *testing.T) {
	const header = "time,role,text\n2026-01-05 09:00,user,a\n"
	for name, c := range testutil.SampleMap(1, map[string]struct{ start, rest, want string }{
		"plain cell":     {header + "2026-01-05 09:01,bot,", "secret ", "line 3: the row is larger than the limit of 32 MiB"},
		"unclosed quote": {header + `2026-01-05 09:01,bot,"`, "secret\n", "line 3: the row is larger than the limit of 32 MiB; check for a quote"},
		"JSON":           {"[{\"role\":\"user\"},\n{\"text\":\"", "secret ", "line 2: the row or chat is larger than the limit of 32 MiB"},
	}) {
		t.Run(name, func(t *testing.T) {
			rest := &endless{text: strings.Repeat(c.rest, 10_000)}
			_, err := readAll(io.MultiReader(strings.NewReader(c.start), rest))
			require.ErrorContains(t, err, c.want)
			require.NotContains(t, err.Error(), "secret")
			require.Less(t, rest.read, 2*MaxRowBytes+sampleBytes)
		})
	}
}

func TestTableMayExceedRowLimit(t *testing.T) {
	text := strings.Repeat("long text ", 1000)
	const rows = MaxRowBytes/10_000 + 100
	for name, c := range testutil.SampleMap(1, map[string]struct{ start, row, end string }{
		"CSV":     {"time,role,text\r\n", `2026-01-05 09:00,user,"` + text + "\"\r\n", ""},
		"wrapper": {"{\"data\":[\n", `{"time":"2026-01-05 09:00","role":"user","text":"` + text + "\"},\n", "null]}"},
	}) {
		t.Run(name, func(t *testing.T) {
			body := io.LimitReader(&endless{text: c.row}, int64(rows*len(c.row)))
			all, err := readAll(io.MultiReader(strings.NewReader(c.start), body, strings.NewReader(c.end)), "role")
			require.NoError(t, err)
			require.Len(t, all.rows, rows)
			require.Equal(t, rows+1, all.lines[rows-1])
		})
	}
}

func TestReadErrorIsReturned(t *testing.T) {
	for _, row := range testutil.Sample(1, []string{"2026-01-05 09:00,user,hello\n", `{"time":"2026-01-05 09:00","role":"user"}` + "\n"}) {
		for _, rows := range []int{1, 2 * sampleBytes / len(row)} {
			_, err := readAll(io.MultiReader(strings.NewReader(strings.Repeat(row, rows)), iotest.ErrReader(io.ErrUnexpectedEOF)))
			require.ErrorIs(t, err, io.ErrUnexpectedEOF, "a truncated gzip file must not pass for a whole table")
		}
	}
}

func TestBadInputIsRefusedWithItsCause(t *testing.T) {
	const header, good = "time,role,text\n", "2026-01-05 09:00,user,secret\n"
	for name, c := range map[string]struct{ text, want string }{
		"empty":      {" \n", "the table is empty"},
		"one column": {"secret\nsecret\n", "no columns"},
		"unquoted separators": {header + good + strings.Repeat("2026-01-05 09:00,bot,secret, secret\n", 5),
			"line 3: 5 of 6 rows have more cells than the header, which has 3"},
		"unclosed quote":   {header + good + "2026-01-05 09:00,bot,\"secret\nsecret", "line 3: a quoted cell is never closed"},
		"too many columns": {strings.Repeat("name,", MaxColumns+5) + "\n", "more than 2000 columns"},
		"truncated JSON":   {"[\n{\"role\":\"user\"},\n{\"text\":\"secret", "line 3: the JSON ends in the middle of a value"},
		"unclosed array":   {"[\n{\"role\":\"user\"}", "truncated"},
		"invalid JSON":     {"{\"role\":\"user\"}\n{\"secret\":secret}\n", "line 2: invalid JSON"},
		"too many values":  {`{"role":"user","text":[` + strings.Repeat("0,", maxValues) + "0]}", "line 1: the row or chat has more than"},
		"JSON by column":   {`{"role":{"0":"user","1":"bot"},"text":{"0":"secret","1":"secret"}}`, "one object per message"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := readAll(strings.NewReader(c.text))
			require.ErrorContains(t, err, c.want)
			require.NotContains(t, err.Error(), "secret")
		})
	}
}

var benchmarkTables = map[string]struct{ header, row string }{
	"CSV":        {"chat,user,role,time,text\n", "c-1234,u-567,assistant,2026-01-05 09:00:00,\"Yes, it ships \"\"today\"\".\"\n"},
	"JSON lines": {"", `{"chat":"c-1234","role":"assistant","time":"2026-01-05 09:00:00","payload":{"text":"It ships today."}}` + "\n"},
	"nested": {"", `{"id":"c-1234","messages":[` + strings.Repeat(`{"role":"user","time":1767603600,"text":"Where is it?"},`, 9) +
		`{"role":"bot","time":1767603601,"text":"It ships today."}]}` + "\n"},
}

func endlessTable(t testing.TB, name string) *Reader {
	t.Helper()
	table := benchmarkTables[name]
	r, err := NewReader(io.MultiReader(strings.NewReader(table.header), &endless{text: strings.Repeat(table.row, 1000)}))
	require.NoError(t, err)
	return r
}

func TestRowTakesOneAllocation(t *testing.T) {
	for name := range benchmarkTables {
		r := endlessTable(t, name)
		var err error
		require.InDelta(t, 1, testing.AllocsPerRun(2000, func() { _, err = r.Next() }), 0, name)
		require.NoError(t, err)
	}
}

func BenchmarkNext(b *testing.B) {
	for name := range benchmarkTables {
		b.Run(name, func(b *testing.B) {
			r := endlessTable(b, name)
			b.ReportAllocs()
			for b.Loop() {
				if _, err := r.Next(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestOnlyRowsThatMayBeMessagesAreALoss(t *testing.T) {
	for reason, want := range map[string]bool{
		skipExtraCells: true, skipBrokenQuotes: true, skipNotObject: true, skipInvalidJSON: true, skipNoList: true, SkipUnreadList: true,
		skipRepeatedHeader: false, skipNote: false, skipEmptyChat: false,
	} {
		require.Equal(t, want, IsLoss(reason, 2, 2), reason)
	}
	require.True(t, IsLoss(skipEmptyChat, 3, 2))
}

func TestTimesAreToldFromNamesAndProse(t *testing.T) {
	for cell, want := range map[string]bool{
		"9:00": true, "9:00 PM": true, "9:00 CET": false, "January 5, 26, 09:00": true, "January 5, 26, 9:00": false,
		"900": false, "9 00": false, "x:00": false, "1234": false, "12345": true, "5 Jan 2026": true, "5 June 2026": false,
		strings.Repeat("1", 64): true, strings.Repeat("1", 65): false,
	} {
		require.Equal(t, want, resemblesTime(cell), cell)
	}
}

func TestReadingStopsAtTheThousandthBadRow(t *testing.T) {
	const good = "2026-01-05 09:00,user,a\n"
	for text, want := range map[string]string{
		"time,role,text\n" + good + strings.Repeat("2026-01-05 09:00,bot,a,b\n", 1001): "line 3: 1000 of 1001 rows have more cells than " +
			`the header, which has 3; name every column in the header, and put quotes around text that contains ","`,
		strings.Repeat(expand("$Q\n$A\n?\n"), 1001): "line 3: invalid JSON in 1000 of 3000 lines; correct the syntax, or export the table again",
	} {
		_, err := readAll(strings.NewReader(text))
		require.EqualError(t, err, want)
	}
}
