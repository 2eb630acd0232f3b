package benchmark

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A rule is a default alerting rule.
type rule struct {
	*rules.Alert
	query    string
	interval int // time between evaluations
}

// defaultRules returns the default rules by alert name.
func defaultRules(t *testing.T) map[string][]rule {
	_, alerts, err := rules.Rules(rules.Defaults())
	require.NoError(t, err)
	byName := map[string][]rule{}
	for _, a := range alerts {
		r := rule{Alert: a, interval: 1}
		r.query, err = a.Expr.PromQL()
		require.NoError(t, err)
		// One slow rule slows down the group of its whole module.
		if slices.ContainsFunc(alerts, func(other *rules.Alert) bool { return other.Slow && other.Module == a.Module }) {
			r.interval = 2
		}
		byName[a.Name] = append(byName[a.Name], r)
	}
	return byName
}

func (r rule) isPerBot() bool { return slices.Contains(r.Expr.Labels(), "bot") }

func (r rule) String() string {
	return strings.Join(strings.Fields(r.Name+" "+r.Window+" "+r.Labels["baseline"]), " ")
}

func minutes(d rules.Duration) int { return int(time.Duration(d).Minutes()) }

// An episode is a period in which a rule fires for one series. It excludes the minute until.
type episode struct {
	rule        rule
	series      labels.Labels
	from, until int
}

// prometheus evaluates rules in a period, as a Prometheus server that starts at its beginning would.
type prometheus struct {
	history     promtest.History
	from, until int
	down        map[int]bool
}

// notifications evaluates the rules of one alert. It returns an episode for each notification, with
// the rule that caused it. If one rule combines the others, only that rule notifies, because it
// inhibits them in Alertmanager.
func (p prometheus) notifications(t *testing.T, alert []rule) []episode {
	var episodes []episode
	for _, r := range alert {
		if !r.Incident {
			results := p.results(t, r)
			episodes = append(episodes, p.episodes(r, results, results)...)
		}
	}
	slices.SortStableFunc(episodes, func(a, b episode) int { return cmp.Compare(a.from, b.from) })
	combined := slices.IndexFunc(alert, func(r rule) bool { return r.Incident })
	if combined < 0 || len(episodes) == 0 {
		return episodes
	}
	notified := p.incidents(t, alert[combined], episodes)
	for i, n := range notified {
		cause := slices.IndexFunc(episodes, func(e episode) bool { return e.from == n.from })
		require.GreaterOrEqual(t, cause, 0, "a rule that started firing when %s did", n.rule)
		notified[i].rule = episodes[cause].rule
	}
	return notified
}

// incidents evaluates the rule that combines an alert's episodes. That rule reads its own ALERTS series,
// so it has one result while it fires and another while it does not.
func (p prometheus) incidents(t *testing.T, r rule, episodes []episode) []episode {
	p.from = episodes[0].from
	p.history = slices.Concat(p.history, alertsSeries(episodes))
	resolved := p.results(t, r)

	var always []episode
	for _, result := range resolved {
		always = append(always, episode{r, result.series, p.from, p.until + 1})
	}
	p.history = slices.Concat(p.history, alertsSeries(always))
	return p.episodes(r, resolved, p.results(t, r))
}

// alertsSeries returns the ALERTS series that Prometheus writes for the episodes, which must be sorted.
func alertsSeries(episodes []episode) (history promtest.History) {
	for _, e := range episodes {
		builder := labels.NewBuilder(e.series).Set("__name__", "ALERTS").Set("alertname", e.rule.Name).Set("alertstate", "firing")
		for name, value := range e.rule.Labels {
			builder.Set(name, value)
		}
		metric := builder.Set("severity", e.rule.Severity).Labels()
		i := indexOf(history, metric)
		if i < 0 {
			i = len(history)
			history = append(history, promql.Series{Metric: metric})
		}
		for minute := e.from; minute < e.until; minute += e.rule.interval {
			history[i].Floats = append(history[i].Floats, promql.FPoint{T: timeOf(minute).UnixMilli(), F: 1})
		}
		stale := promql.FPoint{T: timeOf(e.until).UnixMilli(), F: math.Float64frombits(value.StaleNaN)}
		history[i].Floats = append(history[i].Floats, stale)
	}
	return history
}

// episodes applies a rule's for and keep_firing_for. A restart of Prometheus resets both.
func (p prometheus) episodes(r rule, whileResolved, whileFiring map[string]result) (list []episode) {
	for _, key := range slices.Sorted(maps.Keys(whileResolved)) {
		pendingSince, falseSince := p.from, p.from
		firing := false
		for minute := p.from; minute <= p.until; minute += r.interval {
			result := whileResolved[key]
			if firing {
				result = whileFiring[key]
			}
			holds := result.holds[minute] && !p.down[minute]
			if holds {
				falseSince = minute + r.interval
			} else {
				pendingSince = minute + r.interval
			}
			switch {
			case firing:
				keepsFiring := !p.down[minute] && minute-falseSince < minutes(r.KeepFiring)
				firing = holds || keepsFiring
			case holds && minute-pendingSince >= minutes(r.For):
				firing = true
				list = append(list, episode{rule: r, series: result.series, from: minute})
			}
			if firing {
				list[len(list)-1].until = minute + r.interval
			}
		}
	}
	return list
}

// A result holds the minutes in which a rule's query returns a series.
type result struct {
	series labels.Labels
	holds  map[int]bool
}

// results runs a rule's query. To save time, it first uses a coarse step, and then the rule's interval
// between the neighbors of each step that returned a series.
func (p prometheus) results(t *testing.T, r rule) map[string]result {
	step := r.coarseStep()
	var hits []int
	for _, s := range p.query(t, r, p.from, p.until, step) {
		for _, point := range s.Floats {
			hits = append(hits, minuteOf(point.T))
		}
	}
	slices.Sort(hits)
	results := map[string]result{}
	for len(hits) > 0 {
		n := 1 // nearby hits share one query, because each query has to read the baseline
		for n < len(hits) && hits[n]-hits[n-1] <= max(2*step, 3*hour) {
			n++
		}
		for _, s := range p.query(t, r, max(hits[0]-step, p.from), min(hits[n-1]+step, p.until), r.interval) {
			key := s.Metric.String()
			if _, ok := results[key]; !ok {
				results[key] = result{s.Metric, map[int]bool{}}
			}
			for _, point := range s.Floats {
				results[key].holds[minuteOf(point.T)] = true
			}
		}
		hits = hits[n:]
	}
	return results
}

// coarseStep returns a step that finds every period in which the rule's condition holds for longer
// than its for duration, or than a fiftieth of its window.
func (r rule) coarseStep() int {
	window, _ := model.ParseDuration(r.Window) // zero for windows such as "last week"
	step := max(minutes(r.For), minutes(rules.Duration(window))/50)
	return step - step%r.interval + r.interval
}

func (p prometheus) query(t *testing.T, r rule, from, until, step int) promql.Matrix {
	return p.history.Over(t, r.query, timeOf(from), timeOf(until), time.Duration(step)*time.Minute)
}
