package main

import (
	"fmt"
	"html"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// This test acts as a bot that sends events with common mistakes and ignores the HTTP responses.
// Each mistake must appear on the status page, or in the output of the check command that the page
// suggests.
func TestStatusPageRevealsCommonMistakes(t *testing.T) {
	testutil.Slow(t)
	d := startServe(t, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+t.TempDir(), "--receive", "--receive.listen-address=127.0.0.1:0")
	address := d.Find(receiverAddress)
	send := func(text string) {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+address, strings.NewReader(text))
		require.NoError(t, err)
		status, _ := proctest.Do(http.DefaultClient, request)
		require.NotZero(t, status)
	}
	n := 0
	sendChanged := func(change ...string) {
		n++
		text := fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/bots/a","type":"bot.message.user","data":{"bot":"shop","channel":"web","chat":"c-%d","user":"u-%d"}}`, n, n, n)
		changed := strings.NewReplacer(change...).Replace(text)
		if len(change) > 0 {
			require.NotEqual(t, text, changed)
		}
		send(changed)
	}
	ago := func(d time.Duration) string { return `"time":"` + time.Now().Add(-d).Format(time.RFC3339) + `","type"` }
	for i := range 5 {
		sendChanged()
		sendChanged("/bots/a", "/bots/b")                         // two sources with the same bot name
		sendChanged("message.user", "mesage.user")                // misspelled event type
		sendChanged(fmt.Sprintf(`"c-%d"`, n+1), "7")              // number instead of a string
		sendChanged(`"chat"`, `"chat_id"`)                        // misnamed field
		sendChanged(fmt.Sprintf(`"id":"%d",`, n+1), "")           // missing ID
		sendChanged(fmt.Sprintf(`"id":"%d"`, n+1), `"id":"same"`) // constant ID
		sendChanged("}}", "}")                                    // truncated JSON
		sendChanged(`"type"`, ago(72*time.Hour), "shop", "old")   // clock three days behind
		sendChanged(`"type"`, ago(-2*time.Hour), "shop", "ahead") // clock in the wrong time zone
		sendChanged(fmt.Sprintf("u-%d", n+1), "undefined")        // unset template variable
		sendChanged("shop", "trial", `"user"`, `"env":"test","user"`)
		send(fmt.Sprintf(`{"specversion":"1.0","id":"t%d","source":"/bots/a","type":"bot.tool.called","data":{"bot":"shop","channel":"web","tool":"crm","duration":1250}}`, i))
	}
	page := ""
	d.Until("the status page lists the rejected events", func() bool {
		_, page = d.Get("/")
		return strings.Count(page, "(rejected by the receiver)") >= 6
	})
	for _, row := range []string{"unknown_type</td><td>type", "invalid_value</td><td>data.chat", "missing_field</td><td>data.chat", "missing_field</td><td>id", "invalid_value</td><td>id", "malformed</td><td>"} {
		require.Contains(t, page, "<td>"+row+"</td>")
	}
	require.GreaterOrEqual(t, d.value("bot_events_rejected_total", "invalid_value", "message.user"), 5.0, "alerts depend on this metric")
	require.Contains(t, page, "Events from bot old have timestamps about 3 days in the past, ")
	require.Contains(t, page, "Events from bot ahead have timestamps about 2 hours in the future, ")

	command := regexp.MustCompile(`<code>\S*bot-exporter\S* (check --nats.*?)</code>`).FindStringSubmatch(page)
	require.NotNil(t, command)
	code, out, text := runProgram(t, "", strings.Fields(html.UnescapeString(command[1]))...)
	require.Equal(t, 1, code, text)
	for _, want := range []string{
		"unknown_type: type ", "invalid_value: data.chat ", "missing_field: data.chat ", "missing_field: id ", "invalid_value: id ", "malformed: ",
		`data.user is "undefined"`, "check that the value is in seconds, not milliseconds",
		"Possible problem: shop web: chats from 2 sources (/bots/a, /bots/b) are counted as one bot",
		"Possible problem: old web: the event time is too far from the time of storage in 5 of 5 events;",
		"Possible problem: ahead web: the event time is too far", "Possible problem: trial web: all events were ignored because data.env is test",
	} {
		require.Contains(t, out, want)
	}
}
