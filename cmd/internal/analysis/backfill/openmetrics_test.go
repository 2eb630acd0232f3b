package backfill

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

var start = time.Unix(1_800_000_000, 0)

// applySimulated applies simulated events to set. If scrape is not nil, it is called for each step
// once all events up to that step have been applied.
func applySimulated(set *collectors.Set, events int, step time.Duration, scrape func(at time.Time)) {
	sim := simulate.New(simulate.Config{Seed: 1, Start: start.Add(time.Second), ChatsPerHour: 600})
	next := start
	for range events {
		at, e := sim.Next()
		for ; next.Before(at); next = next.Add(step) {
			if scrape != nil {
				scrape(next)
			}
		}
		set.Fold(at.UnixNano(), e, nil)
	}
	if scrape != nil {
		scrape(next)
	}
}

var (
	emptyLabel       = regexp.MustCompile(`,?\w+=""`)
	cumulativeSeries = regexp.MustCompile(`^\w+_(total|bucket|sum|count|ratings|votes|points)\b`)
)

// parseSamples parses a scrape response or an OpenMetrics file into values keyed by time and
// series. Samples without a timestamp get the time at.
func parseSamples(t *testing.T, text string, at string) map[string]map[string]float64 {
	t.Helper()
	all := map[string]map[string]float64{}
	for line := range strings.Lines(text) {
		if line[0] == '#' {
			continue
		}
		i := strings.LastIndex(line, "} ") + 1
		series := strings.ReplaceAll(emptyLabel.ReplaceAllString(line[:i], ""), "{,", "{")
		fields := strings.Fields(line[i:])
		if i == 0 {
			series, fields = fields[0], fields[1:]
		}
		when := at
		if len(fields) > 1 {
			when = fields[1]
		}
		v, err := strconv.ParseFloat(fields[0], 64)
		require.NoError(t, err, line)
		if all[when] == nil {
			all[when] = map[string]float64{}
		}
		_, twice := all[when][series]
		require.False(t, twice, line)
		all[when][series] = v
	}
	return all
}

// requireSameSamples compares two sets of samples without printing thousands of series on failure.
func requireSameSamples(t *testing.T, want, have map[string]float64) {
	t.Helper()
	require.Len(t, have, len(want))
	for series, v := range want {
		if have[series] != v {
			require.Equal(t, v, have[series], series)
		}
	}
}

// At each step, the file contains what a scrape at that time would have returned, regardless of
// segment boundaries. It also contains a zero for each counter and histogram that starts at the
// next step.
func TestOpenMetricsEqualsScrapes(t *testing.T) {
	testutil.Slow(t)
	const step = 5 * time.Minute
	for _, align := range []time.Duration{0, time.Hour} {
		t.Run(fmt.Sprint(align), func(t *testing.T) {
			file := openMetricsText(t, simulatedHistory(t, 30_000, Range{Step: step}, align), nil)
			want, before := map[string]map[string]float64{}, map[string]float64{}
			other := collectors.New(collectors.Defaults())
			applySimulated(other, 30_000, step, func(at time.Time) {
				var scrape bytes.Buffer
				require.NoError(t, expose.Of(other, at.UnixNano()).Render(&scrape, expose.Page{Format: expfmt.FmtOpenMetrics_1_0_0}))
				when := fmt.Sprint(at.Unix())
				want[when] = parseSamples(t, scrape.String(), when)[when]
				for series := range want[when] {
					if _, there := before[series]; !there && cumulativeSeries.MatchString(series) {
						before[series] = 0
					}
				}
				for _, f := range processMetrics(other) {
					for _, v := range f.(metric.Scalars).Read(nil, 0) {
						want[when][f.Def().Name] = v
					}
				}
				before = want[when]
			})
			require.Greater(t, len(want), 24)
			have := parseSamples(t, file, "")
			require.Len(t, have, len(want))
			for at, scrape := range want {
				requireSameSamples(t, scrape, have[at])
			}
			require.Equal(t, "\n# EOF\n", file[len(file)-len("\n# EOF\n"):])
		})
	}
}

// openMetricsText renders h and checks that Size predicted the length of the output.
func openMetricsText(t *testing.T, h *History, labels []Label) string {
	t.Helper()
	var file bytes.Buffer
	o := NewOpenMetrics(h, labels)
	size, err := o.Size(t.Context())
	require.NoError(t, err)
	require.NoError(t, o.Write(t.Context(), &file))
	require.EqualValues(t, file.Len(), size)
	return file.String()
}

