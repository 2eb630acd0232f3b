package report

import (
	"io"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// HTML writes the report as a self-contained page that can be emailed or printed. The page starts with the main KPIs and the
// significant changes, and then has a section for each module. It loads no other files, and is complete without its script.
func (r *Report) HTML(w io.Writer) error { return r.page(nil).Write(w) }

// Page returns the same page as HTML, with a period picker, filters, downloads and a link to the status page.
func (r *Report) Page(c htmlpage.Controls) (htmlpage.Parts, error) {
	c.Now = c.Now.In(r.Period.From.Location())
	view := newForm(c, r.Period.requested)
	view.Downloads = []htmlpage.Link{{Text: "CSV", URL: c.URL("page.csv")}, {Text: "JSON", URL: c.URL("json")}}
	if r.hasDownloads() {
		view.Downloads = append(view.Downloads, htmlpage.Link{Text: "closed chats for Excel", URL: r.chatsURL(c)})
	}
	parts, err := r.page(view).Render()
	parts.PeriodEnd = r.Period.requested.To
	return parts, err
}

// MessagePage writes a page that has the controls and a message instead of a report.
func MessagePage(w io.Writer, c htmlpage.Controls, title, text string) error {
	var selected timetext.TimeRange
	if p, err := ParsePeriod(c.From, c.To, c.Now, c.Now.Location()); err == nil {
		selected = p.requested
	}
	message := htmlpage.Document{Title: title, Subtitle: text, Controls: newForm(c, selected)}
	return message.Write(w)
}

func (r *Report) page(controls *htmlpage.Form) *htmlpage.Document {
	b := newPageBuilder(r, controls)
	p := &htmlpage.Document{Title: r.title(), Controls: controls, Warnings: r.Warnings, About: r.result.About}
	p.Zone = r.Period.From.Location().String()
	comparison := r.comparisonNote()
	if start := r.lateStartNote(); start != "" && !b.compared { // Otherwise, the start of the data would appear twice.
		comparison = start + " It has no comparison with the previous period."
		p.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), func(text string) bool { return text == start })
	}
	p.Subtitle = strings.Join(nonEmpty([]string{comparison, r.unequalPeriodsNote(), r.partialDownloadsNote()}), " ")
	p.Overview = b.overview()
	p.Sections = b.sections()
	p.Notes = b.notes()
	return p
}
