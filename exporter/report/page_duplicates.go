package report

import (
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
