package main

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var runbookWhy = regexp.MustCompile(`(?m)^bot-exporter (why .*)$`)

func TestEveryRunbookRunsWhyWithTheExportersSettings(t *testing.T) {
	runbooks, err := filepath.Glob("../../deploy/runbooks/Bot*.md")
	require.NoError(t, err)
	var commands []string
	for _, path := range runbooks {
		commands = append(commands, runbookWhy.FindAllString(testutil.ReadText(t, path), -1)...)
	}
	require.NotEmpty(t, commands)
	for _, command := range commands {
		assert.Contains(t, command, " --storage.path=DIR")
	}
}

// slowHelpDesk returns a handover every 20 minutes. It is accepted after a minute, but from day 27 on after five hours.
func slowHelpDesk(t *testing.T) *dayScenario {
	p := newPastDays(t, "UTC")
	p.messages = nil
	for at := p.day(20); at.Before(p.day(28)); at = at.Add(20 * time.Minute) {
		wait := time.Minute
		if !at.Before(p.day(27)) {
			wait = 5 * time.Hour
		}
		for i, kind := range []event.Kind{event.MessageUser, event.HandoverRequested, event.HandoverAccepted} {
			sent := at.Add([]time.Duration{0, time.Second, wait}[i])
			e := event.New(kind, "/shop", strconv.Itoa(len(p.messages)), sent)
			e.Bot, e.Channel, e.Chat, e.User = "shop", "web", at.String(), at.String()
			p.messages = append(p.messages, embedded.Message{Subject: "bot.events.shop.web", Stored: sent, Data: e.AppendJSON(nil, "")})
		}
	}
	slices.SortStableFunc(p.messages, func(a, b embedded.Message) int { return a.Stored.Compare(b.Stored) })
	return p
}

func TestRunbookFindsWaitsBeyondTheDefaultTimeout(t *testing.T) {
	p, dir := slowHelpDesk(t), t.TempDir()
	broker, n := p.broker(29)
	d := startServe(t, broker, "--storage.path="+dir, "--config.file="+testutil.TempFile(t, "config.yml", "chats: {operator_timeout: 24h}"))
	d.waitForSequence(n)
	require.Zero(t, d.Stop(syscall.SIGTERM))

	command := runbookWhy.FindStringSubmatch(testutil.ReadText(t, "../../deploy/runbooks/BotHandoverWaitLong.md"))[1]
	args := strings.Fields(strings.NewReplacer("=BOT", "=shop", "=DIR", "="+dir).Replace(command))
	from := "--from=" + p.day(27).Add(5*time.Hour).Format(time.RFC3339)
	to := "--to=" + p.day(28).Add(5*time.Hour).Format(time.RFC3339)
	code, answer, stderr := runCommand(t, "", append(args, broker, from, to)...)

	require.Zero(t, code, stderr)
	assert.Contains(t, answer, "100% of 72 accepted handover requests")
}
