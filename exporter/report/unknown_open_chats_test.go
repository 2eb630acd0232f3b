package report

import (
	"cmp"
	"context"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// slowBot describes a bot that starts on Monday, 2 March. It has 200 chats on weekdays and 50 at weekends. The help desk takes over and
// ends a fifth of them, the bot leaves a tenth unanswered, and all but the help desk's chats time out.
type slowBot struct {
	channel   string
	days      int
	outage    string // what all chats of outageDay end with: "silence" or "handover"
	outageDay int
}

func (b slowBot) events() *Events {
	var l chatLog
	random := rand.New(rand.NewPCG(1, 2))
	for day := range b.days {
		chats := []int{200, 200, 200, 200, 200, 50, 50}[day%7]
		for i := range chats {
			at := logStart.AddDate(0, 0, day).Add(time.Duration(i) * 10 * time.Hour / time.Duration(chats))
			ending := []string{"handover", "handover", "silence", "", "", "", "", "", "", ""}[random.IntN(10)]
			if day == b.outageDay {
				ending = cmp.Or(b.outage, ending)
			}
			more := map[string][]event.Event{
				"silence":  {{Kind: event.MessageUser}},
				"handover": {takeoverRequest, {Kind: event.MessageOperator}, {Kind: event.ChatEnded}},
			}
			l.exchange(at, "shop", strconv.Itoa(len(l)), more[ending]...)
		}
	}
	return l.on(b.channel, time.Date(2026, 3, 2+b.days, 0, 0, 0, 0, time.UTC))
}

// on returns a stream that has the log's events on a channel, and is complete up to the given time.
func (l *chatLog) on(channel string, end time.Time) *Events {
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, e := range *l {
			e.Channel = channel
			set.Apply(e.Time, &e, nil)
		}
		set.AdvanceTo(end.UnixNano())
		return end, nil
	}}
}

func TestOutcomesOfANewInstallationAreUnknownUntilItsChatsTimeOut(t *testing.T) {
	for channel, unknownDays := range map[string]int{"web": 0, "whatsapp": 1, "email": 3} {
		events := slowBot{channel: channel, days: 4}.events()
		for name, source := range map[string]Source{"stream": events, "history": historyOf(t, events)} {
			t.Run(channel+" from the "+name, func(t *testing.T) {
				byDay := mustMake(t, source, Options{Period: daysOfLog(0, 3), By: []string{"day"}})
				for _, kpi := range []string{collectors.Containment.Name, collectors.AbandonedChats.Name} {
					for day, row := range rowsOfKPI(byDay.rowsByKPI(), kpi) {
						assert.Equal(t, day < unknownDays, row.unknown(), "%s on day %d", kpi, day)
					}
				}
			})
		}
	}
}

func TestReportSaysWhyTheOutcomesOfANewInstallationAreUnknown(t *testing.T) {
	events := slowBot{channel: "email", days: 2}.events()
	r := mustMake(t, events, Options{Period: daysOfLog(0, 1), Value: ChatValue{4, "EUR"}}.Charted())
	requireValues(t, r, map[string]string{"Containment rate": "", "Abandonment rate": "", "Chats": "400"})
	assert.Contains(t, render(t, r.Table), "Containment rate: Unknown, because "+openChatsReason)
	assert.Contains(t, render(t, r.HTML), "Unknown, because "+openChatsReason)
	assert.Equal(t, "Unknown, because "+openChatsReason+".", r.moneySaved().Note)
}

func TestDeadBotOfANewInstallationShowsItsAbandonedChats(t *testing.T) {
	events := slowBot{channel: "email", days: 2, outage: "silence"}.events()
	requireValues(t, mustMake(t, events, Options{Period: daysOfLog(0, 1)}), map[string]string{"Containment rate": "0"})
}

// steadyBot describes a bot with even traffic. Of each ten chats, some are escalated, some are abandoned, and the others are contained.
type steadyBot struct {
	channel              string
	interval             time.Duration // between two chats
	escalated, abandoned int
	deskEndsChats        bool
}

// after returns the events of the time since logStart.
func (b steadyBot) after(elapsed time.Duration) *Events {
	var l chatLog
	for i := range int(elapsed / b.interval) {
		var more []event.Event
		switch {
		case i%10 < b.escalated && b.deskEndsChats:
			more = []event.Event{takeoverRequest, {Kind: event.MessageOperator}, {Kind: event.ChatEnded}}
		case i%10 < b.escalated:
			more = []event.Event{takeoverRequest, {Kind: event.MessageOperator}}
		case i%10 < b.escalated+b.abandoned:
			more = []event.Event{{Kind: event.MessageUser}}
		}
		l.exchange(logStart.Add(time.Duration(i)*b.interval), "shop", strconv.Itoa(i), more...)
	}
	return l.on(b.channel, logStart.Add(elapsed))
}

