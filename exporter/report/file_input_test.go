package report

import (
	"context"
	"math"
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

// chatLog builds the events of a chat log, in time order.
type chatLog []event.Event

var logStart = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

// exchange adds a chat whose question, answer and further events all have the same time.
func (l *chatLog) exchange(at time.Time, bot, user string, more ...event.Event) {
	chat := strconv.Itoa(len(*l))
	if cap(*l)-len(*l) < 2+len(more) { // Events are large, and append alone would copy them too often.
		*l = slices.Grow(*l, 2*len(*l))
	}
	events := append([]event.Event{{Kind: event.MessageUser, Input: event.InputText}, {Kind: event.MessageBot}}, more...)
	for i := range events {
		e := &events[i]
		e.Bot, e.Channel, e.User, e.Chat, e.Source, e.ID = bot, "web", user, chat, "/", strconv.Itoa(len(*l))
		e.Time, e.HasTime = at.UnixNano(), true
		*l = append(*l, *e)
	}
}

// report returns the report for the log's whole period. configure may change the source and the options.
func (l *chatLog) report(t *testing.T, configure func(*Events, *Options)) *Report {
	t.Helper()
	events := *l
	first, last := time.Unix(0, events[0].Time), time.Unix(0, events[len(events)-1].Time)
	source := &Events{Config: collectors.Defaults(), ChatLog: &ChatLog{},
		Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
			for i := range events {
				set.Apply(events[i].Time, &events[i], nil)
			}
			return last, nil
		},
		Finish: func(set *collectors.Set) {
			for hours := range 25 {
				set.Apply(last.Add(time.Duration(hours+1)*time.Hour).UnixNano(), &event.Event{}, nil)
			}
		}}
	o := Options{Period: PeriodOf(first, last, time.UTC), Value: ChatValue{4, "EUR"}}
	if configure != nil {
		configure(source, &o)
	}
	r, err := Make(t.Context(), source, o)
	require.NoError(t, err)
	return r
}

// questionsAndAnswers returns a log of six chats by three users, on three days.
func questionsAndAnswers() *chatLog {
	var l chatLog
	for i := range 6 {
		l.exchange(logStart.AddDate(0, 0, i/2).Add(time.Duration(i%2)*8*time.Hour), "shop", strconv.Itoa(i%3))
	}
	return &l
}

// requireValues compares the KPIs with the expected values, which are formatted as in CSV and keyed by name and group.
func requireValues(t *testing.T, r *Report, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	for i := range r.Rows {
		name := strings.Join(append([]string{r.Rows[i].Name()}, r.Rows[i].Group...), "|")
		if _, ok := want[name]; ok {
			got[name] = formatPlain(r.Rows[i].Value)
		}
	}
	require.Equal(t, want, got)
}

func TestChatLogReportsOnlySupportedKPIs(t *testing.T) {
	r := questionsAndAnswers().report(t, nil)
	var known []string
	for i := range r.Rows {
		if row := &r.Rows[i]; !math.IsNaN(row.Value) && !slices.Contains(known, row.KPI) {
			known = append(known, row.KPI)
		}
	}
	require.Equal(t, []string{"Unique users", "First-time users", "Messages", "User messages", "Bot messages", "Chats",
		"User messages per chat", "Containment rate", "Abandonment rate", "Returning rate", "New users", "Returning users",
		"Distinct users (seen before)", "Return visits", "Messages by weekday", "Messages by hour of the day"}, known,
		"list a new KPI here if it needs only user and bot messages; otherwise, add its metric to the module's Signals")
	require.Contains(t, render(t, r.CSV), "Chats,Fallback rate,ratio,,\r\n")
	require.Contains(t, render(t, r.JSON), `"kpi":"Handover rate of chats","unit":"ratio","value":null`)
	for _, text := range []string{render(t, r.Table), render(t, r.HTML)} {
		require.Contains(t, text, "Unknown, because no column was recognized for fallbacks. Add --column fallback=NAME if a column has this data.")
		require.Contains(t, text, "recognized for handovers or fallbacks, so a chat counts as contained if its last message was answered.")
		require.Contains(t, text, "omits these sections: Topics, Handover, Feedback, User satisfaction, Clicks,")
		require.NotContains(t, text, "Direct requests")
	}
}

