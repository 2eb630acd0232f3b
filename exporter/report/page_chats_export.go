package report

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// ChatsCommand returns a shell command that exports the chats with mostly negative feedback, for the given bot, channel and time
// range. It returns "" if there is no such command.
type ChatsCommand func(of Pair, span timetext.TimeRange) string

// chatsExport tells readers how to get the chats of a feedback type, because the page must not show chat IDs.
type chatsExport struct {
	Types   string // the values of --feedback
	Command string // may be empty
}

// chatsExport returns nil unless the KPIs are those of the feedback module.
func (b *pageBuilder) chatsExport(kpis [][]Row) *chatsExport {
	if rowsOfKPI(kpis, collectors.NegativeFeedback.Name) == nil {
		return nil
	}
	export := &chatsExport{Types: strings.Join(collectors.ChatsFeedback.Label("mix").Values, ", ")}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}
