package backfill

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func simulatedHistory(t *testing.T, events int, r Range, align time.Duration) *Recording {
	t.Helper()
	set := collectors.New(collectors.Defaults())
	recorder, _ := Record(t.Context(), set, r, align, t.TempDir())
	t.Cleanup(recorder.Close)
	applySimulated(set, events, r.Step, nil)
	h, err := recorder.Finish(time.Time{})
	require.NoError(t, err)
	return h
}

// TSDB blocks must hold the same samples as the OpenMetrics output. Their native histograms must
// agree with their classic histograms.
func TestBlocksEqualOpenMetrics(t *testing.T) {
	testutil.Slow(t)
	target := []Label{{Name: "job", Value: "bots"}, {Name: "instance", Value: "a:9850"}}
	when := Range{Step: 2 * time.Minute}
	want := parseSamples(t, openMetricsText(t, simulatedHistory(t, 20_000, when, 0), target), "")

	dir := t.TempDir()
	h := simulatedHistory(t, 20_000, when, 20*time.Minute)
	write := func() *BlockWriter {
		blocks, err := NewBlockWriter(dir, target, true)
		require.NoError(t, err)
		require.NoError(t, blocks.Write(t.Context(), h))
		return blocks
	}
	first := write()
	require.Greater(t, first.Written, 2)
	list, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, list, first.Written)
	have, natives := map[string]map[string]float64{}, 0
	for _, d := range list {
		natives += readBlock(t, filepath.Join(dir, d.Name()), have)
	}
	require.Positive(t, natives)
	require.Len(t, have, len(want))
	for at, values := range want {
		requireSameSamples(t, values, have[at])
	}

	bytes := 0.0
	require.NoError(t, filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if info, _ := d.Info(); err == nil && !d.IsDir() {
			bytes += float64(info.Size())
		}
		return err
	}))
	require.InEpsilon(t, bytes, first.Size(h), 0.5)

	removed := filepath.Join(dir, list[0].Name()+".tmp-for-deletion") // a block that Prometheus is deleting
	require.NoError(t, os.Mkdir(removed, 0o755))
	require.NoError(t, os.Symlink("gone", filepath.Join(removed, metaFile)))
	again := write() // a repeated run keeps the existing blocks
	require.Zero(t, again.Written)
	require.Equal(t, first.Written, again.Skipped)
}

// A block with the same content and labels is skipped, even after Prometheus has compacted it with
// other blocks.
func TestBlocksAreWrittenOnce(t *testing.T) {
	dir := t.TempDir()
	write := func(h *Recording, job string, native bool) string {
		b, err := NewBlockWriter(dir, []Label{{Name: "job", Value: job}}, native)
		require.NoError(t, err)
		last := int64(math.MaxInt64)
		b.Done = func(path string) error { // blocks must be written newest first
			list, err := readBlockMetas(dir)
			require.Less(t, list[path].MinTime, last)
			last = list[path].MinTime
			return err
		}
		require.NoError(t, b.Write(t.Context(), h))
		return fmt.Sprintf("%d written, %d skipped", b.Written, b.Skipped)
	}
	// A different CSAT score at 08:13 changes the second and third of the three blocks.
	more := strings.Replace(edgeCaseScenario, `"score":1`, `"score":2`, 1)
	h, other := edgeCaseHistory(t, edgeCaseScenario), edgeCaseHistory(t, more)
	require.Equal(t, "3 written, 0 skipped", write(h, "bots", true))
	done, all := h.Progress()
	require.Equal(t, all, done)
	require.Equal(t, "0 written, 3 skipped", write(h, "bots", true))
	require.Equal(t, "2 written, 1 skipped", write(other, "bots", true))
	require.Equal(t, "3 written, 0 skipped", write(h, "others", true))
	require.Equal(t, "3 written, 0 skipped", write(h, "bots", false))

	list, err := readBlockMetas(dir)
	require.NoError(t, err)
	require.Len(t, list, 11)
	var merged blockMeta
	for path, m := range list {
		require.Equal(t, []string{"from-out-of-order"}, m.Compaction.Hints, "without the hint, Prometheus drops samples from its WAL")
		samples := map[string]map[string]float64{}
		natives, floats := readBlock(t, path, samples), 0
		for at, values := range samples {
			when, err := strconv.ParseInt(at, 10, 64)
			require.NoError(t, err)
			require.LessOrEqual(t, m.MinTime, when*1000)
			require.Greater(t, m.MaxTime, when*1000) // MaxTime is exclusive
			floats += len(values)
		}
		require.EqualValues(t, floats, m.Stats.NumFloatSamples)
		require.EqualValues(t, natives, m.Stats.NumHistogramSamples)
		require.EqualValues(t, floats+natives, m.Stats.NumSamples)
		merged.Compaction.Sources = append(merged.Compaction.Sources, m.ULID)
		require.NoError(t, os.RemoveAll(path))
	}
	text, err := json.Marshal(merged)
	require.NoError(t, err)
	path := filepath.Join(dir, ulid.Make().String())
	require.NoError(t, os.Mkdir(path, 0o755))
	require.NoError(t, os.WriteFile(filepath.Join(path, metaFile), text, 0o600))
	require.Equal(t, "0 written, 3 skipped", write(h, "bots", true))
}

