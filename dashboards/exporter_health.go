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
	noTarget          = "No exporter is being scraped"
	noSamples         = "No exporter data in this time range"
	noEvent           = "No recent data on events"
	noExporterAnswers = "Unknown: no exporter is reachable"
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
		description: "Shows whether each exporter process is keeping up with the NATS stream and saving checkpoints, and which events " +
			"could not be counted. Replicas are shown separately.",
	}
}

// processScope adds the instance variable and returns a scope that does not merge replicas. The
// health dashboard shows every process separately, because each replica can fail on its own.
func (b *board) processScope() promql.Scope {
	b.variable(promql.Instance, "Instance", self.BuildInfo, promql.Job)
	s := b.scope
	s.Target = append(slices.Clone(s.Target), promql.Selected(promql.Instance))
	s.BotChannel = nil
	s.Replicas = nil
	return s
}

// perProcess returns the current value of a metric for each exporter process.
func (b *board) perProcess(d *metric.Def) promql.Expr {
	return b.exportersOnly(d, b.of(d).Each(), promql.Selector.Each).Max(promql.Instance)
}

// exportersOnly removes the series of other programs from a query. This is needed for metrics that
// other programs expose too, such as memory usage. For the exporter's own metrics, it returns the
// query unchanged. The function read must cover the same period as the query.
func (b *board) exportersOnly(d *metric.Def, e promql.Expr, read func(promql.Selector) promql.Expr) promql.Expr {
	if !slices.Contains(self.External(), d) {
		return e
	}
	return e.And(read(promql.Scope{}.Of(self.BuildInfo)), promql.Job, promql.Instance)
}

// gauge charts each process's maximum value per step, and draws a line at each given alert
// threshold.
func (b *board) gauge(title, description string, d *metric.Def, valueUnit string, l ...limit) *panel {
	highest := func(s promql.Selector) promql.Expr { return s.EachOver("max_over_time", promql.Interval) }
	e := b.exportersOnly(d, highest(b.of(d)), highest).Max(promql.Instance)
	p := b.sampleChart(title, description).series(instanceLegend, e).set(unit(valueUnit)).noValue(noSamples)
	for _, l := range l {
		p.limitLine(l)
	}
	return p
}

func healthBoard(b *board) {
	b.Classic.Time.From = "now-6h"
	b.Classic.Refresh = new("30s")
	b.healthState()
	b.healthProcesses()
	b.healthEvents()
	b.healthSpans()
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

	b.line(tileHeight,
		b.stat("Ready", "Shows \"yes\" if the exporter process has caught up with the NATS stream and serves complete metrics. Shows "+
			"\"no\" if the process is not ready or Prometheus cannot scrape it.").
			instant(instanceLegend, b.of(self.Ready).Each().Or(down.Mul(b.up(""))).Max(promql.Instance).
				Or(b.backfilled().UnlessAny(b.of(self.Ready).EachOver("last_over_time", promql.For(day))))).
			set(append(yesIsGood[:2:2], mapped(valueMapping("0", "no", "1", "yes"), backfilledMapping))...).
			noValue(noTarget).noValueIsBad().atPresent(),
		b.stat("Lag", "Number of messages in the NATS stream that each exporter process has not yet read. The number is colored if it "+
			"reaches the alert threshold. While a process is catching up, the panel also estimates the remaining time from its speed so "+
			"far.").
			instant(instanceLegend, b.perProcess(self.Lag)).
			instant(instanceLegend+" time left", b.perProcess(self.ReplaySecondsLeft).Where(">", 0), unit(unitSeconds), color(plain)).
			set(b.lagLimit().fields()...).noValue(noExporterAnswers).noValueIsBad().atPresent(),
		b.stat("Last event", "Time since NATS stored the most recent event that the exporter has counted. A high value means that either "+
			"no users are chatting or the bots have stopped sending events.").
			instant("", promql.Time().Sub(b.of(self.LastEvent).EachOver("last_over_time", promql.For(day)).Where(">", 0).Max())).
			set(unit(unitSeconds), decimals(0)).noValue("No events seen").atPresent(),
		b.stat("Stream mismatch", "Shows \"yes\" if the NATS stream no longer matches the exporter's checkpoint (its saved counters and "+
			"stream position), for example because the stream was re-created. The exporter then stops counting events until you resolve the "+
			"mismatch. See the BotStreamIdentityBroken runbook.").
			instant("", b.of(self.Mismatch).Each().Max()).set(append(anyIsBad, yesNo)...).noValue(noExporterAnswers).atPresent(),
		b.stat("Rejection rate", "Percentage of the messages in the NATS stream that the exporter rejected and did not count. For the "+
			"reasons, see the \"Rejected messages\" table in the \"Events\" row.").
			instant("", b.total(collectors.RejectedEvents)).set(unit(unitShare), decimals(2)).
			watchedBy(b.alertLimits[collectors.RejectedEvents.Name].Alerts...).noValue(noEvent),
		b.stat("Lost messages", "Number of messages that were lost in the selected time range. Messages that the stream dropped before "+
			"the exporter read them are missing from the metrics. Messages that NATS lost after the exporter had counted them remain in the "+
			"metrics. Both values should be 0.").
			instant("dropped before reading", b.total(countAll(collectors.EventsLost))).
			instant("lost after counting", b.total(countAll(self.BrokerLost))).
			set(anyIsBad...).noValue(noExporterAnswers),
	)
	b.statusLine()
	ready := b.of(self.Ready).EachOver("min_over_time", promql.Interval).Mul(b.of(self.Up).EachOver("min_over_time", promql.Interval))
	b.line(chartHeight,
		b.stateTimeline("Readiness over time", "Shows when each exporter process was ready. A time step is marked \"no\" if the process "+
			"was not ready, or could not be scraped, at any point during that step.").
			series(instanceLegend, ready.Or(down.Mul(b.up(promql.Interval))).Max(promql.Instance)).noValue(noSamples),
		b.gauge("Lag over time", "Number of messages in the NATS stream that each exporter process has not yet read. The chart shows the "+
			"highest value in each time step. The dashed horizontal line is the alert threshold.", self.Lag, unitCount,
			b.lagLimit()),
		b.eventDelayChart())
}

