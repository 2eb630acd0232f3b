package promql

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Labels that are not part of a definition: LE is that of a histogram's buckets, the others are those of the target.
var (
	LE        = metric.Label{Name: "le"}
	Job       = metric.Label{Name: "job"}
	Instance  = metric.Label{Name: "instance"}
	Partition = metric.Label{Name: "partition"}
)

// Scope is where metrics are looked for, and how.
type Scope struct {
	Target   []string       // matchers for all metrics, such as `job=~"$job"`
	Pair     []string       // further matchers for metrics with bot and channel
	Filters  []metric.Label // which variables of these names select, on metrics that have them
	Replicas []string       // target labels that tell replicas of one exporter apart; without them all exporters are added up
	Anchored bool           // for a Prometheus with extended range selectors: increases are whole numbers
	Least    float64        // KPIs: a quotient of fewer things than that has no result
	Users    string         // rolling window of distinct users, for KPIs
	// for a report, which cannot be asked again: it knows distinct users though an exporter was down, and ratings before an upgrade
	Past bool
}

// Dashboard is the scope of a panel: what the variables of the dashboard select. Further matchers come first.
func Dashboard(matchers ...string) Scope {
	return Scope{
		Target: append(slices.Clone(matchers), `job=~"$job"`),
		Pair:   []string{metric.Bot.Name + `=~"$bot"`, metric.Channel.Name + `=~"$channel"`},
	}
}

// Rules is the scope of rules: everything, or what the matchers select.
func Rules(matchers ...string) Scope { return Scope{Target: matchers} }

// Matchers reads matchers as people write them, with or without braces and a last comma, and returns them as queries have them.
func Matchers(text string) (string, error) {
	if text = strings.TrimSpace(text); text == "" {
		return "", nil
	}
	if !strings.HasPrefix(text, "{") {
		text = "{" + text + "}"
	}
	list, err := parser.NewParser(parser.Options{}).ParseMetricSelector("up" + text)
	if err != nil {
		return "", err
	}
	var written []string
	for _, m := range list {
		if m.Name != model.MetricNameLabel {
			written = append(written, m.String())
		}
	}
	return strings.Join(written, ","), nil
}

// Window is a length of time as PromQL has it.
type Window string

// Windows that Grafana fills in.
const (
	Range    Window = "$__range"    // the selected time range
	Interval Window = "$__interval" // one step of a chart

	Start = "${__from:date:seconds}" // of the selected time range
)

// For is a fixed window of whole milliseconds, with the largest unit that fits: 5m, 1h, 7d.
func For(d time.Duration) Window {
	for _, u := range []struct {
		name string
		d    time.Duration
	}{{"d", 24 * time.Hour}, {"h", time.Hour}, {"m", time.Minute}, {"s", time.Second}} {
		if d >= u.d && d%u.d == 0 {
			return Window(fmt.Sprintf("%d%s", d/u.d, u.name))
		}
	}
	return Window(fmt.Sprintf("%dms", d.Milliseconds()))
}

// Selector is the series of one metric.
type Selector struct {
	scope  Scope
	def    *metric.Def
	suffix string
	own    []string // matchers
	offset string
	err    error
}

// Of selects a metric.
func (s Scope) Of(d *metric.Def) Selector { return Selector{scope: s, def: d} }

// Def returns the metric.
func (s Selector) Def() *metric.Def { return s.def }

// Is keeps series whose label has one of the values.
func (s Selector) Is(l metric.Label, values ...string) Selector { return s.values(l, "=", values) }

// Not leaves out series whose label has one of the values.
func (s Selector) Not(l metric.Label, values ...string) Selector { return s.values(l, "!", values) }

func (s Selector) values(l metric.Label, op string, values []string) Selector {
	quoted := make([]string, len(values))
	for i, v := range values {
		if j := slices.Index(s.def.LabelNames(), l.Name); j >= 0 && s.def.Labels[j].Values != nil && !slices.Contains(s.def.Labels[j].Values, v) {
			return s.fail("label %s has no value %q but %q", l.Name, v, s.def.Labels[j].Values)
		}
		quoted[i] = regexp.QuoteMeta(v)
	}
	if len(values) == 1 {
		return s.match(l, strings.Replace(op, "!", "!=", 1), values[0])
	}
	return s.match(l, op+"~", strings.Join(quoted, "|"))
}

// Like keeps series whose label matches a regular expression, such as a variable of a dashboard.
func (s Selector) Like(l metric.Label, regex string) Selector { return s.match(l, "=~", regex) }

// Unlike keeps the others.
func (s Selector) Unlike(l metric.Label, regex string) Selector { return s.match(l, "!~", regex) }

func (s Selector) match(l metric.Label, op, value string) Selector {
	if !slices.Contains(s.def.LabelNames(), l.Name) {
		return s.fail("no label %q", l.Name)
	}
	s.own = append(slices.Clone(s.own), l.Name+op+quote(value))
	return s
}

func (s Selector) fail(format string, args ...any) Selector {
	if s.err == nil {
		s.err = fmt.Errorf(s.def.Name+": "+format, args...)
	}
	return s
}

// Sum is the sum of all observations of a histogram.
func (s Selector) Sum() Selector { return s.part("_sum") }

// Count is the number of observations of a histogram.
func (s Selector) Count() Selector { return s.part("_count") }

