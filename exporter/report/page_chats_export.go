package report

import (
	"net/url"
	"slices"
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

// The mixes of ratings and the outcomes by which chats can be exported.
var (
	FeedbackTypes = metric.EnumLabel[session.RatingSummary]("mix").Values
	Outcomes      = metric.EnumLabel[session.Outcome]("outcome").Values
)

// ChatFilter selects the closed chats that a row of a table counts. An empty field matches all chats.
type ChatFilter struct{ Feedback, Outcome, Topic, Segment string }

// Matches reports whether a chat passes the filter.
func (f ChatFilter) Matches(c *session.Chat) bool {
	fits := func(wanted, value string) bool { return wanted == "" || wanted == value }
	fitsNames := fits(f.Topic, c.Topic) && fits(f.Segment, c.Segment)
	return fitsNames && fits(f.Feedback, c.Mix.String()) && fits(f.Outcome, c.Outcome.String())
}

// FormatChatsExcel is the format of the page's downloads of chats. Unlike plain CSV, it keeps Excel from converting numeric IDs.
const FormatChatsExcel = "chats-excel"

// chatParameters has the query parameter that selects the chats of a row, for each table that counts closed chats. The titles are
// spelled out, so that this package compiles without their modules.
var chatParameters = map[string]string{
	"Chats by feedback": "feedback", "Chat outcomes": "outcome", "Topic outcomes": "topic", "Segments": "segment",
}

// chatsExport returns the note on how to get the chats of a section, or nil if the section needs none.
func (b *pageBuilder) chatsExport(kpis [][]Row, tables []htmlpage.Table) *htmlpage.ChatsExport {
	if !b.DownloadsSince.IsZero() {
		return b.downloadsNote(tables)
	}
	if rowsOfKPI(kpis, "Negative feedback") == nil {
		return nil
	}
	export := &htmlpage.ChatsExport{Types: strings.Join(FeedbackTypes, ", "), IsServed: b.controls != nil}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}

func (b *pageBuilder) downloadsNote(tables []htmlpage.Table) *htmlpage.ChatsExport {
	i := slices.IndexFunc(tables, func(t htmlpage.Table) bool { return chatParameters[t.Title] != "" })
	if i < 0 {
		return nil
	}
	since := b.DownloadsSince.In(b.Period.From.Location())
	return &htmlpage.ChatsExport{
		Table: tables[i].Title, Since: since.Format(momentLayout), HasLinks: b.hasDownloads(), IsPartial: since.After(b.Period.From),
		HasOtherSource: b.IsFromPrometheus,
	}
}

func (r *Report) hasDownloads() bool {
	return !r.DownloadsSince.IsZero() && r.DownloadsSince.Before(r.Period.To)
}

// chatsURL returns the address of all chats that a served page counts as closed.
func (r *Report) chatsURL(request htmlpage.Controls) string {
	// The period of the request can be relative, or differ from the period that the page shows.
	request.From = r.Period.From.Format(time.RFC3339Nano)
	request.To = r.Period.To.Format(time.RFC3339Nano)
	return request.URL(FormatChatsExcel)
}

// linkToChats links each row of a table to the download of its chats, if the table counts closed chats.
func (b *pageBuilder) linkToChats(view *htmlpage.Table, items []string) {
	parameter := chatParameters[view.Title]
	if parameter == "" || b.controls == nil || !b.hasDownloads() {
		return
	}
	for i := range view.Rows {
		name := &view.Rows[i].Cells[0]
		if items[i] == metric.Other {
			view.Note = strings.TrimSpace(view.Note + " Chats beyond the limit on names are counted as " + name.Text +
				", but downloads have them under their own names.")
			continue
		}
		name.URL = b.chatsURL(b.controls.Request) + "&" + parameter + "=" + url.QueryEscape(items[i])
	}
}