func TestContainmentOfANewBotIsUnknownOrAboutRight(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		steadyBot
		knownAfter time.Duration
	}{
		"web":                       {steadyBot{"web", time.Minute, 2, 1, true}, 4 * time.Hour},
		"web with many handovers":   {steadyBot{"web", time.Minute, 4, 1, true}, 5 * time.Hour},
		"web without ends":          {steadyBot{"web", 3 * time.Minute, 2, 1, false}, 14 * time.Hour},
		"messenger":                 {steadyBot{"whatsapp", 30 * time.Minute, 2, 1, true}, 7 * day},
		"messenger without a desk":  {steadyBot{"whatsapp", 10 * time.Minute, 0, 1, true}, 3 * day},
		"email":                     {steadyBot{"email", time.Hour, 2, 1, true}, 20 * day},
		"dead on the web":           {steadyBot{"web", time.Minute, 0, 10, true}, time.Hour},
		"dead on a messenger":       {steadyBot{"whatsapp", 10 * time.Minute, 0, 10, true}, 2 * day},
		"dead on email":             {steadyBot{"email", 10 * time.Minute, 0, 10, true}, 2 * day},
		"only handovers on the web": {steadyBot{"web", time.Minute, 10, 0, false}, 5 * time.Hour},
		"only handovers on email":   {steadyBot{"email", time.Hour, 10, 0, false}, 4 * day},
	} {
		t.Run(name, func(t *testing.T) {
			for _, elapsed := range []time.Duration{c.knownAfter / 4, c.knownAfter / 2, c.knownAfter} {
				events := c.after(elapsed)
				r := mustMake(t, events, Options{Period: PeriodOf(logStart, logStart.Add(elapsed), time.UTC), RowsOnly: true})
				set := collectors.New(events.Config)
				now, err := events.Run(t.Context(), set)
				require.NoError(t, err)
				current, err := CurrentByBot(set.Families(), now, nil, collectors.Containment)
				require.NoError(t, err)
				for _, shown := range []*Report{r, {Sheet: *current}} {
					rows := rowsOfKPI(shown.rowsByKPI(), collectors.Containment.Name)
					if elapsed == c.knownAfter || isKnown(rows[0].Value) {
						assert.InDelta(t, 1-float64(c.escalated+c.abandoned)/10, rows[0].Value, 0.05, "after %s", elapsed)
					}
				}
			}
		})
	}
}

// The open chats grow every morning, and on messengers every Monday.
func TestEstablishedBotHasOutcomesInShortPeriods(t *testing.T) {
	for _, channel := range []string{"web", "whatsapp", "email"} {
		h := historyOf(t, slowBot{channel: channel, days: 15}.events())
		for _, p := range [][2]string{
			{"2026-03-16", "2026-03-16"}, {"2026-03-16T00:00:00Z", "2026-03-16T11:00:00Z"}, {"2026-03-15T15:00:00Z", "2026-03-16T15:00:00Z"},
		} {
			r := mustMake(t, h, Options{Period: parsePeriod(t, p[0], p[1]), RowsOnly: true})
			assert.False(t, rowsOfKPI(r.rowsByKPI(), collectors.Containment.Name)[0].unknown(), "%s %v", channel, p)
		}
	}
}

func TestCurrentOutcomesAreUnknownOnlyForTheChannelWhoseChatsAreOpen(t *testing.T) {
	set := collectors.New(collectors.Defaults())
	for _, channel := range []string{"email", "web"} {
		var l chatLog
		l.exchange(logStart, "shop", "ada", takeoverRequest, event.Event{Kind: event.ChatEnded})
		l.exchange(logStart, "shop", "bob")
		for _, e := range l {
			e.Channel, e.Source = channel, channel
			set.Apply(e.Time, &e, nil)
		}
	}
	now := logStart.Add(time.Hour)
	set.AdvanceTo(now.UnixNano())
	sheet, err := Current(set.Families(), now, nil)
	require.NoError(t, err)
	requireValues(t, &Report{Sheet: *sheet}, map[string]string{"Containment rate|shop|email": "", "Containment rate|shop|web": "0.5"})
}

func TestSeveralRoutersTogetherHaveAContainmentRate(t *testing.T) {
	var l chatLog
	for i := range 50 {
		at, user := logStart.Add(time.Duration(i)*time.Minute), strconv.Itoa(i)
		l.exchange(at, "menu", user, event.Event{Kind: event.ChatEnded, Transferred: true})
		l.exchange(at, "router", user, event.Event{Kind: event.ChatEnded, Transferred: i%5 != 0})
	}
	requireValues(t, mustMake(t, eventsOfOneDay(l), Options{Period: daysOfLog(0, 0)}), map[string]string{"Containment rate": "1"})
}

// eventsOfOneDay returns a source that applies the events as they are, and ends after the log's first day.
func eventsOfOneDay(l chatLog) *Events {
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, e := range l {
			set.Apply(e.Time, &e, nil)
		}
		return logStart.AddDate(0, 0, 1), nil
	}}
}

func TestRouterHasNoContainmentRateButItsFailuresCountInTheTotal(t *testing.T) {
	var l chatLog
	for i := range 50 {
		at, user := logStart.Add(time.Duration(i)*time.Minute), strconv.Itoa(i)
		if i%10 == 0 {
			l.exchange(at, "router", user, event.Event{Kind: event.MessageUser}, event.Event{Kind: event.ChatEnded})
			continue
		}
		l.exchange(at, "router", user, event.Event{Kind: event.ChatEnded, Transferred: true})
		l.exchange(at, "billing", user, event.Event{Kind: event.ChatEnded})
	}
	events := eventsOfOneDay(l)
	for bot, want := range map[string]string{"": "0.9", "billing": "1", "router": ""} {
		requireValues(t, mustMake(t, events, Options{Period: daysOfLog(0, 0), Bot: bot}), map[string]string{"Containment rate": want})
	}
}
