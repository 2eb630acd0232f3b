package report

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// This file decides what the page omits because it shows the same information elsewhere. The other formats keep it,
// except for the page's CSV file.

const devicesAndBrowsers = "Devices and browsers" // the title of a table, with which the names of its columns start

// isDuplicateKPI reports whether the page omits the KPI of a row.
func (r *Report) isDuplicateKPI(row *Row) bool {
	switch row.KPI {
	case collectors.FirstTimeUsers.Name: // equals "New users", unless that KPI covers a rolling window
		return !r.showsRollingUsers()
	case "Thumbs up", "Thumbs down": // Feedback has the totals, and a table has the thumbs of each agent.
		return true
	default:
		return strings.HasPrefix(row.KPI, devicesAndBrowsers)
	}
}

// isDuplicateTable reports whether a table only combines two lists that the page shows, or has the same rows as the next table.
func (b *pageBuilder) isDuplicateTable(i int) bool {
	t := &b.Tables[i]
	if t.Title == collectors.ClickRanking.Title { // It differs only if a title has several destinations.
		return i+1 < len(b.Tables) && t.allRows == b.Tables[i+1].allRows
	}
	return t.Title == devicesAndBrowsers
}
