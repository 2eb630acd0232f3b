package metric

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Family holds the series of one metric. Series are appended in stream order. The index of a series
// changes only if [Pairs.Removals] changes. A Family is not safe for concurrent use.
type Family interface {
	Def() *Def
	Len() int                            // number of series
	Labels(dst []string, i int) []string // appends the label values of series i, in the order of Def().Labels
	Start(i int) int64                   // stream time at which series i was created, in Unix nanoseconds; 0 if unknown
}

// Scalars is a Family of counters or gauges.
type Scalars interface {
	Family
	// Read appends the value of every series at time now, which is in Unix nanoseconds. Only gauges
	// depend on now.
	Read(dst []float64, now int64) []float64
}

// Histograms is a Family of histograms.
type Histograms interface {
	Family
	// Read copies the value of series i into dst, reusing the slices of dst.
	Read(i int, dst *HistogramValue)
	// Count returns the number of observations in series i. If the count has not changed, neither
	// has the series.
	Count(i int) uint64
}

// Saver is state that is stored in checkpoints. Load restores the output of Save, and must be
// called on an empty value.
type Saver interface {
	Save(*codec.Writer)
	Load(*codec.Reader)
}

// Stateful is a Family that stores its own values rather than computing them at scrape time. Grow
// adds the series for newly seen (bot, channel) pairs.
type Stateful interface {
	Family
	Saver
	Grow()
}

// enumFamily maps between series indexes and label values for a metric whose labels, apart from bot
// and channel, are all enums.
type enumFamily struct {
	def    *Def
	pairs  *Pairs
	stride int // number of series per (bot, channel) pair
}

func (c *enumFamily) Def() *Def { return c.def }

func (c *enumFamily) series() int {
	if c.def.PerPair() {
		return c.pairs.Len() * c.stride
	}
	return c.stride
}

func (c *enumFamily) Len() int { return c.series() }

func (c *enumFamily) Start(i int) int64 {
	if c.def.PerPair() {
		return c.pairs.Start(Pair(i / c.stride))
	}
	return c.pairs.Origin
}

// saveLabels writes the names and values of the enum labels, so that a later release can load the
// series even if the labels have changed.
func (c *enumFamily) saveLabels(w *codec.Writer) {
	w.Uint(uint64(len(c.def.extraLabels())))
	for _, l := range c.def.extraLabels() {
		w.String(l.Name)
		w.Uint(uint64(len(l.Values)))
		for _, v := range l.Values {
			w.String(v)
		}
	}
}

// loadLabels reads the labels written by saveLabels.
func loadLabels(r *codec.Reader) []Label {
	list := make([]Label, r.Len(2))
	for i := range list {
		list[i] = OneOf(r.String(), make([]string, r.Len(1))...)
		for k := range list[i].Values {
			list[i].Values[k] = r.String()
		}
	}
	return list
}

// migratedOffsets lets a checkpoint be loaded after a metric's enum labels have changed. For each
// combination of the saved label values, it returns the position of the corresponding series among
// the current series of one bot and channel:
//
//   - If a label was added, the saved series gets that label's first value.
//   - If a label was removed, several saved series get the same position, so they are summed.
//   - If a label value was removed, its series get position -1, so they are dropped.
func (c *enumFamily) migratedOffsets(saved []Label) []int {
	offsets := []int{0}
	for _, l := range saved {
		i := slices.IndexFunc(c.def.extraLabels(), func(own Label) bool { return own.Name == l.Name })
		var next []int
		for _, offset := range offsets {
			for _, v := range l.Values {
				next = append(next, c.addOffset(offset, i, v))
			}
		}
		offsets = next
	}
	return offsets
}

// addOffset is one step of migratedOffsets. It advances a series position to account for the value
// of one checkpointed label. The argument i is that label's index among the current enum labels. If
// the label no longer exists, i is -1 and the position is unchanged. A result of -1 means that the
// series is dropped, because one of its label values no longer exists.
func (c *enumFamily) addOffset(offset, i int, value string) int {
	if i < 0 || offset < 0 {
		return offset
	}
	k := slices.Index(c.def.extraLabels()[i].Values, value)
	if k < 0 {
		return -1
	}
	for _, after := range c.def.extraLabels()[i+1:] {
		k *= len(after.Values)
	}
	return offset + k
}

func (c *enumFamily) Labels(dst []string, i int) []string {
	if c.def.PerPair() {
		bot, channel := c.pairs.Labels(Pair(i / c.stride))
		dst = append(dst, bot, channel)
	}
	rest := i % c.stride
	extra := c.def.extraLabels()
	at := len(dst)
	dst = append(dst, make([]string, len(extra))...)
	for k := len(extra) - 1; k >= 0; k-- {
		n := len(extra[k].Values)
		dst[at+k] = extra[k].Values[rest%n]
		rest /= n
	}
	return dst
}
