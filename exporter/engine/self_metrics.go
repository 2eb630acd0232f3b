package engine

import (
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	processes "github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/collectors/version"
	dto "github.com/prometheus/client_model/go"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// selfMetrics holds the metrics that describe the exporter itself. They are not saved in
// checkpoints.
type selfMetrics struct {
	registry           Registry
	redelivered        prometheus.Counter
	misplaced          prometheus.Counter
	checkpointDuration prometheus.Gauge
	checkpointSize     prometheus.Gauge
	checkpointFailures prometheus.Counter
	checkpointRejected *prometheus.CounterVec
	watermarkFailures  prometheus.Counter
	batchDuration      prometheus.Histogram
	connected          prometheus.Gauge
	reloaded           prometheus.Gauge
	reloadedAt         prometheus.Gauge
	brokerClock        prometheus.Gauge
	originLag          prometheus.Gauge
}

func newSelfMetrics(e *Engine) *selfMetrics {
	m := &selfMetrics{registry: newRegistry(e.cfg.Labels())}
	m.redelivered = m.counter(self.Redelivered)
	m.misplaced = m.counter(self.Misplaced)
	m.checkpointDuration = m.gauge(self.CheckpointDuration)
	m.checkpointSize = m.gauge(self.CheckpointSize)
	m.checkpointFailures = m.counter(self.CheckpointFailures)
	m.watermarkFailures = m.counter(self.WatermarkFailures)
	m.connected = m.gauge(self.Connected)
	m.brokerClock = m.gauge(self.BrokerClock)
	m.originLag = m.gauge(self.OriginLag)
	m.reloaded = m.gauge(self.ConfigReloaded)
	m.reloadedAt = m.gauge(self.ConfigReloadTime)
	def := self.ApplyDuration
	m.batchDuration = prometheus.NewHistogram(prometheus.HistogramOpts{Name: def.Name, Help: def.Help, Buckets: def.Buckets})
	m.checkpointRejected = prometheus.NewCounterVec(prometheus.CounterOpts(opts(self.CheckpointRejected)),
		self.CheckpointRejected.LabelNames())
	for _, v := range self.CheckpointRejected.Label("reason").Values {
		m.checkpointRejected.WithLabelValues(v)
	}
	zone := e.cfg.KPIs.Session.Location.String()
	zones := prometheus.NewGaugeVec(prometheus.GaugeOpts(opts(self.TimeZone)), self.TimeZone.LabelNames())
	zones.WithLabelValues(zone, zone).Set(1)
	m.registry.MustRegister(
		processes.NewGoCollector(),
		processes.NewProcessCollector(processes.ProcessCollectorOpts{}),
		version.NewCollector("bot_exporter"),
		m.batchDuration, m.checkpointRejected, zones, newDigestCollector(e),
	)
	m.setReloaded(true)
	return m
}

func opts(d *metric.Def) prometheus.Opts { return prometheus.Opts{Name: d.Name, Help: d.Help} }

func (m *selfMetrics) counter(d *metric.Def) prometheus.Counter {
	c := prometheus.NewCounter(prometheus.CounterOpts(opts(d)))
	m.registry.MustRegister(c)
	return c
}

func (m *selfMetrics) gauge(d *metric.Def) prometheus.Gauge {
	g := prometheus.NewGauge(prometheus.GaugeOpts(opts(d)))
	m.registry.MustRegister(g)
	return g
}

// setReloaded records whether the configuration could be read and applied.
func (m *selfMetrics) setReloaded(ok bool) {
	m.reloaded.Set(oneIf(ok))
	if ok {
		m.reloadedAt.SetToCurrentTime()
	}
}

var statusMetrics = []struct {
	def   *metric.Def
	value func(e *Engine, s Status) float64
}{
	{self.Ready, func(_ *Engine, s Status) float64 { return oneIf(s.Phase == PhaseLive) }},
	{self.Lag, func(_ *Engine, s Status) float64 { return float64(s.Pending) }},
	{self.AppliedSequence, func(_ *Engine, s Status) float64 { return float64(s.Position.Seq) }},
	{self.FirstEvent, func(_ *Engine, s Status) float64 { return float64(s.FirstMessageTime) / 1e9 }},
	{self.LastEvent, func(_ *Engine, s Status) float64 { return float64(s.LastEvent) / 1e9 }},
	{self.StalledUntil, func(_ *Engine, s Status) float64 { return float64(s.stalledUntil()) }},
	{self.ReplayMessagesLeft, func(_ *Engine, s Status) float64 { return float64(s.Remaining) }},
	{self.ReplayRate, func(_ *Engine, s Status) float64 { return s.Rate }},
	{self.ReplaySecondsLeft, func(_ *Engine, s Status) float64 { return s.TimeLeft().Seconds() }},
	{self.Epoch, func(_ *Engine, s Status) float64 { return float64(s.Position.Epoch) }},
	{self.Partitions, func(e *Engine, _ Status) float64 { return float64(e.cfg.Partition.Count) }},
	{self.BrokerLost, func(_ *Engine, s Status) float64 { return float64(s.Lost) }},
	{self.Series, func(_ *Engine, s Status) float64 { return float64(s.Samples) }},
	{self.SeriesLimit, func(e *Engine, _ Status) float64 { return float64(e.cfg.KPIs.MaxSeries) }},
	{self.CheckpointAge, func(e *Engine, _ Status) float64 { return e.checkpointer.age().Seconds() }},
	{self.TimeZoneOffset, func(e *Engine, _ Status) float64 {
		_, offset := time.Now().In(e.cfg.KPIs.Session.Location).Zone()
		return float64(offset)
	}},
}

// statusCollector exports a Status as metrics.
type statusCollector struct {
	engine *Engine
	status Status
}

// Describe implements prometheus.Collector. It sends no descriptions, which makes the collector
// unchecked. Each scrape registers a new statusCollector, and describing its metrics would mean
// collecting them twice.
func (statusCollector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c statusCollector) Collect(ch chan<- prometheus.Metric) {
	s := c.status
	send := func(d *metric.Def, value float64, labels ...string) {
		kind := prometheus.GaugeValue
		if d.Type == metric.TypeCounter {
			kind = prometheus.CounterValue
		}
		names := d.LabelNames()[:len(labels)] // the last labels can be omitted
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(d.Name, d.Help, names, nil), kind, value, labels...)
	}
	for _, m := range statusMetrics {
		if m.def == self.FirstEvent && !s.ServesKPIs() {
			continue // queries use the presence of this metric to tell whether KPIs are being served
		}
		send(m.def, m.value(c.engine, s))
	}
	for _, field := range self.Mismatch.Label("field").Values {
		send(self.Mismatch, oneIf(s.Mismatch != nil && s.Mismatch.Field == field), field)
	}
	sent := map[stream.Advice]bool{} // report each setting once, even if several advice entries name it
	for _, a := range s.Advice {
		a.Reason = ""
		switch {
		case sent[a]:
		case a.Stream == "":
			send(self.Advice, 1, a.Setting)
		default:
			send(self.Advice, 1, a.Setting, a.Stream)
		}
		sent[a] = true
	}
}

