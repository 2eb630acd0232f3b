package grafanatest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/bargauge"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

// Grid is the table that one Grafana transformation passes to the next.
type Grid struct {
	Columns []string
	Rows    []map[string]any // keyed by column; a cell is a number, a string or nil
}

// table runs a panel's queries, applies its transformations and writes the resulting table.
func (r *Renderer) table(p *dashboards.Panel) {
	r.T.Helper()
	r.writeGrid(p, r.TableOf(p, r.Query))
}

// RenderTable returns a panel's table as text.
func (r *Renderer) RenderTable(p *dashboards.Panel) string {
	r.T.Helper()
	r.out = &strings.Builder{}
	r.table(p)
	return r.out.String()
}

// TableOf returns a panel's table, for which it evaluates the queries with the given function.
func (r *Renderer) TableOf(p *dashboards.Panel, query func(expr string) prom.Vector) Grid {
	r.T.Helper()
	source := p
	if shared, ok := p.Targets[0].(datasource.Dataquery); ok {
		source = &r.Board.Panels[slices.IndexFunc(r.Board.Panels, func(p dashboards.Panel) bool { return *p.Id == shared.PanelId })]
	}
	var results []Grid
	for _, q := range source.Queries() {
		value := "Value #" + *q.RefId
		if len(source.Queries()) == 1 {
			value = "Value"
		}
		var g Grid
		for _, found := range query(q.Expr) {
			line := map[string]any{"Time": "now", value: found.F}
			found.Metric.Range(func(l labels.Label) { line[l.Name] = l.Value })
			if q.Format == nil { // a series becomes a column with the name of its legend
				line = map[string]any{"Time": "now", FillLegend(*q.LegendFormat, found.Metric): found.F}
			}
			g.Rows = append(g.Rows, line)
			g.Columns = append(g.Columns, slices.Sorted(maps.Keys(line))...)
		}
		if len(g.Rows) > 0 { // Grafana drops empty results
			results = append(results, g)
		}
	}
	g := mergeResults(results)
	for _, tr := range p.Transformations {
		var o transformation
		text, err := json.Marshal(tr.Options)
		require.NoError(r.T, err)
		require.NoError(r.T, json.Unmarshal(text, &o), "%s", text)
		g.transform(tr.Id, o)
	}
	if p.Type != "table" { // other panels show only numbers
		g.Columns = slices.DeleteFunc(g.Columns, func(c string) bool { return c == "Time" })
	}
	if o, ok := p.Options.(*table.Options); ok {
		for _, by := range slices.Backward(o.SortBy) {
			g.sort(by.DisplayName, *by.Desc)
		}
	}
	if o, ok := p.Options.(*bargauge.Options); ok { // a bar gauge shows either one bar per table row or only the last row
		if o.ReduceOptions.Values != nil && *o.ReduceOptions.Values {
			g.Rows = g.Rows[:min(len(g.Rows), int(*o.ReduceOptions.Limit))]
		} else {
			g.Rows = g.Rows[max(0, len(g.Rows)-1):]
		}
	}
	return g
}

func (r *Renderer) writeGrid(p *dashboards.Panel, g Grid) {
	if len(g.Rows) == 0 {
		return
	}
	const maxRows = 24
	var links []string
	panelStyle := StyleOf(p, "", "")
	heads := []string{}
	lines := make([][]string, min(len(g.Rows), maxRows))
	for _, c := range g.Columns {
		l := StyleOf(p, "", c)
		head := cmp.Or(l.name, c) + l.limits()
		if l.Hidden {
			head = "hidden: " + head
		} else if l.color != "" {
			head += " " + l.color
		}
		heads = append(heads, head)
		for i := range lines {
			lines[i] = append(lines[i], l.Format(g.Rows[i][c]))
		}
		if slices.Equal(l.Links, panelStyle.Links) {
			continue
		}
		for _, to := range l.Links {
			links = append(links, c+": "+r.ResolveLink(p, to, c, g.Rows[0]))
		}
	}
	for _, line := range append([][]string{heads}, lines...) {
		fmt.Fprintf(r.out, "\t%s\n", strings.Join(line, " | "))
	}
	if len(lines) < len(g.Rows) {
		fmt.Fprintf(r.out, "\t%d rows in total\n", len(g.Rows))
	}
	for _, to := range links {
		fmt.Fprintf(r.out, "\tclick %s\n", to)
	}
}

