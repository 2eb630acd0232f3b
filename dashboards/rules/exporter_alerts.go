package rules

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Template fragments for alert texts. jobText names the job and any partition, and instanceText
// names a single process.
const (
	jobText      = `{{ with index $labels "partition" }}partition {{ . }} of {{ end }}{{ $labels.job }}`
	instanceText = "{{ $labels.instance }} of " + jobText
)

// scrapeGapTolerance is how long a gauge keeps its last value when scrapes fail, so that a failed
// scrape does not resolve an alert.
const scrapeGapTolerance = 5 * minute

// last returns a gauge's latest value for each process, tolerating failed scrapes.
func (sel selection) last(d *metric.Def) promql.Expr {
	return sel.scope.Of(d).EachOver("last_over_time", scrapeGapTolerance.window())
}

// disappearedJobs returns a query for Prometheus jobs whose processes have all gone. A job counts
// as gone if it was scraped earlier, but in at most three of the last ten minutes.
//
// Counting minutes keeps the alert firing while a process is in a crash loop. A healthy process is
// scraped for more than three minutes before the alert's pending period ends. This holds both for a
// new process and after a Prometheus restart, when scraping takes up to five minutes to resume.
func disappearedJobs(process promql.Selector, s Recent) promql.Expr {
	presentMinutes := process.Each().Aggregate("group", promql.Job).
		Over("count_over_time", promql.For(10*time.Minute), promql.For(time.Minute))
	before := process.Ago(promql.For(10*time.Minute)).EachOver("last_over_time", s.Lookback.window()).Aggregate("group", promql.Job)
	return before.Unless(presentMinutes.Where(">", 3))
}

