package report

import (
	"strings"
	"time"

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
	if !b.DownloadsSince.IsZero() {
		since := b.DownloadsSince.In(b.Period.From.Location())
		return &htmlpage.ChatsExport{Since: since.Format(momentLayout), HasLinks: b.hasDownloads(), IsPartial: since.After(b.Period.From)}
	}
	export := &htmlpage.ChatsExport{Types: strings.Join(FeedbackTypes, ", "), IsServed: b.controls != nil}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}

func (b *pageBuilder) hasDownloads() bool {
	return b.controls != nil && !b.DownloadsSince.IsZero() && b.DownloadsSince.Before(b.Period.To)
}

// linkToChats links each feedback type to the download of its chats, if the table lists these types.
func (b *pageBuilder) linkToChats(t *htmlpage.Table) {
	if t.Title != "Chats by feedback" || !b.hasDownloads() {
		return
	}
	// The period of the request can be relative, or differ from the period that the page shows.
	request := b.controls.Request
	request.From = b.Period.From.Format(time.RFC3339Nano)
	request.To = b.Period.To.Format(time.RFC3339Nano)
	for i := range t.Rows {
		name := &t.Rows[i].Cells[0]
		name.URL = request.URL("chats") + "&feedback=" + strings.ReplaceAll(name.Text, " ", "_")
	}
}
