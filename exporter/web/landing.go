package web

import (
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/version"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

//go:embed landing.html
var landingHTML string

var landingPage = template.Must(template.New("landing").Funcs(template.FuncMap{"spell": report.Spell}).Parse(landingHTML))

type landingData struct {
	Status  exporter.Status
	Ready   bool
	Reason  string
	Version string
	Now     time.Time
	Modules []moduleData
	From    string // first day of a report; empty for last week
	Rejects []exporter.Rejected
	Cure    string // of chats that count twice
	Reach   string // flags by which commands find the stream, each after a blank
	Refused string // requests that may be anybody's

	Warnings []string
}

// moduleData are the headlines of one module.
type moduleData struct {
	Title     string
	Dashboard string // its address in Grafana; may be empty
	Figures   []*report.Row
	Lacks     []string // kinds or fields of events that would fill it, while it is empty
}

// newLanding shows people what Prometheus would scrape: the current headline KPIs of every module. The options are those of a Handler.
func newLanding(g *gatherer, o Options) http.Handler {
	modules := collectors.Catalogue()
	return forVisitors(g.log, "text/html; charset=utf-8", func(w io.Writer) error {
		kpis := g.acquire(time.Now(), time.Hour) // any copy will do: a visitor must not cut off a scrape
		defer kpis.release()
		data := landingData{Status: kpis.status, Version: program(), Now: time.Now(), Cure: exporter.DoubledCure,
			Refused: refused(g.engine.Registry())}
		if o.Warnings != nil {
			data.Warnings = o.Warnings()
		}
		for _, flag := range o.Reach {
			data.Reach += " " + flag
		}
		data.Ready, data.Reason = data.Status.Ready()
		if data.Status.Shows() {
			data.Rejects = g.engine.Rejects()
			if began := time.Unix(0, data.Status.Began); time.Since(began) < 14*24*time.Hour { // last week is not whole
				data.From = began.Add(-12 * time.Hour).UTC().Format(time.DateOnly) // has begun in the time zone of any report
			}
			headlines, err := report.Headlines(kpis.Families(), time.Now(), o.Windows)
			if err != nil {
				return err
			}
			came := kinds(kpis.Families())
			for _, m := range modules {
				of, empty := moduleData{Title: m.Title}, true
				for i := range headlines.Rows {
					if r := &headlines.Rows[i]; r.Module == m.Title {
						of.Figures = append(of.Figures, r)
						empty = empty && !(r.Value > 0) // nor NaN
					}
				}
				if empty {
					of.Lacks = slices.DeleteFunc(m.Needs(), func(name string) bool { return came[name] })
					of.Lacks = of.Lacks[:min(3, len(of.Lacks))] // before the first event, chats lack a dozen
				}
				if o.Grafana != nil {
					of.Dashboard = o.Grafana.JoinPath("d", m.Dashboard).String()
				}
				data.Modules = append(data.Modules, of)
			}
		}
		return landingPage.Execute(w, data)
	})
}

// refused counts requests to a receiver in this process of which the stream says nothing.
func refused(of prometheus.Gatherer) string {
	families, _ := of.Gather() // with an error, too
	var list []string
	for _, f := range families {
		if f.GetName() != self.ReceiverRefused.Name {
			continue
		}
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				if n := m.GetCounter().GetValue(); n > 0 && l.GetValue() == "unauthorized" {
					list = append(list, fmt.Sprintf("%.0f requests without a valid token", n))
				} else if n > 0 && l.GetValue() == "not_found" {
					list = append(list, fmt.Sprintf("%.0f to an address where it takes nothing", n))
				}
			}
		}
	}
	return strings.Join(list, ", ")
}

// kinds are those of the events that were counted.
func kinds(families []metric.Family) map[string]bool {
	came := map[string]bool{}
	for _, f := range families {
		if s, ok := f.(metric.Scalars); ok && f.Def() == collectors.Events {
			for i, n := range s.Read(nil, 0) {
				came[f.Labels(nil, i)[0]] = n > 0
			}
		}
	}
	return came
}

// program names the version. One that was built without a release has that of its checkout, if that is known.
func program() string {
	if version.Version != "" {
		return "bot-exporter " + version.Info()
	}
	revision := version.GetRevision()
	if len(revision) > 12 {
		revision = revision[:12]
	}
	return fmt.Sprintf("bot-exporter, built from source (revision %s, %s)", cmp.Or(revision, "unknown"), version.GoVersion)
}
