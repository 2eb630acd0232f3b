package main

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
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2beta1"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// renderer renders a dashboard as text. It emulates only the Grafana features that our dashboards
// use.
type renderer struct {
	t     *testing.T
	out   *strings.Builder // output of the panel or section being rendered
	board dashboards.Dashboard
	past  promtest.History
	end   time.Time
}

// renderDashboard writes a dashboard's variables, annotations and panels. If an identical panel was
// rendered before, it writes only the title.
func renderDashboard(t *testing.T, out io.Writer, d dashboards.Dashboard, past promtest.History, end time.Time, seen map[string]bool) {
	t.Helper()
	s := renderer{t: t, out: &strings.Builder{}, board: d, past: past, end: end}
	fmt.Fprintf(out, "# %s, from %s to %s, refresh every %s\n", d.Title, d.Classic.Time.From, d.Classic.Time.To, *d.Classic.Refresh)
	for _, l := range d.Classic.Links {
		to := "all dashboards with the tag " + strings.Join(l.Tags, ", ")
		if l.Url != nil {
			to = *l.Url
		}
		fmt.Fprintf(out, "%s: %s, with variables: %v, with time: %v, in a new tab: %v\n", l.Title, to, l.IncludeVars, l.KeepTime, l.TargetBlank)
	}
	for i := range d.Classic.Templating.List {
		s.variable(&d.Classic.Templating.List[i])
	}
	fmt.Fprint(out, s.out)
	s.out = &strings.Builder{}
	for _, m := range d.Classic.Annotations.List {
		for _, found := range s.query(*m.Expr) {
			when := end
			if *m.UseValueForTime {
				when = time.UnixMilli(int64(found.F)).UTC()
			}
			fmt.Fprintf(s.out, "\t%s at %s: %s; %s %s\n", m.Name, when.Format(time.TimeOnly), fillLegend(*m.TitleFormat, found.Metric), fillLegend(*m.TextFormat, found.Metric),
				m.IconColor)
		}
	}
	writeOnce(out, "Annotations\n", s.out, seen)
	for i := range d.Panels {
		s.out = &strings.Builder{}
		s.panel(&d.Panels[i])
		writeOnce(out, *d.Panels[i].Title, s.out, seen)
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

// query evaluates an expression with "All" selected in every variable. It also checks that the
// expression returns nothing if there is no data.
func (s *renderer) query(expr string) prom.Vector {
	s.t.Helper()
	at := lastCompleteStep(expr, s.end)
	expr = view.Fill(expr)
	require.Empty(s.t, promtest.History{}.At(s.t, expr, s.end), "the query returns a result without any data")
	return s.past.At(s.t, expr, at)
}

// selectValues expands a query's variables as Grafana does by default. The map holds the selected value
// of some variables, and the others are set to "All".
func selectValues(v dashboards.View, expr string, selected map[string]string) string {
	// Grafana does not expand variables within a value, so the values are inserted last.
	var values []string
	for name, value := range selected {
		raw, quoted := "\x00raw "+name+"\x00", "\x00quoted "+name+"\x00"
		expr = strings.NewReplacer("${"+name+":regex}", raw, "$"+name, quoted).Replace(expr)
		escaped := regexp.QuoteMeta(value)
		values = append(values, raw, escaped, quoted, strings.ReplaceAll(escaped, `\`, `\\`))
	}
	return strings.NewReplacer(values...).Replace(v.Fill(expr))
}

// lastCompleteStep returns the time at which a query covers the data up to end.
func lastCompleteStep(expr string, end time.Time) time.Time {
	if strings.Contains(expr, promql.NextStep) {
		return end.Add(-view.Step)
	}
	return end
}

var labelValues = regexp.MustCompile(`^label_values\((.+), (\w+)\)$`)

// variable writes a variable's options and its default selection.
func (s *renderer) variable(v *dashboard.VariableModel) {
	var values []string
	query := *v.Query.String
	if m := labelValues.FindStringSubmatch(query); m != nil {
		for _, found := range s.query("group by (" + m[2] + ") (last_over_time(" + m[1] + "[$__range]))") {
			values = append(values, found.Metric.Get(m[2]))
		}
	} else {
		values = append(values, query)
	}
	slices.Sort(values)
	name, chosen := v.Name, "all"
	if v.Label != nil {
		name = *v.Label
	}
	if v.Multi == nil && v.Current != nil {
		chosen = *v.Current.Text.String
	}
	if v.Hide != nil {
		name = "hidden: " + name
	}
	fmt.Fprintf(s.out, "%s: %s of %s\n", name, chosen, strings.Join(values, ", "))
}

func (s *renderer) panel(p *dashboards.Panel) {
	s.t.Helper()
	panelStyle, kind := styleOf(p, "", ""), p.Type
	if c, ok := p.FieldConfig.Defaults.Custom.(*timeseries.FieldConfig); ok {
		if kind = string(*c.DrawStyle); c.Stacking != nil && *c.Stacking.Mode == common.StackingModeNormal {
			kind = "stacked " + kind
		}
	}
	fmt.Fprintf(s.out, ": %s%s%s\n", kind, panelStyle.scale(), panelStyle.limits())
	if len(p.Transformations) > 0 {
		s.table(p)
	} else {
		for _, q := range p.Queries() {
			values := formatVector(s.query(q.Expr), func(sampleLabels labels.Labels, v float64) string {
				name := fillLegend(*q.LegendFormat, sampleLabels)
				l := styleOf(p, *q.RefId, name)
				return strings.TrimSpace(cmp.Or(l.name, name) + ": " + l.format(v) + " " + l.color)
			})
			fmt.Fprintf(s.out, "\t%s\n", cmp.Or(values, *q.LegendFormat+": –"))
		}
	}
	for _, l := range panelStyle.links {
		fmt.Fprintf(s.out, "\tclick: %s\n", l)
	}
	fmt.Fprintf(s.out, "\twithout data: %s\n", *p.FieldConfig.Defaults.NoValue)
}

var legendPlaceholder = regexp.MustCompile(`\{\{(\w+)\}\}`)

// fillLegend replaces the {{label}} placeholders in a text.
func fillLegend(text string, sampleLabels labels.Labels) string {
	return legendPlaceholder.ReplaceAllStringFunc(text, func(l string) string { return sampleLabels.Get(legendPlaceholder.FindStringSubmatch(l)[1]) })
}

// fieldStyle holds the display settings of a column or a series.
type fieldStyle struct {
	name, unit, color string
	digits            int // decimal places; -1 for automatic
	from, to          *float64
	thresholds        *dashboard.ThresholdsConfig
	mappings          []dashboard.ValueMapping
	links             []string
	hidden            bool
}

// styleOf returns the panel's default style with the overrides for one column or series applied.
func styleOf(p *dashboards.Panel, ref, name string) fieldStyle {
	d := p.FieldConfig.Defaults
	l := fieldStyle{unit: *d.Unit, digits: -1, from: d.Min, to: d.Max, thresholds: d.Thresholds, mappings: d.Mappings}
	if d.Decimals != nil {
		l.digits = int(*d.Decimals)
	}
	if d.Color != nil {
		l.set(dashboard.DynamicConfigValue{Value: *d.Color})
	}
	for _, to := range d.Links {
		l.links = append(l.links, to.Title+" "+*to.Url)
	}
	for _, o := range p.FieldConfig.Overrides {
		option, _ := o.Matcher.Options.(string)
		if o.Matcher.Id == "byFrameRefID" && option == ref || o.Matcher.Id == "byName" && option == name || o.Matcher.Id == "byRegexp" && grafanaRegexp(option).MatchString(name) {
			for _, f := range o.Properties {
				l.set(f)
			}
		}
	}
	return l
}

func (l *fieldStyle) set(f dashboard.DynamicConfigValue) {
	switch v := f.Value.(type) {
	case string:
		if f.Id == "unit" {
			l.unit = v
		} else {
			l.name = v
		}
	case dashboard.FieldColor:
		if l.color = ""; v.FixedColor != nil && *v.FixedColor != "text" {
			l.color = *v.FixedColor
		}
	case dashboard.ThresholdsConfig:
		l.thresholds = &v
	case []dashboard.ValueMapping:
		l.mappings = v
	case []v2.DataLink:
		l.links = nil
		for _, to := range v {
			l.links = append(l.links, to.Title+" "+to.Url)
		}
	default:
		switch f.Id {
		case "decimals":
			l.digits = -1
			if n, ok := v.(int); ok {
				l.digits = n
			}
		case "custom.hidden":
			l.hidden = true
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

// format returns a value as it is displayed, after value mappings.
func (l *fieldStyle) format(v any) string {
	number, ok := v.(float64)
	text := fmt.Sprint(v)
	if digits, err := strconv.ParseFloat(text, 64); err == nil && l.unit != "string" { // Grafana also formats a text that looks like a number
		number, ok = digits, true
	}
	if none := v == nil || math.IsNaN(number); none || ok {
		text = l.formatNumber(number)
		for _, m := range l.mappings {
			if s := m.SpecialValueMap; none && s != nil {
				return *s.Options.Result.Text
			}
		}
		if none {
			return ""
		}
	}
	for _, m := range l.mappings {
		switch {
		case m.ValueMap != nil:
			if word, ok := m.ValueMap.Options[fmt.Sprint(v)]; ok {
				return strings.TrimSpace(*word.Text + " " + colorOf(word))
			}
		case m.RangeMap != nil && ok:
			if o := m.RangeMap.Options; (o.From == nil || number >= *o.From) && (o.To == nil || number <= *o.To) {
				return text + " " + *o.Result.Text + " " + colorOf(o.Result)
			}
		case m.RegexMap != nil && !ok:
			if o := m.RegexMap.Options; grafanaRegexp(o.Pattern).MatchString(text) {
				return *o.Result.Text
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
func (l *fieldStyle) formatNumber(v float64) string {
	after := strings.TrimPrefix(strings.NewReplacer("locale", "", "none", "", "percent", "%").Replace(l.unit), "suffix:")
	switch {
	case l.unit == "s" || l.unit == "dtdurations":
		return report.FormatValue(collectors.UnitSeconds, v)
	case l.unit == "percentunit":
		return fmt.Sprintf("%.*f %%", max(1, l.digits), 100*v)
	case strings.HasPrefix(l.unit, "date") || strings.HasPrefix(l.unit, "time:"):
		return time.UnixMilli(int64(v)).UTC().Format(time.DateTime)
	case l.unit == "hex":
		return fmt.Sprintf("%x", int64(v))
	case l.digits < 0:
		return strings.TrimSpace(fmt.Sprintf("%.10g %s", math.Round(1e3*v)/1e3, after))
	}
	return strings.TrimSpace(fmt.Sprintf("%.*f %s", l.digits, v, after))
}

// scale describes the fixed bounds of an axis or a bar, if any.
func (l *fieldStyle) scale() (text string) {
	if l.from != nil {
		text += " from " + l.formatNumber(*l.from)
	}
	if l.to != nil {
		text += " to " + l.formatNumber(*l.to)
	}
	return text
}

// limits describes the thresholds at which the color changes.
func (l *fieldStyle) limits() string {
	if l.thresholds == nil || len(l.thresholds.Steps) < 2 {
		return ""
	}
	list := []string{l.thresholds.Steps[0].Color}
	for _, s := range l.thresholds.Steps[1:] {
		list = append(list, s.Color+" from "+l.formatNumber(*s.Value))
	}
	return " (" + strings.Join(list, ", ") + ")"
}

var rowPlaceholder = regexp.MustCompile(`\$\{__(?:data\.fields\.(\w+)|value\.raw)(:percentencode)?\}`)

// resolveLink returns the URL that a column's link has in the given row.
func (s *renderer) resolveLink(p *dashboards.Panel, link, column string, line map[string]any) string {
	link = rowPlaceholder.ReplaceAllStringFunc(link, func(variable string) string {
		m := rowPlaceholder.FindStringSubmatch(variable)
		value := fmt.Sprint(line[cmp.Or(m[1], column)])
		if m[1] != "" { // Grafana inserts a field's displayed text
			style := styleOf(p, "", m[1])
			value = style.format(line[m[1]])
			if line[m[1]] == nil { // the column is missing, or its cell is empty
				value = ""
			}
		}
		if m[2] != "" {
			value = strings.ReplaceAll(url.QueryEscape(value), "+", "%20")
		}
		return value
	})
	return strings.ReplaceAll(link, "${__dashboard.uid}", s.board.UID)
}
