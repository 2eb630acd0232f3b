package analysistest

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/input/inputfile"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// The stream that the commands read by default.
const streamName, subjects = "BOT_EVENTS", "bot.events.>"

// StreamInput returns the default stream on a connection. The stream counts as large if it has more messages than the budget.
func StreamInput(conn jetstream.Config, budget uint64) *input.Events {
	in := input.Events{Std: console.Stdio{Err: io.Discard}, Config: config.Defaults(), NATS: conn, Budget: budget}
	in.Stream = jetstream.Options{Stream: streamName, Subjects: []string{subjects}}
	return in.WithoutLog()
}

// Serve is like ServeEvents, but returns the settings for connecting to the server.
func Serve(t testing.TB, events string) jetstream.Config {
	t.Helper()
	return jetstream.Config{URLs: []string{ServeEvents(t, events).URL()}}
}

// OpenFile returns an open file of events, or an open chat log.
func OpenFile(t *testing.T, name string) *input.Events {
	t.Helper()
	in := StreamInput(jetstream.Config{}, 0)
	in.File = &inputfile.File{Name: name, Config: in.Config, Std: in.Std, Logger: in.Log}
	in.File.ChatLog = chatlog.Options{Zone: time.UTC, Bot: "bot", Session: &in.Config.KPIs.Session}
	t.Cleanup(in.Close)
	require.NoError(t, in.File.Open(t.Context()))
	return in
}
