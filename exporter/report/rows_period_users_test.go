package report

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// act is something that a user does, in a chat of its own.
type act struct {
	at           time.Time
	user, device string
	asks         bool
	delay        time.Duration // until the event is stored
}

func sourceOfActs(zone *time.Location, acts []act, until time.Time) *Events {
	return &Events{Config: configIn(zone), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for i, a := range acts {
			e := event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", ID: strconv.Itoa(i), Chat: strconv.Itoa(i), User: a.user,
				Device: a.device, Time: a.at.UnixNano(), HasTime: true}
			if a.asks {
				e.Kind, e.Via = event.HandoverRequested, event.ViaTicket
			}
			set.Apply(a.at.Add(a.delay).UnixNano(), &e, nil)
		}
		return until, nil
	}}
}

// countUsers counts the users of a span with sets, as deploy/docs/reference/kpis.md defines them.
func countUsers(acts []act, s timetext.TimeRange) map[string]int {
	sets, last := map[string]map[string]bool{}, map[string]time.Time{}
	for _, a := range acts {
		id := a.user + " " + a.device
		before, known := last[id]
		last[id] = a.at
		for key, applies := range map[string]bool{
			"Unique users (in period)":                        true,
			"Unique users by device (in period): " + a.device: true,
			"New users (in period)":                           !known,
			"Returning users (in period)":                     known && a.at.Truncate(time.Minute).Sub(before.Truncate(time.Minute)) >= 30*time.Minute,
			"asked":                                           a.asks,
		} {
			if sets[key] == nil {
				sets[key] = map[string]bool{}
			}
			if applies && !a.at.Before(s.From) && a.at.Before(s.To) {
				sets[key][id] = true
			}
		}
	}
	counts := map[string]int{}
	for key, set := range sets {
		counts[key] = len(set)
	}
	return counts
}

// Half of the acts are within an hour of midnight, where a user record's hours in UTC do not tell the date in every time zone.
func TestUsersOfAnyRunOfDaysAreExact(t *testing.T) {
	const days = 30
	zones := []string{"Asia/Kolkata", "America/St_Johns", "America/Santiago", "UTC", "Europe/Rome"}
	for _, name := range shortOr(zones[:2], zones) {
		t.Run(name, func(t *testing.T) {
			zone, random := loadZone(t, name), rand.New(rand.NewPCG(3, 4))
			start := time.Date(2026, 3, 7, 12, 0, 0, 0, zone)
			acts := []act{{at: start, user: "first", device: "mobile"}}
			for range 1500 {
				at := startOfDate(start, 0, 1+random.IntN(days)).Add(time.Duration(random.Int64N(int64(2*time.Hour))) - time.Hour)
				at = at.Add(time.Duration(random.IntN(2)*random.IntN(23)) * time.Hour)
				acts = append(acts, act{at, strconv.Itoa(random.IntN(1 + random.IntN(200))), []string{"mobile", "desktop"}[random.IntN(2)], random.IntN(3) == 0, 0})
			}
			slices.SortFunc(acts, func(a, b act) int { return a.at.Compare(b.at) })
			now := startOfDate(start, 0, days+2)
			events := sourceOfActs(zone, acts, now)
			stored := historyOf(t, events)
			for i := range shortOr(2, 6) {
				length := 1 + random.IntN(11)
				first := startOfDate(start, 0, 13+random.IntN(days-12-length))
				p := periodOf(t, first.Format(time.DateOnly), startOfDate(first, 0, length-1).Format(time.DateOnly), now)
				want, before := countUsers(acts, p.TimeRange), countUsers(acts, p.Previous(p.TimeRange))
				r := mustMake(t, []Source{events, stored}[i%2], Options{Period: p, ChartStep: Day})
				const unique = "Unique users (in period)"
				for key := range want {
					if key != "asked" {
						require.Equal(t, fmt.Sprintf("%d,%d", want[key], before[key]), valueOf(t, r, key), "%s %s", key, p)
					}
				}
				rate := WithDecimalPoint(formatPlain(float64(want["asked"]) / float64(want[unique])))
				require.Equal(t, rate, strings.Split(valueOf(t, r, "Human handover rate (in period)"), ",")[0], p)
				require.Equal(t, "Unique users", r.Rows[0].KPI)
				for day, s := range r.ChartSpans {
					require.EqualValues(t, countUsers(acts, s)[unique], r.Rows[0].ChartValues[day], s)
				}
			}
		})
	}
}

