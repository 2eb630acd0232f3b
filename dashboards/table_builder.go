package dashboards

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/grafana/grafana-foundation-sdk/go/bargauge"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2beta1"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// columns describes a table's columns in display order. Key columns hold labels, and value columns
// hold query results.
type columns struct {
	keys       []metric.Label
	names      []string // field names in Grafana's data frame
	titles     []string
	calc       []object // options of Grafana's calculateField transformations
	firstLabel string   // a merged row keeps the first value of this label
	mergeLabel string   // rows that differ only in this label are merged
	dropEmpty  bool     // whether columns without a value are removed; only for a single row
}

// addColumn displays the field with the given name as a column.
func (p *panel) addColumn(name, title string, fields []field) *panel {
	p.names, p.titles = append(p.names, name), append(p.titles, title)
	if p.Type == "table" {
		fields = fitHeading(title, fields)
	} else if len(fields) == 0 {
		return p
	}
	return p.override("byName", title, fields...)
}

// key adds a table column that shows a label's values. Call it before adding value columns, because
// their queries are grouped by the labels added so far.
func (p *panel) key(title string, l metric.Label, fields ...field) *panel {
	p.keys = append(p.keys, l)
	return p.addColumn(l.Name, title, fields)
}

// fitHeading makes a column at least as wide as its heading, which Grafana would otherwise truncate
// on narrow screens.
func fitHeading(title string, fields []field) []field {
	need := max(64, 24+8*utf8.RuneCountInString(title))
	for _, f := range fields {
		switch f.Id {
		case "custom.filterable":
			need += 20 // width of the filter icon
		case "custom.width", "custom.hidden":
			return fields
		case "custom.minWidth":
			if px, ok := f.Value.(int); ok {
				need = max(need, px)
			}
		}
	}
	fields = slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return f.Id == "custom.minWidth" })
	return append(fields, minWidth(need))
}

// column adds a table column that shows a query's result. The query must return one value for each
// combination of the table's label columns.
func (p *panel) column(title string, e promql.Expr, fields ...field) *panel {
	return p.addColumn(p.tableQuery(title, e), title, fields)
}

// hiddenQuery adds a query that is only an input to calculated fields, and returns its field name.
func (p *panel) hiddenQuery(e promql.Expr) string { return p.tableQuery("hidden", e) }

// tableQuery adds an instant query in the table format and returns its field name.
func (p *panel) tableQuery(name string, e promql.Expr) string {
	p.query(name, true, prometheus.PromQueryFormatTable, e)
	return "Value #" + refID(len(p.Targets)-1)
}

// derived adds a field that Grafana calculates from two others. It avoids queries that would be too
// long to read.
func (p *panel) derived(name, left, operator, right string) *panel {
	p.calc = append(p.calc, object{"mode": "binary", "alias": name, "binary": object{"left": left, "operator": operator, "right": right}})
	return p
}

// countQuery adds a hidden query for a count and returns its field name. Grafana can then calculate
// several sums and ratios from it, and Prometheus reads the count only once.
func (p *panel) countQuery(c collectors.Count) string {
	return p.hiddenQuery(p.board.total(count(c), p.keys...))
}

// reduced adds a field that combines other fields with a Grafana reducer, and returns its name.
func (p *panel) reduced(name, reducer string, fields ...string) string {
	p.calc = append(p.calc, object{"mode": "reduceRow", "alias": name, "reduce": object{"include": fields, "reducer": reducer}})
	return name
}

// summed adds a field with the sum of other fields and returns its name. Missing values are treated
// as 0.
func (p *panel) summed(name string, fields ...string) string {
	return p.reduced(name, "sum", fields...)
}

// ratioColumn adds a column that shows one Grafana field divided by another.
func (p *panel) ratioColumn(title, part, whole string, fields ...field) *panel {
	if fields == nil {
		fields = units[collectors.UnitRatio]
	}
	share := "share " + title
	return p.derived(share, p.summed("number "+title, part), "/", whole).addColumn(share, title, fields)
}

