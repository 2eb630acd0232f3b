package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// onChannel is like exchange for the bot "shop" on a channel. It returns the new events.
func (l *chatLog) onChannel(at time.Time, channel, user string, more ...event.Event) []event.Event {
	start := len(*l)
	l.exchange(at, "shop", user, append(slices.Clone(more), event.Event{Kind: event.ChatEnded})...)
	added := (*l)[start:]
	for i := range added {
		added[i].Channel = channel
	}
	return added
}

// inEverySource calls check with the reports on the log's first day, in total and by channel.
func (l *chatLog) inEverySource(t *testing.T, check func(t *testing.T, total, byChannel *Report)) {
	*l = append(*l, event.Event{Time: logStart.Add(8 * time.Hour).UnixNano()}, event.Event{Time: logStart.AddDate(0, 0, 1).UnixNano()})
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })
	file := stream
	file.FromFile = true
	for name, source := range map[string]Source{"stream": &stream, "file": &file, "history": historyOf(t, &stream)} {
		t.Run(name, func(t *testing.T) {
			day := Options{Period: daysOfLog(0, 0)}
			total := mustMake(t, source, day.Charted())
			day.By = []string{"channel"}
			check(t, total, mustMake(t, source, day))
		})
	}
}

var (
	surveyOffer    = event.Event{Kind: event.CSATOffered}
	surveyVote     = event.Event{Kind: event.CSATSubmitted, Score: 5, Scale: 5}
	deskAcceptance = event.Event{Kind: event.HandoverAccepted}
)

func TestKPIsLeaveOutTheChannelsThatNeverSendTheirEvents(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", surveyOffer, surveyVote)
	l.onChannel(logStart, "web", "b", surveyOffer)
	l.onChannel(logStart, "web", "c", event.Event{Kind: event.MessageBot, Fallback: true})
	l.onChannel(logStart, "app", "d", surveyVote)
	l.onChannel(logStart, "app", "e", surveyVote)
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, total, map[string]string{"Survey response rate": "0.5", "Total number of votes": "3", "Fallback rate": "0.25"})
		requireValues(t, byChannel, map[string]string{"Survey response rate|app": "", "Fallback rate|app": ""})
		require.Contains(t, render(t, total.HTML), `<td colspan="2">Excludes shop on app, for which the input has no CSAT survey offers`)
	})
}

func TestChannelThatDeniesFallbacksStaysInTheFallbackRate(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", event.Event{Kind: event.MessageBot, NotFallback: true})
	l.onChannel(logStart, "app", "b", event.Event{Kind: event.MessageBot, Fallback: true})
	l.onChannel(logStart, "sms", "c")
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, total, map[string]string{"Fallback rate": "0.25"})
		requireValues(t, byChannel, map[string]string{"Fallback rate|web": "0", "Fallback rate|app": "0.5", "Fallback rate|sms": ""})
	})
}

func TestSurveyResponseRateCountsOnlyChatsWithAnOffer(t *testing.T) {
	var l chatLog
	for _, channel := range []string{"web", "app"} {
		l.onChannel(logStart, channel, "early", surveyVote)
	}
	l.onChannel(logStart, "web", "a", surveyOffer, surveyVote)
	l.onChannel(logStart, "web", "b", surveyOffer)
	for _, user := range "cdefghij" {
		l.onChannel(logStart, "app", string(user), surveyOffer, surveyVote)
	}
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, byChannel, map[string]string{"Survey response rate|web": "0.5", "Survey response rate|app": "1"})
		requireValues(t, total, map[string]string{"Survey response rate": "0.9"})
	})
}

func TestEventsOfOneBatchHaveNoDurations(t *testing.T) {
	var l chatLog
	for i, gap := range []time.Duration{20 * time.Microsecond, 2 * time.Millisecond} {
		for n, channel := range []string{"timed", "untimed"} {
			start := logStart.Add(time.Duration(2*i+n) * time.Minute)
			added := l.onChannel(start, channel+"-"+gap.String(), "a", takeoverRequest, deskAcceptance)
			for step := range added {
				added[step].Time = start.Add(time.Duration(step) * gap).UnixNano()
				added[step].HasTime = channel == "timed"
			}
		}
	}
	l.inEverySource(t, func(t *testing.T, _, byChannel *Report) {
		for _, channel := range []string{"timed", "untimed"} {
			requireValues(t, byChannel, map[string]string{
				"Average bot response time|" + channel + "-20µs": "", "Service level|" + channel + "-20µs": "",
				"Average bot response time|" + channel + "-2ms": "0.002", "Service level|" + channel + "-2ms": "1",
			})
		}
	})
}

