package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// fewCanaryChats returns the events of ten chats for each of the sources /v1 and /v2, and one later event.
func fewCanaryChats() (events []string) {
	add := func(age time.Duration, source, kind, data string) {
		events = append(events, fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":%q,"type":"bot.%s","time":%q,`+
			`"data":{"bot":"shop","channel":"web",%s}}`, len(events), source, kind, time.Now().Add(-age).UTC().Format(time.RFC3339), data))
	}
	for i := range 20 {
		for _, kind := range []string{"message.user", "message.bot", "chat.ended"} {
			add(time.Hour-time.Duration(i)*time.Second, fmt.Sprint("/v", 1+i%2), kind, fmt.Sprintf(`"chat":"c%d","user":"u%[1]d"`, i))
		}
	}
	add(0, "/v1", "custom", `"event":"ping"`)
	return events
}

func TestTooFewFlagChoosesTheExitCode(t *testing.T) {
	file := testutil.TempFile(t, "events.ndjson", strings.Join(fewCanaryChats(), "\n"))
	for args, want := range map[string]string{
		"--new=/v2":                                  `too few chats(?s:.*)exit code 4\n$`,
		"--new=/v2 --too-few=fail":                   `too few chats(?s:.*)exit code 4\n$`,
		"--new=/v2 --too-few=pass":                   `too few chats(?s:.*)because --too-few=pass is set\.\n$`,
		"--new=/v2 --too-few=wait":                   `too few chats(?s:.*)Checking only once.*\nexit code 4\n$`,
		"--new=/v3":                                  `no chats found.*\nexit code 1\n$`,
		"--new=/v3 --too-few=pass":                   `no chats found.*\nexit code 1\n$`,
		"--new=/v3 --too-few=wait":                   `no chats found.*\nexit code 1\n$`,
		"--new=/v2 --too-few=maybe":                  `exit code 2\n$`,
		"--new=/v2 --too-few=wait --wait-timeout=0s": `invalid --wait-timeout=0s.*\nexit code 2\n$`,
	} {
		t.Run(args, func(t *testing.T) { require.Regexp(t, want, transcript(t, "verdict --old=/v1 "+file+" "+args)) })
	}
}

func TestVerdictWaitsOnTheStream(t *testing.T) {
	testutil.Slow(t)
	url, nc := startBroker(t)
	for _, event := range fewCanaryChats() {
		_, err := nc.Request("bot.events.shop.web", []byte(event), proctest.Timeout)
		require.NoError(t, err)
	}
	wait := func(args ...string) []string {
		return append([]string{"verdict", "--too-few=wait", "--old=/v1", "--nats.url=" + url}, args...)
	}
	t.Run("one result at the deadline", func(t *testing.T) {
		output := filepath.Join(t.TempDir(), "verdict.json")
		code, out, stderr := runCommand(t, "", wait("--new=/v2", "--wait-timeout=1s", "--output="+output)...)
		require.Equal(t, 4, code, stderr)
		require.Empty(t, out)
		require.Contains(t, stderr, "The deadline has passed without a verdict.")
		text, err := os.ReadFile(output)
		require.NoError(t, err)
		var result struct{ Verdict string }
		require.NoError(t, json.Unmarshal(text, &result))
		require.Equal(t, "too few chats", result.Verdict)
	})
	t.Run("a version without chats fails at the deadline", func(t *testing.T) {
		code, _, stderr := runCommand(t, "", wait("--new=/v3", "--wait-timeout=1s")...)
		require.Equal(t, 1, code, stderr)
		require.Contains(t, stderr, "The deadline has passed without a verdict.\nbot-exporter: no chats found")
	})
	t.Run("a period in the past is checked once", func(t *testing.T) {
		code, _, stderr := runCommand(t, "", wait("--new=/v2", "--to=30m")...)
		require.Equal(t, 4, code, stderr)
		require.NotContains(t, stderr, "Checking again")
	})
	t.Run("a signal ends the wait", func(t *testing.T) {
		p := startProgram(t, wait("--new=/v3")...)
		p.Until("the command waits", func() bool { return strings.Contains(p.Err.String(), "Checking again") })
		require.Equal(t, 1, p.Stop(syscall.SIGTERM))
		require.Contains(t, p.Err.String(), "stopped waiting for a verdict")
		require.Empty(t, p.Out.String())
	})
}
