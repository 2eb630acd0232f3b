package report

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// The expected values in this file are worked out from the inputs, with the arithmetic next to each value. Do not replace them with
// the program's output, because their purpose is to catch mistakes that an updated golden file would hide.

// twoDays returns a source with four chats on 9 November 2026 and five chats on 10 November.
func twoDays() *Events {
	chats := []struct {
		day                          int
		bot                          string
		replyTime                    time.Duration
		fallback, followUp, handover bool
		rating                       event.Rating
		csat                         uint8
		cents                        uint64
	}{
		{day: 9, bot: "shop", replyTime: 2, fallback: true, handover: true, rating: event.Negative, csat: 2, cents: 25},
		{day: 9, bot: "shop", replyTime: 4, rating: event.Positive, csat: 4, cents: 25},
		{day: 9, bot: "shop", replyTime: 6, followUp: true, cents: 50},
		{day: 9, bot: "bank", replyTime: 4, cents: 100},

		{day: 10, bot: "shop", replyTime: 1, fallback: true, handover: true, rating: event.Positive, csat: 5, cents: 25},
		{day: 10, bot: "shop", replyTime: 2, handover: true, rating: event.Negative, csat: 4, cents: 25},
		{day: 10, bot: "bank", replyTime: 3, handover: true, rating: event.Negative, csat: 3, cents: 25},
		{day: 10, bot: "bank", replyTime: 4, rating: event.Negative, cents: 25},
		{day: 10, bot: "bank", replyTime: 5, cents: 50},
	}
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		n := 0
		for i, c := range chats {
			at := time.Date(2026, 11, c.day, i, 1, 0, 0, time.UTC)
			apply := func(e event.Event) {
				n++
				e.Source, e.ID, e.Time, e.HasTime = "/", fmt.Sprint(n), at.UnixNano(), true
				e.Bot, e.Channel, e.Chat, e.User = c.bot, "web", fmt.Sprint("chat", i), fmt.Sprint("user", i)
				set.Apply(e.Time, &e, nil)
			}
			reply := fmt.Sprint("reply", i)
			apply(event.Event{Kind: event.MessageUser})
			at = at.Add(c.replyTime * time.Second)
			apply(event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Currency: "EUR", Cost: c.cents * 1e7, HasCost: true})
			apply(event.Event{Kind: event.MessageBot, Message: reply, Reviewable: true, Fallback: c.fallback})
			at = at.Add(time.Second)
			if c.followUp {
				apply(event.Event{Kind: event.MessageUser})
			}
			if c.handover {
				apply(event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
			}
			if c.rating != event.Unrated {
				apply(event.Event{Kind: event.FeedbackGiven, Message: reply, Rating: c.rating})
			}
			if c.csat > 0 {
				apply(event.Event{Kind: event.CSATSubmitted, Score: c.csat})
			}
			apply(event.Event{Kind: event.ChatEnded})
		}
		return time.Date(2026, 11, 11, 0, 0, 0, 0, time.UTC), nil
	}}
}

// twoDaysFigures holds the expected KPIs of twoDays for 10 November, for 9 November and for both days together.
var twoDaysFigures = []struct {
	name                  string
	value, previous, both float64
	displayed             []string // value, previous and change
}{
	// Totals over both bots.
	{"Chats", 2 + 3, 3 + 1, 9, []string{"5", "4", "+25%"}},
	{"Messages", 5 + 5, 5 + 4, 19, []string{"10", "9", "+11%"}},
	{"LLM cost by currency: EUR", 0.5 + 1, 1 + 1, 3.5, []string{"1.50", "2.00", "-25%"}},
	// KPIs that subtract one count from another.
	{"Chats without requests", 5 - 3, 4 - 1, 9 - 4, []string{"2", "3", "-33%"}},
	{"No feedback", 5 - 4, 4 - 2, 9 - 6, []string{"1", "2", "-50%"}},
	// Ratios.
	{"Chat handover rate", 3.0 / 5, 1.0 / 4, 4.0 / 9, []string{"60.0%", "25.0%", "+35.0 pp"}},
	{"Fallback rate", 1.0 / 2, 1.0 / 3, 2.0 / 5, []string{"50.0%", "33.3%", "+16.7 pp"}}, // only shop reports fallbacks
	{"Positive feedback rate", 1.0 / 4, 1.0 / 2, 2.0 / 6, []string{"25.0%", "50.0%", "-25.0 pp"}},
	{"Satisfaction rate", 2.0 / 3, 1.0 / 2, 3.0 / 5, []string{"66.7%", "50.0%", "+16.7 pp"}},
	// Averages.
	{"Average bot response time", (1 + 2 + 3 + 4 + 5) / 5.0, (2 + 4 + 6 + 4) / 4.0, 31.0 / 9, []string{"3s", "4s", "-25%"}},
	{"User messages per chat", 5.0 / 5, 5.0 / 4, 10.0 / 9, []string{"1.00", "1.25", "-20%"}},
	{"CSAT score", (5 + 4 + 3) / 3.0, (2 + 4) / 2.0, 18.0 / 5, []string{"4.00", "3.00", "+1.00"}},
}

