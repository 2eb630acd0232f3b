package rules

import "github.com/bot-exporter/bot-exporter/collectors/baseline"

// missingEvents describes the problem for each baseline of events that can stop arriving.
var missingEvents = map[string]string{
	"acceptances": "hardly any handovers have been accepted",
	"ratings":     "hardly any CSAT ratings have arrived",
	"llm_calls":   "hardly any LLM calls have been reported",
}

// eventsMissing adds the rules for BotEventsMissing, each to the module of its events.
func (sel selection) eventsMissing(Common) {
	for _, m := range catalog() {
		for _, b := range m.Baselines {
			if !b.Presence {
				continue
			}
			incident := incidentAlert{baseline: b, test: baseline.Collapse, prefix: botChannelPrefix, problem: missingEvents[b.Name]}
			a := incident.rule(sel, Alert{Meaning: "Events that usually follow the bot's chats have stopped."})
			a.Suffix = m.Name
			a.linkStart = "" // the start is only the time of the last event, so the link shows a day
			a.pending = nil  // the events may be a few minutes late
			sel.addAlert(a)
		}
	}
}
