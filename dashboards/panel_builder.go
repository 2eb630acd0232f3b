package dashboards

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/bargauge"
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/cog/variants"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Panel is a Grafana panel together with the metrics that it reads and the names of the alerts that
// are tied to it.
type Panel struct {
	dashboard.Panel
	Metrics []*metric.Def
	Alerts  []string
}

// Queries returns the panel's Prometheus queries. It returns nil if the panel reuses another
// panel's results. Instant queries are evaluated at the end of the time range, and the others at
// each step.
func (p *Panel) Queries() []*prometheus.Dataquery {
	var list []*prometheus.Dataquery
	for _, t := range p.Targets {
		if q, ok := t.(prometheus.Dataquery); ok {
			list = append(list, &q)
		}
	}
	return list
}

// panel builds a Panel.
type panel struct {
	Panel
	board        *board
	width        uint32
	noValueColor string // color of the text that is shown if there is no value
	trailing     bool   // each point covers the step before it
	err          error
	columns      // empty unless the panel's queries return tables
}

var promDatasource = common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}

func (b *board) panel(title, description string, builder cog.Builder[dashboard.Panel], fields ...field) *panel {
	b.id++
	built, err := builder.Build()
	p := &panel{Panel: Panel{Panel: built}, board: b, noValueColor: neutral, err: err}
	p.Id = new(b.id)
	p.Title = &title
	p.Description = &description
	p.Datasource = &promDatasource
	p.Transparent = nil
	p.RepeatDirection = nil
	if p.FieldConfig == nil {
		p.FieldConfig = dashboard.NewFieldConfigSource()
	}
	return p.set(append([]field{unit(unitCount), decimals(0)}, fields...)...).noValue("")
}

// options returns the panel's type-specific options. It panics if they are not of type T.
func options[T any](p *panel) *T {
	o, ok := p.Options.(*T)
	if !ok {
		panic(fmt.Sprintf("BUG: the options of %q are a %T", *p.Title, p.Options))
	}
	return o
}

func lastValue() *common.ReduceDataOptionsBuilder {
	return common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})
}

func textSize(title, value float64) *common.VizTextDisplayOptionsBuilder {
	return common.NewVizTextDisplayOptionsBuilder().TitleSize(title).ValueSize(value)
}

// stat creates a panel that shows one or a few large numbers.
func (b *board) stat(title, description string) *panel {
	return b.panel(title, description, stat.NewPanelBuilder().ReduceOptions(lastValue()).Text(textSize(12, 20)).
		GraphMode(common.BigValueGraphModeNone).Orientation(common.VizOrientationHorizontal), color(plain))
}

// breakdown creates a bar gauge with one bar for each part of a total.
func (b *board) breakdown(title, description string) *panel {
	return b.panel(title, description, bargauge.NewPanelBuilder().ReduceOptions(lastValue()).Text(textSize(12, 18)).
		DisplayMode(common.BarGaugeDisplayModeBasic).ValueMode(common.BarGaugeValueModeText).MaxVizHeight(60).
		Orientation(common.VizOrientationHorizontal), color(primary), fromZero())
}

// table creates a table panel.
func (b *board) table(title, description string) *panel {
	p := b.panel(title, description, table.NewPanelBuilder().MinWidth(64), color(plain))
	options[table.Options](p).Footer = nil
	return p
}

// maxPoints is the approximate number of steps in a chart. Grafana rounds the step to 30 minutes for
// a range of a day, and to 3 hours for a week. Each bar stands for the step that starts at it, so
// the last bar covers the step in progress. See [promql.NextStep].
const maxPoints = 48

func (b *board) overTime(title, description string, chart *timeseries.PanelBuilder, fields ...field) *panel {
	return b.panel(title, description, chart.AxisSoftMin(0).Legend(common.NewVizLegendOptionsBuilder().ShowLegend(true)).
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderNone)),
		append([]field{colorMode(dashboard.FieldColorModeIdPaletteClassic), fromZero()}, fields...)...)
}

// bars creates a stacked bar chart, which suits counts over time.
func (b *board) bars(title, description string) *panel {
	return b.overTime(title, description+lastStepNote, timeseries.NewPanelBuilder().MaxDataPoints(maxPoints).Interval("5m").
		DrawStyle(common.GraphDrawStyleBars).BarAlignment(common.BarAlignmentAfter).BarWidthFactor(0.9).FillOpacity(80).LineWidth(0).
		Stacking(common.NewStackingConfigBuilder().Mode(common.StackingModeNormal).Group("A")))
}

