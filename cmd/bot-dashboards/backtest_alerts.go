package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// backtest prints how often and when each alert would have fired if its rule had been loaded.
func (c *checker) backtest(ctx context.Context, cfg rules.Config, out io.Writer) error {
	_, alerts, err := rules.Rules(cfg)
	if err != nil {
		return err
	}
	if err := c.checkScraped(ctx, cfg.Selector); err != nil {
		return err
	}
	first, err := c.firstSample(ctx, cfg.Selector, collectors.Events)
	if err != nil {
		return err
	}
	if zone := c.exporterZone(ctx, cfg.Selector); zone != nil && os.Getenv("TZ") == "" {
		c = &checker{c.api, c.now.In(zone), c.span}
		fmt.Fprintf(out, "Times are in the exporter's time zone, %s.\n\n", zone)
	}
	note := ""
	if start := c.now.Add(-c.span); first.Sub(start) > maxScrapeGap { // BotExporterDown would fire for the time without data.
		note = fmt.Sprintf("The time from %s to %s was skipped, because Prometheus has no exporter data for it.\n",
			start.Format(timeLayout), first.In(c.now.Location()).Format(timeLayout))
		c = &checker{c.api, c.now, c.now.Sub(first)}
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ALERT\tLABELS\tTIMES FIRED\tTOTAL DURATION\tWHEN")
	var errs []error
	quiet := 0
	histories := alertHistories{}
	for _, a := range alerts {
		found, err := c.firings(ctx, a)
		if err != nil {
			errs = append(errs, fmt.Errorf("failed to evaluate alert %s: %w", strings.TrimSpace(a.Name+" "+a.Suffix), err))
			continue
		}
		if len(found) == 0 {
			quiet++
		}
		for _, timeline := range found {
			histories.add(a, timeline)
		}
	}
	for _, row := range slices.Sorted(maps.Keys(histories)) {
		incidents, err := c.incidents(ctx, cfg, histories[row])
		errs = append(errs, err)
		fmt.Fprintf(table, "%s\t%s\n", row, formatIncidents(incidents, c.now))
	}
	fmt.Fprintf(table, "\n%d of %d rules would not have fired since %s.\n", quiet, len(alerts), c.now.Add(-c.span).Format(timeLayout))
	fmt.Fprint(table, note)
	errs = append(errs, c.reportMissingGauges(ctx, cfg.Selector, table))
	return errors.Join(append(errs, table.Flush())...)
}

// exporterZone returns the time zone of the running exporters, or nil if it is unknown or they disagree.
func (c *checker) exporterZone(ctx context.Context, selector string) *time.Location {
	query, err := ruleScope(selector).TimeZones(0)
	if err != nil {
		return nil
	}
	found, err := c.firstQuery(ctx, query)
	if err != nil || len(found) != 1 || found[0].Metric["time_zone"] == "" {
		return nil
	}
	zone, _ := time.LoadLocation(string(found[0].Metric["time_zone"]))
	return zone
}

// reportMissingGauges prints a note if the exporter's gauges for alerts do not cover the time range.
func (c *checker) reportMissingGauges(ctx context.Context, selector string, out io.Writer) error {
	first, err := c.firstSample(ctx, selector, collectors.BaselineDeviation)
	if err != nil {
		return err
	}
	const note = "Prometheus has no bot_baseline_deviation gauges %s, so BotTrafficStopped and the comparisons with usual values " +
		"were not tested for that time.\n"
	switch {
	case first.Equal(c.now):
		fmt.Fprintf(out, note, "in the time range")
	case c.span-c.now.Sub(first) > maxScrapeGap:
		fmt.Fprintf(out, note, "before "+first.In(c.now.Location()).Format(timeLayout))
	}
	return nil
}

// maxScrapeGap is the longest time between two scrapes that does not count as missing data. It
// equals the default lookback of Prometheus.
const maxScrapeGap = 5 * time.Minute

// ruleScope returns the scope for the user's selector, which can be empty.
func ruleScope(selector string) promql.Scope {
	if selector == "" {
		return promql.Rules()
	}
	return promql.Rules(selector)
}

// scrapedQuery returns a query that has a result if the metric has samples in the preceding window.
func scrapedQuery(selector string, d *metric.Def, window time.Duration) (string, error) {
	return ruleScope(selector).Of(d).EachOver("present_over_time", promql.For(window)).Aggregate("group").PromQL()
}

// firstSample returns the time of a metric's first sample in the time range, or else the present, to within a
// minute. The result can be before the range if the data is older. It searches with a long step
// first, because Prometheus limits the number of steps in a query.
func (c *checker) firstSample(ctx context.Context, selector string, d *metric.Def) (time.Time, error) {
	first := c.now
	span := c.span
	for _, step := range []time.Duration{(c.span / maxSteps).Truncate(time.Hour) + time.Hour, time.Minute} {
		query, err := scrapedQuery(selector, d, step)
		if err != nil {
			return first, err
		}
		value, _, _, err := c.api.QueryRange(ctx, query, v1.Range{Start: first.Add(-span.Truncate(step)), End: first, Step: step})
		if err != nil {
			return first, fmt.Errorf("failed to find the exporter's first sample: %w", err)
		}
		if series, _ := value.(model.Matrix); len(series) > 0 && len(series[0].Values) > 0 {
			first = series[0].Values[0].Timestamp.Time()
		}
		span = step
	}
	return first, nil
}

// checkScraped returns an error if Prometheus has no exporter data in the time range.
func (c *checker) checkScraped(ctx context.Context, selector string) error {
	query, err := scrapedQuery(selector, collectors.Events, c.span)
	if err != nil {
		return err
	}
	found, err := c.firstQuery(ctx, query)
	if err == nil && len(found) == 0 {
		err = errors.New("no exporter data found in the time range; " + noDataAdvice)
	}
	return err
}

// firings finds when an alert would have fired in the time range. It returns one timeline for each
// label set that fired, keyed by the result of alertSubject. Each query covers at most maxSteps
// steps, to limit the memory use of both Prometheus and this process.
func (c *checker) firings(ctx context.Context, a *rules.Alert) (map[string]*alertTimeline, error) {
	expr, err := a.Expr.PromQL()
	if err != nil {
		return nil, err
	}
	// The alerts that really fired may have had other thresholds, so the query must not see them.
	expr = strings.ReplaceAll(expr, "ALERTS{", `ALERTS{alertname="",`)
	step, err := backtestStep(a, expr)
	if err != nil {
		return nil, err
	}
	found := map[string]*alertTimeline{}
	// The last step must be at the present, or an alert that has just started firing would be missed.
	for from := c.now.Add(-c.span.Truncate(step)); !from.After(c.now); from = from.Add(maxSteps * step) {
		until := from.Add((maxSteps - 1) * step)
		if until.After(c.now) {
			until = c.now
		}
		value, _, _, err := c.api.QueryRange(ctx, expr, v1.Range{Start: from, End: until, Step: step})
		if err != nil {
			return nil, err
		}
		series, _ := value.(model.Matrix)
		for _, s := range series {
			key := alertSubject(s.Metric)
			if found[key] == nil {
				found[key] = &alertTimeline{step: step, pendingFor: time.Duration(a.For), keepFiringFor: time.Duration(a.KeepFiring), labels: s.Metric}
			}
			for _, v := range s.Values {
				found[key].observe(v.Timestamp.Time())
			}
		}
	}
	maps.DeleteFunc(found, func(_ string, t *alertTimeline) bool { return len(t.fired) == 0 })
	return found, nil
}

// backtestStep chooses the query step for backtesting a rule with the given query. Long steps are cheaper, but could
// miss a firing. The step is therefore the shortest of three durations: ten minutes, the rule's pending period, and a
// tenth of its shortest window. It is never less than a minute.
func backtestStep(a *rules.Alert, expr string) (time.Duration, error) {
	parsed, err := dashboards.Parse(expr)
	if err != nil {
		return 0, err
	}
	step := 10 * time.Minute
	if a.Labels["baseline"] == "learned" { // the rule has no window, and an incident of a busy bot can be short
		step = 5 * time.Minute
	}
	if a.For > 0 {
		step = min(step, time.Duration(a.For))
	}
	parser.Inspect(parsed, func(n parser.Node, _ []parser.Node) error {
		if m, ok := n.(*parser.MatrixSelector); ok {
			step = min(step, m.Range/10)
		}
		return nil
	})
	return max(step.Truncate(time.Minute), scrapeInterval), nil
}

// alertSubject formats the labels of an alert. The values of job, bot and channel come first,
// followed by the other labels as name=value.
func alertSubject(labels model.Metric) string {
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

// alertTimeline reconstructs when an alert fired from the times at which its condition was true.
type alertTimeline struct {
	step, pendingFor, keepFiringFor time.Duration // the query step, and the rule's for and keep_firing_for
	since, last                     time.Time     // start and end of the latest period in which the condition was true
	labels                          model.Metric
	fired                           []firingPeriod
}

type firingPeriod struct{ from, until time.Time }

// observe records that the condition was true at the given time. Calls must be in chronological
// order.
func (t *alertTimeline) observe(at time.Time) {
	if at.Sub(t.last) > t.step {
		t.since = at
	}
	t.last = at
	if n := len(t.fired); n > 0 && at.Sub(t.fired[n-1].until) <= t.keepFiringFor+t.step {
		t.fired[n-1].until = at
	} else if at.Sub(t.since) >= t.pendingFor {
		t.fired = append(t.fired, firingPeriod{at, at})
	}
}

const timeLayout = "Mon 2 Jan 15:04"
