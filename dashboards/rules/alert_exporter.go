package rules

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Template fragments for alert texts. jobText names the job and any partition, and instanceText
// names a single process.
const (
	jobText      = `{{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}`
	instanceText = "{{ $labels.instance }} of " + jobText
)

// scrapeGapTolerance is how long a gauge keeps its last value when scrapes fail, so that a failed
// scrape does not resolve an alert.
const scrapeGapTolerance = 5 * minute

// last returns a gauge's latest value for each process, tolerating failed scrapes.
func (sel selection) last(d *metric.Def) promql.Expr {
	return sel.scope.Of(d).EachOver("last_over_time", scrapeGapTolerance.window())
}

// disappeared returns a query for the installations whose processes have all gone. An installation counts
// as gone if it was scraped earlier, but in at most three of the last ten minutes.
//
// Counting minutes keeps the alert firing while a process is in a crash loop. A healthy process is
// scraped for more than three minutes before the alert's pending period ends. This holds both for a
// new process and after a Prometheus restart, when scraping takes up to five minutes to resume.
//
// Labels such as node or the chart's version change in a restart. An installation has therefore only been
// relabeled if its job has as many installations as it has ever had for ten minutes.
func (sel selection) disappeared(process promql.Selector, s Recent) promql.Expr {
	const lately = 10 * minute
	installations := func(e promql.Expr) promql.Expr { return e.Aggregate("group", sel.perInstallation()...) }
	present := installations(process.Each()).Over("count_over_time", lately.window(), minute.window()).Where(">", 3)
	before := installations(process.Ago(lately.window()).EachOver("last_over_time", s.Lookback.window()))

	location := sel.cfg.location()
	lasting := installations(process.Each().And(process.Ago(lately.window()).Each()))
	most := lasting.Aggregate("count", location...).Over("max_over_time", s.Lookback.window(), (5 * minute).window())
	relabeled := present.Aggregate("count", location...).Compare(">=", most)
	return before.Unless(present).Unless(relabeled, location...)
}

