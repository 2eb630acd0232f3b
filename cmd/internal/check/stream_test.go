package check

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestOutputForAStream(t *testing.T) {
	server := natstest.Embedded(t)
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{server.URL()}})
	require.NoError(t, err)
	defer nc.Close()
	_, err = jetstream.EnsureStream(t.Context(), nc, jetstream.StreamSettings{Name: cli.DefaultStream, Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	publish := func(header nats.Header, payload string) {
		payload = regexp.MustCompile(`"time":"[^"]*",`).ReplaceAllString(payload, "")
		_, err := nc.RequestMsgWithContext(t.Context(), &nats.Msg{Subject: "bot.events.shop", Header: header, Data: []byte(payload)})
		require.NoError(t, err)
	}
	var out strings.Builder
	show := func(title, flags, pattern string) {
		fmt.Fprintf(&out, "== %s\n%s", title, transcript(t, "", "--nats --nats.url="+server.URL()+" "+flags, pattern))
	}
	const noPanels = `^(\S|  [A-Z])`

	publish(nil, strings.Replace(eventLine(0, "tool.called", `,"tool":"crm"`), "/b", mistakes.TraceSourcePrefix+"shop", 1))
	show("traces without a summary", "", noPanels)

	now := time.Now().UnixMilli()
	summary := tracesummary.Summary{Receiver: "r", Service: "shop", FirstSeen: now, LastSeen: now}
	header, err := summary.Encode()
	require.NoError(t, err)
	publish(header, "")
	show("traces with a summary", "", noPanels)

	deadLetter, err := (&event.Reject{Reason: event.Malformed, ReceiverRejected: 7}).DeadLetter("/receive", "1")
	require.NoError(t, err)
	publish(nil, eventLine(1, "message.user", `,"user":"u"`))
	publish(nil, string(deadLetter))
	show("a user message and a dead letter", "", noPanels)
	show("pending spans in JSON", "--format=json", `"pending"`)
	summary.ChatMode = tracesummary.ChatsEnabled
	summary.Counts.Spans = 3
	summary.Counts.Translated = 3
	summary.LastSeen++
	header, err = summary.Encode()
	require.NoError(t, err)
	publish(header, "")
	show("events provide the chats", "", "^  [A-Z]")
	show("the last message, explained", "--last=1 --explain", "")
	show("the last message in JSON", "--last=1 --explain --format=json", "sequence")
	show("before the messages were stored", "--to=2020-01", "^message")
	show("two inputs", "-", "")
	show("invalid flag for a chat log", "--role=x", "")
	golden.File(t, "testdata/stream.txt", out.String())
}
