package report

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// ChatsCommand returns a shell command that exports the chats with mostly negative feedback, for the given bot, channel and time
// range. It returns "" if there is no such command.
type ChatsCommand func(of Pair, span timetext.TimeRange) string

// FeedbackTypes lists the mixes of ratings by which chats can be exported.
var FeedbackTypes = metric.EnumLabel[session.RatingSummary]("mix").Values

// chatsExport tells readers how to get the chats of a feedback type, because the page must not show chat IDs.
type chatsExport struct {
	Types   string // the values of --feedback
	Command string // may be empty
}

// chatsExport returns nil unless the KPIs belong to the feedback module.
func (b *pageBuilder) chatsExport(kpis [][]Row) *chatsExport {
	if rowsOfKPI(kpis, "Negative feedback") == nil { // spelled out, so that this package compiles without the feedback module
		return nil
	}
	export := &chatsExport{Types: strings.Join(FeedbackTypes, ", ")}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}
