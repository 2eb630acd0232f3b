package rules

import (
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// missingEvent describes a baseline of events that can stop arriving.
type missingEvent struct {
	problem string
	impact  string // what users experience
	// mute removes the times at which the events are not due. It is nil for events that follow the number of chats.
	mute func(incidentAlert, selection, promql.Expr) promql.Expr
}

// missingEvents returns the descriptions by the name of their baseline.
func missingEvents() map[string]missingEvent {
	return map[string]missingEvent{
		// Handover
		"acceptances": {
			problem: "hardly any handovers have been accepted",
			impact:  "Users who ask for a human agent are probably waiting in vain.",
			mute:    incidentAlert.unlessDeskIsOnHoliday,
		},

		"ratings": {
			problem: "hardly any CSAT ratings have arrived",
			impact:  "Users can still chat, but they may not get the survey, or their ratings are lost.",
		},
		"llm_calls": {
			problem: "hardly any LLM calls have been reported",
			impact:  "Users may be getting answers without the LLM. If the answers are normal, only its errors and costs go unreported.",
		},
	}
}

// eventsMissing adds the rules for BotEventsMissing, each to the module of its events.
func (sel selection) eventsMissing(Common) {
	for _, m := range catalog() {
		for _, b := range m.Baselines {
			if !b.Presence {
				continue
			}
			missing := missingEvents()[b.Name]
			incident := incidentAlert{baseline: b, test: baseline.Collapse, prefix: botChannelPrefix, problem: missing.problem}
			a := incident.rule(sel, Alert{Meaning: "Events that usually follow the bot's chats have stopped."})
			if missing.mute != nil {
				a.Expr = missing.mute(incident, sel, a.Expr)
			}
			a.Description = missing.impact
			a.Suffix = m.Name
			a.linkStart = "" // the start is only the time of the last event, so the link shows a day
			a.pending = nil  // the events may be a few minutes late
			sel.addAlert(a)
		}
	}
}
