package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

func TestWarningsNameTheMissingData(t *testing.T) {
	const late = "15 December 2026, 00:00. The report covers only the part of the period after that time."
	const low = " is missing, so the totals for that time are too low."
	startsLate := decemberRanges(15, 30)
	filled := decemberRange(1, 2)
	for name, c := range map[string]struct {
		result Result
		want   string
	}{
		"stream":  {Result{Coverage: startsLate}, "The stream starts on " + late},
		"history": {Result{Coverage: startsLate, fromHistory: true}, "The exporter's history starts on " + late},
		"filled history": {Result{Coverage: startsLate, fromHistory: true, expired: &expiry{filled: &filled}},
			"The exporter's history starts on " + late},
		"Prometheus":                 {Result{Coverage: startsLate, Estimated: true}, "Prometheus has no data before " + late},
		"file":                       {Result{Coverage: startsLate, file: &fileInput{}}, ""},
		"2% of the period":           {Result{Coverage: decemberRanges(14.14, 30)}, ""},
		"missed scrapes":             {Result{Coverage: decemberRanges(1, 15, 16, 30), Estimated: true}, ""},
		"holes outside both periods": {Result{Coverage: decemberRanges(1, 5, 7, 21, 22, 30), fromHistory: true}, ""},
		"holes in both periods": {Result{Coverage: decemberRanges(1, 5, 8, 20, 22, 30), fromHistory: true}, "The data from " +
			"7 December 2026, 00:00 to 8 December 2026, 00:00 and from 20 December 2026, 00:00 to 21 December 2026, 00:00" + low},
		"users forgotten at the start": {Result{usersForgotten: inDecember(14)}, ""},
	} {
		assert.Equal(t, c.want, strings.Join(weekReport(&c.result).collectWarnings(), " "), name)
	}
}

func TestOnlyThreeRangesAreNamed(t *testing.T) {
	const one = "from 1 December 2026, 00:00 to 2 December 2026, 00:00"
	for n, rest := range map[int]string{3: " and " + one, 4: ", " + one + " and 1 more"} {
		assert.Equal(t, one+", "+one+rest, weekReport(nil).describeRanges(slices.Repeat(decemberRanges(1, 2), n)))
	}
}

func TestWarningRowsCountOnlyTheTimeInThePeriod(t *testing.T) {
	r := weekReport(&Result{Coverage: decemberRanges(15, 16, 16.5, 20.75, 22, 30), fromHistory: true})
	for _, s := range decemberRanges(1, 2, 8, 9, 20.5, 23, 25, 26) {
		r.result.stalls = append(r.result.stalls, streamRange(s))
	}
	r.By = []string{"bot", "day"}
	r.Compared = true
	b := builder{Report: r}
	b.buildQuery(Options{Period: r.Period, By: r.By}, nil)
	r.Warnings = []string{"a", "b;=1"}
	setExportedRows(r, b.warningRows())
	assert.Equal(t, "module,kpi,unit,bot,day,value,previous\r\n"+
		"Warnings,Time with missing data,seconds,,2026-12-14,151200.0,\r\n"+
		"Warnings,Time with a stalled clock,seconds,,2026-12-14,43200.0,\r\n"+
		"Warnings,Warning: a,count,,2026-12-14,1,\r\n"+
		"Warnings,Warning: b;'=1,count,,2026-12-14,1,\r\n"+
		"Warnings,Warnings about the input,count,,2026-12-14,2,\r\n", render(t, r.CSV))
	assert.Contains(t, r.stallNote(), "stored from 8 December 2026, 00:00 to 9 December 2026, 00:00 and "+
		"from 20 December 2026, 12:00 to 23 December 2026, 00:00 are counted")
}

func TestGapsOfUpToTwoPercentAreIgnored(t *testing.T) {
	for name, c := range map[string]struct {
		covered []float64
		want    timetext.TimeRange
	}{
		"small at both ends":  {covered: []float64{10.2, 19.8}},
		"small in the middle": {covered: []float64{1, 12, 12.1, 14, 14.1, 30}},
		"late start":          {[]float64{10.201, 30}, timetext.TimeRange{To: inDecember(10.201)}},
		"early end":           {[]float64{1, 19.799}, timetext.TimeRange{From: inDecember(19.799)}},
		"over the start":      {[]float64{1, 9, 11, 30}, decemberRange(9, 11)},
		"over the end":        {[]float64{1, 19, 21, 30}, decemberRange(19, 21)},
		"large together":      {[]float64{1, 12, 12.1, 14, 14.101, 30}, decemberRange(12, 12.1)},
	} {
		result := Result{Coverage: decemberRanges(c.covered...), fromHistory: true}
		gap, found := result.gap(decemberRange(10, 20))
		assert.Equal(t, c.want, gap, name)
		assert.Equal(t, c.want != timetext.TimeRange{}, found, name)
	}
}

