package simulate

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// For several Pace settings, the golden file records when Publish sends each event and which event
// time the event gets. Events whose simulated time is in the past must be sent immediately.
func TestPublishTimesMatchGoldenFile(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("floating-point rounding differs on other architectures")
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
		c := &fakeClock{now: now}
		s := New(Config{Seed: 4, Start: now.Add(-10 * time.Second), ChatsPerHour: 400, NoAI: true})
		require.NoError(t, s.Publish(t.Context(), c.pace(p.Pace), func(m Message) error {
			_, kind, _ := strings.Cut(string(m.Data), `"type":"`)
			kind, _, _ = strings.Cut(kind, `"`)
			fmt.Fprintf(&text, "%8.3f s, %7.3f s after it happened: %s to %s\n", c.now.Sub(now).Seconds(), c.late(m.Event).Seconds(), kind, m.Subject)
			return nil
		}))
	}
	golden.File(t, "testdata/paces.txt", text.String())
}

// All events of a user must have the same partition key in their subject, even events that have no
// user field. Different users must have different keys.
func TestPartitionKeyIdentifiesUser(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday})
	c := &fakeClock{now: monday}
	users, chats := map[string]string{}, map[string]string{}
	requireStableKey := func(keys map[string]string, id, key string) {
		if was := keys[id]; was != "" && was != key {
			t.Fatalf("%s has the keys %s and %s", id, was, key)
		}
		keys[id] = key
	}
	require.NoError(t, s.Publish(t.Context(), c.pace(Pace{Rate: 1e6, Limit: 20_000, Keyed: true}), func(m Message) error {
		key := m.Subject[strings.LastIndexByte(m.Subject, '.')+1:]
		require.Equal(t, Subject(m.Event.Bot, m.Event.Channel)+"."+key, m.Subject)
		switch e := m.Event; {
		case e.User != "":
			require.Equal(t, event.SubjectToken(e.User), key)
			requireStableKey(users, e.User, key)
			fallthrough
		case e.Chat != "":
			requireStableKey(chats, e.Chat, key)
		default:
			require.Equal(t, event.SubjectToken(e.ID), key)
		}
		return nil
	}))
	require.Greater(t, len(users), 100)
}