// exporterAlerts returns the alerts on the exporter itself.
func exporterAlerts() []alertSpec {
	return []alertSpec{
		singleRule("BotExporterDown", Recent{
			Common: Common{Severity: critical, For: 5 * minute}, Lookback: day,
		}, func(sel selection, s Recent) promql.Expr {
			ready := sel.scope.Of(self.Ready)
			return sel.disappeared(ready, s).Or(ready.EachOver("last_over_time", s.Lookback.window()).Aggregate("absent"))
		}, Alert{
			OnError:   true,             // only this alert fires if Grafana cannot reach Prometheus
			Dashboard: []metric.Label{}, // link without a job filter, because absent() returns no job label
			Summary: "Prometheus cannot scrape any exporter{{ if index $labels \"job\" }} of job " +
				"{{ index $labels \"job\" }}{{ end }}: KPIs are missing, and KPI alerts cannot fire.",
			Description: "Prometheus is getting no metrics from any exporter. They may be down, restarting repeatedly or unreachable.",
			Meaning: "Prometheus cannot scrape any exporter of a job. The condition becomes true after about 7 minutes without a scrape, " +
				"so with for: 5m the alert fires after about 12 minutes.",
			Threshold: "none of a job's exporters could be scraped for most of the last 10m. Only jobs that had an exporter " +
				"in the last {lookback} are checked. The alert also fires if Prometheus scraped no exporter at all in " +
				"the last {lookback}",
		}),
		singleRule("BotExporterNotReady", Common{Severity: critical, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			ready := sel.scope.Of(self.Ready).EachOver("max_over_time", scrapeGapTolerance.window())
			return ready.Max(sel.perInstallation(promql.Partition)...).Where("==", 0)
		}, Alert{
			Summary: "No exporter of " + jobText + " has been ready for {for:amount}: KPIs are missing or not " +
				"updating.",
			Description: "Every exporter is connecting to NATS, catching up with the stream, or " +
				"unable to use the stream. New KPI alerts cannot fire until an exporter is ready.",
			Meaning: "The exporters of a job are running, but none of them is ready. KPIs are missing or not updating.",
			Threshold: "none of a job's exporters is ready. If the events are split into partitions, each partition is " +
				"checked separately",
		}),
		alert("BotReceiverDown", Recent{Common: Common{Severity: critical, For: 5 * minute}, Lookback: day}, receiverDown),
		// BotPartitionMissing also fires for a partition whose exporter is not scraped at all,
		// because the other exporters report how many partitions there should be.
		singleRule("BotPartitionMissing", Common{Severity: critical, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			// The partitions of one job can run in several namespaces or clusters.
			ready := sel.last(self.Ready).Max(promql.Job, promql.Partition).Sum(promql.Job)
			partitions := sel.last(self.Partitions).Max(promql.Job)
			affected := sel.last(self.Partitions).CompareOn("==", partitions, promql.Job).Aggregate("group", sel.perInstallation()...)
			return affected.MulCopying(nil, partitions.Sub(ready).Where(">", 0), promql.Job)
		}, Alert{
			Summary: "Job {{ $labels.job }}: no exporter is ready for {{ $value }} of its partitions, so KPIs are too low.",
			Description: "The affected partitions have had no ready exporter for {for:amount}. Their values stay frozen for an " +
				"hour, and are then missing from all KPIs.",
			Meaning: "The events are split into partitions, and at least one partition has no ready exporter. KPIs are too " +
				"low.",
			Threshold: "at least one of the configured partitions has no ready exporter",
		}),
		// BotPartitionsMixed fires if the exporters of one job disagree on the number of
		// partitions. This happens after an incomplete repartitioning, or if one of them reads the
		// whole stream.
		singleRule("BotPartitionsMixed", Common{Severity: warning, For: 10 * minute}, func(sel selection, s Common) promql.Expr {
			partitions := sel.last(self.Partitions)
			most := partitions.Max(sel.perInstallation()...)
			mixed := most.Compare(">", partitions.Min(sel.perInstallation()...))
			// A namespace or cluster that has only some of the partitions shares the stream with others.
			present := partitions.Max(sel.perInstallation(promql.Partition)...).Aggregate("count", sel.perInstallation()...)
			shared := most.Compare(">", present)
			return mixed.Or(shared.CompareOn(">", shared.Min(promql.Job), promql.Job))
		}, Alert{
			Summary: "Job {{ $labels.job }}: the exporters disagree on the number of partitions, so KPIs may be wrong.",
			Description: "The exporters have different partition counts in their --partition flags. Some " +
				"events may not be counted at all, and others may be counted twice.",
			Meaning:   "The exporters of one job disagree on the number of partitions, so events may be missed or counted twice.",
			Threshold: "the exporters of a job report different numbers of partitions",
		}),
		singleRule("BotEventsMisplaced", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, countAbove(collectors.All(self.Misplaced)), Alert{
			Summary: "Job {{ $labels.job }}: events arrived in the wrong partition (about {{ $value | printf \"%.0f\" }} in " +
				"the last {window:words}), so users may be counted twice.",
			Description: "Each event is still counted once, but a user or chat with events in two partitions is counted twice. " +
				"Either the subject mappings of the NATS servers do not match --partition, or an event's subject " +
				"contains the wrong bot or channel.",
			Meaning:   "Events arrive in the wrong partition, so some users and chats may be counted twice.",
			Threshold: "more than {above} events arrived in the wrong partition in the last {window}",
		}),
		singleRule("BotCountedTwice", Common{Severity: warning, For: 5 * minute}, countedTwice, Alert{
			Summary: "Job {{ $labels.job }}: the dashboards are adding up {{ $value }} replicas, so KPIs are too high.",
			Description: "Several targets appear to count the same stream. " +
				"Add the labels in which they differ to replica_labels, and regenerate the rules and dashboards.",
			Meaning:   "KPIs are too high, because several targets count the same events and the dashboards add up their values.",
			Threshold: "targets have the same first event, and differ in a label other than `instance`, `pod` and `replica_labels`",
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
			Summary: "Exporter " + instanceText + " lost its saved counters and started over: totals that span " +
				"the restart may be far too high.",
			Description: "In the last {lookback:words}, the exporter started counting from a different " +
				"first event than before. Its counters decreased. Prometheus treats a decrease as a counter reset, so it " +
				"adds the earlier events a second time.",
			Meaning: "An exporter lost its saved counters and started over with a stream that no longer contains all earlier " +
				"events. Totals may be far too high for time ranges that include the restart.",
			Threshold: "the timestamp of the first event that an exporter counted changed in the last {lookback}. That " +
				"timestamp normally never changes",
		}),
		singleRule("BotStreamIdentityBroken", Common{Severity: critical, For: minute}, func(sel selection, s Common) promql.Expr {
			field := self.Mismatch.Label("field")
			return sel.last(self.Mismatch).Max(sel.perInstallation(field)...).Where(">", 0)
		}, Alert{
			Summary: "Job {{ $labels.job }}: the NATS stream does not match the exporter's checkpoint, so the exporter has " +
				"stopped counting events.",
			Description: "The stream differs from the checkpoint (the saved counters and stream position) in the field " +
				"\"{{ $labels.field }}\". The exporter serves no KPIs until you resolve the mismatch as described in the " +
				"runbook.",
			Meaning: "The NATS stream no longer matches the exporter's checkpoint (its saved counters and stream position). " +
				"The stream was probably deleted, replaced, restored or rolled back.",
			Threshold: "an exporter reports that the NATS stream no longer matches its saved position",
		}),
		singleRule("BotBrokerLostMessages", Count{
			Common: Common{Severity: warning}, Window: hour, Above: 0,
		}, countAbove(collectors.All(self.BrokerLost)), Alert{
			Summary: "Job {{ $labels.job }}: the NATS server lost its newest messages (about {{ $value | printf \"%.0f\" }} " +
				"in the last {window:words}), so KPIs may be too low.",
			Description: "The usual cause is a power failure. The number includes only messages that the exporter had already " +
				"counted, and they remain in the KPIs. An unknown number of unread messages may also be lost, and their " +
				"events will never be counted.",
			Meaning: "The NATS server lost the newest messages in the stream, usually in a power failure. The exporter has " +
				"resumed counting automatically.",
			Threshold: "NATS lost more than {above} messages in the last {window}. Only messages that the exporter had " +
				"already counted are included",
		}),
		singleRule("BotExporterLagging", Lag{
			Common: Common{Severity: warning, For: 10 * minute}, Above: 10_000, Stuck: 15 * minute,
		}, func(sel selection, s Lag) promql.Expr {
			stuck := sel.scope.Of(self.AppliedSequence).EachOver("changes", s.Stuck.window()).Where("==", 0)
			return sel.last(self.Lag).Where(">", s.Above).Or(sel.last(self.Lag).Where(">", 0).And(stuck))
		}, Alert{
			Summary: "Exporter " + instanceText + " is behind the NATS stream (message backlog {{ $value | humanize }}): " +
				"KPIs are out of date.",
			Description: "The exporter has not yet processed all messages in the stream. The threshold is a backlog of {above} " +
				"messages, or any backlog if the exporter has made no progress for {stuck:amount}.",
			Meaning: "The exporter has a backlog of unprocessed messages, so the KPIs are out of date.",
			Threshold: "the backlog is above {above} messages. A smaller backlog also triggers the alert if the exporter has " +
				"made no progress for {stuck}",
		}),
		singleRule("BotCheckpointStale", Age{
			Common: Common{Severity: warning, For: 5 * minute}, Above: 5 * minute,
		}, func(sel selection, s Age) promql.Expr {
			return sel.last(self.CheckpointAge).Where(">", s.Above.seconds())
		}, Alert{
			Summary: "Exporter " + instanceText + ": the last checkpoint is {{ $value | humanizeDuration }} old " +
				"(threshold {above:amount}).",
			Description: "The exporter is not saving its counters to disk. After a crash, it would have to reprocess all messages " +
				"since the last checkpoint. That works only if the stream still contains those messages.",
			Meaning:   "The exporter is not writing checkpoints, which save its counters and stream position to disk.",
			Threshold: "the exporter last saved its counters to disk more than {above} ago",
		}),
		alert("BotReplicasDiverged", Common{Severity: warning, For: 5 * minute}, replicasDiverged),
		singleRule("BotConfigReloadFailed", Common{Severity: warning, For: 5 * minute},
			func(sel selection, s Common) promql.Expr { return sel.last(self.ConfigReloaded).Where("==", 0) }, Alert{
				Summary: "Exporter " + instanceText + " failed to reload its configuration file: the next restart may fail.",
				Description: "The exporter could not read or apply its configuration file, and is still using the previous " +
					"configuration. Fix the file before the exporter restarts.",
				Meaning:   "The exporter failed to reload its configuration file, and is still using the previous configuration.",
				Threshold: "the last configuration reload failed",
			}),
		alert("BotBrokerClockOff", Age{
			Common: Common{Severity: warning, For: 10 * minute}, Above: minute,
		}, func(sel selection, s Age) {
			a := Alert{
				Expr: sel.last(self.BrokerClock).Func("abs").Where(">", s.Above.seconds()),
				Summary: "Exporter " + instanceText + ": its clock and the NATS server's clock differ by " +
					"{{ $value | humanizeDuration }} (threshold {above:amount}).",
				Description: "One of the two clocks is wrong. The exporter uses the NATS server's timestamps to place events in time, " +
					"so event times may be wrong.",
				Meaning: "The clock of the NATS server or the exporter is wrong. The alert also fires after a NATS server's " +
					"clock that was ahead has been set back.",
				Threshold: "the clocks of the NATS server and the exporter differ by more than {above}",
			}
			sel.addAlert(a)
			s.For = 0 // fire at once: unlike a measured clock offset, a stalled clock cannot be a false reading
			a.Suffix = "stalled"
			a.Settings = s
			a.Labels = map[string]string{"state": "stalled"}
			a.Expr = sel.last(self.StalledUntil).Compare(">", promql.Time().Add(promql.Number(s.Above.seconds())))
			a.Summary = "Exporter " + instanceText + ": no chats will close until {{ $value | humanizeTimestamp }}, because " +
				"the NATS server's clock was ahead."
			a.Description = "NATS stored messages with future timestamps before its clock was corrected. Until real time reaches " +
				"{{ $value | humanizeTimestamp }}, the exporter does not close chats, start a new day, or remove users " +
				"from rolling windows. Message totals still update."
			a.Threshold = "the NATS server's clock was ahead and has been set back. The exporter must have processed a message " +
				"whose timestamp is still more than {above} in the future"
			sel.addAlert(a)
		}),
		singleRule("BotStreamUnread", Common{Severity: critical, For: 5 * minute}, func(sel selection, s Common) promql.Expr {
			setting := self.Advice.Label("setting")
			return sel.scope.Of(self.Advice).Is(setting, "subjects", "origin", self.AdviceWaiting, self.AdviceClock).
				EachOver("last_over_time", scrapeGapTolerance.window()).Max(sel.perInstallation(setting, self.Advice.Label("stream"))...).
				Where(">", 0)
		}, Alert{
			Summary: "Job {{ $labels.job }}: the exporter is not receiving all events that bots publish, so KPIs are too low " +
				`or not updating.{{ with index $labels "stream" }} Check the stream {{ . }}.{{ end }}` +
				`{{ if eq $labels.setting "` + self.AdviceWaiting + `" }} All KPI alerts are blind until it is back.{{ end }}`,
			Description: "The exporter reports the problem \"{{ $labels.setting }}\" for a NATS stream. Its status page has the details, " +
				"and the runbook has the remedy.",
			Meaning: "Published events do not reach the exporter. The stream may not be configured to store the NATS " +
				"subjects that the exporter reads. If the stream copies its messages from another stream, the copying " +
				"may have stopped or be skipping messages. One stream of a list may be unreachable, or have a wrong clock.",
			Threshold: "an exporter reports that a stream does not store the expected subjects, fails to copy messages " +
				"from another stream, or disturbs a list of streams through an outage or a wrong clock",
		}),
		alert("BotSeriesNearLimit", Usage{Common: Common{Severity: warning, For: 15 * minute}, Above: 0.9}, seriesMissing),
	}
}

