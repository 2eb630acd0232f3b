package dashboards

import (
	"slices"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// The palette is based on Okabe and Ito's, which is safe for color-blind readers. Its brightness is
// adjusted to be legible in both Grafana themes. A color has the same meaning on all dashboards, so
// each rating, cause and sender keeps its color.
const (
	positive = "#009B70" // bluish green: good, thumbs up
	negative = "#DB6100" // vermillion: bad, thumbs down, errors
	warning  = "#C48700" // orange: needs attention
	neutral  = "#8C9196" // gray: neutral, unknown, or the comparison period
	primary  = "#3D95CF" // blue: the panel's main series
	second   = "#C972A2" // reddish purple: a second series
	third    = "#A1960D" // yellow: a third series
	plain    = "text"    // the theme's text color: plain numbers
)

// channelColors fixes the colors of common channels. Other channels get colors from Grafana's
// palette.
var channelColors = []labelStyle{{"web", "web", primary}, {"whatsapp", "whatsapp", second}, {"voice", "voice", third}}

// Grafana's identifiers for units.
const (
	unitCount   = "locale" // unabbreviated, such as 12,345
	unitShare   = "percentunit"
	unitPercent = "percent" // for values from 0 to 100
	unitPoints  = "suffix:pp"
	unitSeconds = "s"
	unitMinutes = "suffix:min" // for chart axes
	unitBytes   = "bytes"
	unitPlain   = "none"
	unitText    = "string" // keeps a name such as 007 from being formatted as a number
	unitWhen    = "dateTimeFromNow"

	// unitWholeDuration replaces unitSeconds in values without decimals, where Grafana would show
	// 70 seconds as "1 mins".
	unitWholeDuration = "dtdurations"
)

// Sentences that are appended to a panel's description if its values are estimates or do not cover
// the selected time range.
const (
	rollingWindowNote = "\n\nCounts each user once in the 1, 7 or 30 days (see \"User window\") before the end of the selected " +
		"time range. The start of the range has no effect."
	endOfRangeNote = "\n\nThe values are as of the end of the selected time range."
	lastStepNote   = "\n\nThe last step is still filling up if the time range ends now."
	estimateNote   = "\n\nPercentiles are estimated from histogram buckets."
)

// Sentences that are appended to a panel's description to explain its comparison and its colors.
const (
	comparisonValueNote = "\n\nThe caption has the value for the period under \"Compare with\", if the data covers all of that period."
	comparisonLineNote  = "\n\nThe gray line shows the period under \"Compare with\"."
	alertThresholdNote  = "\n\nThe dashed orange line is the alert's fixed threshold, which applies per bot and channel."
	thresholdNote       = "\n\nA colored value has crossed its threshold. A missing value can mean that the sample is too small."
)

// object is a JSON object for which the Grafana SDK has no type.
type object = map[string]any

type fieldConfig = dashboard.FieldConfig

// field is a Grafana display setting, such as a unit or a color, for one series or column.
type field struct {
	dashboard.DynamicConfigValue
	// set applies the setting to a whole panel instead. It is nil if the setting is only for single
	// series or columns.
	set func(*fieldConfig)
}

func setting(id string, v any, set func(*fieldConfig)) field {
	return field{dashboard.DynamicConfigValue{Id: id, Value: v}, set}
}

// custom returns a setting that is specific to one panel type.
func custom(id string, v any) field { return setting("custom."+id, v, nil) }

func unit(u string) field { return setting("unit", u, func(c *fieldConfig) { c.Unit = &u }) }
func decimals(n int) field {
	return setting("decimals", n, func(c *fieldConfig) { c.Decimals = new(float64(n)) })
}
func anyDecimals() field         { return setting("decimals", nil, func(c *fieldConfig) { c.Decimals = nil }) }
func fromZero() field            { return setting("min", 0.0, func(c *fieldConfig) { c.Min = new(0.0) }) }
func anyMinimum() field          { return setting("min", nil, func(c *fieldConfig) { c.Min = nil }) }
func axisMax(v float64) field    { return setting("max", v, func(c *fieldConfig) { c.Max = &v }) }
func displayName(s string) field { return setting("displayName", s, nil) }
func cellWidth(px int) field     { return custom("width", px) }
func minWidth(px int) field      { return custom("minWidth", px) }
func filterable() field          { return custom("filterable", true) }

// withWholeDurations adds unitWholeDuration to settings that show seconds without decimals.
func withWholeDurations(fields []field) []field {
	last := map[string]any{}
	for _, f := range fields {
		last[f.Id] = f.Value
	}
	if last["unit"] == unitSeconds && last["decimals"] == 0 {
		return append(slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return f.Id == "unit" }), unit(unitWholeDuration))
	}
	return fields
}

// freeFormColumn returns the settings for a column that shows a label with arbitrary values, such
// as topic names.
func freeFormColumn() []field { return []field{filterable(), mapped(otherMapping())} }

func coloredText() field { return custom("cellOptions", common.NewTableColorTextCellOptions()) }

// hide hides a column but keeps it available to links. It sets two properties, because Grafana 12.2
// replaced "hidden" with "hideFrom.viz".
func hide() []field { return []field{custom("hidden", true), custom("hideFrom.viz", true)} }

