package session

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func TestDateIsTheLocalCalendarDate(t *testing.T) {
	at := time.Date(1970, 2, 1, 23, 30, 0, 0, time.UTC)
	require.Equal(t, Date(31), DateOf(at))
	require.Equal(t, "1970-02-02", DateOf(at.In(time.FixedZone("", 3600))).String())
}

// visitsOf describes the visits of a cohort by their days of the month. For example, "2>3" is a visit on the 3rd after one on the 2nd.
func visitsOf(cohort Cohort) func(*Fact) []string {
	dayOf := func(d Date) string {
		if d == Never {
			return ""
		}
		return strings.TrimPrefix(strings.TrimPrefix(d.String(), "2026-03-"), "0")
	}
	return func(f *Fact) (list []string) {
		for _, v := range f.Visits {
			if v.Cohort != cohort {
				continue
			}
			text := dayOf(v.Previous) + ">" + dayOf(v.Date)
			if v.Users != 1 {
				text += fmt.Sprintf(" (%d)", v.Users)
			}
			if v.Device == "mobile" {
				text += " " + v.Browser
			}
			list = append(list, text)
		}
		return list
	}
}

func TestEachCohortHasOneVisitPerUserAndDay(t *testing.T) {
	const script = "ask handover 1h ask handover 13h59m ask 1m ask 48h ask handover"
	for cohort, want := range map[Cohort]string{
		CohortNew: ">2", CohortActive: ">2, 2>3, 3>5", CohortReturning: ">2, 2>5", CohortRequestedHandover: ">2, 2>5",
	} {
		checkScripts(t, Defaults(), visitsOf(cohort), map[string]scriptCase{cohort.String(): {script, want}})
	}
}

func TestVisitsMoveToADeviceThatBecomesKnown(t *testing.T) {
	checkScripts(t, Defaults(), visitsOf(CohortActive), map[string]scriptCase{
		"same day": {"ask 1m ask-on-phone", ">2, >2 (-1), >2 safari"},
		"next day": {"ask 24h ask-on-phone", ">2, >3 (-1), 2>3, >3 safari, 2>3 (-1) safari, 2>3 safari"},
	})
}

func TestVisitsInAnHourThatSpansMidnightGetTheRightDate(t *testing.T) {
	cfg := Defaults()
	cfg.Location = time.FixedZone("IST", 330*60) // midnight is 9h30m after the start
	for _, cohort := range []Cohort{CohortReturning, CohortRequestedHandover} {
		checkScripts(t, cfg, visitsOf(cohort), map[string]scriptCase{
			"before midnight":      {"ask 9h29m handover 2h handover", ">2, 2>3"},
			"after midnight":       {"ask 9h30m handover 2h handover 24h handover", ">3, 3>4"},
			"device becomes known": {"ask 9h30m handover 1m ask-on-phone 2h handover 24h handover", ">3, 3>4"},
		})
	}
	checkScripts(t, cfg, visitsOf(CohortReturning), map[string]scriptCase{
		"only the request is after midnight": {"ask 9h29m ask 1m handover 2h ask", ">2, 2>3"},
	})
	checkScripts(t, cfg, visitsOf(CohortRequestedHandover), map[string]scriptCase{
		"only the return is after midnight": {"9h handover 45m ask 2h handover", ">2, 2>3"},
	})
}

func TestEventThatArrivesAfterMidnightCountsItsUserOnTheDayOfItsChat(t *testing.T) {
	const afterMidnight = "15h5m "
	checkScripts(t, Defaults(), visitsOf(CohortActive), map[string]scriptCase{
		"new user":             {afterMidnight + "ask~10m 1m ask~8m 1m ask 24h ask", ">3, 3>4"},
		"known user":           {"ask " + afterMidnight + "ask~10m 1m ask", ">2, 2>3"},
		"device becomes known": {afterMidnight + "ask~10m 1m ask-on-phone~10m 1m ask-on-phone", ">3, >3 (-1), >3 safari"},
		"user logs in":         {afterMidnight + "ask-unnamed~10m 1m log-in~10m 1m ask", ">3, >3 (-1), >3"},
	})
	checkScripts(t, Defaults(), visitsOf(CohortNew), map[string]scriptCase{
		"new user logs in": {afterMidnight + "ask-unnamed~10m 1m log-in~10m", ">3, >3 (-1), >3"},
	})
	for _, cohort := range []Cohort{CohortReturning, CohortRequestedHandover} {
		checkScripts(t, Defaults(), visitsOf(cohort), map[string]scriptCase{
			cohort.String(): {"ask " + afterMidnight + "handover~10m 2h handover 24h handover", ">3, 3>4"},
		})
	}
}

func TestHoursPastMidnightOfVersion6BecomeDates(t *testing.T) {
	cfg := Defaults()
	cfg.Location = time.FixedZone("IST", 330*60)
	w := codec.NewWriter(nil)
	w.Uint(uint64(hourOf(minuteAt(9*60 + 45)))) // 00:15 on 3 March
	w.Uint(0)
	var got visitDates
	New(cfg, metric.NewPairs(1, 1)).getHoursPastMidnight(codec.NewReader(w.Bytes()), &got)
	third := DateOf(time.Date(2026, 3, 3, 0, 0, 0, 0, time.UTC))
	require.Equal(t, visitDates{first: Never, seen: third, returned: third, asked: Never}, got)
}

func TestVisitsFollowDaylightSavingTime(t *testing.T) {
	cfg := Defaults()
	var err error
	cfg.Location, err = time.LoadLocation("America/New_York")
	require.NoError(t, err)
	checkScripts(t, cfg, visitsOf(CohortActive), map[string]scriptCase{
		"04:30 UTC before and after 8 March": {"19h30m ask 168h ask", ">2, 2>10"},
	})
}
