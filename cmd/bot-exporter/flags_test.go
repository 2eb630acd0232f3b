package main

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A value means one thing, however it is written, or stays as it is.
func TestMeaning(t *testing.T) {
	for text, want := range map[string]string{
		" WARN\r": "warn", "Yes": "true", "ON": "true", "no": "false", "Off": "false", "1d": "24h0m0s", "0.5h": "30m0s", "90s": "1m30s", "1h30m": "1h30m0s", "2w": "336h0m0s",
		"5M": "5M", "1D": "1D", "1.5d": "1.5d", "-1s": "-1s", "": "", "Remote-Write": "remote-write",
	} {
		require.Equal(t, want, meaning(text), text)
	}
}

// Health asks where the exporter listens: at the first address by TCP.
func TestAddressed(t *testing.T) {
	for text, want := range map[string]string{
		":9850": "http://:9850", "vsock://:1, 127.0.0.1:2,127.0.0.1:3": "http://127.0.0.1:2", "[::1]:2\n127.0.0.1:1": "http://[::1]:2",
		"http://host:1/x": "http://host:1/x", "host": "host", "https://host": "https://host",
	} {
		require.Equal(t, want, addressed(text), text)
	}
}

// What a page of the exporter gives to copy gets through a shell as it is.
func TestQuoted(t *testing.T) {
	values := []string{"nats://a:1,nats://b:2", "bot.*.>", "$JS.x.API", "it's me", "/a b/c", "~/c", "#1", `a\b`, "a;b", "a&b", `"a"`, "(a)", "{a,b}", "[ab]", "`a`", "!a", "<a|b"}
	script := "printf '%s\\n'"
	for _, v := range values {
		script += " " + quoted(v)
	}
	require.Equal(t, values, lines(proctest.Run(t, exec.Command("sh", "-c", script))))
}
