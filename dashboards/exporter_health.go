package dashboards

import (
	"slices"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/timeseries"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

const healthUID = "bot-exporter"

const day = 24 * time.Hour

const (
	noTarget          = "No exporter is scraped"
	noSamples         = "No samples of the exporter in this range"
	noEvent           = "No recent data on events"
	noExporterAnswers = "Unknown: no exporter answers"
	instanceLegend    = "{{instance}}"
)

var (
	yesNo     = mapped(valueMapping("0", "no", "1", "yes"))
	yesIsGood = append(thresholds(negative, thresholdStep{1, positive}), yesNo)
	anyIsBad  = thresholds(plain, thresholdStep{1, negative})
)

func healthModule() module {
	return module{
		uid: healthUID, title: "Exporter health", fill: healthBoard,
		description: "Whether the exporter follows the stream, saves its state, and what it could not count. Every process is shown for itself.",
	}
}

// processScope adds the instance variable and returns a scope that does not merge replicas. The
// health dashboard shows every process separately, because each replica can fail on its own.
func (b *board) processScope() promql.Scope {
	b.variable(promql.Instance, "Instance", self.BuildInfo, promql.Job)
	s := b.scope
	s.Target = append(slices.Clone(s.Target), `instance=~"$instance"`)
	s.BotChannel, s.Replicas = nil, nil
	return s
}

// perProcess returns the current value of a metric for each exporter process.
func (b *board) perProcess(d *metric.Def) promql.Expr {
	return b.exportersOnly(d, b.of(d).Each()).Max(promql.Instance)
}

// exportersOnly removes the series of other programs from a query. This is needed for metrics that
// other programs expose too, such as memory usage. For the exporter's own metrics, it returns the
// query unchanged.
func (b *board) exportersOnly(d *metric.Def, e promql.Expr) promql.Expr {
	if !slices.Contains(self.External(), d) {
		return e
	}
	return e.And(promql.Scope{}.Of(self.BuildInfo).Each(), promql.Job, promql.Instance)
}

// gauge charts each process's maximum value per step, and draws a line at each given alert
// threshold.
func (b *board) gauge(title, description string, d *metric.Def, valueUnit string, l ...limit) *panel {
	e := b.exportersOnly(d, b.of(d).EachOver("max_over_time", promql.Interval)).Max(promql.Instance)
	if valueUnit == unitMinutes {
		e = inMinutes(e)
	}
	p := b.sampleChart(title, description).series(instanceLegend, e).set(unit(valueUnit)).noValue(noSamples)
	for _, l := range l {
		p.limitLine(l)
	}
	return p
}

func healthBoard(b *board) {
	b.Classic.Time.From, b.Classic.Refresh = "now-6h", new("30s")
	b.healthState()
	b.healthProcesses()
	b.healthEvents()
	b.healthStream()
}

// up returns a query for Prometheus's "up" metric, limited to targets that were exporters within
// the last day. If a window is given, the query returns the minimum over that window.
func (b *board) up(window promql.Window) promql.Expr {
	up := b.of(self.Up).Each()
	if window != "" {
		up = b.of(self.Up).EachOver("min_over_time", window)
	}
	return up.And(b.of(self.Ready).EachOver("last_over_time", promql.For(day)))
}

// healthState adds the panels that an on-call engineer needs first. A process that cannot be
// scraped is shown as not ready.
func (b *board) healthState() {
	down := promql.Number(0)

	b.row("State")
	b.line(3, b.alertList("Alerts firing here"))
	b.grid(4, 4,
		b.stat("Ready", "Whether each process shows complete numbers and follows the stream. \"No\" also when Prometheus cannot scrape it.").
			instant(instanceLegend, b.of(self.Ready).Each().Or(down.Mul(b.up(""))).Max(promql.Instance).
				Or(b.backfilled().UnlessAny(b.of(self.Ready).EachOver("last_over_time", promql.For(day))))).
			set(append(yesIsGood[:2:2], mapped(valueMapping("0", "no", "1", "yes"), backfilledMapping))...).noValue(noTarget).noValueIsBad(),
		b.dataAge(),
		b.stat("Lag", "Messages of the stream that each process has not yet counted, and while it reads the past, how long that still takes "+
			"at the rate so far. Red is where its alert begins.").
			instant(instanceLegend, b.perProcess(self.Lag)).
			instant(instanceLegend+" needs", b.perProcess(self.ReplaySecondsLeft).Where(">", 0), unit(unitSeconds), color(plain)).
			set(b.lagLimit().fields()...).noValue(noExporterAnswers).noValueIsBad(),
		b.stat("Last event", "How long ago the last event that is counted was stored. It grows when nobody talks to the assistants, and when "+
			"bots stop publishing.").
			instant("", promql.Time().Sub(b.of(self.LastEvent).EachOver("last_over_time", promql.For(day)).Where(">", 0).Max())).
			set(unit(unitSeconds), decimals(0)).noValue("No event known"),
		b.stat("Stream mismatch", "What says that the stream is not the one that the state was made from. The exporter then stops counting "+
			"until a person decides.").
			instant("", b.of(self.Mismatch).Each().Max()).set(append(anyIsBad, yesNo)...).noValue(noExporterAnswers),
		b.stat("Rejected", "Share of the messages of the stream that could not be counted. Red is where its alert begins.").
			instant("", b.total(collectors.RejectedEvents)).set(unit(unitShare), decimals(2)).
			watchedBy(b.alertLimits[collectors.RejectedEvents.Name].Alerts...).noValue(noEvent),
		b.stat("Messages lost", "Messages that the stream dropped before they were read, and messages that NATS lost after they were "+
			"counted, which stay counted.").
			instant("dropped", b.total(countAll(collectors.EventsLost))).
			instant("lost by NATS", b.total(countAll(self.BrokerLost))).
			set(anyIsBad...).noValue(noExporterAnswers),
	)
	ready := b.of(self.Ready).EachOver("min_over_time", promql.Interval).Mul(b.of(self.Up).EachOver("min_over_time", promql.Interval))
	b.line(6,
		b.stateTimeline("Ready over time", "When each process was ready. Red: for some of the time it was not, or could not be scraped.").
			series(instanceLegend, ready.Or(down.Mul(b.up(promql.Interval))).Max(promql.Instance)).noValue(noSamples),
		b.gauge("Lag over time", "Messages of the stream that are not yet counted. The line is where its alert begins.", self.Lag, unitCount,
			b.lagLimit()))
}

// healthProcesses adds the per-process details: NATS connection, checkpoints, configuration reloads
// and resource usage.
func (b *board) healthProcesses() {
	stale, digest := upperLimit(time.Duration(rules.Settings[rules.Age](b.cfg.Rules.Alerts, "BotCheckpointStale").Above).Seconds(),
		"BotCheckpointStale"), self.Digest.Labels
	b.collapsedRow("Processes")
	b.line(6,
		b.table("Processes", "Each process: its version, since when it has counted events, whether it is connected to NATS and could apply its "+
			"settings, what part of the limit on series it uses, and how long ago its state was saved. Red is where an alert begins.").
			key("Process", promql.Instance, minWidth(150)).key("Version", self.BuildInfo.Labels[0]).
			column("Counts from", promql.Number(1000).Mul(b.perProcess(self.FirstEvent)), unit("dateTimeAsIso"), minWidth(150)).
			column("Connected", b.perProcess(self.Connected), append(yesIsGood, coloredText())...).
			column("Settings", b.perProcess(self.ConfigReloaded), append(yesIsGood, coloredText())...).
			column("Series", b.perProcess(self.Series).Div(b.perProcess(self.SeriesLimit)),
				append(upperLimit(rules.Settings[rules.Usage](b.cfg.Rules.Alerts, "BotSeriesNearLimit").Above, "BotSeriesNearLimit").fields(),
					coloredText(), unit(unitShare), decimals(0))...).
			column("State saved", b.perProcess(self.CheckpointAge), append(stale.fields(), coloredText(), unit(unitSeconds), decimals(0))...).
			column("Count", b.of(self.BuildInfo).Each().Max(promql.Instance, self.BuildInfo.Labels[0]), hide()...).
			watchedBy(stale.alerts...).noValue(noSamples))
	b.line(7,
		b.gauge("Memory", "Resident memory of each process.", self.ResidentMemory, unitBytes),
		b.table("Digests of the state", "Digests of the state at the last multiples of 65,536 messages, latest first. Replicas with the same "+
			"basis (stream, configuration, users' key) have the same digest at the same sequence.").
			key("Process", promql.Instance, minWidth(150)).key("Basis", digest[0]).key(digest[1].Name, digest[1], hide()...).
			column("Sequence", b.of(self.DigestSequence).Each().Max(promql.Instance, digest[0], digest[1])).
			column("Digest", b.of(self.Digest).Each().Max(promql.Instance, digest[0], digest[1]), unit("hex"), minWidth(110)).
			sortBy("Sequence").noValue("None yet, or no exporter"),
	)
}

// received returns a query that sums a counter's increase over all HTTP event receivers. It ignores
// the dashboard's job filter, because receivers have their own Prometheus job. It does not merge
// replicas, because no two receivers count the same request.
func (b *board) received(d *metric.Def, over promql.Window, by ...metric.Label) promql.Expr {
	return promql.Rules(b.cfg.matchers()...).Of(d).EachOver("increase", over).Sum(by...)
}

// healthEvents adds the panels about messages that were received, skipped, adjusted or rejected.
func (b *board) healthEvents() {
	rejected, overflow := countAll(collectors.EventsRejected), collectors.LabelOverflow.Labels
	b.collapsedRow("Events")
	b.line(8,
		b.bars("Left out or changed", "Events that were duplicates, ignored since they are tests, or clamped to the time at which they were "+
			"stored.").
			series("duplicates", b.perStep(countAll(collectors.EventsDuplicate)), color(neutral)).
			series("tests", b.perStep(countAll(collectors.EventsIgnored)), color(primary)).
			series("clamped: {{direction}}", b.perStep(countAll(collectors.EventsClamped), collectors.EventsClamped.Labels[0])).noValue(noEvent),
		b.bars("Over HTTP", "Events that all receivers together stored, and what they refused.").
			series("stored", b.received(self.ReceivedEvents, promql.Interval), color(primary)).
			series("refused: {{reason}}", b.received(self.ReceiverRejected, promql.Interval, self.ReceiverRejected.Labels...).Where(">", 0)).
			noValue("No receiver is scraped"),
		b.lines("Delay of events", "Time from an event to its storing in the stream: the p90. Producers that queue events, and wrong clocks, "+
			"show here."+estimateNote).
			series("p90", quantile(0.9, b.of(collectors.EventDelay), promql.Interval), color(primary)).set(unit(unitSeconds)).noValue(noEvent),
	)
	b.line(7,
		b.table("Rejected by kind", "Messages that could not be counted, by the kind of event that their type names and the first reason found.").
			key("Kind", collectors.EventsRejected.Labels[1]).key("Reason", collectors.EventsRejected.Labels[0], minWidth(120)).
			column("Messages", b.total(rejected, collectors.EventsRejected.Labels...).Where(">", 0)).
			sortBy("Messages").noValue("No rejected message known"),
		b.table("Label overflow", "Increments that went to the overflow value of a label because it reached its limit.").
			key("Metric", overflow[0], minWidth(140)).key("Label", overflow[1]).
			column("Increments", b.total(countAll(collectors.LabelOverflow), overflow...).Where(">", 0), bar(warning)...).
			sortBy("Increments").noValue("No label known at its limit"),
	)
}

// healthStream adds the panels about the stream, the NATS server and the partitions. All partitions
// should receive about the same number of events.
func (b *board) healthStream() {
	clock := upperLimit(time.Duration(rules.Settings[rules.Age](b.cfg.Rules.Alerts, "BotBrokerClockOff").Above).Seconds(), "BotBrokerClockOff")
	all := b.scope
	all.Target = append(slices.Clone(all.Target), `partition!=""`)
	b.collapsedRow("Stream, server and partitions")
	b.line(7,
		b.table("Partitions side by side", "Each partition: how many of its exporters are ready, what the most advanced one has still to count, "+
			"and events that belong to another one.").
			key("Partition", promql.Partition).
			column("Of", all.Of(self.Partitions).Each().Max(promql.Partition)).
			column("Ready", all.Of(self.Ready).Each().Sum(promql.Partition), yesIsGood[:2]...).
			column("Lag", all.Of(self.Lag).Each().Min(promql.Partition)).
			column("Misplaced", all.Of(self.Misplaced).Increase(promql.Range).Sum(promql.Partition), anyIsBad...).
			noValue("Not partitioned, or no exporter answers"),
		b.table("Settings of stream and server at risk", "Settings of the stream or the NATS server that put messages at risk.").
			key("Setting", self.Advice.Labels[0], minWidth(100)).
			key("Process", promql.Instance, minWidth(150)).
			column("At risk", b.of(self.Advice).Each().Max(self.Advice.Labels[0], promql.Instance).Where(">", 0), yesNo).
			noValue("No setting known to be at risk"),
	)
	b.line(6, b.sampleChart("Clock of the NATS server", "Clock of the NATS server minus that of each process. It should be about 0: the NATS "+
		"server's clock places events in time. The lines are where its alert begins.").
		series(instanceLegend, b.perProcess(self.BrokerClock)).limitLine(clock).
		set(thresholds("transparent", thresholdStep{-clock.Critical, negative}, thresholdStep{clock.Critical, negative})[1]).
		set(unit(unitSeconds), anyMinimum()).chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = new(-1.1 * clock.Critical) }).
		noValue(noSamples))
}