func TestGapIsDescribedForEachSource(t *testing.T) {
	for want, result := range map[string]*Result{
		"there are no events": {}, "Prometheus has no data": {Estimated: true}, "the exporter has no data": {fromHistory: true},
	} {
		assert.Equal(t, want+" after 3 December 2026, 12:00", weekReport(result).describeGap(timetext.TimeRange{From: inDecember(3.5)}))
	}
}

func TestNestedResultsDescribeTheSameInput(t *testing.T) {
	result := &Result{Coverage: decemberRanges(1, 2), Pairs: []Pair{{"shop", "web"}}, file: &fileInput{}, expired: &expiry{},
		fromHistory: true, windows: recordedWindows{{}}}
	require.Equal(t, result, result.OfSameInput())
}

func TestPeriodBeyondTheUserRetentionIsNoted(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.Session.Windows = []time.Duration{24 * time.Hour}
	cfg.Session.Retention = 48 * time.Hour
	events := hourly("2026-12-07 00:00:01", "2026-12-10 01:00:00")
	events.Config = cfg
	for _, source := range []Source{events, historyOf(t, events)} {
		for days, want := range map[[2]float64]string{
			{8, 9}: "", {1, 8}: "", {7, 9}: "A user who returns after more than 2d is counted again.",
		} {
			r := mustMake(t, source, Options{Period: PeriodOf(inDecember(days[0]), inDecember(days[1]), time.UTC)})
			assert.Equal(t, want, r.userNote(), "%T %v", source, days)
		}
	}
}

func TestRollingWindowMustBeRecordedAtTheEndOfASpan(t *testing.T) {
	var w recordedWindows
	for day, names := range [][]string{nil, {"1d"}, {"1d"}, {"1d", "7d"}, {"2d"}} {
		w.add(streamRange(decemberRange(float64(day), float64(day+1))), names)
	}
	for end, want := range map[float64]bool{1: false, 1.5: true, 3: true, 3.5: false, 4: false, 5: true, 6: false} {
		assert.Equal(t, want, w.lacks("7d", decemberRange(0, end)), end)
	}
}

func TestTitleNamesThePeriodThatWasCounted(t *testing.T) {
	r := weekReport(&Result{})
	assert.Equal(t, "14 to 20 December 2026", r.title())
	r.Period.To = inDecember(18) // as if the data ended early
	assert.Equal(t, "14 to 17 December 2026", r.title())
}

func TestKPIThatIsUnknownInAllGroupsGetsOneRowWithoutAGroup(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "bank", "a")
	l.exchange(logStart, "shop", "b")
	kpis := l.report(t, readAs(ChatLog{AlwaysAnswered: true}, "bot")).rowsByKPI()
	require.Len(t, rowsOfKPI(kpis, "Chats"), 2)
	unknown := rowsOfKPI(kpis, "Containment rate")
	require.Len(t, unknown, 1)
	require.Empty(t, unknown[0].Group)
}

func TestTraceWarningsFollowTheFilterAndAreLimited(t *testing.T) {
	service := func(name string, warnings int) tracesummary.Report {
		r := tracesummary.Report{Summary: tracesummary.Summary{Service: name}}
		for range warnings {
			r.Warnings = append(r.Warnings, tracesummary.Warning{Problem: "problem", Remedy: "remedy"})
		}
		return r
	}
	warnings := func(bot string) []string {
		return questionsAndAnswers().report(t, func(_ *Events, o *Options) {
			o.Bot = bot
			o.Traces = []tracesummary.Report{service("uncounted", 11), service("shop", 1)}
		}).Warnings
	}
	require.Equal(t, []string{`Latest traces of "shop": problem; remedy.`}, warnings("shop"))
	require.Equal(t, []string{`Latest traces of "uncounted": problem; remedy.`,
		"Further warnings about traces (2) are in the reports on single bots."}, warnings("")[9:])
}
