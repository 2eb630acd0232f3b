package main

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func runOnDesk(t *testing.T, flags []string, args ...string) string {
	t.Helper()
	code, out, text := runCommand(t, "", append(args, flags...)...)
	require.Zero(t, code, text)
	return out
}

// The package check runs all help desks from files.
func TestRunningInstallationShowsTheSameWarningEverywhere(t *testing.T) {
	testutil.Slow(t)
	for _, s := range []desksim.SetUp{desksim.Miscounted[0], desksim.Miscounted[3], desksim.Healthy[2]} {
		t.Run(s.Name, func(t *testing.T) {
			messages := s.UntilWednesday()
			server := natstest.Embedded(t)
			settings := jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support"}}
			require.NoError(t, server.Restore(t.Context(), settings, slices.Values(messages)))
			flags := append(desksim.Flags(t, desksim.Mapping, s.Timeout), "--nats.url="+server.URL(), "--nats.stream=SUPPORT")
			s.RequireWarnings(t, runOnDesk(t, flags, "check", "--nats"), desksim.PossibleProblem)

			storage := "--storage.path=" + t.TempDir()
			d := startServe(t, append(flags, storage)...)
			d.waitForSequence(uint64(len(messages)))
			_, page := d.Get("/")
			warnings := s.RequireWarnings(t, page, desksim.PageWarning)
			_, page = d.Get("/report?from=2026-03-16&to=2026-03-22")
			section := regexp.MustCompile(`(?s)<section class="box module" id="handover">.*?</section>`).FindString(page)
			require.NotEmpty(t, section)
			require.ElementsMatch(t, warnings, s.RequireWarnings(t, section, desksim.PageWarning))
			require.Zero(t, d.Stop(syscall.SIGTERM))

			for _, source := range [][]string{flags, append(flags, storage)} {
				report := runOnDesk(t, source, "report", "--from=2026-03-16", "--to=2026-03-22")
				_, section, _ = strings.Cut(report, "\nHANDOVER")
				s.RequireWarnings(t, section, desksim.PageWarning)
			}
		})
	}
}

func TestReportWarnsOnlyAboutItsOwnChannelsAndTime(t *testing.T) {
	testutil.Slow(t)
	s := desksim.HelpDesk{Share: 20, Story: func(c *desksim.Chat) {
		c.TalkToBot()
		if c.Channel == "web" && c.Now.After(desksim.Start.Add(9*oneDay)) {
			c.EndBeforeReply()
		}
	}}
	messages, _ := s.Simulate(1)
	flags := append(desksim.Flags(t, desksim.Mapping, ""), desksim.SaveMessages(t, messages))
	const warning = "the bot's reply arrived just after chat.ended"
	require.Contains(t, runOnDesk(t, flags, "report", "--from=2026-03-26", "--to=2026-03-26", "--channel=web", "--format=csv"), warning)
	require.NotContains(t, runOnDesk(t, flags, "report", "--from=2026-03-26", "--to=2026-03-26", "--channel=whatsapp"), warning)
	require.NotContains(t, runOnDesk(t, flags, "report", "--from=2026-03-17", "--to=2026-03-18"), warning)
}