// lines creates a line chart that draws each value level across the step that it covers.
func (b *board) lines(title, description string) *panel {
	const minStep = "10m" // ratios over shorter steps are too noisy
	return b.overTime(title, description, timeseries.NewPanelBuilder().MaxDataPoints(maxPoints).Interval(minStep).
		DrawStyle(common.GraphDrawStyleLine).LineInterpolation(common.LineInterpolationStepBefore).FillOpacity(8).LineWidth(2).
		ShowPoints(common.VisibilityModeAlways).PointSize(4)).withTrailingSteps()
}

// Limits for charts of raw samples. Each step contains at least one scrape.
const (
	maxSamples    = 360
	minSampleStep = "2m"
)

// sampleChart creates a chart for raw samples, or for the worst sample in each step.
func (b *board) sampleChart(title, description string) *panel {
	return b.overTime(title, description, timeseries.NewPanelBuilder().MaxDataPoints(maxSamples).Interval(minSampleStep).
		DrawStyle(common.GraphDrawStyleLine).LineInterpolation(common.LineInterpolationStepBefore).FillOpacity(0).LineWidth(1),
		shades(primary)).withTrailingSteps()
}

// stateTimeline creates a timeline of yes/no states with one row per series.
func (b *board) stateTimeline(title, description string) *panel {
	return b.panel(title, description, statetimeline.NewPanelBuilder().MaxDataPoints(maxSamples).Interval(minSampleStep).
		ShowValue(common.VisibilityModeNever).RowHeight(0.8).FillOpacity(80).LineWidth(0).DisablePagination().
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeSingle).Sort(common.SortOrderNone)), yesIsGood...)
}

// set applies field settings to the whole panel.
func (p *panel) set(fields ...field) *panel {
	for _, f := range fields {
		if f.set == nil {
			p.err = fmt.Errorf("BUG: %s is a setting of single fields", f.Id)
			continue
		}
		f.set(&p.FieldConfig.Defaults)
	}
	return p
}

// chart changes settings that only time series panels have.
func (p *panel) chart(change func(*timeseries.FieldConfig)) *panel {
	if c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig); ok {
		change(c)
	} else {
		p.err = errors.New("BUG: not a chart")
	}
	return p
}

// softAxis makes a chart's axis cover at least the given range.
func (p *panel) softAxis(from, to float64) *panel {
	return p.chart(func(c *timeseries.FieldConfig) {
		c.AxisSoftMin = &from
		c.AxisSoftMax = &to
	})
}

// limitLine draws a horizontal line at the critical threshold.
func (p *panel) limitLine(l limit) *panel {
	return p.set(thresholds("transparent", thresholdStep{l.Critical, negative})[1]).
		watchedBy(l.alerts...).
		chart(func(c *timeseries.FieldConfig) {
			c.ThresholdsStyle = &common.GraphThresholdsStyleConfig{Mode: common.GraphThresholdsStyleModeDashed}
			if !l.lowIsBad {
				c.AxisSoftMax = new(1.1 * l.Critical) // keep the line visible
			}
		})
}

// reuseQueriesOf makes p show another panel's query results.
func (p *panel) reuseQueriesOf(from *panel) *panel {
	p.Datasource = &common.DataSourceRef{Type: new("datasource"), Uid: new("-- Dashboard --")}
	p.Metrics = from.Metrics
	p.Targets = []variants.Dataquery{datasource.Dataquery{RefId: new("A"), PanelId: *from.Id, Datasource: p.Datasource}}
	return p
}

// noValue sets the text that is shown if there is no value.
func (p *panel) noValue(text string) *panel { p.FieldConfig.Defaults.NoValue = &text; return p }

// withNames makes a stat panel name its values even if there is only one, which Grafana does not do by default.
func (p *panel) withNames() *panel {
	options[stat.Options](p).TextMode = common.BigValueTextModeValueAndName
	return p
}

// noValueIsBad shows the noValue text in red, for panels where missing data indicates a failure.
func (p *panel) noValueIsBad() *panel { p.noValueColor = negative; return p }

// withWidth sets the width in grid columns, of which a dashboard has 24.
func (p *panel) withWidth(w uint32) *panel { p.width = w; return p }

// watchedBy records that the named alerts monitor this panel's values, so that Grafana-managed
// alerts can link to the panel.
func (p *panel) watchedBy(names ...string) *panel { p.Alerts = append(p.Alerts, names...); return p }

