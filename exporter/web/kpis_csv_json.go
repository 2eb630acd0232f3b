package web

import (
	"io"
	"net/http"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// newKPIHandler returns a handler that serves the current KPIs of each bot and channel, for use in
// spreadsheets and external status pages.
func newKPIHandler(g *gatherer, windows []time.Duration, contentType string, write func(*report.Sheet, io.Writer) error) http.Handler {
	return cachedPage(g.log, contentType, func(w io.Writer) error {
		kpis := g.acquire(time.Now(), time.Hour) // if all snapshots are in use, share an old one rather than abort a slow scrape
		defer kpis.release()
		if !kpis.status.ServesKPIs() {
			_, why := kpis.status.Ready()
			return notReadyError(why)
		}
		sheet, err := report.Current(kpis.Families(), time.Now(), windows)
		if err != nil {
			return err
		}
		return write(sheet, w)
	})
}
