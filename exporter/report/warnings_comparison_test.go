package report

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

var steadyChats = fixedSource{"Chats": {"": {5, 5}}}

func TestEveryFormatNamesThePreviousPeriod(t *testing.T) {
	r := chartedReport(t, steadyChats, "2026-11-16", "2026-11-27")
	const key = "Previous period: 2026-11-04T00:00:00Z/2026-11-16T00:00:00Z"
	assert.Contains(t, render(t, r.CSV), "\r\nPeriod,"+key+",seconds,1036800.0,\r\n")
	assert.Contains(t, render(t, r.JSON), `{"module":"Period","kpi":"`+key+`","unit":"seconds","value":1036800,"previous":null}`)
	assert.Contains(t, render(t, r.Table), "The previous period is 4 to 15 November 2026.")
	assert.Contains(t, render(t, r.HTML), "The previous period is 4 to 15 November 2026.")
}

func TestCSVStartsWithTheChosenPeriod(t *testing.T) {
	const period = "Report,Chosen period: 2026-03-03T00:00:00Z/2026-03-13T00:00:00Z (3 to 12 March 2026). "
	const explanation = "Rows marked 'last' cover a rolling window of 7d instead. Rows marked 'in period' cover the chosen period."
	r := chartedReport(t, editedWeeks(t, combined()), "2026-03-03", "2026-03-12")
	lines := strings.Split(render(t, r.CSV), "\r\n")
	assert.Equal(t, period+explanation+",seconds,,", lines[1])
	assert.Contains(t, lines[2], "(last 7d)")
}

func TestReportWithoutPreviousValuesDoesNotDescribeTheirPeriod(t *testing.T) {
	r := chartedReport(t, fixedSource{"Chats": {"": {nan, 5}}}, "2026-11-16", "2026-11-27")
	assert.NotContains(t, render(t, r.CSV), "Previous period")
	assert.Empty(t, r.unequalPeriodsNote())
}

func TestPartlyComparedReportNamesThePreviousPeriod(t *testing.T) {
	r := weekReport(&Result{Coverage: decemberRanges(10, 21)})
	r.Rows = []Row{{Previous: nan}, {Previous: 3}}
	assert.Equal(t, "The previous period is 7 to 13 December 2026. Some previous values are missing, because there are no events "+
		"before 10 December 2026, 00:00.", r.comparisonNote())
}

func TestPageSaysIfThePreviousPeriodHasOtherWorkingDays(t *testing.T) {
	for period, want := range map[[2]string]string{
		{"2026-11-16", "2026-11-27"}:             "8 working days (Monday to Friday) and this period has 10",
		{"2026-11", "2026-11"}:                   "22 working days (Monday to Friday) and this period has 21",
		{"2026-12-11 12:00", "2026-12-12 12:00"}: "1 working day (Monday to Friday) and this period has 0.5",
		{"2026-11-16", "2026-11-29"}:             "",
		{"today", "today"}:                       "",
		{"7d", ""}:                               "",
		{"6h", ""}:                               "",
	} {
		_, note, _ := strings.Cut(chartedReport(t, steadyChats, period[0], period[1]).page(nil).Subtitle, " It has ")
		assert.Equal(t, want, strings.TrimSuffix(note, ", which can affect the totals."), period)
	}
}

func TestPageSaysIfRoundingMakesThePeriodsUnequal(t *testing.T) {
	now := pageNow.Add(7 * time.Minute)
	for from, want := range map[string]string{
		"1h": "After rounding, it has 60 minutes and this period has 67, which affects the totals.",
		"7d": "",
	} {
		r := chartedReport(t, steadyChats, from, "")
		r.Period = periodOf(t, from, "", now).roundedTo(15*time.Minute, now)
		r.rounded = true
		assert.Equal(t, want, r.unequalPeriodsNote(), from)
	}
}
