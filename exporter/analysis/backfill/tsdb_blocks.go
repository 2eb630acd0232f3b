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

// BlockRange is the time span of a TSDB block, and matches the blocks that Prometheus writes
// itself. A longer block would cross their boundaries. Prometheus would then wrongly assume that
// newer samples in its write-ahead log (WAL) have already been persisted.
const BlockRange = 2 * time.Hour

// HeadWindow is the most recent period that Prometheus may hold only in its WAL. Backfilled blocks
// must end before this period. Otherwise, once Prometheus has compacted such a block with its own
// blocks and restarts, it drops all WAL samples older than the end of the block, for all of its
// targets.
const HeadWindow = 3 * time.Hour

// BlockWriter writes TSDB blocks into the data directory of a Prometheus server. The server may be
// running, because it looks for new blocks every minute. Each window becomes one block. The
// block's ID is derived from its content, so a second run skips the blocks that already exist.
//
// It does not use Prometheus' tsdb package, which needs 1.8 to 3.4 times the CPU time and makes the
// binary 5.3 MB (16%) larger.
type BlockWriter struct {
	dir          string
	targetLabels []Label
	native       bool
	existing     map[string]bool // IDs of the blocks in the directory, including blocks compacted into larger ones

	rows    []row // sorted by labels
	encoder chunkEncoder

	Written, Skipped int                     // numbers of blocks
	Done             func(path string) error // called with the path of each new block; may be nil
}

// row is one series in a TSDB block. A recorded counter or gauge becomes one row. A recorded
// histogram becomes one row each for its buckets, its sum, its count and, optionally, its native
// form.
type row struct {
	labels         labels.Labels
	family, series int
	part           int // index into the result of partsOf, or nativePart for the native histogram
}

const nativePart = -1

// NewBlockWriter returns a writer for the data directory dir. The directory must exist, because no
// Prometheus would read a newly created one. If native is true, histograms are written in both
// classic and native form.
func NewBlockWriter(dir string, target []Label, native bool) (*BlockWriter, error) {
	b := &BlockWriter{dir: dir, targetLabels: target, native: native, existing: map[string]bool{}}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%s is not a directory; expected the data directory of Prometheus (its --storage.tsdb.path)", dir)
	}
	return b, retryIfBlockRemoved(func() error {
		list, err := readBlockMetas(dir)
		for _, m := range list {
			for _, id := range m.Compaction.Sources {
				b.existing[id] = true
			}
		}
		return err
	})
}

