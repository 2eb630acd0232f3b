package report

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"html/template"
	"io"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

var (
	//go:embed page/*.html
	pageTemplates embed.FS
	//go:embed page/style.css
	pageStyle template.CSS
	//go:embed page/script.js
	pageScript template.JS
)

// ContentSecurityPolicy allows only what the page needs: inline styles, its own script, and a form that is sent to the
// same server.
var ContentSecurityPolicy = func() string {
	sum := sha256.Sum256([]byte(pageScript))
	return "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) +
		"'; form-action 'self'; base-uri 'none'"
}()

var document = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"style":  func() template.CSS { return pageStyle },
	"script": func() template.JS { return pageScript },
	"policy": func() string { return ContentSecurityPolicy },
}).ParseFS(pageTemplates, "page/*.html"))

// pageData is the input of the template page/page.html.
type pageData struct {
	Title, Subtitle string
	Zone            string        // the name of the time zone
	Controls        *controlsView // nil in a stand-alone file
	Overview        *overview     // nil if the page shows only a message
	Sections        []section

	Warnings, Notes, About []string
}

// HTML writes the report as a self-contained page that can be emailed or printed. The page starts with the main KPIs and the
// significant changes, and then has a section for each module. It loads no other files, and is complete without its script.
func (r *Report) HTML(w io.Writer) error { return document.Execute(w, r.page(nil)) }

// Page is a rendered page in two parts, so that a server can cache it and still show the current incidents between them.
type Page struct{ Top, Rest template.HTML }

// Page returns the same page as HTML, with a period picker, filters, downloads and a link to the status page.
func (r *Report) Page(c Controls) (Page, error) {
	c.Now = c.Now.In(r.Period.From.Location())
	view := c.view(r.Period.requested)
	view.Downloads = []link{{Text: "CSV", URL: c.url("csv")}, {Text: "JSON", URL: c.url("json")}}
	data := r.page(view)
	var top, rest bytes.Buffer
	err := errors.Join(document.ExecuteTemplate(&top, "top", data), document.ExecuteTemplate(&rest, "rest", data))
	return Page{template.HTML(top.String()), template.HTML(rest.String())}, err //nolint:gosec // The templates have escaped all text.
}

// MessagePage writes a page that has the controls and a message instead of a report.
func MessagePage(w io.Writer, c Controls, title, text string) error {
	var selected timetext.TimeRange
	if p, err := ParsePeriod(c.From, c.To, c.Now, c.Now.Location()); err == nil {
		selected = p.requested
	}
	return document.Execute(w, pageData{Title: title, Subtitle: text, Controls: c.view(selected)})
}

func (r *Report) page(controls *controlsView) pageData {
	b := newPageBuilder(r, controls)
	p := pageData{Title: r.title(), Controls: controls, Warnings: r.Warnings, About: r.result.About}
	p.Zone = r.Period.From.Location().String()
	p.Subtitle = strings.TrimSpace(r.comparisonNote() + " " + r.unequalPeriodsNote())
	p.Overview = b.overview()
	p.Sections = b.sections()
	p.dropDuplicateCharts()
	p.Notes = b.notes()
	return p
}