// eventDelayChart charts the percentile of the event delay that its alert watches. Like that alert, it
// shows the worst bot and channel, which a percentile of all events would hide.
func (b *board) eventDelayChart() *panel {
	alert := b.alertLimits[collectors.AverageEventDelay.Name]
	name := percentileName(alert.Quantile)
	p := b.lines("Event delay", "The "+name+" of the time between an event's timestamp and the moment when NATS stored it, for the worst "+
		"bot and channel. A high value means that a sender queues events or has an incorrect clock.")
	scale := p.percentileAxis(collectors.EventDelay, alert.At)
	worst := chartQuantile(alert.Quantile, b.of(collectors.EventDelay), promql.Interval, botChannel...).Max()
	return p.series(name, scale.apply(worst), color(primary)).limitLine(upperLimit(alert.At/float64(scale), alert.Alerts...)).noValue(noEvent)
}

// healthProcesses adds the per-process details: NATS connection, checkpoints, configuration reloads
// and resource usage.
func (b *board) healthProcesses() {
	stale := upperLimit(time.Duration(rules.Settings[rules.Age](b.cfg.Rules.Alerts, "BotCheckpointStale").Above).Seconds(),
		"BotCheckpointStale")
	basis := self.Digest.Label("basis")
	slot := self.Digest.Label("slot")
	b.collapsedRow("Processes")
	b.line(6,
		b.table("Processes", "Status of each exporter process. \"Counting since\" is the time of the first event that it counted. "+
			"\"Connected\" refers to NATS, and \"Reload OK\" shows whether the last configuration reload succeeded. \"Series limit used\" "+
			"is the number of series as a percentage of the limit. \"Checkpoint age\" is the time since the process last saved its state. A "+
			"value is colored if it reaches its alert threshold.").
			key("Instance", promql.Instance, minWidth(150)).key("Version", self.BuildInfo.Label("version")).
			column("Counting since", promql.Number(1000).Mul(b.perProcess(self.FirstEvent)), unit("dateTimeAsIso"), minWidth(150)).
			column("Connected", b.perProcess(self.Connected), append(yesIsGood, coloredText())...).
			column("Reload OK", b.perProcess(self.ConfigReloaded), append(yesIsGood, coloredText())...).
			column("Series limit used", b.perProcess(self.Series).Div(b.perProcess(self.SeriesLimit)),
				append(upperLimit(rules.Settings[rules.Usage](b.cfg.Rules.Alerts, "BotSeriesNearLimit").Above, "BotSeriesNearLimit").fields(),
					coloredText(), unit(unitShare), decimals(0))...).
			column("Checkpoint age", b.perProcess(self.CheckpointAge), append(stale.fields(), coloredText(), unit(unitSeconds), decimals(0))...).
			column("Count", b.of(self.BuildInfo).Each().Max(promql.Instance, self.BuildInfo.Label("version")), hide()...).
			watchedBy(stale.alerts...).noValue(noSamples))
	b.line(7,
		b.gauge("Memory", "Resident memory of each exporter process. The chart shows the highest value in each time "+
			"step.", self.ResidentMemory, unitBytes),
		b.table("State digests", "Use this table to check that replicas agree. Each process calculates a digest (a hash of its state) "+
			"every 65,536 messages, and the newest digests are listed first. \"Basis\" identifies the stream, the configuration and the "+
			"pseudonymization key. Replicas with the same basis should have the same digest at the same sequence number.").
			key("Instance", promql.Instance, minWidth(150)).key("Basis", basis).key(slot.Name, slot, hide()...).
			column("Sequence", b.of(self.DigestSequence).Each().Max(promql.Instance, basis, slot)).
			column("Digest", b.of(self.Digest).Each().Max(promql.Instance, basis, slot), unit("hex"), minWidth(110)).
			sortBy("Sequence").noValue("No digests yet, or no exporter is reachable"),
	)
}

