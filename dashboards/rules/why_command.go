package rules

import "slices"

// explained are the alerts for which bot-exporter why finds what chats that went wrong have in common.
var explained = []string{
	"BotAnswersSlow", "BotCSATDropped", "BotCSATLow", "BotChatsAbandoned", "BotFallbackRateHigh", "BotHandoverFell", "BotHandoverRateHigh",
	"BotHandoverUnanswered", "BotHandoverWaitLong", "BotModelErrorsHigh", "BotNegativeFeedbackHigh", "BotSilent", "BotToolErrorsHigh",
}

// why returns the command to paste, for the time when the alert fires. Names come from events, and so could hold another command:
// those with more than letters, digits, dots, hyphens and underscores are left out.
func (a *Alert) why() string {
	if !slices.Contains(explained, a.Name) {
		return ""
	}
	text := " To see what these chats have in common: bot-exporter why " + a.Name
	for _, l := range perBot[1:] { // jobs are no part of events
		text += "{{ if match \"^[A-Za-z0-9._-]+$\" $labels." + l.Name + " }} --" + l.Name + "={{ $labels." + l.Name + " }}{{ end }}"
	}
	return text + " --to={{ with query \"vector(time())\" }}{{ (. | first | value | toTime).Format \"2006-01-02T15:04:05Z\" }}{{ end }}"
}
