package report

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// A partReader returns one bot's observations for the KPI with the given index in Query.Parts, by the values of the KPI's labels.
// It may return nothing unless the span starts and ends where spans of that query do.
type partReader func(kpi int, bot string, span timetext.TimeRange) (map[string]observation, error)

// sum adds up the observations of several spans.
func (read partReader) sum(kpi int, bot string, spans []timetext.TimeRange) (map[string]observation, error) {
	total := map[string]observation{}
	for _, span := range spans {
		parts, err := read(kpi, bot, span)
		if err != nil {
			return nil, err
		}
		for labels, o := range parts {
			total[labels] = total[labels].plus(o)
		}
	}
	return total, nil
}

// readParts is a partReader.
func (l *ledger) readParts(kpi int, bot string, span timetext.TimeRange) (map[string]observation, error) {
	parts := map[string]observation{}
	if !slices.Contains(l.boundaries, boundaryAt(span.From)) || !slices.Contains(l.boundaries, boundaryAt(span.To)) {
		return parts, nil
	}
	from := l.at(span.From)
	to := l.at(span.To)
	prefix := joinLabels([]string{bot, ""})
	for _, group := range l.terms[l.leadingTerm(kpi)].groups {
		if labels, ok := strings.CutPrefix(group, prefix); ok {
			sum, _ := l.sum(l.parts[kpi][0], group, from, to)
			cases, _ := l.sum(l.parts[kpi][1], group, from, to)
			parts[labels] = observation{sum: sum, cases: cases}
		}
	}
	return parts, nil
}

// ReadPartsOnDemand answers Query.Parts by calling read for each finding, so that a report without findings needs no further queries.
func (result *Result) ReadPartsOnDemand(kpis []collectors.KPI, read func(*Query, *Result) error) {
	result.parts = func(kpi int, bot string, span timetext.TimeRange) (map[string]observation, error) {
		k := Pair{Bot: bot}.restrict(kpis[kpi])
		q := &Query{KPIs: []collectors.KPI{k}, Spans: []timetext.TimeRange{span}}
		if hasSampleSize(&k) {
			q.KPIs = append(q.KPIs, sampleSizeOf(&k))
		}
		answer := result.OfSameInput()
		if err := read(q, answer); err != nil {
			return nil, err
		}
		parts := map[string]observation{}
		for labels, values := range answer.Values[0] {
			o := observation{sum: values[0]}
			if hasSampleSize(&k) {
				o.cases = zeroIfUnknown(answer.Values.at(cell{kpi: 1, group: labels}))
				o.sum = zeroIfUnknown(o.sum * o.cases)
			}
			parts[labels] = o
		}
		return parts, nil
	}
}