// The last step is not compared, because it lacks the leading zeros of the series that start after
// it.
func TestRangeLimitsStepsWithoutChangingValues(t *testing.T) {
	testutil.Slow(t)
	record := func(r Range) map[string]map[string]float64 {
		return parseSamples(t, openMetricsText(t, simulatedHistory(t, 5000, r, 0), []Label{{Name: "job", Value: "bots"}}), "")
	}
	all := record(Range{Step: time.Minute})
	from, until := start.Add(10*time.Minute), start.Add(20*time.Minute)
	some := record(Range{Step: time.Minute, From: from.Add(-time.Second), Until: until.Add(time.Second)})
	require.Len(t, some, 11)
	for at := from; at.Before(until); at = at.Add(time.Minute) {
		when := fmt.Sprint(at.Unix())
		require.NotEmpty(t, all[when])
		requireSameSamples(t, all[when], some[when])
	}
}

func TestFullDiskStopsRecording(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	set := collectors.New(collectors.Defaults())
	recorder, ctx := Record(t.Context(), set, Range{Step: time.Second}, time.Minute, t.TempDir())
	defer recorder.Close()
	recorder.history.writer = bufio.NewWriter(full)
	applySimulated(set, 3000, time.Minute, nil)
	require.ErrorIs(t, context.Cause(ctx), syscall.ENOSPC)
	_, err = recorder.History(time.Time{})
	require.ErrorIs(t, err, syscall.ENOSPC)
}

// Each server has its own wording for rejecting old samples.
func TestRemoteWriteRecognizesTooOldErrors(t *testing.T) {
	for _, text := range []string{"out of order sample", "out-of-order samples are not allowed", "out of bounds", "sample is too old"} {
		t.Run(text, func(t *testing.T) {
			rejecting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, text, http.StatusBadRequest) }))
			defer rejecting.Close()
			remote, err := NewRemoteWrite(RemoteOptions{URL: rejecting.URL, Client: rejecting.Client(), Log: slog.New(slog.DiscardHandler)})
			require.NoError(t, err)
			set := collectors.New(collectors.Defaults())
			recorder, _ := Record(t.Context(), set, Range{Step: time.Minute}, time.Hour, t.TempDir())
			defer recorder.Close()
			applySimulated(set, 20, time.Minute, nil)
			h, err := recorder.History(time.Time{})
			require.NoError(t, err)
			require.ErrorIs(t, remote.Write(t.Context(), h), errSamplesTooOld, text)
		})
	}
}

// The test covers both successful and rejected writes.
func TestWritersLeakNoFilesOrGoroutines(t *testing.T) {
	temporary, data := t.TempDir(), t.TempDir()
	rejecting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) }))
	defer rejecting.Close()
	remote, err := NewRemoteWrite(RemoteOptions{URL: rejecting.URL, Client: rejecting.Client(), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	round := func() {
		set := collectors.New(collectors.Defaults())
		recorder, _ := Record(t.Context(), set, Range{Step: time.Minute}, time.Hour, temporary)
		defer recorder.Close()
		applySimulated(set, 20, time.Minute, nil)
		h, err := recorder.History(time.Time{})
		require.NoError(t, err)
		require.NoError(t, NewOpenMetrics(h, nil).Write(t.Context(), io.Discard))
		require.ErrorIs(t, NewOpenMetrics(h, nil).Write(canceled, io.Discard), context.Canceled)
		require.ErrorContains(t, remote.Write(t.Context(), h), "400")
		blocks, err := NewBlocks(data, nil, true)
		require.NoError(t, err)
		require.NoError(t, blocks.Write(t.Context(), h))
		_, err = h.Fit(t.Context(), data, nil, start.Add(time.Hour), false)
		require.NoError(t, err)
	}
	round()
	requireNoLeaks := proctest.GivenBack(t, func() []int {
		rejecting.Client().CloseIdleConnections()
		return []int{proctest.OpenFiles(t), runtime.NumGoroutine()}
	})
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // finalizers would close leaked files
	for range 8 {
		round()
	}
	requireNoLeaks()
	left, err := os.ReadDir(temporary)
	require.NoError(t, err)
	require.Empty(t, left)
}

// failOnWarning returns a warn function for ParseLabels that fails the test.
func failOnWarning(t *testing.T) func(string) {
	return func(text string) { t.Errorf("unexpected warning: %s", text) }
}

func TestQuestionableLabelsKeepTheirValueWithAWarning(t *testing.T) {
	for text, c := range map[string]struct{ labels, warning string }{
		`job==x`:            {`[{job =x}]`, `--label job==x looks like a matcher, but gives the label the value "=x"; write job=x`},
		`job=~x,instance=y`: {`[{instance y} {job ~x}]`, `--label job=~x looks like a matcher`},
		`job= `:             {`[{job  }]`, `--label job has the blank value " "`},
		`job=""`:            {`[{job ""}]`, `everything after the first = of each --label is taken as its value`},
		`job="x`:            {`[{job "x}]`, `everything after the first =`},
		`job=x,bot=shop`:    {`[{job x,bot=shop}]`, `bot is a label of the KPIs themselves, so everything after the first =`},
		`job=x,job=y`:       {`[{job x,job=y}]`, `which gives {job="x,job=y"}`},
	} {
		t.Run(text, func(t *testing.T) {
			var warnings []string
			got, err := ParseLabels(nil, []string{text}, func(text string) { warnings = append(warnings, text) })
			require.NoError(t, err)
			require.Equal(t, c.labels, fmt.Sprint(got))
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], c.warning)
		})
	}
}

