package backfill

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/oklog/ulid/v2"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/fileutil"
	"github.com/prometheus/prometheus/tsdb/index"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// BlockRange is how long the blocks are, as Prometheus makes its own. A longer one would go beyond their borders, and have
// Prometheus believe that it has written more of its log to blocks than it has.
const BlockRange = 2 * time.Hour

// Unsettled is the time before now that Prometheus may have only in its log. When it has merged a block from that time with
// its own and starts again, it drops all that the log has from before the end of the block, of all its targets.
const Unsettled = 3 * time.Hour

// Blocks writes blocks into the data directory of a Prometheus, which may run: it looks for new ones every minute. Each
// segment becomes a block, whose name follows from what is in it, so that a second run leaves out what is there. With
// Prometheus' package tsdb instead, a run takes 1.8 to 3.4 times the CPU, and the program is 5.3 MB (16 %) larger.
type Blocks struct {
	dir    string
	labels []Label
	native bool
	there  map[string]bool // blocks that are in the directory, also as parts of larger ones

	rows    []row // sorted by their labels
	encoder chunkEncoder

	Written, Skipped int                     // blocks
	Done             func(path string) error // called with each new block; may be nil
}

// row is a series of Prometheus: a part of ours, or its native histogram.
type row struct {
	labels         labels.Labels
	family, series int
	part           int // nativePart for the native histogram
}

const nativePart = -1

// NewBlocks takes a directory that must exist: no Prometheus would look into a new one. With native, histograms are written in
// both forms.
func NewBlocks(dir string, target []Label, native bool) (*Blocks, error) {
	b := &Blocks{dir: dir, labels: target, native: native, there: map[string]bool{}}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%s is not a directory; it must be the data directory of Prometheus, as in --storage.tsdb.path", dir)
	}
	return b, unlessReplaced(func() error {
		list, err := metas(dir)
		for _, m := range list {
			for _, id := range m.Compaction.Sources {
				b.there[id] = true
			}
		}
		return err
	})
}

