package report

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// historyOf records the events of a source.
func historyOf(t testing.TB, from *Events) *HistorySource {
	t.Helper()
	set := collectors.New(from.Config)
	recorder := history.NewRecorder(set, from.Config.Session.Location)
	until, err := from.Run(t.Context(), set)
	require.NoError(t, err)
	return &HistorySource{Files: recorder.Unstored(until.UnixNano()), Settings: from.Config.Session}
}

// recorded returns a source that applies the same events as from, but that generates them only once.
func recorded(cfg collectors.Config, sim *simulate.Simulator, until time.Time) *Events {
	var times []int64
	var events []event.Event
	for at, e := range sim.Until(until) {
		times, events = append(times, at.UnixNano()), append(events, *e)
	}
	return &Events{Config: cfg, Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for i := range events {
			e := events[i]
			set.Apply(times[i], &e, nil)
		}
		return until, nil
	}}
}

func configIn(zone *time.Location) collectors.Config {
	cfg := collectors.Defaults()
	cfg.Session.Location = zone
	return cfg
}

func periodOf(t testing.TB, from, to string, now time.Time) Period {
	t.Helper()
	p, err := ParsePeriod(from, to, now, now.Location())
	require.NoError(t, err)
	return p
}

func mustMake(t testing.TB, source Source, o Options) *Report {
	t.Helper()
	r, err := Make(t.Context(), source, o)
	require.NoError(t, err)
	return r
}

// comparableCSV returns the CSV report. The history knows only the day on which a series began, so if the period ends
// within a day, the result does not tell a missing value from 0.
func comparableCSV(t *testing.T, r *Report) string {
	t.Helper()
	if !isWholeDays(r.Period.TimeRange) {
		isZero := func(v float64) bool { return zeroIfUnknown(v) == 0 }
		rows := slices.DeleteFunc(exportedRows(r), func(row Row) bool { return isZero(row.Value) && isZero(row.Previous) })
		setExportedRows(r, rows)
		for i := range rows {
			row := &rows[i]
			row.Value, row.Previous = zeroIfUnknown(row.Value), zeroIfUnknown(row.Previous)
		}
	}
	return render(t, r.CSV)
}

// The events include a change to daylight saving time, late events and ratings of closed chats.
func TestHistoryEqualsAReplay(t *testing.T) {
	days := testutil.SampleSize(16, 24)
	for _, name := range []string{"Europe/Rome", "Asia/Kathmandu", "America/Havana", "Australia/Lord_Howe"} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "Europe/Rome" {
				t.Skip("slow")
			}
			zone := loadZone(t, name)
			start := time.Date(2026, 3, 15, 0, 0, 0, 0, zone)
			if name == "America/Havana" {
				start = start.AddDate(0, 0, -20)
			}
			now := start.AddDate(0, 0, days).Add(13*time.Hour + 30*time.Minute)
			events := recorded(configIn(zone), simulate.New(simulate.Config{Seed: 5, Start: start, ChatsPerHour: 3, Location: zone}), now)
			stored := historyOf(t, events)
			random := rand.New(rand.NewPCG(1, 2))
			for i := range testutil.SampleSize(1, shortOr(4, 8)) {
				first := start.AddDate(0, 0, 1+random.IntN(days))
				from, to := first.Format(time.DateOnly), first.AddDate(0, 0, random.IntN(12)).Format(time.DateOnly)
				if i%4 == 3 {
					first = first.Add(time.Duration(random.IntN(40)) * history.Resolution)
					from, to = first.Format(time.RFC3339), first.Add(time.Duration(1+random.IntN(12))*history.Resolution).Format(time.RFC3339)
				}
				o := Options{Period: periodOf(t, from, to, now), Value: ChatValue{4, "USD"}, Detailed: true}
				o.By = [][]string{nil, {"bot"}, {"day", "channel"}}[i%3]
				o.Bot = []string{"", "shop"}[random.IntN(2)]
				require.True(t, o.Period.toleratesRounding(), "%s to %s", from, to)
				want, got := mustMake(t, events, o), mustMake(t, stored, o)
				requireSameText(t, comparableCSV(t, want), comparableCSV(t, got), from+" to "+to)
				require.Equal(t, want.result.Summary.BadlyRated, got.result.Summary.BadlyRated, "%s to %s", from, to)
			}
			o := Options{Period: periodOf(t, "now-6d/d", "today", now)}.Charted()
			want, got := mustMake(t, events, o), mustMake(t, stored, o)
			requireSameText(t, render(t, want.HTML), render(t, got.HTML), "the page")
		})
	}
}

