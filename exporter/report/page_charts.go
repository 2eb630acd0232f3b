package report

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// chartValues returns the values to draw for a row, with NaN for each step that the source does not cover. It returns nil if there is
// nothing to draw, because fewer than two values are known or all values are 0.
func (r *Report) chartValues(row *Row) (values []float64, lowest, highest float64) {
	lowest = math.Inf(1)
	highest = math.Inf(-1)
	known := 0
	for i, v := range row.ChartValues {
		span := r.ChartSpans[i]
		overlaps := func(s timetext.TimeRange) bool { return s.From.Before(span.To) && !s.To.Before(span.From) }
		isFalseZero := v == 0 && r.result.Coverage != nil && !slices.ContainsFunc(r.result.Coverage, overlaps)
		if !isKnown(v) || isFalseZero {
			values = append(values, math.NaN())
			continue
		}
		values = append(values, v)
		lowest = min(lowest, v)
		highest = max(highest, v)
		known++
	}
	allZero := lowest == 0 && highest == 0
	if known < 2 || allZero {
		return nil, 0, 0
	}
	return values, lowest, highest
}

// chart returns the trend chart of a row, or nil if there is nothing to draw. Totals are bars that start at 0. Rates and averages vary
// so little that such bars would all look the same, so they are lines. Counts over a rolling window are lines too, because bars
// would look like totals of single steps that add up.
func (r *Report) chart(row *Row) *htmlpage.Chart {
	values, lowest, highest := r.chartValues(row)
	if values == nil {
		return nil
	}
	isTotal := row.Unit == collectors.UnitCount || row.Unit == collectors.UnitMoney
	c := htmlpage.Plot{Title: row.KPI, Bars: isTotal && !row.rolling, Steps: r.chartSteps(row, values), Releases: r.releaseMarks(row)}
	c.HasClockTimes = clockSteps[r.chartStep] != 0
	c.Description = fmt.Sprintf("%s by %s. The lowest value is %s (%s), and the highest is %s (%s).", row.KPI, r.chartStep,
		FormatValue(row.Unit, lowest), r.stepName(slices.Index(values, lowest)),
		FormatValue(row.Unit, highest), r.stepName(slices.Index(values, highest)))
	compared := !c.Bars && isKnown(row.Previous)
	if c.Bars {
		lowest = min(lowest, 0)
	} else if compared {
		lowest = min(lowest, row.Previous)
		highest = max(highest, row.Previous)
	}
	if row.Unit == collectors.UnitRatio {
		lowest, highest = row.sample.axisOfRate(lowest, highest)
	}
	for _, v := range axisTicks(row.Unit, lowest, highest) {
		c.Ticks = append(c.Ticks, htmlpage.Mark{At: v, Text: formatTick(row.Unit, v)})
	}
	if compared {
		c.Previous = &htmlpage.Mark{At: row.Previous, Text: FormatValue(row.Unit, row.Previous)}
	}
	return c.Chart()
}

// chartSteps adds the texts to the result of chartValues.
func (r *Report) chartSteps(row *Row, values []float64) []htmlpage.Step {
	steps := make([]htmlpage.Step, len(values))
	for i, v := range values {
		steps[i] = htmlpage.Step{
			Value: v, Incomplete: r.isIncomplete(i) || row.sample.isSmall(i),
			Date: r.ChartSpans[i].From.Format(r.stepLayouts().axis), Tooltip: r.stepText(row, i, v),
		}
	}
	return steps
}

// chart is like [Report.chart]. On a served page, each step links to the report on its days, unless that is the same report.
func (b *pageBuilder) chart(row *Row) *htmlpage.Chart {
	c := b.Report.chart(row)
	if c == nil || b.controls == nil {
		return c
	}
	request := b.controls.Request
	if len(row.Group) > 0 { // A served page is not grouped, so the row is from the summary of a bot.
		request.Bot = row.Group[0]
	}
	for i, span := range b.ChartSpans {
		request.SelectDays(span)
		isThisReport := request.From == b.controls.From && request.To == b.controls.To
		if c.Steps[i].Known && !isThisReport {
			c.Steps[i].URL = request.URL("")
			c.Linked = true
		}
	}
	return c
}

// releaseMarks returns a mark for each release of the row's bots.
func (r *Report) releaseMarks(row *Row) (list []htmlpage.Mark) {
	isOfOneBot := len(row.Group) == 1 && slices.Contains(r.bots, row.Group[0])
	for _, release := range r.Releases {
		if isOfOneBot && release.Bot != row.Group[0] {
			continue
		}
		for i, span := range r.ChartSpans {
			if !release.At.Before(span.From) && release.At.Before(span.To) {
				steps := float64(i) + float64(release.At.Sub(span.From))/float64(span.To.Sub(span.From))
				list = append(list, htmlpage.Mark{At: steps, Text: "Release of " + r.releaseName(release)})
			}
		}
	}
	return list
}

func (r *Report) releaseName(release Release) string {
	return release.Bot + " on " + release.At.In(r.Period.From.Location()).Format(momentLayout)
}

const maxLegendReleases = 5

