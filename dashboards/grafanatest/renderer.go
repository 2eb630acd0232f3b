// Package grafanatest emulates how Grafana shows a dashboard, so that tests can check the values,
// colors and links that users see without a Grafana server.
package grafanatest

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

// Renderer renders a dashboard as text. It emulates only the Grafana features that our dashboards
// use.
type Renderer struct {
	T     *testing.T
	Board dashboards.Dashboard
	Query func(expr string) prom.Vector // evaluates an expression that contains Grafana variables
	End   time.Time                     // end of the time range

	out *strings.Builder // output of the panel or section being rendered
}

// Render writes the dashboard's variables, annotations and panels. If an identical panel was
// rendered before, it writes only the title.
func (r *Renderer) Render(out io.Writer, seen map[string]bool) {
	r.T.Helper()
	r.out = &strings.Builder{}
	d := r.Board
	refresh := "manually"
	if *d.Classic.Refresh != "" {
		refresh = "every " + *d.Classic.Refresh
	}
	fmt.Fprintf(out, "# %s, from %s to %s, refresh %s\n", d.Title, d.Classic.Time.From, d.Classic.Time.To, refresh)
	for _, l := range d.Classic.Links {
		to := "all dashboards with the tag " + strings.Join(l.Tags, ", ")
		if l.Url != nil {
			to = *l.Url
		}
		fmt.Fprintf(out, "%s: %s, with variables: %v, with time: %v, in a new tab: %v\n", l.Title, to, l.IncludeVars, l.KeepTime, l.TargetBlank)
	}
	for i := range d.Classic.Templating.List {
		r.variable(&d.Classic.Templating.List[i])
	}
	fmt.Fprint(out, r.out)
	r.out = &strings.Builder{}
	for i := range d.Classic.Annotations.List {
		m := &d.Classic.Annotations.List[i]
		for _, found := range r.Query(*m.Expr) {
			when := r.End
			if *m.UseValueForTime {
				when = time.UnixMilli(int64(found.F)).UTC()
			}
			fmt.Fprintf(r.out, "\t%s at %s: %s; %s %s\n", m.Name, when.Format(time.TimeOnly),
				FillLegend(*m.TitleFormat, found.Metric), FillLegend(*m.TextFormat, found.Metric), m.IconColor)
		}
	}
	writeOnce(out, "Annotations\n", r.out, seen)
	for i := range d.Panels {
		r.out = &strings.Builder{}
		r.panel(&d.Panels[i])
		writeOnce(out, *d.Panels[i].Title, r.out, seen)
	}
}

// writeOnce writes a section, or only its title if the same section was written before.
func writeOnce(out io.Writer, title string, part fmt.Stringer, seen map[string]bool) {
	text := title + part.String()
	if seen[text] {
		text = strings.TrimSpace(title) + ", as above\n"
	}
	seen[text] = true
	fmt.Fprint(out, text)
}

