// Package htmlpage draws the report as an HTML page. It has the templates, their input, the geometry of the charts and the page's
// addresses. It knows nothing about KPIs; package report decides what the page shows.
package htmlpage

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"html/template"
	"io"
	"strings"
	"time"
)

var (
	//go:embed *.html
	pageTemplates embed.FS
	//go:embed style.css
	pageStyle template.CSS
	//go:embed script.js
	pageScript template.JS
)

// ContentSecurityPolicy allows only what the page needs: inline styles, its own script, and a form that is sent to the
// same server.
var ContentSecurityPolicy = func() string {
	sum := sha256.Sum256([]byte(pageScript))
	return "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) +
		"'; form-action 'self'; base-uri 'none'"
}()

var templates = template.Must(template.New("page.html").Funcs(template.FuncMap{
	"style":  func() template.CSS { return pageStyle },
	"script": func() template.JS { return pageScript },
	"policy": func() string { return ContentSecurityPolicy },
	// A change has one sign: either + or -, or the word "better" or "worse".
	"unsigned": func(change string) string { return strings.TrimLeft(change, "+-±") },
}).ParseFS(pageTemplates, "*.html"))

// Document is the input of the template page.html.
type Document struct {
	Title, Subtitle string
	Zone            string    // the name of the time zone
	Controls        *Form     // nil in a stand-alone file
	Overview        *Overview // nil if the page shows only a message
	Sections        []Section

	Warnings, Notes, About []string
}

// Parts is a rendered page in two parts, so that a server can cache it and still show the current incidents between them.
type Parts struct {
	Top, Rest template.HTML
	PeriodEnd time.Time // the end of the selected period, which can be in the future
	allClear  string    // the panel in Rest that says that nothing got worse; empty if there is none
}

// WithoutAllClear returns the page without the panel that says that nothing got worse.
func (p Parts) WithoutAllClear() Parts {
	p.Rest = template.HTML(strings.Replace(string(p.Rest), p.allClear, "", 1)) //nolint:gosec // Only a whole element is removed.
	return p
}

// Write writes the whole page.
func (d *Document) Write(w io.Writer) error { return templates.Execute(w, d) }

// Render returns the page of a report in two parts.
func (d *Document) Render() (Parts, error) {
	var top, rest, allClear bytes.Buffer
	err := errors.Join(templates.ExecuteTemplate(&top, "top", d), templates.ExecuteTemplate(&rest, "rest", d))
	for _, list := range d.Overview.Changes {
		if list.IsAllClear {
			err = errors.Join(err, templates.ExecuteTemplate(&allClear, "changes", list))
		}
	}
	//nolint:gosec // The templates have escaped all text.
	return Parts{Top: template.HTML(top.String()), Rest: template.HTML(rest.String()), allClear: allClear.String()}, err
}