func TestUsersInSpecialCases(t *testing.T) {
	day := func(day, hour int) time.Time { return time.Date(2026, 11, day, hour, 0, 0, 0, time.UTC) }
	renamed := []act{{at: day(9, 10), user: "a"}, {at: day(10, 10), user: "a"}, {at: day(11, 10), user: "a", device: "mobile"}}
	late := []act{{at: day(10, 23), user: "a", delay: 3 * time.Hour}, {at: day(11, 9), user: "a"}}
	for name, c := range map[string]struct {
		acts           []act
		from, to, want string
	}{
		"a device that becomes known in the period":    {renamed, "2026-11-09", "2026-11-11", "1 mobile 1"},
		"a device that becomes known after the period": {renamed, "2026-11-09", "2026-11-10", "1 unknown 1"},
		"a device that becomes known on the first day": {renamed, "2026-11-11", "2026-11-11", "1 mobile 1"},
		"an event that is stored on the next day":      {late, "2026-11-10", "2026-11-10", "0"},
		"the day on which that event is stored":        {late, "2026-11-11", "2026-11-11", "1 unknown 1"},
		"that event and the next day":                  {late, "2026-11-10", "2026-11-11", "1 unknown 1"},
		"a period without users":                       {late, "2026-11-08", "2026-11-09", "0"},
	} {
		events := sourceOfActs(time.UTC, append([]act{{at: day(1, 0), user: "first"}}, c.acts...), day(20, 0))
		for kind, source := range map[string]Source{"replay": events, "history": historyOf(t, events)} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				var got []string
				for _, row := range mustMake(t, source, Options{Period: periodOf(t, c.from, c.to, day(20, 0))}).Rows {
					if row.KPI == "Unique users" || row.KPI == "Unique users by device" {
						got = append(got, strings.TrimSpace(row.Item+" "+formatPlain(row.Value)))
					}
				}
				require.Equal(t, c.want, strings.Join(got, " "))
			})
		}
	}
}

func TestUsersOfTodayAreComparedWithTheSamePartOfADay(t *testing.T) {
	at := func(day, hour int) time.Time { return time.Date(2026, 11, day, hour, 0, 0, 0, time.UTC) }
	acts := []act{{at: at(1, 0), user: "a"}, {at: at(2, 9), user: "a"}, {at: at(2, 15), user: "b"}, {at: at(9, 9), user: "a"}}
	events := sourceOfActs(time.UTC, acts, at(9, 12))
	for name, source := range map[string]Source{"replay": events, "history": historyOf(t, events)} {
		t.Run(name, func(t *testing.T) {
			r := mustMake(t, source, Options{Period: periodOf(t, "today", "", at(9, 12))})
			require.Equal(t, "1,1", valueOf(t, r, "Unique users (in period)"))
		})
	}
}

func TestShortPeriodsAreComparedWithTheSameWeekdaysIfPossible(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"2026-03-30", "2026-03-30", "Monday, 23 March 2026"},
		{"2026-03-30", "2026-04-01", "23 to 25 March 2026"},
		{"2026-03-25", "2026-03-26", "23 to 24 March 2026"}, // the data starts on 20 March
		{"2026-03-29", "2026-04-04", "22 to 28 March 2026"},
	} {
		events := simulated(16, shortOr(0.5, 2), nil)
		events.SinglePass = true
		for kind, source := range map[string]Source{"replay": events, "history": simulatedHistory(t)} {
			t.Run(c.from+" "+c.to+" "+kind, func(t *testing.T) {
				r := mustMake(t, source, Options{Period: periodOf(t, c.from, c.to, endOfSimulation)})
				require.Equal(t, "The previous period is "+c.want+".", r.comparisonNote())
			})
		}
	}
}

func TestRollingWindowOfADayIncludesItsFirstHour(t *testing.T) {
	acts := []act{{at: inDecember(1), user: "a"}, {at: inDecember(10.01), user: "b"}, {at: inDecember(12), user: "c"}}
	for name, acts := range map[string][]act{"later events": acts, "no later events": acts[:2]} {
		r := mustMake(t, sourceOfActs(time.UTC, acts, inDecember(13)), Options{Period: PeriodOf(inDecember(10), inDecember(10), time.UTC)})
		require.Equal(t, "1,0", valueOf(t, r, "Unique users (last 1d)"), name)
	}
}

func TestPageCSVHasThePagesNumbersUnderThePagesNames(t *testing.T) {
	acts := []act{{at: inDecember(1), user: "a"}, {at: inDecember(10.5), user: "b"}, {at: inDecember(18.5), user: "c"}}
	o := Options{Period: PeriodOf(inDecember(10), inDecember(19), time.UTC)}
	r, err := Make(t.Context(), sourceOfActs(time.UTC, acts, inDecember(21)), o.Charted())
	require.NoError(t, err)
	forScripts := strings.Split(render(t, r.CSV), "\r\n")
	ofPage := strings.Split(render(t, r.PageCSV), "\r\n")
	require.Equal(t, "Users,Unique users (last 7d),count,1,", forScripts[2])
	require.Equal(t, "\uFEFF"+forScripts[0], ofPage[0], "Excel needs a byte order mark")
	require.Equal(t, "Users,Unique users,count,2,", ofPage[2])
	require.NotRegexp(t, `in period|last 7d|Rows marked|First-time users`, strings.Join(ofPage, "\n"))
	require.Contains(t, forScripts, "Handover,Unanswered,ratio,,")
	require.Contains(t, ofPage, "Handover,Missed handover rate,ratio,,")

	withoutNames := func(write func(io.Writer) error) [][]string {
		rows, err := csv.NewReader(strings.NewReader(render(t, write))).ReadAll()
		require.NoError(t, err)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], 1, 2)
		}
		return rows[1:]
	}
	all := withoutNames(r.CSV)
	require.Subset(t, all, withoutNames(r.PageCSV)[1:])
	r.Rows = slices.DeleteFunc(r.Rows, func(row Row) bool { return r.isDuplicateKPI(&row) })
	shown := withoutNames(r.Sheet.CSV)
	require.Equal(t, shown, withoutNames(r.PageCSV)[1:1+len(shown)])
}
