package simulate

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// Every field and every enum value must occur within 30,000 events, and every event type within
// 20,000.
func TestEverythingOccurs(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday.Add(10 * time.Hour)})
	seen := map[string]bool{}
	for i := range 30_000 {
		_, e := s.Next()
		if i < 20_000 {
			seen[e.Kind.String()] = true
		}
		var data map[string]any
		require.NoError(t, json.Unmarshal(e.AppendData(nil), &data))
		if agent, ok := data["agent"].(map[string]any); ok {
			for name, v := range agent {
				seen["data.agent."+name] = true
				seen[fmt.Sprint("data.agent.", name, "=", v)] = true
			}
		}
		for name, v := range data {
			seen["data."+name] = true
			seen[fmt.Sprint("data.", name, "=", v)] = true
		}
	}
	var want []string
	for _, k := range event.Kinds() {
		want = append(want, k.String())
	}
	for _, f := range event.Fields() {
		if f.In == "" {
			continue
		}
		want = append(want, f.Path())
		for i, v := range f.Values {
			if i+1 != int(f.Default) { // default values are omitted from the JSON
				want = append(want, f.Path()+"="+v)
			}
		}
	}
	want = append(want, "data.env=test", "data.channel=web", "data.channel=whatsapp", "data.channel=voice", "data.bot=shop", "data.bot=bank")
	for score := 1; score <= 5; score++ {
		want = append(want, fmt.Sprint("data.score=", score))
	}
	for _, w := range want {
		assert.True(t, seen[w], "%s never occurs; set it where the simulator creates such events", w)
	}
}

// tally holds totals that were counted in simulated traffic, for comparison with the configured
// Behavior.
type tally struct{ engaged, asked, requests, accepted, answers, fallbacks, up, down, surveys, score, ended, chats float64 }

func count(s *Simulator, bot string, until time.Time) (n tally) {
	type mark struct{ seen, wrote, asked, ended bool }
	chats := map[string]mark{}
	for {
		at, e := s.Next()
		if at.After(until) {
			return n
		}
		if e.Bot != bot || e.Chat == "" {
			continue
		}
		m := chats[e.Chat]
		if !m.seen {
			n.chats++
		}
		m.seen = true
		switch e.Kind {
		case event.MessageUser:
			if !m.wrote {
				n.engaged++
			}
			m.wrote = true
		case event.MessageBot:
			if !e.Proactive && !m.ended { // count only replies, not proactive messages or a goodbye after chat.ended
				n.answers++
			}
			if e.Fallback {
				n.fallbacks++
			}
		case event.HandoverRequested:
			if e.Via == event.ViaTakeover {
				n.requests++
			}
			if !m.asked {
				n.asked++
			}
			m.asked = true
		case event.HandoverAccepted:
			if m.asked { // otherwise a human agent joined without a request
				n.accepted++
			}
		case event.FeedbackGiven:
			switch e.Rating {
			case event.Positive:
				n.up++
			case event.Negative:
				n.down++
			}
		case event.CSATSubmitted:
			n.surveys++
			n.score += float64(e.CSATRating())
		case event.ChatEnded:
			n.ended++
			m.ended = true
		}
		chats[e.Chat] = m
	}
}

func TestTrafficMatchesBehavior(t *testing.T) {
	testutil.Slow(t)
	for _, test := range []struct {
		name   string
		adjust func(*Behavior)
	}{
		{"defaults", func(*Behavior) {}},
		{"incident", func(b *Behavior) {
			b.HandoverShare, b.CSATMean, b.FallbackShare, b.PositiveShare, b.AcceptShare = 0.5, 2, 0.3, 0.4, 0.3
		}},
		{"no humans", func(b *Behavior) { b.HandoverShare = 0 }},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := New(Config{Seed: 5, Start: monday, Flat: true, Adjust: func(_ time.Time, bot, channel string, b *Behavior) {
				assert.NotEmpty(t, bot)
				assert.NotEmpty(t, channel)
				test.adjust(b)
			}})
			n := count(s, "shop", monday.Add(24*time.Hour))
			b := Shop.behavior()
			test.adjust(&b)
			near := func(what string, got, want, tolerance float64) {
				t.Helper()
				assert.InDelta(t, want, got, tolerance, what)
			}
			near("share of chats with requests", n.asked/n.engaged, b.HandoverShare, 0.02+0.05*b.HandoverShare)
			if b.HandoverShare > 0 {
				near("share of accepted requests", n.accepted/n.requests, b.AcceptShare, 0.03)
			}
			near("share of fallbacks", n.fallbacks/n.answers, b.FallbackShare, 0.02+0.1*b.FallbackShare)
			near("share of thumbs up", n.up/(n.up+n.down), b.PositiveShare, 0.06)
			near("mean score", n.score/n.surveys, b.CSATMean, 0.3)
			near("chats in an hour", n.chats/24, 0.6*1200, 40)
		})
	}
}
