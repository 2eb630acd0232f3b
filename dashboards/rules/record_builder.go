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

// Record is a recording rule. Recorded series exist for users' own queries, so their names are a
// stable interface. No alert reads them, and panels read only those that ship with the alerts.
type Record struct {
	Name   string
	Expr   string
	Module string
	Slow   bool // the window is long, so the rule need not be evaluated every minute
}

// recorder collects the recording rules.
type recorder struct {
	cfg     Config
	scope   promql.Scope
	module  string // the module of the rules that are being added
	records []Record
}

func buildRecords(cfg Config) []Record {
	r := &recorder{cfg: cfg, scope: cfg.scope()}
	for _, m := range records {
		r.module = m.module
		m.record(r, cfg.Windows)
	}
	r.recordBudgets()
	return r.records
}

// recordedCount is a count together with its name in recorded series.
type recordedCount struct {
	name  string
	count collectors.Count
	by    []metric.Label
	whole *recordedCount // optional denominator; if set, a missing count is recorded as 0 wherever the denominator exists
}

// count prepares a count for recording. It derives the recorded name from the metric's name and
// label filters, such as bot_messages_user for bot_messages_total{sender="user"}.
func count(c collectors.Count, per ...metric.Label) recordedCount {
	s := c.Series[0]
	name := strings.TrimSuffix(s.Metric.Name, "_total") + [...]string{collectors.ReadCount: "_count", collectors.ReadSum: "_sum"}[s.Read]
	for _, m := range s.Where {
		part := strings.Join(m.Values, "_or_")
		if m.Not {
			part = map[string]string{"": "failed", "unengaged": "engaged", "unengaged_or_transferred": "final"}[part]
		}
		name += "_" + part
	}
	return recordedCount{name: name, count: c, by: groupLabels(perJob, c, per)}
}

// as changes the count's recorded name to a metric's name, without _total, followed by the given
// suffix.
func (c recordedCount) as(d *metric.Def, name string) recordedCount {
	c.name = strings.TrimSuffix(d.Name, "_total") + name
	return c
}

// ratio adds recording rules for a numerator, a denominator and their ratio in each window, and
// returns the ratio's name. The last argument lists windows for which it also records the lower
// bound of the ratio's confidence interval. That bound helps because a ratio of few events is
// unreliable.
func (r *recorder) ratio(windows []Duration, part, whole recordedCount, lower ...Duration) string {
	name := part.name + "_per_" + withoutPrefix(whole.name)
	for _, w := range windows {
		r.derived(whole.by, name, "ratio", w, "%s / (%s > 0)", r.increase(part, w), r.increase(whole, w))
	}
	for _, w := range lower {
		r.wilsonBound(part, whole, name, "ratio_lower", "-", w)
	}
	return name
}

// kpi adds the recording rules for a KPI that is a ratio. The numerator and the denominator must
// get different recorded names from their metrics and label filters. If they do not, rename one and
// call recorder.ratio instead.
func (r *recorder) kpi(k collectors.KPI, lower ...Duration) {
	part := count(k.Numerator)
	whole := count(k.Denominator)
	if k.MissingIsZero {
		part.whole = &whole
	}
	r.ratio(r.cfg.Windows, part, whole, lower...)
}

// wilsonBound records one bound of the Wilson score interval, which is a confidence interval for a
// ratio. The side is "+" for the upper bound and "-" for the lower. For k out of n events, the
// bounds are:
//
//	(k + z²/2 ± z √(k (n-k)/n + z²/4)) / (n + z²)
func (r *recorder) wilsonBound(part, whole recordedCount, name, op, side string, w Duration) {
	z := r.zScore()
	r.derived(whole.by, name, op, w, "(%[1]s + %[3]v\n%[4]s %[5]v * sqrt(clamp_min(%[1]s\n* (1 - %[1]s / (%[2]s > 0)), 0) + %[6]v))"+
		" / (%[2]s + %[7]v)",
		r.increase(part, w), r.increase(whole, w), round(z*z/2), side, z, round(z*z/4), round(z*z))
}

// zScore returns the half-width of the configured confidence interval in standard deviations.
func (r *recorder) zScore() float64 { return round(math.Sqrt2 * math.Erfinv(r.cfg.Confidence)) }