// receiverDown adds the rules of BotReceiverDown. The first rule fires if events are being rejected,
// and the second rule warns before the embedded NATS server rejects them.
func receiverDown(sel selection, s Recent) {
	// Receivers come and go with their load, and need no replica_labels, because no KPI adds them up.
	sel.scope.Replicas = append(slices.Clone(sel.scope.Replicas), "node")
	received := sel.scope.Of(self.ReceivedEvents)
	// Receivers that run inside an exporter are excluded, because BotExporterDown covers them.
	exporter := sel.scope.Of(self.Ready).EachOver("last_over_time", s.Lookback.window()).Aggregate("group", sel.perInstallation()...)
	refused := sel.scope.Of(self.ReceiverRejected).Is(self.ReceiverRejected.Label("reason"), "not_stored")
	grows := func(counter promql.Selector) promql.Expr {
		return counter.Increase(scrapeGapTolerance.window()).Sum(sel.perInstallation()...).Where(">", 0)
	}
	sel.addAlert(Alert{
		Expr: sel.disappeared(received, s).Unless(exporter).
			Or(grows(refused).Unless(grows(received))),
		Dashboard: []metric.Label{}, // link without a job filter, because the dashboard lists only exporter jobs
		Summary: "The receiver of job {{ $labels.job }} is not accepting events: events that bots send over HTTP are " +
			"missing from the KPIs.",
		Description: "Either Prometheus cannot scrape the receiver, or the receiver is failing to " +
			"store any events in NATS.",
		Meaning: "The receiver, which accepts events over HTTP, is down or cannot store events in NATS. The alert also warns " +
			"before the embedded NATS server runs out of storage.",
		Threshold: "none of a job's standalone receivers could be scraped for most of the last 10m. The alert also fires " +
			"if every attempt by a job's receivers to store events failed in the last 5m",
	})
	s.Common = lowered(s.Common)
	sel.addAlert(Alert{
		Suffix: "storage", Settings: s, Labels: map[string]string{"state": "low_storage"},
		Expr:    sel.last(self.StorageRatio).Where(">", self.StorageWarningRatio),
		Summary: "Exporter " + instanceText + ": the embedded NATS server is running out of storage.",
		Description: "The exporter could not make room, or had to drop events that earlier backups need. The server refuses new events " +
			"when it is full. Free or add disk space, and take a new backup.",
		Meaning: "The embedded NATS server is running out of storage, and refuses new events when it is full.",
		Threshold: "the embedded NATS server has used more than " + formatPercent(self.StorageWarningRatio) + " of its storage, " +
			"or has dropped recent events in the last day",
	})
}

