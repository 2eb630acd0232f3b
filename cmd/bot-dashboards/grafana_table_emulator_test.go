package main

import (
	"cmp"
	"encoding/json"
	"fmt"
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
			g.rows = append(g.rows, line)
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
	Reduce struct {
		Include []string
		Reducer string
	}
	Fields json.RawMessage
	Sort   []struct {
		Field string
		Desc  bool
	}
	Include                           struct{ Names []string }
	Filters                           []struct{ FieldName string }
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
	case "sortBy":
		g.sort(o.Sort[0].Field, o.Sort[0].Desc)
	case "filterByValue":
		g.rows = slices.DeleteFunc(g.rows, func(line map[string]any) bool { return line[o.Filters[0].FieldName] == nil })
	case "reduce":
		g.transpose()
	case "groupBy":
		g.group(o)
	case "groupingToMatrix":
		g.matrix(o)
	case "filterFieldsByName":
		g.columns = slices.DeleteFunc(o.Include.Names, func(name string) bool {
			return name == "Time" || !slices.ContainsFunc(g.rows, func(line map[string]any) bool { return line[name] != nil })
		})
	case "organize":
		slices.SortStableFunc(g.columns, func(a, b string) int { return cmp.Compare(o.IndexByName[a], o.IndexByName[b]) })
		for i, name := range g.columns {
			g.columns[i] = cmp.Or(o.RenameByName[name], name)
			for _, line := range g.rows {
				line[g.columns[i]] = line[name]
			}
		}
	}
}

// transpose emulates the reduce transformation of a tile, which turns each column of the only row into
// a row. It leaves out infinite values, as the tile's next transformation does.
func (g *grid) transpose() {
	var rows []map[string]any
	for _, name := range g.columns {
		if v := numberIn(g.rows[0], name); !math.IsNaN(v) && !math.IsInf(v, 0) {
			rows = append(rows, map[string]any{"Field": name, "Max": v, "Count": 1.0})
		}
	}
	g.columns, g.rows = []string{"Field", "Max", "Count"}, rows
}

func numberIn(line map[string]any, name string) float64 {
	if v, ok := line[name].(float64); ok {
		return v
	}
	v, err := strconv.ParseFloat(name, 64)
	if err != nil {
		return math.NaN()
	}
	return v
}

func (o *transformation) calculated(line map[string]any) float64 {
	a, b := numberIn(line, o.Binary.Left), numberIn(line, o.Binary.Right)
	v := map[string]float64{"+": a + b, "-": a - b, "*": a * b, "/": a / b, "": math.NaN()}[o.Binary.Operator]
	if o.Reduce.Reducer == "sum" {
		v = 0
	}
	for _, name := range o.Reduce.Include {
		switch w := numberIn(line, name); {
		case o.Reduce.Reducer == "sum" && !math.IsNaN(w):
			v += w
		case math.IsNaN(v), o.Reduce.Reducer == "min" && w < v, o.Reduce.Reducer == "max" && w > v:
			v = w
		}
	}
	return v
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
			if into[to] != nil && v != nil {
				v = map[string]func() any{
					"sum":          func() any { return into[to].(float64) + v.(float64) },
					"min":          func() any { return min(into[to].(float64), v.(float64)) },
					"max":          func() any { return max(into[to].(float64), v.(float64)) },
					"first":        func() any { return into[to] },
					"uniqueValues": func() any { return fmt.Sprint(into[to], ", ", v) },
				}[f.Aggregations[0]]()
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
