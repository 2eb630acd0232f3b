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

// writePage writes a page, which may be cached, with the current incidents of a bot, or of all bots if bot is empty.
func (h reportHandler) writePage(w io.Writer, page htmlpage.Parts, bot string) error {
	var open []incident.Incident
	h.engine.Read(func(set *collectors.Set) { open = incident.Open(set, time.Now()) })
	open = slices.DeleteFunc(open, func(i incident.Incident) bool { return bot != "" && i.Bot != bot })
	list := incident.NewList(open, incident.ListOptions{Cause: h.cfg.Cause, Zone: h.cfg.Zone, HasReport: true, MaxBots: maxListedBots})
	return pageTemplate.Execute(w, struct {
		htmlpage.Parts
		Incidents incident.List
	}{page, list})
}
