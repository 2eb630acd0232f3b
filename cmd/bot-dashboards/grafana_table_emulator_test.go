package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/bargauge"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/prometheus/prometheus/model/labels"
	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

// grid is the table that one Grafana transformation passes to the next.
type grid struct {
	columns []string
	rows    []map[string]any // keyed by column; a cell is a number, a string or nil
}

// table runs a panel's queries, applies its transformations and writes the resulting table.
func (s *renderer) table(p *dashboards.Panel) {
	s.t.Helper()
	s.writeGrid(p, s.tableOf(p, s.query))
}

// tableOf returns a panel's table, for which it evaluates the queries with the given function.
func (s *renderer) tableOf(p *dashboards.Panel, query func(expr string) prom.Vector) grid {
	s.t.Helper()
	source := p
	if shared, ok := p.Targets[0].(datasource.Dataquery); ok {
		source = &s.board.Panels[slices.IndexFunc(s.board.Panels, func(p dashboards.Panel) bool { return *p.Id == shared.PanelId })]
	}
	var results []grid
	for _, q := range source.Queries() {
		value := "Value #" + *q.RefId
		if len(source.Queries()) == 1 {
			value = "Value"
		}
		var g grid
		for _, found := range query(q.Expr) {
			line := map[string]any{"Time": "now", value: found.F}
			found.Metric.Range(func(l labels.Label) { line[l.Name] = l.Value })
			if q.Format == nil { // a series becomes a column with the name of its legend
				line = map[string]any{"Time": "now", fillLegend(*q.LegendFormat, found.Metric): found.F}
			}
			g.rows = append(g.rows, line)
			g.columns = append(g.columns, slices.Sorted(maps.Keys(line))...)
		}
		if len(g.rows) > 0 { // Grafana drops empty results
			results = append(results, g)
		}
	}
	g := mergeResults(results)
	for _, tr := range p.Transformations {
		var o transformation
		text, err := json.Marshal(tr.Options)
		require.NoError(s.t, err)
		require.NoError(s.t, json.Unmarshal(text, &o), "%s", text)
		g.transform(tr.Id, o)
	}
	if p.Type != "table" { // other panels show only numbers
		g.columns = slices.DeleteFunc(g.columns, func(c string) bool { return c == "Time" })
	}
	if o, ok := p.Options.(*table.Options); ok {
		for _, by := range slices.Backward(o.SortBy) {
			g.sort(by.DisplayName, *by.Desc)
		}
	}
	if o, ok := p.Options.(*bargauge.Options); ok { // a bar gauge shows either one bar per table row or only the last row
		if o.ReduceOptions.Values != nil && *o.ReduceOptions.Values {
			g.rows = g.rows[:min(len(g.rows), int(*o.ReduceOptions.Limit))]
		} else {
			g.rows = g.rows[max(0, len(g.rows)-1):]
		}
	}
	return g
}

func (s *renderer) writeGrid(p *dashboards.Panel, g grid) {
	if len(g.rows) == 0 {
		return
	}
	var links []string
	panelStyle := styleOf(p, "", "")
	heads, lines := []string{}, make([][]string, min(len(g.rows), 24))
	for _, c := range g.columns {
		l := styleOf(p, "", c)
		head := cmp.Or(l.name, c) + l.limits()
		if l.hidden {
			head = "hidden: " + head
		} else if l.color != "" {
			head += " " + l.color
		}
		heads = append(heads, head)
		for i := range lines {
			lines[i] = append(lines[i], l.format(g.rows[i][c]))
		}
		if slices.Equal(l.links, panelStyle.links) {
			continue
		}
		for _, to := range l.links {
			links = append(links, c+": "+s.resolveLink(p, to, c, g.rows[0]))
		}
	}
	for _, line := range append([][]string{heads}, lines...) {
		fmt.Fprintf(s.out, "\t%s\n", strings.Join(line, " | "))
	}
	if len(lines) < len(g.rows) {
		fmt.Fprintf(s.out, "\t%d rows in total\n", len(g.rows))
	}
	for _, to := range links {
		fmt.Fprintf(s.out, "\tclick %s\n", to)
	}
}

