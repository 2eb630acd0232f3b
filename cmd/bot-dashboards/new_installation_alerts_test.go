package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// writeNewInstallation writes three hours of scrapes to an OpenMetrics file. The exporter starts
// without history and is down for the last 15 minutes.
func writeNewInstallation(t *testing.T, path string, end time.Time) {
	t.Helper()
	file, err := os.Create(path)
	require.NoError(t, err)
	out := bufio.NewWriter(file)
	start := end.Add(-3 * time.Hour)
	sim := simulate.New(simulate.Config{Seed: 1, Start: start.Add(5 * time.Minute), ChatsPerHour: 90, Bots: []simulate.Bot{{Name: "shop"}}, Location: afternoonZone(end)})
	set := collectors.New(collectors.Defaults())
	var first, messages int64
	next, e := sim.Next()
	for at := start; at.Before(end.Add(-15 * time.Minute)); at = at.Add(time.Minute) {
		for ; next.Before(at); next, e = sim.Next() {
			if messages++; first == 0 {
				first = next.Unix()
			}
			if e.Kind == event.LLMCalled {
				e.Error = "" // suppress the simulator's twice-daily provider outage
			}
			set.Apply(next.UnixNano(), e, nil)
		}
		writeOpenMetrics(out, scrapeSamples(set, at, at, first, messages), "a:9850", at)
	}
	for ago := 15; ago >= 0; ago-- {
		fmt.Fprintf(out, "up{job=\"bot-exporter\",instance=\"a:9850\"} 0 %d\n", end.Add(-time.Duration(ago)*time.Minute).Unix())
	}
	fmt.Fprintln(out, "# EOF")
	require.NoError(t, out.Flush())
	require.NoError(t, file.Close())
}

// On a new installation, the only alert is the one for the exporter going down at the end. The test
// checks this in Prometheus, and in VictoriaMetrics with vmalert evaluating the shipped rule files.
func TestNewInstallationFiresNoFalseAlerts(t *testing.T) {
	testutil.Slow(t)
	dir, end := t.TempDir(), time.Now().Truncate(time.Minute)
	text := filepath.Join(dir, "history.txt")
	writeNewInstallation(t, text, end)

	t.Run("prometheus", func(t *testing.T) {
		promtool, program := proctest.Tool(t, "PROMTOOL"), proctest.Tool(t, "PROMETHEUS")
		data := filepath.Join(dir, "data")
		proctest.Run(t, exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", text, data))
		p := startPrometheus(t, program, dir, data)
		var out strings.Builder
		require.NoError(t, run(t.Context(), []string{"check", "--alerts", "--range=3h", "--prometheus.url", p.URL()}, &out, io.Discard))
		require.Equal(t, []string{"BotExporterDown"}, alertsIn(out.String()), out.String())
	})
	t.Run("victoriametrics", func(t *testing.T) {
		program, vmalert := proctest.Tool(t, "VICTORIA_METRICS"), proctest.Tool(t, "VMALERT")
		p := proctest.Start(t, exec.Command(program, "-storageDataPath="+filepath.Join(dir, "victoria"), "-httpListenAddr=127.0.0.1:0"))
		s := promServer{&proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`started server at http://([\d.:]+)`))}}
		flush := func() {
			r, err := http.Post(s.URL()+"/internal/force_flush", "", nil) // otherwise new samples take a few seconds to appear
			require.NoError(t, err)
			require.NoError(t, r.Body.Close())
			require.Equal(t, http.StatusOK, r.StatusCode)
		}
		samples, err := os.Open(text)
		require.NoError(t, err)
		defer samples.Close()
		r, err := http.Post(s.URL()+"/api/v1/import/prometheus", "text/plain", samples)
		require.NoError(t, err)
		require.NoError(t, r.Body.Close())
		require.Equal(t, http.StatusNoContent, r.StatusCode)
		flush()
		proctest.Run(t, exec.Command(vmalert, "-rule=../../deploy/prometheus/rules/*.yml", "-rule="+optionalRules(t),
			"-datasource.url="+s.URL(), "-remoteWrite.url="+s.URL(),
			"-httpListenAddr=127.0.0.1:0", "-replay.timeFrom="+end.Add(-3*time.Hour).Format(time.RFC3339), "-replay.timeTo="+end.Format(time.RFC3339),
			"-replay.rulesDelay=0s", "-replay.disableProgressBar"))
		flush()
		var firing []string
		for _, s := range s.query(t, "query", `count by (alertname) (last_over_time(ALERTS{alertstate="firing"}[3h]))`, "time", end) {
			firing = append(firing, s.Metric["alertname"])
		}
		require.Equal(t, []string{"BotExporterDown"}, firing)
		require.NotEmpty(t, s.query(t, "query", `last_over_time({__name__="job_bot_channel:bot_chats_started:increase1h"}[1h])`, "time", end), "no recorded series")
	})
}

// alertsIn returns the sorted names of the alerts in a backtest's output.
func alertsIn(text string) []string {
	names := regexp.MustCompile(`(?m)^Bot\w+`).FindAllString(text, -1)
	slices.Sort(names)
	return slices.Compact(names)
}