var (
	columnGap = regexp.MustCompile(`  +`)
	htmlRow   = regexp.MustCompile(`(?s)<tr.*?</tr>`)
	htmlCell  = regexp.MustCompile(`(?s)<t[dh][ >].*?</t[dh]>`)
	htmlTags  = regexp.MustCompile(`(?s)<svg.*?</svg>|<[^>]*>`)
)

// displayedRows returns the cells of every row of the text table and of the HTML page, keyed by format.
func displayedRows(t *testing.T, r *Report) map[string][][]string {
	t.Helper()
	plainSpaces := strings.NewReplacer("\u202f", " ")
	rows := map[string][][]string{}
	for line := range strings.Lines(plainSpaces.Replace(render(t, r.Table))) {
		rows["table"] = append(rows["table"], columnGap.Split(strings.TrimSpace(line), -1))
	}
	for body := range strings.SplitSeq(plainSpaces.Replace(render(t, r.HTML)), "</tbody>") {
		bot := "" // The page names the bot of a change in a heading, whereas the text table names it in each row.
		for _, row := range htmlRow.FindAllString(body, -1) {
			var cells []string
			for _, cell := range htmlCell.FindAllString(row, -1) {
				cells = append(cells, html.UnescapeString(htmlTags.ReplaceAllString(cell, "")))
			}
			if strings.HasPrefix(row, `<tr class="incident">`) {
				bot = strings.Fields(cells[0])[0] + ": "
				continue
			}
			cells[0] = bot + cells[0]
			rows["html"] = append(rows["html"], cells)
		}
	}
	return rows
}

// assertRow checks that at least one row starts with the given name. In every row that does, the
// remaining cells must equal want.
func assertRow(t *testing.T, rows [][]string, name string, want []string) {
	t.Helper()
	found := false
	for _, row := range rows {
		if len(row) > 1 && row[0] == name {
			found = true
			assert.Equal(t, want, row[1:], name)
		}
	}
	assert.True(t, found, "no row is named %q", name)
}

func findRow(t *testing.T, rows []Row, name string) Row {
	t.Helper()
	i := slices.IndexFunc(rows, func(row Row) bool { return row.Name() == name })
	require.NotEqual(t, -1, i, "no row is named %q", name)
	return rows[i]
}

func TestDerivedFiguresAreCorrectInEachFormat(t *testing.T) {
	r := makeReport(t, twoDays(), "2026-11-10", "2026-11-10", "UTC")
	displayed := displayedRows(t, r)
	csvRows, err := csv.NewReader(strings.NewReader(render(t, r.CSV))).ReadAll()
	require.NoError(t, err)
	require.Equal(t, []string{"module", "kpi", "unit", "value", "previous"}, csvRows[0])
	type jsonRow struct {
		KPI             string
		Value, Previous float64
	}
	var jsonRows []jsonRow
	require.NoError(t, json.Unmarshal([]byte(render(t, r.JSON)), &jsonRows))

	for _, want := range twoDaysFigures {
		t.Run(want.name, func(t *testing.T) {
			assertRow(t, displayed["table"], want.name, want.displayed)
			// The HTML page lists items under a heading, without the name of the KPI.
			assertRow(t, displayed["html"], strings.TrimPrefix(want.name, "LLM cost by currency: "), want.displayed)

			named := findRow(t, r.Rows, want.name)
			key := named.withItem(named.Key)
			i := slices.IndexFunc(csvRows, func(row []string) bool { return row[1] == key })
			require.NotEqual(t, -1, i, "missing from the CSV")
			cells := []string{formatPlain(want.value), formatPlain(want.previous)}
			if csvRows[i][2] != "count" {
				cells = []string{WithDecimalPoint(cells[0]), WithDecimalPoint(cells[1])}
			}
			assert.Equal(t, cells, csvRows[i][3:], "CSV")

			i = slices.IndexFunc(jsonRows, func(row jsonRow) bool { return row.KPI == key })
			require.NotEqual(t, -1, i, "missing from the JSON")
			assert.InDelta(t, want.value, jsonRows[i].Value, 1e-6, "JSON value")
			assert.InDelta(t, want.previous, jsonRows[i].Previous, 1e-6, "JSON previous")
		})
	}
}