// SelectValues expands a query's variables as Grafana does by default. The map holds the selected value
// of some variables, and the others are set to "All".
func SelectValues(v dashboards.View, expr string, selected map[string]string) string {
	// Grafana does not expand variables within a value, so the values are inserted last.
	var values []string
	for name, value := range selected {
		raw := "\x00raw " + name + "\x00"
		quoted := "\x00quoted " + name + "\x00"
		expr = strings.NewReplacer("${"+name+":regex}", raw, "$"+name, quoted).Replace(expr)
		escaped := regexp.QuoteMeta(value)
		values = append(values, raw, escaped, quoted, strings.ReplaceAll(escaped, `\`, `\\`))
	}
	return strings.NewReplacer(values...).Replace(v.Fill(expr))
}

// LabelValues matches the query of a variable, and captures its selector and its label.
var LabelValues = regexp.MustCompile(`^label_values\((.+), (\w+)\)$`)

// variable writes a variable's options and its default selection.
func (r *Renderer) variable(v *dashboard.VariableModel) {
	var values []string
	query := *v.Query.String
	if m := LabelValues.FindStringSubmatch(query); m != nil {
		for _, found := range r.Query("group by (" + m[2] + ") (last_over_time(" + m[1] + "[$__range]))") {
			values = append(values, found.Metric.Get(m[2]))
		}
	} else {
		values = append(values, query)
	}
	slices.Sort(values)
	name := v.Name
	chosen := "all"
	if v.Label != nil {
		name = *v.Label
	}
	if v.Multi == nil && v.Current != nil {
		chosen = *v.Current.Text.String
	}
	if v.Hide != nil {
		name = "hidden: " + name
	}
	fmt.Fprintf(r.out, "%s: %s of %s\n", name, chosen, strings.Join(values, ", "))
}

func (r *Renderer) panel(p *dashboards.Panel) {
	r.T.Helper()
	panelStyle := StyleOf(p, "", "")
	kind := p.Type
	if c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig); ok {
		kind = string(*c.DrawStyle)
		if c.Stacking != nil && *c.Stacking.Mode == common.StackingModeNormal {
			kind = "stacked " + kind
		}
	}
	fmt.Fprintf(r.out, ": %s%s%s\n", kind, panelStyle.scale(), panelStyle.limits())
	if len(p.Transformations) > 0 {
		r.table(p)
	} else {
		for _, q := range p.Queries() {
			values := FormatVector(r.Query(q.Expr), func(sampleLabels labels.Labels, v float64) string {
				name := FillLegend(*q.LegendFormat, sampleLabels)
				l := StyleOf(p, *q.RefId, name)
				return strings.TrimSpace(cmp.Or(l.name, name) + ": " + l.Format(v) + " " + l.color)
			})
			fmt.Fprintf(r.out, "\t%s\n", cmp.Or(values, *q.LegendFormat+": –"))
		}
	}
	for _, l := range panelStyle.Links {
		fmt.Fprintf(r.out, "\tclick: %s\n", l)
	}
	fmt.Fprintf(r.out, "\twithout data: %s\n", *p.FieldConfig.Defaults.NoValue)
}

var legendPlaceholder = regexp.MustCompile(`\{\{(\w+)\}\}`)

// FillLegend replaces the {{label}} placeholders in a text.
func FillLegend(text string, sampleLabels labels.Labels) string {
	return legendPlaceholder.ReplaceAllStringFunc(text, func(l string) string {
		return sampleLabels.Get(legendPlaceholder.FindStringSubmatch(l)[1])
	})
}

// FieldStyle holds the display settings of a column or a series.
type FieldStyle struct {
	name, unit, color string
	digits            int // decimal places; -1 for automatic
	from, to          *float64
	thresholds        *dashboard.ThresholdsConfig
	mappings          []dashboard.ValueMapping
	Links             []string
	Hidden            bool
}

// StyleOf returns the panel's default style with the overrides for one column or series applied.
func StyleOf(p *dashboards.Panel, ref, name string) FieldStyle {
	d := p.FieldConfig.Defaults
	style := FieldStyle{unit: *d.Unit, digits: -1, from: d.Min, to: d.Max, thresholds: d.Thresholds, mappings: d.Mappings}
	if d.Decimals != nil {
		style.digits = int(*d.Decimals)
	}
	if d.Color != nil {
		style.set(dashboard.DynamicConfigValue{Value: *d.Color})
	}
	for _, to := range d.Links {
		style.Links = append(style.Links, to.Title+" "+*to.Url)
	}
	for _, o := range p.FieldConfig.Overrides {
		option, _ := o.Matcher.Options.(string)
		byRef := o.Matcher.Id == "byFrameRefID" && option == ref
		byName := o.Matcher.Id == "byName" && option == name
		byRegexp := o.Matcher.Id == "byRegexp" && grafanaRegexp(option).MatchString(name)
		if byRef || byName || byRegexp {
			for _, f := range o.Properties {
				style.set(f)
			}
		}
	}
	return style
}

func (style *FieldStyle) set(f dashboard.DynamicConfigValue) {
	switch v := f.Value.(type) {
	case string:
		switch f.Id {
		case "unit":
			style.unit = v
		case "displayName":
			style.name = v
		}
	case dashboard.FieldColor:
		style.color = ""
		if v.FixedColor != nil && *v.FixedColor != "text" {
			style.color = *v.FixedColor
		}
	case dashboard.ThresholdsConfig:
		style.thresholds = &v
	case []dashboard.ValueMapping:
		style.mappings = v
	case []v2.DataLink:
		style.Links = nil
		for _, to := range v {
			style.Links = append(style.Links, to.Title+" "+to.Url)
		}
	default:
		switch f.Id {
		case "decimals":
			style.digits = -1
			if n, ok := v.(int); ok {
				style.digits = n
			}
		case "custom.hidden":
			style.Hidden = true
		}
	}
}

// grafanaRegexp compiles a field name pattern as Grafana does. A pattern between slashes, such as
// /timeout/i, may match any part of the name. Any other pattern must match the entire name.
func grafanaRegexp(text string) *regexp.Regexp {
	if end := strings.LastIndexByte(text, '/'); end > 0 && text[0] == '/' {
		if strings.Contains(text[end:], "i") {
			text = "/(?i)" + text[1:]
			end += 4
		}
		return regexp.MustCompile(text[1:end])
	}
	return regexp.MustCompile("^" + text + "$")
}

// Format returns a value as it is displayed, after value mappings.
func (style *FieldStyle) Format(v any) string {
	number, ok := v.(float64)
	text := fmt.Sprint(v)
	digits, err := strconv.ParseFloat(text, 64)
	if err == nil && style.unit != "string" { // Grafana also formats a text that looks like a number
		number = digits
		ok = true
	}
	if none := v == nil || math.IsNaN(number); none || ok {
		text = style.formatNumber(number)
		for _, m := range style.mappings {
			if s := m.SpecialValueMap; none && s != nil {
				return *s.Options.Result.Text
			}
		}
		if none {
			return ""
		}
	}
	for _, m := range style.mappings {
		switch {
		case m.ValueMap != nil:
			if word, ok := m.ValueMap.Options[fmt.Sprint(v)]; ok {
				return strings.TrimSpace(*word.Text + " " + colorOf(word))
			}
		case m.RangeMap != nil && ok:
			o := m.RangeMap.Options
			largeEnough := o.From == nil || number >= *o.From
			smallEnough := o.To == nil || number <= *o.To
			if largeEnough && smallEnough {
				return text + " " + *o.Result.Text + " " + colorOf(o.Result)
			}
		case m.RegexMap != nil:
			pattern := grafanaRegexp(m.RegexMap.Options.Pattern)
			if raw, isText := v.(string); isText && pattern.MatchString(raw) {
				return pattern.ReplaceAllString(raw, *m.RegexMap.Options.Result.Text)
			}
		}
	}
	return text
}

func colorOf(r dashboard.ValueMappingResult) string {
	if r.Color == nil {
		return ""
	}
	return *r.Color
}

// formatNumber formats a number with its unit.
func (style *FieldStyle) formatNumber(v float64) string {
	after := strings.TrimPrefix(strings.NewReplacer("locale", "", "none", "", "percent", "%").Replace(style.unit), "suffix:")
	switch {
	case style.unit == "s" || style.unit == "dtdurations":
		return formatSeconds(v)
	case style.unit == "percentunit":
		return fmt.Sprintf("%.*f %%", max(1, style.digits), 100*v)
	case strings.HasPrefix(style.unit, "date") || strings.HasPrefix(style.unit, "time:"):
		return time.UnixMilli(int64(v)).UTC().Format(time.DateTime)
	case style.unit == "hex":
		return fmt.Sprintf("%x", int64(v))
	case style.digits < 0:
		return strings.TrimSpace(fmt.Sprintf("%.10g %s", math.Round(1e3*v)/1e3, after))
	}
	return strings.TrimSpace(fmt.Sprintf("%.*f %s", style.digits, v, after))
}

// formatSeconds rounds a duration to seconds, or to tenths of a second if it is below a minute.
func formatSeconds(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return "–"
	}
	d := time.Duration(v * float64(time.Second))
	if d < time.Minute {
		return d.Round(time.Second / 10).String()
	}
	return d.Round(time.Second).String()
}

// scale describes the fixed bounds of an axis or a bar, if any.
func (style *FieldStyle) scale() (text string) {
	if style.from != nil {
		text += " from " + style.formatNumber(*style.from)
	}
	if style.to != nil {
		text += " to " + style.formatNumber(*style.to)
	}
	return text
}

// limits describes the thresholds at which the color changes.
func (style *FieldStyle) limits() string {
	if style.thresholds == nil || len(style.thresholds.Steps) < 2 {
		return ""
	}
	list := []string{style.thresholds.Steps[0].Color}
	for _, s := range style.thresholds.Steps[1:] {
		list = append(list, s.Color+" from "+style.formatNumber(*s.Value))
	}
	return " (" + strings.Join(list, ", ") + ")"
}

var rowPlaceholder = regexp.MustCompile(`\$\{__(?:data\.fields\.(\w+)|value\.raw)(:percentencode)?\}`)

// ResolveLink returns the URL that a column's link has in the given row.
func (r *Renderer) ResolveLink(p *dashboards.Panel, link, column string, line map[string]any) string {
	link = rowPlaceholder.ReplaceAllStringFunc(link, func(variable string) string {
		m := rowPlaceholder.FindStringSubmatch(variable)
		value := fmt.Sprint(line[cmp.Or(m[1], column)])
		if m[1] != "" { // Grafana inserts a field's displayed text
			style := StyleOf(p, "", m[1])
			value = style.Format(line[m[1]])
			if line[m[1]] == nil { // the column is missing, or its cell is empty
				value = ""
			}
		}
		if m[2] != "" {
			value = strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
		}
		return value
	})
	return strings.ReplaceAll(link, "${__dashboard.uid}", r.Board.UID)
}

// FormatVector formats a query result in sorted order. If there are more than 12 samples, it lists
// the first 12 and the total number.
func FormatVector(result prom.Vector, format func(sampleLabels labels.Labels, v float64) string) string {
	var list []string
	for _, s := range result {
		list = append(list, format(s.Metric, s.F))
	}
	slices.Sort(list)
	if n := len(list); n > 12 {
		list = append(list[:12], fmt.Sprintf("%d in total", n))
	}
	return strings.Join(list, ", ")
}
