package explain

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// NewForTable returns an Explainer for the sorted events of a table of messages. Its advice is about columns, because the reader has
// not written any events.
func NewForTable(cfg collectors.Config) *Explainer {
	ex := New(cfg)
	ex.table = true
	return ex
}

// tableChecks replaces checks for a table of messages. It detects columns and roles that were probably misread.
var tableChecks = []func(*channelStats) string{
	func(s *channelStats) string {
		return warnIf(s.userMessages > 0 && s.replies == 0, "found %s but no responses; check the roles and the chat column, and "+
			"correct them with --role=VALUE=bot or --column=chat=NAME", console.Plural(s.userMessages, "user message"))
	},
	func(s *channelStats) string {
		return warnIf(s.botOnly > maxCoincidences && s.chats == 0,
			"none of the %d chats has a user message; name the role of the users with --role=VALUE=user", s.botOnly)
	},
	func(s *channelStats) string {
		return warnIf(s.users == 1 && s.chats > maxCoincidences,
			"all %d chats have the same user; name the column that identifies the person with --column=user=NAME", s.chats)
	},
	func(s *channelStats) string {
		return warnIf(s.topics.looksLikeFreeText(), "the topic column has %d different values, which is too many to group chats by; "+
			"add --column=topic=NAME to choose another column, or --column=topic= to ignore it", len(s.topics.values))
	},
}
