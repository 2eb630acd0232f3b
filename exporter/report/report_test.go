package report

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// simulated returns a source with several days of simulated traffic. If change is not nil, it can
// modify each event.
func simulated(days int, perHour float64, change func(*event.Event)) *Events {
	start := time.Date(2026, 3, 20, 0, 0, 0, 0, time.UTC)
	sim := simulate.New(simulate.Config{Seed: 3, Start: start, ChatsPerHour: perHour, Bots: []simulate.Bot{{Name: "shop"}, {Name: "bank", Role: simulate.Bank}}})
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (end time.Time, err error) {
		for at, e := sim.Next(); at.Before(start.AddDate(0, 0, days)); at, e = sim.Next() {
			if change != nil {
				change(e)
			}
			set.Apply(at.UnixNano(), e, nil)
		}
		return start.AddDate(0, 0, days), nil
	}}
}

// shortOr returns the first input with -short, and otherwise the second.
func shortOr[T any](short, full T) T {
	if testing.Short() {
		return short
	}
	return full
}

// requireSameText is like require.Equal, but prints only the lines that differ.
func requireSameText(t *testing.T, want, got, name string) {
	t.Helper()
	if want != got {
		t.Fatalf("unexpected result for %s:\n%s", name, golden.Diff(want, got))
	}
}

func makeReport(t *testing.T, from Source, first, last, zone string, by ...string) *Report {
	t.Helper()
	p, err := ParsePeriod(first, last, time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), loadZone(t, zone))
	require.NoError(t, err)
	r, err := Make(t.Context(), from, Options{Period: p, By: by})
	require.NoError(t, err)
	return r
}

func render(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, write(&b))
	return b.String()
}

func TestFormatsMatchGoldenFiles(t *testing.T) {
	inRome := func() *Events {
		events := simulated(6, 20, nil)
		events.Config = configIn(loadZone(t, "Europe/Rome"))
		return events
	}
	grouped := makeReport(t, inRome(), "2026-03-23", "2026-03-24", "Europe/Rome", "day")
	p := grouped.Period
	charted, err := Make(t.Context(), inRome(), Options{Period: p}.Charted())
	require.NoError(t, err)
	plain := makeReport(t, inRome(), "2026-03-23", "2026-03-24", "Europe/Rome")
	for name, write := range map[string]func(io.Writer) error{
		"days.csv": grouped.CSV, "report.json": plain.JSON, "report.txt": plain.Table, "report.html": charted.HTML,
	} {
		t.Run(name, func(t *testing.T) { golden.File(t, filepath.Join("testdata", name), render(t, write)) })
	}
}

// However the report is grouped, a table with more than four columns must scroll on its own, so that it cannot widen the page on a
// phone. Each word of a KPI name must be short enough to fit next to the numbers. The most important KPIs must come first. The
// browser test measures the page.
func TestHTMLFitsPhones(t *testing.T) {
	p := periodOf(t, "2026-03-23", "2026-03-24", pageNow.In(loadZone(t, "Europe/Rome")))
	r, err := Make(t.Context(), simulated(6, shortOr(4.0, 20), nil), Options{Period: p, By: []string{"bot", "channel", "day"}}.Charted())
	require.NoError(t, err)
	text := render(t, r.HTML)
	require.Less(t, len(htmlRow.FindAllString(text, -1)), len(r.Rows)*3/2)
	fitting := regexp.MustCompile(`(?s)(<div class="scroll"|<table class="heatmap").*?</table>`)
	for _, line := range htmlRow.FindAllString(fitting.ReplaceAllString(text, ""), -1) {
		require.LessOrEqual(t, len(htmlCell.FindAllString(line, -1)), 4, line)
	}
	for _, m := range sharedCatalog() {
		for _, k := range m.KPIs {
			for word := range strings.FieldsSeq(k.Name) {
				require.Less(t, len(word), 18, k.Name)
			}
		}
	}
	head, _, _ := strings.Cut(text, "Unique users by device")
	for _, name := range []string{"23 to 24 March 2026", "Containment rate", "CSAT score", "Chat handover rate", "LLM cost by currency"} {
		require.Contains(t, head, name)
	}
	require.NotContains(t, text, "--prometheus")
}

func TestFormatPlainRoundsAndOmitsMissingValues(t *testing.T) {
	for v, want := range map[float64]string{
		1200: "1200", 0.1234567: "0.123457", -1e-9: "0", -2.50: "-2.5", 1e21: "1000000000000000000000", math.Inf(1): "", math.NaN(): "",
	} {
		t.Run(want, func(t *testing.T) { require.Equal(t, want, formatPlain(v), "%v", v) })
	}
}

