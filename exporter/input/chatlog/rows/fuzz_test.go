package rows

import (
	"bytes"
	"encoding/csv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzReader checks that the rows of any input fit its columns, and that an event after any input makes it an event file.
func FuzzReader(f *testing.F) {
	for _, texts := range []map[string]string{csvVariants, flatJSON, nestedJSON} {
		for _, text := range texts {
			f.Add([]byte(expand(text)))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		defer watchdog.Watch(text)()
		IsTable(text)
		require.False(t, IsTable([]byte(string(text)+"\n"+cloudEvent)))
		r, err := NewReader(bytes.NewReader(text))
		for err == nil {
			var row Row
			if row, err = r.Next(); err == nil {
				require.LessOrEqual(t, len(row.Cells), len(r.Columns()))
				require.True(t, 1 <= row.Line && row.Line <= 1+countLineBreaks(text), "line %d is outside the input", row.Line)
				require.True(t, utf8.ValidString(strings.Join(row.Cells, " ")))
			}
		}
	})
}

// FuzzQuotedText checks that the repair of stray quotes leaves standard CSV intact.
func FuzzQuotedText(f *testing.F) {
	f.Add("say \"hi\",\nok", `C:\`)
	f.Add("a;b;c\n\\\"", `="x"`)
	f.Fuzz(func(t *testing.T, question, answer string) {
		defer watchdog.Watch([]byte(question + answer))()
		// Text that contains whole rows is ambiguous. Such rows need a time, so remove the digits.
		clean := func(text string) string {
			return "<" + strings.Map(withoutDigits, text) + ">"
		}
		row := []string{"2026-01-05 09:00", clean(question), clean(answer)}
		var text bytes.Buffer
		require.NoError(t, csv.NewWriter(&text).WriteAll([][]string{{"time", "question", "answer"}, row, row}))
		want := strings.Join(row, "¦")
		require.Equal(t, []string{want, want}, mustRead(t, text.String()).rows)
	})
}

func withoutDigits(r rune) rune {
	if '0' <= r && r <= '9' {
		return -1
	}
	return r
}