// ofReceivers selects a metric of all HTTP event receivers. It ignores the dashboard's job filter,
// because receivers can have their own Prometheus job.
func (b *board) ofReceivers(d *metric.Def) promql.Selector {
	return promql.Rules(b.cfg.matchers()...).Of(d)
}

// received returns a query that sums a counter's increase over all HTTP event receivers. It does
// not merge replicas, because no two receivers count the same request.
func (b *board) received(d *metric.Def, over promql.Window, by ...metric.Label) promql.Expr {
	return b.ofReceivers(d).EachOver("increase", over).Sum(by...)
}

// healthEvents adds the panels about messages that were received, skipped, adjusted or rejected.
func (b *board) healthEvents() {
	rejected := countAll(collectors.EventsRejected)
	overflow := collectors.LabelOverflow
	b.collapsedRow("Events")
	b.line(8,
		b.bars("Skipped and adjusted events", "Duplicates and ignored events, such as test events, are missing from the KPIs. An event "+
			"is \"clamped\" if its timestamp is too far in the past or the future. The exporter counts a clamped event at the time when NATS "+
			"stored it.").
			series("duplicates", b.perStep(countAll(collectors.EventsDuplicate)), color(neutral)).
			series("ignored: {{reason}}", b.perStep(countAll(collectors.EventsIgnored), collectors.EventsIgnored.Label("reason"))).
			series("clamped: {{direction}}", b.perStep(countAll(collectors.EventsClamped), collectors.EventsClamped.Label("direction"))).
			noValue(noEvent),
		b.lines("HTTP receiver traffic", "Number of events that the HTTP receivers stored in NATS, and number of rejections by reason. The "+
			"chart sums all receivers and ignores the job and instance filters.").
			trailingLine("stored", b.received(self.ReceivedEvents, promql.Interval), color(primary)).
			series("rejected: {{reason}}", b.received(self.ReceiverRejected, promql.Interval, self.ReceiverRejected.Labels...).Where(">", 0)).
			noValue("No receiver is being scraped"),
	)
	b.line(7,
		b.table("Rejected messages", "Number of stream messages that the exporter rejected, by event type and reason. If a message has "+
			"several problems, only the first problem found is counted.").
			key("Event type", collectors.EventsRejected.Label("kind")).key("Reason", collectors.EventsRejected.Label("reason"), minWidth(120)).
			column("Messages", b.total(rejected, collectors.EventsRejected.Labels...).Where(">", 0)).
			sortBy("Messages").noValue("No rejected messages found"),
		b.table("Label overflow", "Lists the labels that reached their cardinality limit. The exporter counts any further values of such "+
			"a label under the value `__other__`. \"Increments\" is the number of times that this happened in the selected time range.").
			key("Metric", overflow.Label("metric"), minWidth(140)).key("Label", overflow.Label("label")).
			column("Increments", b.total(countAll(overflow), overflow.Labels...).Where(">", 0), bar(warning)...).
			sortBy("Increments").noValue("No label overflow found"),
	)
}