func TestHistoryLeavesOutBadlyRatedChats(t *testing.T) {
	lateVote := append(containedChat(10, "a"), step{16, "a", event.Event{Kind: event.CSATSubmitted, Score: 1}})
	require.Contains(t, savingsText(t, historyOf(t, replayOf(lateVote))), "Net savings in EUR | 0.00 | 0.00")
}

var endOfSimulation = time.Date(2026, 4, 5, 0, 0, 0, 0, time.UTC)

var sharedHistory *HistorySource

// simulatedHistory returns the history of the 16 days before endOfSimulation. The caller may replace its files.
func simulatedHistory(t *testing.T) *HistorySource {
	t.Helper()
	if sharedHistory == nil {
		sharedHistory = historyOf(t, simulated(16, 2, nil))
	}
	return &HistorySource{Files: slices.Clone(sharedHistory.Files), Settings: sharedHistory.Settings}
}

func TestHistoryNamesMissingDays(t *testing.T) {
	for name, spoil := range testutil.SampleMap(1, map[string]func(h *HistorySource, day int){
		"deleted": func(h *HistorySource, day int) { h.Files = slices.Delete(h.Files, day, day+1) },
		"damaged": func(h *HistorySource, day int) {
			data, _ := h.Files[day].Read()
			data = bytes.Clone(data)
			data[len(data)/2]++
			h.Files[day] = history.InMemory(h.Files[day].Label, data)
		},
		"unreadable": func(h *HistorySource, day int) {
			h.Files[day].Read = func() ([]byte, error) { return nil, errors.New("I/O error") }
		},
	}) {
		t.Run(name, func(t *testing.T) {
			h, damaged := simulatedHistory(t), 0
			h.OnDamage = func(history.Label, error) { damaged++ }
			spoil(h, 11)
			r := mustMake(t, h, Options{Period: periodOf(t, "2026-03-29", "2026-04-04", endOfSimulation)}.Charted())
			const note = "The data from 31 March 2026, 00:00 to 1 April 2026, 00:00 is missing"
			require.Contains(t, render(t, r.HTML), note)
			require.Contains(t, strings.Join(strings.Fields(render(t, r.Table)), " "), note)
			require.Contains(t, render(t, r.CSV), "Warnings,Time with missing data,seconds,86400.0,\r\n")
			require.Contains(t, render(t, r.JSON), "Time with missing data")
			require.Contains(t, r.comparisonNote(), "no comparison")
			require.Equal(t, name != "deleted", damaged == 1)
			chats := r.Rows[slices.IndexFunc(r.Rows, func(row Row) bool { return row.KPI == "Chats" })]
			require.Equal(t, None, FormatValue(chats.Unit, chats.ChartValues[2]), "the chart must not show 0 chats")
		})
	}
}

func TestHistoryCountsOverlappingFilesOnce(t *testing.T) {
	o := Options{Period: periodOf(t, "2026-03-25", "2026-03-31", endOfSimulation)}
	h := simulatedHistory(t)
	want := valueOf(t, mustMake(t, h, o), "Messages")
	events := simulated(16, 2, nil)
	events.Config = configIn(loadZone(t, "Asia/Kolkata"))
	h.Files = append(h.Files[:8], historyOf(t, events).Files[6:]...)
	require.Equal(t, want, valueOf(t, mustMake(t, h, o), "Messages"))
}

// valueOf returns the value and the previous value of a row of the CSV report.
func valueOf(t *testing.T, r *Report, key string) string {
	t.Helper()
	for line := range strings.Lines(render(t, r.CSV)) {
		if cells := strings.Split(strings.TrimSpace(line), ","); cells[1] == key {
			return strings.Join(cells[3:], ",")
		}
	}
	require.Fail(t, "the report has no row "+key)
	return ""
}

