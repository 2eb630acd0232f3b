package deploytest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// target is an exporter as Prometheus sees it: which of the two simulated event streams it counts,
// and its target labels.
type target struct {
	stream int
	labels string
}

// One Prometheus loads the rules of several Helm releases, which all write the same series.
// Whichever rule is evaluated last, replicas must be counted once and partitions must be added up.
func TestRulesOfSeveralReleasesAgree(t *testing.T) {
	var files []string
	for _, values := range []string{"replicas: 2", "replicas: 1", "partitions: 2", "persistence: {enabled: false}"} {
		spec := chartRules(t, render(t, "{prometheusRule: {enabled: true, optionalRecordingRules: true}, "+values+"}"))
		text, err := yaml.Marshal(spec)
		require.NoError(t, err)
		files = append(files, string(text))
	}
	checkRecordedSeries(t, files, []target{
		{0, "job=one pod=one-0"}, {1, "job=another pod=another-0"},
		{0, "job=production pod=production-0"}, {0, "job=production pod=production-1"},
		{0, "job=partitions pod=a-0 partition=0"}, {1, "job=partitions pod=a-1 partition=1"},
		{0, "job=partitions pod=b-0 partition=0"}, {1, "job=partitions pod=b-1 partition=1"},
		{0, "job=services pod=a-0 service=a"}, {1, "job=services pod=b-0 service=b"},
	}, func(jobs map[string]map[string]float64) string {
		if len(jobs["one"]) != len(jobs["production"]) {
			return "replicas lack series, or have more"
		}
		return cmp.Or(compareJobs(jobs, "production", "one"), compareJobs(jobs, "partitions", "one", "another"), compareJobs(jobs, "services", "one", "another"))
	})
}

func TestShippedRulesCountReplicasOnceAndAddUpOtherExporters(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(deploy, "prometheus/rules/*.yml"))
	require.NoError(t, err)
	files := []string{optionalRules(t)}
	for _, path := range paths {
		files = append(files, read(t, path))
	}
	checkRecordedSeries(t, files, []target{
		{0, "job=one pod=a"}, {1, "job=another pod=a"},
		{0, "job=replicas pod=a"}, {0, "job=replicas pod=b"},
		{0, "job=both pod=a team=a"}, {1, "job=both pod=b team=b"},
	}, func(jobs map[string]map[string]float64) string {
		return cmp.Or(compareJobs(jobs, "replicas", "one"), compareJobs(jobs, "both", "one", "another"))
	})
}

// compareJobs checks that each series of one Prometheus job equals the sum of that series in the
// other jobs. It returns a description of the first mismatch, or "". If there are several other
// jobs, it compares only increases, because ratios cannot be added.
func compareJobs(jobs map[string]map[string]float64, job string, others ...string) string {
	compared := 0
	for key, have := range jobs[job] {
		if len(others) > 1 && !strings.Contains(key, ":increase") {
			continue
		}
		want := 0.0
		for _, other := range others {
			want += jobs[other][key]
		}
		if math.Abs(have-want) > 1e-6+0.01*math.Abs(want) { // allow 1%, because the rules' time windows may differ by a second
			return fmt.Sprintf("%s has %v, and not %v: %s", job, have, want, key)
		}
		compared++
	}
	if compared <= 100 {
		return job + " has hardly any series"
	}
	return ""
}

// checkRecordedSeries backfills two hours of data for the targets and lets Prometheus evaluate the
// rule files. It then waits until check returns "". check receives the recorded values of each job
// over ten seconds, keyed by second, name and labels.
//
// Several attempts may be needed, because Prometheus drops the later sample if two files write the
// same series within a second.
func checkRecordedSeries(t *testing.T, files []string, targets []target, check func(jobs map[string]map[string]float64) string) {
	t.Helper()
	program := proctest.Tool(t, "PROMETHEUS")
	dir, now := t.TempDir(), time.Now()
	configure := func(rules string) string {
		path := filepath.Join(dir, "prometheus.yml")
		text := "global: {evaluation_interval: 1s}\nstorage: {tsdb: {out_of_order_time_window: 1d}}\nrule_files: [" + rules + "]\n"
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	p := promserver.Start(t, promserver.Options{Program: program, ConfigFile: configure(""), Flags: []string{"--web.enable-remote-write-receiver"}})

	var streams [2]string
	for i := range streams {
		events, err := exec.Command(proctest.Program(t), "simulate", "--output=-", "--seed="+strconv.Itoa(i+1), "--chats-per-hour=100", "--events=10000",
			"--start="+now.Add(-2*time.Hour).Format(time.RFC3339)).Output()
		require.NoError(t, err)
		streams[i] = filepath.Join(dir, strconv.Itoa(i))
		require.NoError(t, os.WriteFile(streams[i], events, 0o600))
	}
	for _, of := range targets {
		cmd := exec.Command(proctest.Program(t), "backfill", "--events="+streams[of.stream], "--until="+now.Format(time.RFC3339), "--to=remote-write", "--output="+p.URL()+"/api/v1/write")
		for _, l := range strings.Fields(of.labels) {
			cmd.Args = append(cmd.Args, "--label="+l)
			if pod, ok := strings.CutPrefix(l, "pod="); ok {
				cmd.Args = append(cmd.Args, "--label=instance="+pod)
			}
		}
		proctest.Run(t, cmd)
	}
	for i, text := range files {
		require.NoError(t, os.WriteFile(filepath.Join(dir, strconv.Itoa(i)+".yml"), []byte(interval.ReplaceAllString(text, "interval: 1s")), 0o600))
	}
	configure("'" + dir + "/[0-9]*.yml'")
	p.Signal(syscall.SIGHUP)

	const seconds = 10
	said := "the rules have not run for some seconds"
	proctest.Until(t, "series are right", func() bool {
		end := time.Now().Unix() - 1
		status, body := p.Get(fmt.Sprintf("/api/v1/query_range?step=1&start=%d&end=%d&query=%s", end-seconds, end, url.QueryEscape(`{__name__=~"job_bot_channel.*:.+:.+"}`)))
		require.Equal(t, http.StatusOK, status, body)
		var answer struct {
			Data struct {
				Result []struct {
					Metric map[string]string
					Values [][2]any
				}
			}
		}
		require.NoError(t, json.Unmarshal([]byte(body), &answer))
		jobs := map[string]map[string]float64{}
		whole := 0 // series that have a value at every step
		for _, r := range answer.Data.Result {
			job := r.Metric["job"]
			delete(r.Metric, "job")
			if jobs[job] == nil {
				jobs[job] = map[string]float64{}
			}
			for _, v := range r.Values {
				number, err := strconv.ParseFloat(v[1].(string), 64)
				require.NoError(t, err)
				jobs[job][fmt.Sprintf("%d %s", int64(v[0].(float64))-end, r.Metric)] = number
			}
			if len(r.Values) > seconds {
				whole++
			}
		}
		if whole > 100 && whole == len(answer.Data.Result) {
			said = check(jobs)
		}
		return said == ""
	}, func() string { return said + "\n" + p.String() })
}
