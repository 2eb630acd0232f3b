package backfill

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/bits"
	"os"
	"slices"
	"sync/atomic"
	"time"
)

// History holds the values that a Recorder has recorded. They are kept in a temporary file, at a
// few bytes per changed value, so that the complete history is known before any output is written.
type History struct {
	Steps, Series, Samples int // totals; Series is the number of series at the last step

	step            int64    // seconds
	families        []Family // metrics and their series at the last step, without values
	segments        []segmentIndex
	size            int64
	writer          *bufio.Writer
	file            spillFile
	samplesRead     atomic.Int64
	samplesRecorded int
}

type spillFile interface {
	io.Writer
	io.ReaderAt
	io.Closer
}

// memoryFile replaces the temporary file if none can be created, for example in a read-only
// container.
type memoryFile struct{ bytes.Buffer }

func (m *memoryFile) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(m.Bytes()).ReadAt(p, at)
}

func (*memoryFile) Close() error { return nil }

// segmentIndex locates a segment in the temporary file. It has an offset for each metric family, so
// that one metric can be read across all segments.
type segmentIndex struct {
	first          int64 // Unix seconds
	steps, samples int
	begin          int64   // offset of the first family
	ends           []int64 // end offset of each family
	seriesCounts   []int   // number of series in each family
}

// newHistory returns a History whose temporary file is in dir, or in the system's temporary
// directory if dir is empty.
func newHistory(dir string, step time.Duration) *History {
	h := &History{step: int64(step / time.Second), file: &memoryFile{}}
	if f, err := os.CreateTemp(dir, ".bot-exporter-backfill-*"); err == nil {
		_ = os.Remove(f.Name()) // the unlinked file disappears when it is closed, even if the process is killed
		h.file = f
	}
	h.writer = bufio.NewWriterSize(h.file, 1<<20)
	return h
}

// Progress returns the number of samples that have been processed for output, and the total number
// of samples.
func (h *History) Progress() (done, all uint64) {
	return uint64(h.samplesRead.Load()), uint64(h.samplesRecorded)
}

// appendSegment writes s to the temporary file. For each series, it writes the number of times that
// the value changed. For each change, it then writes the number of steps since the previous change,
// and the new value as encoded by encodeDelta.
func (h *History) appendSegment(s *Segment) error {
	index := segmentIndex{first: s.First, steps: s.Steps, begin: h.size}
	h.Series = 0
	h.families = h.families[:0]
	var b []byte
	var words []uint64
	for i := range s.Families {
		fam := &s.Families[i]
		for series := range fam.labels {
			changes := fam.changesOf(series)
			step := uint32(0)
			b = binary.AppendUvarint(b[:0], uint64(len(changes)))
			words = words[:0]
			for _, c := range changes {
				b = binary.AppendUvarint(b, uint64(c.step-step))
				step = c.step
				b, words = fam.encodeDelta(b, words, fam.wordsOf(c))
			}
			if _, err := h.writer.Write(b); err != nil {
				return fmt.Errorf("write temporary file: %w", err)
			}
			h.size += int64(len(b))
			index.samples += (s.Steps - int(changes[0].step)) * fam.parts
		}
		index.ends = append(index.ends, h.size)
		index.seriesCounts = append(index.seriesCounts, len(fam.labels))
		h.families = append(h.families, Family{Def: fam.Def, parts: fam.parts, labels: fam.labels})
		h.Series += len(fam.labels) * fam.parts
	}
	h.samplesRecorded += index.samples
	h.Steps += index.steps
	h.Samples = h.samplesRecorded
	h.segments = append(h.segments, index)
	return nil
}

// encodeDelta appends a value to b in compressed form, by storing only the 64-bit words that differ
// from the previous value. The argument words is the new value, and old is the previous value.
//
// Each differing word is stored as two varints: its distance from the previous differing word, and
// its XOR with the old word. A zero ends the list. The results are the extended buffer and a copy
// of the new value that reuses the memory of old.
func (fam *Family) encodeDelta(b []byte, old, words []uint64) (out []byte, now []uint64) {
	old = resize(old, len(words))
	last := -1
	for i, w := range words {
		if w != old[i] {
			b = binary.AppendUvarint(b, uint64(i-last))
			b = binary.AppendUvarint(b, fam.reverseFloatBits(i, w^old[i]))
			old[i] = w
			last = i
		}
	}
	return append(b, 0), old
}

// reverseFloatBits reverses the bits of v if the word at this index holds a float64. Most floats
// differ only in their high bits, so the reversed XOR makes a short varint.
func (fam *Family) reverseFloatBits(word int, v uint64) uint64 {
	if word < fam.parts {
		return bits.Reverse64(v)
	}
	return v
}

