package promql

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Labels that metric definitions do not declare. LE is the bucket label of histograms, and the
// others identify the scrape target.
var (
	LE        = metric.Label{Name: "le"}
	Job       = metric.Label{Name: "job"}
	Instance  = metric.Label{Name: "instance"}
	Partition = metric.Label{Name: "partition"}
	Pod       = metric.Label{Name: "pod"}
)

// OtherTargetLabels stands for the target labels whose names we do not know, such as env or region. An aggregation by it is
// written with "without", and a match on it with "ignoring".
var OtherTargetLabels = metric.Label{Name: "other target labels"}

// Location lists the target labels that the alerts of every release have kept.
var Location = []metric.Label{{Name: "cluster"}, {Name: "namespace"}, Job}

// Scope holds the matchers and options that apply to all queries built from it.
type Scope struct {
	Target     []string       // matchers for all metrics, such as namespace="bots"
	BotChannel []string       // additional matchers for metrics with the labels bot and channel
	Filters    []metric.Label // labels that are matched against the dashboard variable of the same name
	Replicas   []string       // target labels in which replicas differ; if empty, all exporters are summed
	Anchored   bool           // use anchored range selectors, which give whole numbers but need a Prometheus feature flag
	MinCount   float64        // minimum denominator; a KPI ratio with a smaller one has no result
	UserWindow string         // rolling window for unique users
	// AnyCountIn has a series for each result of a KPI ratio to which MinCount does not apply. It may be nil.
	AnyCountIn *Expr
	// Installation lists the target labels that identify an installation, so that queries can group by them.
	Installation []metric.Label
	// HideUnknown omits the KPI values that would mislead a reader. These are the values of bots that
	// lack a signal that a KPI requires, and of earlier periods that the data covers only in part.
	HideUnknown bool
	// Historical enables slower queries that cope with gaps in past data, which reports need. They
	// find unique users even if an exporter was down at the end of the period. They also count
	// ratings from releases that lacked the current rating gauges.
	Historical bool
	// SamplesParts makes a count read about a third of the samples, but a change of address then loses a whole part of the
	// window instead of half a part. It suits alerts, which run every minute. See [Selector.over].
	SamplesParts bool
	// Undivided takes the highest increase of any target, which is enough to tell whether a counter has increased at all.
	Undivided bool

	copies      Copies // see [Scope.Merging]
	isDashboard bool
	sumsTargets bool // see [Scope.Summed]
}

// Dashboard returns the scope for panels. It applies the given matchers, followed by the
// dashboard's variables.
func Dashboard(matchers ...string) Scope {
	return Scope{
		Target:      append(slices.Clone(matchers), Selected(Job)),
		BotChannel:  []string{Selected(metric.Bot), Selected(metric.Channel)},
		HideUnknown: true,
		isDashboard: true,
	}
}

// Selected returns the matcher for the values that the dashboard variable of a label selects.
func Selected(l metric.Label) string { return selected(l, "") }

// SelectedOrEmpty is like [Selected], but also matches the series without the label.
func SelectedOrEmpty(l metric.Label) string { return selected(l, "|") }

// selected puts the values that come from events in a raw string literal, because Grafana does not
// escape double quotes by default. A raw literal can hold every character except a backtick. Target
// labels come from Prometheus's own configuration, so they keep the usual, shorter form.
func selected(l metric.Label, suffix string) string {
	if l.Name == Job.Name || l.Name == Instance.Name {
		return l.Name + `=~"$` + l.Name + suffix + `"`
	}
	return l.Name + "=~`${" + l.Name + ":regex}" + suffix + "`"
}

// Rules returns the scope for rules. It applies only the given matchers.
func Rules(matchers ...string) Scope { return Scope{Target: matchers} }

// Matchers parses a user's label matchers, in which braces and a trailing comma are optional. It
// returns them as a comma-separated list without braces.
func Matchers(text string) (string, error) {
	list, err := ParseMatchers(text)
	formatted := make([]string, len(list))
	for i, m := range list {
		formatted[i] = m.String()
	}
	return strings.Join(formatted, ","), err
}

