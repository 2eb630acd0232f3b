package chats

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
)

type (
	// decimal is a cell of a column that can hold fractions, such as a cost or a duration.
	decimal float64
	// chatID is a cell that a spreadsheet must never convert, whatever it looks like.
	chatID string
	// unknownFlag is a Boolean cell without a value. It is false in CSV and null in JSON.
	unknownFlag struct{}
)

func (unknownFlag) String() string { return "false" }

func formatNumber(v float64) string { return strconv.FormatFloat(v, 'f', -1, 64) }

// formatCSV formats a cell of the plain CSV format.
func formatCSV(v any) string {
	switch v := v.(type) {
	case decimal:
		return report.WithDecimalPoint(formatNumber(float64(v)))
	case int64:
		return strconv.FormatInt(v, 10)
	case time.Time:
		return v.Format(time.RFC3339)
	}
	return report.EscapeFormula(fmt.Sprint(v))
}

var startsWithWord = regexp.MustCompile(`^\pL\pL`)

// escapeStartOfLine escapes a signed number in the first cell of a CSV line if the second cell could
// continue it as a formula. A spreadsheet with a decimal comma does not split the line at commas, so
// it would read the cells "-1" and "5+A1" as the formula -1,5+A1.
func escapeStartOfLine(line []string) {
	if strings.IndexAny(line[0], "+-") == 0 && !startsWithWord.MatchString(line[1]) {
		line[0] = "'" + line[0]
	}
}

// convertible matches text that Excel may convert to a number, a date or a Boolean in some locale,
// such as 0041, 12e3, 3-12, MAR1 and true.
var convertible = regexp.MustCompile(`\pN|^(?i:true|false)$`)

// formatExcel formats a cell of the Excel format. Excel has no time zones, so a time has no offset.
// A fraction becomes a formula that divides two integers, which needs no decimal separator.
func formatExcel(v any) string {
	switch v := v.(type) {
	case decimal:
		if f := float64(v); f != math.Trunc(f) {
			return fmt.Sprintf("=%.0f/1000000000", f*nano)
		}
		return formatNumber(float64(v))
	case int64:
		return strconv.FormatInt(v, 10)
	case time.Time:
		return v.Format(time.DateTime)
	case chatID:
		return excelText(string(v))
	case string:
		if convertible.MatchString(v) {
			return excelText(v)
		}
	}
	return report.EscapeTabSeparatedFormula(fmt.Sprint(v))
}

// maxExcelLiteral is the maximum length of a string in an Excel formula.
const maxExcelLiteral = 255

// plainID matches text that contains no separator, function call or external reference.
var plainID = regexp.MustCompile(`^[-+@\pL\pN _.:/]+$`)

// excelText returns a formula whose value is the text, because Excel does not convert the result of
// a formula. Text that could be a harmful formula is escaped instead. Excel converts neither long
// text nor text with quotes, so such text needs no formula.
func excelText(text string) string {
	escaped := report.EscapeTabSeparatedFormula(text)
	mayBeHarmful := escaped != text && !plainID.MatchString(text)
	if mayBeHarmful || len(text) > maxExcelLiteral || strings.Contains(text, `"`) {
		return escaped
	}
	return `="` + text + `"`
}