// mergeResults emulates Grafana's merge transformation. It joins rows that agree in all shared
// columns, so a row without labels joins every other row.
func mergeResults(results []grid) (g grid) {
	for _, r := range results {
		for _, c := range r.columns {
			if !slices.Contains(g.columns, c) {
				g.columns = append(g.columns, c)
			}
		}
		for _, line := range r.rows {
			found := false
			for _, existing := range g.rows {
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
				g.rows = append(g.rows, line)
			}
		}
	}
	slices.SortStableFunc(g.rows, func(a, b map[string]any) int { return cmp.Compare(keyOf(a), keyOf(b)) })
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
	Alias  string
	Binary struct{ Left, Operator, Right string }
	Fields json.RawMessage
	Sort   []struct {
		Field string
		Desc  bool
	}
	ExcludeByName                     map[string]bool
	IndexByName                       map[string]int
	RenameByName                      map[string]string
	RowField, ColumnField, ValueField string
}

func (g *grid) transform(id string, o transformation) {
	switch id {
	case "calculateField":
		for _, line := range g.rows {
			if v := o.calculated(line); !math.IsNaN(v) {
				line[o.Alias] = v
			}
		}
		if slices.Contains(g.columns, o.Binary.Left) && slices.Contains(g.columns, o.Binary.Right) {
			g.columns = append(g.columns, o.Alias)
		}
	case "sortBy":
		g.sort(o.Sort[0].Field, o.Sort[0].Desc)
	case "groupBy":
		g.group(o)
	case "groupingToMatrix":
		g.matrix(o)
	case "organize":
		g.columns = slices.DeleteFunc(g.columns, func(name string) bool { return o.ExcludeByName[name] })
		slices.SortStableFunc(g.columns, func(a, b string) int { return cmp.Compare(o.IndexByName[a], o.IndexByName[b]) })
		for i, name := range g.columns {
			g.columns[i] = cmp.Or(o.RenameByName[name], name)
			for _, line := range g.rows {
				line[g.columns[i]] = line[name]
			}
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
	return map[string]float64{"+": a + b, "-": a - b, "*": a * b, "/": a / b}[o.Binary.Operator]
}

// sort sorts the rows by a column and puts rows without a value last.
func (g *grid) sort(name string, desc bool) {
	slices.SortStableFunc(g.rows, func(a, b map[string]any) int {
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

func (g *grid) group(o transformation) {
	var fields map[string]struct {
		Aggregations []string
		Operation    string
	}
	_ = json.Unmarshal(o.Fields, &fields) // cannot fail, because renderer.table has just marshaled this JSON
	groups := map[string]map[string]any{}
	var lines []map[string]any
	g.columns = nil
	for _, line := range g.rows {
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
			groups[key], lines = into, append(lines, into)
		}
		for name, f := range fields {
			if f.Operation == "groupby" {
				into[name] = line[name]
				continue
			}
			to, v := name+" ("+f.Aggregations[0]+")", line[name]
			if sum, ok := into[to].(float64); ok { // the only aggregation that our panels use
				v = sum + v.(float64)
			}
			into[to] = v
		}
	}
	g.rows = lines
	for name, f := range fields {
		if f.Operation != "groupby" {
			name += " (" + f.Aggregations[0] + ")"
		}
		g.columns = append(g.columns, name)
	}
	slices.Sort(g.columns)
	slices.Reverse(g.columns) // put the label columns before Value
	g.columns = slices.DeleteFunc(g.columns, func(c string) bool { return c == "Time" })
}

func (g *grid) matrix(o transformation) {
	first := o.RowField + `\` + o.ColumnField
	byRow := map[any]map[string]any{}
	var lines []map[string]any
	g.columns = []string{first}
	for _, line := range g.rows {
		row, column := line[o.RowField], fmt.Sprint(line[o.ColumnField])
		if byRow[row] == nil {
			byRow[row] = map[string]any{first: row}
			lines = append(lines, byRow[row])
		}
		if !slices.Contains(g.columns, column) {
			g.columns = append(g.columns, column)
		}
		byRow[row][column] = line[o.ValueField]
	}
	g.rows = lines
}