// ParseMatchers is like [Matchers], but returns the parsed matchers.
func ParseMatchers(text string) ([]*labels.Matcher, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return nil, nil
	}
	if !strings.HasPrefix(text, "{") {
		text = "{" + text + "}"
	}
	list, err := parser.NewParser(parser.Options{}).ParseMetricSelector("up" + text)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(list, func(m *labels.Matcher) bool { return m.Name == model.MetricNameLabel }), nil
}

// Window is a duration in PromQL syntax, or a Grafana variable that expands to one.
type Window string

// Built-in Grafana variables.
const (
	Range    Window = "$__range"    // the selected time range
	Interval Window = "$__interval" // one step of a chart; as a window, it starts at the evaluation time

	Start = "${__from:date:seconds}" // the start of the selected time range
	End   = "${__to:date:seconds}"   // the end of the selected time range

	RangeSeconds = "$__range_s" // the length of the selected time range, as a number
)

// isSampled reports whether the window is a subquery.
func (w Window) isSampled() bool { return strings.Contains(string(w), ":") }

// For formats a duration with the largest unit that divides it, such as 5m, 1h or 7d. It truncates
// to milliseconds.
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

// Selector selects series of one metric.
type Selector struct {
	scope    Scope
	def      *metric.Def
	suffix   string
	matchers []string // in addition to the scope's matchers
	lacking  []string // labels of the metric that the selected series do not have
	offset   string
	err      error

	countsNewUsers bool // see [collectors.Series.CountsNewUsers]
}

// Of selects a metric.
func (s Scope) Of(d *metric.Def) Selector { return Selector{scope: s, def: d} }

// Def returns the definition of the selected metric.
func (s Selector) Def() *metric.Def { return s.def }

// Is keeps series whose label has one of the values.
func (s Selector) Is(l metric.Label, values ...string) Selector { return s.matchValues(l, "=", values) }

// Not excludes series whose label has one of the values.
func (s Selector) Not(l metric.Label, values ...string) Selector {
	return s.matchValues(l, "!", values)
}

func (s Selector) matchValues(l metric.Label, op string, values []string) Selector {
	var allowed []string // nil if the label can have any value
	if slices.Contains(s.def.LabelNames(), l.Name) {
		allowed = s.def.Label(l.Name).Values
	}
	quoted := make([]string, len(values))
	for i, v := range values {
		if allowed != nil && !slices.Contains(allowed, v) {
			return s.fail("label %s: unknown value %q; expected one of %q", l.Name, v, allowed)
		}
		quoted[i] = regexp.QuoteMeta(v)
	}
	if len(values) == 1 {
		return s.match(l, strings.Replace(op, "!", "!=", 1), values[0])
	}
	return s.match(l, op+"~", strings.Join(quoted, "|"))
}

// Lacking declares that the selected series do not have the given labels, so that aggregations need not name them.
func (s Selector) Lacking(list ...metric.Label) Selector {
	s.lacking = labelNames(list)
	return s
}

// Like keeps series whose label matches a regular expression.
func (s Selector) Like(l metric.Label, regex string) Selector { return s.match(l, "=~", regex) }

func (s Selector) match(l metric.Label, op, value string) Selector {
	if !slices.Contains(s.def.LabelNames(), l.Name) {
		return s.fail("unknown label %q", l.Name)
	}
	s.matchers = append(slices.Clone(s.matchers), l.Name+op+quote(value))
	return s
}

func (s Selector) fail(format string, args ...any) Selector {
	if s.err == nil {
		s.err = fmt.Errorf(s.def.Name+": "+format, args...)
	}
	return s
}

// Sum selects a histogram's _sum series.
func (s Selector) Sum() Selector { return s.withSuffix("_sum") }

// Count selects a histogram's _count series.
func (s Selector) Count() Selector { return s.withSuffix("_count") }

// Buckets selects a histogram's cumulative _bucket series, which have the label [LE].
func (s Selector) Buckets() Selector { return s.withSuffix("_bucket") }

// UpTo selects the histogram bucket with the given upper bound. It matches both "3" and "3.0",
// because Prometheus 3 stores the latter.
func (s Selector) UpTo(bound float64) Selector {
	s = s.Buckets()
	s.matchers = append(slices.Clone(s.matchers), fmt.Sprintf(`%s=~"%v(\\.0)?"`, LE.Name, bound))
	return s
}

