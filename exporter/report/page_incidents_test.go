package report

import (
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// changeOnDays returns an incident from the first to the last of some days in the week from 14 December.
func changeOnDays(bot, kpi string, first, last int) change {
	week := newTimeline(weekReport(nil).Period, Day)
	steps := stepRange{first - 14, last - 13}
	c := changeOfWeek(bot, kpi)
	c.steps = steps
	c.when = week.describe(steps)
	c.before = observation{sum: 100, cases: 1000, days: 1}
	return c
}

// changeOfWeek returns a rise of a rate in the whole week, which is much larger on the given days.
func changeOfWeek(bot, kpi string, worstDays ...int) change {
	s := &kpiSeries{kpi: &collectors.FallbackRate, scale: scaleOf(&collectors.FallbackRate)}
	for day := 14; day <= 20; day++ {
		o := observation{sum: 150, cases: 1000, days: 1}
		if slices.Contains(worstDays, day) {
			o.sum = 250
		}
		s.spans = append(s.spans, o)
	}
	s.now = sumOf(s.spans)
	row := Row{KPI: kpi, Group: []string{bot}, Unit: collectors.UnitRatio, Value: s.now.value(), Previous: 0.1}
	return change{Row: row, steps: stepRange{0, 7}, series: s}
}

// incidentsOfWeek returns the incidents on the page of the week from 14 December.
func incidentsOfWeek(request htmlpage.Controls, releases []Release, changes ...change) []htmlpage.Incident {
	r := weekReport(&Result{})
	r.timeline = newTimeline(r.Period, Day)
	r.Releases = releases
	request.Now = inDecember(28)
	return newPageBuilder(r, newForm(request, r.Period.TimeRange)).changeList("", "", changeGroup{changes: changes}).Incidents
}

func TestOngoingIncidentAndItsChartsComeFirst(t *testing.T) {
	r := chartedWeek(&Result{})
	r.timeline = newTimeline(r.Period, Day)
	changes := []change{changeOnDays("bank", "A", 18, 18), changeOnDays("bank", "B", 20, 20), changeOnDays("bank", "C", 18, 18),
		changeOnDays("bank", "D", 19, 19)}
	for _, c := range changes {
		c.series.row = Row{KPI: c.KPI, ChartValues: []float64{1, 1, 1, 1, 2, 1, 2}}
	}
	for now, want := range map[float64]string{21: "BDAC", 21.04: "BDAC", 21.05: "ACBD"} {
		b := newPageBuilder(r, newForm(htmlpage.Controls{Now: inDecember(now)}, r.Period.TimeRange))
		var listed, charted string
		for _, incident := range b.changeList("", "", changeGroup{changes: changes}).Incidents {
			for _, entry := range incident.Entries {
				listed += entry.Name
			}
		}
		for _, c := range b.changeCharts(b.ongoingFirst(changes), nil) {
			charted += c.Title
		}
		assert.Equal(t, want, listed, now)
		assert.Equal(t, want, charted, now)
	}
}

func TestChangesOfOneIncidentShareAHeading(t *testing.T) {
	for name, c := range map[string]struct {
		changes []change
		want    []string
	}{
		"the heading has the whole span": {
			[]change{changeOnDays("shop", "A", 18, 20), changeOnDays("shop", "B", 17, 19)},
			[]string{"shop from 17 to 20 December: A, B"}},
		"a much shorter effect takes the dates of the heading": {
			[]change{changeOnDays("shop", "A", 17, 20), changeOnDays("shop", "B", 17, 17)},
			[]string{"shop from 17 to 20 December: A, B"}},
		"consecutive days stay separate": {
			[]change{changeOnDays("shop", "A", 15, 15), changeOnDays("shop", "B", 16, 16), changeOnDays("shop", "C", 15, 15)},
			[]string{"shop on Tuesday, 15 December: A, C", "shop on Wednesday, 16 December: B"}},
		"bots stay separate": {
			[]change{changeOnDays("shop", "A", 15, 15), changeOnDays("bank", "A", 15, 15)},
			[]string{"shop on Tuesday, 15 December: A", "bank on Tuesday, 15 December: A"}},
		"an outage during a long incident stays separate": {
			[]change{changeOnDays("shop", "A", 15, 20), changeOnDays("shop", "B", 18, 18)},
			[]string{"shop from 15 to 20 December: A", "shop on Friday, 18 December: B"}},
		"a change of the whole period does not swallow an incident": {
			[]change{changeOfWeek("shop", "A"), changeOnDays("shop", "B", 14, 17), changeOfWeek("shop", "C")},
			[]string{"shop in the whole period: A, C", "shop from 14 to 17 December: B"}},
		"a change of the whole period joins the incident in which it was worst": {
			[]change{changeOfWeek("shop", "A", 15, 16), changeOnDays("shop", "B", 19, 19), changeOnDays("shop", "C", 15, 16)},
			[]string{"shop from 15 to 16 December: A, C", "shop on Saturday, 19 December: B"}},
		"an incident fills almost all of the period": {
			[]change{changeOfWeek("shop", "A"), changeOnDays("shop", "B", 15, 20)},
			[]string{"shop in the whole period: A, B"}},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, incident := range incidentsOfWeek(htmlpage.Controls{}, nil, c.changes...) {
				var names []string
				for _, entry := range incident.Entries {
					if entry.HasOwnTime {
						entry.Name += " " + entry.When
					}
					names = append(names, entry.Name)
				}
				got = append(got, incident.Bot+" "+incident.When+": "+strings.Join(names, ", "))
			}
			assert.Equal(t, c.want, got)
		})
	}
}

