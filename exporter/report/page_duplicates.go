package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// This file decides what the page omits because it shows the same information elsewhere. The other formats keep it.

// isDuplicateKPI reports whether the page omits the KPI of a row.
func (b *pageBuilder) isDuplicateKPI(row *Row) bool {
	switch row.KPI {
	case collectors.FirstTimeUsers.Name: // equals "New users", unless that KPI covers a rolling window
		return !b.showsRollingUsers()
	case "Thumbs up", "Thumbs down": // Feedback has the totals, and a table has the thumbs of each agent.
		return true
	default:
		return false
	}
}

// isDuplicateTable reports whether a table only combines two lists that the page shows.
func isDuplicateTable(t *Table) bool { return t.Title == "Devices and browsers" }

// dropDuplicateCharts removes the charts that the overview already has from the sections.
func (p *pageData) dropDuplicateCharts() {
	drawn := slices.Concat(p.Overview.Charts, p.Overview.WorseCharts)
	for i := range p.Sections {
		s := &p.Sections[i]
		if s.Chart != nil && slices.ContainsFunc(drawn, func(c *chart) bool { return c.Title == s.Chart.Title }) {
			s.Chart = nil
		}
	}
}
