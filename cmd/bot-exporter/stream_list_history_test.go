package main

import (
	"fmt"
	"html"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// newYoungDesk returns three weeks of chats, whose help desk has stored its messages only for the last ten days.
func newYoungDesk() (h *supportHistory, deskBegins time.Time) {
	h = newSupportHistory(21, 40)
	h.remove(func(m embedded.Message) bool { return streamOf(m) == "DESK" && h.end.Sub(m.Stored) > 10*oneDay })
	return h, h.messagesOf("DESK")[0].Stored
}

func TestYoungStreamLimitsTheHistoryAndIsNamedEverywhere(t *testing.T) {
	testutil.Slow(t)
	h, deskBegins := newYoungDesk()
	list := startTeamNATS(t).withList(h).readers(threeStreams)
	h.remove(func(m embedded.Message) bool { return m.Stored.Before(deskBegins) })
	control := startTeamNATS(t).withCombined(controlStream, h).readers(controlStream).serve()
	warning := "The history begins on " + deskBegins.Format("2006-01-02 15:04") + " UTC, because stream DESK does not reach back " +
		"further. The older messages of the other streams are not counted."

	d := list.serve()
	assert.Equal(t, counterLines(control.kpis()), counterLines(d.kpis()), "the older handovers must not count as missed")
	assert.Contains(t, d.Err.String(), fmt.Sprintf(`msg="one stream limits the history" stream=DESK details=%q`, warning))
	assert.Contains(t, html.UnescapeString(d.page("/report?from="+h.date(8)+"&to="+h.date(2))), warning)
	assert.Contains(t, html.UnescapeString(d.page("/")), warning)
	assert.NotContains(t, d.page("/report?from="+h.date(2)+"&to="+h.date(2)), "The history begins", "both periods are complete")
	require.Zero(t, d.Stop(syscall.SIGTERM))

	assert.Contains(t, outcomeOf(t, "report", "--from="+h.date(20), "--to="+h.date(19), list.storage, list.url), warning, "a period without data")
	assert.Contains(t, outcomeOf(t, list.flags("check", "--nats")...), "\nwarning: "+warning)
	report := []string{"report", "--from=" + h.date(8), "--to=" + h.date(2)}
	for name, args := range map[string][]string{
		"report from the stream":  list.flags(report...),
		"report from the history": append(report, list.storage, list.url),
	} {
		t.Run(name, func(t *testing.T) {
			text := runOnDesk(t, args)
			assert.Contains(t, text, warning)
			assert.NotRegexp(t, "Events before [^.]* expired|max_age", text)
		})
	}
}

func TestYoungStreamOfSurveysMakesOnlyItsOwnKPIsUnknown(t *testing.T) {
	testutil.Slow(t)
	h := newSupportHistory(21, 40)
	h.remove(func(m embedded.Message) bool { return streamOf(m) == "SURVEY" && h.end.Sub(m.Stored) > 5*oneDay })
	list := startTeamNATS(t).withList(h).readers(threeStreams)
	control := startTeamNATS(t).withCombined(controlStream, h).readers(controlStream).serve()
	d := list.serve()
	assert.Equal(t, counterLines(control.kpis()), counterLines(d.kpis()))
	assert.NotContains(t, d.Err.String(), "limits the history")
	require.Zero(t, d.Stop(syscall.SIGTERM))

	for name, flags := range map[string][]string{"stream": list.flags("report"), "history": {"report", list.storage, list.url}} {
		t.Run(name, func(t *testing.T) {
			report := func(from, to int, format string) string {
				return runOnDesk(t, append(slices.Clip(flags), "--format="+format, "--from="+h.date(from), "--to="+h.date(to)))
			}
			uncovered := report(18, 12, "csv")
			assert.Contains(t, uncovered, "\nChats,Chats,count,280,")
			assert.Contains(t, uncovered, ",Total number of votes,count,,")
			assert.Contains(t, report(18, 12, "table"), "Stream SURVEY was not counted before")

			partlyCovered := report(8, 2, "csv")
			assert.Contains(t, partlyCovered, ",Total number of votes,count,,")
			assert.Regexp(t, `,CSAT score,[^,]*,\d`, partlyCovered, "an average needs only some of the ratings")

			assert.Regexp(t, `,Total number of votes,count,[1-9]`, report(2, 2, "csv"))
		})
	}
}

func TestQuietStreamWithMaxAgeDoesNotShortenTheHistory(t *testing.T) {
	testutil.Slow(t)
	h := newSupportHistory(21, 40)
	team := startTeamNATS(t)
	team.restore(serviceStream("ASSISTANT"), h.messagesOf("ASSISTANT"))
	team.restore(serviceStream("DESK"), h.messagesOf("DESK"))
	survey := serviceStream("SURVEY")
	team.restore(survey, []embedded.Message{
		{Subject: "survey.answer", Stored: today.Add(-40 * oneDay), Data: []byte("{}")},
		{Subject: "survey.answer", Stored: today.Add(-2 * time.Hour), Data: []byte("{}")},
	})
	survey.MaxAge = 30 * oneDay
	_, err := team.js.UpdateStream(t.Context(), survey)
	require.NoError(t, err)
	proctest.Until(t, "the old message has expired", func() bool { return team.state("SURVEY").Msgs == 1 }, nil)

	list := team.readers(threeStreams)
	d := list.serve()
	assert.InDelta(t, 21*40, d.value("bot_chats_started_total"), 0)
	assert.NotContains(t, d.Err.String(), "limits the history")
	checked := outcomeOf(t, list.flags("check", "--nats")...)
	assert.Contains(t, checked, "exit code 0")
	assert.NotContains(t, checked, "The history begins")
}

func TestAddingAYoungStreamLaterKeepsTheLongerHistory(t *testing.T) {
	testutil.Slow(t)
	t.Parallel() // The list holds back new messages for some seconds.
	h, _ := newYoungDesk()
	team := startTeamNATS(t).withList(h)
	list := team.readers("ASSISTANT,SURVEY")
	oldWeek := "/report?format=csv&from=" + h.date(18) + "&to=" + h.date(12)
	d := list.serve()
	const chatsOfAWeek = "\nChats,Chats,count,280,"
	before := d.page(oldWeek)
	require.Contains(t, before, chatsOfAWeek)
	require.Zero(t, d.Stop(syscall.SIGTERM))

	list.streams = "--nats.stream=" + threeStreams
	d = list.serve()
	assert.InDelta(t, 21*40, d.value("bot_chats_started_total"), 0)
	figures, _, _ := strings.Cut(d.page(oldWeek), "Warnings,")
	assert.Equal(t, before, figures)
	team.publishHandover("new")
	d.Until("the help desk's new message is counted", func() bool { return d.acceptedHandovers() == 1 })
	after := d.page(oldWeek)
	assert.Contains(t, after, chatsOfAWeek)
	assert.Contains(t, after, "Stream DESK was not counted before")
	assert.Contains(t, after, "\nHandover,Unanswered,ratio,,", "the handovers of that week were not missed")
	chats := runOnDesk(t, []string{"chats", "--from=" + h.date(18), "--to=" + h.date(12), list.storage, list.url})
	assert.GreaterOrEqual(t, strings.Count(chats, "\nshop,"), 280, "the commands read what the exporter has counted")
	assert.NotContains(t, d.Err.String(), "limits the history")
}

func (n *teamNATS) state(name string) jetstream.StreamState {
	s, err := n.js.Stream(n.t.Context(), name)
	require.NoError(n.t, err)
	return s.CachedInfo().State
}

// acceptedHandovers includes the requests without a wait time, because publishHandover may take less than a millisecond.
func (d *serverProcess) acceptedHandovers() float64 {
	return d.value("bot_handover_wait_seconds_count") + d.value("bot_handover_untimed_total")
}

// publishHandover publishes a chat that a human agent accepts.
func (n *teamNATS) publishHandover(chat string) {
	n.publish(
		&nats.Msg{Subject: "assistant.chat", Data: fmt.Appendf(nil, `{"event":"question","chat":%q,"user":%[1]q,"bot":"shop","channel":"web"}`, chat)},
		&nats.Msg{Subject: "assistant.chat", Data: fmt.Appendf(nil, `{"event":"escalated","chat":%q}`, chat)},
		&nats.Msg{Subject: "desk.case", Data: fmt.Appendf(nil, `{"event":"joined","chat":%q}`, chat)},
	)
}