func TestHistoryFromAnotherTimeZoneKeepsItsUsers(t *testing.T) {
	h := simulatedHistory(t)
	o := Options{Period: periodOf(t, "2026-03-29", "2026-04-03", endOfSimulation.In(loadZone(t, "Asia/Kolkata")))}
	r := mustMake(t, h, o)
	require.Equal(t, valueOf(t, mustMake(t, simulated(16, 2, nil), o), "Chats"), valueOf(t, r, "Chats"))
	inUTC := mustMake(t, h, Options{Period: periodOf(t, "2026-03-29", "2026-04-03", endOfSimulation)})
	for _, key := range []string{"Unique users (in period)", "New users (in period)"} {
		require.Equal(t, valueOf(t, inUTC, key), valueOf(t, r, key), key)
	}
	require.Contains(t, warningText(r), "another time zone")
}

func TestHistoryRoundsPeriodsThatDoNotStartOnAStep(t *testing.T) {
	now := endOfSimulation.Add(-4 * time.Minute)
	h := simulatedHistory(t)
	for _, c := range []struct {
		from, to, period, previous string
		suits                      bool
	}{
		{"today", "", "from 2026-04-04 00:00 to 2026-04-04 23:56", "from 2026-03-28 00:00 to 2026-03-29 00:00", true},
		{"2d", "", "from 2026-04-03 00:00 to 2026-04-04 23:56", "from 2026-04-01 00:00 to 2026-04-03 00:00", true},
		{"2m", "", "from 2026-04-04 23:45 to 2026-04-04 23:56", "from 2026-04-04 23:30 to 2026-04-04 23:45", false},
		{"2026-04-01T10:07:00Z", "2026-04-01T12:10:00Z", "from 2026-04-01 10:00 to 2026-04-01 12:15",
			"from 2026-04-01 07:45 to 2026-04-01 10:00", false},
	} {
		t.Run(c.from, func(t *testing.T) {
			p := periodOf(t, c.from, c.to, now)
			require.Equal(t, c.suits, p.toleratesRounding())
			r := mustMake(t, h, Options{Period: p})
			require.Equal(t, c.period, r.Period.String())
			require.Equal(t, c.previous, r.Period.Previous(r.Period.TimeRange).String())
			require.Equal(t, c.from != "today", strings.Contains(render(t, r.HTML), "rounded to the nearest quarter"))
		})
	}
}

func TestReportsNameAStalledClock(t *testing.T) {
	start := time.Date(2026, 11, 1, 10, 0, 0, 0, time.UTC)
	events := &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, hours := range []time.Duration{0, 24, 96, 96, 26, 27} { // two messages confirm the jump
			e := event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c", User: "u", ID: hours.String() + time.Unix(0, set.Clock()).String()}
			set.Apply(start.Add(hours*time.Hour).UnixNano(), &e, nil)
		}
		return start.Add(28 * time.Hour), nil
	}}
	for name, source := range map[string]Source{"stream": events, "history": historyOf(t, events)} {
		t.Run(name, func(t *testing.T) {
			r := mustMake(t, source, Options{Period: periodOf(t, "today", "", start.Add(28*time.Hour))})
			const note = "stored from 2 November 2026, 12:00 to 5 November 2026, 10:00 are counted at the end of that time"
			require.Contains(t, render(t, r.HTML), note)
			require.Contains(t, warningText(r), note)
			require.Equal(t, "7200.0,", valueOf(t, r, "Time with a stalled clock"))
		})
	}
}

func TestHistoryFromAnExpiredStreamOmitsOnlyWhatIsWrong(t *testing.T) {
	events := simulated(16, shortOr(0.5, 2), nil)
	set := collectors.New(events.Config)
	first := time.Date(2026, 3, 20, 0, 0, 0, 0, time.UTC)
	recorder := history.NewRecorder(set, time.UTC)
	recorder.StartsLate(first.UnixNano())
	_, err := events.Run(t.Context(), set)
	require.NoError(t, err)
	h := &HistorySource{Files: recorder.Unstored(endOfSimulation.UnixNano()), Settings: events.Config.Session}

	early := mustMake(t, h, Options{Period: periodOf(t, "2026-03-22", "2026-03-23", endOfSimulation)})
	require.Equal(t, ",", valueOf(t, early, "New users (in period)"))
	require.NotEqual(t, ",", valueOf(t, early, "Unique users (in period)"))
	require.Contains(t, warningText(early), "had expired from the stream")
	late := mustMake(t, h, Options{Period: periodOf(t, "2026-04-04", "2026-04-04", endOfSimulation)})
	require.Regexp(t, `^\d+,\d+$`, valueOf(t, late, "New users (in period)"))
	require.Empty(t, warningText(late))
}
