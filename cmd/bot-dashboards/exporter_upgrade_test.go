package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	nats "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats-server/v2/server/archive"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	backfillStep = 4 * time.Minute // interval of the backfilled samples that stand in for scrapes
	minQueryStep = 10 * time.Second
)

var deviationSelector = regexp.MustCompile(collectors.BaselineDeviation.Name + `\{[^}]*\}`)

// upgradedExporter describes an exporter that the test first runs with a released binary and then
// with the current code.
type upgradedExporter struct{ job, instance, partition, storage, address string }

func exporters(t *testing.T) []*upgradedExporter {
	list := []*upgradedExporter{
		{job: "one", instance: "a"},
		{job: "replicas", instance: "a"}, {job: "replicas", instance: "b"},
		{job: "partitions", instance: "a", partition: "0/2"}, {job: "partitions", instance: "b", partition: "1/2"},
	}
	for _, e := range list {
		e.storage, e.address = t.TempDir(), "127.0.0.1:0"
	}
	return list
}

// This test checks that an upgrade keeps the data in Prometheus consistent. Prometheus scrapes a
// released exporter, and then the current one with the same data directory. The missing history is
// then added with the command from deploy/docs/how-to/backfill.md.
//
// No counter may decrease. Each value in panels, alerts and reports must lie between its values in
// two reference servers. One reference server has only the release's data, and the other has only
// the current version's data.
func TestUpgradeOverPrometheus(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	if os.Getenv("UPGRADE_CHECK") == "" {
		t.Skip("takes minutes; run by make check-upgrade")
	}
	for _, commit := range proctest.Releases() {
		for repeat := true; repeat; {
			repeat = false
			t.Run(commit, func(t *testing.T) { repeat = testUpgrade(t, program, proctest.BuildRelease(t, commit)) })
		}
	}
}