// exporterAlerts returns the alerts on the exporter itself.
func exporterAlerts() []alertSpec {
	return []alertSpec{
		singleRule("BotExporterDown", Recent{
			Common: Common{Severity: critical, For: 5 * minute}, Lookback: day,
		}, func(sel selection, s Recent) promql.Expr {
			ready := sel.scope.Of(self.Ready)
			return disappearedJobs(ready, s).Or(ready.EachOver("last_over_time", s.Lookback.window()).Aggregate("absent"))
		}, Alert{
			OnError:   true,             // only this alert fires if Grafana cannot reach Prometheus
			Dashboard: []metric.Label{}, // link without a job filter, because absent() returns no job label
			Summary: "No exporter{{ if index $labels \"job\" }} of {{ index $labels \"job\" }}{{ end }} can be scraped: there are no KPIs, " +
				"and no alerts on them.",
			Description: "Prometheus gets no metrics from any exporter{{ if index $labels \"job\" }} of {{ index $labels \"job\" }}, although it " +
				"did before{{ end }}.",
			Meaning:   "Prometheus cannot scrape any exporter of a job.",
			Threshold: "no exporter in most of the last 10 minutes",
		}),
		singleRule("BotExporterNotReady", Common{Severity: critical, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			return sel.scope.Of(self.Ready).EachOver("max_over_time", scrapeGapTolerance.window()).Max(promql.Job, promql.Partition).Where("==", 0)
		}, Alert{
			Summary: "No exporter of " + jobText + " has been ready for {for:amount}: KPIs are missing or stand still.",
			Description: "For {for:amount}, each exporter of " + jobText +
				" has been connecting, catching up or without a stream. KPIs are missing or stand still, and KPI alerts do not start.",
			Meaning:   "No replica follows the stream.",
			Threshold: "no replica is ready",
		}),
		// Receivers that run inside an exporter are excluded, because BotExporterDown covers them.
		singleRule("BotReceiverDown", Recent{
			Common: Common{Severity: critical, For: 5 * minute}, Lookback: day,
		}, func(sel selection, s Recent) promql.Expr {
			received := sel.scope.Of(self.ReceivedEvents)
			exporter := sel.scope.Of(self.Ready).EachOver("last_over_time", s.Lookback.window()).Aggregate("group", promql.Job)
			refused := sel.scope.Of(self.ReceiverRejected).Is(self.ReceiverRejected.Labels[0], "not_stored")
			return disappearedJobs(received, s).Unless(exporter).
				Or(refused.Increase(scrapeGapTolerance.window()).Sum(promql.Job).Where(">", 0).
					Unless(received.Increase(scrapeGapTolerance.window()).Sum(promql.Job).Where(">", 0)))
		}, Alert{
			Dashboard:   []metric.Label{}, // link without a job filter, because the dashboard lists only exporter jobs
			Summary:     "{{ $labels.job }} takes no events: what bots send over HTTP is missing from all KPIs.",
			Description: "Prometheus cannot scrape the receiver of {{ $labels.job }}, or it stores none of the events that it gets.",
			Meaning:     "Bots cannot send events over HTTP.",
			Threshold:   "no receiver in most of the last 10 minutes, or one that stores nothing of what it gets",
		}),
		// BotPartitionMissing also fires for a partition whose exporter is not scraped at all,
		// because the other exporters report how many partitions there should be.
		singleRule("BotPartitionMissing", Common{Severity: critical, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			ready := sel.last(self.Ready).Max(promql.Job, promql.Partition).Sum(promql.Job)
			return sel.last(self.Partitions).Max(promql.Job).Sub(ready).Where(">", 0)
		}, Alert{
			Summary: "Partitions of {{ $labels.job }} without an exporter that is ready: {{ $value }}. KPIs are too low.",
			Description: "For {for:amount}, no exporter has been ready for {{ $value }} of the partitions of {{ $labels.job }}. What they counted " +
				"stands still for an hour and is then missing from all KPIs.",
			Meaning:   "Fewer partitions are counted than there are.",
			Threshold: "a partition has no exporter that is ready",
		}),
		// BotPartitionsMixed fires if the exporters of one job disagree on the number of
		// partitions. This happens after an incomplete repartitioning, or if one of them reads the
		// whole stream.
		singleRule("BotPartitionsMixed", Common{Severity: warning, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			return sel.last(self.Partitions).Max(promql.Job).Compare(">", sel.last(self.Partitions).Min(promql.Job))
		}, Alert{
			Summary: "The exporters of {{ $labels.job }} expect different numbers of partitions: KPIs are too low.",
			Description: "Not all exporters of {{ $labels.job }} expect the same number of partitions. Parts of the events are counted by none of " +
				"them, or by two.",
			Meaning:   "Exporters of one job expect different numbers of partitions.",
			Threshold: "exporters of one job expect different numbers of partitions",
		}),
		singleRule("BotEventsMisplaced", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, countAbove(collectors.All(self.Misplaced)), Alert{
			Summary: "About {{ $value | printf \"%.0f\" }} events of {{ $labels.job }} were counted in the wrong partition: people may count twice.",
			Description: "In the last {window:words}, about {{ $value | printf \"%.0f\" }} events of {{ $labels.job }} were in another partition " +
				"than the one where they belong. Each counts, but users and chats that are spread over two partitions count twice. " +
				"The servers' mappings and --partition do not fit, or a bot publishes events under the name of another.",
			Meaning:   "Events are in another partition than the one where they belong.",
			Threshold: "more than {above} in {window}",
		}),
		// BotCountedTwice detects replicas, which are targets that differ only in their address.
		// Unless replica_labels is configured, queries add up the replicas and count every event
		// twice.
		singleRule("BotCountedTwice", Common{Severity: warning, For: 5 * minute}, func(sel selection, s Common) promql.Expr {
			if len(sel.scope.Replicas) > 0 {
				return promql.Expr{}
			}
			return sel.last(self.Ready).Without("count", promql.Instance, metric.Label{Name: "pod"}).Where(">", 1)
		}, Alert{
			Summary: "{{ $labels.job }} has {{ $value }} replicas, and dashboards and alerts add up their numbers: KPIs are too high.",
			Description: "{{ $value }} exporters of {{ $labels.job }} differ in nothing but their address, so they read the same stream. Rules " +
				"and dashboards that were generated with replica_labels count them once.",
			Meaning:   "Replicas are counted as often as there are.",
			Threshold: "more than one exporter with the same target labels",
		}),
		singleRule("BotCountedAnew", Recent{
			Common: Common{Severity: warning}, Lookback: day,
		}, func(sel selection, s Recent) promql.Expr {
			began := func(function string) promql.Expr {
				return sel.scope.Of(self.FirstEvent).Each().Where(">", 0).Over(function, s.Lookback.window(), promql.For(time.Minute))
			}
			// Avoid changes(), because VictoriaMetrics counts the first sample as a change.
			return began("max_over_time").Compare(">", began("min_over_time"))
		}, Alert{
			Summary: instanceText + " lost its state and counted the stream anew: totals over this moment may be far too high.",
			Description: "In the last {lookback:words}, " + instanceText +
				" began to count at another event than before. Its counters fell, which Prometheus takes for a restart from zero.",
			Meaning:   "The state was lost, and the stream no longer holds all that was counted.",
			Threshold: "counters began anew in {lookback}",
		}),
		singleRule("BotStreamIdentityBroken", Common{Severity: critical, For: minute}, func(sel selection, s Common) promql.Expr {
			field := self.Mismatch.Labels[0]
			return sel.last(self.Mismatch).Max(promql.Job, field).Where(">", 0)
		}, Alert{
			Summary: "The stream of {{ $labels.job }} differs in {{ $labels.field }} from the one that was counted: KPIs stopped until " +
				"somebody decides.",
			Description: "The stream that {{ $labels.job }} reads is not the one that its state was counted from: {{ $labels.field }} differs. It " +
				"shows no KPIs until somebody decides how to go on.",
			Meaning:   "The stream was deleted, replaced, restored or rewound.",
			Threshold: "the stream is another one than the one counted",
		}),
		singleRule("BotBrokerLostMessages", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, countAbove(collectors.All(self.BrokerLost)), Alert{
			Summary: "The NATS server of {{ $labels.job }} lost about {{ $value | printf \"%.0f\" }} counted messages: others may be missing for " +
				"good.",
			Description: "In the last {window:words}, the NATS server of {{ $labels.job }} lost the last messages of the stream, about {{ $value " +
				"| printf \"%.0f\" }}; usually the cause is a power cut. " +
				"They stay counted. Messages that it lost before the exporter read them are missing, and nobody knows how many.",
			Meaning:   "The stream lost its last messages, and the exporter resumed after the last one that both have.",
			Threshold: "more than {above} in {window}",
		}),
		singleRule("BotExporterLagging", Lag{
			Common: Common{Severity: warning, For: 10 * minute}, Above: 10_000, Stuck: 15 * minute,
		}, func(sel selection, s Lag) promql.Expr {
			stuck := sel.scope.Of(self.AppliedSequence).EachOver("changes", s.Stuck.window()).Where("==", 0)
			return sel.last(self.Lag).Where(">", s.Above).Or(sel.last(self.Lag).Where(">", 0).And(stuck))
		}, Alert{
			Summary: instanceText + " is {{ $value | humanize }} messages behind the stream: KPIs are out of date.",
			Description: instanceText + " still has to apply {{ $value | humanize }} messages. The limit is {above}, or any number if nothing was " +
				"applied for {stuck:amount}.",
			Meaning:   "Messages on the stream wait to be counted.",
			Threshold: "more than {above} messages, or any without progress in {stuck}",
		}),
		singleRule("BotCheckpointStale", Age{
			Common: Common{Severity: warning, For: 5 * minute}, Above: 5 * minute,
		}, func(sel selection, s Age) promql.Expr {
			return sel.last(self.CheckpointAge).Where(">", s.Above.seconds())
		}, Alert{
			Summary: "The last checkpoint of " + instanceText + " is {{ $value | humanizeDuration }} old: its state is not being saved.",
			Description: instanceText + " saved its state {{ $value | humanizeDuration }} ago. The limit is {above:amount}. After a crash " +
				"it would replay the stream since then, if the stream still has it.",
			Meaning:   "Checkpoints are not being written.",
			Threshold: "older than {above}",
		}),
		// BotReplicasDiverged fires if replicas report different hashes of their state for the same
		// stream sequence number. Replicas reach that number at different times, so each exporter
		// keeps its last 16 hashes exposed.
		singleRule("BotReplicasDiverged", Common{Severity: warning}, func(sel selection, s Common) promql.Expr {
			slot := append([]metric.Label{promql.Job}, self.Digest.Labels...)
			digests, sequences := sel.scope.Of(self.Digest).Each(), sel.scope.Of(self.DigestSequence).Each()
			differ := digests.Aggregate("stddev", slot...).Where(">", 0)
			same := sequences.Aggregate("stddev", slot...).Where("==", 0)
			return sequences.Max(slot...).And(differ).And(same).Min(slot[:2]...)
		}, Alert{
			Summary: "Replicas of {{ $labels.job }} have different states after message {{ $value }}: they counted the same stream differently.",
			Description: "After message {{ $value }}, replicas of {{ $labels.job }} have different states, although they share the stream, the " +
				"configuration and the users' key.",
			Meaning:   "Two replicas that should have the same state do not.",
			Threshold: "two digests of one sequence",
		}),
		singleRule("BotConfigReloadFailed", Common{Severity: warning, For: 5 * minute},
			func(sel selection, s Common) promql.Expr { return sel.last(self.ConfigReloaded).Where("==", 0) }, Alert{
				Summary: instanceText + " could not reload its configuration file: it may not start again.",
				Description: instanceText + " could not read or apply its configuration file, and keeps the previous configuration. " +
					"With the file as it is, it may not start again.",
				Meaning:   "The configuration file could not be reloaded.",
				Threshold: "the last reload failed",
			}),
		alert("BotBrokerClockOff", Age{
			Common: Common{Severity: warning, For: 10 * minute}, Above: minute,
		}, func(sel selection, s Age) {
			a := Alert{
				Expr: sel.last(self.BrokerClock).Func("abs").Where(">", s.Above.seconds()),
				Summary: "The clocks of the NATS server and of " + instanceText +
					" are {{ $value | humanizeDuration }} apart: times of events are not reliable.",
				Description: "The clock of the NATS server and that of " + instanceText +
					" are {{ $value | humanizeDuration }} apart. The limit is {above:amount}.",
				Meaning:   "The clock of the NATS server or of the exporter is wrong, or was.",
				Threshold: "more than {above} apart",
			}
			sel.addAlert(a)
			s.For = 0 // fire at once: unlike a measured clock offset, a stalled clock cannot be a false reading
			a.Suffix, a.Settings, a.Labels = "stalled", s, map[string]string{"state": "stalled"}
			a.Expr = sel.last(self.StalledUntil).Compare(">", promql.Time().Add(promql.Number(s.Above.seconds())))
			a.Summary = "Chats, days and windows of " + instanceText +
				" stand still until {{ $value | humanizeTimestamp }}: the clock of the NATS server was ahead."
			a.Description = "NATS stored messages with a time ahead, and now stores them with the right one. Until {{ $value | humanizeTimestamp " +
				"}}, no chat or day of " + instanceText + " ends, and no user leaves a window. Totals of messages go on."
			a.Threshold = "at once when its times go back, and are more than {above} behind"
			sel.addAlert(a)
		}),
		singleRule("BotStreamUnread", Common{Severity: critical, For: 5 * minute}, func(sel selection, s Common) promql.Expr {
			setting := self.Advice.Labels[0]
			return sel.scope.Of(self.Advice).Is(setting, "subjects", "origin").
				EachOver("last_over_time", scrapeGapTolerance.window()).Max(promql.Job, setting).
				Where(">", 0)
		}, Alert{
			Summary: "{{ $labels.job }} does not get what bots publish ({{ $labels.setting }}): KPIs stand still or are too low.",
			Description: "{{ $labels.job }} follows its stream, but does not get all that bots publish. The runbook explains the setting {{ " +
				"$labels.setting }}. KPIs stand still or are too low while everything seems to work.",
			Meaning:   "The stream has no messages on the subjects that the exporter reads, or does not copy all of its origin.",
			Threshold: "the stream does not get what the exporter is to read",
		}),
		singleRule("BotSeriesNearLimit", Usage{
			Common: Common{Severity: warning, For: 15 * minute}, Above: 0.9,
		}, func(sel selection, s Usage) promql.Expr {
			return sel.last(self.Series).Div(sel.last(self.SeriesLimit)).Where(">", s.Above)
		}, Alert{
			Summary: instanceText + " has used {{ $value | humanizePercentage }} of limits.series: new label values will soon be counted as " +
				"__other__.",
			Description: instanceText + " has {{ $value | humanizePercentage }} of the samples that limits.series allows. " +
				"The limit of the alert is {above:percent}. At 100%, new bots, channels and other label values are counted " +
				"as __other__.",
			Meaning:   "The KPIs have nearly as many samples as they may.",
			Threshold: "more than {above:percent} of `limits.series`",
		}),
	}
}
