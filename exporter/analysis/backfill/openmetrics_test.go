package backfill

import (
	"bytes"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

var start = time.Unix(1_800_000_000, 0)

// applySimulated applies simulated events to set. If scrape is not nil, it is called for each step
// once all events and timeouts up to that step have been counted.
func applySimulated(set *collectors.Set, events int, step time.Duration, scrape func(at time.Time)) {
	sim := simulate.New(simulate.Config{Seed: 1, Start: start.Add(time.Second), ChatsPerHour: 600})
	next := start
	for range events {
		at, e := sim.Next()
		for ; next.Before(at); next = next.Add(step) {
			if scrape != nil {
				set.AdvanceTo(next.UnixNano())
				scrape(next)
			}
		}
		set.Apply(at.UnixNano(), e, nil)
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
// series. The last argument is the time to use for samples without a timestamp.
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

// At each step, the OpenMetrics output must contain what a scrape at that time would have returned,
// however the history is split into windows. It must also contain a zero for each counter and
// histogram that starts at the next step.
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
				require.NoError(t, expose.NewSnapshot(other, at.UnixNano()).Render(&scrape, expose.Options{Format: expfmt.FmtOpenMetrics_1_0_0}))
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
func openMetricsText(t *testing.T, h *Recording, labels []Label) string {
	t.Helper()
	var file bytes.Buffer
	o := NewOpenMetrics(h, labels)
	size, err := o.Size(t.Context())
	require.NoError(t, err)
	require.NoError(t, o.Write(t.Context(), &file))
	require.EqualValues(t, file.Len(), size)
	return file.String()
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

// promtool requires the samples of each series to be contiguous. Each counter has a 0 before its
// first value.
func TestOpenMetricsMatchesGoldenFile(t *testing.T) {
	const file = "testdata/openmetrics.txt"
	h := edgeCaseHistory(t, edgeCaseScenario)
	have := openMetricsText(t, h, []Label{{Name: "job", Value: `"bots"`}})
	done, all := h.Progress()
	require.Equal(t, all, done)
	golden.File(t, file, have)
}
