package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/explain"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// checkTable prints how a table of messages was read, and checks its events in time order.
func (c *checker) checkTable(log *chatlog.Log) error {
	c.table = &log.Summary
	c.seen = nil  // The list of empty panels names event fields, which a table does not have.
	c.plain = nil // The advice is about events.
	for _, line := range log.Summary.Lines() {
		c.printLine("%s", line)
	}
	for _, text := range log.Summary.Warnings {
		hint := lint.Finding{Text: text}
		c.countHint(position{}, hint)
		c.printFinding(position{}, hint)
	}
	if c.explainer != nil {
		c.explainer = explain.NewForTable(c.kpis)
	}
	reported := map[lint.Finding]bool{}
	return log.Each(func(line int, e *event.Event) error {
		if !c.filter.matches(e, e.Time) {
			return nil
		}
		c.events++
		where := position{Line: line}
		var hints []lint.Finding
		for _, hint := range c.tableHints(e) {
			if !reported[hint] {
				reported[hint] = true
				c.countHint(where, hint)
				hints = append(hints, hint)
			}
		}
		c.report(where, e.Time, e, nil, hints)
		return nil
	})
}

// tableHints describes the IDs of an event that probably do not identify a chat or a user. The texts never quote a cell, because
// a wrongly chosen column can hold message text.
func (c *checker) tableHints(e *event.Event) (hints []lint.Finding) {
	reword := func(hint lint.Finding, problem string) {
		meaning := strings.TrimPrefix(hint.Field, "data.")
		if meaning != "chat" && meaning != "user" {
			return
		}
		text := fmt.Sprintf("the %[1]s column %[2]s, so it does not identify the %[1]s; if another column "+
			"does, add --column=%[1]s=NAME", meaning, problem)
		hints = append(hints, lint.Finding{Text: text, Strict: hint.Strict})
	}
	for _, bad := range lint.AppendBadIDs(nil, e) {
		reword(bad.Finding(), "contains a placeholder instead of an ID")
	}
	for _, shared := range c.sharedIDs.check(e, e.Time) {
		reword(shared, "has a value that many people appear to share")
	}
	return hints
}

// printMissingColumns names the optional columns that were not recognized, and the results that depend on them.
func (c *checker) printMissingColumns() {
	if !c.table.HasUsers {
		c.printLine("No column was recognized for user IDs, so unique and returning users are unknown. " +
			"Add --column=user=NAME if a column has them.")
	}
	if !c.table.HasResponseTimes {
		c.printLine("No response time was recognized for most answers, so response times are unknown. " +
			"Add --column=answer_time=NAME or --column=response_time=NAME if a column has them.")
	}
	switch {
	case c.table.HasFallbacks:
	case c.hasColumn("fallback") || c.hasColumn("intent"):
		c.printLine("No fallbacks were recognized in their column, so the fallback rate is unknown.")
	default:
		c.printLine("No column was recognized for fallbacks, so the fallback rate is unknown. Add --column=fallback=NAME if a column has them.")
	}
	operatorMarksHandovers := c.table.Roles == nil && c.hasColumn("operator")
	if !c.hasColumn("handover") && !operatorMarksHandovers {
		c.printLine("No column was recognized for handovers, so the handover rate is unknown. Add --column=handover=NAME if a column has them.")
	}
}

func (c *checker) hasColumn(meaning string) bool {
	return slices.ContainsFunc(c.table.Columns, func(column chatlog.Column) bool { return column.Meaning == meaning })
}

// tableTotals returns the last line of the output for a table.
func (c *checker) tableTotals() string {
	skipped := 0
	for _, n := range c.table.Skipped {
		skipped += n
	}
	return console.Plural(c.table.Rows, "row") + ", " + strconv.Itoa(skipped) + " skipped, " + console.Plural(c.events, "event") + ", " +
		console.Plural(c.hints, "hint")
}
