package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
)

// missedRate returns the missed handover rate as alerts calculate it. It has the KPI's name, by which panels find their threshold.
func missedRate() collectors.KPI {
	k := collectors.OverdueRequests
	k.Name = collectors.UnansweredRequests.Name
	return k
}

// currentWaits returns the waits for a human agent without the long waits that ended after their chat had closed. Those requests have
// alerted as missed, unless the help desk was closed as usual. They can also be counted hours after they were accepted.
func currentWaits() collectors.KPI {
	k := collectors.WaitForOperator
	k.Denominator = k.Denominator.Without(collectors.TimedOutWaits)
	k.Denominator.Series[1].Optional = true
	return k
}

// handoverFell adds the rule for BotHandoverFell, which fires if far fewer users than usual ask for a human agent.
func (sel selection) handoverFell(Common) {
	incident := incidentAlert{
		baseline: collectors.HandoverBaseline, test: baseline.Collapse, prefix: botChannelPrefix,
		problem: "handovers have almost stopped", sample: "chats had a handover",
	}
	a := incident.rule(sel, Alert{Meaning: "Users have almost stopped asking for a human agent. The handover feature may be broken."})
	a.Expr = incident.unlessHoliday(sel, a.Expr)
	sel.addAlert(a)
}