// healthSpans adds the panels about the span stream, from which receivers derive chats. No panel
// marks 0 as a failure, because every value is 0 if no bot's chats are counted from traces.
func (b *board) healthSpans() {
	const (
		allReceivers = " The chart ignores the job and instance filters."
		notUsed      = "Not in use, or no receiver is being scraped"
	)
	lag := upperLimit(time.Duration(rules.Settings[rules.Age](b.cfg.Rules.Alerts, "BotReceiverLagging").Above).Seconds(), "BotReceiverLagging")
	highest := func(d *metric.Def) promql.Expr { return b.ofReceivers(d).EachOver("max_over_time", promql.Interval) }
	b.collapsedRow("Chats from traces (optional)")
	b.line(7,
		b.sampleChart("Span lag", "Age of the oldest span that no receiver has processed. Up to about 10 seconds is normal. A higher "+
			"value means that chats from traces are counted late. The dashed horizontal line is the alert threshold."+allReceivers).
			series("{{job}}", highest(self.SpanLag).Max(promql.Job)).set(unit(unitSeconds)).limitLine(lag).noValue(notUsed),
		// Show the counter itself, because its increase would miss a loss that was found before the first scrape.
		b.sampleChart("Lost spans", "Number of spans that were lost since the receivers started. It should be 0. \"Dropped\" spans "+
			"were deleted from NATS before they were processed. \"Unreadable\" spans could not be decoded. A lost message counts as one "+
			"span, although it can hold several."+allReceivers).
			series("{{reason}}", highest(self.LostSpans).Sum(self.LostSpans.Labels...)).set(unit(unitCount)).
			watchedBy("BotReceiverLostSpans").noValue(notUsed),
	)
	b.line(7,
		b.sampleChart("Active span readers", "Number of receivers that derive chats from spans. It is normally 1 for each span stream. "+
			"It is 0 if no chats are counted from traces. If the receivers cannot elect one reader, they all read. That needs more CPU "+
			"and memory, but the KPIs stay correct."+allReceivers).
			series("{{job}}", lastInStep(b.ofReceivers(self.SpanReaderActive).Each().Sum(promql.Job))).set(unit(unitCount)).noValue(notUsed),
		b.bars("Evicted traces", "Number of traces that were affected by a receiver's memory limits. Evicting traces without turns is "+
			"usually harmless."+allReceivers+" The state says what an eviction can cost:\n\n"+
			"- **Finished**: a user rating that arrives later cannot be matched with the trace.\n"+
			"- **Recent**: spans that arrive late cannot be matched with the trace.\n"+
			"- **Open**: the trace was counted before its parent span arrived.").
			series("{{state}}", b.received(self.EvictedTraces, promql.Interval, self.EvictedTraces.Labels...)).noValue(notUsed),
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
		b.table("Partition status", "Status of each partition (a subset of the events that has its own stream and exporters). \"Lag\" is "+
			"the number of unread messages for the exporter that is furthest ahead. \"Misplaced\" is the number of events that this "+
			"partition counted although they belong to another partition. It should be 0.").
			key("Partition", promql.Partition).
			column("Total partitions", all.Of(self.Partitions).Each().Max(promql.Partition)).
			column("Ready exporters", all.Of(self.Ready).Each().Sum(promql.Partition), yesIsGood[:2]...).
			column("Lag", all.Of(self.Lag).Each().Min(promql.Partition)).
			column("Misplaced", all.Of(self.Misplaced).Increase(promql.Range).Sum(promql.Partition), anyIsBad...).
			noValue("No partitions, or no exporter is reachable"),
		b.table("Risky NATS settings", "Lists the settings of the stream or the NATS server that could cause events to be lost. The file "+
			"deploy/nats/README.md explains these settings.").
			key("Setting", self.Advice.Label("setting"), minWidth(100)).
			key("Instance", promql.Instance, minWidth(150)).
			column("At risk", b.of(self.Advice).Each().Max(self.Advice.Label("setting"), promql.Instance).Where(">", 0), yesNo).
			noValue("No risky settings found"),
	)
	b.line(6, b.sampleChart("NATS clock offset", "Time on the NATS server minus the time on each exporter's host. The offset should be "+
		"close to 0, because the exporter uses the NATS server's clock to decide when chats close and days end. The dashed horizontal "+
		"lines are the alert thresholds.").
		series(instanceLegend, b.of(self.BrokerClock).EachOver("last_over_time", promql.Interval).Max(promql.Instance)).limitLine(clock).
		set(thresholds("transparent", thresholdStep{-clock.Critical, negative}, thresholdStep{clock.Critical, negative})[1]).
		set(unit(unitSeconds), anyMinimum()).chart(func(c *timeseries.FieldConfig) { c.AxisSoftMin = new(-1.1 * clock.Critical) }).
		noValue(noSamples))
}
