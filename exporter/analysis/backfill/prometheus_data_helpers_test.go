package backfill

import (
	"encoding/json"
	"errors"
	"log/slog"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/oklog/ulid/v2"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/prometheus/prometheus/tsdb/record"
	"github.com/prometheus/prometheus/tsdb/tombstones"
	"github.com/prometheus/prometheus/tsdb/wlog"
	"github.com/prometheus/prometheus/util/compression"
	"github.com/stretchr/testify/require"
)

// sampleStore writes samples in one of Prometheus' storage formats, one series at a time.
type sampleStore interface {
	begin(labels.Labels)
	add(at int64, v float64, h *histogram.Histogram)
	remove(at int64)
	close()
}

// storeKinds lists where Prometheus can keep samples. "log" is the WAL, and "checkpoint" is a WAL
// whose series records are in a checkpoint.
var storeKinds = []string{"log", "checkpoint", "block"}

func newSampleStore(t *testing.T, dir, kind string) sampleStore {
	if kind == "block" {
		return &blockStore{T: t, dir: dir, min: math.MaxInt64}
	}
	log := func(dir string) *wlog.WL {
		w, err := wlog.New(nil, nil, dir, compression.None)
		require.NoError(t, err)
		return w
	}
	wal := filepath.Join(dir, "wal")
	l := &walStore{T: t, log: log(wal)}
	if l.seriesLog = l.log; kind == "checkpoint" {
		l.seriesLog = log(filepath.Join(wal, "checkpoint.00000000"))
		// Move the WAL on to segment 1 and delete segment 0, as Prometheus does after writing a
		// checkpoint.
		_, err := l.log.NextSegment()
		require.NoError(t, err)
		require.NoError(t, l.log.Truncate(1))
	}
	return l
}

type walStore struct {
	*testing.T
	log       *wlog.WL
	seriesLog *wlog.WL // receives the series records
	series    chunks.HeadSeriesRef
	record.Encoder
}

func (l *walStore) begin(set labels.Labels) {
	l.series++
	require.NoError(l, l.seriesLog.Log(l.Series([]record.RefSeries{{Ref: l.series, Labels: set}}, nil)))
}

func (l *walStore) add(at int64, v float64, h *histogram.Histogram) {
	text := l.Samples([]record.RefSample{{Ref: l.series, T: at, V: v}}, nil)
	if h != nil {
		text, _ = l.HistogramSamples([]record.RefHistogramSample{{Ref: l.series, T: at, H: h}}, nil)
	}
	require.NoError(l, l.log.Log(text))
}

func (l *walStore) remove(at int64) {
	gone := tombstones.Stone{Ref: storage.SeriesRef(l.series), Intervals: tombstones.Intervals{{Mint: at, Maxt: at}}}
	require.NoError(l, l.log.Log(l.Tombstones([]tombstones.Stone{gone}, nil)))
}

// close leaves a partial record at the end of the WAL, as if Prometheus were still writing it.
func (l *walStore) close() {
	last, _, err := l.log.LastSegmentAndOffset()
	require.NoError(l, err)
	require.NoError(l, l.log.Close())
	if l.seriesLog != l.log {
		require.NoError(l, l.seriesLog.Close())
	}
	f, err := os.OpenFile(wlog.SegmentName(l.log.Dir(), last), os.O_APPEND|os.O_WRONLY, 0)
	require.NoError(l, err)
	_, err = f.Write([]byte{1, 0, 9, 1, 2, 3, 4, 5})
	require.NoError(l, errors.Join(err, f.Close()))
}

type blockStore struct {
	*testing.T
	dir      string
	series   []blockSeries
	min, max int64
}

type blockSeries struct {
	labels  labels.Labels
	chunks  []chunks.Meta
	deleted tombstones.Intervals
}

func (b *blockStore) begin(set labels.Labels) { b.series = append(b.series, blockSeries{labels: set}) }

func (b *blockStore) last() *blockSeries { return &b.series[len(b.series)-1] }

// add stores each sample in a separate chunk.
func (b *blockStore) add(at int64, v float64, h *histogram.Histogram) {
	chunk := chunkenc.Chunk(chunkenc.NewXORChunk())
	if h != nil {
		chunk = chunkenc.NewHistogramChunk()
	}
	to, err := chunk.Appender()
	require.NoError(b, err)
	if h == nil {
		to.Append(0, at, v)
	} else {
		_, _, _, err = to.AppendHistogram(nil, 0, at, h, true)
		require.NoError(b, err)
	}
	b.last().chunks = append(b.last().chunks, chunks.Meta{Chunk: chunk, MinTime: at, MaxTime: at})
	b.min, b.max = min(b.min, at), max(b.max, at)
}

func (b *blockStore) remove(at int64) {
	b.last().deleted = append(b.last().deleted, tombstones.Interval{Mint: at, Maxt: at})
}

func (b *blockStore) close() {
	m := blockMeta{ULID: ulid.Make().String(), MinTime: b.min, MaxTime: b.max + 1, Version: 1}
	dir := filepath.Join(b.dir, m.ULID)
	data, err := chunks.NewWriter(filepath.Join(dir, "chunks"))
	require.NoError(b, err)
	to, err := index.NewWriter(b.Context(), filepath.Join(dir, "index"))
	require.NoError(b, err)
	slices.SortFunc(b.series, func(x, y blockSeries) int { return labels.Compare(x.labels, y.labels) })
	words := map[string]bool{}
	for _, s := range b.series {
		s.labels.Range(func(l labels.Label) { words[l.Name], words[l.Value] = true, true })
	}
	for _, word := range slices.Sorted(maps.Keys(words)) {
		require.NoError(b, to.AddSymbol(word))
	}
	for i, s := range b.series {
		require.NoError(b, data.WriteChunks(s.chunks...))
		require.NoError(b, to.AddSeries(storage.SeriesRef(i+1), s.labels, s.chunks...))
	}
	require.NoError(b, errors.Join(data.Close(), to.Close()))
	text, err := json.Marshal(m)
	require.NoError(b, err)
	require.NoError(b, os.WriteFile(filepath.Join(dir, metaFile), text, 0o600))

	from, err := index.NewFileReader(filepath.Join(dir, "index"), index.DecodePostingsRaw)
	require.NoError(b, err)
	defer from.Close()
	name, all := index.AllPostingsKey()
	list, err := from.Postings(b.Context(), name, all)
	require.NoError(b, err)
	gone := tombstones.NewMemTombstones()
	for _, s := range b.series {
		require.True(b, list.Next())
		gone.AddInterval(list.At(), s.deleted...)
	}
	_, err = tombstones.WriteFile(slog.New(slog.DiscardHandler), dir, gone)
	require.NoError(b, err)
}