// releaseLegend names the latest releases in the period. It returns "" if there were none.
func (r *Report) releaseLegend() string {
	releases := slices.DeleteFunc(slices.Clone(r.Releases), func(release Release) bool { return release.At.Before(r.Period.From) })
	var names []string
	for _, release := range releases[max(0, len(releases)-maxLegendReleases):] {
		names = append(names, "Release of "+r.releaseName(release)+".")
	}
	return strings.TrimSpace(strings.Join(names, " ") + " " + truncationNote("latest releases", len(names), len(releases)))
}

// isIncomplete reports whether the period or the data covers only a part of the step with index i.
func (r *Report) isIncomplete(i int) bool {
	span := r.ChartSpans[i]
	_, gap := r.result.gap(span)
	return gap || span.From.After(startOf(span.From, r.chartStep)) || span.To.Before(startOfNext(span.From, r.chartStep))
}

// dateLayouts are the time layouts for the axis and for the tooltips of a chart.
type dateLayouts struct{ axis, tooltip string }

func (r *Report) stepLayouts() dateLayouts {
	switch r.chartStep {
	case fiveMinutes, quarterHour, hour:
		return dateLayouts{"15:04", "Mon 2 Jan 2006, 15:04"}
	case Week:
		return dateLayouts{"2 Jan", "Week of 2 Jan 2006"}
	case Month, quarter:
		return dateLayouts{"Jan 2006", "January 2006"}
	case year:
		return dateLayouts{"2006", "2006"}
	default:
		return dateLayouts{"2 Jan", "Mon 2 Jan 2006"}
	}
}

func (r *Report) stepName(i int) string { return r.ChartSpans[i].From.Format(r.stepLayouts().tooltip) }

// stepText returns the tooltip for the step with index i, which has the value v.
func (r *Report) stepText(row *Row, i int, v float64) string {
	u := row.Unit
	switch {
	case !isKnown(v):
		return r.stepName(i) + ": no data"
	case row.sample.isSmall(i):
		return r.stepName(i) + ": " + FormatValue(u, v) + " (few cases)"
	case r.isIncomplete(i):
		return r.stepName(i) + ": " + FormatValue(u, v) + " (incomplete)"
	default:
		return r.stepName(i) + ": " + FormatValue(u, v)
	}
}

// minRelativeRange is the smallest range of a line's axis, relative to its highest value. It keeps noise from looking like a trend.
const minRelativeRange = 0.1

// axisTicks returns two to five round, evenly spaced values that enclose lowest and highest.
func axisTicks(u collectors.Unit, lowest, highest float64) []float64 {
	rough := max(max(highest-lowest, minRelativeRange*math.Abs(highest))/3, precision(u, highest))
	step := math.Pow10(int(math.Floor(math.Log10(rough))))
	for _, factor := range []float64{1, 2, 5, 10} {
		if factor*step >= rough {
			step *= factor
			break
		}
	}
	if u == collectors.UnitScore { // A larger step would lead beyond the ends of the scale from 1 to 5.
		step = min(step, 1)
	}
	const roundingError = 1e-9 // must not add a tick
	first := math.Floor(lowest/step + roundingError)
	last := math.Ceil(highest/step - roundingError)
	if first == last && first > 0 { // Extend the axis downward, because a rate cannot exceed 100%.
		first--
	}
	var ticks []float64
	for i := range max(1, int(last-first)) + 1 {
		ticks = append(ticks, (first+float64(i))*step)
	}
	return ticks
}

// formatTick formats a value briefly enough for an axis.
func formatTick(u collectors.Unit, v float64) string {
	switch {
	case u == collectors.UnitRatio:
		return formatCompact(100*v) + "%"
	case u == collectors.UnitSeconds && v >= 10*time.Hour.Seconds():
		return formatCompact(math.Round(v/time.Hour.Seconds())) + "h"
	case u == collectors.UnitSeconds && v >= 1000:
		return formatCompact(math.Round(v/time.Minute.Seconds())) + "m"
	case u == collectors.UnitSeconds:
		return formatCompact(v) + "s"
	default:
		return formatCompact(v)
	}
}

// formatCompact formats v with at most three significant digits, such as 12.3k.
func formatCompact(v float64) string {
	if !isKnown(v) {
		return None
	}
	suffix := ""
	for _, next := range []string{"k", "M", "G", "T"} {
		if math.Abs(v) >= 999.5 {
			v /= 1000
			suffix = next
		}
	}
	return strconv.FormatFloat(v+0, 'g', 3, 64) + suffix
}

// sparkline returns the sparkline of a row, or nil if there is nothing to draw.
func (r *Report) sparkline(row *Row) *htmlpage.Sparkline {
	values, lowest, highest := r.chartValues(row)
	if values == nil || lowest == highest { // A short, flat line would look like the dash of a missing value.
		return nil
	}
	height := max(highest-lowest, minRelativeRange*math.Abs(highest))
	if row.Unit == collectors.UnitRatio {
		bottom, top := row.sample.axisOfRate(lowest, highest)
		height = max(height, top-bottom)
	}
	return htmlpage.NewSparkline(r.chartSteps(row, values), (lowest+highest)/2, height)
}