func TestDeskAndSurveyToolOfOneChannelSayNothingAboutAnother(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", takeoverRequest, deskAcceptance, surveyOffer, surveyVote)
	l.onChannel(logStart, "web", "b", takeoverRequest, surveyOffer)
	l.onChannel(logStart, "app", "c", takeoverRequest, surveyOffer)
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, total, map[string]string{"Missed handover rate": "0.5", "Service level": "0.5", "Survey response rate": "0.5"})
		requireValues(t, byChannel, map[string]string{"Missed handover rate|app": "", "Service level|app": "", "Survey response rate|app": ""})
	})
}

func TestSurveyThatIsAnsweredOnAnotherChannelHasNoResponseRate(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", surveyOffer)
	l.onChannel(logStart, "email", "a", surveyVote)
	l.inEverySource(t, func(t *testing.T, total, _ *Report) {
		requireValues(t, total, map[string]string{"Survey response rate": "", "Total number of votes": "1"})
	})
}

func TestDurationsWithoutTimesAreLeftOut(t *testing.T) {
	var l chatLog
	for _, events := range [][]event.Event{{takeoverRequest, deskAcceptance}, {takeoverRequest, deskAcceptance}, {takeoverRequest}} {
		added := l.onChannel(logStart, "app", "a", events...)
		for i := range added {
			added[i].HasTime = false
		}
	}
	added := l.onChannel(logStart, "web", "b", takeoverRequest, deskAcceptance)
	for i, after := range []time.Duration{0, 2 * time.Second, time.Minute, 11 * time.Minute, 12 * time.Minute} {
		added[i].Time += int64(after)
	}
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		requireValues(t, total, map[string]string{
			"Average bot response time": "2", "Average handover wait time": "600", "Service level": "0", "Missed handover rate": "0.25",
		})
		requireValues(t, byChannel, map[string]string{"Service level|app": "", "Missed handover rate|app": "0.333333"})
	})
}

func TestReturningRateNeedsUserIDs(t *testing.T) {
	var l chatLog
	// visit adds a chat. The word CHAT in the user ID stands for the chat's ID.
	visit := func(after time.Duration, channel, chat, user string) {
		added := l.onChannel(logStart.Add(after), channel, strings.ReplaceAll(user, "CHAT", chat))
		for i := range added {
			added[i].Chat = chat
		}
	}
	visit(0, "named", "c1", "ada")
	visit(0, "chat-ids", "c1", "CHAT")
	visit(0, "lasting-ids", "c1", "CHAT")
	visit(0, "resumed", "c1", "guest")
	visit(0, "sms", "c1", "guest")
	visit(0, "whatsapp", "c1", "CHAT")
	visit(0, "placeholders", "c1", "guest")
	visit(2*time.Hour, "placeholders", "c2", "guest")
	visit(2*time.Hour, "lasting-ids", "c1", "CHAT")
	visit(2*time.Hour, "resumed", "c1", "guest")
	visit(2*time.Hour, "sms", "c1", "guest")
	l.inEverySource(t, func(t *testing.T, total, byChannel *Report) {
		const rate = "Returning rate"
		requireValues(t, byChannel, map[string]string{
			rate + "|named": "0", rate + "|lasting-ids": "1", rate + "|sms": "1", rate + "|whatsapp": "0",
			rate + "|chat-ids": "", rate + "|resumed": "", rate + "|placeholders": "",
			"Unique users|placeholders": "2",
		})
		requireValues(t, total, map[string]string{rate: "0.5"})
	})
}

func TestDayOfAnEarlierReleaseKeepsItsReturningRate(t *testing.T) {
	h := historyOf(t, helpDesks(t))
	data, err := os.ReadFile(filepath.Join("testdata", h.Files[0].Name()))
	require.NoError(t, err)
	h.Files = []history.File{history.InMemory(h.Files[0].Label, data)}
	requireValues(t, mustMake(t, h, Options{Period: daysOfLog(0, 0)}), map[string]string{"Returning rate": "0"})
}

func TestTableOfChannelsIgnoresTheEventsOfOtherBots(t *testing.T) {
	var l chatLog
	l.onChannel(logStart, "web", "a", takeoverRequest)
	l.onChannel(logStart, "app", "b")
	ofBank := l.onChannel(logStart, "app", "c", takeoverRequest)
	for i := range ofBank {
		ofBank[i].Bot = "bank"
	}
	l = append(l, event.Event{Time: logStart.AddDate(0, 0, 1).UnixNano()})
	var stream Events
	l.report(t, func(e *Events, _ *Options) { stream = Events{Config: e.Config, Run: e.Run} })

	table := mustMake(t, &stream, Options{Period: daysOfLog(0, 0), Bot: "shop"}.Charted()).channels
	column := slices.IndexFunc(table.Columns, func(c TableColumn) bool { return c.Name == "Chat handover rate" })
	rates := map[string]string{}
	for _, row := range table.Rows {
		rates[row[0].Text] = row[column].Text
	}
	require.Equal(t, map[string]string{"web": "100.0%", "app": None}, rates)
}
