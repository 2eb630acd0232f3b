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

// outcomeFields holds the names of the table fields that count chats by outcome.
type outcomeFields struct {
	escalated, abandoned, engaged string
	lost                          string // escalated or abandoned
}

// queryOutcomes adds the hidden queries and fields that count the chats of each row by outcome.
func (p *panel) queryOutcomes(chats outcomeCounts) outcomeFields {
	f := outcomeFields{escalated: p.countQuery(chats.with("escalated")), abandoned: p.countQuery(chats.with("abandoned"))}
	f.engaged = p.summed("engaged", f.escalated, f.abandoned, p.countQuery(chats.with("resolved", "contained", "transferred")))
	f.lost = p.summed("lost", f.escalated, f.abandoned)
	return f
}

// outcomeRatesNote describes the columns of outcomeRateColumns as items of a list.
const outcomeRatesNote = "- **Escalation rate**: percentage of engaged chats that were escalated, including ticket requests.\n" +
	"- **Abandonment rate**: percentage of engaged chats in which the bot did not answer or did not understand the last user " +
	"message.\n"

// outcomeRateColumns adds the columns for the escalation rate and the abandonment rate.
func (p *panel) outcomeRateColumns(f outcomeFields) *panel {
	return p.ratioColumn("Escalation rate", f.escalated, f.engaged).ratioColumn("Abandonment rate", f.abandoned, f.engaged)
}
