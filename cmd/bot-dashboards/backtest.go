package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// rehearse says how often and when each alert would have fired, had its rule been loaded.
func (c *checker) rehearse(ctx context.Context, cfg rules.Config, out io.Writer) error {
	_, alerts, err := rules.Rules(cfg)
	if err != nil {
		return err
	}
	if err := c.scraped(ctx, cfg.Selector); err != nil {
		return err
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ALERT\tOF\tTIMES\tIN ALL\tWHEN")
	var errs []error
	quiet := 0
	for _, a := range alerts {
		name := strings.TrimSpace(a.Name + " " + a.Suffix)
		found, err := c.firings(ctx, a)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
			continue
		}
		if len(found) == 0 {
			quiet++
		}
		for _, of := range slices.Sorted(maps.Keys(found)) {
			fmt.Fprintf(table, "%s\t%s\t%s\n", name, of, found[of])
		}
	}
	fmt.Fprintf(table, "\n%d of %d rules would not have fired since %s.\n", quiet, len(alerts), c.now.Add(-c.span).Format(moment))
	return errors.Join(append(errs, table.Flush())...)
}

// scraped returns an error if there is nothing to judge.
func (c *checker) scraped(ctx context.Context, selector string) error {
	var matchers []string
	if selector != "" {
		matchers = []string{selector}
	}
	query, err := promql.Rules(matchers...).Of(collectors.Events).EachOver("present_over_time", promql.For(c.span)).Aggregate("group").PromQL()
	if err != nil {
		return err
	}
	found, err := c.ask(ctx, query)
	if err == nil && len(found) == 0 {
		err = errors.New("this Prometheus has scraped no exporter in that time, or --selector matches none")
	}
	return err
}

// firings asks for the alert's expression, a thousand steps at a time, so that neither side needs much memory. The result has
// the label values of each alert.
func (c *checker) firings(ctx context.Context, a *rules.Alert) (map[string]*course, error) {
	expr, err := a.Expr.PromQL()
	if err != nil {
		return nil, err
	}
	step, err := stepOf(expr, time.Duration(a.For))
	if err != nil {
		return nil, err
	}
	found := map[string]*course{}
	for from := c.now.Add(-c.span); !from.After(c.now); from = from.Add(widest * step) {
		until := from.Add((widest - 1) * step)
		if until.After(c.now) {
			until = c.now
		}
		value, _, _, err := c.api.QueryRange(ctx, expr, v1.Range{Start: from, End: until, Step: step})
		if err != nil {
			return nil, err
		}
		series, _ := value.(model.Matrix)
		for _, s := range series {
			of := subject(s.Metric)
			if found[of] == nil {
				found[of] = &course{step: step, wait: time.Duration(a.For), keep: time.Duration(a.KeepFiring)}
			}
			for _, v := range s.Values {
				found[of].holds(v.Timestamp.Time())
			}
		}
	}
	maps.DeleteFunc(found, func(_ string, r *course) bool { return len(r.fired) == 0 })
	return found, nil
}

// stepOf returns a step that misses nothing which lasts, but is as long as that allows: a window of a week takes long to add up.
func stepOf(expr string, wait time.Duration) (time.Duration, error) {
	const longest = 10 * time.Minute
	parsed, err := dashboards.Parse(expr)
	if err != nil {
		return 0, err
	}
	step := longest
	if wait > 0 {
		step = min(step, wait)
	}
	parser.Inspect(parsed, func(n parser.Node, _ []parser.Node) error {
		if m, ok := n.(*parser.MatrixSelector); ok {
			step = min(step, m.Range/10)
		}
		return nil
	})
	return max(step.Truncate(time.Minute), scrapeInterval), nil
}

// subject names what an alert is about: bot and channel first, and the job only where nothing else tells them apart.
func subject(labels model.Metric) string {
	first := []model.LabelName{"job", "bot", "channel"}
	var values []string
	for _, l := range first {
		if v := labels[l]; v != "" {
			values = append(values, string(v))
		}
	}
	for _, l := range slices.Sorted(maps.Keys(labels)) {
		if !slices.Contains(first, l) {
			values = append(values, string(l)+"="+string(labels[l]))
		}
	}
	return strings.Join(values, " ")
}

// course is that of one alert over time.
type course struct {
	step, wait, keep time.Duration // wait and keep are for and keep_firing_for
	since, last      time.Time     // the condition holds
	fired            []spell
}

type spell struct{ from, until time.Time }

// holds takes the next moment at which the condition holds.
func (r *course) holds(at time.Time) {
	if at.Sub(r.last) > r.step {
		r.since = at
	}
	r.last = at
	if n := len(r.fired); n > 0 && at.Sub(r.fired[n-1].until) <= r.keep+r.step {
		r.fired[n-1].until = at
	} else if at.Sub(r.since) >= r.wait {
		r.fired = append(r.fired, spell{at, at})
	}
}

const moment = "Mon 2 Jan 15:04"

// String tells how often, how long and when: the first few times tell when it happens.
func (r *course) String() string {
	const most = 5
	var all time.Duration
	var when []string
	for i, s := range r.fired {
		length := s.until.Sub(s.from) + r.step + r.keep
		all += length
		if i < most {
			when = append(when, fmt.Sprintf("%s for %s", s.from.Local().Format(moment), model.Duration(length)))
		}
	}
	if more := len(r.fired) - most; more > 0 {
		when = append(when, fmt.Sprintf("%d more", more))
	}
	return fmt.Sprintf("%d\t%s\t%s", len(r.fired), model.Duration(all), strings.Join(when, ", "))
}
