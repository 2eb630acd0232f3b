package report

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// kpiValues holds the values that answer a Query, by the index of the KPI and then by its label values.
type kpiValues map[int]map[string]spanValues

// spanValues holds one value for each of the first spans of a Query. A missing value is NaN.
type spanValues []float64

func (v spanValues) at(span int) float64 {
	if span >= len(v) {
		return math.NaN()
	}
	return v[span]
}

// cell identifies one of the kpiValues.
type cell struct {
	kpi, span int
	group     string // label values, encoded by joinLabels
}

// at returns the value of a cell, or NaN if it has none.
func (v kpiValues) at(c cell) float64 { return v[c.kpi][c.group].at(c.span) }

// groups returns the label values for which a KPI has any value. They are sorted, so that a sum over them has the same
// rounding error in every run.
func (v kpiValues) groups(kpi int) []string { return slices.Sorted(maps.Keys(v[kpi])) }

// put sets the value of a cell, unless the value is NaN.
func (result *Result) put(c cell, v float64) {
	if math.IsNaN(v) {
		return
	}
	if result.Values == nil {
		result.Values = kpiValues{}
	}
	if result.Values[c.kpi] == nil {
		result.Values[c.kpi] = map[string]spanValues{}
	}
	values := result.Values[c.kpi][c.group]
	for len(values) <= c.span {
		values = append(values, math.NaN())
	}
	values[c.span] = v
	result.Values[c.kpi][c.group] = values
}

// joinLabels encodes label values as one map key. NUL is a safe separator because label values
// contain no control characters.
func joinLabels(values []string) string { return strings.Join(values, "\x00") }

func splitLabels(group string, n int) []string {
	if n == 0 {
		return nil
	}
	return strings.Split(group, "\x00")
}

// CopyTableValues answers q.Tables from the values of q, and reports whether q has them all, as a detailed report without
// groups does.
func (result *Result) CopyTableValues(q *Query) bool {
	if len(q.By) > 0 || len(q.tableSpans()) != 2 {
		return false
	}
	values := kpiValues{}
	for column := range q.Tables.KPIs {
		kpi := slices.IndexFunc(q.KPIs, func(k collectors.KPI) bool { return k.Name == q.Tables.KPIs[column].Name })
		if kpi < 0 {
			return false
		}
		values[column] = map[string]spanValues{}
		for group, spans := range result.Values[kpi] {
			values[column][group] = spanValues{spans.at(1), spans.at(0)} // q starts with the previous period
		}
	}
	result.Tables.Values = values
	return true
}

// Put sets the value of a KPI for a span and for the values of the labels that [Query.Labels] returns.
func (result *Result) Put(kpi, span int, labels []string, v float64) {
	result.put(cell{kpi, span, joinLabels(labels)}, v)
}

func isKnown(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

func zeroIfUnknown(v float64) float64 {
	if isKnown(v) {
		return v
	}
	return 0
}
