package main

import (
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestPostscriptsAreCountedExactlyThroughKills(t *testing.T) {
	testutil.Slow(t)
	s := startTeamNATS(t).withStream(jetstream.StreamConfig{})
	mapping := "--mapping.file=" + testutil.TempFile(t, "support.jq", `. + {bot: "shop", channel: "web", user: .chat}`)
	chats := map[string][]string{
		"thanks":    {"message.user", "message.bot", "chat.ended", "message.user", "custom"},
		"follow-up": {"message.user", "message.bot", "chat.ended", "message.user", "message.bot"},
		"goodbye":   {"handover.requested", "message.operator", "chat.ended", "message.operator", "chat.started"},
	}
	dir := t.TempDir()
	for step := range 5 {
		d := s.serve(dir, mapping, "--checkpoint.interval=10ms")
		for chat, types := range chats {
			s.publish(&nats.Msg{Subject: "support.bot", Data: fmt.Appendf(nil, `{"chat":%q,"type":%q,"event":"e"}`, chat, types[step])})
		}
		s.awaitCounted(d)
		d.Kill()
	}
	restarted := s.serve(dir, mapping)
	for chat := range chats {
		s.publish(&nats.Msg{Subject: "support.bot", Data: fmt.Appendf(nil, `{"chat":%q,"type":"chat.ended"}`, chat)})
	}
	uninterrupted := s.serve(t.TempDir(), mapping)
	s.awaitCounted(restarted)
	s.awaitCounted(uninterrupted)
	for outcome, want := range map[string]float64{"contained": 3, "escalated": 1, "unengaged": 1, "abandoned": 0} {
		assert.InDelta(t, want, restarted.value("bot_chats_outcome_total", outcome), 0, outcome)
	}
	assert.Equal(t, uninterrupted.kpis(), restarted.kpis())
}