// increases records the increase of each count over each window.
func (r *recorder) increases(windows []Duration, list ...recordedCount) {
	for _, c := range list {
		for _, w := range windows {
			r.increase(c, w)
		}
	}
}

// increase records a count's increase over a window and returns the name of the series. For windows
// longer than a day, it sums the recorded hourly increases, which reads about a hundredth of the
// samples.
func (r *recorder) increase(c recordedCount, w Duration) string {
	if w > day && slices.Contains(r.cfg.Windows, hour) {
		return r.derived(c.by, c.name, "increase", w, "sum_over_time(%s["+w.String()+":1h])", r.increase(c, hour))
	}
	e := r.scope.Count(c.count, w.window(), "", c.by...)
	if c.whole != nil {
		return r.derived(c.by, c.name, "increase", w, "%s or 0 * %s", mustPromQL(e), r.increase(*c.whole, w))
	}
	return r.record(c.by, c.name, "increase", w, e)
}

// quantile adds recording rules for a quantile of a histogram, and for the histogram's count and
// buckets. The histogram is the one whose average the given KPI reports.
func (r *recorder) quantile(k collectors.KPI, q float64, w Duration) {
	r.increase(count(k.Denominator), w)
	name := k.Denominator.Series[0].Metric.Name
	r.derived(perBot, name, fmt.Sprintf("p%v_", 100*q), w, "histogram_quantile(%[2]v, %[1]s)", r.buckets(k, w), q)
}

func (r *recorder) buckets(k collectors.KPI, w Duration) string {
	by := slices.Concat(perBot, []metric.Label{promql.LE})
	s := r.scope.Buckets(k)
	name := s.Def().Name + "_bucket"
	if w > day && slices.Contains(r.cfg.Windows, hour) {
		return r.derived(by, name, "increase", w, "sum_over_time(%s["+w.String()+":1h])", r.buckets(k, hour))
	}
	return r.record(by, name, "increase", w, s.Increase(w.window()).Sum(by...))
}

// users adds recording rules for a subset of the unique users, such as returning users. For each
// rolling window, they record the subset's size and its share of all users.
func (r *recorder) users(subset collectors.Count) {
	by := slices.Concat(perBot, []metric.Label{collectors.Window})
	part := count(subset)
	module := r.module
	r.module = "engagement"
	active := r.record(by, collectors.UsersActive.Name, "sum", 0, r.scope.Of(collectors.UsersActive).Now().Sum(by...))
	r.module = module
	name := r.record(by, part.name, "sum", 0, r.scope.Series(subset.Series[0]).Now().Sum(by...))
	r.derived(by, part.name+"_per_"+withoutPrefix(collectors.UsersActive.Name), "ratio", 0, "%s / (%s > 0)", name, active)
}

func (r *recorder) record(by []metric.Label, name, op string, w Duration, e promql.Expr) string {
	return r.derived(by, name, op, w, "%s", mustPromQL(e))
}

// derived records a formatted expression under the conventional name level:metric:operation, and
// returns that name. It adds nothing if a rule with that name exists.
func (r *recorder) derived(by []metric.Label, name, op string, w Duration, format string, args ...any) string {
	level := make([]string, len(by))
	for i, l := range by {
		level[i] = l.Name
	}
	if w > 0 {
		op += w.String()
	}
	full := strings.Join(level, "_") + ":" + name + ":" + op
	r.add(Record{Name: full, Expr: fmt.Sprintf(format, args...), Slow: w > 6*hour})
	return full
}

func (r *recorder) add(record Record) {
	record.Module = r.module
	if !slices.ContainsFunc(r.records, func(o Record) bool { return o.Name == record.Name }) {
		r.records = append(r.records, record)
	}
}

// mustPromQL returns the text of e. It panics if e is invalid.
func mustPromQL(e promql.Expr) string {
	t, err := e.PromQL()
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return t
}

// withoutPrefix removes the prefix that all metric names share, so that the name can follow
// "_per_".
func withoutPrefix(name string) string {
	_, s, _ := strings.Cut(name, "_")
	return s
}
