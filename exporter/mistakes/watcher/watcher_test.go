package watcher

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/enginetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

type runningWatcher struct {
	*Watcher
	logged *proctest.Output
}

// run returns the watcher of an engine that has applied the source's messages.
func run(t *testing.T, source *enginetest.Source, change func(*config.Config)) runningWatcher {
	t.Helper()
	cfg, logged := config.Defaults(), &proctest.Output{}
	change(&cfg)
	log := slog.New(slog.NewTextHandler(logged, nil))
	e, err := engine.New(cfg, enginetest.Store{}, log)
	require.NoError(t, err)
	w := New(e, log)
	enginetest.Run(t, e, source)
	return runningWatcher{w, logged}
}

// If the user messages of a chat arrive both as traces and as events, the bot is logged once, and
// it stays in the findings while that continues.
func TestDoubleCountedChatsAreReportedPerBot(t *testing.T) {
	t.Parallel()
	start := time.Unix(1_800_000_000, 0)
	b := enginetest.NewSource()
	r := run(t, b, func(*config.Config) {})
	seq := uint64(0)
	send := func(source, bot, chat string, after time.Duration) {
		t.Helper()
		seq++
		e := event.Event{
			Kind: event.MessageUser, ID: fmt.Sprint(seq), Source: source, Bot: bot, Channel: "web", Chat: chat, User: "u-" + chat,
		}
		b.Publish(stream.Message{Seq: seq, Time: start.Add(after).UnixNano(), Data: e.AppendJSON(nil, "")})
		enginetest.WaitUntilLive(t, r.engine, seq)
	}
	send("/bots/shop", "shop", "c-1", 0)
	send("/opentelemetry/bank", "bank", "c-1", time.Second) // same chat ID, but a different bot
	for i := range 3 {
		send("/bots/shop", "shop", "c-2", 2*time.Second)
		send("/opentelemetry/bank", "bank", fmt.Sprint(i), 2*time.Second)
	}
	require.Empty(t, r.Findings().DoubleCounted)
	require.NotContains(t, r.logged.String(), "counted twice")

	send("/opentelemetry/shop", "shop", "c-2", 3*time.Second)
	require.Equal(t, []string{"shop"}, r.Findings().DoubleCounted)
	send("/opentelemetry/bank", "bank", "c-3", 3*time.Second)
	send("/bots/bank", "bank", "c-3", 3*time.Second)
	send("/bots/shop", "shop", "c-2", 30*time.Minute)
	require.Equal(t, []string{"bank", "shop"}, r.Findings().DoubleCounted)
	send("/bots/shop", "shop", "c-4", 62*time.Minute)
	require.Equal(t, []string{"shop"}, r.Findings().DoubleCounted, "the warning for bank has expired")
	require.Equal(t, 1, strings.Count(r.logged.String(), "bot=shop"))
	require.Equal(t, 1, strings.Count(r.logged.String(), "bot=bank"))
}

func TestMistakesOfCountedAndRejectedEventsAreReported(t *testing.T) {
	t.Parallel()
	b := enginetest.NewSource()
	for i, members := range []string{
		`"data":{"bot":"shop","channel":"web","chat":"c-1","user":"u-1","lang":"en"}`,
		`"data":{"bot":"shop","channel":"web","session_id":"c-1","user":"u-1"}`,
		`"data":{"bot":"ignored","channel":"web","chat":"c-1","user":"guest","env":"test"}`,
		`"time":"2026-03-02T09:03:00Z","data":{"bot":"bank","channel":"web","chat":"c-1","user":"u-1"}`,
	} {
		data := fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":"/a","type":"bot.message.user",%s}`, i, members)
		b.Publish(stream.Message{Seq: uint64(i + 1), Time: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC).UnixNano(), Data: data})
	}
	b.BatchSize = 1 // so that the buffers are reused
	r := run(t, b, func(c *config.Config) { c.KPIs.Session.MaxFuture = time.Minute })
	require.Equal(t, []string{
		"In events from bot shop, data.lang is unknown and ignored; did you mean language?",
		"In rejected events, data.session_id is unknown and ignored; did you mean chat?",
	}, r.Findings().EventFields)
	require.Equal(t, []string{"Events from bot bank have timestamps about 3 minutes in the future, so they are counted at the time they " +
		"were received. Check the bot's clock and time zone"}, r.Findings().Timestamps)
	require.Equal(t, map[string][]string{"shop": {"Event fields"}, "bank": {"Timestamps"}}, r.Findings().ByBot)
}

func TestMistakesOfAMappingAreReportedWithoutItsValues(t *testing.T) {
	t.Parallel()
	program, err := mapping.Parse(`
		(range(30) | {chat: "c\(.)"} + (
			{type: "chat.started", bot: "shop", channel: "sms", user: "u\(.)"}, {type: "message.user"},
			{type: "message.bot", bot: "shop", channel: "web"})),
		{type: "chat.started", chat: "c1", bot: "bank", channel: "web", user: "0"},
		{type: "chat.ended", chat: "c1"},
		{type: "message.bot", chat: .text},
		(range(20) | {type: "message.operator", chat: "secret \(.)"}),
		(range(20) | {type: "chat.started", chat: "secret \(.)", bot: "shop", channel: "app"}),
		error(.text)`)
	require.NoError(t, err)
	b := enginetest.NewSource()
	b.Publish(stream.Message{Seq: 1, Time: 1e18, Data: []byte(`{"text":"secret"}`)})
	r := run(t, b, func(c *config.Config) { c.Mapping = program })
	warnings := r.Findings().EventFields
	require.Len(t, warnings, 6)
	for i, want := range []string{
		"so that it is inherited", "are ambiguous", "chats on channel sms are split", "nearly all chats on app have no user",
		"no earlier event of the chat", "Nearly all events of type message.operator match no chat",
	} {
		require.Contains(t, warnings[i], want)
	}
	require.NotContains(t, fmt.Sprint(warnings, r.engine.Rejects(), r.logged.String()), "secret")
	require.Equal(t, map[string][]string{"bank": {"Event fields"}, "shop": {"Event fields"}}, r.Findings().ByBot)
}

func TestResetForgetsTheMistakes(t *testing.T) {
	t.Parallel()
	e := event.Event{Kind: event.MessageUser, ID: "1", Source: "/a", Bot: "shop", Channel: "web", Chat: "c", User: "guest"}
	r := run(t, enginetest.NewSource(stream.Message{Seq: 1, Time: 1e18, Data: e.AppendJSON(nil, "")}), func(*config.Config) {})
	require.NotEmpty(t, r.Findings().EventFields)
	r.engine.BetweenBatches(func(int64) { r.Reset() })
	require.Empty(t, r.Findings().EventFields)
}