// retryIfBlockRemoved calls read again if it fails because a file is missing. After a compaction, a
// running Prometheus removes the source blocks one by one.
func retryIfBlockRemoved(read func() error) (err error) {
	for range 20 {
		err = read()
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}

// readBlockMetas returns the metadata of the blocks in a data directory, keyed by block path.
func readBlockMetas(dir string) (map[string]*blockMeta, error) {
	list, err := filepath.Glob(filepath.Join(dir, "*", metaFile))
	all := map[string]*blockMeta{}
	for _, path := range list {
		if _, err := ulid.ParseStrict(filepath.Base(filepath.Dir(path))); err != nil {
			continue // Prometheus is creating or deleting this block
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		m := &blockMeta{}
		if json.Unmarshal(text, m) == nil { // Prometheus also ignores blocks with invalid metadata
			all[filepath.Dir(path)] = m
		}
	}
	return all, err
}

const metaFile = "meta.json"

// Size estimates the number of bytes that Write will write.
func (*BlockWriter) Size(rec *Recording) int64 {
	n := rec.samplesRecorded / 2
	for i := range rec.windows {
		for k, series := range rec.windows[i].seriesCounts {
			n += 150 * series * rec.families[k].parts
		}
	}
	return int64(float64(n) * float64(rec.Samples) / float64(rec.samplesRecorded))
}

// Write writes rec as blocks, newest first. If a run is interrupted, the next run can therefore align
// its samples with the blocks that were already written, even if the stream has lost messages in
// the meantime.
func (b *BlockWriter) Write(ctx context.Context, rec *Recording) (err error) {
	b.buildRows(rec)
	var win *Window
	for i := range slices.Backward(rec.windows) {
		win, err = rec.readWindow(i, win)
		if err == nil {
			err = context.Cause(ctx)
		}
		if err == nil && win.Steps > 0 {
			err = b.writeWindow(ctx, win)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *BlockWriter) writeWindow(ctx context.Context, win *Window) error {
	m := blockMeta{MinTime: win.time(0), MaxTime: win.time(win.Steps-1) + 1, Version: 1}
	m.ULID = b.blockID(win, m.MaxTime)
	m.Compaction.Level = 1
	m.Compaction.Sources = []string{m.ULID}
	m.Compaction.Hints = []string{outOfOrderHint}
	if b.existing[m.ULID] {
		b.Skipped++
		return nil
	}
	dir := filepath.Join(b.dir, m.ULID)
	tmp := dir + ".tmp-for-creation" // Prometheus removes leftover directories with this suffix
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}
	if err := b.writeFiles(ctx, tmp, win, &m); err != nil {
		return errors.Join(fmt.Errorf("write block: %w", err), os.RemoveAll(tmp))
	}
	b.Written++
	if err := fileutil.Rename(tmp, dir); err != nil || b.Done == nil {
		return err
	}
	return b.Done(dir)
}

// outOfOrderHint is a marker in a block's meta.json. It tells Prometheus that the block was not
// written from its own in-memory samples. Without the hint, Prometheus assumes that all WAL samples
// older than the end of the block have been persisted, and drops them. The hint is lost when
// Prometheus compacts the block with its own blocks, so HeadWindow is needed too.
const outOfOrderHint = "from-out-of-order"

// blockMeta is the content of a block's meta.json file.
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

// blockID returns a ULID that is derived from the block's end time and content, so that a repeated
// run recognizes the block.
func (b *BlockWriter) blockID(win *Window, end int64) string {
	h := xxhash.New()
	fmt.Fprint(h, b.targetLabels, b.native, win.First, win.Step, win.Steps)
	var bytes []byte
	for i := range win.Families {
		fam := &win.Families[i]
		fmt.Fprintln(h, fam.Def, fam.labels)
		for k := range fam.labels {
			if n := win.stepCount(fam, k); n < win.Steps {
				fmt.Fprintln(h, k, n)
			}
		}
		for _, c := range fam.changes {
			bytes = binary.LittleEndian.AppendUint32(bytes[:0], c.series)
			bytes = binary.LittleEndian.AppendUint32(bytes, c.step)
			for _, w := range fam.words[c.offset:][:fam.parts] {
				bytes = binary.LittleEndian.AppendUint64(bytes, w)
			}
			_, _ = h.Write(bytes)
		}
	}
	var id ulid.ULID
	_ = id.SetTime(uint64(end)) // cannot fail before the year 10889
	h.Sum(id[:6])               // writes the hash after the 6-byte timestamp
	return id.String()
}

// buildRows fills b.rows with every Prometheus series that rec produces, sorted by labels.
func (b *BlockWriter) buildRows(rec *Recording) {
	for i := range rec.families {
		fam := &rec.families[i]
		parts := partsOf(fam.Def)
		for k, values := range fam.labels {
			common := labelsOf(fam.Def, values, b.targetLabels)
			for number, p := range parts {
				b.rows = append(b.rows, row{p.labels(common), i, k, number})
			}
			// Skip the native histogram if the series' values must be shifted to match the samples
			// in Prometheus, because only classic histograms can be shifted.
			isShifted := len(fam.joins) > 0 && fam.joins[k].offsets != nil
			if b.native && fam.Def.Type == metric.TypeHistogram && !isShifted {
				b.rows = append(b.rows, row{part{name: fam.Def.Name}.labels(common), i, k, nativePart})
			}
		}
	}
	slices.SortFunc(b.rows, func(x, y row) int { return labels.Compare(x.labels, y.labels) })
}

// rowsIn returns the series that have samples in win. It also returns their label names and values,
// sorted for the block's symbol table.
func (b *BlockWriter) rowsIn(win *Window) (rows []row, symbols []string) {
	symbolSet := map[string]bool{}
	for _, r := range b.rows {
		if fam := &win.Families[r.family]; r.series < len(fam.labels) && len(fam.changesOf(r.series)) > 0 {
			rows = append(rows, r)
			r.labels.Range(func(l labels.Label) {
				symbolSet[l.Name] = true
				symbolSet[l.Value] = true
			})
		}
	}
	return rows, slices.Sorted(maps.Keys(symbolSet))
}

func (b *BlockWriter) writeFiles(ctx context.Context, dir string, win *Window, m *blockMeta) (err error) {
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
	rows, symbols := b.rowsIn(win)
	for _, w := range symbols {
		if err := series.AddSymbol(w); err != nil {
			return err
		}
	}
	if err := b.encoder.startWindow(win); err != nil {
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
		m.addSeriesStats(list)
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

func (m *blockMeta) addSeriesStats(list []chunks.Meta) {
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
