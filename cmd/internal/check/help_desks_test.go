package check

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/replay"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/reportcmd"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func runCommand(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	commands := map[string]commandtest.Register{"check": Command, "replay": replay.Command, "report": reportcmd.Command}
	return commandtest.Run(t, commands[args[0]], args...)
}

func runOnDesk(t *testing.T, flags []string, args ...string) string {
	t.Helper()
	code, out, text := runCommand(t, append(args, flags...)...)
	require.Zero(t, code, text)
	return out
}

func countDesk(t *testing.T, flags []string, file string) desksim.Truth {
	t.Helper()
	metrics := runOnDesk(t, flags, "replay", file)
	return desksim.Truth{
		Chats:       proctest.Value(metrics, "bot_chats_started_total"),
		Escalated:   proctest.Value(metrics, "bot_chats_outcome_total", "escalated"),
		Abandoned:   proctest.Value(metrics, "bot_chats_outcome_total", "abandoned"),
		Accepted:    proctest.Value(metrics, "bot_handover_wait_seconds_count"),
		Missed:      proctest.Value(metrics, "bot_handover_unanswered_total") - max(0, proctest.Value(metrics, "bot_handover_late_total")),
		WaitSeconds: proctest.Value(metrics, "bot_handover_wait_seconds_sum"),
	}
}

func TestAdviceForAMiscountedHelpDeskGivesTheTrueCount(t *testing.T) {
	for _, s := range testutil.Sample(2, desksim.Miscounted) {
		t.Run(s.Name, func(t *testing.T) {
			messages, truth := s.Simulate(1)
			file := desksim.SaveMessages(t, messages)
			flags := desksim.Flags(t, desksim.Mapping, s.Timeout)
			require.NotEqual(t, truth, countDesk(t, flags, file), "the set-up must be miscounted")
			s.RequireWarnings(t, runOnDesk(t, flags, "check", file), desksim.PossibleProblem)

			flags = desksim.Flags(t, fmt.Sprintf(s.Mapping, desksim.Mapping), s.Timeout)
			require.Equal(t, truth, countDesk(t, flags, file))
			require.Empty(t, desksim.PossibleProblem.FindAllString(runOnDesk(t, flags, "check", file), -1))
		})
	}
}

func TestHealthyHelpDeskIsCountedWithoutAWarning(t *testing.T) {
	for _, s := range testutil.Sample(2, desksim.Healthy) {
		t.Run(s.Name, func(t *testing.T) {
			messages, truth := s.Simulate(1)
			file := desksim.SaveMessages(t, messages)
			flags := desksim.Flags(t, desksim.Mapping, s.Timeout)
			require.Equal(t, truth, countDesk(t, flags, file))
			s.RequireWarnings(t, runOnDesk(t, flags, "check", file), desksim.PossibleProblem)
		})
	}
}

func TestStreamThatEndsOnAWednesdayGetsTheWarningsOfItsHelpDesk(t *testing.T) {
	testutil.Slow(t)
	for _, s := range slices.Concat(desksim.Miscounted, desksim.Healthy) {
		t.Run(s.Name, func(t *testing.T) {
			server := natstest.Embedded(t)
			settings := jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support"}}
			require.NoError(t, server.Restore(t.Context(), settings, slices.Values(s.UntilWednesday())))
			flags := append(desksim.Flags(t, desksim.Mapping, s.Timeout), "--nats.url="+server.URL(), "--nats.stream=SUPPORT")
			s.RequireWarnings(t, runOnDesk(t, flags, "check", "--nats"), desksim.PossibleProblem)

			report := runOnDesk(t, flags, "report", "--from=2026-03-16", "--to=2026-03-22")
			_, section, _ := strings.Cut(report, "\nHANDOVER")
			s.RequireWarnings(t, section, desksim.PageWarning)
		})
	}
}
