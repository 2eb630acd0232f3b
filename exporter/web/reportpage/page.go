package reportpage

import (
	_ "embed"
	"io"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// maxListedBots keeps the open incidents from displacing the report.
const maxListedBots = 5

//go:embed page.html
var pageHTML string

var pageTemplate = incident.MustParsePage(pageHTML, nil)

// writePage writes a page, which may be cached, with the current incidents of the selected bots. The detector notices an incident
// long before it shows in the values of a whole day, so the page gives no all-clear if an incident touches the selection.
func (h reportHandler) writePage(w io.Writer, page htmlpage.Parts, s reportKey) error {
	var open []incident.Incident
	h.engine.Read(func(set *collectors.Set) { open = incident.Open(set, time.Now()) })
	open = slices.DeleteFunc(open, func(i incident.Incident) bool { return s.bot != "" && i.Bot != s.bot })
	touchesSelection := func(i incident.Incident) bool {
		return (s.channel == "" || i.Channel == s.channel) && i.Since.Before(page.PeriodEnd)
	}
	if slices.ContainsFunc(open, touchesSelection) {
		page = page.WithoutAllClear()
	}
	list := incident.NewList(open, incident.ListOptions{
		Cause: h.cfg.Cause, Releases: h.cfg.Releases, Zone: h.cfg.Zone, HasReport: true, MaxBots: maxListedBots,
		HasDownloads: !s.hidesChats,
	})
	return pageTemplate.Execute(w, struct {
		htmlpage.Parts
		Incidents incident.List
	}{page, list})
}
