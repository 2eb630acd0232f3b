package main

import (
	"context"
	"testing"
	"uuid"

	sdk "github.com/cloudevents/sdk-go/protocol/nats_jetstream/v2"
	cloudevents "github.com/cloudevents/sdk-go/v2"
	"github.com/cloudevents/sdk-go/v2/binding"
	"github.com/stretchr/testify/require"
)

// Events published with the CloudEvents SDK for Go must be counted in both of its encodings:
// structured mode (attributes in the JSON body) and binary mode (attributes in headers).
func TestEventsFromTheCloudEventsSDKAreCounted(t *testing.T) {
	url, _ := startBroker(t)
	sender, err := sdk.NewSender(url, "BOT_EVENTS", "bot.events.sdk.web", nil, nil)
	require.NoError(t, err)
	defer sender.Close(t.Context())
	client, err := cloudevents.NewClient(sender, cloudevents.WithTimeNow(), cloudevents.WithUUIDs())
	require.NoError(t, err)
	d := startServe(t, "--nats.url="+url, "--storage.path="+t.TempDir())
	send := func(ctx context.Context, kind string, data map[string]any) {
		e := cloudevents.NewEvent()
		e.SetID(uuid.New().String())
		e.SetSource("/bots/ü?x=1")
		e.SetType("bot." + kind)
		data["bot"], data["channel"], data["chat"], data["user"] = "sdk", "web", "c-1", "ü"
		require.NoError(t, e.SetData(cloudevents.ApplicationJSON, data))
		require.False(t, cloudevents.IsUndelivered(client.Send(ctx, e)))
	}
	for _, ctx := range []context.Context{binding.WithForceStructured(t.Context()), binding.WithForceBinary(t.Context())} {
		send(ctx, "message.user", map[string]any{})
		send(ctx, "message.bot", map[string]any{"fallback": true})
		send(ctx, "csat.submitted", map[string]any{"score": 4})
		send(ctx, "csat.submitted", map[string]any{"score": 9})
	}
	d.waitForSequence(8)
	text := d.kpis()
	require.EqualValues(t, 2, metricValue(text, "bot_messages_total", `bot="sdk"`, `sender="user"`), text)
	require.EqualValues(t, 2, metricValue(text, "bot_fallbacks_total"))
	require.EqualValues(t, 2, metricValue(text, "bot_events_total", `kind="csat.submitted"`))
	require.EqualValues(t, 4, metricValue(text, "bot_csat_score_sum"), "a repeated rating must count once")
	require.EqualValues(t, 2, metricValue(text, "bot_events_rejected_total", `reason="invalid_value"`))
	require.EqualValues(t, 2, metricValue(text, "bot_events_rejected_total"))
	require.Zero(t, metricValue(text, "bot_events_clamped_total"))
}
