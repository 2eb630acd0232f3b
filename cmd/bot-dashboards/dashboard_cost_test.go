package main

import (
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// serverWithTenBots starts a Prometheus server that has eight days of samples in compacted blocks.
func serverWithTenBots(b *testing.B) promServer {
	b.Helper()
	program := proctest.Tool(b, "PROMETHEUS")
	tenBots := scenario{past: week + oneDay, dense: true}
	for i := range 10 {
		tenBots.bots = append(tenBots.bots, scenarioBot{name: fmt.Sprint("bot-", i), role: simulate.Role(i % 2), chatsPerHour: 25})
	}
	data := b.TempDir()
	tenBots.writeScrapes(b, data)
	options := promserver.Options{Program: program, DataDir: data}
	compact(b, options)
	return promServer{promserver.Start(b, options)}
}

// compact lets Prometheus merge the blocks in a data directory, as a server that had scraped the samples would have done.
func compact(b *testing.B, options promserver.Options) {
	b.Helper()
	options.Flags = []string{"--storage.tsdb.block-reload-interval=1s"}
	server := promserver.Start(b, options)
	// Each round compacts until nothing is left to merge, and the second round begins only after the first.
	const rounds = "prometheus_tsdb_compactions_triggered_total"
	for done := 0.0; server.Value(rounds) < 2; done = server.Value("prometheus_tsdb_compactions_total") {
		server.Until("it merges further blocks", proctest.Paced(func() bool {
			return server.Value(rounds) >= 2 || server.Value("prometheus_tsdb_compactions_total") > done
		}))
	}
	require.Positive(b, server.Value("prometheus_tsdb_compactions_total"))
	require.Zero(b, server.Stop(syscall.SIGTERM))
}

// cpuSeconds returns the CPU time that the server has used. It fails the benchmark if that includes a compaction.
func cpuSeconds(b *testing.B, server promServer) float64 {
	b.Helper()
	require.Zero(b, server.Value("prometheus_tsdb_compactions_total"), "Prometheus has compacted the data")
	return server.Value("process_cpu_seconds_total")
}

// BenchmarkDashboardWeek measures the CPU time that Prometheus spends on all panels of a dashboard, for a week of ten bots.
func BenchmarkDashboardWeek(b *testing.B) {
	server := serverWithTenBots(b)
	c := checker{api: server.api(b), now: scenarioEnd, span: week}

	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(b, err)
	for _, d := range all {
		b.Run(d.UID, func(b *testing.B) {
			before := cpuSeconds(b, server)
			for b.Loop() {
				panels, empty, err := c.dashboard(b.Context(), d)
				require.NoError(b, err)
				b.ReportMetric(float64(panels-len(empty)), "panels-with-data")
			}
			b.ReportMetric((cpuSeconds(b, server)-before)/float64(b.N), "cpu-s/op")
		})
	}
}

// BenchmarkRules measures the CPU time that Prometheus spends on the queries of the rules, for ten bots.
// It stores no results, so the rules that read recorded series find nothing.
func BenchmarkRules(b *testing.B) {
	const minutes = 10
	server := serverWithTenBots(b)
	api := server.api(b)
	for name, pattern := range map[string]string{"default": "../../deploy/prometheus/rules/*.yml", "optional": optionalRules(b)} {
		groups := ruleGroupsIn(b, pattern)
		b.Run(name, func(b *testing.B) {
			before := cpuSeconds(b, server)
			recorded := map[string]int{}
			for b.Loop() {
				for _, group := range groups {
					for ago := time.Duration(0); ago < minutes*time.Minute; ago += group.Interval {
						for _, rule := range group.Rules {
							result := instantQuery(b, api, rule.Expr, scenarioEnd.Add(-ago))
							if rule.Record != "" {
								recorded[rule.Expr] = len(result)
							}
						}
					}
				}
			}
			series := 0
			for _, n := range recorded {
				series += n
			}
			b.ReportMetric(float64(series), "series")
			b.ReportMetric((cpuSeconds(b, server)-before)/float64(b.N*minutes), "cpu-s/minute")
		})
	}
}

type ruleGroup struct {
	Interval time.Duration
	Rules    []struct{ Record, Expr string }
}

func ruleGroupsIn(b *testing.B, pattern string) (groups []ruleGroup) {
	b.Helper()
	paths, err := filepath.Glob(pattern)
	require.NoError(b, err)
	for _, path := range paths {
		var file struct{ Groups []ruleGroup }
		require.NoError(b, yaml.Unmarshal([]byte(testutil.ReadText(b, path)), &file))
		groups = append(groups, file.Groups...)
	}
	require.NotEmpty(b, groups)
	return groups
}
