package report

import (
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// ChatsCommand returns a shell command that exports the chats with mostly negative feedback, for the given bot, channel and time
// range. It returns "" if there is no such command.
type ChatsCommand func(of Pair, span timetext.TimeRange) string

// FeedbackTypes lists the mixes of ratings by which chats can be exported.
var FeedbackTypes = metric.EnumLabel[session.RatingSummary]("mix").Values

// chatsExport returns nil unless the KPIs belong to the feedback module.
func (b *pageBuilder) chatsExport(kpis [][]Row) *htmlpage.ChatsExport {
	if rowsOfKPI(kpis, "Negative feedback") == nil { // spelled out, so that this package compiles without the feedback module
		return nil
	}
	export := &htmlpage.ChatsExport{Types: strings.Join(FeedbackTypes, ", ")}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}