func TestEveryKPIIsKnownIfTheFileHasAllSignals(t *testing.T) {
	stream, file := simulated(3, 20, nil), simulated(3, 20, nil)
	file.ChatLog = &ChatLog{}
	want, got := makeReport(t, stream, "2026-03-22", "2026-03-22", "UTC"), makeReport(t, file, "2026-03-22", "2026-03-22", "UTC")
	require.Equal(t, render(t, want.Table), render(t, got.Table))
}

func TestColumnsOfChatLogDecideWhatIsKnown(t *testing.T) {
	r := questionsAndAnswers().report(t, func(e *Events, _ *Options) { e.ChatLog = &ChatLog{NoUsers: true, HasFallbacks: true} })
	requireValues(t, r, map[string]string{"Fallback rate": "0", "First-time users": "", "Unique users": "", "Return visits": ""})
	text := render(t, r.Table)
	require.Contains(t, text, "could not subtract repeat contacts, handovers, badly rated chats or LLM costs")
	require.NotContains(t, text, "recognized for handovers or fallbacks")
}

func TestHumanAgentsWithoutRequestsGiveAHandoverRateButNoWaits(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "a")
	l.exchange(logStart, "shop", "b", event.Event{Kind: event.MessageOperator})
	r := l.report(t, nil)
	requireValues(t, r, map[string]string{"Containment rate": "0.5", "Human agent messages": "1", "Chat handover rate": "0.5"})
	requireValues(t, r, map[string]string{"Average handover wait time": "", "Missed handover rate": "", "Direct requests": ""})
	require.NotContains(t, render(t, r.Table), "recognized for handovers or fallbacks")
}

func TestUnknownKPIsAreDecidedPerBot(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "bank", "a")
	l.exchange(logStart, "shop", "b", event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
	r := l.report(t, func(_ *Events, o *Options) { o.By = []string{"channel", "bot"} })
	requireValues(t, r, map[string]string{"Chat handover rate|web|bank": "", "Chat handover rate|web|shop": "1"})
	require.Contains(t, render(t, r.Table), "For bank, no column was recognized for handovers or fallbacks, so")
	requireValues(t, l.report(t, func(_ *Events, o *Options) { o.Bot = "bank" }), map[string]string{"Chat handover rate": "", "Chats": "1"})
}

func TestEventFileChangesOnlyZerosToUnknown(t *testing.T) {
	l := questionsAndAnswers()
	stream := l.report(t, func(e *Events, _ *Options) { e.ChatLog = nil })
	file := l.report(t, func(e *Events, _ *Options) { e.ChatLog, e.FromFile = nil, true })
	require.Len(t, file.Rows, len(stream.Rows))
	for i := range file.Rows {
		want, got := &stream.Rows[i], &file.Rows[i]
		require.Equal(t, want.Key+want.Item, got.Key+got.Item)
		if want.Value != 0 {
			require.Equal(t, formatPlain(want.Value), formatPlain(got.Value), want.Name())
		}
	}
	requireValues(t, stream, map[string]string{"Chat handover rate": "", "Fallback rate": "", "Average bot response time": "0"})
	requireValues(t, file, map[string]string{"Chat handover rate": "", "Fallback rate": "", "Chats without requests": "6",
		"Average bot response time": "", "Abandonment rate": "0", "User messages by input type: voice": "0"})
}

func TestLastChatsCountInThePeriodInWhichTheFileEnds(t *testing.T) {
	var l chatLog
	start := time.Date(2026, 3, 2, 23, 56, 0, 0, time.UTC)
	for i := range 72 {
		l.exchange(start.Add(time.Duration(i)*3*time.Second), "shop", strconv.Itoa(i))
	}
	l.exchange(start.Add(230*time.Second), "shop", "last", event.Event{Kind: event.FeedbackGiven, Message: "m", Rating: event.Negative})
	r := l.report(t, func(_ *Events, o *Options) { *o = o.Charted() })
	requireValues(t, r, map[string]string{"Chats": "73", "Containment rate": "1", "Unique users": "73"})
	require.Equal(t, []string{"Net savings in EUR", "288.00"}, cellTexts(r.moneySaved())[0], "the badly rated chat adds no value")
}