func testUpgrade(t *testing.T, program, released string) (repeat bool) {
	now := time.Now().UTC().Truncate(backfillStep)
	zone := morningZone(now)
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	run := func(program string, args ...string) string {
		t.Helper()
		return proctest.Run(t, exec.Command(program, append(args, "--time.zone="+zone)...))
	}
	events := simulatedStreams(t, now.Add(-37*time.Hour)) // simulate 37 hours, so that the events cover all of yesterday
	backfill := func(program string, of *upgradedExporter, to, output string, more ...string) {
		t.Helper()
		run(program, append([]string{"backfill", "--nats.url=" + events.url, "--partition=" + of.partition, "--step=" + backfillStep.String(),
			"--label=job=" + of.job, "--label=instance=" + of.instance, "--to=" + to, "--output=" + output}, more...)...)
	}
	all := exporters(t)
	serve := func(program string) []*proctest.Server {
		list := make([]*proctest.Server, len(all))
		for i, e := range all {
			list[i] = proctest.Listening(proctest.Start(t, exec.Command(program, "serve", "--nats.url="+events.url, "--partition="+e.partition,
				"--storage.path="+e.storage, "--web.listen-address="+e.address, "--time.zone="+zone)))
			e.address = list[i].Address
		}
		for i, e := range all {
			list[i].Ready()
			list[i].Applied(events.stored[e.partition])
			list[i].Ready()
		}
		return list
	}

	lastOldEvent := now.Add(-3 * backfillStep)
	events.storeUntil(lastOldEvent)
	const late = "storage: {tsdb: {out_of_order_time_window: 2d}}"
	data, config := t.TempDir(), []string{late, "global: {scrape_interval: 1s, scrape_timeout: 1s}", "scrape_configs:", "- job_name: bots", "  static_configs:"}
	old := serve(released)
	for _, e := range all {
		backfill(released, e, "blocks", data) // simulate the samples that Prometheus would have scraped so far
		config = append(config, fmt.Sprintf("  - {targets: ['%s'], labels: {job: '%s', instance: '%s'}}", e.address, e.job, e.instance))
	}
	// Release 0.2.0 reports each new series as 0 to scrapers for two minutes. Wait until it reports
	// the real values, because a 0 after the backfilled samples would look like a counter reset.
	for _, s := range old {
		scrape := &http.Request{URL: &url.URL{Scheme: "http", Host: s.Address, Path: "/metrics"}, Header: http.Header{"X-Prometheus-Scrape-Timeout-Seconds": {"1"}}}
		s.Until("a scraper gets all numbers", func() bool {
			_, all := s.Get("/metrics")
			_, page := proctest.Do(http.DefaultClient, scrape)
			return strings.Count(page, " 0\n") == strings.Count(all, " 0\n")
		})
	}
	upgraded := startPrometheus(t, program, t.TempDir(), data, config...)
	scraped := func() {
		for _, e := range all {
			query := fmt.Sprintf("%s{job=%q,instance=%q} == %d", self.AppliedSequence.Name, e.job, e.instance, events.stored[e.partition])
			upgraded.Until(query, func() bool { return len(upgraded.query(t, "query", query)) > 0 })
		}
	}
	for _, e := range all { // backfilled blocks may omit the last three hours, so send those by remote write
		backfill(released, e, "remote-write", upgraded.URL()+"/api/v1/write", "--from="+now.Add(-4*time.Hour).Format(time.RFC3339))
	}
	scraped()
	for _, s := range old {
		require.Equal(t, 0, s.Stop(syscall.SIGTERM))
	}
	until := time.Now()
	events.storeUntil(now)
	serve(proctest.Program(t))
	scraped()
	// A new series is 0 in its first scrape, and Prometheus extrapolates an increase by up to one
	// scrape interval. Wait for enough samples that this error is below the tolerance of 5%.
	const samples = 30
	caughtUp := time.Now()
	upgraded.Until("each exporter was scraped often enough", func() bool {
		since := time.Since(caughtUp).Milliseconds() + 1
		query := fmt.Sprintf("count_over_time(%s[%dms]) >= %d", self.AppliedSequence.Name, since, samples)
		return len(upgraded.query(t, "query", query)) == len(all)
	})
	end := time.Now().Add(minQueryStep).Truncate(minQueryStep) // align with the query step, or the last samples are missed
	if !end.Truncate(time.Hour).Before(now) {
		t.Log("repeating the test, because a new hour has moved the user windows since the last reference sample")
		return true
	}
	// Prometheus would extrapolate from the last scrape to an end in the future, which distorts small changes between periods.
	upgraded.Until("each exporter was scraped at the end", func() bool {
		query := fmt.Sprintf("timestamp(%s) >= %d", self.AppliedSequence.Name, end.Unix())
		return len(upgraded.query(t, "query", query)) == len(all)
	})
	counters := `label_replace({__name__=~"bot_.+_(total|count|sum|bucket)",__name__!~"bot_exporter_.+"}, "of", "$1", "__name__", "(.+)")`
	live := fmt.Sprintf("(%s)[%ds:1s]", counters, int(end.Sub(now).Seconds()))
	require.Greater(t, len(upgraded.results(t, "count_over_time("+live+") > 1", end)), 1000)
	require.Empty(t, upgraded.results(t, "resets("+live+") > 0", end))

	was, is := startPrometheus(t, program, t.TempDir(), t.TempDir(), late), startPrometheus(t, program, t.TempDir(), t.TempDir(), late)
	for _, e := range all {
		backfill(released, e, "remote-write", was.URL()+"/api/v1/write")
		backfill(proctest.Program(t), e, "remote-write", is.URL()+"/api/v1/write")
	}

	report := func(of promServer, job, from, to string) map[string]float64 {
		values := map[string]float64{}
		for line := range strings.Lines(run(proctest.Program(t), "report", "--format=csv", "--from="+from, "--to="+to, "--prometheus.url="+of.URL(), "--prometheus.selector=job='"+job+"'")) {
			// The row "Period" is not a KPI, and differs because the reference reports end earlier.
			if columns := strings.Split(line, ","); len(columns) == 5 && columns[0] != "Period" {
				if v, err := strconv.ParseFloat(columns[3], 64); err == nil {
					values[columns[1]] = v
				}
			}
		}
		return values
	}
	jobs, today := []string{"one", "replicas", "partitions"}, now.In(location)
	yesterday := today.AddDate(0, 0, -1).Format(time.DateOnly)
	// The reference servers are read at their last sample. Prometheus would extrapolate to a later
	// time, and thereby count the first event of a young series twice.
	periods := []struct{ from, to, referenceTo string }{
		{yesterday, yesterday, yesterday},
		{today.Format(time.DateOnly), end.Format(time.RFC3339), now.Format(time.RFC3339)},
	}
	var reports []func(string)
	for _, job := range jobs {
		for _, p := range periods {
			was := report(was, job, p.from, p.referenceTo)
			is := report(is, job, p.from, p.referenceTo)
			reports = append(reports, func(when string) {
				got := report(upgraded, job, p.from, p.to)
				require.Greater(t, assertBetweenReleases(t, job+", report since "+p.from+", "+when, was, is, got), 50)
			})
		}
	}
	for _, check := range reports {
		check("without the command")
	}
	for _, e := range all {
		backfill(proctest.Program(t), e, "blocks", data, "--only-missing", "--until="+until.Format(time.RFC3339))
	}
	upgraded.Until("it shows the new blocks", func() bool {
		return len(upgraded.results(t, "bot_feedback_ratings", now.Add(-12*time.Hour))) > 0
	})
	gap := newCountersProxy(t, was, upgraded)
	for _, e := range all {
		backfill(proctest.Program(t), e, "remote-write", gap,
			"--from="+now.Add(-4*time.Hour).Format(time.RFC3339), "--until="+lastOldEvent.Add(time.Second).Format(time.RFC3339))
	}
	for _, check := range reports {
		check("after it")
	}

	// Choose a range length that makes each range start at a sample. Otherwise Prometheus would
	// extrapolate before the first sample, which distorts ratios of few events. Chart queries cover
	// the whole range in a single step.
	const length = 10*time.Hour + time.Second
	before := now.Add(-11 * time.Hour)
	theDayBefore := dashboards.View{Range: length, Step: length, Compare: length}
	// Make the queried range start at the same time in all three Prometheus servers. The upgraded
	// server is queried later than the two reference servers because it has live scrapes, so its
	// range must be longer.
	const smoothing = 3*time.Hour + time.Second
	later := end.Sub(now)
	theDay := dashboards.View{Range: length + later, Step: minQueryStep, Compare: length + later, Smoothing: smoothing + later}
	known := dashboards.View{Range: length, Step: minQueryStep, Compare: length, Smoothing: smoothing}
	knownHour := dashboards.View{Range: time.Hour + time.Second}
	theHour := dashboards.View{Range: knownHour.Range + later}
	for _, job := range jobs {
		cfg := dashboards.Defaults()
		cfg.Selector = `job="` + job + `"`
		asked := 0
		ask := func(what, expr string, at time.Time, view, others dashboards.View, last time.Time) {
			t.Helper()
			// Do not compare the exporter's own metrics. Also skip the time of the last event,
			// because checkpoints of old releases store it only to the hour.
			if strings.Contains(expr, "bot_exporter_") || strings.Contains(expr, collectors.LastEvent.Name) {
				return
			}
			if strings.Contains(released, "8fec5d7") && strings.Contains(expr, "bot_topic_chats_total") {
				// Skip chats by topic for release 0.1.0, which used different values for the
				// outcome label. The upgraded server misses the first chats with each new value,
				// because it never saw those series at 0.
				return
			}
			known := others.Fill(expr)
			for _, added := range []string{collectors.LLMMonthCost.Name, "bot_topic_handovers_total"} {
				if strings.Contains(expr, added) && len(was.results(t, added, now)) == 0 {
					return // the old release lacks the metric, so there is nothing to compare
				}
			}
			// The longer range of the upgraded server ends in a time without events. Its previous period must not be longer too.
			previous := func(length time.Duration) string {
				return fmt.Sprintf("[%.0fs] offset %.0fs", length.Seconds(), view.Compare.Seconds())
			}
			expr = strings.ReplaceAll(view.Fill(expr), previous(view.Range), previous(others.Range))
			what = job + ", " + what + ": " + expr
			current := is.results(t, known, last)
			got := upgraded.results(t, expr, at)
			// The line of a default threshold and the alert about missing gauges appear only without baselines. They must
			// disappear once the baselines have been backfilled.
			for _, added := range []string{collectors.BaselineObservations.Name, collectors.BaselineDeviation.Name} {
				_, exception, _ := strings.Cut(expr, "unless")
				if strings.Contains(exception, added) && len(current) == 0 && len(was.results(t, added, now)) == 0 {
					assert.Empty(t, got, what)
					return
				}
			}
			previously := was.results(t, known, last)
			// The backfill of release 0.1.0 does not start a series at 0, so each series loses its first failure. If no tool or model
			// then has several failures, the release's empty result does not mean that it lacks the metric.
			if strings.Contains(released, "8fec5d7") && strings.HasSuffix(expr, " > 1.5") && len(previously) == 0 {
				return
			}
			// The release's gauges stay in Prometheus, so an incident that only the current detector finds does not appear afterward.
			if gauge := deviationSelector.FindString(expr); gauge != "" && len(previously) == 0 && len(got) == 0 {
				if len(was.results(t, gauge, last)) > 0 {
					return
				}
			}
			asked += assertBetweenReleases(t, what, previously, current, got)
		}
		boards, err := dashboards.All(cfg)
		require.NoError(t, err)
		for _, d := range boards {
			for _, panel := range d.Panels {
				for _, q := range panel.Queries() {
					if d.UID == "bot-exporter" {
						continue
					}
					start := before
					if strings.Contains(q.Expr, promql.NextStep) {
						start = before.Add(-length)
					}
					ask("the day before, "+*panel.Title, q.Expr, start, theDayBefore, theDayBefore, start)
					if !*q.Instant {
						continue
					}
					what := "the day of the upgrade, " + *panel.Title
					switch {
					case known.Fill(q.Expr) != theDay.Fill(q.Expr): // the query depends on the selected range or the smoothing
						ask(what, q.Expr, end, theDay, known, now)
					case strings.Contains(q.Expr, "[1h])"): // the last hour must start at a sample too
						ask(what, strings.ReplaceAll(q.Expr, "[1h])", "[$__range])"), end, theHour, knownHour, now)
					default:
						ask(what, q.Expr, end, theDay, known, end)
					}
				}
			}
		}
		require.Greater(t, asked, 500)
		cfg.Rules.Selector = cfg.Selector
		_, alerts, err := rules.Rules(cfg.Rules)
		require.NoError(t, err)
		for _, a := range alerts {
			expr, err := a.Expr.PromQL()
			require.NoError(t, err)
			ask(a.Name, expr, before, theDayBefore, theDayBefore, before)
		}
	}
	return false
}

