package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Each loop lies between two samples. The bot "shop" has one such chat, and "bank" has one on each of three days.
func TestReportFromPrometheusMakesNoFindingOfOneRunawayChat(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var lines []byte
	ids := 0
	addChat := func(at time.Time, bot string, replies, fallbacks int) {
		chat := fmt.Sprint("chat-", ids)
		for i := range 2 * replies {
			ids++
			e := event.Event{Kind: event.MessageUser, Source: "/test", ID: fmt.Sprint(ids), Bot: bot, Channel: "web", Chat: chat, User: chat}
			e.Time = at.Add(time.Duration(i) * 10 * time.Millisecond).UnixNano()
			e.HasTime = true
			if i%2 == 1 {
				e.Kind = event.MessageBot
				e.Fallback = i/2 < fallbacks
			}
			lines = append(e.AppendJSON(lines, ""), '\n')
		}
	}
	start := time.Date(2026, 3, 2, 0, 1, 0, 0, time.UTC)
	for hour := range 8 * 24 {
		at := start.Add(time.Duration(hour) * time.Hour)
		addChat(at, "shop", 5, hour%5/4)
		addChat(at.Add(time.Second), "bank", 5, hour%5/4)
		if at.Hour() == 12 && at.Day() == 7 {
			addChat(at.Add(20*time.Minute), "shop", 300, 300)
		}
		if at.Hour() == 12 && at.Day() >= 6 {
			addChat(at.Add(40*time.Minute), "bank", 300, 300)
		}
	}
	server := backfilledPrometheus(t, testutil.TempFile(t, "events.ndjson", string(lines)), "")

	text, _ := runReport(t, "", "--from=2026-03-06", "--to=2026-03-08", "--prometheus.url="+server.URL())
	findings, _, _ := strings.Cut(text, "\nBOTS")
	assert.Regexp(t, `bank.*Fallback rate|Fallback rate.*bank`, findings)
	assert.NotRegexp(t, `shop.*Fallback rate|Fallback rate.*shop`, findings)
	assert.Contains(t, findings, "a single chat")
}
