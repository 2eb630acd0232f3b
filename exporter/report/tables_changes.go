package report

import (
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// columnChange holds the change of one column of a Table.
type columnChange struct {
	column string // the name of the column
	rows   []Row  // the value and the previous value, for each row of the table
	worse  []int  // the indexes of the rows that got significantly worse
	usual  []int  // the indexes of the rows whose previous value is the usual value
}

// previousTableSpan is the index of the previous period in the spans of Query.Tables.
const previousTableSpan = 1

// columnChanges returns the changes of a table's main column and of its first rate. The argument firstKPI is the index of the
// breakdown's first column in b.query.KPIs.
func (b *builder) columnChanges(g *grid, firstKPI int) (list []columnChange) {
	if len(b.query.Spans) <= previousTableSpan || b.startsWithFile() || !b.comparable(b.query.Spans...) {
		return nil
	}
	firstRate := slices.IndexFunc(g.Columns, func(c collectors.Column) bool { return c.KPI.Unit == collectors.UnitRatio })
	for _, i := range slices.Compact([]int{0, max(0, firstRate)}) {
		k := &g.Columns[i].KPI
		if b.result.expired.isPartial(k, b.query.Previous, b.window) {
			continue
		}
		absent := math.NaN()
		if k.Unit == collectors.UnitCount {
			absent = 0
		}
		c := columnChange{column: g.Columns[i].Heading + b.query.windowSuffix(k)}
		for _, row := range g.rows {
			missing := b.missingForItem(k, row.item, Pair{})
			value := b.number(cell{firstKPI + i, 0, row.item}, absent, missing)
			previous := b.number(cell{firstKPI + i, previousTableSpan, row.item}, absent, missing)
			c.rows = append(c.rows, Row{Unit: k.Unit, Value: value, Previous: previous})
		}
		list = append(list, c)
	}
	return list
}

// botChanges returns the changes of the chats, the containment rate and the costs in a table of bots.
func (r *Report) botChanges(t *Table) (list []columnChange) {
	for i := range r.perBot {
		k := &r.perBot[i]
		if k.Name != collectors.Chats.Name && k.Name != collectors.Containment.Name && k.Unit != collectors.UnitMoney {
			continue
		}
		c := columnChange{column: botColumnName(k.Name)}
		for _, cells := range t.Rows {
			// Currencies cannot be added up, so a bot with several currencies has the change of its largest amount.
			largest := Row{Value: math.NaN(), Previous: math.NaN()}
			for n := range k.rows {
				if row := &k.rows[n]; row.Group[0] == cells[0].Text && row.Value >= zeroIfUnknown(largest.Value) {
					largest = *row
				}
			}
			id := verdictID{k.Name, cells[0].Text}
			isWorse := r.findings.marks[id] == mark{verdict: "worse"}
			fair, isUsual := r.withFairPrevious(largest, id.bot)
			if isUsual {
				c.usual = append(c.usual, len(c.rows))
				isWorse = r.findings.bases[id].verdict == "worse"
			}
			if isWorse {
				c.worse = append(c.worse, len(c.rows))
			}
			c.rows = append(c.rows, fair)
		}
		list = append(list, c)
	}
	return list
}

// rowAnchor returns the element ID of a table's row, which is the same on the page of each bot. It is a hash, because different
// names can have the same anchor.
func rowAnchor(table, labels string) string {
	hash := fnv.New64a()
	fmt.Fprint(hash, joinLabels([]string{table, labels}))
	return fmt.Sprintf("row-%x", hash.Sum64())
}

// isLocation reports whether "What got worse" names a row of a table, or a group of rows that includes it, such as a provider.
func (r *Report) isLocation(t *Table, item string) bool {
	return slices.ContainsFunc(r.findings.worse.changes, func(c change) bool {
		return c.location.isIn(t) && strings.HasPrefix(joinLabels([]string{item, ""}), joinLabels([]string{c.location.labels, ""}))
	})
}

// isIn reports whether a location, which may be nil, is a part of a table.
func (l *location) isIn(t *Table) bool { return l != nil && l.split.table == t.Title }