// countedTwice returns the number of targets that count the same stream and that the dashboards add up.
func countedTwice(sel selection, _ Common) promql.Expr {
	perStream := sel.cfg.location()
	if !slices.Contains(sel.scope.Replicas, promql.Partition.Name) {
		perStream = append(perStream, promql.Partition)
	}
	firstEvents := sel.scope.Of(self.FirstEvent).LastOverTime(scrapeGapTolerance.window()).Where(">", 0)
	return firstEvents.MostEqual(perStream...).Where(">", 1)
}

// replicasDiverged adds the rules of BotReplicasDiverged.
func replicasDiverged(sel selection, _ Common) {
	sel.addAlert(Alert{
		Expr:        divergence(sel),
		Summary:     "Job {{ $labels.job }}: replicas counted differently, so their KPIs may disagree.",
		Description: "The replicas differ at message {{ $value }} of the stream.",
		Meaning:     "Two replicas got different results from the same messages, or do not read the same messages.",
		Threshold:   "replicas have different states, or stay at different positions",
	})

	firstEvents := sel.scope.Of(self.FirstEvent).Each().Where(">", 0)
	perStream := sel.perInstallation(promql.Partition)
	sel.addAlert(Alert{
		Suffix: "streams", Labels: map[string]string{"state": "different_streams"},
		Expr:    firstEvents.Max(perStream...).Compare(">", firstEvents.Min(perStream...)),
		Summary: "Job {{ $labels.job }}: exporters with the same labels read different streams, or one of them started without a backup.",
		Description: "They count as replicas, so only one of them is in the KPIs. If they read different streams, give them " +
			"different target labels. Otherwise, copy the state of the older replica.",
		Meaning:   "Exporters that count as replicas did not start with the same event.",
		Threshold: "targets that differ only in `instance`, `pod` and `replica_labels` have different first events",
	})
}

