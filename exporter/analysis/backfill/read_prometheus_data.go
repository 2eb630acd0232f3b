package backfill

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"math"
	"path/filepath"
	"slices"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/prometheus/prometheus/tsdb/record"
	"github.com/prometheus/prometheus/tsdb/tombstones"
	"github.com/prometheus/prometheus/tsdb/wlog"
)

// dataDir reads a Prometheus data directory, which consists of blocks and a write-ahead log (WAL)
// of the last few hours. Prometheus may be running. It does not use Prometheus' tsdb package, which
// would load every series in the WAL.
type dataDir struct {
	blocks []*storedBlock
	wal    map[string][]*walSeries // keyed by metric name
	// walStart is the end of the newest block that Prometheus wrote from its WAL. The WAL keeps older
	// samples for some hours, but a deletion marks them only in the blocks, so they must be ignored.
	walStart int64
}

type storedBlock struct {
	*blockMeta
	index   *index.Reader
	chunks  *chunks.Reader
	deleted tombstones.Reader
}

// walSeries is a series that was read from the WAL.
type walSeries struct {
	labels   labels.Labels
	chunk    *chunkenc.XORChunk
	appender chunkenc.Appender
	deleted  tombstones.Intervals
}

// openDataDir opens the blocks in dir, and loads the series with the given metric names from the
// WAL.
func openDataDir(dir string, names map[string]bool) (s *dataDir, err error) {
	err = retryIfBlockRemoved(func() error {
		s.close()
		s = &dataDir{wal: map[string][]*walSeries{}}
		if err := s.openBlocks(dir); err != nil {
			return err
		}
		return s.readWAL(filepath.Join(dir, "wal"), names)
	})
	if err != nil {
		s.close()
		return nil, fmt.Errorf("read existing samples from the Prometheus data directory: %w", err)
	}
	return s, nil
}

func (s *dataDir) close() {
	if s == nil {
		return
	}
	for _, b := range s.blocks {
		_ = b.index.Close()
		_ = b.chunks.Close()
	}
}

func (s *dataDir) openBlocks(dir string) error {
	list, err := readBlockMetas(dir)
	if err != nil {
		return err
	}
	for path, m := range list {
		b := &storedBlock{blockMeta: m}
		if b.deleted, _, err = tombstones.ReadTombstones(path); err != nil {
			return err
		}
		if b.index, err = index.NewFileReader(filepath.Join(path, "index"), index.DecodePostingsRaw); err != nil {
			return err
		}
		if b.chunks, err = chunks.NewDirReader(filepath.Join(path, "chunks"), nil); err != nil {
			return errors.Join(err, b.index.Close())
		}
		s.blocks = append(s.blocks, b)
		if len(m.Compaction.Hints) == 0 {
			s.walStart = max(s.walStart, m.MaxTime)
		}
	}
	return nil
}

// readWAL reads the last checkpoint and the WAL segments after it, as Prometheus does on startup.
func (s *dataDir) readWAL(dir string, names map[string]bool) error {
	_, last, err := wlog.Segments(dir)
	if err != nil || last < 0 {
		return nil // Prometheus has never run in this directory
	}
	ranges := []wlog.SegmentRange{{Dir: dir, First: -1, Last: last}}
	if checkpoint, until, err := wlog.LastCheckpoint(dir); err == nil {
		ranges[0].First = until + 1
		ranges = append([]wlog.SegmentRange{{Dir: checkpoint, First: -1, Last: -1}}, ranges...)
	}
	files, err := wlog.NewSegmentsRangeReader(ranges...)
	if err != nil {
		return err
	}
	defer files.Close()
	in := wlog.NewReader(files)
	decoder := record.NewDecoder(labels.NewSymbolTable(), slog.New(slog.DiscardHandler))
	series := map[chunks.HeadSeriesRef]*walSeries{}
	for in.Next() {
		switch r := in.Record(); decoder.Type(r) {
		case record.Series:
			list, err := decoder.Series(r, nil)
			if err != nil {
				return err
			}
			for _, rec := range list {
				if name := rec.Labels.Get(model.MetricNameLabel); names[name] && series[rec.Ref] == nil {
					l := &walSeries{labels: rec.Labels, chunk: chunkenc.NewXORChunk()}
					if l.appender, err = l.chunk.Appender(); err != nil {
						return err
					}
					series[rec.Ref] = l
					s.wal[name] = append(s.wal[name], l)
				}
			}
		case record.Samples, record.SamplesV2:
			list, err := decoder.Samples(r, nil)
			if err != nil {
				return err
			}
			for _, rec := range list {
				if l := series[rec.Ref]; l != nil {
					l.appender.Append(0, rec.T, rec.V)
				}
			}
		case record.HistogramSamples, record.HistogramSamplesV2:
			list, err := decoder.HistogramSamples(r, nil)
			if err != nil {
				return err
			}
			for _, rec := range list {
				if l := series[rec.Ref]; l != nil {
					l.appender.Append(0, rec.T, histogramCount(float64(rec.H.Count), rec.H.Sum))
				}
			}
		case record.Tombstones:
			list, err := decoder.Tombstones(r, nil)
			if err != nil {
				return err
			}
			for _, rec := range list {
				if l := series[chunks.HeadSeriesRef(rec.Ref)]; l != nil {
					l.deleted = append(l.deleted, rec.Intervals...)
				}
			}
		}
	}
	var torn *wlog.CorruptionErr
	if errors.As(in.Err(), &torn) && torn.Dir == dir && torn.Segment == last {
		return nil // Prometheus is writing the last record, or was killed while doing so
	}
	return in.Err()
}

