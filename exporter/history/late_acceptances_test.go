package history

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// weekendBacklog counts two requests from Friday, which are missed a day later, and answered on Monday at 09:00 and 11:00.
func weekendBacklog(afterEach func(*counter)) *counter {
	c := newCounter(collectors.Defaults())
	apply := func(hours time.Duration, chat string, kind event.Kind) {
		e := event.Event{Kind: kind, Bot: "shop", Channel: "sms", Chat: chat, User: chat, ID: chat + kind.String()}
		if kind == event.HandoverRequested {
			e.Via = event.ViaTakeover
		}
		c.set.Apply(afterHours(hours), &e, nil)
		afterEach(c)
	}
	for _, kind := range []event.Kind{event.MessageUser, event.HandoverRequested} {
		apply(0, "a", kind)
		apply(0, "b", kind)
	}
	apply(72, "a", event.MessageOperator)
	apply(74, "b", event.MessageOperator)
	return c
}

var backlogAcceptances = []string{
	"shop sms: 1 missed by Sat 09:00, accepted by Mon 09:00",
	"shop sms: 1 missed by Sat 09:00, accepted by Mon 11:00",
}

func lateAcceptances(t *testing.T, files ...File) (list []string) {
	t.Helper()
	end := func(s Step) string { return time.Unix(0, (s + 1).Start()).UTC().Format("Mon 15:04") }
	for _, f := range files {
		day := decoded(t, f)
		require.Empty(t, day.BadRatings)
		for _, p := range day.LateAcceptances {
			group, missed := day.LateAcceptance(p)
			g := day.Groups[group]
			list = append(list, fmt.Sprintf("%s %s: %d missed by %s, accepted by %s", g.Bot, g.Channel, p.N, end(missed), end(p.Step)))
		}
	}
	slices.Sort(list)
	return list
}

func TestLateAcceptancesSurviveRestarts(t *testing.T) {
	steady := weekendBacklog(func(*counter) {}).Unstored(0)
	require.Equal(t, backlogAcceptances, lateAcceptances(t, steady...))
	restarted := weekendBacklog(func(c *counter) { c.restart(t) }).Unstored(0)
	require.Equal(t, contents(t, steady), contents(t, restarted))
}

func TestLateAcceptancesCountOnceInSplitAndMergedDays(t *testing.T) {
	whole := weekendBacklog(func(*counter) {}).Unstored(0)
	split := weekendBacklog(func(c *counter) { c.Split() }).Unstored(0)
	require.Equal(t, backlogAcceptances, lateAcceptances(t, split...))
	for _, prefer := range []Preference{PreferStored, PreferAdded} {
		require.Equal(t, backlogAcceptances, lateAcceptances(t, mergeEach(split[:len(split)-1], whole, prefer)...))
		require.Equal(t, backlogAcceptances, lateAcceptances(t, mergeEach(whole, split, prefer)...))
	}

	monday, _ := readParts(whole[len(whole)-1:])
	pieces := monday[0].without([]part{{Range: Range{afterHours(72), afterHours(73)}}})
	require.Len(t, pieces, 2)
	require.Equal(t, backlogAcceptances[:1], lateAcceptances(t, pieces[0].file()))
	require.Equal(t, backlogAcceptances[1:], lateAcceptances(t, pieces[1].file()))
}

func TestRecountedDayKeepsItsLateAcceptancesBesideTheStoredUsers(t *testing.T) {
	files := weekendBacklog(func(*counter) {}).Unstored(0)
	monday := decoded(t, files[len(files)-1])
	stored, _ := readParts(files[len(files)-1:])
	monday.takeUsers(stored, nil)
	require.Equal(t, backlogAcceptances, lateAcceptances(t, monday.file()))
}

// The file in testdata was written by the commit that introduced the format. It must never be regenerated.
func TestFormat2StaysReadable(t *testing.T) {
	const name = "2026-03-30+0000_1774828800000000000_1774868400000000000.day"
	data, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	label, _ := ParseName(name)
	require.Equal(t, backlogAcceptances, lateAcceptances(t, InMemory(label, data)))
}
