package statuspage

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// statusPageWithReport returns the status page, with the report switched on, of an engine that has counted the events.
func statusPageWithReport(t *testing.T, events []event.Event) string {
	var list []stream.Message
	for i := range events {
		e := &events[i]
		e.ID, e.Source = fmt.Sprint(i), "/b"
		list = append(list, stream.Message{Seq: uint64(i + 1), Time: time.Now().Add(-3 * time.Hour).UnixNano(), Data: e.AppendJSON(nil, "")})
	}
	return statusPageOf(t, list)
}

func statusPageOf(t *testing.T, list []stream.Message) string {
	return run(t, Options{HasReport: true}, list...).page()
}

// botRows returns the rows of the table of bots, with the cells separated by "|".
func botRows(page string) (rows []string) {
	tags := regexp.MustCompile(`(<[^>]*>)+`)
	for _, row := range regexp.MustCompile(`<tr><th scope="row">.*`).FindAllString(page, -1) {
		rows = append(rows, strings.Trim(tags.ReplaceAllString(row, "|"), "|"))
	}
	return rows
}

func TestStatusPageHasARowForEachBot(t *testing.T) {
	page := statusPageWithReport(t, []event.Event{
		{Kind: event.MessageUser, Bot: "shop", Channel: "web", Chat: "c-1", User: "u-1"},
		{Kind: event.MessageBot, Bot: "shop", Channel: "web", Chat: "c-1", User: "u-1"},
		{Kind: event.ChatEnded, Bot: "shop", Channel: "web", Chat: "c-1", User: "u-1"},
		{Kind: event.CSATSubmitted, Bot: "shop", Channel: "web", Chat: "c-1", User: "u-1", Score: 4},
		{Kind: event.MessageUser, Bot: "shop", Channel: "voice", Chat: "c-2", User: "u-2"},
		{Kind: event.HandoverRequested, Bot: "shop", Channel: "voice", Chat: "c-2", User: "u-2"},
		{Kind: event.ChatEnded, Bot: "shop", Channel: "voice", Chat: "c-2", User: "u-2"},
		{Kind: event.LLMCalled, Bot: "<b>&x=1", Channel: "web", Provider: "p", Model: "m"},
		{Kind: event.MessageUser, Bot: "old", Channel: "web", Chat: "c-3", User: "u-3", HasTime: true, Time: 1e18},
	})
	require.Equal(t, []string{
		"old|3 hours ago|1|1|Timestamps",
		"shop|3 hours ago|2|2|None",
		"&lt;b&gt;&amp;x=1|3 hours ago|–|–|None",
	}, botRows(page))
	require.Contains(t, page, `href="report?bot=%3cb%3e%26x%3d1"`)
	require.Contains(t, page, `href="report">Open the report`)
	require.NotContains(t, page, "switched off")
}

func TestStatusPageLimitsTheNumberOfBots(t *testing.T) {
	var events []event.Event
	for i := range maxListedBots + 3 {
		events = append(events, event.Event{Kind: event.MessageUser, Bot: fmt.Sprint("bot-", i), Channel: "web", Chat: "c-1", User: "u-1"})
	}
	events = append(events, event.Event{Kind: event.MessageUser, Bot: "zoo", Channel: "web", Chat: "c-1", User: "undefined"})
	page := statusPageWithReport(t, events)
	require.Len(t, botRows(page), maxListedBots)
	require.Regexp(t, `^zoo\|.*\|Event fields$`, botRows(page)[0], "a bot with problems comes first")
	require.Contains(t, page, "Bots that are not listed: 4.")
}

func TestAgeOfTheLastEventHasOneUnit(t *testing.T) {
	now := time.Now()
	for age, want := range map[time.Duration]string{
		time.Minute - 1: "just now", time.Minute: "1 min ago", 2*time.Hour - 1: "119 min ago", 2 * time.Hour: "2 hours ago",
		48*time.Hour - 1: "47 hours ago", 48 * time.Hour: "2 days ago",
	} {
		assert.Equal(t, want, formatAgo(now.Add(-age), now))
	}
	assert.Equal(t, "–", formatAgo(time.Time{}, now))
}

func TestBotsAreSortedByChatsAndShowTheirLatestChannel(t *testing.T) {
	set := collectors.New(collectors.Defaults())
	const start = 1_800_000_000
	for i, pair := range [][2]string{{"c", "web"}, {"c", "sms"}, {"c", "web"}, {"b", "web"}, {"a", "web"}} {
		id := strconv.Itoa(i)
		set.Apply(int64(start+i)*1e9, &event.Event{Kind: event.MessageUser, ID: id, Bot: pair[0], Channel: pair[1], Chat: id, User: "u"}, nil)
	}
	table, err := newBotTable(set.Families(), new(statusPageData).problemsOf, nil, time.Unix(start+9, 0), []time.Duration{7 * 24 * time.Hour})
	require.NoError(t, err)
	got := []string{table.UsersWindow}
	for _, b := range table.Rows {
		got = append(got, fmt.Sprintf("%s: %g chats, %g users, second %d", b.Name, b.Chats, b.Users, b.LastEvent.Unix()-start))
	}
	assert.Equal(t, []string{"(last 7d)", "c: 3 chats, 2 users, second 2", "a: 1 chats, 1 users, second 4", "b: 1 chats, 1 users, second 3"}, got)
	assert.Zero(t, table.More)
}

func TestTracesSupportOnlyTheKPIsThatTheyHaveShown(t *testing.T) {
	for _, c := range []struct {
		counts tracesummary.Counts
		want   string
	}{
		{tracesummary.Counts{Chats: 1}, "NaN"},
		{tracesummary.Counts{Chats: 1, Users: 1}, "3"},
		{tracesummary.Counts{}, "3"},
	} {
		b := botRow{Name: "shop", Users: 3}
		r := tracesummary.Report{Warnings: make([]tracesummary.Warning, 1)}
		r.Counts = c.counts
		b.applyTraces(&r)
		assert.Equal(t, "3", fmt.Sprint(b.Users), "the chats do not come from the traces")
		assert.Equal(t, "traces-shop", b.ProblemsAnchor())
		r.ChatMode = tracesummary.ChatsEnabled
		b.applyTraces(&r)
		assert.Equal(t, c.want, fmt.Sprint(b.Users))
	}
	assert.Equal(t, "problems", (&botRow{Problems: []string{"Timestamps", traceProblem}}).ProblemsAnchor())
}
