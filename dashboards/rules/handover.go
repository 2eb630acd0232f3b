package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
)

// handoverFell adds the rule for BotHandoverFell, which fires if far fewer users than usual ask for a human agent.
func (sel selection) handoverFell(Common) {
	incident := incidentAlert{
		baseline: collectors.HandoverBaseline, test: baseline.Collapse, prefix: botChannelPrefix,
		problem: "handovers have almost stopped", sample: "chats had a handover",
	}
	a := incident.rule(sel, Alert{Meaning: "Users have almost stopped asking for a human agent. The handover feature may be broken."})
	a.Expr = incident.unlessHoliday(sel, a.Expr)
	a.comment = "The gauge reaches 1 when the rate is clearly below a tenth of its usual value, and stays there until handovers return."
	sel.addAlert(a)
}
