package report

import (
	"fmt"
	"io"
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestValuesHaveThePrecisionOfTheirUnit(t *testing.T) {
	for unit, cases := range map[collectors.Unit]map[float64]string{
		collectors.UnitMoney: {0: "0.00", 1e-13: "0.00", 2e-9: "0.0000000020", 0.00012: "0.00012", -0.0099: "-0.0099", 0.01: "0.01"},
		collectors.UnitSeconds: {
			0: "0s", 1e-13: "0s", 0.0004321: "432µs", 0.039: "39ms", 0.9124: "912ms", 0.9996: "1s", 1.474: "1.47s",
			59.44: "59.4s", 60.4: "1m0s",
		},
		collectors.UnitMean: {1.234: "1.23", math.Inf(1): None},
	} {
		for v, want := range cases {
			assert.Equal(t, want, FormatValue(unit, v))
		}
	}
}

func TestChangeOfSmallAndNegativeValues(t *testing.T) {
	for want, row := range map[string]*Row{
		"+75%":  {Unit: collectors.UnitMoney, Previous: -4, Value: -1},
		"-50%":  {Unit: collectors.UnitMoney, Previous: 0.0004, Value: 0.0002},
		"+100%": {Unit: collectors.UnitMean, Previous: 0.02, Value: 0.04},
		"-0.01": {Unit: collectors.UnitScore, Previous: 4.01, Value: 4},
		"±0%":   {Unit: collectors.UnitCount, Previous: 1000, Value: 1004},
	} {
		assert.Equal(t, want, row.change())
	}
}

func TestSmallAverageHasADecimalPlace(t *testing.T) {
	for a, want := range map[average]string{
		newAverage(1, 1): "1 message", newAverage(1, 3): "0.3 messages on average", newAverage(19, 2): "9.5 messages on average",
		newAverage(21, 2): "11 messages on average", newAverage(1200, 0.5): "1\u202f200 messages", newAverage(1, 0): "no data",
	} {
		assert.Equal(t, want, a.describe())
	}
}

func TestNamesAreCutAfterSixtyCharacters(t *testing.T) {
	start := strings.Repeat("é", 59)
	assert.Equal(t, start+"a", truncateName(start+"a"))
	assert.Equal(t, start+"…", truncateName(start+"ab"))
}

func TestTabSeparatedCellIsAlsoEscapedAfterCommas(t *testing.T) {
	require.Equal(t, "'=1, '=2;'@3,b", EscapeTabSeparatedFormula("=1, =2;@3,b"))
}

func TestEveryFormatReturnsWriteErrors(t *testing.T) {
	r := chartedReport(t, fixedSource{}, "2026-12-07", "2026-12-09")
	_, closed := io.Pipe()
	require.NoError(t, closed.Close())
	for i, write := range []func(io.Writer) error{r.CSV, new(Sheet).CSV, r.JSON, r.Table, r.HTML} {
		assert.ErrorIs(t, write(closed), io.ErrClosedPipe, i)
	}
}

// The web server renders a cached report in several formats.
func TestRenderingLeavesTheReportUnchanged(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a", event.Event{Kind: event.MessageBot, Topic: "returns", Segment: "vip"})
	r := l.report(t, charted)
	want := fmt.Sprint(r.Rows, r.Tables)
	for name, write := range map[string]func(io.Writer) error{"CSV": r.CSV, "JSON": r.JSON, "text": r.Table, "HTML": r.HTML} {
		render(t, write)
		require.Equal(t, want, fmt.Sprint(r.Rows, r.Tables), name)
	}
}

func TestChangeInPointsMatchesTheValuesAsShown(t *testing.T) {
	for want, row := range map[string]Row{
		"0.0% 6.2% +6.2\u202fpp":    {Unit: collectors.UnitRatio, Value: 1.0 / 16},
		"31.2% 18.8% -12.4\u202fpp": {Unit: collectors.UnitRatio, Previous: 5.0 / 16, Value: 3.0 / 16},
		"4.00 4.12 +0.12":           {Unit: collectors.UnitScore, Previous: 4, Value: 33.0 / 8},
		"4.00 4.38 +0.38":           {Unit: collectors.UnitScore, Previous: 4, Value: 35.0 / 8},
	} {
		assert.Equal(t, want, FormatValue(row.Unit, row.Previous)+" "+FormatValue(row.Unit, row.Value)+" "+row.change())
	}
}