// kpiFields returns the settings for a KPI's unit and threshold colors. It also ties the KPI's
// alerts to the panel, and explains the colors in the panel's description.
func (p *panel) kpiFields(k collectors.KPI) []field {
	fields := slices.Clone(units[k.Unit])
	for _, l := range p.board.limits(k) {
		fields = append(append(fields, l.fields()...), coloredText())
		p.watchedBy(l.alerts...)
		if !strings.Contains(*p.Description, thresholdNote) {
			*p.Description += thresholdNote
		}
	}
	return fields
}

// kpi adds a column for a KPI. If the KPI has a limit, a cell is empty when its sample is smaller
// than the alert requires.
func (p *panel) kpi(title string, k collectors.KPI, fields ...field) *panel {
	if k.Unit != collectors.UnitCount {
		fields = append(p.kpiFields(k), fields...)
	}
	s := p.board.scope
	for _, l := range p.board.limits(k) {
		s.MinCount = l.minCount
	}
	value := p.tableQuery(title, s.KPI(k, promql.Range, "", p.keys...))
	if k.Optional {
		*p.Description += optionalNote
		value = p.reduced("reported "+title, "firstNotNull", value, p.hiddenQuery(s.Unreported(k, p.keys...)))
		fields = append(fields, mapped(notReportedMapping, ifNull("–", neutral)), minWidth(110))
	}
	return p.addColumn(value, title, fields)
}

// quantileColumn adds a column with a quantile of the histogram whose average the given KPI
// reports. If the KPI has a threshold, cells with too few observations are empty.
func (p *panel) quantileColumn(title string, q float64, k collectors.KPI) *panel {
	e := quantile(q, p.board.of(k.Numerator.Series[0].Metric), p.board.quantileWindow, p.keys...)
	for _, l := range p.board.limits(k) {
		e = e.And(p.board.total(count(k.Denominator), p.keys...).Where(">=", l.minCount))
	}
	return p.column(title, e, p.kpiFields(k)...)
}

// mergeRowsBy merges rows that differ only in the label l. A merged row lists all values of the
// label and shows the smallest query result. The label "first" is a copy of l, of which the row keeps
// one value for links. The panel must have a single query.
func (p *panel) mergeRowsBy(l, first metric.Label) *panel {
	p.mergeLabel, p.firstLabel = l.Name, first.Name
	return p
}

// sortBy sorts a table, largest first.
func (p *panel) sortBy(title string) *panel {
	options[table.Options](p).SortBy = []common.TableSortByFieldState{{DisplayName: title, Desc: new(true)}}
	return p
}

// finish completes a panel before it is placed. It joins a table's query results and colors the
// text for missing values. It also makes the axis of a count chart reach at least 20, so that its
// ticks are integers. Grafana 10 would label a tick such as 2.5 with the text for missing values.
func (p *panel) finish() {
	d := &p.FieldConfig.Defaults
	if p.Type == "timeseries" {
		p.noValue(strings.Replace(*d.NoValue, "No recent data on", "Not enough data on", 1))
		if p.emptyReason != "" {
			p.noValue(p.emptyReason)
		}
		if *d.Unit != unitCount || d.Decimals == nil || *d.Decimals > 0 {
			p.set(anyDecimals()) // otherwise an axis could read 0%, 1%, 1%, 2%
		} else {
			p.chart(func(c *timeseries.FieldConfig) {
				if c.AxisSoftMax == nil || *c.AxisSoftMax < 20 {
					c.AxisSoftMax = new(20.0)
				}
			})
		}
	}
	if *d.Unit == unitSeconds && d.Decimals != nil && *d.Decimals == 0 {
		p.set(unit(unitWholeDuration))
	}
	null := ifNull("–", neutral)
	if p.Type == "stat" {
		null = ifNull(*d.NoValue, p.noValueColor)
		if len(p.Targets) > 1 { // always show names, because Grafana hides the name if only one query returns a value
			options[stat.Options](p).TextMode = common.BigValueTextModeValueAndName
		}
	}
	if p.Type == "stat" || p.names != nil {
		p.set(mapped(append(slices.Clone(d.Mappings), null)...))
	}
	if p.names == nil {
		return
	}
	if len(p.Queries()) == 1 {
		p.names[slices.Index(p.names, "Value #A")] = "Value"
	} else {
		p.transform("merge", object{})
	}
	for _, c := range p.calc {
		p.transform("calculateField", c)
	}
	if p.mergeLabel != "" {
		fields := object{"Time": object{"aggregations": []string{}, "operation": "groupby"}}
		for i, name := range p.names {
			reducer := map[string]string{p.mergeLabel: "uniqueValues", p.firstLabel: "first", "Value": "min"}[name]
			if reducer == "" {
				fields[name] = fields["Time"]
				continue
			}
			fields[name] = object{"aggregations": []string{reducer}, "operation": "aggregate"}
			p.names[i] = name + " (" + reducer + ")"
		}
		p.transform("groupBy", object{"fields": fields})
	}
	order, rename := map[string]int{}, map[string]string{}
	for i, name := range p.names {
		order[name], rename[name] = i, p.titles[i]
	}
	p.transform("filterFieldsByName", object{"include": object{"names": append(slices.Sorted(maps.Keys(order)), "Time")}}).
		transform("organize", object{"excludeByName": object{}, "indexByName": order, "renameByName": rename})
	if p.dropEmpty {
		p.dropEmptyFields()
		return
	}
	// Work around Grafana 10 showing "No data" instead of the panel's own text for an empty table.
	// Partitioning by time turns an empty table into no table, for which Grafana shows our text.
	// Other tables stay whole, because all their rows have the same time.
	p.transform("partitionByValues", object{"fields": []string{"Time"}})
}