func mapped(m ...dashboard.ValueMapping) field {
	return setting("mappings", m, func(c *fieldConfig) { c.Mappings = m })
}

// noCostMapping shows a cost of 0 as a dash. The cost metrics stay at 0 if prices are unknown, so 0
// does not mean that the calls were free.
func noCostMapping() dashboard.ValueMapping { return rangeMapping(0, 0, "–") }

// smallCostMapping keeps a cost from being rounded to 0.
func smallCostMapping() dashboard.ValueMapping { return rangeMapping(0, 0.005, "< 0.01") }

// rangeMapping shows text in place of the values in an inclusive range. Grafana uses the first mapping that matches.
func rangeMapping(from, to float64, text string) dashboard.ValueMapping {
	m := dashboard.NewRangeMap()
	m.Options = dashboard.DashboardRangeMapOptions{From: &from, To: &to, Result: dashboard.ValueMappingResult{Text: &text}}
	return dashboard.ValueMapping{RangeMap: m}
}

// regexMapping replaces the texts that match a pattern entirely. The replacement may refer to groups, such as $1.
func regexMapping(pattern, text string) dashboard.ValueMapping {
	return dashboard.ValueMapping{RegexMap: &dashboard.RegexMap{Type: dashboard.MappingTypeRegexToText,
		Options: dashboard.DashboardRegexMapOptions{Pattern: "/^" + pattern + "$/", Result: dashboard.ValueMappingResult{Text: &text}}}}
}

func colorSetting(by dashboard.FieldColor) field {
	return setting("color", by, func(c *fieldConfig) { c.Color = &by })
}

func color(c string) field {
	return colorSetting(dashboard.FieldColor{Mode: dashboard.FieldColorModeIdFixed, FixedColor: &c})
}

// shades colors series in shades of one color, so that none of them looks good or bad by accident.
func shades(base string) field {
	return colorSetting(dashboard.FieldColor{Mode: "shades", FixedColor: &base})
}

// colorMode sets how Grafana chooses colors, for example by threshold, by series index or by value.
func colorMode(mode dashboard.FieldColorModeId) field {
	return colorSetting(dashboard.FieldColor{Mode: mode})
}

// dashed draws the earlier period that a chart compares with.
func dashed() []field { return dashedIn(neutral) }

// dashedIn draws a series as a thin, unfilled, dashed line.
func dashedIn(c string) []field {
	return []field{
		color(c),
		custom("drawStyle", common.GraphDrawStyleLine),
		custom("lineWidth", 1),
		dashes(),
		custom("fillOpacity", 0),
		custom("showPoints", common.VisibilityModeNever),
		custom("stacking", common.StackingConfig{Mode: new(common.StackingModeNone), Group: new("before")}),
	}
}

func dashes() field {
	return custom("lineStyle", common.LineStyle{Fill: new(common.LineStyleFillDash), Dash: []float64{6, 6}})
}

func notInLegend() field { return custom("hideFrom", common.HideSeriesConfig{Legend: true}) }

// bar draws a proportional bar in a table cell.
func bar(c string) []field {
	gauge := common.NewTableBarGaugeCellOptions()
	gauge.Mode = new(common.BarGaugeDisplayModeBasic)
	gauge.ValueDisplayMode = new(common.BarGaugeValueModeText)
	return []field{custom("cellOptions", gauge), fromZero(), setting("fieldMinMax", true, nil), color(c), minWidth(90)}
}

// valueMapping displays texts in place of values. The arguments alternate between value and text.
func valueMapping(words ...string) dashboard.ValueMapping {
	m := dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: map[string]dashboard.ValueMappingResult{}}
	for i := 0; i < len(words); i += 2 {
		m.Options[words[i]] = dashboard.ValueMappingResult{Text: &words[i+1]}
	}
	return dashboard.ValueMapping{ValueMap: &m}
}

// ifNull displays a text in place of a missing value, which would otherwise get the color of the
// lowest threshold.
func ifNull(text, color string) dashboard.ValueMapping {
	return dashboard.ValueMapping{SpecialValueMap: &dashboard.SpecialValueMap{
		Type: dashboard.MappingTypeSpecialValue,
		Options: dashboard.DashboardSpecialValueMapOptions{
			Match: dashboard.SpecialValueMatchNullAndNan, Result: dashboard.ValueMappingResult{Text: &text, Color: &color},
		},
	}}
}

// allOthers is the display name of __other__, which the exporter uses for label values beyond its
// cardinality limit.
const allOthers = "(all others)"

// otherMapping displays __other__ as allOthers.
func otherMapping() dashboard.ValueMapping { return valueMapping(metric.Other, allOthers) }

// thresholdStep assigns a color to the values from a lower bound upward.
type thresholdStep struct {
	from  float64
	color string
}

// thresholds colors a value by the given steps. Values below the first step get the base color.
func thresholds(base string, more ...thresholdStep) []field {
	t := dashboard.ThresholdsConfig{Mode: dashboard.ThresholdsModeAbsolute, Steps: []dashboard.Threshold{{Color: base}}}
	for _, s := range more {
		t.Steps = append(t.Steps, dashboard.Threshold{Value: &s.from, Color: s.color})
	}
	return []field{colorMode(dashboard.FieldColorModeIdThresholds), setting("thresholds", t, func(c *fieldConfig) { c.Thresholds = &t })}
}
