package report

import (
	"net/url"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ChatsCommand returns a shell command that exports the chats with mostly negative feedback, for the given bot, channel and time
// range. It returns "" if there is no such command.
type ChatsCommand func(of Pair, span timetext.TimeRange) string

// The mixes of ratings and the outcomes by which chats can be exported.
var (
	FeedbackTypes = metric.EnumLabel[session.RatingSummary]("mix").Values
	Outcomes      = metric.EnumLabel[session.Outcome]("outcome").Values
)

// ChatFilter selects the chats of a download. An empty field matches all chats.
type ChatFilter struct {
	Feedback, Outcome, Topic, Segment string
	// Active selects the chats that were active in the period, even if they are still open, instead of the chats that closed in it.
	Active bool
}

// Matches reports whether the summary of a chat passes the filter. It does not check the field Active.
func (f ChatFilter) Matches(c *session.Chat) bool {
	fits := func(wanted, value string) bool { return wanted == "" || wanted == value }
	fitsNames := fits(f.Topic, c.Topic) && fits(f.Segment, c.Segment)
	return fitsNames && fits(f.Feedback, c.Mix.String()) && fits(f.Outcome, c.Outcome.String())
}

// FormatChatsExcel is the format of the page's downloads of chats. Unlike plain CSV, it keeps Excel from converting numeric IDs.
const FormatChatsExcel = "chats-excel"

// chatsExport returns the note on how to export the chats of a feedback type, or nil if the section needs none.
func (b *pageBuilder) chatsExport(kpis [][]Row) *htmlpage.ChatsExport {
	if !b.DownloadsSince.IsZero() || rowsOfKPI(kpis, "Negative feedback") == nil {
		return nil
	}
	export := &htmlpage.ChatsExport{Types: strings.Join(FeedbackTypes, ", ")}
	if b.Chats != nil {
		export.Command = b.Chats(b.filter, b.Period.TimeRange)
	}
	return export
}

// downloadsNote says how to download chats, or why that is not possible. It returns "" for a file.
func (b *pageBuilder) downloadsNote() string {
	switch {
	case b.controls == nil:
		return ""
	case b.DownloadsSince.IsZero():
		return "For chat downloads, the exporter needs --web.enable-chat-downloads, an authenticated reader and a reachable stream."
	case !b.hasDownloads():
		return "The chats cannot be downloaded, because the stored events reach back only to " + b.moment(b.DownloadsSince) + "."
	}
	note := "Click an outcome, a topic, a segment or a feedback type in a table to download its closed chats for Excel. " +
		"The downloads of a tool and of a likely cause also have the chats that are still open."
	if b.IsFromPrometheus {
		note += " Totals can differ, because the tables come from Prometheus, and downloads from this exporter's stream or partition."
	}
	return note
}

// partialDownloadsNote returns a warning if the events of the period have partly expired, and "" otherwise.
func (r *Report) partialDownloadsNote() string {
	dataStart := r.Period.From.Add(r.lateStart().Length())
	if !r.hasDownloads() || !r.DownloadsSince.After(dataStart) {
		return ""
	}
	return "The stored events reach back to " + r.moment(r.DownloadsSince) + ", so downloads lack earlier chats."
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

// linkToChats links each row of a table to the download of its chats, if the table leads to chats.
func (b *pageBuilder) linkToChats(view *htmlpage.Table, t *Table) {
	if t.download == "" || b.controls == nil || !b.hasDownloads() {
		return
	}
	for i := range view.Rows {
		name := &view.Rows[i].Cells[0]
		if t.items[i] == metric.Other {
			view.Note = strings.TrimSpace(view.Note + " Chats beyond the limit on names are counted as " + name.Text +
				", but downloads have them under their own names.")
			continue
		}
		name.URL = b.chatsURL(b.controls.Request) + "&" + t.download + url.QueryEscape(t.items[i])
	}
}