// instant adds a query that is evaluated at the end of the time range.
func (p *panel) instant(name string, e promql.Expr, fields ...field) *panel {
	return p.query(name, true, "", e, fields...)
}

// series adds a query that is evaluated at each step.
func (p *panel) series(name string, e promql.Expr, fields ...field) *panel {
	if p.trailing {
		return p.trailingSeries(name, e, fields...)
	}
	if e.LooksBack() {
		// Draw each value over the step that it covers. The tooltip would pair the value with the
		// following step of the other series, so leave it out there.
		fields = append(slices.Clone(fields), custom("lineInterpolation", common.LineInterpolationStepBefore),
			custom("hideFrom", common.HideSeriesConfig{Tooltip: true}))
	}
	return p.query(name, false, "", e, fields...)
}

// query adds a query. The format is empty for time series, which are Grafana's default.
func (p *panel) query(name string, instant bool, format prometheus.PromQueryFormat, e promql.Expr, fields ...field) *panel {
	text, err := e.PromQL()
	if err != nil && p.err == nil {
		p.err = fmt.Errorf("%s: %w", name, err)
	}
	for _, d := range e.Defs() {
		if !slices.Contains(p.Metrics, d) {
			p.Metrics = append(p.Metrics, d)
		}
	}
	if p.Interval == nil && strings.Contains(text, string(promql.Interval)) {
		p.MaxDataPoints = new(float64(trendPoints))
		p.Interval = new("5m")
	}
	q := prometheus.Dataquery{RefId: new(refID(len(p.Targets))), Expr: text, LegendFormat: &name, Instant: &instant}
	if format != "" {
		q.Format = &format
	}
	p.Targets = append(p.Targets, q)
	if len(fields) > 0 {
		p.override("byFrameRefID", *q.RefId, fields...)
	}
	if p.Type != "stat" && strings.Contains(name, "{{"+metric.Channel.Name+"}}") {
		p.styled(channelColors)
	}
	return p
}

// refID returns Grafana's name for a panel's i-th query: A, B, and so on.
func refID(i int) string { return string(rune('A' + i)) }

func (p *panel) override(matcher, option string, fields ...field) *panel {
	o := dashboard.DashboardFieldConfigSourceOverrides{Matcher: dashboard.MatcherConfig{Id: matcher, Options: option}}
	for _, f := range withWholeDurations(fields) {
		o.Properties = append(o.Properties, f.DynamicConfigValue)
	}
	p.FieldConfig.Overrides = append(p.FieldConfig.Overrides, o)
	return p
}

func (p *panel) transform(id string, options any) *panel {
	p.Transformations = append(p.Transformations, dashboard.DataTransformerConfig{Id: id, Options: options})
	return p
}

// finish completes a panel before it is placed.
func (p *panel) finish() {
	d := &p.FieldConfig.Defaults
	switch {
	case p.Type == "timeseries":
		p.finishAxis()
		if slices.Contains(options[timeseries.Options](p).Legend.Calcs, "last") {
			p.set(mapped(ifNull("–", neutral))) // a line that ends early would show the panel's text for missing data
		}
	case p.Type == "stat":
		p.set(mapped(append(slices.Clone(d.Mappings), ifNull(*d.NoValue, p.noValueColor))...))
		if len(p.Targets) > 1 {
			p.withNames()
		}
	case p.names != nil:
		p.set(mapped(append(slices.Clone(d.Mappings), ifNull("–", neutral))...))
		p.arrangeColumns()
	}
	if *d.Unit == unitSeconds && d.Decimals != nil && *d.Decimals == 0 {
		p.set(unit(unitWholeDuration))
	}
}

// finishAxis gives a chart's axis legible ticks.
func (p *panel) finishAxis() {
	reach := func(v float64) {
		p.chart(func(c *timeseries.FieldConfig) {
			if c.AxisSoftMax == nil || *c.AxisSoftMax < v {
				c.AxisSoftMax = &v
			}
		})
	}
	switch *p.FieldConfig.Defaults.Unit {
	case unitCount:
		reach(20) // keeps the ticks whole, because Grafana 10 labels a tick such as 2.5 with the text for missing values
		return
	case unitShare:
		reach(0.05)       // if all values are 0, Grafana's axis would end at 10000%
		p.set(axisMax(1)) // with a soft maximum, this only limits the axis, which would end at 200% if all values are 100%
	}
	p.set(anyDecimals()) // otherwise an axis could read 0%, 1%, 1%, 2%
}
