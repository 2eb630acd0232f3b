package main

import (
	"fmt"
	"html"
	"maps"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// deskSetUp is a help desk with the exporter's configuration for it.
type deskSetUp struct {
	name string
	helpDesk
	timeout string // chats.operator_timeout

	warning string // a pattern for every warning, from the channel on; empty if only the guide has the advice
	mapping string // follows the advice; %s is the usual mapping
}

var miscountedDesks = []deskSetUp{
	{
		name:     "the help desk writes local time",
		helpDesk: helpDesk{editMessages: edit("joined wrote solved", inLocalTime("America/New_York"))},
		warning:  `(web|whatsapp), the times of message.operator, handover.accepted are 4h behind .* add the time zone`,
		mapping:  `(.ts | strings) += " America/New_York" | %s`,
	},
	{
		name:     "only the requests have local time",
		helpDesk: helpDesk{editMessages: edit("escalated", inLocalTime("America/Sao_Paulo"))},
		warning:  `(web|whatsapp), the times of handover.requested are 3h behind .* add the time zone`,
		mapping:  `(.ts | strings) += " America/Sao_Paulo" | %s`,
	},
	{
		name: "the end precedes the last reply",
		helpDesk: helpDesk{channels: []string{"web"}, share: 20, story: func(c *deskChat) {
			c.talkToBot()
			c.endBeforeReply()
		}},
		warning: `web, the bot's reply arrived just after chat.ended.* or not at all`,
		mapping: `select(.event != "closed") | %s`,
	},
	{
		name: "the IDs differ on one channel",
		helpDesk: helpDesk{editMessages: edit("joined wrote solved", func(c *deskChat, m *deskMessage) {
			if c.channel == "whatsapp" {
				m.fields["chat"] = "+" + c.id
			}
		})},
		warning: `whatsapp, no human agent appears, while the agents' events match no chat.* the same ID .* alias`,
		mapping: `(.chat | strings) |= ltrimstr("+") | %s`,
	},
	{
		name: "the bot ends the chat before the request",
		helpDesk: helpDesk{share: 20, story: func(c *deskChat) {
			c.talkToBot()
			c.truth.escalated++
			c.send(time.Second, "closed")["reason"] = "handover"
			c.send(2*time.Second, "escalated")
			c.accept()
			c.end("solved")
		}},
		mapping: `select(.reason != "handover") | %s`,
	},
}

var healthyDesks = []deskSetUp{
	{
		name:     "closed at night",
		helpDesk: helpDesk{opensAt: openBetween(7)},
	},
	{
		name:     "closed at night, and reports no messages",
		helpDesk: helpDesk{opensAt: openBetween(7), onlyAccepts: true},
	},
	{
		name:     "closed on weekends",
		helpDesk: helpDesk{opensAt: openBetween(5)},
	},
	{
		name: "email cases last for days",
		helpDesk: helpDesk{channels: []string{"web", "email"}, share: 50, deskStory: func(c *deskChat) {
			c.accept()
			if c.channel == "email" {
				c.send(c.upTo(20*time.Hour), "wrote")
				c.send(c.upTo(27*time.Hour), "question")
				c.send(time.Minute, "wrote")
			}
			c.end("solved")
		}},
	},
	{
		name: "a user confirms after the timeout",
		helpDesk: helpDesk{channels: []string{"whatsapp"}, share: 30, deskStory: func(c *deskChat) {
			c.accept()
			c.send(20*time.Hour, "wrote")
			c.send(5*time.Hour, "question")
			c.end("solved")
		}},
	},
	{
		name: "agents begin conversations",
		helpDesk: helpDesk{channels: []string{"whatsapp"}, share: 20, story: func(c *deskChat) {
			c.send(time.Hour, "wrote") // Before the first event of any bot, this message would be rejected.
			c.send(c.upTo(2*time.Hour), "question")
			c.send(time.Minute, "wrote")
			c.send(time.Minute, "solved")
		}},
	},
	{
		name: "a second request after the agent has gone home",
		helpDesk: helpDesk{channels: []string{"whatsapp"}, share: 15, deskStory: func(c *deskChat) {
			c.accept()
			pause := time.Hour + c.upTo(8*time.Hour)
			c.now = c.now.Add(pause - 20*time.Second)
			c.request()
			if pause < 4*time.Hour { // The human agent still counts as present, so nobody waits.
				c.now = c.now.Add(4 * oneDay)
				return
			}
			c.truth.chats++ // On a messenger, the user has come back for a new chat.
			c.truth.escalated++
			c.miss()
		}},
	},
	{
		name: "acceptances overtake the transcript",
		helpDesk: helpDesk{channels: []string{"voice"}, onlyAccepts: true, editMessages: func(c *deskChat) {
			request := slices.IndexFunc(c.messages, func(m deskMessage) bool { return m.fields["event"] == "escalated" })
			for i := range request + 1 {
				c.messages[i].stored = c.messages[request].at.Add(time.Minute)
			}
		}},
	},
	{
		name: "the bot ends the chat at the handover",
		helpDesk: helpDesk{share: 100, deskStory: func(c *deskChat) {
			c.send(0, "closed")["reason"] = "handover"
			c.accept()
			c.end("solved")
		}},
	},
	{name: "always open"},
	{name: "without chat.ended", helpDesk: helpDesk{neverEnds: true}},
	{name: "closed on weekends, with a long timeout", helpDesk: helpDesk{opensAt: openBetween(5)}, timeout: "72h"},
	{name: "understaffed", helpDesk: helpDesk{meanWait: 40 * time.Minute, missed: 60, ownChats: 30}},
	{name: "nobody answers", helpDesk: helpDesk{missed: 100}},
	{name: "95% of the chats are its own", helpDesk: helpDesk{chatsPerDay: 30, ownChats: 2500}},
	{name: "agents step in", helpDesk: helpDesk{share: 5, story: func(c *deskChat) {
		c.talkToBot()
		c.truth.escalated++
		c.send(time.Minute, "wrote")
		c.end("solved")
	}}},
	{name: "tickets", helpDesk: helpDesk{share: 20, story: func(c *deskChat) {
		c.talkToBot()
		c.truth.escalated++
		c.send(time.Second, "ticket")
		c.end("closed")
		c.send(c.upTo(48*time.Hour), "wrote")
		c.now = c.now.Add(48 * time.Hour)
	}}},
	{name: "follow-ups", helpDesk: helpDesk{neverEnds: true, share: 50, deskStory: func(c *deskChat) {
		c.accept()
		c.send(c.upTo(48*time.Hour), "wrote")
	}}},
	{name: "most users leave the queue", helpDesk: helpDesk{share: 65, deskStory: func(c *deskChat) {
		patience := c.upTo(10 * time.Minute)
		c.send(patience, "closed")
		c.send(time.Minute, "joined")
		c.send(time.Minute, "wrote")
		c.miss()
		if patience <= 30*time.Second { // This looks like a bot that ends its session at the handover.
			c.truth.missed--
			c.truth.accepted++
			c.truth.waitSeconds += (patience + time.Minute).Seconds()
		}
	}}},
	{name: "agents clean up expired requests", helpDesk: helpDesk{share: 25, deskStory: func(c *deskChat) {
		c.send(30*time.Hour, "joined")
		c.send(time.Second, "solved")
		c.miss()
	}}},
	{name: "impatient users", helpDesk: helpDesk{share: 30, deskStory: func(c *deskChat) {
		c.accept()
		c.send(5*time.Minute, "escalated")
		c.send(time.Minute, "wrote")
		c.end("solved")
	}}},
	{name: "webhooks are retried", helpDesk: helpDesk{editMessages: edit("joined wrote solved", func(c *deskChat, m *deskMessage) {
		m.fields["id"] = m.at.Unix()
		if c.sometimes(10) {
			c.messages = append(c.messages, deskMessage{m.at, m.stored.Add(10 * time.Minute), maps.Clone(m.fields)})
		}
	})}},
}

// deskFlags returns the flags for a mapping and an optional timeout.
func deskFlags(t *testing.T, mapping, timeout string) []string {
	t.Helper()
	flags := []string{"--mapping.file=" + testutil.TempFile(t, "support.jq", mapping)}
	if timeout != "" {
		flags = append(flags, "--config.file="+testutil.TempFile(t, "config.yml", "chats: {operator_timeout: "+timeout+"}"))
	}
	return flags
}

func runOnDesk(t *testing.T, flags []string, args ...string) string {
	t.Helper()
	code, out, text := runCommand(t, "", append(args, flags...)...)
	require.Zero(t, code, text)
	return out
}

func countDesk(t *testing.T, flags []string, file string) deskTruth {
	t.Helper()
	metrics := runOnDesk(t, flags, "replay", file)
	return deskTruth{
		chats:       metricValue(metrics, "bot_chats_started_total"),
		escalated:   metricValue(metrics, "bot_chats_outcome_total", "escalated"),
		abandoned:   metricValue(metrics, "bot_chats_outcome_total", "abandoned"),
		accepted:    metricValue(metrics, "bot_handover_wait_seconds_count"),
		missed:      metricValue(metrics, "bot_handover_unanswered_total") - max(0, metricValue(metrics, "bot_handover_late_total")),
		waitSeconds: metricValue(metrics, "bot_handover_wait_seconds_sum"),
	}
}

var (
	possibleProblem = regexp.MustCompile(`(?m)^Possible problem: .*`)
	pageWarning     = regexp.MustCompile(`In events from bot [^<\n]*|Nearly all events[^<]*`)
)

// requireWarnings checks that a text has warnings only if the set-up is miscounted, and that each of them names the right cause.
func (s *deskSetUp) requireWarnings(t *testing.T, text string, warning *regexp.Regexp) []string {
	t.Helper()
	found := warning.FindAllString(html.UnescapeString(text), -1)
	if s.warning == "" {
		require.Empty(t, found)
		return nil
	}
	require.NotEmpty(t, found, text)
	for _, w := range found {
		require.Regexp(t, `shop[:,] in \d+ of \d+ (sampled )?(handovers|chats) on `+s.warning, w)
	}
	return found
}

func TestAdviceForAMiscountedHelpDeskGivesTheTrueCount(t *testing.T) {
	for _, s := range testutil.Sample(2, miscountedDesks) {
		t.Run(s.name, func(t *testing.T) {
			messages, truth := s.simulate(1)
			file := saveMessages(t, messages)
			flags := deskFlags(t, deskMapping, s.timeout)
			require.NotEqual(t, truth, countDesk(t, flags, file), "the set-up must be miscounted")
			s.requireWarnings(t, runOnDesk(t, flags, "check", file), possibleProblem)

			flags = deskFlags(t, fmt.Sprintf(s.mapping, deskMapping), s.timeout)
			require.Equal(t, truth, countDesk(t, flags, file))
			require.Empty(t, possibleProblem.FindAllString(runOnDesk(t, flags, "check", file), -1))
		})
	}
}

func TestHealthyHelpDeskIsCountedWithoutAWarning(t *testing.T) {
	for _, s := range testutil.Sample(2, healthyDesks) {
		t.Run(s.name, func(t *testing.T) {
			messages, truth := s.simulate(1)
			file := saveMessages(t, messages)
			flags := deskFlags(t, deskMapping, s.timeout)
			require.Equal(t, truth, countDesk(t, flags, file))
			s.requireWarnings(t, runOnDesk(t, flags, "check", file), possibleProblem)
		})
	}
}

// The stream ends on a Wednesday afternoon, and its last 1,000 messages span no weekend.
func TestRunningInstallationShowsTheSameWarningEverywhere(t *testing.T) {
	testutil.Slow(t)
	for _, s := range slices.Concat(miscountedDesks, healthyDesks) {
		t.Run(s.name, func(t *testing.T) {
			messages, _ := s.simulate(2)
			end := deskStart.Add((9*24 + 15) * time.Hour)
			messages = slices.DeleteFunc(messages, func(m embedded.Message) bool { return m.Stored.After(end) })
			server := natstest.Embedded(t)
			settings := jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support"}}
			require.NoError(t, server.Restore(t.Context(), settings, slices.Values(messages)))
			flags := append(deskFlags(t, deskMapping, s.timeout), "--nats.url="+server.URL(), "--nats.stream=SUPPORT")
			s.requireWarnings(t, runOnDesk(t, flags, "check", "--nats"), possibleProblem)

			storage := "--storage.path=" + t.TempDir()
			d := startServe(t, append(flags, storage)...)
			d.waitForSequence(uint64(len(messages)))
			_, page := d.Get("/")
			warnings := s.requireWarnings(t, page, pageWarning)
			_, page = d.Get("/report?from=2026-03-16&to=2026-03-22")
			section := regexp.MustCompile(`(?s)<section class="box module" id="handover">.*?</section>`).FindString(page)
			require.NotEmpty(t, section)
			require.ElementsMatch(t, warnings, s.requireWarnings(t, section, pageWarning))
			require.Zero(t, d.Stop(syscall.SIGTERM))

			for _, source := range [][]string{flags, append(flags, storage)} {
				report := runOnDesk(t, source, "report", "--from=2026-03-16", "--to=2026-03-22")
				_, section, _ = strings.Cut(report, "\nHANDOVER")
				s.requireWarnings(t, section, pageWarning)
			}
		})
	}
}

func TestReportWarnsOnlyAboutItsOwnChannelsAndTime(t *testing.T) {
	testutil.Slow(t)
	s := helpDesk{share: 20, story: func(c *deskChat) {
		c.talkToBot()
		if c.channel == "web" && c.now.After(deskStart.Add(9*oneDay)) {
			c.endBeforeReply()
		}
	}}
	messages, _ := s.simulate(1)
	flags := append(deskFlags(t, deskMapping, ""), saveMessages(t, messages))
	const warning = "the bot's reply arrived just after chat.ended"
	require.Contains(t, runOnDesk(t, flags, "report", "--from=2026-03-26", "--to=2026-03-26", "--channel=web", "--format=csv"), warning)
	require.NotContains(t, runOnDesk(t, flags, "report", "--from=2026-03-26", "--to=2026-03-26", "--channel=whatsapp"), warning)
	require.NotContains(t, runOnDesk(t, flags, "report", "--from=2026-03-17", "--to=2026-03-18"), warning)
}
