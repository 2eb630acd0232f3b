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

// storing is where Prometheus keeps samples: those of one series after the other.
type storing interface {
	begin(labels.Labels)
	add(at int64, v float64, h *histogram.Histogram)
	remove(at int64)
	close()
}

// places are where samples can be: those of the last hours in a log, whose series may stand in a checkpoint.
var places = []string{"log", "checkpoint", "block"}

func newStorage(t *testing.T, dir, place string) storing {
	if place == "block" {
		return &inBlock{T: t, dir: dir, min: math.MaxInt64}
	}
	log := func(dir string) *wlog.WL {
		w, err := wlog.New(nil, nil, dir, compression.None)
		require.NoError(t, err)
		return w
	}
	wal := filepath.Join(dir, "wal")
	l := &inLog{T: t, to: log(wal)}
	if l.known = l.to; place == "checkpoint" {
		l.known = log(filepath.Join(wal, "checkpoint.00000000"))
		_, err := l.to.NextSegment() // the one before it is gone
		require.NoError(t, err)
		require.NoError(t, l.to.Truncate(1))
	}
	return l
}

type inLog struct {
	*testing.T
	to     *wlog.WL
	known  *wlog.WL // has the series
	series chunks.HeadSeriesRef
	record.Encoder
}

func (l *inLog) begin(set labels.Labels) {
	l.series++
	require.NoError(l, l.known.Log(l.Series([]record.RefSeries{{Ref: l.series, Labels: set}}, nil)))
}

func (l *inLog) add(at int64, v float64, h *histogram.Histogram) {
	text := l.Samples([]record.RefSample{{Ref: l.series, T: at, V: v}}, nil)
	if h != nil {
		text, _ = l.HistogramSamples([]record.RefHistogramSample{{Ref: l.series, T: at, H: h}}, nil)
	}
	require.NoError(l, l.to.Log(text))
}

func (l *inLog) remove(at int64) {
	gone := tombstones.Stone{Ref: storage.SeriesRef(l.series), Intervals: tombstones.Intervals{{Mint: at, Maxt: at}}}
	require.NoError(l, l.to.Log(l.Tombstones([]tombstones.Stone{gone}, nil)))
}

// close leaves half a record at the end, as a Prometheus does that is writing it.
func (l *inLog) close() {
	last, _, err := l.to.LastSegmentAndOffset()
	require.NoError(l, err)
	require.NoError(l, l.to.Close())
	if l.known != l.to {
		require.NoError(l, l.known.Close())
	}
	f, err := os.OpenFile(wlog.SegmentName(l.to.Dir(), last), os.O_APPEND|os.O_WRONLY, 0)
	require.NoError(l, err)
	_, err = f.Write([]byte{1, 0, 9, 1, 2, 3, 4, 5})
	require.NoError(l, errors.Join(err, f.Close()))
}

type inBlock struct {
	*testing.T
	dir      string
	series   []series
	min, max int64
}

type series struct {
	labels labels.Labels
	chunks []chunks.Meta
	gone   tombstones.Intervals
}

func (b *inBlock) begin(set labels.Labels) { b.series = append(b.series, series{labels: set}) }

func (b *inBlock) last() *series { return &b.series[len(b.series)-1] }

// add puts each sample into a chunk of its own.
func (b *inBlock) add(at int64, v float64, h *histogram.Histogram) {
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

func (b *inBlock) remove(at int64) {
	b.last().gone = append(b.last().gone, tombstones.Interval{Mint: at, Maxt: at})
}

func (b *inBlock) close() {
	m := blockMeta{ULID: ulid.Make().String(), MinTime: b.min, MaxTime: b.max + 1, Version: 1}
	dir := filepath.Join(b.dir, m.ULID)
	data, err := chunks.NewWriter(filepath.Join(dir, "chunks"))
	require.NoError(b, err)
	to, err := index.NewWriter(b.Context(), filepath.Join(dir, "index"))
	require.NoError(b, err)
	slices.SortFunc(b.series, func(x, y series) int { return labels.Compare(x.labels, y.labels) })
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
		gone.AddInterval(list.At(), s.gone...)
	}
	_, err = tombstones.WriteFile(slog.New(slog.DiscardHandler), dir, gone)
	require.NoError(b, err)
}
