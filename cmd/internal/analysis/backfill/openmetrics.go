package backfill

import (
	"bufio"
	"context"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
)

// OpenMetrics is a history as text with a timestamp for each sample.
type OpenMetrics struct {
	history *History
	labels  []Label
	times   [][]byte // of the steps, each with a line feed
}

// NewOpenMetrics returns the text of a history, with more labels for all series.
func NewOpenMetrics(h *History, labels []Label) *OpenMetrics {
	o := &OpenMetrics{history: h, labels: labels}
	for _, at := range h.times() {
		o.times = append(o.times, append(strconv.AppendInt(nil, at/1000, 10), '\n'))
	}
	return o
}

// sink takes the text.
type sink interface {
	WriteString(text string) (int, error)
	// samples takes lines that stand together at each of some times.
	samples(lines []line, times [][]byte) error
}

// Size returns how many bytes Write will write.
func (o *OpenMetrics) Size(ctx context.Context) (int64, error) {
	var n size
	err := o.text(ctx, &n)
	return int64(n), err
}

type size int64

func (n *size) WriteString(text string) (int, error) {
	*n += size(len(text))
	return len(text), nil
}

func (n *size) samples(lines []line, times [][]byte) error {
	for i := range lines {
		*n += size(len(lines[i].text) * len(times))
	}
	for _, at := range times {
		*n += size(len(at) * len(lines))
	}
	return nil
}

// Write writes the text.
func (o *OpenMetrics) Write(ctx context.Context, to io.Writer) error {
	w := &writer{bufio.NewWriterSize(to, 1<<20), o.history}
	if err := o.text(ctx, w); err != nil {
		return err
	}
	return w.Flush()
}

type writer struct {
	*bufio.Writer
	history *History
}

func (w *writer) samples(lines []line, times [][]byte) error {
	for _, at := range times {
		b := w.AvailableBuffer()
		for i := range lines {
			b = append(append(b, lines[i].text...), at...)
		}
		if _, err := w.Write(b); err != nil {
			return err
		}
	}
	w.history.read.Add(int64(len(lines) * len(times)))
	return nil
}

func (o *OpenMetrics) text(ctx context.Context, to sink) error {
	families := o.history.families
	order := make([]int, len(families))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int { return strings.Compare(families[a].Def.Name, families[b].Def.Name) })
	for _, i := range order {
		if len(families[i].labels) == 0 {
			continue
		}
		if err := o.family(ctx, i, to); err != nil {
			return err
		}
	}
	_, err := to.WriteString("# EOF\n")
	return err
}

// family writes all that a family ever was: the format wants the samples of a series together.
func (o *OpenMetrics) family(ctx context.Context, i int, to sink) error {
	from := o.history.family(i)
	name := from.Def.Name
	if from.Def.Type == metric.TypeCounter {
		name = strings.TrimSuffix(name, "_total")
	}
	if _, err := to.WriteString("# HELP " + name + " " + expose.Escape(from.Def.Help) + "\n# TYPE " + name + " " + from.Def.Type.String() +
		"\n"); err != nil {
		return err
	}
	parts := partsOf(from.Def)
	lines := make([]line, len(parts))
	for i, values := range from.labels {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		text := ""
		for _, l := range labelsOf(from.Def, values, o.labels) {
			text += "," + l.Name + `="` + expose.Escape(l.Value) + `"`
		}
		for k, p := range parts {
			lines[k].begin(p, text)
		}
		err := from.series(i, func(first, end int, words []uint64) error {
			for k := range lines {
				lines[k].set(math.Float64frombits(words[k]))
			}
			return to.samples(lines, o.times[first:end])
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// line is the text of a sample without its time.
type line struct {
	text   []byte
	prefix int // length of what does not change
}

func (l *line) begin(p part, labels string) {
	if p.bound != "" {
		labels += `,le="` + p.bound + `"`
	}
	l.text = append(l.text[:0], p.name...)
	if labels != "" {
		l.text = append(append(append(l.text, '{'), labels[1:]...), '}')
	}
	l.text = append(l.text, ' ')
	l.prefix = len(l.text)
}

func (l *line) set(v float64) {
	l.text = append(appendNumber(l.text[:l.prefix], v), ' ')
}

// appendNumber writes a number without an exponent.
func appendNumber(dst []byte, v float64) []byte {
	if v >= 0 && v < 1<<53 && v == math.Trunc(v) { // most values, and several times faster
		return strconv.AppendUint(dst, uint64(v), 10)
	}
	return strconv.AppendFloat(dst, v, 'f', -1, 64)
}
