package mistakes

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

const testTime int64 = 1e18

func observeAt(d *Detector, stored int64, e event.Event, misnamed ...event.Misnamed) {
	cfg := session.Defaults()
	d.Observe(&e, misnamed, stored, &cfg)
}

func TestEachMistakeInFieldsGetsOneWarning(t *testing.T) {
	d := NewDetector(slog.New(slog.DiscardHandler))
	misnamed := []event.Misnamed{{Key: "lang", Field: "language"}, {Key: "text"}}
	for i := range 20 {
		id := fmt.Sprint("id-", i+1)
		for _, e := range []event.Event{
			{Bot: "placeholder", Chat: id, User: "guest"}, // also a shared ID
			{Bot: "placeholder", Channel: "app", Chat: id, User: "{{id}}"},
			{Bot: "traced", Source: "/opentelemetry/a", Chat: "null", User: "null", Message: "null"},
			{Bot: "shared-1", Chat: id, User: "u-1", Message: "question"},
			{Bot: "shared-2", Chat: id, User: "u-1"},
		} {
			e.Kind = event.MessageUser
			observeAt(d, testTime, e)
		}
		observeAt(d, testTime, event.Event{Kind: event.MessageBot, Bot: "misnamed", Chat: id}, misnamed...)
		d.ObserveRejected(&event.Reject{Reason: event.InvalidValue, Field: "data.message"}, nil, testTime)
		d.ObserveRejected(&event.Reject{Reason: event.MissingField, Field: "data.chat", ReceiverRejected: 1}, nil, testTime)
		d.ObserveRejected(&event.Reject{Reason: event.MissingField, Field: "data.bot"}, misnamed, testTime)
	}
	golden.File(t, "testdata/event_fields.txt", strings.Join(d.Warnings(EventFields, testTime), "\n")+"\n")
	require.Equal(t, []string{"misnamed", "placeholder", "shared-1", "shared-2", "traced"}, d.Bots(EventFields, testTime))
}

func TestWarningsAreListedByBotForAnHour(t *testing.T) {
	var log strings.Builder
	d := NewDetector(slog.New(slog.NewTextHandler(&log, nil)))
	send := func(stored int64) {
		for _, source := range []string{"/opentelemetry/a", "/a"} {
			ahead := stored + int64(6*time.Minute)
			behind := stored - int64(6*time.Minute)
			observeAt(d, stored, event.Event{Kind: event.MessageUser, Source: source, Bot: "shop", User: "guest", HasTime: true, Time: ahead})
			observeAt(d, stored, event.Event{Kind: event.LLMCalled, Source: source, Bot: "bank", HasTime: true, Time: behind})
		}
	}
	send(testTime)
	send(testTime - 5) // an earlier time does not shorten a warning
	end := testTime + int64(time.Hour)
	want := map[string][]string{"shop": {"Counted twice", "Timestamps", "Event fields"}}
	require.Equal(t, want, d.ByBot(end-1))
	require.Empty(t, d.ByBot(end))
	line := `level=WARN msg="chats are counted twice: ` + DoubleCountHint + `" bot=shop`
	require.Equal(t, 1, strings.Count(log.String(), line))
	send(end)
	require.Equal(t, want, d.ByBot(end))
	require.Equal(t, 2, strings.Count(log.String(), line))
}

func TestWarningsDoNotAliasThePayload(t *testing.T) {
	payload := []byte(`{"specversion":"1.0","id":"1","source":"/a","type":"bot.message.user","time":"2030-01-01T00:00:00Z",` +
		`"data":{"bot":"shop","channel":"web","chat":"c-1","user":"guest"}}`)
	var e event.Event
	require.NoError(t, event.NewDecoder(event.Config{}).Decode(nil, payload, &e))
	d := NewDetector(slog.New(slog.DiscardHandler))
	observeAt(d, testTime, e)
	clock := d.Warnings(Timestamps, testTime)
	clear(payload)
	require.Equal(t, map[string][]string{"shop": {"Timestamps", "Event fields"}}, d.ByBot(testTime))
	require.Equal(t, clock, d.Warnings(Timestamps, testTime))
}
