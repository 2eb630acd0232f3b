package dashboards

import "github.com/bot-exporter/bot-exporter/collectors"

// outcomeCounts counts closed chats from a metric that has the label "outcome".
type outcomeCounts struct{ all collectors.Count }

// with counts the chats that had one of the outcomes.
func (c outcomeCounts) with(outcomes ...any) collectors.Count {
	return c.all.Is(outcomeLabel.Name, outcomes...)
}

// engaged counts the chats that rates of outcomes refer to.
func (c outcomeCounts) engaged() collectors.Count { return c.all.Not(outcomeLabel.Name, "unengaged") }

// lost counts the engaged chats that were not contained.
func (c outcomeCounts) lost() collectors.Count { return c.with("escalated", "abandoned") }

// contained counts the engaged chats that were not lost.
func (c outcomeCounts) contained() collectors.Count {
	return c.all.Not(outcomeLabel.Name, "unengaged", "escalated", "abandoned")
}

// outcomeRatesNote describes the columns for the rates of outcomes as items of a list.
const outcomeRatesNote = "- **Escalation rate**: percentage of engaged chats that were escalated, including ticket requests.\n" +
	"- **Abandonment rate**: percentage of engaged chats in which the bot did not answer or did not understand the last user " +
	"message.\n"

// outcomesChart charts the number of chats with each outcome. Unlike rates, the counts show the start
// of a problem even if there are only a few chats a day.
func (b *board) outcomesChart(chats outcomeCounts, subject string) *panel {
	return b.bars("Outcomes over time", "Number of closed chats of the selected "+subject+", by outcome. For the meaning of each outcome, "+
		"see \"Chat outcomes over time\" on the Chats dashboard.").
		partsOver(count(chats.all), outcomeLabel, chatOutcomes...)
}