func TestFormatIntegerSeparatesThousands(t *testing.T) {
	for v, want := range map[float64]string{
		0: "0", 999: "999", 1000: "1 000", 123456: "123 456", -12: "-12", -123: "-123", -1234: "-1 234", -123456: "-123 456",
	} {
		t.Run(want, func(t *testing.T) { require.Equal(t, strings.ReplaceAll(want, " ", "\u202f"), formatInteger(v)) })
	}
}

func TestCSVAndJSONHaveSameRows(t *testing.T) {
	r := makeReport(t, simulated(3, shortOr(4.0, 20), nil), "2026-03-21", "2026-03-22", "UTC", "bot", "day")
	lines, err := csv.NewReader(strings.NewReader(render(t, r.CSV))).ReadAll()
	require.NoError(t, err)
	require.Equal(t, []string{"module", "kpi", "unit", "bot", "day", "value", "previous"}, lines[0])
	var rows []map[string]any
	require.NoError(t, json.Unmarshal([]byte(render(t, r.JSON)), &rows))
	require.Len(t, rows, len(lines)-1)
	for i, row := range rows {
		for k, name := range lines[0] {
			switch v := row[name].(type) {
			case nil:
				require.Empty(t, lines[i+1][k])
			case float64:
				want := formatPlain(v)
				if row["unit"] != "count" {
					want = WithDecimalPoint(want)
				}
				require.Equal(t, want, lines[i+1][k])
			default:
				require.Equal(t, v, lines[i+1][k])
			}
		}
	}
}

func TestGroupedCountsAddUpToPeriodTotal(t *testing.T) {
	zones := []string{"Europe/Rome", "UTC", "America/Sao_Paulo", "Australia/Lord_Howe"}
	groupings := [][]string{{"day", "bot", "channel"}, {"day"}, {"channel", "week"}, {"month", "bot"}}
	if testing.Short() {
		zones, groupings = zones[:1], groupings[:1]
	}
	for _, zone := range zones {
		whole := makeReport(t, simulated(15, shortOr(1.0, 10), nil), "2026-03-22", "2026-04-02", zone)
		for _, by := range groupings {
			parts := makeReport(t, simulated(15, shortOr(1.0, 10), nil), "2026-03-22", "2026-04-02", zone, by...)
			sums := map[string]float64{}
			for _, r := range exportedRows(parts) {
				if !math.IsNaN(r.Value) {
					sums[r.Module+r.Name()] += r.Value
				}
			}
			counts := 0
			for _, r := range whole.Rows {
				k := kpiOf(t, r)
				canDecrease := func(s collectors.Series) bool { return s.Minus || s.Read == collectors.ReadChange }
				if len(k.Denominator.Series) > 0 || k.AtEnd() || slices.ContainsFunc(k.Numerator.Series, canDecrease) || math.IsNaN(r.Value) {
					continue
				}
				counts++
				require.InDelta(t, r.Value, sums[r.Module+r.Name()], 1e-6, "%s by %s in %s", r.Name(), by, zone)
			}
			require.Greater(t, counts, 40)
		}
	}
}

func kpiOf(t *testing.T, r Row) collectors.KPI {
	t.Helper()
	for _, m := range sharedCatalog() {
		for _, k := range m.KPIs {
			if m.Title == r.Module && strings.HasPrefix(r.KPI, k.Name) {
				return k
			}
		}
	}
	require.Fail(t, "no such KPI", r.KPI)
	return collectors.KPI{}
}

// Anyone who publishes events controls the names in a report, so spreadsheets, browsers and
// terminals must not interpret them.
func TestUntrustedNamesAreEscaped(t *testing.T) {
	names := []string{`=HYPERLINK("http://evil","x")`, "+1+cmd|' /C calc'!A0", "-2+3", "@SUM(1)", "＝1", `a"b,c`, "<script>alert(1)</script>", "gnp.\u202eexe"}
	i := 0
	r := makeReport(t, simulated(2, shortOr(4.0, 20), func(e *event.Event) { e.Bot = names[i%len(names)]; i++ }), "2026-03-21", "2026-03-21", "UTC", "bot")
	text := render(t, r.CSV)
	lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	require.NoError(t, err)
	seen := map[string]bool{}
	for _, l := range lines[1:] {
		seen[l[3]] = true
		for _, cell := range l[:4] {
			require.NotContains(t, "=+-@＝", string([]rune(cell + " ")[0]), cell)
		}
	}
	for _, name := range names[:5] {
		require.True(t, seen["'"+name], name)
	}
	require.True(t, seen[names[5]])
	script, err := os.ReadFile("htmlpage/script.js")
	require.NoError(t, err)
	require.NotContains(t, strings.Replace(render(t, r.HTML), "<script>"+string(script)+"</script>", "", 1), "<script")
	require.NotContains(t, render(t, r.Table), "\u202e")
}