// mergeResults emulates Grafana's merge transformation. It joins rows that agree in all shared
// columns, so a row without labels joins every other row.
func mergeResults(results []Grid) (g Grid) {
	for _, r := range results {
		for _, c := range r.Columns {
			if !slices.Contains(g.Columns, c) {
				g.Columns = append(g.Columns, c)
			}
		}
		for _, line := range r.Rows {
			found := false
			for _, existing := range g.Rows {
				fits := true
				for c, v := range line {
					fits = fits && (existing[c] == nil || existing[c] == v)
				}
				if fits {
					found = true
					for c, v := range line {
						existing[c] = v
					}
				}
			}
			if !found {
				g.Rows = append(g.Rows, line)
			}
		}
	}
	slices.SortStableFunc(g.Rows, func(a, b map[string]any) int { return cmp.Compare(keyOf(a), keyOf(b)) })
	return g
}

// keyOf returns a sort key made of a row's strings, because Prometheus returns series in no fixed
// order.
func keyOf(line map[string]any) string {
	var texts []string
	for c, v := range line {
		if text, ok := v.(string); ok {
			texts = append(texts, c+" "+text)
		}
	}
	slices.Sort(texts)
	return strings.Join(texts, " ")
}

// transformation holds the options of all transformations that our panels use.
type transformation struct {
	Alias, Mode string
	Reduce      struct{ Include []string }
	Filters     []rowFilter
	Binary      struct{ Left, Operator, Right string }
	Fields      json.RawMessage
	Sort        []struct {
		Field string
		Desc  bool
	}
	Conversions                       []struct{ TargetField, DestinationType string }
	ExcludeByName                     map[string]bool
	IndexByName                       map[string]int
	RenameByName                      map[string]string
	RowField, ColumnField, ValueField string
}

// rowFilter is a condition of the transformation filterByValue.
type rowFilter struct {
	FieldName string
	Config    struct {
		ID      string
		Options struct{ Value float64 }
	}
}

func (f rowFilter) rejects(line map[string]any) bool {
	return f.Config.ID != "greater" || !(numberIn(line, f.FieldName) > f.Config.Options.Value) // also rejects NaN
}

func (g *Grid) transform(id string, o transformation) {
	switch id {
	case "filterByValue":
		g.Rows = slices.DeleteFunc(g.Rows, o.Filters[0].rejects)
	case "calculateField":
		if o.Mode == "reduceRow" {
			g.addSum(o.Alias, o.Reduce.Include)
			return
		}
		for _, line := range g.Rows {
			if v := o.calculated(line); !math.IsNaN(v) {
				line[o.Alias] = v
			}
		}
		if slices.Contains(g.Columns, o.Binary.Left) && slices.Contains(g.Columns, o.Binary.Right) {
			g.Columns = append(g.Columns, o.Alias)
		}
	case "convertFieldType":
		for _, c := range o.Conversions {
			if c.DestinationType == "string" { // a conversion to a number only clears NaN, which calculations here leave out
				g.convertToText(c.TargetField)
			}
		}
	case "sortBy":
		g.sort(o.Sort[0].Field, o.Sort[0].Desc)
	case "groupBy":
		g.group(o)
	case "groupingToMatrix":
		g.matrix(o)
	case "organize":
		g.Columns = slices.DeleteFunc(g.Columns, func(name string) bool { return o.ExcludeByName[name] })
		slices.SortStableFunc(g.Columns, func(a, b string) int { return cmp.Compare(o.IndexByName[a], o.IndexByName[b]) })
		for i, name := range g.Columns {
			g.Columns[i] = cmp.Or(o.RenameByName[name], name)
			for _, line := range g.Rows {
				line[g.Columns[i]] = line[name]
			}
		}
	}
}