func TestRowsOfAnIncidentCoverTheDatesOfItsHeading(t *testing.T) {
	var l chatLog
	for day := range 15 {
		for i := range 200 {
			llm := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m"}
			if i < 20 || i < 180 && day >= 9 && day <= 12 {
				llm.Error = "timeout"
			}
			tool := event.Event{Kind: event.ToolCalled, Tool: []string{"orders", "search"}[i%2]}
			if i < 20 || tool.Tool == "orders" && day >= 10 && day <= 12 {
				tool.Error = "timeout"
			}
			l.exchange(time.Date(2026, 3, 2+day, 0, i, 0, 0, time.UTC), "shop", strconv.Itoa(i), llm, tool)
		}
	}
	reportOn := func(from, to string) *Report {
		return l.report(t, func(_ *Events, o *Options) { *o = Options{Period: parsePeriod(t, from, to)}.Charted() })
	}
	week := reportOn("2026-03-09", "2026-03-15")
	week.Why = func(_ string, _ Pair, span timetext.TimeRange) string {
		return span.From.Format("Jan 2") + span.To.Format(" until Jan 2")
	}
	incidents := week.page(nil).Overview.Changes[0].Incidents
	require.Len(t, incidents, 1)
	require.Equal(t, "from 11 to 14 March", incidents[0].When)
	require.Len(t, incidents[0].Entries, 2)

	linked := reportOn("2026-03-11", "2026-03-14")
	for _, entry := range incidents[0].Entries {
		assert.Equal(t, FormatValue(collectors.UnitRatio, findRow(t, linked.Rows, entry.Name).Value), entry.Value, entry.Name)
		assert.Equal(t, "Mar 11 until Mar 15", entry.Command, entry.Name)
	}
	tool := incidents[0].Entries[1].Location
	assert.Equal(t, "tool orders: 77.5%", tool.Name+": "+tool.Value)
	assert.Contains(t, render(t, week.Table), "Tool error rate from 12 to 14 March", "the text report has no headings")
}

func TestLostTrafficIsComparedWithTheUsualTrafficOfTheHeading(t *testing.T) {
	week := newTimeline(weekReport(nil).Period, Day)
	s := &kpiSeries{kpi: &collectors.Chats, spans: slices.Repeat([]observation{{sum: 100, cases: 1, days: 1}}, len(week.spans))}
	s.spans[1].sum = 10
	lost := change{Row: Row{Unit: collectors.UnitCount, Value: 10, Previous: 100}, series: s, steps: stepRange{1, 2}}
	lost.location = &location{Row: Row{Value: 0, Previous: 80}, inEpisode: observation{sum: 80}}

	shown := week.during(&lost, stepRange{1, 3})
	assert.Equal(t, []float64{110, 200}, []float64{shown.Value, shown.Previous})
	assert.Equal(t, []float64{80, 160}, []float64{shown.location.Value, shown.location.Previous})
}