// unlessReplaced tries again when Prometheus has meanwhile replaced a block. It removes those that it has merged one by one.
func unlessReplaced(read func() error) (err error) {
	for range 20 {
		if err = read(); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}

// metas returns the blocks of a data directory by their paths.
func metas(dir string) (map[string]*blockMeta, error) {
	list, err := filepath.Glob(filepath.Join(dir, "*", metaFile))
	all := map[string]*blockMeta{}
	for _, path := range list {
		if _, err := ulid.ParseStrict(filepath.Base(filepath.Dir(path))); err != nil {
			continue // Prometheus writes or removes it
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		m := &blockMeta{}
		if json.Unmarshal(text, m) == nil { // else Prometheus does not know it either
			all[filepath.Dir(path)] = m
		}
	}
	return all, err
}

const metaFile = "meta.json"

// Size returns about how many bytes Write will write.
func (*Blocks) Size(h *History) int64 {
	n := h.recorded / 2
	for i := range h.segments {
		for k, series := range h.segments[i].series {
			n += 150 * series * h.families[k].parts
		}
	}
	return int64(float64(n) * float64(h.Samples) / float64(h.recorded))
}

// Write writes a history. The last block comes first: after an interruption, a run leads to what is there, also when the
// stream has lost messages meanwhile.
func (b *Blocks) Write(ctx context.Context, h *History) (err error) {
	b.learn(h)
	var s *Segment
	for i := range slices.Backward(h.segments) {
		if s, err = h.segment(i, s); err == nil {
			err = context.Cause(ctx)
		}
		if err == nil && s.Steps > 0 {
			err = b.block(ctx, s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *Blocks) block(ctx context.Context, s *Segment) error {
	m := blockMeta{MinTime: s.time(0), MaxTime: s.time(s.Steps-1) + 1, Version: 1}
	m.ULID = b.name(s, m.MaxTime)
	m.Compaction.Level, m.Compaction.Sources = 1, []string{m.ULID}
	m.Compaction.Hints = []string{outOfOrder}
	if b.there[m.ULID] {
		b.Skipped++
		return nil
	}
	dir := filepath.Join(b.dir, m.ULID)
	tmp := dir + ".tmp-for-creation" // what Prometheus removes when it finds it
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}
	if err := b.write(ctx, tmp, s, &m); err != nil {
		return errors.Join(fmt.Errorf("write block: %w", err), os.RemoveAll(tmp))
	}
	b.Written++
	if err := fileutil.Rename(tmp, dir); err != nil || b.Done == nil {
		return err
	}
	return b.Done(dir)
}

// outOfOrder marks blocks that are not what was in the head of the database. Of others Prometheus believes that nothing
// before their end is only in the log. Merged with blocks of its own, they lose the mark: hence Unsettled.
const outOfOrder = "from-out-of-order"

// blockMeta is meta.json.
type blockMeta struct {
	ULID    string `json:"ulid"`
	MinTime int64  `json:"minTime"`
	MaxTime int64  `json:"maxTime"` // exclusive
	Stats   struct {
		NumSamples          uint64 `json:"numSamples,omitempty"`
		NumFloatSamples     uint64 `json:"numFloatSamples,omitempty"`
		NumHistogramSamples uint64 `json:"numHistogramSamples,omitempty"`
		NumSeries           uint64 `json:"numSeries,omitempty"`
		NumChunks           uint64 `json:"numChunks,omitempty"`
	} `json:"stats"`
	Compaction struct {
		Level   int      `json:"level"`
		Sources []string `json:"sources,omitempty"`
		Hints   []string `json:"hints,omitempty"`
	} `json:"compaction"`
	Version int `json:"version"`
}

// name returns an identifier that follows from the contents.
func (b *Blocks) name(s *Segment, end int64) string {
	h := xxhash.New()
	fmt.Fprint(h, b.labels, b.native, s.First, s.Step, s.Steps)
	var bytes []byte
	for i := range s.Families {
		t := &s.Families[i]
		fmt.Fprintln(h, t.Def, t.labels)
		for k := range t.labels {
			if n := s.until(t, k); n < s.Steps {
				fmt.Fprintln(h, k, n)
			}
		}
		for _, c := range t.changes {
			bytes = binary.LittleEndian.AppendUint32(bytes[:0], c.series)
			bytes = binary.LittleEndian.AppendUint32(bytes, c.step)
			for _, w := range t.words[c.at:][:t.parts] {
				bytes = binary.LittleEndian.AppendUint64(bytes, w)
			}
			_, _ = h.Write(bytes)
		}
	}
	var id ulid.ULID
	_ = id.SetTime(uint64(end)) // fits until the year 10889
	h.Sum(id[:6])               // after the time
	return id.String()
}

// learn makes rows of all series.
func (b *Blocks) learn(h *History) {
	for i := range h.families {
		t := &h.families[i]
		parts := partsOf(t.Def)
		for k, values := range t.labels {
			common := labelsOf(t.Def, values, b.labels)
			for number, p := range parts {
				b.rows = append(b.rows, row{p.labels(common), i, k, number})
			}
			// A native histogram cannot lead to one that has other numbers.
			if b.native && t.Def.Type == metric.TypeHistogram && (len(t.joins) == 0 || t.joins[k].ahead == nil) {
				b.rows = append(b.rows, row{part{name: t.Def.Name}.labels(common), i, k, nativePart})
			}
		}
	}
	slices.SortFunc(b.rows, func(x, y row) int { return labels.Compare(x.labels, y.labels) })
}

// in returns the rows that a segment has, and all their words, sorted.
func (b *Blocks) in(s *Segment) (rows []row, symbols []string) {
	words := map[string]bool{}
	for _, r := range b.rows {
		if t := &s.Families[r.family]; r.series < len(t.labels) && len(t.of(r.series)) > 0 {
			rows = append(rows, r)
			r.labels.Range(func(l labels.Label) { words[l.Name], words[l.Value] = true, true })
		}
	}
	return rows, slices.Sorted(maps.Keys(words))
}

func (b *Blocks) write(ctx context.Context, dir string, s *Segment, m *blockMeta) (err error) {
	data, err := chunks.NewWriter(filepath.Join(dir, "chunks"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	series, err := index.NewWriter(ctx, filepath.Join(dir, "index"))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, series.Close()) }()
	rows, symbols := b.in(s)
	for _, w := range symbols {
		if err := series.AddSymbol(w); err != nil {
			return err
		}
	}
	if err := b.encoder.begin(s); err != nil {
		return err
	}
	for _, r := range rows {
		list, err := b.encoder.encode(r)
		if err != nil {
			return err
		}
		if err := data.WriteChunks(list...); err != nil {
			return err
		}
		if err := series.AddSeries(0, r.labels, list...); err != nil {
			return err
		}
		m.count(list)
	}
	text, err := json.MarshalIndent(m, "", "\t")
	if err != nil {
		return err
	}
	f, err := os.Create(filepath.Join(dir, metaFile))
	if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Sync(), f.Close())
}

func (m *blockMeta) count(list []chunks.Meta) {
	m.Stats.NumSeries++
	m.Stats.NumChunks += uint64(len(list))
	for _, c := range list {
		n := uint64(c.Chunk.NumSamples())
		m.Stats.NumSamples += n
		if c.Chunk.Encoding() == chunkenc.EncHistogram {
			m.Stats.NumHistogramSamples += n
		} else {
			m.Stats.NumFloatSamples += n
		}
	}
}
