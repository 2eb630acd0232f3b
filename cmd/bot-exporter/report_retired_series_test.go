package main

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// When the exporter retires a label value, the value's series disappear. If the value returns, they start again from 0.
func TestReportFromPrometheusCountsRetiredSeries(t *testing.T) {
	promtool := proctest.Tool(t, "PROMTOOL")
	proctest.Tool(t, "PROMETHEUS")
	data, start := t.TempDir(), time.Date(2026, 3, 11, 0, 0, 0, 0, time.UTC)
	code, _, text := runProgram(t, "", "backfill", writeDailyEvents(t, "2026-03-10", "2026-03-13"), "--format=blocks", "--output="+data,
		"--label=job=bots", "--step=4m")
	require.Zero(t, code, text)

	// From its hour on, counted from the start of the period, a series has the given value.
	type change struct{ hour, value int }
	const absent, lastHour = -1, 50
	var page strings.Builder
	for _, s := range []struct {
		topic, outcome string
		changes        []change
	}{
		{"returns-lower", "contained", []change{{-2, 5000}, {3, 5020}, {12, absent}, {30, 0}, {31, 7}}},
		{"returns-higher", "contained", []change{{-2, 1}, {3, 2}, {12, absent}, {18, 0}, {19, 40}}},
		{"returns-equal", "contained", []change{{-2, 1}, {12, absent}, {46, 0}, {47, 1}}},
		{"stays-retired", "abandoned", []change{{-2, 900}, {3, 909}, {12, absent}}},
	} {
		for i, c := range s.changes {
			end := lastHour
			if i+1 < len(s.changes) {
				end = s.changes[i+1].hour
			}
			for minute := 60 * c.hour; minute < 60*end && c.value != absent; minute++ {
				fmt.Fprintf(&page, "bot_topic_chats_total{job=\"bots\",bot=\"shop\",channel=\"web\",topic=%q,outcome=%q} %d %d\n",
					s.topic, s.outcome, c.value, start.Add(time.Duration(minute)*time.Minute).Unix())
			}
		}
	}
	file := testutil.TempFile(t, "topics.om", page.String()+"# EOF\n")
	out, err := exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", "--max-block-duration=200h", file, data).
		CombinedOutput()
	require.NoError(t, err, string(out))
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()

	for by, want := range map[string][]string{
		"": {
			"Chats by topic: returns-lower,count,27,", "Chats by topic: returns-higher,count,41,", "Chats by topic: returns-equal,count,1,",
			"Chats by topic: stays-retired,count,9,",
			`Containment rate: returns-lower",ratio,1.0,`, `Containment rate: stays-retired",ratio,0.0,`,
		},
		"day": {
			"returns-lower,count,2026-03-11,20,", "returns-lower,count,2026-03-12,7,", "returns-higher,count,2026-03-11,41,",
			"returns-equal,count,2026-03-12,1,", "stays-retired,count,2026-03-11,9,",
		},
	} {
		csv, _ := runReport(t, "", "--from=2026-03-11", "--to=2026-03-12", "--format=csv", "--by="+by, "--prometheus.url="+p.URL())
		for _, row := range want {
			require.Contains(t, csv, row)
		}
	}
}