func sortOptions(name string, desc bool) object {
	return object{"fields": object{}, "sort": []object{{"field": name, "desc": desc}}}
}

// minSampleSize is the fewest events from which a ratio is considered reliable. If a KPI's alert
// requires more events, panels use the alert's minimum instead.
const minSampleSize = collectors.MinSampleSize

// barsFromTable creates a bar gauge that sums the results of a single-query table by one label,
// sorted by that label. It avoids Grafana's bar chart panel, whose text for missing data cannot be
// changed.
func (b *board) barsFromTable(title, description string, all *panel, l metric.Label, styles []labelStyle) *panel {
	p := b.breakdown(title, description).reuseQueriesOf(all).grouped(l).transform("sortBy", sortOptions(l.Name, false)).
		override("byName", l.Name, mapped(nameMapping(styles)))
	o := options[bargauge.Options](p)
	o.ReduceOptions, o.NamePlacement, o.MinVizHeight = perRowOptions(len(l.Values)), common.BarGaugeNamePlacementLeft, 8
	return p
}

// perRowOptions makes a panel show one value per row, up to the given number of rows, instead of
// the last value of each column.
func perRowOptions(lines int) common.ReduceDataOptions {
	return common.ReduceDataOptions{Values: new(true), Limit: new(float64(lines)), Fields: new("/^Value/"), Calcs: []string{"lastNotNull"}}
}

// grouped sums the results of a reused query by the given labels.
func (p *panel) grouped(by ...metric.Label) *panel {
	fields := object{"Value": object{"aggregations": []string{"sum"}, "operation": "aggregate"}}
	for _, l := range by {
		fields[l.Name] = object{"aggregations": []string{}, "operation": "groupby"}
	}
	return p.transform("groupBy", object{"fields": fields})
}

// botChannelTable creates a table with one row per bot and channel. Each row links to the same
// dashboard, filtered to that bot and channel.
func (b *board) botChannelTable(title, description string) *panel {
	links := []v2.DataLink{linkTo("Show only this bot and channel", "/d/${__dashboard.uid}",
		append([]string{"${window:queryparam}", "${compare:queryparam}"}, rowVariables...)...)}
	if url := b.cfg.Rules.ConversationsURL; url != "" {
		link := linkTo("Open conversations", rules.ExpandURL(url, func(name string) string {
			return map[string]string{
				"bot": "${__data.fields.Bot:percentencode}", "channel": "${__data.fields.Channel:percentencode}", "from": "${__from}",
				"to": "${__to}",
			}[name]
		}))
		link.TargetBlank = new(true)
		links = append(links, link)
	}
	return b.table(title, description+"\n\nClick a bot name to show only that bot and channel.").
		key("Bot", metric.Bot, minWidth(90), filterable(), linked(links...)).
		key("Channel", metric.Channel, minWidth(64), filterable())
}