func TestUndefinedValuesAreMissingNotZero(t *testing.T) {
	r := makeReport(t, simulated(4, 2, func(e *event.Event) {
		if e.Kind == event.CSATSubmitted {
			e.Kind = event.CSATOffered
		}
	}), "2026-03-21", "2026-03-22", "UTC")
	value := func(name string) Row {
		i := slices.IndexFunc(r.Rows, func(r Row) bool { return r.KPI == name })
		require.GreaterOrEqual(t, i, 0, name)
		return r.Rows[i]
	}
	require.Zero(t, value("Total number of votes").Value)
	require.True(t, math.IsNaN(value("CSAT score").Value))
	require.Positive(t, value("Chats").Value)
	require.True(t, math.IsNaN(value("Chats").Previous), "the events start during the previous period")
	text := render(t, r.CSV)
	require.Contains(t, text, "User satisfaction,CSAT score,score,,\r\n")
	require.NotContains(t, text+render(t, r.JSON)+render(t, r.Table), "NaN")
}

func TestPeriodWithoutEventsSuggestsValidRange(t *testing.T) {
	for month, wantErr := range map[string]string{
		"2026-01": "no data from 2026-01-01 00:00 to 2026-02-01 00:00: the available data is from 2026-03-20 ",
		"2026-05": "no data from 2026-05-01 00:00 to 2026-06-01 00:00: the available data is from 2026-03-20 ",
	} {
		t.Run(month, func(t *testing.T) {
			p, err := ParsePeriod(month, month, time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
			require.NoError(t, err)
			_, err = Make(t.Context(), simulated(1, shortOr(2.0, 20), nil), Options{Period: p})
			require.ErrorContains(t, err, wantErr)
			try := regexp.MustCompile(`try --from=(\S+) --to=(\S+)$`).FindStringSubmatch(err.Error())
			require.NotNil(t, try, err)
			require.NotEmpty(t, makeReport(t, simulated(1, shortOr(2.0, 20), nil), try[1], try[2], "UTC").Rows)
		})
	}
}

// No cell may start with a formula, even in a spreadsheet that splits cells at semicolons.
func TestEscapeFormulaPreventsCSVInjection(t *testing.T) {
	for name, want := range map[string]string{
		"shop": "shop", "a-b; c": "a-b; c", "=1+1": "'=1+1", "-2+3": "'-2+3", "a;=1+1": "a;'=1+1", "a; \t@x;＝1": "a; \t'@x;'＝1", `\x`: `\x`,
		"+41791234567": "+41791234567", "+41;=1": "'+41;'=1", "+1+1": "'+1+1",
		`a;"=X(1)`: `a;"'=X(1)`, "a\t\" \"@x": "a\t\" \"'@x", `a;"b"`: `a;"b"`,
		"-1001234567890123": "-1001234567890123", "-1001234567890_7": "-1001234567890_7", "-1.5": "-1.5", "-1\n": "'-1\n", "-A1": "'-A1",
		" =1": "' =1", "\u3000＋1": "'\u3000＋1", "\u200b@x": "'\u200b@x", `"=1`: `'"=1`, "\tx": "'\tx", "﹦1": "'﹦1", " x": " x",
		"geo:51.5,-0.1": "geo:51.5,-0.1", "a|=1": "a|'=1", "a\n=1": "a\n'=1", "a\r-1": "a\r'-1", "a;\u00a0=1": "a;\u00a0'=1",
		"auth0|5": "auth0|5",
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, want, EscapeFormula(name)) })
	}
}

func loadZone(t testing.TB, zone string) *time.Location {
	t.Helper()
	l, err := time.LoadLocation(zone)
	require.NoError(t, err)
	return l
}