func TestParseLabels(t *testing.T) {
	for text, want := range map[string]string{
		`job=x`:                       "[{job x}]",
		`job="x"`:                     "[{job x}]",
		`job='x y'`:                   "[{job x y}]",
		`job=x,instance=a:9850`:       "[{instance a:9850} {job x}]",
		`job="x", instance="a:9850",`: "[{instance a:9850} {job x}]",
		`regions=eu,us`:               "[{regions eu,us}]",
		`query="a=1,b=2",job=x`:       "[{job x} {query a=1,b=2}]",
		`url=http://a/?b=c,d`:         "[{url http://a/?b=c,d}]",
		"job=“bot-exporter”":          "[{job bot-exporter}]",
		"job = bot-exporter ,a=b ":    "[{a b} {job bot-exporter}]",
		`job="=x"`:                    "[{job =x}]",
		`job=`:                        "[]",
		`"job"=x`:                     "[]",
	} {
		t.Run(text, func(t *testing.T) {
			got, err := ParseLabels(nil, []string{text}, failOnWarning(t))
			require.Equal(t, want, fmt.Sprint(got), text)
			require.Equal(t, want == "[]", err != nil, text)
		})
	}
}

// promtool expects numbers without an exponent, and the formatting must not lose precision.
func TestNumbersAreFormattedWithoutExponent(t *testing.T) {
	for v, want := range map[float64]string{
		0: "0", -1: "-1", 0.1: "0.1", 1e15: "1000000000000000", 1 << 53: "9007199254740992", 1e21: "1000000000000000000000", 1e-9: "0.000000001", math.Inf(1): "+Inf",
	} {
		t.Run(want, func(t *testing.T) {
			require.Equal(t, want, string(appendNumber(nil, v)))
		})
	}
}

// The test also checks that valid labels are merged with the exporter's constant labels.
func TestInvalidLabelsAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		`job`:            `"job" must look like job=bot-exporter`,
		`{job="x"`:       `"{job" is not a label name`,
		`le=5`:           `le is a label of the KPIs themselves`,
		`window=1d`:      `window is a label of the KPIs themselves`,
		`partition=2`:    `partition is given twice`,
		`__name__=bot_x`: `__name__ is a label of the KPIs themselves`,
	} {
		t.Run(text, func(t *testing.T) {
			_, err := ParseLabels(map[string]string{"partition": "1"}, []string{text}, failOnWarning(t))
			require.EqualError(t, err, want)
		})
	}
	all, err := ParseLabels(map[string]string{"partition": "1"}, []string{"job=x", "a=b"}, failOnWarning(t))
	require.NoError(t, err)
	require.Equal(t, []Label{{Name: "a", Value: "b"}, {Name: "job", Value: "x"}, {Name: "partition", Value: "1"}}, all)
}
