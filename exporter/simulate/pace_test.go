package simulate

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Each pace publishes at moments of its own, with event times that fit them. What the simulation has before now is due at once.
func TestPaces(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("other processors round otherwise")
	}
	var text strings.Builder
	for _, p := range []struct {
		name string
		Pace
	}{
		{"as it is", Pace{Limit: 20}},
		{"60 times as fast", Pace{Limit: 20, Speed: 60, TypePrefix: "com.acme.", Keyed: true}},
		{"4 a second", Pace{Limit: 20, Rate: 4, Subject: func(bot, channel string) string { return channel + "." + bot }}},
	} {
		fmt.Fprintf(&text, "# %s\n", p.name)
		now := monday.Add(9 * time.Hour)
		c := &clock{now: now}
		s := New(Config{Seed: 4, Start: now.Add(-10 * time.Second), ChatsPerHour: 400, NoAI: true})
		require.NoError(t, s.Publish(t.Context(), c.pace(p.Pace), func(m Message) error {
			_, kind, _ := strings.Cut(string(m.Data), `"type":"`)
			kind, _, _ = strings.Cut(kind, `"`)
			fmt.Fprintf(&text, "%8.3f s, %7.3f s after it happened: %s to %s\n", c.now.Sub(now).Seconds(), c.late(m.Event).Seconds(), kind, m.Subject)
			return nil
		}))
	}
	if *update {
		require.NoError(t, os.WriteFile("testdata/paces.txt", []byte(text.String()), 0o644))
	}
	want, err := os.ReadFile("testdata/paces.txt")
	require.NoError(t, err)
	require.Equal(t, string(want), text.String())
}

// All events of a person have one key, whether or not they name them, and other people have other keys.
func TestKeys(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday})
	c := &clock{now: monday}
	users, chats := map[string]string{}, map[string]string{}
	of := func(keys map[string]string, who, key string) {
		if was := keys[who]; was != "" && was != key {
			t.Fatalf("%s has the keys %s and %s", who, was, key)
		}
		keys[who] = key
	}
	require.NoError(t, s.Publish(t.Context(), c.pace(Pace{Rate: 1e6, Limit: 20_000, Keyed: true}), func(m Message) error {
		key := m.Subject[strings.LastIndexByte(m.Subject, '.')+1:]
		require.Equal(t, Subject(m.Event.Bot, m.Event.Channel)+"."+key, m.Subject)
		switch e := m.Event; {
		case e.User != "":
			require.Equal(t, event.Token(e.User), key)
			of(users, e.User, key)
			fallthrough
		case e.Chat != "":
			of(chats, e.Chat, key)
		default:
			require.Equal(t, event.Token(e.ID), key)
		}
		return nil
	}))
	require.Greater(t, len(users), 100)
}
