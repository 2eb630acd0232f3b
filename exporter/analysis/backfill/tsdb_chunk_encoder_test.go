package backfill

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/exp/api/remote"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// The series change in the last step of a chunk, in the first step of a chunk, and not at all. Some start in the middle of a chunk.
func TestLongSeriesAreSplitIntoChunksWithoutChangingValues(t *testing.T) {
	h := scenarioHistory(t, `00:01:00 shop web a csat.submitted "score":4
		00:01:00 shop web a custom "event":"first"
		02:30:00 shop web a custom "event":"second"
		03:59:00 shop web b csat.submitted "score":1
		04:00:00 shop web b custom "event":"first"
		06:10:00`, time.Minute, 0, collectors.CSATScore.Name, collectors.CustomEvents.Name)
	target := []Label{{Name: "job", Value: "bots"}}
	blocks, err := NewBlockWriter(t.TempDir(), target, true)
	require.NoError(t, err)
	var path string
	blocks.Done = func(written string) error {
		path = written
		return nil
	}
	require.NoError(t, blocks.Write(t.Context(), h))
	got := map[string]map[string]float64{}
	natives := readBlock(t, path, got)
	require.Equal(t, []int{371, 371, 371}, []int{h.Steps, len(got), natives})
	samples := 0
	for at, want := range parseSamples(t, openMetricsText(t, h, target), "") {
		requireSameSamples(t, want, got[at])
		samples += len(want)
	}
	require.Equal(t, samples, h.Samples)
	require.EqualValues(t, samples/2+150*h.Series, blocks.Size(h))

	metas, err := readBlockMetas(filepath.Dir(path))
	require.NoError(t, err)
	m := metas[path]
	require.Equal(t, []int64{timeOfDay(t, "00:00:00").UnixMilli(), timeOfDay(t, "06:10:00").UnixMilli() + 1}, []int64{m.MinTime, m.MaxTime})
	series := h.Series + 1 // with the native histogram; all but the late series have four chunks
	require.Equal(t, []int{1, 1, series, 4*series - 1}, []int{m.Version, m.Compaction.Level, int(m.Stats.NumSeries), int(m.Stats.NumChunks)})
}

func TestNativeHistogramsHaveEachObservationInItsBucket(t *testing.T) {
	var story strings.Builder
	want := map[int32]uint64{}
	for i, seconds := range []float64{1, 0, 1.05, 1.25, 1.25, 1.9, 30, 0.3} {
		fmt.Fprintf(&story, "08:%02d:00 shop web c%[1]d handover.requested\n08:%02[1]d:%05.2f shop web c%[1]d handover.accepted\n", i, seconds)
		if seconds > 0 {
			want[int32(math.Ceil(math.Log2(seconds)*math.Exp2(metric.Schema)))]++
		}
	}
	h := scenarioHistory(t, story.String(), time.Minute, 0, "bot_handover_wait_seconds")
	for _, kind := range []remote.WriteMessageType{remote.WriteV1MessageType, remote.WriteV2MessageType} {
		for _, native := range []bool{true, false} {
			got := &receiver{samples: map[string]map[string]float64{}, natives: map[string]*histogram.Histogram{}, metadata: map[string]string{}}
			server := httptest.NewServer(remote.NewWriteHandler(got, remote.MessageTypes{kind}))
			t.Cleanup(server.Close)
			errUnsaved := errors.New("progress was not saved")
			to, err := NewRemoteWrite(RemoteOptions{
				URL: server.URL, Client: server.Client(), Native: native, Log: slog.New(slog.DiscardHandler),
				Done: func(time.Time) error { return errUnsaved },
			})
			require.NoError(t, err)
			require.ErrorIs(t, to.Write(t.Context(), h), errUnsaved)
			if !native {
				require.Empty(t, got.natives)
				continue
			}
			requireNativesMatchClassic(t, got.samples, got.natives)
			last := slices.MaxFunc(slices.Collect(maps.Values(got.natives)), func(a, b *histogram.Histogram) int { return cmp.Compare(a.Count, b.Count) })
			buckets := map[int32]uint64{}
			for it := last.PositiveBucketIterator(); it.Next(); {
				if b := it.At(); b.Count > 0 {
					buckets[b.Index] = b.Count
				}
			}
			require.Equal(t, want, buckets)
			require.Equal(t, []float64{metric.Schema, metric.ZeroThreshold, 1}, []float64{float64(last.Schema), last.ZeroThreshold, float64(last.ZeroCount)})
		}
	}
}
