package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// alertHistory holds the periods in which any rule of one alert fired for one subject.
type alertHistory struct {
	labels  model.Metric
	periods []firingPeriod
	lasting bool // a rule has a fixed threshold with hysteresis, so it keeps firing through a quiet night
}

// alertHistories is keyed by the alert's name and subject, separated by a tab.
type alertHistories map[string]*alertHistory

func (all alertHistories) add(a *rules.Alert, t *alertTimeline) {
	subject := t.labels.Clone()
	if budget := a.Labels["budget"]; budget != "" {
		subject["budget"] = model.LabelValue(budget)
	}
	key := a.Name + "\t" + alertSubject(subject)
	if all[key] == nil {
		all[key] = &alertHistory{labels: t.labels}
	}
	h := all[key]
	h.lasting = h.lasting || a.ReadsOwnState()
	for _, p := range t.fired {
		h.periods = append(h.periods, firingPeriod{p.from, p.until.Add(t.step + t.keepFiringFor)})
	}
}

// incidents merges the periods that overlap. The backtest cannot evaluate the conditions that keep a lasting alert
// firing, so it also merges the periods of such an alert that only a quiet time separates.
func (c *checker) incidents(ctx context.Context, cfg rules.Config, h *alertHistory) (list []firingPeriod, err error) {
	slices.SortFunc(h.periods, func(a, b firingPeriod) int { return a.from.Compare(b.from) })
	list = mergePeriods(h.periods, func(a, b firingPeriod) bool { return !b.from.After(a.until) })
	if !h.lasting {
		return list, nil
	}
	list = mergePeriods(list, func(a, b firingPeriod) (quiet bool) {
		if err == nil {
			quiet, err = c.quietBetween(ctx, cfg, h.labels, a, b)
		}
		return quiet
	})
	return list, err
}

func mergePeriods(sorted []firingPeriod, together func(a, b firingPeriod) bool) (list []firingPeriod) {
	for _, p := range sorted {
		last := len(list) - 1
		if last < 0 || !together(list[last], p) {
			list = append(list, p)
		} else if p.until.After(list[last].until) {
			list[last].until = p.until
		}
	}
	return list
}

// quietBetween reports whether a bot had no more traffic between two periods than in their adjacent hours.
func (c *checker) quietBetween(ctx context.Context, cfg rules.Config, subject model.Metric, a, b firingPeriod) (bool, error) {
	const adjacent, longestGap = 6 * time.Hour, 7 * 24 * time.Hour
	gap := b.from.Sub(a.until)
	if gap <= maxScrapeGap {
		return true, nil
	}
	if gap > longestGap {
		return false, nil
	}
	before := min(adjacent, a.until.Sub(a.from))
	after := min(adjacent, b.until.Sub(b.from))
	scope := ruleScope(cfg.Selector)
	for name, value := range subject { // The traffic lacks some of an alert's labels, such as tool.
		scope.BotChannel = append(scope.BotChannel, promql.EqualOrMissing(string(name), string(value)))
	}
	// Some bots report only their calls, so the first kind of traffic that the bot had decides.
	var shares []promql.Expr
	for _, traffic := range []collectors.Count{
		collectors.UserMessageCount.Numerator, collectors.All(collectors.LLMCalls), collectors.All(collectors.ToolCalls),
	} {
		inGap := scope.Count(traffic, promql.For(gap), promql.For(after))
		shares = append(shares, inGap.Per(scope.Count(traffic, promql.For(before+gap+after), "")))
	}
	query, err := promql.Union(shares...).Where(">", 0.5).PromQL()
	if err != nil {
		return false, err
	}
	value, _, _, err := c.api.Query(ctx, query, b.from.Add(after))
	if err != nil {
		return false, fmt.Errorf("failed to query the traffic of %s: %w", alertSubject(subject), err)
	}
	busy, _ := value.(model.Vector)
	return len(busy) == 0, nil
}

// formatIncidents returns three tab-separated columns: the number of incidents, their total duration, and the
// times of the first few.
func formatIncidents(list []firingPeriod, now time.Time) string {
	const maxListed = 5
	var total time.Duration
	var when []string
	for i, p := range list {
		length := p.until.Sub(p.from)
		state := ""
		if p.until.After(now) {
			length = now.Sub(p.from).Truncate(time.Minute)
			state = " (still firing)"
		}
		total += length
		if i < maxListed {
			when = append(when, fmt.Sprintf("%s for %s%s", p.from.In(now.Location()).Format(timeLayout), model.Duration(length), state))
		} else if i == len(list)-1 {
			when = append(when, fmt.Sprintf("%d more%s", len(list)-maxListed, state))
		}
	}
	return fmt.Sprintf("%d\t%s\t%s", len(list), model.Duration(total), strings.Join(when, ", "))
}
