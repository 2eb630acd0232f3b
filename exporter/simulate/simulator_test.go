package simulate

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/mileusna/useragent"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var monday = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// requireSameEvent is require.Equal for events. It avoids reflection if they are equal, because tests compare many events.
func requireSameEvent(t *testing.T, want, got *event.Event) {
	if *got != *want {
		t.Helper()
		require.Equal(t, *want, *got)
	}
}

func TestEventsAreValidOrderedAndUnique(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday})
	d := event.NewDecoder(event.Config{})
	ids, chats := map[string]bool{}, map[string]string{}
	before := monday
	var line []byte
	n := 200_000
	if testing.Short() {
		n = 20_000
	}
	for range n {
		at, e := s.Next()
		require.False(t, at.Before(before), "%v after %v", at, before)
		before = at
		line = AppendLine(nil, at, e, "")
		var got event.Event
		if err := d.Decode(nil, line, &got); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		applyDefaults(e)
		requireSameEvent(t, e, &got)
		require.False(t, ids[e.ID], "duplicate event ID: %s", line)
		ids[e.ID] = true
		if e.Message != "" && e.Kind != event.FeedbackGiven {
			require.False(t, ids[e.Message], "duplicate message ID: %s", line)
			ids[e.Message] = true
		}
		if e.Chat == "" {
			require.Equal(t, event.Custom, e.Kind, "event without a chat: %s", line)
			continue
		}
		place := e.Bot + " " + e.Channel
		if was, found := chats[e.Chat]; found && was != place {
			t.Fatalf("chat on two bots or channels: %s", line)
		}
		chats[e.Chat] = place
	}
}

// applyDefaults fills in the defaults that the decoder sets.
func applyDefaults(e *event.Event) {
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

// cancelingWriter cancels a context on the first write.
type cancelingWriter struct{ cancel context.CancelFunc }

func (c cancelingWriter) Write(b []byte) (int, error) { c.cancel(); return len(b), nil }

func TestNDJSONStopsOnCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	require.ErrorIs(t, New(Config{Start: monday}).NDJSON(ctx, cancelingWriter{cancel}, -1), context.Canceled)
}

func TestIDsDoNotRepeat(t *testing.T) {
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
		assert.EqualValues(t, all, len(seen), "number of distinct IDs")
	})
}

// Each simulated device must have the device type and browser name that the exporter derives from
// its User-Agent. Otherwise, one user would be counted twice.
func TestDeviceLabelsMatchUserAgents(t *testing.T) {
	for _, list := range devices {
		for _, d := range list {
			if d.userAgent == "" {
				continue
			}
			ua := useragent.Parse(d.userAgent)
			kind := map[bool]string{ua.Mobile: "mobile", ua.Tablet: "tablet", ua.Desktop: "desktop"}[true]
			assert.Equal(t, d.kind, kind, d.userAgent)
			assert.Equal(t, d.browser, ua.Name, d.userAgent)
		}
	}
}

// An enum field that the simulated chats do not set must be filled at random, so that every value
// occurs and the field is sometimes absent. The test imitates such fields by removing "cause" and
// "input" from the list of scripted fields.
func TestUnscriptedEnumFieldsAreFilled(t *testing.T) {
	without := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(scripted), func(s string) bool { return s == name })
	}
	causes, inputs := newOtherFields(1, without("cause")), newOtherFields(1, without("input"))
	seen := map[string]int{}
	for range 200 {
		request, message := event.Event{Kind: event.HandoverRequested}, event.Event{Kind: event.MessageUser}
		causes.fill(&request)
		causes.fill(&message)
		require.Zero(t, message.Input, "a scripted field was filled")
		inputs.fill(&message)
		seen[request.Cause.String()]++
		seen[message.Input.String()]++
	}
	for _, f := range event.Fields() {
		if f.Name != "cause" && f.Name != "input" {
			continue
		}
		for _, v := range f.Values {
			assert.Positive(t, seen[v], "%s is never %s", f.Name, v)
		}
	}
	assert.GreaterOrEqual(t, seen[""], 50, "events without a cause")
	assert.GreaterOrEqual(t, seen["text"], 100, "events with the default input")
}

func TestIncidentSuppressesEventsOnlyWhileItLasts(t *testing.T) {
	answers := func(e *event.Event) bool { return e.Kind == event.MessageBot && !e.Proactive }
	for kind, c := range testutil.SampleMap(2, map[string]struct {
		suppressed, unaffected func(*event.Event) bool // events that the incident suppresses, and events that continue
	}{
		silentBot:   {answers, func(e *event.Event) bool { return e.Kind == event.MessageUser || e.Proactive }},
		noHandover:  {func(e *event.Event) bool { return e.Kind == event.HandoverRequested }, answers},
		noTraffic:   {func(*event.Event) bool { return true }, nil},
		wrongVotes:  {func(e *event.Event) bool { return e.Kind == event.CSATSubmitted && e.Score <= e.Scale }, answers},
		holiday:     {func(e *event.Event) bool { return e.Kind == event.ChatStarted }, nil},
		slowAnswers: {func(e *event.Event) bool { return e.Kind == event.LLMCalled && e.Duration < uint64(2*second) }, answers},
	}) {
		t.Run(kind, func(t *testing.T) {
			var list Incidents
			require.NoError(t, list.Set(kind+"@2026-03-02T13:00:00Z/1h"))
			s := New(Config{Seed: 1, Start: monday.Add(12 * time.Hour), Incidents: list})
			var suppressed, unaffected [3]int // before, during, after
			for {
				at, e := s.Next()
				hour, minute := at.Hour()-12, at.Minute()
				if hour == len(unaffected) {
					break
				}
				if minute < 10 { // skip the start of each hour, when chats from the previous hour are still running
					continue
				}
				if c.suppressed(e) {
					suppressed[hour]++
				}
				if c.unaffected != nil && c.unaffected(e) {
					unaffected[hour]++
				}
			}
			require.Less(t, 3*suppressed[1], min(suppressed[0], suppressed[2]), "%v", suppressed)
			if c.unaffected != nil {
				require.Greater(t, 2*unaffected[1], max(unaffected[0], unaffected[2]), "%v", unaffected)
			}
		})
	}
}

func TestIncidentFlagIsRepeatable(t *testing.T) {
	var list Incidents
	for _, kind := range incidents {
		require.NoError(t, list.Set(kind+"@2026-03-02T13:00:00Z/1h"))
		require.Equal(t, Incident{kind, monday.Add(13 * time.Hour), time.Hour}, list[len(list)-1])
	}
	require.Len(t, list, len(incidents))
}

func TestInvalidIncidentsAreRejected(t *testing.T) {
	for _, text := range []string{"", "silent-bot", "silent@2026-03-02T13:00:00Z/1h", "silent-bot@13:00/1h", "silent-bot@2026-03-02T13:00:00Z", "silent-bot@2026-03-02T13:00:00Z/-1h"} {
		require.ErrorContains(t, new(Incidents).Set(text), "such as silent-bot@2026-01-08T10:00:00Z/2h", text)
	}
}
