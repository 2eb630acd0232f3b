package simulate

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/mileusna/useragent"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// TestStream checks what holds for every event of a stream.
func TestStream(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday})
	d := event.NewDecoder(event.Config{})
	ids, chats := map[string]bool{}, map[string]string{}
	before := monday
	var line []byte
	for range 200_000 {
		at, e := s.Next()
		require.False(t, at.Before(before), "%v after %v", at, before)
		before = at
		line = AppendLine(nil, at, e, "")
		var got event.Event
		if err := d.Decode(nil, line, &got); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		defaults(e)
		require.False(t, got != *e, "decoded\n%+v, want\n%+v", got, *e)
		require.False(t, ids[e.ID], "id comes again: %s", line)
		ids[e.ID] = true
		if e.Message != "" && e.Kind != event.FeedbackGiven {
			require.False(t, ids[e.Message], "message comes again: %s", line)
			ids[e.Message] = true
		}
		if e.Chat == "" {
			require.False(t, e.Kind != event.Custom, "no chat: %s", line)
			continue
		}
		place := e.Bot + " " + e.Channel
		if was, found := chats[e.Chat]; found && was != place {
			t.Fatalf("chat in two places: %s", line)
		}
		chats[e.Chat] = place
	}
}

// defaults fills in what the decoder does.
func defaults(e *event.Event) {
	if e.Kind == event.HandoverRequested && e.Via == 0 {
		e.Via = event.ViaTakeover
	}
}

func BenchmarkNext(b *testing.B) {
	s := New(Config{Start: monday})
	b.ReportAllocs()
	for b.Loop() {
		s.Next()
	}
}

func BenchmarkNextBusy(b *testing.B) {
	s := New(Config{Start: monday, ChatsPerHour: 2e6})
	b.ReportAllocs()
	for b.Loop() {
		s.Next()
	}
}

// cancelling ends a context with the first write.
type cancelling struct{ cancel context.CancelFunc }

func (c cancelling) Write(b []byte) (int, error) { c.cancel(); return len(b), nil }

func TestEndlessEventsEnd(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	if err := New(Config{Start: monday}).NDJSON(ctx, cancelling{cancel}, -1); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}

func TestIDs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := idGenerator{
			prefix: 'x',
			chars:  rapid.UintRange(2, 3).Draw(t, "chars"),
			key:    rapid.Uint64().Draw(t, "key"),
		}
		all := uint64(1) << (5 * s.chars)
		seen := make(map[string]bool, all)
		for range all {
			seen[s.new()] = true
		}
		assert.False(t, uint64(len(seen)) != all, "%d ids of %d", len(seen), all)
	})
}

// TestDevices compares the labels with what the exporter derives: one person must not be two users.
func TestDevices(t *testing.T) {
	for _, list := range devices {
		for _, d := range list {
			if d.userAgent == "" {
				continue
			}
			ua := useragent.Parse(d.userAgent)
			kind := map[bool]string{ua.Mobile: "mobile", ua.Tablet: "tablet", ua.Desktop: "desktop"}[true]
			assert.False(t, kind != d.kind || ua.Name != d.browser, "%s gives %s %s, not %s %s", d.userAgent, kind, ua.Name, d.kind, d.browser)
		}
	}
}

// TestOtherFields takes a field out of the script: every value of it occurs all the same, and it is absent now and then.
func TestOtherFields(t *testing.T) {
	without := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(scripted), func(s string) bool { return s == name })
	}
	causes, inputs := newOtherFields(1, without("cause")), newOtherFields(1, without("input"))
	seen := map[string]int{}
	for range 200 {
		request, message := event.Event{Kind: event.HandoverRequested}, event.Event{Kind: event.MessageUser}
		causes.fill(&request)
		causes.fill(&message)
		require.False(t, message.Input != 0, "a field of the script is filled")
		inputs.fill(&message)
		seen[request.Cause.String()]++
		seen[message.Input.String()]++
	}
	for _, f := range event.Fields() {
		for _, v := range f.Values {
			assert.False(t, (f.Name == "cause" || f.Name == "input") && seen[v] == 0, "%s is never %s", f.Name, v)
		}
	}
	if seen[""] < 50 || seen["text"] < 100 { // no cause, and the default of input
		t.Errorf("absent too rarely: %v", seen)
	}
}

// An incident changes what it names, while it lasts.
func TestIncidents(t *testing.T) {
	answers := func(e *event.Event) bool { return e.Kind == event.MessageBot && !e.Proactive }
	for kind, c := range map[string]struct {
		fewer, as func(*event.Event) bool // what there is no more of, and what goes on
	}{
		silentBot:   {answers, func(e *event.Event) bool { return e.Kind == event.MessageUser || e.Proactive }},
		noHandover:  {func(e *event.Event) bool { return e.Kind == event.HandoverRequested }, answers},
		noTraffic:   {func(*event.Event) bool { return true }, nil},
		wrongVotes:  {func(e *event.Event) bool { return e.Kind == event.CSATSubmitted && e.Score <= e.Scale }, answers},
		holiday:     {func(e *event.Event) bool { return e.Kind == event.ChatStarted }, nil},
		slowAnswers: {func(e *event.Event) bool { return e.Kind == event.LLMCalled && e.Duration < uint64(2*second) }, answers},
	} {
		t.Run(kind, func(t *testing.T) {
			var list Incidents
			require.NoError(t, list.Set(kind+"@2026-03-02T13:00:00Z/1h"))
			s := New(Config{Seed: 1, Start: monday.Add(12 * time.Hour), Incidents: list})
			var fewer, as [3]int // before, during, after
			for {
				at, e := s.Next()
				hour, minute := at.Hour()-12, at.Minute()
				if hour == len(as) {
					break
				}
				if minute < 10 { // chats in progress
					continue
				}
				if c.fewer(e) {
					fewer[hour]++
				}
				if c.as != nil && c.as(e) {
					as[hour]++
				}
			}
			require.Less(t, 3*fewer[1], min(fewer[0], fewer[2]), "%v", fewer)
			if c.as != nil {
				require.Greater(t, 2*as[1], max(as[0], as[2]), "%v", as)
			}
		})
	}
}

func TestIncidentsAddUp(t *testing.T) {
	var list Incidents
	for _, kind := range incidents {
		require.NoError(t, list.Set(kind+"@2026-03-02T13:00:00Z/1h"))
		require.Equal(t, Incident{kind, monday.Add(13 * time.Hour), time.Hour}, list[len(list)-1])
	}
	require.Len(t, list, len(incidents))
}

func TestWrongIncidents(t *testing.T) {
	for _, text := range []string{"", "silent-bot", "silent@2026-03-02T13:00:00Z/1h", "silent-bot@13:00/1h", "silent-bot@2026-03-02T13:00:00Z", "silent-bot@2026-03-02T13:00:00Z/-1h"} {
		require.ErrorContains(t, new(Incidents).Set(text), "such as silent-bot@2026-01-08T10:00:00Z/2h", text)
	}
}