// Buckets are the cumulative counts of a histogram, with the label LE.
func (s Selector) Buckets() Selector { return s.part("_bucket") }

// UpTo is the number of observations of a histogram up to the bound of a bucket. Prometheus 3 stores a bound of 3 as "3.0".
func (s Selector) UpTo(bound float64) Selector {
	s = s.Buckets()
	s.own = append(slices.Clone(s.own), fmt.Sprintf(`%s=~"%v(\\.0)?"`, LE.Name, bound))
	return s
}

func (s Selector) part(suffix string) Selector {
	if s.def.Type != metric.TypeHistogram || s.suffix != "" {
		return s.fail("has no %s", suffix)
	}
	s.suffix = suffix
	return s
}

// Ago is what was selected one window earlier.
func (s Selector) Ago(w Window) Selector {
	s.offset = " offset " + string(w)
	return s
}

// AtEnd is what was selected as of the end of a chart, at each of its steps.
func (s Selector) AtEnd() Selector {
	s.offset = " @ end()"
	return s
}

// AtStart is what was selected at the start of the time range of a dashboard, or one window before it.
func (s Selector) AtStart(ago Window) Selector {
	s.offset = " @ " + string(Start)
	if ago != "" {
		s.offset += " offset " + string(ago)
	}
	return s
}

// Now is the present value.
func (s Selector) Now() Expr { return s.merged(s.series() + s.offset) }

// Latest is the value that was last scraped within a window: also that of an exporter that has gone.
func (s Selector) Latest(w Window) Expr {
	return s.merged("last_over_time(" + s.series() + "[" + string(w) + "]" + s.offset + ")")
}

// Newest adds up the newest values of the last hours, as an exporter may be down at the very moment that is asked for. One that has moved
// to another address counts once: its series are joined at each minute, and then the last minute is taken. That reads 360 times as
// much as Now, so panels do without.
func (s Selector) Newest(by ...metric.Label) Expr {
	offset := s.offset
	s.offset = ""
	e := s.Now()
	if len(s.scope.Replicas) == 0 {
		e = e.Without("sum", Instance, metric.Label{Name: "pod"})
	}
	return e.wrap("last_over_time(", "[6h:1m]"+offset+")").Sum(by...)
}

// Increase is how much a counter grew over a window.
func (s Selector) Increase(w Window) Expr {
	if s.def.Type == metric.TypeGauge {
		s = s.fail("a gauge may fall; use Delta")
	}
	return s.over("increase", w)
}

// Delta is how much a gauge changed over a window.
func (s Selector) Delta(w Window) Expr { return s.over("delta", w) }

func (s Selector) over(function string, w Window) Expr {
	anchored := ""
	if s.scope.Anchored && !strings.Contains(string(w), ":") {
		anchored = " anchored"
	}
	return s.merged(function + "(" + s.series() + "[" + string(w) + "]" + anchored + s.offset + ")")
}

// merged counts replicas once: the most advanced one.
func (s Selector) merged(text string) Expr {
	e := s.read(text)
	if e.err != nil || len(s.scope.Replicas) == 0 {
		return e
	}
	e = e.wrap("max without ("+strings.Join(s.scope.Replicas, ", ")+") (", ")")
	// A user may merge by any label. Queries can still group by such a label, and its value is then empty.
	grouped := append(s.def.LabelNames(), Job.Name, LE.Name)
	e.labels = slices.DeleteFunc(e.labels, func(l string) bool {
		return slices.Contains(s.scope.Replicas, l) && !slices.Contains(grouped, l)
	})
	return e
}

// Each is the present value in every process, replicas included.
func (s Selector) Each() Expr { return s.read(s.series() + s.offset) }

// EachOver is Each for a function of a window, such as max_over_time.
func (s Selector) EachOver(function string, w Window) Expr {
	return s.read(function + "(" + s.series() + "[" + string(w) + "]" + s.offset + ")")
}

func (s Selector) read(text string) Expr {
	if s.err != nil {
		return Expr{err: s.err}
	}
	if s.def.Type == metric.TypeHistogram && s.suffix == "" {
		return fail("%s: a histogram is read by its Sum, Count or Buckets", s.def.Name)
	}
	labels := append(s.def.LabelNames(), Job.Name, Instance.Name, Partition.Name)
	if s.suffix == "_bucket" {
		labels = append(labels, LE.Name)
	}
	slices.Sort(labels)
	return Expr{text: text, bind: bindAtom, labels: slices.Compact(labels), defs: []*metric.Def{s.def}}
}

// series writes the selector without window and offset.
func (s Selector) series() string {
	matchers := slices.Clone(s.scope.Target)
	if s.def.PerPair() {
		matchers = append(matchers, s.scope.Pair...)
	}
	for _, l := range s.scope.Filters {
		if slices.Contains(s.def.LabelNames(), l.Name) {
			matchers = append(matchers, l.Name+`=~"$`+l.Name+`"`)
		}
	}
	matchers = append(matchers, s.own...)
	if len(matchers) == 0 {
		return s.def.Name + s.suffix
	}
	return s.def.Name + s.suffix + "{" + strings.Join(matchers, ",") + "}"
}

// quote writes a string literal of PromQL.
func quote(s string) string {
	var b strings.Builder
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteRune('\\')
			b.WriteRune(r)
		case unicode.IsControl(r):
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	return `"` + b.String() + `"`
}
