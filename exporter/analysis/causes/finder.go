// Package causes runs the analysis of the why command for the exporter's open incidents.
//
// The search runs in the background, and reads the stream through a connection of its own. Its answers are advice: they are not
// stored, and they never decide whether an alert fires.
package causes

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

// pollInterval is short compared with the minutes that Prometheus and Alertmanager wait before they notify.
const pollInterval = 5 * time.Second

// Config connects a Finder to the exporter.
type Config struct {
	Engine *engine.Engine
	Events func() input.Events // returns the engine's stream and current settings
	Log    *slog.Logger
}

// Finder searches for one cause at a time. It implements [prometheus.Collector].
type Finder struct {
	cfg      Config
	limits   limits
	queue    queue
	searches *prometheus.CounterVec
	turn     sync.Mutex // held while searching
}

// New returns a Finder, which does nothing until Run is called.
func New(cfg Config) *Finder {
	d := self.CauseSearches
	searches := prometheus.NewCounterVec(prometheus.CounterOpts{Name: d.Name, Help: d.Help}, d.LabelNames())
	for _, result := range d.Label("result").Values {
		searches.WithLabelValues(result)
	}
	return &Finder{cfg: cfg, limits: defaultLimits, searches: searches}
}

// Run searches until ctx is canceled.
func (f *Finder) Run(ctx context.Context) {
	var searching sync.WaitGroup
	defer searching.Wait()
	wake := make(chan struct{}, 1)
	defer close(wake)
	searching.Go(func() { // A slow search must not keep the cause of an incident that has ended.
		for range wake {
			f.searchAllDue(ctx)
		}
	})
	for ctx.Err() == nil {
		f.readIncidents()
		select {
		case wake <- struct{}{}:
		default:
		}
		select {
		case <-ctx.Done():
		case <-time.After(pollInterval):
		}
	}
}

// SearchNow does not wait for the next poll, and returns when no more searches are due.
func (f *Finder) SearchNow(ctx context.Context) {
	f.readIncidents()
	f.searchAllDue(ctx)
}

func (f *Finder) readIncidents() {
	var open []incident.Incident
	f.cfg.Engine.Read(func(set *collectors.Set) { open = incident.Open(set, time.Now()) })
	f.queue.update(open)
}

// engineIsLive reports whether a search may run. An engine that is reconnecting may need the last free connection or consumer.
func (f *Finder) engineIsLive() bool { return f.cfg.Engine.Status().Phase == engine.PhaseLive }

func (f *Finder) searchAllDue(ctx context.Context) {
	f.turn.Lock()
	defer f.turn.Unlock()
	for f.engineIsLive() {
		start := time.Now()
		batch := f.queue.next(start)
		if batch == nil {
			return
		}
		searched, found, err := f.search(ctx, batch)
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			f.cfg.Log.Warn("failed to search for the cause of an incident; will retry", "bot", batch[0].Bot, "kpi", batch[0].KPI, "err", err)
		}
		f.queue.finish(searched, found, start, time.Now())
		f.searches.WithLabelValues(resultOf(err)).Inc()
	}
}

// Cause returns the likely cause of an open incident.
func (f *Finder) Cause(s incident.Subject) incident.Cause { return f.queue.cause(s) }

var causeDesc = prometheus.NewDesc(collectors.IncidentCause.Name, collectors.IncidentCause.Help, collectors.IncidentCause.LabelNames(), nil)

// Describe implements [prometheus.Collector].
func (f *Finder) Describe(out chan<- *prometheus.Desc) {
	f.searches.Describe(out)
	out <- causeDesc
}

// Collect implements [prometheus.Collector].
func (f *Finder) Collect(out chan<- prometheus.Metric) {
	f.searches.Collect(out)
	for _, e := range f.queue.answered() {
		m, err := prometheus.NewConstMetric(causeDesc, prometheus.GaugeValue, 1, e.Bot, e.Channel, e.KPI, e.Direction, e.cause.Name)
		if err == nil { // A name that is not valid UTF-8 must not fail the scrape.
			out <- m
		}
	}
}
