package main

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestBaselinesAreSeededOnceAfterEachUpgrade(t *testing.T) {
	observations := collectors.BaselineObservations.Name
	for name, commit := range map[string]string{"release without a history": "2a2225f3", "release with a history": "d7ee0c6a"} {
		t.Run(name, func(t *testing.T) {
			p, storage := newPastDays(t, "UTC"), "--storage.path="+t.TempDir()
			released := proctest.BuildRelease(t, commit, t.TempDir())
			for _, day := range []float64{10, 20} { // the second round begins with a rollback
				broker, before := p.broker(day)
				d := waitForListener(t, proctest.Start(t, exec.Command(released, storage, broker, "--web.listen-address=127.0.0.1:0")))
				d.waitForSequence(before)
				require.Equal(t, day == 20, strings.Contains(d.Err.String(), "restored checkpoint"))
				require.Zero(t, d.Stop(syscall.SIGTERM))

				d = startServe(t, storage, broker)
				d.Until("the baselines are served", func() bool { return strings.Contains(d.kpis(), observations+"{") })
				require.Zero(t, d.value(observations))
				d.Stop(syscall.SIGKILL)

				broker, after := p.broker(day + 0.1)
				d = startServe(t, storage, broker)
				d.waitForSequence(after)
				require.EqualValues(t, after-before, d.value(observations, `kpi="handover"`), "every new chat has a usual value")
				require.Zero(t, d.Stop(syscall.SIGTERM))
				require.NotContains(t, d.Err.String(), "seeded the baselines")
			}
		})
	}
}

func TestReplayAndBackfillWriteTheSameBaselines(t *testing.T) {
	start := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	var lines []byte
	for i := range 104 {
		e := event.New(event.CSATSubmitted, "/shop", strconv.Itoa(i), start.AddDate(0, 0, i/100))
		e.Bot, e.Channel, e.Chat, e.Score = "shop", "web", e.ID, 3
		lines = append(e.AppendJSON(lines, ""), '\n')
	}
	events := testutil.TempFile(t, "events.ndjson", string(lines))
	_, replayed, _ := runCommand(t, "", "replay", events)
	require.Equal(t, 4.0, metricValue(replayed, collectors.BaselineObservations.Name, `kpi="csat"`))
	require.Equal(t, 12.0, metricValue(replayed, collectors.BaselineObserved.Name, `kpi="csat"`))
	code, backfilled, stderr := runCommand(t, "", "backfill", "--events="+events, "--step=1h", "--output=-")
	require.Zero(t, code, stderr)
	for _, d := range collectors.BaselineMetrics {
		samples := regexp.MustCompile(`(?m)^(`+d.Name+`\{.*kpi="csat".*\} \S+) \S+$`).FindAllStringSubmatch(backfilled, -1)
		require.NotEmpty(t, samples, d.Name)
		require.Equal(t, metricValue(replayed, d.Name, `kpi="csat"`), metricValue(samples[len(samples)-1][1], d.Name), d.Name)
	}
}