// eventStreams holds simulated events in one unpartitioned stream and in two partitions. Each
// message's stored time is the time of its event.
type eventStreams struct {
	url        string
	storeUntil func(time.Time) // stores the events up to the given time
	stored     map[string]int  // number of messages by partition
}

func simulatedStreams(t *testing.T, from time.Time) *eventStreams {
	t.Helper()
	broker := natstest.Embedded(t).NATS()
	p := &eventStreams{url: broker.ClientURL(), stored: map[string]int{}}
	streams := map[string]nats.StreamStore{}
	for partition, name := range map[string]string{"": "", "0/2": "_0", "1/2": "_1"} {
		var backup bytes.Buffer // a restored stream accepts messages with explicit timestamps
		packed := s2.NewWriter(&backup)
		files := archive.NewWriter(packed)
		state := []byte(`{"first_seq": 1}`)
		require.NoError(t, files.WriteHeader(&archive.Header{Name: "state.json", PayloadSize: int64(len(state))}))
		_, err := files.Write(state)
		require.NoError(t, errors.Join(err, files.WriteHeader(&archive.Header{}), files.Close(), packed.Close()))
		subjects := cmp.Or(strings.Replace(name, "_", "bot.p.", 1), "bot.events") + ".>"
		stream, err := broker.GlobalAccount().RestoreStreamV2(&nats.StreamConfig{Name: "BOT_EVENTS" + name, Subjects: []string{subjects}, Storage: nats.FileStorage, Replicas: 1}, &backup)
		require.NoError(t, err)
		streams[partition] = stream.Store()
	}
	sim := simulate.New(simulate.Config{Seed: 3, Start: from, ChatsPerHour: 60, Flat: true})
	next, e := sim.Next()
	p.storeUntil = func(end time.Time) {
		for ; next.Before(end); next, e = sim.Next() {
			index := crc32.ChecksumIEEE([]byte(sim.PartitionKey())) % 2
			for partition, prefix := range map[string]string{"": "bot.events", fmt.Sprintf("%d/2", index): fmt.Sprintf("bot.p.%d", index)} {
				p.stored[partition]++
				subject := strings.Replace(simulate.Subject(e.Bot, e.Channel), "bot.events", prefix, 1) + "." + event.SubjectToken(sim.PartitionKey())
				require.NoError(t, streams[partition].StoreRawMsg(subject, nil, e.AppendJSON(nil, ""), uint64(p.stored[partition]), next.UnixNano(), 0, false))
			}
		}
	}
	return p
}

