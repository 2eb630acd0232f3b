package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// mondayMorning is the day of a dayScenario, with the time at which the help desk is halfway through the weekend's queue.
const mondayMorning = 18 + (7+1.0/60)/24

// longConversations returns a help desk that closes at night and on weekends, and whose users often reply on the next day.
func longConversations(start time.Time, days int) []embedded.Message {
	d := desksim.HelpDesk{Channels: []string{"web", "whatsapp", "email"}, Start: start, Days: days, ChatsPerDay: 300, OpensAt: desksim.OpenBetween(5)}
	d.Share = 40
	d.DeskStory = func(c *desksim.Chat) {
		c.Accept()
		c.Send(20*time.Hour+c.UpTo(10*time.Hour), "question")
		c.Send(time.Minute, "wrote")
		c.End("solved")
	}
	messages, _ := d.Simulate(2)
	for i := range messages {
		messages[i].Subject = "bot.events.support"
	}
	return messages
}

// newDeskScenario returns an exporter without a process, and a stream that has three weeks of longConversations before mondayMorning.
func newDeskScenario(t *testing.T, weeksLater int) (*dayScenario, *installation) {
	p := newDayScenario(t, "UTC", weeksLater)
	p.messages = longConversations(p.day(-3), 32)
	return p, newInstallation(t, nil, desksim.Flags(t, desksim.Mapping, "")...)
}

// countUntil starts a program on the messages before a day, and scrapes it when it has counted them.
func (in *installation) countUntil(p *dayScenario, day float64, program string) {
	broker, n := p.broker(day)
	in.start(program, broker)
	in.waitForSequence(n)
	in.Until("the exporter serves KPIs", in.scrape)
}

// runRelease runs release 0.12.0 until mondayMorning.
func (in *installation) runRelease(p *dayScenario) {
	in.countUntil(p, mondayMorning, proctest.BuildRelease(in.t, release012))
	require.Positive(in.t, in.value("bot_handover_unanswered_total"), "the release must have missed the weekend's requests")
}

// upgrade runs the current program for a week, and leaves it running. It calls check after each start and each recount.
func (in *installation) upgrade(p *dayScenario, check func()) {
	recounts := 0
	for _, day := range []float64{mondayMorning, 18.4, 19, 19.6, 20.5, 21.2, 22.5, 25.5} {
		require.Zero(in.t, in.Stop(syscall.SIGTERM))
		in.countUntil(p, day, proctest.Program(in.t))
		check()
		isDue := day == mondayMorning || day == 22.5
		if isDue {
			in.waitForRecounts(1)
			check()
		}
		recounts += strings.Count(in.Err.String(), "recounted the stream")
		require.True(in.t, in.scrape())
	}
	require.Equal(in.t, 2, recounts)
}

func TestUpgradeInLongConversationsOpensNoIncident(t *testing.T) {
	t.Parallel()
	p, in := newDeskScenario(t, 6)
	incidents := regexp.MustCompile(`(?m)^bot_incident_\w+\{.*`) // These series remain after an incident has ended.
	check := func() {
		require.Positive(t, in.value(collectors.BaselineObservations.Name, `kpi="abandonment"`))
		require.Empty(t, incidents.FindAllString(in.kpis(), -1))
	}
	in.runRelease(p)
	for _, channel := range []string{"web", "whatsapp", "email"} {
		require.Positive(t, in.value("bot_handover_waiting", channel), channel)
	}
	check()
	in.upgrade(p, check)
}

func TestUpgradeInLongConversationsGivesTheReportOfAFreshExporter(t *testing.T) {
	t.Parallel()
	p, in := newDeskScenario(t, 0)
	in.runRelease(p)
	in.upgrade(p, func() {})
	fresh := newInstallation(t, nil, desksim.Flags(t, desksim.Mapping, "")...)
	fresh.countUntil(p, 25.5, proctest.Program(t))
	require.Positive(t, fresh.value("bot_handover_late_total"))
	require.Equal(t, fresh.dailyReports(p.day(-3), p.day(24)), in.dailyReports(p.day(-3), p.day(24)))
}

