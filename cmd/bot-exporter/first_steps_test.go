package main

import (
	"fmt"
	"html"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestEmptyStatusPageShowsACommandThatSendsAnEvent(t *testing.T) {
	testutil.Slow(t)
	d := startServe(t, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+t.TempDir(), "--receive",
		"--receive.listen-address=127.0.0.1:0", "--config.file="+testutil.TempFile(t, "c.yml", `events: {type_prefix: "it's."}`))
	receiver := "http://" + d.Find(receiverAddress) + "/"
	var page string
	waitForPage := func(text string) {
		d.Until("the status page contains "+text, func() bool {
			_, page = d.Get("/")
			return strings.Contains(page, text)
		})
	}
	waitForPage("<code>" + receiver + "</code>")
	command := regexp.MustCompile(`<pre><code>(curl .*?)</code>`).FindStringSubmatch(page)
	require.NotNil(t, command, page)
	proctest.Run(t, exec.Command("sh", "-c", html.UnescapeString(command[1])))

	waitForPage(">demo<")
	require.NotContains(t, page, "curl")
	require.Contains(t, html.UnescapeString(page), "<code>it's.llm.called</code>")
}

// The rejected event is older than the messages that the check command reads by default, and the
// other events are valid only with the configuration file.
func TestWarningAboutRejectedEventsNamesACommandThatShowsThem(t *testing.T) {
	testutil.Slow(t)
	url, nc := startBroker(t)
	events := []string{"{}"}
	for id := range 1100 {
		events = append(events, fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"acme.message.user",`+
			`"time":"2026-03-02T09:00:00Z","data":{"bot":"shop","channel":"web","chat":"c-%[1]d","user":"u-%[1]d"}}`, id))
	}
	for _, e := range events {
		_, err := nc.Request("bot.events.shop", []byte(e), proctest.Timeout)
		require.NoError(t, err)
	}
	config := "--config.file=" + testutil.TempFile(t, "my settings.yml", "events: {type_prefix: acme.}")
	for name, input := range map[string]string{
		"stream": "--nats.url=" + url,
		"file":   testutil.TempFile(t, "my events.ndjson", strings.Join(events, "\n")),
	} {
		t.Run(name, func(t *testing.T) {
			code, _, log := runProgram(t, "", "chats", config, input)
			require.Zero(t, code, log)
			command := regexp.MustCompile(`command="(.*)" events=1\n`).FindStringSubmatch(log)
			require.NotNil(t, command, log)
			shell := exec.Command("sh", "-c", command[1])
			shell.Dir, shell.Env = t.TempDir(), append(os.Environ(), asProgram+"=1")
			pasted := proctest.Start(t, shell)
			require.Equal(t, 1, pasted.ExitCode(), pasted)
			require.Contains(t, pasted.Err.String(), "1101 events, 1 rejected")
		})
	}
}

func TestAnalysisCommandsSayThatTheStreamIsEmpty(t *testing.T) {
	url, _ := startBroker(t)
	for _, command := range []string{"verdict --bot=shop", "verdict", "chats --bot=shop"} {
		t.Run(command, func(t *testing.T) {
			code, _, text := runProgram(t, "", append(strings.Fields(command), "--nats.url="+url)...)
			require.Equal(t, 1, code)
			require.Contains(t, text, "found no events to analyze")
		})
	}
}
