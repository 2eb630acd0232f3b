package dashboards

import "github.com/bot-exporter/bot-exporter/dashboards/promql"

// Prometheus reads the whole time range again for each operand of a query. A table of a metric with many
// series therefore queries each count once, and lets Grafana do the arithmetic.

// hiddenQuery adds a query that is only an input of a calculation, and returns its field name.
func (p *panel) hiddenQuery(name string, e promql.Expr) string {
	field := p.tableQuery(name, e)
	p.hidden = append(p.hidden, field)
	return field
}

// calculate adds a field that Grafana calculates from two others, and returns its name. Both operands must have a
// value in every row, because the result is otherwise NaN, with which Grafana 12.2 and later cannot sort the table.
func (p *panel) calculate(name, left, operator, right string) string {
	p.transform("calculateField", object{
		"mode": "binary", "alias": name, "binary": object{"left": left, "operator": operator, "right": right},
	})
	p.hidden = append(p.hidden, name)
	return name
}

// sumOrZero adds a field with the sum of other fields, and returns its name. A missing value counts as 0.
func (p *panel) sumOrZero(name string, fields ...string) string {
	p.transform("calculateField", object{"mode": "reduceRow", "alias": name, "reduce": object{"reducer": "sum", "include": fields}})
	p.hidden = append(p.hidden, name)
	return name
}

// clearNaN empties the cells in which the fields are NaN, as Grafana's conversion to a number does.
func (p *panel) clearNaN(fields ...string) { p.convert("number", fields...) }

// convert changes the type of fields to one of Grafana's types, such as "string".
func (p *panel) convert(to string, fields ...string) *panel {
	var conversions []object
	for _, name := range fields {
		conversions = append(conversions, object{"targetField": name, "destinationType": to})
	}
	return p.transform("convertFieldType", object{"conversions": conversions})
}

// keepPositiveRows keeps the rows in which a field is above 0.
func (p *panel) keepPositiveRows(field string) {
	filter := object{"fieldName": field, "config": object{"id": "greater", "options": object{"value": 0.0}}}
	p.transform("filterByValue", object{"type": "include", "match": "all", "filters": []object{filter}})
}
