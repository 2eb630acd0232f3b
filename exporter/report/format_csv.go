package report

import (
	"encoding/csv"
	"io"
	"iter"
	"regexp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// CSV writes the sheet as RFC 4180 CSV in UTF-8, with a header row. Missing values are empty.
// Ratios range from 0 to 1, durations are in seconds and dates are in ISO 8601 format. All values
// except counts have a decimal point.
func (s *Sheet) CSV(w io.Writer) error { return s.writeCSV(w, s.oneBatch) }

// CSV writes the report like [Sheet.CSV], with further rows for the periods, the breakdowns and the warnings.
func (r *Report) CSV(w io.Writer) error { return r.writeCSV(w, r.exportedRows) }

// PageCSV is like [Report.CSV], but has the page's KPIs under the page's names. It starts with a byte order mark, without which
// Excel misreads non-ASCII names.
func (r *Report) PageCSV(w io.Writer) error {
	if _, err := io.WriteString(w, "\uFEFF"); err != nil {
		return err
	}
	return r.writeCSV(w, func(yield func([]Row) bool) {
		for row := range eachRow(r.rowsInPageOrder) {
			named := *row
			named.Key = row.KPI
			if !r.isDuplicateKPI(row) && !yield([]Row{named}) {
				return
			}
		}
	})
}

func (s *Sheet) writeCSV(w io.Writer, batches iter.Seq[[]Row]) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if err := out.Write(s.header()); err != nil {
		return err
	}
	decimalCounts := decimalsStartLate(batches, func(r *Row) float64 { return r.Value })
	if s.Compared && !decimalCounts {
		decimalCounts = decimalsStartLate(batches, func(r *Row) float64 { return r.Previous })
	}
	var line []string
	for row := range eachRow(batches) {
		line = line[:0]
		for _, text := range row.textCells() {
			line = append(line, EscapeFormula(text))
		}
		for _, v := range s.numberCells(row) {
			text := formatPlain(v)
			if row.Unit != collectors.UnitCount || decimalCounts {
				text = WithDecimalPoint(text)
			}
			line = append(line, text)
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
func decimalsStartLate(batches iter.Seq[[]Row], column func(*Row) float64) bool {
	line := 1 // the header
	for row := range eachRow(batches) {
		line++
		text := formatPlain(column(row))
		if row.Unit != collectors.UnitCount {
			text = WithDecimalPoint(text)
		}
		if strings.Contains(text, ".") {
			return line > sampledLines
		}
	}
	return false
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
	// cellSeparators are the characters that a spreadsheet may treat as the end of a cell or row, depending on its locale and
	// import settings. Commas are missing because a CSV writer quotes every cell that contains a comma.
	cellSeparators = ";|\t\r\n"
)

var (
	leadingFormula    = regexp.MustCompile(`^([\t\r\n]|` + padding + formulaSign + `)`)
	embeddedFormula   = regexp.MustCompile(`([` + cellSeparators + `]` + padding + `)(` + formulaSign + `)`)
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
	if !strings.ContainsAny(text, cellSeparators) { // much faster than the regular expression
		return text
	}
	return embeddedFormula.ReplaceAllString(text, "$1'$2")
}

// EscapeTabSeparatedFormula is like EscapeFormula for a tab-separated file. Commas are not quoted in
// such a file, and a spreadsheet may split cells at both tabs and commas.
func EscapeTabSeparatedFormula(text string) string {
	return formulaAfterComma.ReplaceAllString(EscapeFormula(text), "$1'$2")
}
