package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// BenchmarkDashboardWeek measures the CPU time that Prometheus spends on all panels of a dashboard, for a week of ten bots.
func BenchmarkDashboardWeek(b *testing.B) {
	program := proctest.Tool(b, "PROMETHEUS")
	tenBots := scenario{past: week + oneDay, dense: true}
	for i := range 10 {
		tenBots.bots = append(tenBots.bots, scenarioBot{name: fmt.Sprint("bot-", i), role: simulate.Role(i % 2), chatsPerHour: 25})
	}
	data := b.TempDir()
	tenBots.writeScrapes(b, data)
	noCompaction := []string{"--storage.tsdb.max-block-duration=2h"} // compaction would add to the CPU time
	server := promServer{promserver.Start(b, promserver.Options{Program: program, DataDir: data, Flags: noCompaction})}
	c := checker{api: server.api(b), now: scenarioEnd, span: week}

	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(b, err)
	for _, d := range all {
		b.Run(d.UID, func(b *testing.B) {
			const cpu = "process_cpu_seconds_total"
			before := server.Value(cpu)
			for b.Loop() {
				panels, empty, err := c.dashboard(b.Context(), d)
				require.NoError(b, err)
				b.ReportMetric(float64(panels-len(empty)), "panels-with-data")
			}
			b.ReportMetric((server.Value(cpu)-before)/float64(b.N), "cpu-s/op")
		})
	}
}
