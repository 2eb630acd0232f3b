package backfill

import (
	"bytes"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// scenarioHistory applies the scripted events in text and returns the recorded history. The
// variadic argument names the metrics to record.
func scenarioHistory(t *testing.T, text string, step, align time.Duration, only ...string) *Recording {
	t.Helper()
	set := collectors.New(collectors.Defaults())
	when := Range{Step: step, Filter: func(d *metric.Def) bool { return slices.Contains(only, d.Name) }}
	recorder, _ := Record(t.Context(), set, when, align, t.TempDir())
	t.Cleanup(recorder.Close)
	scenario.Apply(t, set, text)
	h, err := recorder.Finish(time.Time{})
	require.NoError(t, err)
	return h
}

func timeOfDay(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse(time.DateTime, scenario.Start.Format(time.DateOnly)+" "+text)
	require.NoError(t, err)
	return at
}

// writeDataDir creates a Prometheus data directory that keeps all samples in the given kind of
// store. Each line of text is a series followed by its samples, written as time=value. A value is a
// number, the count of a native histogram ("3h"), a staleness marker ("end" or "endh"), or a
// tombstone ("deleted").
func writeDataDir(t *testing.T, text, storeKind string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	addSamples(t, dir, text, storeKind)
	return dir
}

// addSamples is like writeDataDir, but writes to an existing directory.
func addSamples(t *testing.T, dir, text, storeKind string) {
	t.Helper()
	to := newSampleStore(t, dir, storeKind)
	for line := range strings.Lines(text) {
		name, rest, _ := strings.Cut(line, "{")
		set, samples, _ := strings.Cut(rest, "} ")
		b := labels.NewBuilder(labels.FromStrings("__name__", name))
		for _, l := range regexp.MustCompile(`(\w+)="(.*?)"`).FindAllStringSubmatch(set, -1) {
			b.Set(l[1], l[2])
		}
		to.begin(b.Labels())
		for _, sample := range strings.Fields(samples) {
			when, number, _ := strings.Cut(sample, "=")
			at := timeOfDay(t, when).UnixMilli()
			number, native := strings.CutSuffix(number, "h")
			v, err := strconv.ParseFloat(number, 64)
			var h *histogram.Histogram
			if native {
				h = &histogram.Histogram{Count: uint64(v), ZeroCount: uint64(v)}
			}
			switch number {
			case "deleted":
				to.remove(at)
				continue
			case "end":
				if v = math.Float64frombits(value.StaleNaN); native {
					h.Sum = v
				}
			default:
				require.NoError(t, err)
			}
			to.add(at, v, h)
		}
	}
	to.close()
}

// blockValues writes h as blocks and reads them back. It returns one line per series, with the
// value at each step.
func blockValues(t *testing.T, h *Recording, target []Label) string {
	t.Helper()
	dir := t.TempDir()
	blocks, err := NewBlockWriter(dir, target, true)
	require.NoError(t, err)
	require.NoError(t, blocks.Write(t.Context(), h))
	list, err := os.ReadDir(dir)
	require.NoError(t, err)
	all := map[string]map[string]float64{}
	for _, d := range list {
		readBlock(t, filepath.Join(dir, d.Name()), all)
	}
	series := map[string]bool{}
	for _, values := range all {
		for name := range values {
			series[name] = true
		}
	}
	text := ""
	for _, name := range slices.Sorted(maps.Keys(series)) {
		text += name
		for _, at := range slices.Sorted(maps.Keys(all)) {
			if v, ok := all[at][name]; ok {
				text += " " + strconv.FormatFloat(v, 'f', -1, 64)
			} else {
				text += " ."
			}
		}
		text += "\n"
	}
	return text
}

// Each section of the golden file gives the samples in Prometheus and the expected backfill. The
// result must be the same whether those samples are in the WAL, in a WAL checkpoint or in a block.
func TestReconciledHistoryContinuesIntoExistingSamples(t *testing.T) {
	const file = "testdata/fit.txtar"
	a, err := txtar.ParseFile(file)
	require.NoError(t, err)
	target := []Label{{Name: "job", Value: "bots"}}
	var have []txtar.File
	for n, f := range a.Files[1:] {
		has, _, _ := bytes.Cut(f.Data, []byte("=>\n"))
		only := []string{collectors.CustomEvents.Name, collectors.FeedbackRatings.Name}
		if strings.Contains(f.Name, "votes") {
			only = []string{collectors.CSATScore.Name}
		}
		name, until, _ := strings.Cut(f.Name, ", until ")
		step := 5 * time.Minute
		if strings.Contains(name, "10 minutes") {
			step *= 2
		}
		fit := func(storeKind string) (*Recording, string) {
			h := scenarioHistory(t, string(a.Files[0].Data), step, 20*time.Minute, only...)
			more, err := h.Reconcile(t.Context(), writeDataDir(t, string(has), storeKind), target, timeOfDay(t, until+":00"), strings.Contains(name, "missing"))
			if err != nil {
				return nil, err.Error() + "\n"
			}
			return h, fmt.Sprintf("%d samples of %d series at %d steps, more later: %t\n", h.Samples, h.Series, h.Steps, more)
		}
		h, text := fit(storeKinds[0])
		for _, storeKind := range storeKinds[1:] {
			if testutil.Sampling() && n%8 > 0 {
				break
			}
			other, same := fit(storeKind)
			require.Equal(t, text, same, "%s: %s", name, storeKind)
			for i := 0; h != nil && i < len(h.families); i++ {
				require.Equal(t, h.families[i].joins, other.families[i].joins, "%s: %s", name, storeKind)
			}
		}
		if h != nil {
			text += blockValues(t, h, target)
		}
		have = append(have, txtar.File{Name: f.Name, Data: append(slices.Clone(has), "=>\n"+text...)})
	}
	text := string(txtar.Format(&txtar.Archive{Comment: a.Comment, Files: append(a.Files[:1:1], have...)}))
	golden.File(t, file, text)
}

// Prometheus deletes samples from its blocks, but not the copies that remain in its WAL.
func TestDeletedSamplesThatRemainInTheWALAreIgnored(t *testing.T) {
	const series = `bot_custom_events_total{bot="shop",channel="web",event="sale",job="bots"} `
	dir := writeDataDir(t, series+"08:00:00.5=0 08:10:00.5=7 08:20:00.5=8", "log")
	addSamples(t, dir, series+"08:00:00.5=0 08:10:00.5=7 08:00:00.5=deleted 08:10:00.5=deleted", "block")
	const events = `08:01:00 shop web - custom "event":"sale"` + "\n08:30:00"
	h := scenarioHistory(t, events, 5*time.Minute, 0, collectors.CustomEvents.Name)
	target := []Label{{Name: "job", Value: "bots"}}
	_, err := h.Reconcile(t.Context(), dir, target, timeOfDay(t, "08:30:00"), true)
	require.NoError(t, err)
	require.Equal(t, series+"7 8 8 8 8\n", blockValues(t, h, target))
}

func TestZerosAreAddedIfASeriesStartsWithItsFirstRise(t *testing.T) {
	h := scenarioHistory(t, "00:01:00\n00:05:00 shop web - custom \"event\":\"order\"\n00:09:00", time.Minute, 0, collectors.CustomEvents.Name)
	times := h.stepTimes()
	for _, c := range []struct {
		minute int // of the first sample in Prometheus
		value  float64
		want   int64
	}{
		{4, 1, 0}, {5, 1, times[5]}, {6, 1, times[5]}, {7, 1, 0}, {5, 0, 0}, {5, 2, 0},
		{5, 1.000001, times[5]}, {5, 1.01, 0}, // an older release may have rounded the value up
	} {
		next := continuation{at: times[c.minute], seriesStart: times[c.minute], values: []float64{c.value}}
		j, _, err := h.newFamilyReader(0).computeJoin(0, times, next, true)
		require.NoError(t, err)
		require.Equal(t, c.want, j.zerosEnd, c)
	}
}

func TestOnlyGaugesThatAccumulateEventsAreCumulative(t *testing.T) {
	var gauges []string
	for d, cumulative := range cumulativeMetrics() {
		if d.Type != metric.TypeGauge {
			require.True(t, cumulative, d.Name)
		} else if cumulative {
			gauges = append(gauges, d.Name)
		}
	}
	require.ElementsMatch(t, []string{"bot_csat_points", "bot_csat_votes", "bot_feedback_ratings"}, gauges)
}