func TestDerivedFiguresAreCorrectInCharts(t *testing.T) {
	p, err := ParsePeriod("2026-11-09", "2026-11-10", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	r, err := Make(t.Context(), twoDays(), Options{Period: p}.Charted())
	require.NoError(t, err)
	for _, want := range twoDaysFigures {
		t.Run(want.name, func(t *testing.T) {
			row := findRow(t, r.Rows, want.name)
			assert.InDelta(t, want.both, row.Value, 1e-9)
			if row.Item == "" { // list items have no time series
				require.Len(t, row.ChartValues, 2)
				assert.InDeltaSlice(t, []float64{want.previous, want.value}, row.ChartValues, 1e-9)
			}
		})
	}

	// The axis runs from 0 to 6 over 100 pixels, so the days with 4 and 5 chats reach 4/6 and 5/6 of that height.
	chats := findRow(t, r.Rows, "Chats")
	c := r.chart(&chats)
	assert.Equal(t, []htmlpage.Mark{{At: 114, Text: "0"}, {At: 80.7, Text: "2"}, {At: 47.3, Text: "4"}, {At: 14, Text: "6"}}, c.Values)
	assert.Equal(t, []htmlpage.Mark{{At: 33.5, Text: "9 Nov"}, {At: 76.5, Text: "10 Nov"}}, c.Dates)
	assert.Equal(t, []float64{66.7, 83.3}, []float64{c.Steps[0].Height, c.Steps[1].Height})
}

func TestCurrentFiguresAreCorrectPerBot(t *testing.T) {
	source := twoDays()
	set := collectors.New(source.Config)
	end, err := source.Run(t.Context(), set)
	require.NoError(t, err)
	sheet, err := Current(set.Families(), end, nil)
	require.NoError(t, err)
	for name, byBot := range map[string]map[string]float64{
		"Chats":                     {"shop": 3 + 2, "bank": 1 + 3},
		"LLM cost by currency: EUR": {"shop": 1 + 0.5, "bank": 1 + 1},
		"Chats without requests":    {"shop": 5 - 3, "bank": 4 - 1},
		"Fallback rate":             {"shop": 2.0 / 5, "bank": nan},
		"CSAT score":                {"shop": (2 + 4 + 5 + 4) / 4.0, "bank": 3},
	} {
		t.Run(name, func(t *testing.T) {
			for bot, want := range byBot {
				rows := slices.DeleteFunc(slices.Clone(sheet.Rows), func(row Row) bool { return row.Group[0] != bot })
				assert.InDelta(t, want, findRow(t, rows, name).Value, 1e-9, bot)
			}
		})
	}
}

func TestSummaryDoesNotDenyASignificantTotal(t *testing.T) {
	p, err := ParsePeriod("2026-11-10", "2026-11-10", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	source := fixedSource{
		"Containment rate":          {"shop": {0.6, 0.78}, "bank": {0.6, 0.78}},
		"cases of Containment rate": {"shop": {100, 100}, "bank": {100, 100}},
	}
	r, err := Make(t.Context(), source, Options{Period: p, By: []string{"bot"}})
	require.NoError(t, err)
	require.Equal(t, []string{"All bots: Containment rate 78.0% 60.0% +18.0\u202fpp"}, linesByTitle(r)["Significantly better"])

	r.By = nil
	r.Rows = []Row{{KPI: "Containment rate", Value: 0.78, Previous: 0.6}}
	require.Equal(t, "better", r.markOf(&r.Rows[0]).verdict)
	require.Empty(t, r.findings.noChangeNote)
}

func TestSummaryFiguresAreCorrectInEachColumn(t *testing.T) {
	source := fixedSource{ // each slice holds the previous period's value, then the current value
		"Chats":                        {"shop": {900, 1000}, "bank": {3000, 2000}},
		"Containment rate":             {"shop": {0.8, 0.6}, "bank": {0.5, 0.75}},
		"cases of Containment rate":    {"shop": {1000, 1000}, "bank": {1000, 1000}},
		"Fallback rate":                {"shop": {0.05, 0.15}, "bank": {0.3, 0.1}},
		"cases of Fallback rate":       {"shop": {1000, 1000}, "bank": {1000, 1000}},
		"CSAT score":                   {"shop": {4.5, 3.75}, "bank": {3, 4}},
		"cases of CSAT score":          {"shop": {500, 500}, "bank": {500, 500}},
		"Chats without repeat contact": {"shop": {400, 500}, "bank": {100, 300}},
		"LLM cost by currency":         {"shop|EUR": {100, 250}, "bank|EUR": {150, 950}, "shop|USD": {10, 20}, "bank|USD": {30, 10}},
		"Unpriced LLM calls":           {"shop": {1, 3}, "bank": {4, 4}},
	}
	want := map[string][][]string{
		"Significantly worse": {
			{"shop: Containment rate", "60.0%", "80.0%", "-20.0 pp"},
			{"shop: Fallback rate", "15.0%", "5.0%", "+10.0 pp"}, // a higher fallback rate is worse
			{"shop: CSAT score", "3.75", "4.50", "-0.75"},
		},
		"Significantly better": {
			{"bank: Containment rate", "75.0%", "50.0%", "+25.0 pp"},
			{"bank: Fallback rate", "10.0%", "30.0%", "-20.0 pp"},
			{"bank: CSAT score", "4.00", "3.00", "+1.00"},
		},
		"Bots": {
			{"bank", None, "2 000", "75.0%", "4.00", "950.00 EUR, 10.00 USD"},
			{"shop", None, "1 000", "60.0%", "3.75", "250.00 EUR, 20.00 USD"},
		},
		"Missing data": nil,
		"Money saved": {
			{"Net savings in EUR", "2000.00", "1750.00", "+14%"},                          // chats × 4 EUR - cost: 800 × 4 - 1200 now, 500 × 4 - 250 before
			{"LLM cost of a chat without repeat contact in EUR", "1.50", "0.50", "+200%"}, // 1200 / 800 now, 250 / 500 before
			{"LLM cost of a chat without repeat contact in USD", "0.04", "0.08", "-53%"},  // 30 / 800 now, 40 / 500 before
			{"LLM cost in USD (not subtracted)", "30.00", "40.00", "-25%"},                // shop + bank: 20 + 10 now, 10 + 30 before
			{"Unpriced LLM calls", "7", "5", "+40%"},                                      // shop + bank: 3 + 4 now, 1 + 4 before
		},
	}
	p, err := ParsePeriod("2026-11-10", "2026-11-10", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(t, err)
	r, err := Make(t.Context(), source, Options{Period: p, By: []string{"bot"}, Value: ChatValue{4, "EUR"}})
	require.NoError(t, err)
	r.Rows = nil // render only the summary
	displayed := displayedRows(t, r)

	// The page also has the changes of the chats, the containment rate and the costs.
	botChanges := map[string][]string{"bank": {"-33%", "+25.0 pp", "+533% in EUR"}, "shop": {"+11%", "20.0 pp worse", "+150% in EUR"}}
	blocks := summaryTables(r)
	require.Len(t, blocks, len(want))
	for _, b := range blocks {
		t.Run(b.Title, func(t *testing.T) {
			var names, wantNames []string
			for _, line := range cellTexts(b) {
				names = append(names, line[0])
			}
			for _, line := range want[b.Title] {
				wantNames = append(wantNames, line[0])
				assertRow(t, displayed["table"], line[0], line[1:])
				if changes := botChanges[line[0]]; changes != nil {
					line = slices.Concat(line[:3], changes[:1], line[3:4], changes[1:2], line[4:], changes[2:])
				}
				assertRow(t, displayed["html"], line[0], line[1:])
			}
			assert.ElementsMatch(t, wantNames, names)
		})
	}
}

// The money saved can be negative. The displayed change must still be positive whenever the value
// rose, for example from -100 to -50.
func TestChangeHasSignOfDifference(t *testing.T) {
	for _, c := range []struct {
		value, previous float64
		want            string
	}{
		{-50, -100, "+50%"},
		{-150, -100, "-50%"},
		{100, -100, "+200%"},
		{-100, 100, "-200%"},
	} {
		t.Run(fmt.Sprint(c.previous, " to ", c.value), func(t *testing.T) {
			row := Row{Unit: collectors.UnitMoney, Value: c.value, Previous: c.previous}
			assert.Equal(t, c.want, row.change())
		})
	}
}

func TestRatingThatWasChangedInThePeriodCannotPushARateOutOfRange(t *testing.T) {
	rate := func(message string, rating event.Rating) event.Event {
		return event.Event{Kind: event.FeedbackGiven, Message: message, Rating: rating}
	}
	var l chatLog
	l.exchange(inDecember(9.99), "shop", "a", rate("m1", event.Negative))
	l.exchange(inDecember(10.001), "shop", "a", rate("m1", event.Positive), rate("m2", event.Positive))
	for i := range l {
		l[i].Chat = "c"
	}
	r := l.report(t, func(_ *Events, o *Options) { o.Period = PeriodOf(inDecember(10), inDecember(10), time.UTC) })
	requireValues(t, r, map[string]string{"Positive feedback rate": "1"})
}
