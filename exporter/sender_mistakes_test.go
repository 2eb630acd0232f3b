package exporter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// If the user messages of a chat arrive both as traces and as events, the bot is logged once, and
// it stays in the status while that continues.
func TestDoubleCountedChatsAreReportedPerBot(t *testing.T) {
	t.Parallel()
	start := time.Unix(1_800_000_000, 0)
	b := newBroker(nil)
	r := run(t, testConfig(), b, &memoryStore{})
	seq := uint64(0)
	send := func(source, bot, chat string, after time.Duration) {
		t.Helper()
		seq++
		e := event.Event{
			Kind: event.MessageUser, ID: fmt.Sprint(seq), Source: source, Bot: bot, Channel: "web", Chat: chat, User: "u-" + chat,
		}
		b.publish(stream.Message{Seq: seq, Time: start.Add(after).UnixNano(), Data: e.AppendJSON(nil, "")})
		r.waitLive(seq)
	}
	send("/bots/shop", "shop", "c-1", 0)
	send("/opentelemetry/bank", "bank", "c-1", time.Second) // same chat ID, but a different bot
	for i := range 3 {
		send("/bots/shop", "shop", "c-2", 2*time.Second)
		send("/opentelemetry/bank", "bank", fmt.Sprint(i), 2*time.Second)
	}
	require.Empty(t, r.Status().DoubleCounted)
	require.NotContains(t, r.log.String(), "counted twice")

	send("/opentelemetry/shop", "shop", "c-2", 3*time.Second)
	require.Equal(t, []string{"shop"}, r.Status().DoubleCounted)
	send("/opentelemetry/bank", "bank", "c-3", 3*time.Second)
	send("/bots/bank", "bank", "c-3", 3*time.Second)
	send("/bots/shop", "shop", "c-2", 30*time.Minute)
	require.Equal(t, []string{"bank", "shop"}, r.Status().DoubleCounted)
	send("/bots/shop", "shop", "c-4", 62*time.Minute)
	require.Equal(t, []string{"shop"}, r.Status().DoubleCounted, "the warning for bank has expired")
	require.Equal(t, 1, strings.Count(r.log.String(), "bot=shop"))
	require.Equal(t, 1, strings.Count(r.log.String(), "bot=bank"))
}
