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
	end := time.Date(2026, 3, 2+b.days, 0, 0, 0, 0, time.UTC)
	return &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, e := range l {
			e.Channel = b.channel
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
	events := &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		for _, e := range l {
			set.Apply(e.Time, &e, nil)
		}
		return logStart.AddDate(0, 0, 1), nil
	}}
	for bot, want := range map[string]string{"": "0.9", "billing": "1", "router": ""} {
		requireValues(t, mustMake(t, events, Options{Period: daysOfLog(0, 0), Bot: bot}), map[string]string{"Containment rate": want})
	}
}
