package expose

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// textFormat writes the Prometheus text format or OpenMetrics, which formats numbers and headers
// differently.
type textFormat struct{ openMetrics bool }

func (c *Snapshot) text(w *responseWriter, n *familyValues) error { return c.lines(w, n, textFormat{}) }
func (c *Snapshot) openMetrics(w *responseWriter, n *familyValues) error {
	return c.lines(w, n, textFormat{openMetrics: true})
}

func (c *Snapshot) lines(w *responseWriter, n *familyValues, f textFormat) error {
	if _, err := w.WriteString(f.header(n.def)); err != nil {
		return err
	}
	// Each label is encoded without its closing quote, as in `{bot="shop` and `",channel="web`.
	w.labels.start(len(n.textPrefixes), func(dst []byte, label int, id uint32) []byte {
		return append(append(dst, n.textPrefixes[label]...), c.escaped[id]...)
	})
	if n.def.Type == metric.TypeHistogram {
		return f.histograms(w, n)
	}
	end := " "
	if len(n.names) > 0 {
		end = `"} `
	}
	for _, i := range n.order {
		ids, origin := n.row(i)
		line := append(append(append(w.AvailableBuffer(), n.def.Name...), w.labels.encode(ids)...), end...)
		if _, err := w.Write(f.float(line, w.value(n, i, origin))); err != nil {
			return err
		}
	}
	return nil
}

var helpEscaper = strings.NewReplacer(`\`, `\\`, "\n", `\n`)

// header returns the HELP and TYPE lines of a metric.
func (f textFormat) header(d *metric.Def) string {
	name := d.Name
	help := helpEscaper.Replace(d.Help)
	if f.openMetrics {
		help = escaper.Replace(d.Help)
		if d.Type == metric.TypeCounter {
			name = strings.TrimSuffix(name, "_total")
		}
	}
	return "# HELP " + name + " " + help + "\n# TYPE " + name + " " + d.Type.String() + "\n"
}

func (f textFormat) histograms(w *responseWriter, n *familyValues) error {
	before := "{"
	end := " "
	if len(n.names) > 0 {
		before = `",`
		end = `"} `
	}
	var bounds []string
	for _, b := range append(slices.Clone(n.def.Buckets), math.Inf(1)) {
		bounds = append(bounds, before+`le="`+f.bound(b)+`"} `)
	}
	bucket := n.def.Name + "_bucket"
	sum := n.def.Name + "_sum"
	count := n.def.Name + "_count"
	for _, i := range n.order {
		ids, origin := n.row(i)
		labels := w.labels.encode(ids)
		h := w.hist(n, i, origin)
		total := uint64(0)
		b := w.AvailableBuffer()
		for k, v := range h.Classic {
			total += v
			b = f.count(append(append(append(b, bucket...), labels...), bounds[k]...), total)
		}
		b = f.float(append(append(append(b, sum...), labels...), end...), h.Sum)
		b = f.count(append(append(append(b, count...), labels...), end...), h.Count)
		if _, err := w.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// bound formats the upper bound of a bucket.
func (f textFormat) bound(v float64) string {
	if math.IsInf(v, 1) {
		return "+Inf"
	}
	return strings.TrimSuffix(string(f.float(nil, v)), "\n")
}

func (f textFormat) float(dst []byte, v float64) []byte {
	at := len(dst)
	dst = appendFloat(dst, v)
	if f.openMetrics && !bytes.ContainsAny(dst[at:], "e.") {
		dst = append(dst, '.', '0')
	}
	return append(dst, '\n')
}

func (f textFormat) count(dst []byte, n uint64) []byte {
	if f.openMetrics {
		dst = strconv.AppendUint(dst, n, 10)
	} else {
		dst = appendFloat(dst, float64(n))
	}
	return append(dst, '\n')
}

// appendFloat writes a finite number as the client library does.
func appendFloat(dst []byte, v float64) []byte {
	if v >= 0 && v < 1e6 && v == math.Trunc(v) { // fast path for small integers, which are the most common values
		return strconv.AppendUint(dst, uint64(v), 10)
	}
	return strconv.AppendFloat(dst, v, 'g', -1, 64)
}