// eachSeries calls f for each stored series that has the given metric name and all labels in
// matchers. f receives the samples whose timestamp is >= from. A series is passed once for each
// block that contains it, and once for the WAL.
func (s *dataDir) eachSeries(ctx context.Context, name string, matchers []Label, from int64,
	f func(labels.Labels, iter.Seq2[int64, float64])) error {
	for _, b := range s.blocks {
		if b.MaxTime <= from {
			continue
		}
		if err := b.eachSeries(ctx, name, matchers, from, f); err != nil {
			return err
		}
	}
	from = max(from, s.walStart)
	for _, l := range s.wal[name] {
		if !slices.ContainsFunc(matchers, func(w Label) bool { return l.labels.Get(w.Name) != w.Value }) {
			f(l.labels, func(yield func(int64, float64) bool) { yieldSamples(l.chunk, l.deleted, from, yield) })
		}
	}
	return nil
}

func (b *storedBlock) eachSeries(ctx context.Context, name string, matchers []Label, from int64,
	f func(labels.Labels, iter.Seq2[int64, float64])) error {
	var lists []index.Postings
	for _, l := range append([]Label{{Name: model.MetricNameLabel, Value: name}}, matchers...) {
		list, err := b.index.Postings(ctx, l.Name, l.Value)
		if err != nil {
			return err
		}
		lists = append(lists, list)
	}
	var builder labels.ScratchBuilder
	var metas []chunks.Meta
	all := index.Intersect(lists...)
	for all.Next() {
		if err := b.index.Series(all.At(), &builder, &metas); err != nil {
			return err
		}
		deleted, err := b.deleted.Get(all.At())
		if err != nil {
			return err
		}
		f(builder.Labels(), func(yield func(int64, float64) bool) {
			for _, m := range metas {
				if m.MaxTime < from {
					continue
				}
				var chunk chunkenc.Chunk
				chunk, _, err = b.chunks.ChunkOrIterable(m)
				if err != nil || !yieldSamples(chunk, deleted, from, yield) {
					return
				}
			}
		})
		if err != nil {
			return err
		}
	}
	return all.Err()
}

// histogramCount reduces a native histogram to its observation count, or to NaN if it is a
// staleness marker.
func histogramCount(count, sum float64) float64 {
	if math.IsNaN(sum) {
		return sum
	}
	return count
}

// yieldSamples yields the samples of a chunk whose timestamp is >= from, except for deleted
// samples. It returns false if yield stopped the iteration.
func yieldSamples(chunk chunkenc.Chunk, deleted tombstones.Intervals, from int64, yield func(int64, float64) bool) bool {
	it := chunk.Iterator(nil)
	for kind := it.Next(); kind != chunkenc.ValNone; kind = it.Next() {
		var at int64
		var v float64
		if kind == chunkenc.ValFloat {
			at, v = it.At()
		} else {
			var h *histogram.FloatHistogram
			at, h = it.AtFloatHistogram(nil)
			v = histogramCount(h.Count, h.Sum)
		}
		isDeleted := slices.ContainsFunc(deleted, func(d tombstones.Interval) bool { return d.InBounds(at) })
		if at >= from && !isDeleted && !yield(at, v) {
			return false
		}
	}
	return true
}