func TestShortenedPeriodIncludesTheLastChat(t *testing.T) {
	l := questionsAndAnswers()
	last := logStart.AddDate(0, 0, 3)
	l.exchange(last, "shop", "a")
	r := l.report(t, func(_ *Events, o *Options) { o.Period = PeriodOf(last, last, time.UTC) })
	require.NotEmpty(t, r.earlyEndNote())
	requireValues(t, r, map[string]string{"Chats": "1", "Containment rate": "1"})
}

func TestChatLogIncludesEventsAtMidnight(t *testing.T) {
	var l chatLog
	l.exchange(startOf(logStart, Day), "shop", "a")
	l.exchange(startOfNext(logStart, Day), "shop", "b")
	r := l.report(t, func(_ *Events, o *Options) { o.By = []string{"day"} })
	requireValues(t, r, map[string]string{"Chats|2026-03-02": "1", "Chats|2026-03-03": "1", "First-time users|2026-03-03": "1"})
}

func TestWholeFileHasNoComparison(t *testing.T) {
	for _, by := range [][]string{nil, {"day"}} {
		r := questionsAndAnswers().report(t, func(_ *Events, o *Options) { o.By = by })
		require.Empty(t, r.earlyEndNote())
		for _, text := range []string{render(t, r.Table), render(t, r.HTML)} {
			require.Contains(t, text, "The chat log runs from 2 March 2026, 09:00 to 4 March 2026, 17:00.")
			require.NotContains(t, text, "previous")
			require.NotContains(t, text, "there are no events")
		}
	}
}

func TestSummaryCountsTheUsersOfThePeriod(t *testing.T) {
	whole := questionsAndAnswers().report(t, nil)
	bots := whole.botTable(1)
	require.Equal(t, []string{"Unique users", "3"}, []string{bots.Columns[1].Name, bots.Rows[0][1].Text})
	require.Contains(t, render(t, whole.CSV), "Users,Users seen for the first time,count,3,")

	lastDay := logStart.AddDate(0, 0, 2)
	bots = questionsAndAnswers().report(t, func(_ *Events, o *Options) { o.Period = PeriodOf(lastDay, lastDay, time.UTC) }).botTable(1)
	require.Equal(t, []string{"Unique users", "2"}, []string{bots.Columns[1].Name, bots.Rows[0][1].Text})
}

func TestNotesAboutTheInputAreEscapedInHTML(t *testing.T) {
	r := questionsAndAnswers().report(t, func(e *Events, _ *Options) {
		e.Notes = func() (about, warnings []string) { return []string{"user: column <b>"}, []string{"skipped <i> rows"} }
	})
	top, rest, _ := strings.Cut(render(t, r.HTML), "<h2>Bots</h2>")
	require.Contains(t, top, "<p>skipped &lt;i&gt; rows</p>")
	require.Contains(t, rest, "<h2>About the input</h2>\n<p>user: column &lt;b&gt;</p>")
	require.NotContains(t, render(t, r.Table), "user: column")
}

func TestChartsHaveAReadableNumberOfBars(t *testing.T) {
	const day = 24 * time.Hour
	start := time.Date(2020, 2, 29, 9, 0, 0, 0, loadZone(t, "Asia/Kathmandu"))
	for length, want := range map[time.Duration]int{
		time.Hour: 12, day: 24, 7 * day: 8, 90 * day: 14, 730 * day: 25, 1826 * day: 21, 7305 * day: 21,
	} {
		o := Options{Period: Period{TimeRange: timetext.TimeRange{From: start, To: start.Add(length)}}}.Charted()
		require.Len(t, o.Period.Split(o.ChartStep), want, "%s in steps of one %s", length, o.ChartStep)
	}
}
