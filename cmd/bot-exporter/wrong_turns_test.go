package main

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

// Variables that Kubernetes or container images set must not cause a warning.
func TestUnknownVariablesCauseAWarning(t *testing.T) {
	t.Setenv("BOT_EXPORTER_TIMEZONE", "Europe/Rome")
	t.Setenv("BOT_EXPORTER_USER_KEY_FILE", "key")
	t.Setenv("BOT_EXPORTER_TIME_ZONE", "UTC")
	t.Setenv("BOT_EXPORTER_NATS_SERVERS", "nats")
	for _, name := range []string{"SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_METRICS", "PORT", "PORT_9850_TCP", "PORT_9850_TCP_ADDR", "RECEIVER_SERVICE_HOST", "VERSION"} {
		t.Setenv("BOT_EXPORTER_"+name, "x")
	}
	code, _, text := runProgram(t, "", "check-config")
	require.Zero(t, code)
	require.ElementsMatch(t, []string{
		"bot-exporter: BOT_EXPORTER_TIMEZONE is no variable of bot-exporter, and has no effect; did you mean BOT_EXPORTER_TIME_ZONE?",
		"bot-exporter: BOT_EXPORTER_USER_KEY_FILE is no variable of bot-exporter, and has no effect; did you mean BOT_EXPORTER_USERS_KEY_FILE?",
		"bot-exporter: BOT_EXPORTER_NATS_SERVERS is no variable of bot-exporter, and has no effect",
	}, lines(text))
}

func TestServeExplainsThatTheWebAddressIsInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	code, _, text := runProgram(t, "", "serve", "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+t.TempDir(), "--web.listen-address="+l.Addr().String())
	require.NotZero(t, code)
	require.Contains(t, text, "address already in use; does bot-exporter run already? --web.listen-address takes another address")
}
