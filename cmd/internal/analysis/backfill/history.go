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

// History is what a Recorder has noted. A temporary file keeps it, a few bytes for each new value of a series, so that
// everything is known before anything is written.
type History struct {
	Steps, Series, Samples int // Series as of the end

	step     int64    // seconds
	families []Family // as of the end
	segments []place
	size     int64
	to       *bufio.Writer
	file     file
	read     atomic.Int64 // samples
	recorded int          // samples
}

type file interface {
	io.Writer
	io.ReaderAt
	io.Closer
}

// memory stands in where no file can be made, as in a container that may only read.
type memory struct{ bytes.Buffer }

func (m *memory) ReadAt(p []byte, at int64) (int, error) {
	return bytes.NewReader(m.Bytes()).ReadAt(p, at)
}

func (*memory) Close() error { return nil }

// place says where a segment is: each family for itself, so that all that one ever was can be read at once.
type place struct {
	first          int64 // Unix seconds
	steps, samples int
	begin          int64
	ends           []int64 // of the families
	series         []int   // as many as the families have
}

// newHistory keeps its file in a directory; empty means the system's.
func newHistory(dir string, step time.Duration) *History {
	h := &History{step: int64(step / time.Second), file: &memory{}}
	if f, err := os.CreateTemp(dir, ".bot-exporter-backfill-*"); err == nil {
		_ = os.Remove(f.Name()) // it lasts until it is closed, also after a kill
		h.file = f
	}
	h.to = bufio.NewWriterSize(h.file, 1<<20)
	return h
}

// Progress returns how many samples have been looked at to write them, and how many there are.
func (h *History) Progress() (done, all uint64) { return uint64(h.read.Load()), uint64(h.recorded) }

// add writes for each series the number of its changes, and for each of them how many steps it is after the one before,
// and its words.
func (h *History) add(s *Segment) error {
	at := place{first: s.First, steps: s.Steps, begin: h.size}
	h.Series, h.families = 0, h.families[:0]
	var b []byte
	var words []uint64
	for i := range s.Families {
		t := &s.Families[i]
		for series := range t.labels {
			changes, step := t.of(series), uint32(0)
			b, words = binary.AppendUvarint(b[:0], uint64(len(changes))), words[:0]
			for _, c := range changes {
				b = binary.AppendUvarint(b, uint64(c.step-step))
				step = c.step
				b, words = t.encode(b, words, t.wordsOf(c))
			}
			if _, err := h.to.Write(b); err != nil {
				return fmt.Errorf("write temporary file: %w", err)
			}
			h.size += int64(len(b))
			at.samples += (s.Steps - int(changes[0].step)) * t.parts
		}
		at.ends, at.series = append(at.ends, h.size), append(at.series, len(t.labels))
		h.families = append(h.families, Family{Def: t.Def, parts: t.parts, labels: t.labels})
		h.Series += len(t.labels) * t.parts
	}
	h.recorded += at.samples
	h.Steps, h.Samples, h.segments = h.Steps+at.steps, h.recorded, append(h.segments, at)
	return nil
}

// encode writes which words are new, each with its distance from the last one that is. It returns them in the place of the
// old ones.
func (t *Family) encode(b []byte, old, words []uint64) (out []byte, now []uint64) {
	old = resize(old, len(words))
	last := -1
	for i, w := range words {
		if w != old[i] {
			b = binary.AppendUvarint(b, uint64(i-last))
			b = binary.AppendUvarint(b, t.turn(i, w^old[i]))
			old[i], last = w, i
		}
	}
	return append(b, 0), old
}

// turn makes a small number of the difference between two values. Those of most float64 differ in their first bits only.
func (t *Family) turn(word int, v uint64) uint64 {
	if word < t.parts {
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

// reader reads one series after the other of a segment.
type reader struct {
	in    *bufio.Reader
	words []uint64
	err   error // the first
}

func (h *History) reader(begin, end int64, buffer int) reader {
	return reader{in: bufio.NewReaderSize(io.NewSectionReader(h.file, begin, end-begin), buffer)}
}

func (r *reader) number() uint64 {
	if r.err != nil {
		return 0
	}
	v, err := binary.ReadUvarint(r.in)
	if err != nil {
		r.err = fmt.Errorf("read temporary file: %w", err)
	}
	return v
}

// series calls f with each change of the next series, which is of a family.
func (r *reader) series(t *Family, f func(step int, words []uint64)) {
	r.words = r.words[:0]
	step := 0
	for n := r.number(); n > 0; n-- {
		step += int(r.number())
		at := -1
		for after := r.number(); after > 0; after = r.number() {
			at += int(after)
			r.words = resize(r.words, max(at+1, len(r.words)))
			r.words[at] ^= t.turn(at, r.number())
		}
		r.words = resize(r.words, t.length(r.words))
		if r.err != nil {
			return
		}
		f(step, r.words)
	}
}

// segment reads a segment into the place of another, which may be nil.
func (h *History) segment(i int, s *Segment) (*Segment, error) {
	if s == nil {
		s = &Segment{Step: h.step, Families: slices.Clone(h.families)}
	}
	at := &h.segments[i]
	s.First, s.Steps = at.first, at.steps
	in := h.reader(at.begin, at.ends[len(at.ends)-1], 1<<20)
	for k := range s.Families {
		s.Families[k].labels = h.families[k].labels[:at.series[k]]
		s.Families[k].read(&in, s)
	}
	s.Steps = s.last()
	h.read.Add(int64(at.samples))
	return s, in.err
}

// read reads all series of a segment, as far as they are to be written.
func (t *Family) read(in *reader, s *Segment) {
	t.changes, t.from, t.words = t.changes[:0], append(t.from[:0], 0), t.words[:0]
	for series := range t.labels {
		steps := s.until(t, series)
		in.series(t, func(step int, words []uint64) {
			if step >= steps {
				return
			}
			at := len(t.words)
			t.changes = append(t.changes, change{uint32(series), uint32(step), uint32(at)})
			t.words = append(t.words, words...)
			if t.joins != nil {
				t.joins[series].apply(t.words[at:])
			}
		})
		t.from = append(t.from, uint32(len(t.changes)))
	}
}

// family reads all that one family ever was.
type family struct {
	*Family
	history *History
	number  int
	from    []reader // of each segment
	words   []uint64
}

func (h *History) family(i int) *family {
	f := &family{Family: &h.families[i], history: h, number: i}
	for k := range h.segments {
		begin := h.segments[k].begin
		if i > 0 {
			begin = h.segments[k].ends[i-1]
		}
		f.from = append(f.from, h.reader(begin, h.segments[k].ends[i], 64<<10))
	}
	return f
}

// series calls f with each run of steps at which a series has the same value. Steps count from the first of all. The series
// have to be read in order.
func (r *family) series(i int, f func(from, to int, words []uint64) error) (err error) {
	first := 0
	for k := range r.from {
		at, in := &r.history.segments[k], &r.from[k]
		if i < at.series[r.number] {
			begin := -1
			end := func(step int) {
				if begin >= 0 && err == nil {
					err = f(first+begin, first+step, r.words)
				}
			}
			in.series(r.Family, func(step int, words []uint64) {
				end(step)
				begin, r.words = step, append(r.words[:0], words...)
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

// times returns when the steps were, in Unix milliseconds.
func (h *History) times() []int64 {
	list := make([]int64, 0, h.Steps)
	for _, s := range h.segments {
		for i := range s.steps {
			list = append(list, (s.first+int64(i)*h.step)*1000)
		}
	}
	return list
}