func TestParsePeriodAndPreviousPeriod(t *testing.T) {
	rome := loadZone(t, "Europe/Rome")
	now := time.Date(2026, 12, 16, 15, 4, 5, 6, rome) // a Wednesday
	const hours = "2006-01-02 15:04"
	for _, c := range []struct{ from, to, period, before string }{
		{"", "", "2026-12-07 00:00 to 2026-12-14 00:00", "2026-11-30 00:00 to 2026-12-07 00:00"},
		{"2026-12-01", "2026-12-01", "2026-12-01 00:00 to 2026-12-02 00:00", "2026-11-24 00:00 to 2026-11-25 00:00"},
		{"2026-11", "2026-11", "2026-11-01 00:00 to 2026-12-01 00:00", "2026-10-01 00:00 to 2026-11-01 00:00"},
		{"2026-01", "2026-03", "2026-01-01 00:00 to 2026-04-01 00:00", "2025-10-01 00:00 to 2026-01-01 00:00"},
		{"2026-12", "2026-12", "2026-12-01 00:00 to 2026-12-16 15:04", "2026-11-01 00:00 to 2026-11-16 15:04"},
		{"2026-12-14", "", "2026-12-14 00:00 to 2026-12-16 15:04", "2026-12-07 00:00 to 2026-12-09 15:04"},
		{"2026-12-16T11:00:00Z", "", "2026-12-16 12:00 to 2026-12-16 15:04", "2026-12-16 08:55 to 2026-12-16 12:00"},
		{"2026-12-01T09:00:00Z", "2026-12-01T11:30:00Z", "2026-12-01 10:00 to 2026-12-01 12:30", "2026-12-01 07:30 to 2026-12-01 10:00"},
	} {
		p, err := ParsePeriod(c.from, c.to, now, rome)
		require.NoError(t, err)
		require.Equal(t, c.period, p.From.Format(hours)+" to "+p.To.Format(hours))
		b := p.Previous(p.TimeRange)
		require.Equal(t, c.before, b.From.Format(hours)+" to "+b.To.Format(hours))
	}
	for text, wantErr := range map[[2]string]string{
		{"soon", ""}:                 "invalid --from: expected " + timeExamples + `, but got "soon"`,
		{"2026-12-01", "2026-13"}:    "invalid --to: expected " + timeExamples + `, but got "2026-13"`,
		{"", "2026-12-01"}:           "--to requires --from",
		{"2026-12-02", "2026-12-01"}: "--to=2026-12-01 must not be before --from=2026-12-02",
		{"2027-01-01", "2027-01-02"}: "--from=2027-01-01 is in the future",
		{"2026-12-17T00:00:00Z", ""}: "is in the future",
	} {
		t.Run(text[0]+" to "+text[1], func(t *testing.T) {
			_, err := ParsePeriod(text[0], text[1], now, rome)
			require.ErrorContains(t, err, wantErr)
		})
	}
}

// Splitting a period must give spans without gaps or overlaps. The same must hold for the
// corresponding spans of the previous period.
func TestSplitLeavesNoGaps(t *testing.T) {
	zones := []string{"UTC", "Europe/Rome", "America/Sao_Paulo", "Asia/Beirut", "Australia/Lord_Howe", "Pacific/Apia", "America/Havana", "Asia/Kathmandu"}
	rapid.Check(t, func(r *rapid.T) {
		zone := loadZone(t, rapid.SampledFrom(zones).Draw(r, "zone"))
		first := time.Date(2011, 1, rapid.IntRange(1, 6000).Draw(r, "first"), 12, 0, 0, 0, zone)
		last := first.AddDate(0, 0, rapid.IntRange(0, 100).Draw(r, "days"))
		p, err := ParsePeriod(first.Format(time.DateOnly), last.Format(time.DateOnly), last.AddDate(1, 0, 0), zone)
		if err != nil {
			r.Fatal(err)
		}
		by := rapid.SampledFrom([]Step{"", Day, Week, Month}).Draw(r, "step")
		at, before := p.From, p.Previous(p.TimeRange).From
		for i, s := range p.Split(by) {
			if !s.From.Equal(at) || !s.From.Before(s.To) {
				r.Fatalf("span %d is %v, after %v", i, s, at)
			}
			if by != "" && i > 0 && !startOf(s.From, by).Equal(s.From) {
				r.Fatalf("%v is not the start of a %s", s.From, by)
			}
			b := p.Previous(s)
			if !b.From.Equal(before) || b.To.Before(b.From) {
				r.Fatalf("span %d is compared with %v, after %v", i, b, before)
			}
			at, before = s.To, b.To
		}
		if !at.Equal(p.To) {
			r.Fatalf("the spans end at %v, not at %v", at, p.To)
		}
	})
}

func TestDayLengthFollowsDaylightSavingTime(t *testing.T) {
	for _, c := range []struct {
		zone, day string
		hours     float64
	}{
		{"Europe/Rome", "2026-03-29", 23}, {"Europe/Rome", "2026-10-25", 25}, {"Europe/Rome", "2026-10-26", 24},
		{"America/Sao_Paulo", "2018-11-04", 23}, // the clock change skips midnight
		{"Australia/Lord_Howe", "2026-04-05", 24.5},
	} {
		p, err := ParsePeriod(c.day, c.day, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), loadZone(t, c.zone))
		require.NoError(t, err)
		require.Equal(t, c.hours, p.Length().Hours(), c)
		require.Equal(t, c.day, p.From.Format(time.DateOnly))
	}
}
