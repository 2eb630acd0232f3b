package report

import (
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// CSV writes the sheet as RFC 4180 CSV in UTF-8, with a header row. Missing values are empty.
// Ratios range from 0 to 1, durations are in seconds and dates are in ISO 8601 format. All values
// except counts have a decimal point.
func (s *Sheet) CSV(w io.Writer) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if err := out.Write(s.header()); err != nil {
		return err
	}
	decimalCounts := s.decimalsStartLate(func(r Row) float64 { return r.Value }) ||
		s.Compared && s.decimalsStartLate(func(r Row) float64 { return r.Previous })
	for i := range s.Rows {
		var line []string
		for _, cell := range s.cells(&s.Rows[i]) {
			switch v, isNumber := cell.(float64); {
			case !isNumber:
				line = append(line, EscapeFormula(fmt.Sprint(cell)))
			case s.Rows[i].Unit == collectors.UnitCount && !decimalCounts:
				line = append(line, formatPlain(v))
			default:
				line = append(line, WithDecimalPoint(formatPlain(v)))
			}
		}
		if err := out.Write(line); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// sampledLines is the number of lines from which Excel's CSV import infers the type of a column.
// DuckDB samples more lines.
const sampledLines = 200

// decimalsStartLate reports whether the first decimal number of a column comes after the sampled
// lines. An importer would then read the column as integers and round the decimal numbers, unless
// the counts before them have a decimal point too.
func (s *Sheet) decimalsStartLate(column func(Row) float64) bool {
	first := slices.IndexFunc(s.Rows, func(r Row) bool {
		text := formatPlain(column(r))
		if r.Unit == collectors.UnitCount {
			return strings.Contains(text, ".")
		}
		return text != ""
	})
	return first >= sampledLines-1 // the header is one of the lines
}

// WithDecimalPoint appends ".0" to a formatted integer. Importers infer the type of a column from
// its first rows, and they round all later values if those rows look like integers.
func WithDecimalPoint(number string) string {
	if number == "" || strings.Contains(number, ".") {
		return number
	}
	return number + ".0"
}

const (
	// formulaSign matches a character that starts a formula. Some spreadsheets also accept the
	// full-width and small forms of these characters, and the minus sign.
	formulaSign = `[-=+@＝＋－＠﹦﹢﹣﹫−]`
	// padding matches the quotes, white space and invisible characters that a spreadsheet may remove
	// from the start of a cell.
	padding = `["\pZ\p{Cc}\p{Cf}]*`
)

var (
	leadingFormula = regexp.MustCompile(`^([\t\r\n]|` + padding + formulaSign + `)`)
	// embeddedFormula matches a formula after a character that a spreadsheet may treat as the end of
	// a cell or row, depending on its locale and import settings. Commas are missing because a CSV
	// writer quotes every cell that contains a comma.
	embeddedFormula   = regexp.MustCompile(`([;|\t\r\n]` + padding + `)(` + formulaSign + `)`)
	formulaAfterComma = regexp.MustCompile(`(,` + padding + `)(` + formulaSign + `)`)
	// signedID matches IDs that start like a formula but are safe, because they contain only numbers.
	// Examples are phone numbers (+41791234567), Telegram groups (-1001234567890) and their topics
	// (-1001234567890_7).
	signedID = regexp.MustCompile(`^[-+][0-9]+([._:][0-9]+)*$`)
)

// EscapeFormula prevents CSV injection (CWE-1236) by putting an apostrophe before text that a
// spreadsheet would evaluate as a formula. This is necessary because anyone who publishes events
// controls the names in a report. Signed numbers stay unchanged, so that IDs can be used in joins.
func EscapeFormula(text string) string {
	if leadingFormula.MatchString(text) && !signedID.MatchString(text) {
		text = "'" + text
	}
	return embeddedFormula.ReplaceAllString(text, "$1'$2")
}

// EscapeTabSeparatedFormula is like EscapeFormula for a tab-separated file. Commas are not quoted in
// such a file, and a spreadsheet may split cells at both tabs and commas.
func EscapeTabSeparatedFormula(text string) string {
	return formulaAfterComma.ReplaceAllString(EscapeFormula(text), "$1'$2")
}
