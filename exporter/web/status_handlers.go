package web

import (
	"io"
	"net/http"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// maxPageSnapshotAge lets a page share an old snapshot if all are in use, rather than abort a slow scrape.
const maxPageSnapshotAge = time.Hour

// statusPageByAccess serves the status page that suits the client's access to chats. Each page has its own cache.
func statusPageByAccess(g *gatherer, o Options) http.HandlerFunc {
	withoutChats := newStatusHandler(g, o.StatusPage)
	withChats := newStatusHandler(g, o.StatusPageWithChats)
	return func(w http.ResponseWriter, r *http.Request) {
		if o.AllowsChats != nil && o.AllowsChats(r) {
			withChats.ServeHTTP(w, r)
			return
		}
		withoutChats.ServeHTTP(w, r)
	}
}

// newStatusHandler returns the handler for the status page, which is also served while KPIs are withheld.
func newStatusHandler(g *gatherer, page StatusPage) http.Handler {
	return cachedPage(g.log, "text/html; charset=utf-8", func(w io.Writer) error {
		kpis := g.acquire(time.Now(), maxPageSnapshotAge)
		defer kpis.release()
		return page.HTML(w, kpis.status, kpis.Families())
	})
}

// newKPIHandler returns a handler that serves the current KPIs, or status 503 while they are withheld.
func newKPIHandler(g *gatherer, contentType string, write func(io.Writer, []metric.Family) error) http.Handler {
	return cachedPage(g.log, contentType, func(w io.Writer) error {
		kpis := g.acquire(time.Now(), maxPageSnapshotAge)
		defer kpis.release()
		if !kpis.status.ServesKPIs() {
			_, why := kpis.status.Ready()
			return notReadyError(why)
		}
		return write(w, kpis.Families())
	})
}
