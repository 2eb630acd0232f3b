package rules

import "github.com/bot-exporter/bot-exporter/collectors/baseline"

// missingEvents describes each baseline of events that can stop arriving. The impact says what users experience.
var missingEvents = map[string]struct{ problem, impact string }{
	"acceptances": {
		"hardly any handovers have been accepted",
		"Users who ask for a human agent are probably waiting in vain.",
	},
	"ratings": {
		"hardly any CSAT ratings have arrived",
		"Users can still chat, but they may not get the survey, or their ratings are lost.",
	},
	"llm_calls": {
		"hardly any LLM calls have been reported",
		"Users may be getting answers without the LLM. If the answers are normal, only its errors and costs go unreported.",
	},
}

// eventsMissing adds the rules for BotEventsMissing, each to the module of its events.
func (sel selection) eventsMissing(Common) {
	for _, m := range catalog() {
		for _, b := range m.Baselines {
			if !b.Presence {
				continue
			}
			missing := missingEvents[b.Name]
			incident := incidentAlert{baseline: b, test: baseline.Collapse, prefix: botChannelPrefix, problem: missing.problem}
			a := incident.rule(sel, Alert{Meaning: "Events that usually follow the bot's chats have stopped."})
			if b.Queue { // only a help desk closes, and the other events follow the number of chats
				a.Expr = incident.unlessDeskIsOnHoliday(sel, a.Expr)
			}
			a.Description = missing.impact
			a.Suffix = m.Name
			a.linkStart = "" // the start is only the time of the last event, so the link shows a day
			a.pending = nil  // the events may be a few minutes late
			sel.addAlert(a)
		}
	}
}
