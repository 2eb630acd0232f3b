package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Record is a recording rule. No alert reads one, and one panel does: they are for the queries of users, who may rely on their names.
type Record struct {
	Name   string
	Expr   string
	Module string
	Slow   bool // of a long window, which need not be evaluated every minute
}

// recorded is a count under the name that it has in recorded series.
type recorded struct {
	name string
	of   collectors.Count
	by   []metric.Label
	in   *recorded // what it is a part of, where it has no series before it counts
}

// count names a count by its metric, and by the part of it that counts.
func count(c collectors.Count, per ...metric.Label) recorded {
	s := c.Series[0]
	name := strings.TrimSuffix(s.Metric.Name, "_total") + [...]string{collectors.ReadCount: "_count", collectors.ReadSum: "_sum"}[s.Read]
	for _, m := range s.Where {
		part := strings.Join(m.Values, "_or_")
		if m.Not {
			part = map[string]string{"": "failed", "unengaged": "engaged"}[part]
		}
		name += "_" + part
	}
	return recorded{name: name, of: c, by: by(c, per)}
}

// as gives a count another name, after that of a metric.
func (c recorded) as(d *metric.Def, name string) recorded {
	c.name = strings.TrimSuffix(d.Name, "_total") + name
	return c
}

// ratio records a part, its whole and the ratio for each window, and returns the name of the ratio. For the windows in lower, it also
// records the lower end of the Wilson interval: few events prove little.
func (b *builder) ratio(windows []Duration, part, whole recorded, lower ...Duration) string {
	name := part.name + "_per_" + short(whole.name)
	for _, w := range windows {
		b.derived(whole.by, name, "ratio", w, "%s / (%s > 0)", b.increase(part, w), b.increase(whole, w))
	}
	for _, w := range lower {
		b.interval(part, whole, name, "ratio_lower", "-", w)
	}
	return name
}

// kpi is ratio for a KPI whose part and whole have names of their own.
func (b *builder) kpi(k collectors.KPI, lower ...Duration) {
	part, whole := count(k.Part), count(k.Whole)
	if k.Within {
		part.in = &whole
	}
	b.ratio(b.cfg.Windows, part, whole, lower...)
}

// interval is (k + z²/2 ± z √(k (n-k)/n + z²/4)) / (n + z²) for k of n.
func (b *builder) interval(part, whole recorded, name, op, side string, w Duration) {
	z := b.deviations()
	b.derived(whole.by, name, op, w, "(%[1]s + %[3]v %[4]s %[5]v * sqrt(clamp_min(%[1]s * (1 - %[1]s / (%[2]s > 0)), 0) + %[6]v)) / (%[2]s "+
		"+ %[7]v)",
		b.increase(part, w), b.increase(whole, w), round(z*z/2), side, z, round(z*z/4), round(z*z))
}

// deviations is half the width of an interval of the chosen confidence, in standard deviations.
func (b *builder) deviations() float64 { return round(math.Sqrt2 * math.Erfinv(b.cfg.Confidence)) }

// increases records how much was counted in each window.
func (b *builder) increases(windows []Duration, list ...recorded) {
	for _, c := range list {
		for _, w := range windows {
			b.increase(c, w)
		}
	}
}

// increase records how much was counted in a window, and returns the name. Over more than a day, the hours are added up: a
// hundredth of the samples.
func (b *builder) increase(c recorded, w Duration) string {
	if w > day && slices.Contains(b.cfg.Windows, hour) {
		return b.derived(c.by, c.name, "increase", w, "sum_over_time(%s["+w.String()+":1h])", b.increase(c, hour))
	}
	e := b.scope.Count(c.of, w.window(), "", c.by...)
	if c.in != nil {
		return b.derived(c.by, c.name, "increase", w, "%s or 0 * %s", text(e), b.increase(*c.in, w))
	}
	return b.record(c.by, c.name, "increase", w, e)
}

// quantile records that of the times of which a KPI is the average, with their number and buckets.
func (b *builder) quantile(k collectors.KPI, q float64, w Duration) {
	b.increase(count(k.Whole), w)
	name := k.Whole.Series[0].Metric.Name
	b.derived(perBot, name, fmt.Sprintf("p%v_", 100*q), w, "histogram_quantile(%[2]v, %[1]s)", b.buckets(k, w), q)
}

func (b *builder) buckets(k collectors.KPI, w Duration) string {
	by, s := slices.Concat(perBot, []metric.Label{promql.LE}), b.scope.Buckets(k)
	name := s.Def().Name + "_bucket"
	if w > day && slices.Contains(b.cfg.Windows, hour) {
		return b.derived(by, name, "increase", w, "sum_over_time(%s["+w.String()+":1h])", b.buckets(k, hour))
	}
	return b.record(by, name, "increase", w, s.Increase(w.window()).Sum(by...))
}

// users records distinct users of each rolling window, and their share of all.
func (b *builder) users(some collectors.Count) {
	by, part := slices.Concat(perBot, []metric.Label{collectors.Window}), count(some)
	module := b.module
	b.module = "engagement"
	active := b.record(by, collectors.UsersActive.Name, "sum", 0, b.scope.Of(collectors.UsersActive).Now().Sum(by...))
	b.module = module
	name := b.record(by, part.name, "sum", 0, b.scope.Series(some.Series[0]).Now().Sum(by...))
	b.derived(by, part.name+"_per_"+short(collectors.UsersActive.Name), "ratio", 0, "%s / (%s > 0)", name, active)
}

func (b *builder) record(by []metric.Label, name, op string, w Duration, e promql.Expr) string {
	return b.derived(by, name, op, w, "%s", text(e))
}

// derived records an expression of other recorded series, unless there is one of this name: level:metric:operation.
func (b *builder) derived(by []metric.Label, name, op string, w Duration, format string, args ...any) string {
	level := make([]string, len(by))
	for i, l := range by {
		level[i] = l.Name
	}
	if w > 0 {
		op += w.String()
	}
	full := strings.Join(level, "_") + ":" + name + ":" + op
	b.add(Record{Name: full, Expr: fmt.Sprintf(format, args...), Slow: w > 6*hour})
	return full
}

func (b *builder) add(r Record) {
	if r.Module = b.module; !slices.ContainsFunc(b.records, func(o Record) bool { return o.Name == r.Name }) {
		b.records = append(b.records, r)
	}
}

// text is an expression that is known to fit.
func text(e promql.Expr) string {
	t, err := e.PromQL()
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return t
}

// short is a name without the prefix of all metrics, to follow _per_.
func short(name string) string {
	_, s, _ := strings.Cut(name, "_")
	return s
}
