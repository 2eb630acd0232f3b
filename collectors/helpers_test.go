package collectors

import (
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"sort"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(800) // the tests create thousands of short-lived Sets on a small heap
	m.Run()
}

var lines = reference.Lines

// scaled picks the size of a test. It returns its second argument under go test -short, and its
// first argument otherwise.
func scaled[T any](full, short T) T {
	if testing.Short() {
		return short
	}
	return full
}

// replayer applies NDJSON lines to a Set, and assigns stored times as the replay command does.
type replayer struct {
	set          *Set
	decoder      *event.Decoder
	stored       int64
	dispositions [Ticked + 1]float64 // number of messages per result of Set.Apply, such as Counted or Rejected
}

func newReplayer(cfg Config) *replayer {
	return &replayer{set: New(cfg), decoder: event.NewDecoder(event.Config{})}
}

func (f *replayer) apply(line []byte) {
	var e event.Event
	var reject *event.Reject
	if err := f.decoder.Decode(nil, line, &e); err != nil {
		reject = err.(*event.Reject) //nolint:errorlint // Decode returns nothing else
	}
	if reject == nil || reject.Reason != event.Malformed {
		f.stored = reference.StoredTime(line, time.Unix(0, f.stored)).UnixNano()
	}
	f.dispositions[f.set.Apply(f.stored, &e, reject)]++
}

// sample is one line of the Prometheus text format.
type sample struct {
	name   string   // includes the _bucket, _sum or _count suffix of a histogram
	labels []string // name="value", sorted; le comes last
	value  float64
}

// samples returns all samples of a family as of now, in the order of its series.
func samples(f metric.Family, now int64) []sample {
	var out []sample
	name := f.Def().Name
	if t, ok := f.(metric.Scalars); ok {
		for i, v := range t.Read(nil, now) {
			out = append(out, sample{name, labels(f, i), v})
		}
		return out
	}
	for i := range f.Len() {
		var h metric.HistogramValue
		f.(metric.Histograms).Read(i, &h)
		own := slices.Clip(labels(f, i))
		sum := uint64(0)
		for b, bound := range append(slices.Clip(f.Def().Buckets), math.Inf(1)) {
			sum += h.Classic[b]
			le := `le="` + strconv.FormatFloat(bound, 'g', -1, 64) + `"`
			out = append(out, sample{name + "_bucket", append(own, le), float64(sum)})
		}
		out = append(out, sample{name + "_sum", own, h.Sum}, sample{name + "_count", own, float64(h.Count)})
	}
	return out
}

func labels(f metric.Family, i int) []string {
	pairs := f.Labels(nil, i)
	for k, l := range f.Def().Labels {
		pairs[k] = l.Name + `="` + escape(pairs[k]) + `"`
	}
	sort.Strings(pairs)
	return pairs
}

var escape = strings.NewReplacer(`\`, `\\`, "\n", `\n`, `"`, `\"`).Replace

func (s sample) id() string {
	if len(s.labels) == 0 {
		return s.name
	}
	return s.name + "{" + strings.Join(s.labels, ",") + "}"
}

func (s sample) String() string { return s.id() + " " + strconv.FormatFloat(s.value, 'g', -1, 64) }

// series returns all samples of a Set as of now. The keys use the Prometheus text format with
// sorted labels.
func series(s *Set, now int64) map[string]float64 {
	out := map[string]float64{}
	for _, f := range s.Families() {
		for _, one := range samples(f, now) {
			sort.Strings(one.labels)
			out[one.id()] = one.value
		}
	}
	return out
}

// exposition formats one module's metrics in the Prometheus text format, in the same order as the
// Prometheus client library. It includes the overflow counts of the module's metrics.
func exposition(s *Set, module string) string {
	var out strings.Builder
	for _, c := range s.modules {
		if c.Name != module {
			continue
		}
		for _, f := range append(slices.DeleteFunc(slices.Clone(c.families), func(f metric.Family) bool { return f == s.overflow }), s.overflow) {
			list := overflowsOf(s, c)
			if f != s.overflow {
				list = samples(f, s.Clock())
			}
			if len(list) == 0 {
				continue
			}
			fmt.Fprintf(&out, "# HELP %s %s\n# TYPE %[1]s %[3]s\n", f.Def().Name, f.Def().Help, f.Def().Type)
			sort.SliceStable(list, func(i, j int) bool { return slices.Compare(labelsWithoutLE(list[i]), labelsWithoutLE(list[j])) < 0 })
			for _, one := range list {
				fmt.Fprintln(&out, one)
			}
		}
	}
	return out.String()
}

// overflowsOf returns the samples of the label overflow counter that refer to a module's metrics.
// The samples with metric="*", for the bot and channel labels, are assigned to the stream module.
func overflowsOf(s *Set, c *Module) []sample {
	inModule := map[string]bool{`metric="*"`: c.Name == "stream"}
	for _, f := range c.families {
		inModule[`metric="`+f.Def().Name+`"`] = true
	}
	return slices.DeleteFunc(samples(s.overflow, s.Clock()), func(o sample) bool {
		return !slices.ContainsFunc(o.labels, func(l string) bool { return inModule[l] })
	})
}

// labelsWithoutLE returns a sample's labels, excluding le.
func labelsWithoutLE(s sample) []string {
	return slices.DeleteFunc(slices.Clone(s.labels), func(l string) bool { return strings.HasPrefix(l, "le=") })
}
