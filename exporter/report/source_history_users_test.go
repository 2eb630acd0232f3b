package report

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

func inJune(day int) time.Time { return time.Date(2026, 6, day, 0, 0, 30, 0, time.UTC) }

func sendMessage(set *collectors.Set, at time.Time, bot, user string) {
	id := at.String() + bot + user
	set.Apply(at.UnixNano(), &event.Event{
		Kind: event.MessageUser, ID: id, Bot: bot, Channel: "web", Chat: id, User: user, Time: at.UnixNano(), HasTime: true,
	}, nil)
}

// sendDaily sends a message from the same ten users on each of the given days of June.
func sendDaily(set *collectors.Set, bot string, first, last int) {
	for day := first; day <= last; day++ {
		for user := range 10 {
			sendMessage(set, inJune(day), bot, strconv.Itoa(user))
		}
	}
}

func reportFromRecorder(t *testing.T, recorder *history.Recorder, cfg collectors.Config, from, to string) *Report {
	t.Helper()
	now := inJune(30).In(cfg.Session.Location)
	h := &HistorySource{Files: recorder.Unstored(now.UnixNano()), Settings: cfg.Session}
	return mustMake(t, h, Options{Period: periodOf(t, from, to, now)})
}

func TestReportSaysThatForgottenUsersAreCountedAgain(t *testing.T) {
	cfg := collectors.Defaults()
	for name, forget := range map[string]func(*history.Recorder, *collectors.Set) *collectors.Set{
		"new key": func(r *history.Recorder, set *collectors.Set) *collectors.Set {
			set.Rekey([16]byte{9})
			r.UsersForgotten()
			return set
		},
		"new state": func(r *history.Recorder, _ *collectors.Set) *collectors.Set { return r.Restart(cfg) },
	} {
		t.Run(name, func(t *testing.T) {
			set := collectors.New(cfg)
			recorder := history.NewRecorder(set, time.UTC)
			sendDaily(set, "shop", 1, 15)
			sendDaily(forget(recorder, set), "shop", 16, 29)
			const note = "are counted again"
			require.Contains(t, warningText(reportFromRecorder(t, recorder, cfg, "2026-06-10", "2026-06-20")), note)
			require.NotContains(t, warningText(reportFromRecorder(t, recorder, cfg, "2026-05-20", "2026-06-14")), note)
			require.NotContains(t, warningText(reportFromRecorder(t, recorder, cfg, "2026-06-17", "2026-06-20")), note)
		})
	}
}

func TestUsersOfABotThatANewStateLacksLeaveTheRollingWindow(t *testing.T) {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	sendDaily(set, "retired", 1, 15)
	sendDaily(recorder.Restart(cfg), "shop", 16, 29)
	csv := render(t, reportFromRecorder(t, recorder, cfg, "2026-06-21", "2026-06-27").CSV)
	require.Contains(t, csv, "Users,Unique users (last 7d),count,10,")
}

func TestFirstDayInANewTimeZoneHasOnlyItsOwnUsers(t *testing.T) {
	cfg := configIn(loadZone(t, "America/Los_Angeles"))
	set := collectors.New(collectors.Defaults())
	recorder := history.NewRecorder(set, time.UTC)
	change := inJune(10).Add(5 * time.Hour) // still 9 June in the new zone
	for at := inJune(1); at.Before(inJune(20)); at = at.Add(time.Hour) {
		if at.Equal(change) {
			set = recorder.Reconfigure(cfg)
		}
		sendMessage(set, at, "shop", at.String())
	}
	r := reportFromRecorder(t, recorder, cfg, "2026-06-10", "2026-06-10")
	require.Equal(t, "24,24", valueOf(t, r, "Unique users (in period)"))
}

func TestReportExplainsARollingWindowThatWasNotRecorded(t *testing.T) {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	sendDaily(set, "shop", 1, 10)
	other := collectors.Defaults()
	other.Session.Windows = []time.Duration{48 * time.Hour}
	sendDaily(recorder.Reconfigure(other), "shop", 11, 20)
	sendDaily(recorder.Reconfigure(cfg), "shop", 21, 29)
	const note = "users.windows did not include 7d"
	for name, c := range map[string]struct {
		from, to, users string
		missing         bool
	}{
		"before the changes":  {"2026-06-02", "2026-06-08", "10,", false},
		"period":              {"2026-06-09", "2026-06-15", ",10", true},
		"previous period":     {"2026-06-20", "2026-06-26", "10,", true},
		"start at other time": {"2026-06-09 12:00", "2026-06-16 12:00", ",10", true},
	} {
		t.Run(name, func(t *testing.T) {
			r := reportFromRecorder(t, recorder, cfg, c.from, c.to)
			require.Equal(t, c.users, valueOf(t, r, "Unique users (last 7d)"))
			require.Equal(t, c.missing, strings.Contains(warningText(r), note))
		})
	}
}
