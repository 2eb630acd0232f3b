package main

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// timeMapping returns the flag for a mapping that passes on the field ts.
func timeMapping(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "time.jq")
	require.NoError(t, os.WriteFile(path, []byte(`{bot: "shop", channel: "web", chat, user: .chat, time: .ts, type: "message.user"}`), 0o600))
	return "--mapping.file=" + path
}

func TestDataDirectoryKeepsTheZoneThatItTookFromTZ(t *testing.T) {
	team := startTeamNATS(t).withStream(jetstream.StreamConfig{})
	dir := t.TempDir()
	mapping := timeMapping(t)
	lima, err := time.LoadLocation("America/Lima")
	require.NoError(t, err)
	sent := time.Now().In(lima)
	team.publish(&nats.Msg{Subject: "support.all", Data: fmt.Appendf(nil, `{"chat":"c","ts":%q}`, sent.Format(time.DateTime))})

	offsetWith := func(tz string, flags ...string) time.Duration {
		t.Setenv("TZ", tz)
		d := team.serve(dir, append(flags, mapping)...)
		team.awaitCounted(d)
		assert.EqualValues(t, 1, d.value("bot_traffic_messages_total", sent.Format(`hour="15"`)))
		offset := d.value("bot_exporter_time_zone_offset_seconds")
		require.Zero(t, d.Stop(syscall.SIGTERM))
		return time.Duration(offset) * time.Second
	}
	assert.Equal(t, -5*time.Hour, offsetWith("America/Lima"))
	assert.Equal(t, -5*time.Hour, offsetWith("Asia/Tokyo"))
	assert.Equal(t, 9*time.Hour, offsetWith("America/Lima", "--time.zone=Asia/Tokyo"))
}

func TestCommandsReadLocalTimesInAStream(t *testing.T) {
	team := startTeamNATS(t).withStream(jetstream.StreamConfig{})
	lima, err := time.LoadLocation("America/Lima")
	require.NoError(t, err)
	sent := time.Now().Add(-time.Minute).In(lima).Truncate(time.Second)
	team.publish(&nats.Msg{Subject: "support.all", Data: fmt.Appendf(nil, `{"chat":"c","ts":%q}`, sent.Format(time.DateTime))})
	flags := []string{"--nats.url=" + team.URL(), "--nats.stream=SUPPORT", "--time.zone=America/Lima", timeMapping(t)}

	_, out, stderr := runCommand(t, "", append([]string{"check", "--nats"}, flags...)...)
	assert.Contains(t, out, sent.UTC().Format(time.RFC3339), stderr)
	_, out, stderr = runCommand(t, "", append([]string{"chats", "--from=1d"}, flags...)...)
	assert.Contains(t, out, sent.Format(time.RFC3339), stderr)
}

func TestCommandsSayThatTimesInAPlainFileAreUTC(t *testing.T) {
	const message, warning = `{"chat":"c","ts":"2026-12-21 09:00:00"}`, "times without a zone are read as UTC"
	for _, args := range [][]string{{"check", "-"}, {"report", "--events=-", "--from=2026-12-21", "--to=2026-12-21"}} {
		t.Run(args[0], func(t *testing.T) {
			_, out, stderr := runCommand(t, message, append(args, timeMapping(t), "--time.zone=America/Lima")...)
			assert.Contains(t, out+stderr, warning)
			_, out, stderr = runCommand(t, message, append(args, timeMapping(t))...)
			assert.NotContains(t, out+stderr, warning)
		})
	}
}
