package deploytest

import (
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// brokerWithPast returns the URL of a NATS server whose stream has old messages, from which an exporter learns what is usual.
func brokerWithPast(t *testing.T, past []embedded.Message) string {
	t.Helper()
	server := natstest.Embedded(t)
	settings := jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}, MaxAge: 30 * 24 * time.Hour}
	require.NoError(t, server.Restore(t.Context(), settings.Config(), slices.Values(past)))
	return server.URL()
}

func storedMessage(e *event.Event, at time.Time) embedded.Message {
	return embedded.Message{Subject: "bot.events." + e.Bot + "." + e.Channel, Stored: at, Data: e.AppendJSON(nil, "")}
}

// speedUp scales all durations in rules, so that a minute takes the given time. Label values stay the same.
func speedUp(t *testing.T, rules string, minute time.Duration) string {
	t.Helper()
	pattern := regexp.MustCompile(`(\[|:|offset |for: |interval: )(\d+[mhd])\b`)
	return pattern.ReplaceAllStringFunc(rules, func(match string) string {
		parts := pattern.FindStringSubmatch(match)
		length, err := model.ParseDuration(parts[2])
		require.NoError(t, err)
		return parts[1] + (length / model.Duration(time.Minute/minute)).String()
	})
}
