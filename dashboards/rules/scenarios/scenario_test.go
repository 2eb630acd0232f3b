// Package scenarios tests every alerting rule with a problem that makes it fire. The scenarios are in
// kpi_alerts_test.go and exporter_alerts_test.go, and each of them drives three checks:
//
//   - The rule is quiet before the problem and fires during it, with the texts in testdata/notifications.txt.
//   - The rule's PromQL agrees with the scenario's condition on random variations of the inputs.
//   - The alert's links open a chart that shows the problem.
package scenarios

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	minute = time.Minute
	hour   = time.Hour
	day    = 24 * hour
	week   = 7 * day
)

// scenario describes a problem that makes one alerting rule fire.
type scenario struct {
	rule    string // the alert's key, followed by the rule's window or suffix if it has one, as in "BotSilent 10m"
	variant string // distinguishes the scenarios of one rule

	inputs inputs
	lasts  time.Duration // how long ago the problem began; keep it short, so that a chart must show the latest minutes
	budget float64       // the bot's monthly budget

	// condition restates the rule's expression in Go. A rule with a threshold needs it.
	condition func(h randomHistory) bool
	step      time.Duration // between the condition's samples; each window must be two or more whole steps

	// chart says how the dashboard shows the problem. A rule that fires for a bot needs it.
	chart chart
}

var scenarios = slices.Concat(kpiScenarios, exporterScenarios)

func (s scenario) name() string { return strings.TrimSpace(s.rule + " " + s.variant) }

// bot returns the name of the bot that has the problem.
func (s scenario) bot() string { return strings.ReplaceAll(strings.ToLower(s.name()), " ", "-") }

// inputs holds what the exporter measures, by the names that the condition uses.
type inputs map[string]input

func (in inputs) names() []string { return slices.Sorted(maps.Keys(in)) }

// with returns the inputs of both maps.
func (in inputs) with(more inputs) inputs {
	all := maps.Clone(in)
	maps.Copy(all, more)
	return all
}

// input is a quantity that has one value before the problem and another value during it.
type input struct {
	kind           kind
	before, during float64
	series         map[string]float64 // what one unit of the quantity adds to each series
	delay          time.Duration      // from the start of the problem until the value changes
}

type kind int

const (
	counterKind kind = iota
	gaugeKind
	timerKind
)

// absent is the value of a gauge that is not scraped.
var absent = math.NaN()

// counter returns events that happen at an hourly rate.
func counter(series string, before, during float64) input {
	return input{kind: counterKind, before: before, during: during, series: map[string]float64{series: 1}}
}

func gauge(series string, before, during float64) input {
	return input{kind: gaugeKind, before: before, during: during, series: map[string]float64{series: 1}}
}

// timer returns a gauge of the seconds since the problem began.
func timer(series string) input {
	return input{kind: timerKind, series: map[string]float64{series: 1}}
}

// also returns an input whose events also add an amount to another series.
func (in input) also(series string, amount float64) input {
	in.series = maps.Clone(in.series)
	in.series[series] = amount
	return in
}

// slowdown returns the inputs "fast" and "slow" of a histogram, whose observations move from the first bound to the second.
func slowdown(histogram, labels string, hourly float64, fast, slow string) inputs {
	bucket := func(le string) string { return fmt.Sprintf("%s_bucket{le=%q,%s}", histogram, le, labels) }
	observations := func(before, during float64) input {
		return counter(histogram+"_count{"+labels+"}", before, during).also(bucket(slow), 1).also(bucket("+Inf"), 1)
	}
	return inputs{"fast": observations(hourly, 0).also(bucket(fast), 1), "slow": observations(0, hourly)}
}

// chart names a line that ends above or below a reference. In a line's name, BOT stands for the scenario's bot.
type chart struct {
	line, reference string
	below           bool
}

func above(line, reference string) chart { return chart{line, reference, false} }
func below(line, reference string) chart { return chart{line, reference, true} }

// Lines that many charts have.
const (
	thresholdLine = "threshold"
	lastWeekLine  = "last week"
	usualLine     = "usual"
	latestDot     = "last $trailing"
	zeroLine      = "zero"
	ownStart      = "its own first point"
)