func (s Selector) withSuffix(suffix string) Selector {
	if s.def.Type != metric.TypeHistogram || s.suffix != "" {
		return s.fail("metric has no %s series", suffix)
	}
	s.suffix = suffix
	return s
}

// Ago shifts the selector into the past by the given offset, which may be empty.
func (s Selector) Ago(w Window) Selector {
	if w != "" {
		s.offset = " offset " + string(w)
	}
	return s
}

// AtEnd evaluates the selector at the end of a chart's time range, for every step.
func (s Selector) AtEnd() Selector {
	s.offset = " @ " + End // end() would be rounded down to the step
	return s
}

// AtStart evaluates the selector at the start of the dashboard's time range. The argument is an
// optional offset that shifts this time further into the past.
func (s Selector) AtStart(ago Window) Selector {
	s.offset = " @ " + string(Start)
	if ago != "" {
		s.offset += " offset " + string(ago)
	}
	return s
}

// Now returns the current values, with replicas merged.
func (s Selector) Now() Expr { return s.mergeValues(s.Each()) }

// LastOverTime returns the last value of each series within a window, so it includes exporters that have
// since stopped.
func (s Selector) LastOverTime(w Window) Expr { return s.mergeValues(s.EachOver("last_over_time", w)) }

// LastAcrossInstances returns a gauge's most recent sum from the last six hours, so it has a result
// even if the exporter is down at the evaluation time. It sums over instances at each minute and
// takes the last minute with data, so an exporter that changed its address counts once. This reads
// 360 times as many samples as [Selector.Now], so panels do not use it.
func (s Selector) LastAcrossInstances(by ...metric.Label) Expr {
	offset := s.offset
	s.offset = ""
	e := s.Now()
	if len(s.scope.Replicas) == 0 {
		e = e.Without("sum", Instance, Pod)
	}
	return e.wrap("last_over_time(", "[6h:1m]"+offset+")").Sum(by...)
}

// Each returns the current value for every process, without merging replicas.
func (s Selector) Each() Expr { return s.toExpr(s.series() + s.offset) }

// EachOver is like [Selector.Each], but applies a function such as max_over_time to a window.
func (s Selector) EachOver(function string, w Window) Expr {
	return s.toExpr(function + "(" + s.series() + "[" + string(w) + "]" + s.modifier(w) + ")")
}

func (s Selector) toExpr(text string) Expr {
	if s.err != nil {
		return Expr{err: s.err}
	}
	if s.def.Type == metric.TypeHistogram && s.suffix == "" {
		return fail("%s: cannot query a histogram directly; use Sum, Count or Buckets", s.def.Name)
	}
	return Expr{text: text, prec: precAtom, labels: s.labelNames(), defs: []*metric.Def{s.def}}
}

// labelNames returns the sorted labels of the selected series.
func (s Selector) labelNames() []string {
	names := append(s.def.LabelNames(), Job.Name, Instance.Name, Partition.Name)
	names = slices.Concat(names, s.scope.Replicas, labelNames(s.scope.Installation))
	if s.suffix == "_bucket" {
		names = append(names, LE.Name)
	}
	names = slices.DeleteFunc(names, func(l string) bool { return slices.Contains(s.lacking, l) })
	slices.Sort(names)
	return slices.Compact(names)
}

// series returns the selector's text without a window or an offset.
func (s Selector) series() string {
	matchers := slices.Clone(s.scope.Target)
	if s.def.PerPair() {
		matchers = append(matchers, s.scope.BotChannel...)
	}
	for _, l := range s.scope.Filters {
		if slices.Contains(s.def.LabelNames(), l.Name) {
			matchers = append(matchers, Selected(l))
		}
	}
	matchers = append(matchers, s.matchers...)
	if len(matchers) == 0 {
		return s.def.Name + s.suffix
	}
	return s.def.Name + s.suffix + "{" + strings.Join(matchers, ",") + "}"
}

// quote returns s as a PromQL string literal.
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