func resize(words []uint64, n int) []uint64 {
	for len(words) < n {
		words = append(words, 0)
	}
	return words[:n]
}

// changeReader decodes the value changes of a segment from the temporary file, one series after
// another.
type changeReader struct {
	in    *bufio.Reader
	words []uint64
	err   error // first error encountered
}

func (h *History) newReader(begin, end int64, buffer int) changeReader {
	return changeReader{in: bufio.NewReaderSize(io.NewSectionReader(h.file, begin, end-begin), buffer)}
}

func (r *changeReader) uvarint() uint64 {
	if r.err != nil {
		return 0
	}
	v, err := binary.ReadUvarint(r.in)
	if err != nil {
		r.err = fmt.Errorf("read temporary file: %w", err)
	}
	return v
}

// nextSeries calls f with each change of the next series, which must belong to fam.
func (r *changeReader) nextSeries(fam *Family, f func(step int, words []uint64)) {
	r.words = r.words[:0]
	step := 0
	for n := r.uvarint(); n > 0; n-- {
		step += int(r.uvarint())
		at := -1
		for gap := r.uvarint(); gap > 0; gap = r.uvarint() {
			at += int(gap)
			r.words = resize(r.words, max(at+1, len(r.words)))
			r.words[at] ^= fam.reverseFloatBits(at, r.uvarint())
		}
		r.words = resize(r.words, fam.changeLength(r.words))
		if r.err != nil {
			return
		}
		f(step, r.words)
	}
}

// readSegment reads segment i. It reuses the memory of s unless s is nil.
func (h *History) readSegment(i int, s *Segment) (*Segment, error) {
	if s == nil {
		s = &Segment{Step: h.step, Families: slices.Clone(h.families)}
	}
	index := &h.segments[i]
	s.First = index.first
	s.Steps = index.steps
	in := h.newReader(index.begin, index.ends[len(index.ends)-1], 1<<20)
	for k := range s.Families {
		s.Families[k].labels = h.families[k].labels[:index.seriesCounts[k]]
		s.Families[k].readSeries(&in, s)
	}
	s.Steps = s.maxStepCount()
	h.samplesRead.Add(int64(index.samples))
	return s, in.err
}

// readSeries loads the values that the metric's series have in segment s. After History.Reconcile,
// it also drops the values from each series' cutoff time on (join.end), and shifts the rest to
// match Prometheus (join.offsets).
func (fam *Family) readSeries(in *changeReader, s *Segment) {
	fam.changes = fam.changes[:0]
	fam.starts = append(fam.starts[:0], 0)
	fam.words = fam.words[:0]
	for series := range fam.labels {
		steps := s.stepCount(fam, series)
		in.nextSeries(fam, func(step int, words []uint64) {
			if step >= steps {
				return
			}
			at := len(fam.words)
			fam.changes = append(fam.changes, change{uint32(series), uint32(step), uint32(at)})
			fam.words = append(fam.words, words...)
			if fam.joins != nil {
				fam.joins[series].apply(fam.words[at:])
			}
		})
		fam.starts = append(fam.starts, uint32(len(fam.changes)))
	}
}

// familyReader reads the series of one metric across all segments.
type familyReader struct {
	*Family
	history *History
	index   int
	readers []changeReader // one per segment
	words   []uint64
}

func (h *History) newFamilyReader(i int) *familyReader {
	f := &familyReader{Family: &h.families[i], history: h, index: i}
	for k := range h.segments {
		begin := h.segments[k].begin
		if i > 0 {
			begin = h.segments[k].ends[i-1]
		}
		f.readers = append(f.readers, h.newReader(begin, h.segments[k].ends[i], 64<<10))
	}
	return f
}

// eachRun calls f for each range of steps [from, to) in which series i has a constant value. Steps
// are counted from the start of the history. The series must be read in order.
func (r *familyReader) eachRun(i int, f func(from, to int, words []uint64) error) (err error) {
	first := 0
	for k := range r.readers {
		at := &r.history.segments[k]
		in := &r.readers[k]
		if i < at.seriesCounts[r.index] {
			begin := -1
			end := func(step int) {
				if begin >= 0 && err == nil {
					err = f(first+begin, first+step, r.words)
				}
			}
			in.nextSeries(r.Family, func(step int, words []uint64) {
				end(step)
				begin = step
				r.words = append(r.words[:0], words...)
			})
			end(at.steps)
			if err == nil {
				err = in.err
			}
			if err != nil {
				return err
			}
		}
		first += at.steps
	}
	return nil
}

// stepTimes returns the time of each step in Unix milliseconds.
func (h *History) stepTimes() []int64 {
	list := make([]int64, 0, h.Steps)
	for _, s := range h.segments {
		for i := range s.steps {
			list = append(list, (s.first+int64(i)*h.step)*1000)
		}
	}
	return list
}
