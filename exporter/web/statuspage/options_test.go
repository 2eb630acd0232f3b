package statuspage

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestSuggestedCommandsHaveTheExportersFlags(t *testing.T) {
	noon := time.Date(2026, 12, 2, 12, 0, 0, 0, time.UTC)
	now := noon.AddDate(0, 0, 13)
	for first, from := range map[time.Time]string{
		noon: "--from=2026-12-02 ", noon.Add(-1): "--from=2026-12-01 ", now.AddDate(0, 0, -14): "",
	} {
		d := statusPageData{Now: now}
		d.Status.FirstMessageTime = first.UnixNano()
		d.suggestCommands(Options{ConnectionFlags: []string{"-c"}, SettingFlags: []string{"-s"}, ReportFlags: []string{"-r"}, WhyFlags: []string{"-w"}})
		assert.Equal(t, "bot-exporter report "+from+"-c -s -r --output=report.html", d.ReportCommand)
		assert.Equal(t, "bot-exporter check --nats -c -s -w", d.CheckCommand)
		assert.Equal(t, "bot-exporter why 'Containment rate' -c -s -w", d.WhyCommand)
	}
}

func TestStatusPageShowsItsOptions(t *testing.T) {
	o := Options{
		Receiver: &url.URL{Scheme: "http", Host: "localhost:5000"}, SendCommand: "send it", TypePrefix: "acme.",
		Windows:     []time.Duration{7 * 24 * time.Hour},
		Warnings:    func() []string { return []string{"Look out"} },
		SpanSummary: func() string { return "Two spans wait" },
		Storage:     func() *StorageProblem { return &StorageProblem{Used: "1 GB", Limit: "2 GB", Remedy: "tidy up"} },
	}
	e := event.Event{Kind: event.MessageUser, ID: "1", Source: "s", Bot: "shop", Channel: "web", Chat: "c", User: "u"}
	messages := []stream.Message{{Seq: 1, Time: 1e18, Data: e.AppendJSON(nil, "")}}
	for events, texts := range [][]string{
		{"<code>http://localhost:5000</code>", "<code>send it</code>", "Look out.", "Two spans wait.", "To make room, tidy up."},
		{"<code>acme.", "Users (last 7d)", "It holds 1 GB, and refuses new events at 2 GB."},
	} {
		page := run(t, o, messages[:events]...).page()
		for _, text := range texts {
			shown := strings.Contains(page, text)
			assert.True(t, shown, "the page must show %q", text)
		}
	}
}

func TestBuildFromSourceNamesItsRevision(t *testing.T) {
	assert.Regexp(t, `^bot-exporter, built from source \(revision \w{1,12}, go.+\)$`, versionString())
}

func TestCommandsOfTheStatusPageStartWithTheRunningProgram(t *testing.T) {
	var data statusPageData
	data.suggestCommands(Options{Program: "'/my bin/exporter'"})
	for _, command := range []string{data.ReportCommand, data.CheckCommand, data.WhyCommand} {
		assert.Regexp(t, `^'/my bin/exporter' (report|check|why) `, command)
	}
}
