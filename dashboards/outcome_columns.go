package dashboards

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// outcomeCounts counts closed chats from a metric that has the label "outcome".
type outcomeCounts struct{ all collectors.Count }

// with counts the chats that had one of the outcomes.
func (c outcomeCounts) with(outcomes ...any) collectors.Count {
	return c.all.Is(outcomeLabel.Name, outcomes...)
}

// engaged counts the chats that the rates in alerts refer to.
func (c outcomeCounts) engaged() collectors.Count { return c.all.Not(outcomeLabel.Name, "unengaged") }

// final counts the chats that the rates in tables refer to.
func (c outcomeCounts) final() collectors.Count { return collectors.FinalChats(c.all.Series[0].Metric) }

// lost counts the engaged chats that were not contained.
func (c outcomeCounts) lost() collectors.Count { return c.with("escalated", "abandoned") }

// contained counts the final chats that were not lost.
func (c outcomeCounts) contained() collectors.Count { return c.with("contained", "resolved") }

// finalChatsNote says which chats the rates in a table refer to.
const finalChatsNote = "A closed chat counts as engaged if the user sent a message or the chat was escalated to a human agent. " +
	"The rates leave out chats that were transferred to another bot."

// outcomeRatesNote describes the columns for the rates of outcomes as items of a list.
const outcomeRatesNote = "- **Escalation rate**: percentage of engaged chats that were escalated, including ticket requests.\n" +
	"- **Abandonment rate**: percentage of engaged chats in which the bot did not answer or did not understand the last user " +
	"message, or the user dropped a workflow.\n"

// incomplete is the word that marks the rates of outcomes in a short time range.
const incomplete = "incomplete"

// incompleteOutcomes returns 1 if a metric of closed chats exists and the time range is shorter than a day. It also explains
// that case in the panel's description.
func (p *panel) incompleteOutcomes(closed *metric.Def) promql.Expr {
	*p.Description += "\n\nIn a time range of less than a day, outcomes are marked as incomplete. A chat is counted when it closes, " +
		"and without chat.ended events, escalated chats close hours later than others."
	return p.board.of(closed).Each().Aggregate("group").InRangesUpTo(day - time.Hour) // "Yesterday" is a second short of a day
}

// incompleteColumn adds a column that appears only in a short time range. Call it after the column of
// chats, because Grafana's merge copies its value only to the rows that exist by then.
func (p *panel) incompleteColumn(closed *metric.Def) *panel {
	mark := metric.Label{Name: "outcomes"} // Grafana keeps the value column of an empty result, but not its labels
	p.hiddenQuery(incomplete, p.incompleteOutcomes(closed).WithLabel(mark, incomplete))
	return p.labelColumn("Outcomes", mark, cellWidth(90))
}

// outcomesChart charts the number of chats with each outcome. Unlike rates, the counts show the start
// of a problem even if there are only a few chats a day.
func (b *board) outcomesChart(chats outcomeCounts, subject string) *panel {
	return b.bars("Outcomes over time", "Number of closed chats of the selected "+subject+", by outcome. For the meaning of each outcome, "+
		"see \"Chat outcomes over time\" on the Chats dashboard.").
		partsOver(count(chats.all), outcomeLabel, chatOutcomes...)
}