// divergence returns the stream position at which replicas disagree.
func divergence(sel selection) promql.Expr {
	// Replicas reach a position at different times, so each exporter exposes its last 16 hashes. The label basis identifies
	// the stream, so replicas in other namespaces and clusters are comparable.
	slot := append([]metric.Label{promql.Job}, self.Digest.Labels...)
	digests := sel.scope.Of(self.Digest).Each()
	sequences := sel.scope.Of(self.DigestSequence).Each()
	differ := digests.Aggregate("stddev", slot...).Where(">", 0)
	same := sequences.Aggregate("stddev", slot...).Where("==", 0)
	diverged := sequences.And(differ.And(same), slot...).Min(sel.perInstallation(self.Digest.Label("basis"))...)

	// Exporters of different streams can look like replicas. No other alert would notice if one of them failed.
	perStream := sel.perInstallation(promql.Partition)
	position := sel.scope.Of(self.AppliedSequence)
	ready := sel.scope.Of(self.Ready).Each().Where("==", 1)
	passed := position.EachOver("min_over_time", promql.For(10*time.Minute)).And(ready).Max(perStream...)
	behind := position.Each().And(ready).Min(perStream...).Compare("<", passed)
	return diverged.Or(behind.Min(sel.perInstallation()...))
}

// seriesMissing adds the rules of BotSeriesNearLimit, which warn that series will be or are missing from Prometheus.
func seriesMissing(sel selection, s Usage) {
	sel.addAlert(Alert{
		Expr: sel.last(self.Series).Div(sel.last(self.SeriesLimit)).Where(">", s.Above),
		Summary: "Exporter " + instanceText + ": the KPI metrics use {{ $value | humanizePercentage }} of the series " +
			"limit (threshold {above:percent}).",
		Description: "When the exporter reaches 100% of its limits.series setting, it counts new bots, channels and other " +
			"label values together as __other__.",
		Meaning: "The number of KPI series is close to the exporter's series limit. At the limit, new label values are " +
			"counted together as `__other__`.",
		Threshold: "the number of KPI series is above {above:percent} of the limit in `limits.series`",
	})

	// The exporter creates both metrics with a bot's first event.
	counter := sel.last(collectors.Questions)
	classic := sel.scope.Of(collectors.ResponseTime).Count().EachOver("last_over_time", scrapeGapTolerance.window())
	perStream := sel.perInstallation(promql.Partition)
	s.Severity = warning
	sel.addAlert(Alert{
		Suffix: "histograms", Module: "exporter", Settings: s, Labels: map[string]string{"state": "no_classic_histograms"},
		Expr:    counter.Unless(classic, perStream...).Aggregate("group", sel.perInstallation()...),
		Summary: "Job {{ $labels.job }}: Prometheus stores no classic histograms, so BotSilent and other alerts cannot fire.",
		Description: "Prometheus probably scrapes only native histograms. Add always_scrape_classic_histograms: true to the " +
			"scrape job. In Prometheus 2, the setting is scrape_classic_histograms.",
		Meaning:   "Prometheus does not store the classic histogram series that several alerts and panels need.",
		Threshold: "Prometheus has the exporter's counters, but not the classic series of its histograms",
	})

	messages := sel.scope.Series(collectors.UserMessageCount.Numerator.Series[0]).EachOver("last_over_time", scrapeGapTolerance.window())
	gauges := sel.last(collectors.Silence).And(sel.last(collectors.BaselineDeviation), perStream...)
	sel.addAlert(Alert{
		Suffix: "gauges", Module: "exporter", Settings: s, Labels: map[string]string{"state": "no_gauges"},
		Expr:        messages.Where(">", 0).Unless(gauges, perStream...).Aggregate("group", sel.perInstallation()...),
		Summary:     "Job {{ $labels.job }}: Prometheus lacks the exporter's gauges, so BotTrafficStopped and other alerts cannot fire.",
		Description: "The exporter is older than the rules, or the scrape job drops series.",
		Meaning:     "Prometheus does not have the gauges that `BotTrafficStopped` and the comparisons with usual values read.",
		Threshold:   "Prometheus has user messages, but not the gauges for alerts",
	})
}