// morningZone returns the name of a time zone in which the given time is about 11:00. Backfill
// omits the last few hours, so a time late in the morning ensures that yesterday's data is
// complete.
func morningZone(at time.Time) string {
	return fmt.Sprintf("Etc/GMT%+d", at.Hour()-11) // in Etc/GMT zone names, a positive offset means west of GMT
}

// assertBetweenReleases checks query results from an upgraded installation. No series may be
// missing, and each value must lie between the old release's value and the current version's value.
// A tolerance allows for Prometheus's extrapolation. The function returns the number of results
// that it received.
func assertBetweenReleases(t *testing.T, what string, before, after, got map[string]float64) int {
	t.Helper()
	expected := before
	if len(before) == 0 {
		expected = after
	}
	for labels := range expected {
		if _, ok := got[labels]; !ok && !strings.Contains(what, "topk") { // topk breaks ties arbitrarily
			assert.Fail(t, "missing", "%s %s", what, labels)
		}
	}
	for labels, v := range got {
		var list []float64
		for _, m := range []map[string]float64{before, after} {
			if v, ok := m[labels]; ok && !math.IsNaN(v) {
				list = append(list, v)
			}
		}
		if len(list) == 0 || math.IsNaN(v) {
			continue
		}
		if _, known := before[labels]; !known && len(before) > 0 {
			list = append(list, 0) // the old release lacks this series, so treat its value as 0
		}
		low, high := slices.Min(list), slices.Max(list)
		size := math.Abs(high) // a change since the previous period can be negative
		slack := 0.05 * size
		if strings.Contains(what, "[1h]") {
			slack = size * float64(backfillStep) / float64(time.Hour) // Prometheus extrapolates before the first sample
		}
		if strings.Contains(what, "the day of the upgrade") && strings.Contains(what, "histogram_quantile") {
			// Allow quantiles a wide tolerance. A subquery can miss the single scrape in which a
			// new series is 0, and then loses the series' first events. With few observations,
			// losing those events moves a quantile within its bucket.
			slack = high / 2
		}
		if high > 3 {
			slack = max(slack, 3)
		}
		assert.GreaterOrEqual(t, v, low-slack, "%s %s: expected between %v and %v", what, labels, low, high)
		assert.LessOrEqual(t, v, high+slack, "%s %s: expected between %v and %v", what, labels, low, high)
	}
	return len(got)
}