func TestReplicasAgreeOnLongConversationsThroughKills(t *testing.T) {
	t.Parallel()
	p, killed := newDeskScenario(t, 6)
	for _, day := range []float64{16.5, mondayMorning, 19.1} {
		killed.countUntil(p, day, proctest.Program(t))
		killed.Stop(syscall.SIGTERM)
		killed.countUntil(p, day+0.1, proctest.Program(t))
		killed.Kill()
	}
	steady := newInstallation(t, nil, desksim.Flags(t, desksim.Mapping, "")...)
	for _, in := range []*installation{killed, steady} {
		in.countUntil(p, 20, proctest.Program(t))
	}
	require.Positive(t, steady.value("bot_handover_late_total"))
	require.Equal(t, steady.kpis(), killed.kpis())
}

// completeEvents translates the messages of a helpDesk into events that all name their user, as partitions require.
func completeEvents(t *testing.T, messages []embedded.Message) (events []event.Event) {
	kinds := map[string]event.Kind{
		"question": event.MessageUser, "answer": event.MessageBot, "escalated": event.HandoverRequested, "joined": event.HandoverAccepted,
		"wrote": event.MessageOperator, "solved": event.ChatEnded, "closed": event.ChatEnded, "rated": event.CSATSubmitted,
	}
	channels := map[string]string{}
	for i, m := range messages {
		var fields struct{ Event, Chat, Channel string }
		require.NoError(t, json.Unmarshal(m.Data, &fields))
		if fields.Channel != "" {
			channels[fields.Chat] = fields.Channel
		}
		e := event.New(kinds[fields.Event], "/shop", strconv.Itoa(i), m.Stored)
		e.Bot, e.Channel, e.Chat, e.User, e.Score = "shop", channels[fields.Chat], fields.Chat, fields.Chat, 5
		events = append(events, e)
	}
	return events
}

func TestPartitionsAddUpOnLongConversations(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	const whole = -1
	messages := map[int][]embedded.Message{}
	for _, e := range completeEvents(t, longConversations(today.UTC().AddDate(0, 0, -21), 8)) {
		index := partition.Of(2, e.Bot, e.Channel, e.User)
		m := embedded.Message{Subject: "bot.events.shop." + e.Channel, Stored: time.Unix(0, e.Time), Data: e.AppendJSON(nil, "")}
		messages[whole] = append(messages[whole], m)
		m.Subject = fmt.Sprintf("bot.p.%d.shop.%s.%s", index, e.Channel, e.User)
		messages[index] = append(messages[index], m)
	}
	n := startTeamNATS(t)
	count := func(index int, stream, subjects string, flags ...string) map[string]float64 {
		n.restore(jetstream.StreamConfig{Name: stream, Subjects: []string{subjects}}, messages[index])
		in := newInstallation(t, nil, "--nats.url="+n.URL())
		in.start(proctest.Program(t), flags...)
		in.waitForSequence(uint64(len(messages[index])))
		in.Until("all chats have timed out", func() bool { return in.value("bot_chats_open") == 0 && in.scrape() })
		return in.scraped
	}
	want := count(whole, "BOT_EVENTS", "bot.events.>")
	sum := map[string]float64{}
	for index := range 2 {
		p := partition.Partition{Index: index, Count: 2, Prefix: partition.DefaultPrefix}
		label := fmt.Sprintf(`partition="%d"`, index)
		withoutLabel := strings.NewReplacer(","+label, "", label+",", "", "{"+label+"}", "")
		for series, value := range count(index, p.Stream("BOT_EVENTS"), p.Subjects(), "--partition="+p.String()) {
			sum[withoutLabel.Replace(series)] += value
		}
	}
	isLearned := func(series string, value float64) bool {
		return value == 0 || strings.HasPrefix(series, "bot_baseline_")
	}
	maps.DeleteFunc(want, isLearned)
	maps.DeleteFunc(sum, isLearned)
	require.Contains(t, want, `bot_handover_late_total{bot="shop",channel="web",wait="long"}`)
	require.InDeltaMapValues(t, want, sum, 1e-3)
}
