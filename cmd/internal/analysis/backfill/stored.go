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

// stored is what a Prometheus has in its data directory, whether it runs or not: blocks, and a log of the last hours.
// Prometheus' package tsdb would load all series of the log, as Prometheus itself does.
type stored struct {
	blocks []*storedBlock
	log    map[string][]*logged // by name
}

type storedBlock struct {
	*blockMeta
	index   *index.Reader
	chunks  *chunks.Reader
	deleted tombstones.Reader
}

// logged is a series of the log.
type logged struct {
	labels  labels.Labels
	chunk   *chunkenc.XORChunk
	to      chunkenc.Appender
	deleted tombstones.Intervals
}

// openStored opens a data directory, and reads the log for the metrics with some names.
func openStored(dir string, names map[string]bool) (s *stored, err error) {
	err = unlessReplaced(func() error {
		s.close()
		s = &stored{log: map[string][]*logged{}}
		if err := s.openBlocks(dir); err != nil {
			return err
		}
		return s.readLog(filepath.Join(dir, "wal"), names)
	})
	if err != nil {
		s.close()
		return nil, fmt.Errorf("read what Prometheus has: %w", err)
	}
	return s, nil
}

func (s *stored) close() {
	if s == nil {
		return
	}
	for _, b := range s.blocks {
		_ = b.index.Close()
		_ = b.chunks.Close()
	}
}

func (s *stored) openBlocks(dir string) error {
	list, err := metas(dir)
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
	}
	return nil
}

// readLog reads the last checkpoint and the segments after it, as Prometheus does when it starts.
func (s *stored) readLog(dir string, names map[string]bool) error {
	_, last, err := wlog.Segments(dir)
	if err != nil || last < 0 {
		return nil // no Prometheus has run here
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
	in, decoder := wlog.NewReader(files), record.NewDecoder(labels.NewSymbolTable(), slog.New(slog.DiscardHandler))
	series := map[chunks.HeadSeriesRef]*logged{}
	for in.Next() {
		switch r := in.Record(); decoder.Type(r) {
		case record.Series:
			list, err := decoder.Series(r, nil)
			if err != nil {
				return err
			}
			for _, one := range list {
				if name := one.Labels.Get(model.MetricNameLabel); names[name] && series[one.Ref] == nil {
					l := &logged{labels: one.Labels, chunk: chunkenc.NewXORChunk()}
					if l.to, err = l.chunk.Appender(); err != nil {
						return err
					}
					series[one.Ref], s.log[name] = l, append(s.log[name], l)
				}
			}
		case record.Samples, record.SamplesV2:
			list, err := decoder.Samples(r, nil)
			if err != nil {
				return err
			}
			for _, one := range list {
				if l := series[one.Ref]; l != nil {
					l.to.Append(0, one.T, one.V)
				}
			}
		case record.HistogramSamples, record.HistogramSamplesV2:
			list, err := decoder.HistogramSamples(r, nil)
			if err != nil {
				return err
			}
			for _, one := range list {
				if l := series[one.Ref]; l != nil {
					l.to.Append(0, one.T, observations(float64(one.H.Count), one.H.Sum))
				}
			}
		case record.Tombstones:
			list, err := decoder.Tombstones(r, nil)
			if err != nil {
				return err
			}
			for _, one := range list {
				if l := series[chunks.HeadSeriesRef(one.Ref)]; l != nil {
					l.deleted = append(l.deleted, one.Intervals...)
				}
			}
		}
	}
	var torn *wlog.CorruptionErr
	if errors.As(in.Err(), &torn) && torn.Dir == dir && torn.Segment == last {
		return nil // Prometheus is writing it, or was killed
	}
	return in.Err()
}

// metric calls f with all series of a name and some labels, and their samples from a time on: those of each block, and of the
// log.
func (s *stored) metric(ctx context.Context, name string, with []Label, from int64,
	f func(labels.Labels, iter.Seq2[int64, float64])) error {
	for _, b := range s.blocks {
		if b.MaxTime <= from {
			continue
		}
		if err := b.metric(ctx, name, with, from, f); err != nil {
			return err
		}
	}
	for _, l := range s.log[name] {
		if !slices.ContainsFunc(with, func(w Label) bool { return l.labels.Get(w.Name) != w.Value }) {
			f(l.labels, func(yield func(int64, float64) bool) { floats(l.chunk, l.deleted, from, yield) })
		}
	}
	return nil
}

func (b *storedBlock) metric(ctx context.Context, name string, with []Label, from int64,
	f func(labels.Labels, iter.Seq2[int64, float64])) error {
	var lists []index.Postings
	for _, l := range append([]Label{{Name: model.MetricNameLabel, Value: name}}, with...) {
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
				if chunk, _, err = b.chunks.ChunkOrIterable(m); err != nil || !floats(chunk, deleted, from, yield) {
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

// observations stands for a native histogram: their number, or no number where the series has ended.
func observations(count, sum float64) float64 {
	if math.IsNaN(sum) {
		return sum
	}
	return count
}

// floats yields the samples of a chunk from a time on that are not deleted. It reports whether more are wanted.
func floats(chunk chunkenc.Chunk, deleted tombstones.Intervals, from int64, yield func(int64, float64) bool) bool {
	it := chunk.Iterator(nil)
	for kind := it.Next(); kind != chunkenc.ValNone; kind = it.Next() {
		var at int64
		var v float64
		if kind == chunkenc.ValFloat {
			at, v = it.At()
		} else {
			var h *histogram.FloatHistogram
			at, h = it.AtFloatHistogram(nil)
			v = observations(h.Count, h.Sum)
		}
		gone := slices.ContainsFunc(deleted, func(d tombstones.Interval) bool { return d.InBounds(at) })
		if at >= from && !gone && !yield(at, v) {
			return false
		}
	}
	return true
}