// readBlock adds the float samples of a block to the given map, keyed by time and series. It checks
// the block's native histogram samples against the float samples, and returns how many native
// samples there are.
func readBlock(t *testing.T, dir string, all map[string]map[string]float64) (natives int) {
	t.Helper()
	reader, err := index.NewFileReader(filepath.Join(dir, "index"), index.DecodePostingsRaw)
	require.NoError(t, err)
	defer reader.Close()
	data, err := chunks.NewDirReader(filepath.Join(dir, "chunks"), nil)
	require.NoError(t, err)
	defer data.Close()
	name, value := index.AllPostingsKey()
	postings, err := reader.Postings(t.Context(), name, value)
	require.NoError(t, err)
	var builder labels.ScratchBuilder
	histograms := map[string]*histogram.Histogram{} // keyed by time and series
	for postings.Next() {
		var metas []chunks.Meta
		require.NoError(t, reader.Series(postings.At(), &builder, &metas))
		series := seriesText(builder.Labels())
		for _, m := range metas {
			chunk, _, err := data.ChunkOrIterable(m)
			require.NoError(t, err)
			it := chunk.Iterator(nil)
			for kind := it.Next(); kind != chunkenc.ValNone; kind = it.Next() {
				if kind == chunkenc.ValHistogram {
					at, h := it.AtHistogram(nil)
					histograms[fmt.Sprint(at/1000)+" "+series] = h
					continue
				}
				at, v := it.At()
				when := fmt.Sprint(at / 1000)
				if all[when] == nil {
					all[when] = map[string]float64{}
				}
				all[when][series] = v
			}
			require.NoError(t, it.Err())
			require.Equal(t, m.MaxTime, it.AtT(), series)
			it = chunk.Iterator(it)
			it.Next()
			require.Equal(t, m.MinTime, it.AtT(), series)
		}
	}
	requireNativesMatchClassic(t, all, histograms)
	return len(histograms)
}

// requireNativesMatchClassic checks that each native histogram has the count and sum of the
// corresponding classic histogram.
func requireNativesMatchClassic(t *testing.T, all map[string]map[string]float64, natives map[string]*histogram.Histogram) {
	t.Helper()
	for key, h := range natives {
		at, series, _ := strings.Cut(key, " ")
		require.NoError(t, h.Validate(), key)
		require.Equal(t, all[at][strings.Replace(series, "{", "_count{", 1)], float64(h.Count), key)
		require.Equal(t, all[at][strings.Replace(series, "{", "_sum{", 1)], h.Sum, key)
	}
}

// seriesText formats a series as the OpenMetrics writer does, with the le label last.
func seriesText(set labels.Labels) string {
	var parts []string
	set.Range(func(l labels.Label) {
		if l.Name != model.MetricNameLabel && l.Name != model.BucketLabel {
			parts = append(parts, fmt.Sprintf("%s=%q", l.Name, l.Value))
		}
	})
	if le := set.Get(model.BucketLabel); le != "" {
		parts = append(parts, fmt.Sprintf("le=%q", le))
	}
	return set.Get(model.MetricNameLabel) + "{" + strings.Join(parts, ",") + "}"
}

// If the formula changed, a repeated run would not recognize the blocks that an earlier release has written.
func TestBlockIDIsStable(t *testing.T) {
	b, err := NewBlockWriter(t.TempDir(), []Label{{Name: "job", Value: "bots"}}, true)
	require.NoError(t, err)
	require.Equal(t, "01MCC5W961F7ZJ8YKEZX1Z6000", b.blockID(&Window{First: 1_800_000_000, Step: 60, Steps: 3}, 1_800_000_120_001))
}

func TestLeftoversOfAnInterruptedRunAreNotPartOfABlock(t *testing.T) {
	dir := t.TempDir()
	h := edgeCaseHistory(t, edgeCaseScenario)
	write := func() (newest string) {
		b, err := NewBlockWriter(dir, nil, false)
		require.NoError(t, err)
		b.Done = func(path string) error {
			newest = max(newest, path)
			return nil
		}
		require.NoError(t, b.Write(t.Context(), h))
		return newest
	}
	block := write()
	require.NoError(t, os.WriteFile(filepath.Join(block, "leftover"), nil, 0o600))
	require.NoError(t, os.Rename(block, block+".tmp-for-creation"))

	require.Equal(t, block, write())
	require.NoFileExists(t, filepath.Join(block, "leftover"))
	require.NoDirExists(t, block+".tmp-for-creation")
}