// addSum adds a column with the sum of other columns, and ignores missing values.
func (g *Grid) addSum(name string, columns []string) {
	g.Columns = append(g.Columns, name)
	for _, line := range g.Rows {
		sum := 0.0
		for _, c := range columns {
			v, _ := line[c].(float64)
			sum += v
		}
		line[name] = sum
	}
}

func (g *Grid) convertToText(column string) {
	for _, line := range g.Rows {
		if v, ok := line[column].(float64); ok {
			line[column] = strconv.FormatFloat(v, 'f', -1, 64)
		}
	}
}

func numberIn(line map[string]any, name string) float64 {
	if v, ok := line[name].(float64); ok {
		return v
	}
	return math.NaN()
}

func (o *transformation) calculated(line map[string]any) float64 {
	a, b := numberIn(line, o.Binary.Left), numberIn(line, o.Binary.Right)
	if constant, err := strconv.ParseFloat(o.Binary.Right, 64); err == nil {
		b = constant
	}
	return map[string]float64{"+": a + b, "-": a - b, "*": a * b, "/": a / b}[o.Binary.Operator]
}

// sort sorts the rows by a column and puts rows without a value last.
func (g *Grid) sort(name string, desc bool) {
	slices.SortStableFunc(g.Rows, func(a, b map[string]any) int {
		if a[name] == nil || b[name] == nil {
			return cmp.Compare(fmt.Sprint(a[name] == nil), fmt.Sprint(b[name] == nil))
		}
		order := cmp.Or(cmp.Compare(numberIn(a, name), numberIn(b, name)), strings.Compare(fmt.Sprint(a[name]), fmt.Sprint(b[name])))
		if desc {
			return -order
		}
		return order
	})
}

func (g *Grid) group(o transformation) {
	var fields map[string]struct {
		Aggregations []string
		Operation    string
	}
	_ = json.Unmarshal(o.Fields, &fields) // cannot fail, because TableOf has just marshaled this JSON
	groups := map[string]map[string]any{}
	var lines []map[string]any
	g.Columns = nil
	for _, line := range g.Rows {
		key := ""
		for name, f := range fields {
			if f.Operation == "groupby" && line[name] != nil {
				key += fmt.Sprint(name, line[name], ";")
			}
		}
		parts := strings.Split(key, ";")
		slices.Sort(parts)
		key = strings.Join(parts, ";")
		into := groups[key]
		if into == nil {
			into = map[string]any{}
			groups[key] = into
			lines = append(lines, into)
		}
		for name, f := range fields {
			if f.Operation == "groupby" {
				into[name] = line[name]
				continue
			}
			to := name + " (" + f.Aggregations[0] + ")"
			v := line[name]
			if sum, ok := into[to].(float64); ok { // the only aggregation that our panels use
				v = sum + numberIn(line, name)
			}
			into[to] = v
		}
	}
	g.Rows = lines
	for name, f := range fields {
		if f.Operation != "groupby" {
			name += " (" + f.Aggregations[0] + ")"
		}
		g.Columns = append(g.Columns, name)
	}
	slices.Sort(g.Columns)
	slices.Reverse(g.Columns) // put the label columns before Value
	g.Columns = slices.DeleteFunc(g.Columns, func(c string) bool { return c == "Time" })
}

func (g *Grid) matrix(o transformation) {
	first := o.RowField + `\` + o.ColumnField
	byRow := map[any]map[string]any{}
	var lines []map[string]any
	g.Columns = []string{first}
	for _, line := range g.Rows {
		row := line[o.RowField]
		column := fmt.Sprint(line[o.ColumnField])
		if byRow[row] == nil {
			byRow[row] = map[string]any{first: row}
			lines = append(lines, byRow[row])
		}
		if !slices.Contains(g.Columns, column) {
			g.Columns = append(g.Columns, column)
		}
		byRow[row][column] = line[o.ValueField]
	}
	g.Rows = lines
}