// Registry holds the exporter's own metrics. It adds the constant labels from [Engine.Labels] to
// every registered metric.
type Registry struct {
	prometheus.Registerer
	prometheus.Gatherer
}

func newRegistry(labels map[string]string) Registry {
	r := prometheus.NewRegistry()
	if len(labels) == 0 {
		return Registry{r, r}
	}
	return Registry{prometheus.WrapRegistererWith(labels, r), r}
}

// Registry returns the registry of the exporter's own metrics. The metrics derived from Status are
// not in it.
func (e *Engine) Registry() Registry { return e.metrics.registry }

// Gather returns all of the exporter's own metrics. The caller passes the status that Read returned
// with the KPIs, so that the scrape response is consistent.
func (e *Engine) Gather(s Status) ([]*dto.MetricFamily, error) {
	r := newRegistry(e.cfg.Labels())
	r.MustRegister(statusCollector{e, s})
	return prometheus.Gatherers{e.metrics.registry, r}.Gather()
}

// Labels returns the constant labels that are added to every series.
func (e *Engine) Labels() map[string]string { return e.cfg.Labels() }

// Healthy reports whether the engine can do its work. It returns false after repeated checkpoint
// failures that a restart might fix.
func (e *Engine) Healthy() bool { return e.checkpointer.healthy() }

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// SetConnected records whether the connection to the broker is up.
func (e *Engine) SetConnected(up bool) { e.metrics.connected.Set(oneIf(up)) }

// SetAdvice replaces the list of stream and broker settings that put messages at risk, and logs the
// new entries.
func (e *Engine) SetAdvice(list []stream.Advice) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, a := range list {
		if !slices.Contains(e.status.Advice, a) {
			withStream(e.log, a.Stream).Warn("stream setting puts messages at risk", "setting", a.Setting, "reason", a.Reason)
		}
	}
	e.status.Advice = list
}

// SetBrokerClockOffset records how far the broker's clock is ahead of the local clock.
func (e *Engine) SetBrokerClockOffset(ahead time.Duration) {
	e.metrics.brokerClock.Set(ahead.Seconds())
}

// SetOriginLag records how many messages a mirror, or a stream with sources, has yet to copy from
// its upstream streams.
func (e *Engine) SetOriginLag(lag uint64) { e.metrics.originLag.Set(float64(lag)) }

// CheckpointRejected counts a damaged checkpoint file.
func (e *Engine) CheckpointRejected(reason string) {
	e.metrics.checkpointRejected.WithLabelValues(reason).Inc()
}
