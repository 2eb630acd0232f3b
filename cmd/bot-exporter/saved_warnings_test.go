package main

import (
	"fmt"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
)

func TestWarningAboutMiscountedChatsSurvivesARestartButNotANewMapping(t *testing.T) {
	testutil.Slow(t)
	const warning = "Miscounted chats"
	team := startTeamNATS(t)
	_, err := team.js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "TEAM", Subjects: []string{"team"}})
	require.NoError(t, err)
	messages := 0
	publish := func(kind, chat string) {
		_, err := team.js.Publish(t.Context(), "team", fmt.Appendf(nil, `{"type":%q,"chat":%q}`, kind, chat))
		require.NoError(t, err)
		messages++
	}
	for i := range 20 {
		publish("message.user", fmt.Sprint("chat-", i))
		publish("handover.requested", fmt.Sprint("chat-", i))
		publish("handover.accepted", fmt.Sprint("ticket-", i))
	}
	storage := "--storage.path=" + t.TempDir()
	statusPage := func(mapping string) string {
		d := startServe(t, "--nats.url="+team.URL(), "--nats.stream=TEAM", storage, desksim.Flags(t, mapping, "")[0])
		d.Ready()
		d.Applied(messages)
		page := d.page("/")
		require.Zero(t, d.Stop(syscall.SIGTERM))
		return page
	}
	const mapping = `{type, chat, user: .chat, bot: "shop", channel: "web"}`
	for range 3 {
		require.Contains(t, statusPage(mapping), warning)
	}
	require.NotContains(t, statusPage(mapping+` | .chat |= ltrimstr("ticket-")`), warning)
}
