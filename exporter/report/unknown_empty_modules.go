package report

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// emptyModule is a module that the text table and the HTML page mention instead of showing it.
type emptyModule struct {
	*collectors.Module
	missing *collectors.Signal // the signal that a file lacks; nil if there is another reason why nothing was counted
}

// noteEmptyModule records the module in r.emptyModules if it has nothing to show. Its rows must have been added.
func (r *Report) noteEmptyModule(m *collectors.Module) {
	if missing := r.signalLackedBy(m); missing != nil {
		r.emptyModules = append(r.emptyModules, emptyModule{m, missing})
	} else if r.countedNothing(m) {
		r.emptyModules = append(r.emptyModules, emptyModule{m, nil})
	}
}

// signalLackedBy returns the module's most important signal that a file lacks. It returns nil if the file supports any of its KPIs.
func (r *Report) signalLackedBy(m *collectors.Module) *collectors.Signal {
	for i := range m.KPIs {
		if r.missingSignal(&m.KPIs[i], Pair{}) == nil {
			return nil
		}
	}
	i := slices.IndexFunc(m.Signals, func(s collectors.Signal) bool { return r.lacks(&s, Pair{}) })
	if i < 0 {
		return nil
	}
	return &m.Signals[i]
}

// countedNothing reports whether the module's rows show no events in either period. A module without rows counts only if its KPIs
// need a signal, because readers do not miss an optional breakdown such as the segments.
func (r *Report) countedNothing(m *collectors.Module) bool {
	hasRows := false
	for i := range r.Rows {
		row := &r.Rows[i]
		if row.Module != m.Title {
			continue
		}
		hasRows = true
		if r.hasExpired(row) { // The row explains that events have expired.
			return false
		}
		if k := r.kpiOf(row); k == nil || showsEvents(m, k, row) {
			return false
		}
	}
	if hasRows {
		return true
	}
	return len(m.KPIs) > 0 && slices.ContainsFunc(m.Signals, func(s collectors.Signal) bool { return m.KPIs[0].Needs(&s) })
}

// showsEvents reports whether a row of the module's KPI k proves that the module has counted events.
func showsEvents(m *collectors.Module, k *collectors.KPI, row *Row) bool {
	isOwn := func(c collectors.Count) bool { return len(c.Series) > 0 && slices.Contains(m.Defs, c.Series[0].Metric) }
	switch {
	case isOwn(k.Denominator): // Even a rate of 0% is based on events.
		return isKnown(row.Value) || isKnown(row.Previous)
	case !isOwn(k.Numerator): // All chats are "Chats without requests" if the bot reports no handovers.
		return false
	case !k.FreeForm() && row.Item == session.NoFeedback.String(): // Likewise, all chats have no feedback if the bot reports none.
		return false
	default:
		return zeroIfUnknown(row.Value) != 0 || zeroIfUnknown(row.Previous) != 0
	}
}

func (r *Report) isEmptyModule(title string) bool {
	return slices.ContainsFunc(r.emptyModules, func(m emptyModule) bool { return m.Title == title })
}

// hasNoValues reports whether a KPI has rows, but no value in either period.
func hasNoValues(rows []Row) bool {
	hasValue := func(row Row) bool { return isKnown(row.Value) || isKnown(row.Previous) }
	return len(rows) > 0 && !slices.ContainsFunc(rows, hasValue)
}

// omissionNotes returns the sentences that a module's section has in place of the KPIs without values. Each element of kpis
// holds the rows of one KPI.
func omissionNotes(kpis [][]Row) (notes []string) {
	var names []string
	for _, rows := range kpis {
		switch {
		case !hasNoValues(rows):
		case rows[0].unknown():
			notes = append(notes, rows[0].KPI+": "+rows[0].description)
		default:
			names = append(names, rows[0].KPI)
		}
	}
	if names != nil {
		notes = append(notes, "No data in this period: "+strings.Join(names, ", ")+".")
	}
	return notes
}

// omitsMainKPI reports whether the summary leaves out a main KPI, because it has no values or its module is empty. A count such
// as 0 chats stays, unless the input cannot support it.
func (r *Report) omitsMainKPI(k *collectors.KPI) bool {
	for _, m := range r.emptyModules {
		if slices.ContainsFunc(m.KPIs, func(other collectors.KPI) bool { return other.Name == k.Name }) {
			return k.Unit != collectors.UnitCount || m.missing != nil
		}
	}
	return hasNoValues(rowsOfKPI(r.rowsByKPI(), k.Name))
}

// missingData returns the section of the summary page that lists the modules without data.
func (r *Report) missingData() Table {
	var unsupported, unused, sentences []string
	var signals []*collectors.Signal
	for _, m := range r.emptyModules {
		if m.missing == nil {
			unused = append(unused, m.Title)
			continue
		}
		unsupported = append(unsupported, m.Title)
		signals = append(signals, m.missing)
	}
	if unsupported != nil {
		log := r.chatLog()
		sentences = append(sentences, capitalize(log.reason(signals...))+", so the report omits these sections: "+
			strings.Join(unsupported, ", ")+"."+log.advice(signals...))
	}
	if unused != nil {
		sentences = append(sentences, "The report omits the sections for which nothing was counted: "+strings.Join(unused, ", ")+".")
	}
	return Table{Title: "Missing data", Note: strings.Join(sentences, " ")}
}