func TestRowKeepsItsOwnDateIfTheHeadingWouldHideTheChange(t *testing.T) {
	brief := changeOnDays("shop", "B", 17, 17)
	brief.Value = 0.4
	brief.Previous = 0.2 // The days of the heading have 15%.
	entry := incidentsOfWeek(htmlpage.Controls{}, nil, changeOnDays("shop", "A", 17, 20), brief)[0].Entries[1]
	assert.True(t, entry.HasOwnTime)
	assert.Equal(t, "40.0% on Thursday, 17 December", entry.Value+" "+entry.When)
}

func TestLesserChangeMovesTheStartOfAnIncidentOnlyIfItClearlyBeganEarlier(t *testing.T) {
	for usualFailures, want := range map[float64]string{100: "from 16 to 20 December", 140: "from 17 to 20 December"} {
		lesser := changeOnDays("shop", "B", 16, 20) // Each day has 150 failures.
		lesser.before = observation{sum: usualFailures, cases: 1000, days: 1}
		incidents := incidentsOfWeek(htmlpage.Controls{}, nil, changeOnDays("shop", "A", 17, 20), lesser)
		require.Len(t, incidents, 1)
		assert.Equal(t, want, incidents[0].When)
	}
}

func TestIncidentNamesTheReleasesAtItsStart(t *testing.T) {
	for name, c := range map[string]struct {
		releases []Release
		want     string
	}{
		"on the first day":   {[]Release{{"shop", inDecember(17.75)}}, "Release on 17 December, 18:00"},
		"on the day before":  {[]Release{{"shop", inDecember(16)}}, "Release on 16 December, 00:00"},
		"earlier":            {[]Release{{"shop", inDecember(15.99)}}, ""},
		"a later rollback":   {[]Release{{"shop", inDecember(18)}}, ""},
		"of another bot":     {[]Release{{"bank", inDecember(17)}}, ""},
		"several candidates": {[]Release{{"shop", inDecember(16.75)}, {"shop", inDecember(17.5)}}, "2 releases from 16 December, 18:00 to 17 December, 12:00"},
	} {
		assert.Equal(t, c.want, incidentsOfWeek(htmlpage.Controls{}, c.releases, changeOnDays("shop", "A", 17, 20))[0].Release, name)
	}
}

func TestChangeOfTheWholePeriodLinksToItsBotUnlessThatIsThisPage(t *testing.T) {
	week := changeOfWeek("shop", "A")
	assert.Equal(t, "report?bot=shop&from=7d", incidentsOfWeek(htmlpage.Controls{From: "7d"}, nil, week)[0].URL)
	assert.Empty(t, incidentsOfWeek(htmlpage.Controls{From: "7d", Bot: "shop"}, nil, week)[0].URL)
}

func TestIncidentOfHoursLinksToThoseHours(t *testing.T) {
	zone := loadZone(t, "Asia/Kolkata")
	r := &Report{Period: PeriodOf(inDecember(14), inDecember(14), zone), result: &Result{}}
	r.timeline = newTimeline(r.Period, hour)
	request := newPageBuilder(r, newForm(htmlpage.Controls{Now: pageNow}, r.Period.TimeRange)).requestOf("shop", stepRange{12, 17})
	address, err := url.Parse(request.URL(""))
	require.NoError(t, err)
	opened, err := ParsePeriod(address.Query().Get("from"), address.Query().Get("to"), pageNow, zone)
	require.NoError(t, err)
	assert.Equal(t, "14 December 2026, 12:00 to 17:00", rangeName(opened.TimeRange))
	assert.Equal(t, 5*time.Hour, opened.Length())
}
