# Generated from the metric definitions; do not edit. For settings, see ../README.md.
groups:
  - name: bot-exporter.rules
    interval: 1m
    rules:
      - record: job:bot_exporter_ready:min
        expr: min by (job) (max by (job, partition) (bot_exporter_ready))
      - record: job:bot_exporter_lag_messages:max
        expr: max by (job) (min by (job, partition) (bot_exporter_lag_messages))
  - name: bot-exporter.alerts
    interval: 1m
    rules:
      # Fires if none of a job's exporters could be scraped for most of the last 10m.
      - alert: BotExporterDown
        expr: |-
          group without (instance, partition, pod) (last_over_time(bot_exporter_ready[1d] offset 10m))
          unless count_over_time(group without (instance, partition, pod) (bot_exporter_ready)[10m:1m]) > 3
          unless on (cluster, namespace, job) count by (cluster, namespace, job) (count_over_time(group without (instance, partition, pod) (bot_exporter_ready)[10m:1m]) > 3)
          >= max_over_time(count by (cluster, namespace, job) (group without (instance, partition, pod) (bot_exporter_ready and bot_exporter_ready offset 10m))[1d:5m])
          or absent(last_over_time(bot_exporter_ready[1d]))
        for: 5m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'Prometheus cannot scrape any exporter{{ if index $labels "job" }} of job {{ index $labels "job" }}{{ end }}: KPIs are missing, and KPI alerts cannot fire.'
          description: >-
            Prometheus is getting no metrics from any exporter. They may be down, restarting repeatedly or unreachable.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotExporterDown.md
      # Fires if none of a job's exporters is ready.
      - alert: BotExporterNotReady
        expr: max without (instance, pod) (max_over_time(bot_exporter_ready[5m])) == 0
        for: 10m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'No exporter of {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }} has been ready for 10 minutes: KPIs are missing or not updating.'
          description: >-
            Every exporter is connecting to NATS, catching up with the stream, or unable to use the stream. New KPI alerts cannot fire until an exporter is ready.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotExporterNotReady.md
      # Fires if none of a job's standalone receivers could be scraped for most of the last 10m.
      - alert: BotReceiverDown
        expr: |-
          group without (instance, node, partition, pod, protocol) (last_over_time(bot_exporter_receive_events_total[1d] offset 10m))
          unless count_over_time(group without (instance, node, partition, pod, protocol) (bot_exporter_receive_events_total)[10m:1m]) > 3
          unless on (cluster, namespace, job) count by (cluster, namespace, job) (
            count_over_time(group without (instance, node, partition, pod, protocol) (bot_exporter_receive_events_total)[10m:1m]) > 3
          )
          >= max_over_time(
            count by (cluster, namespace, job) (
              group without (instance, node, partition, pod, protocol) (bot_exporter_receive_events_total and bot_exporter_receive_events_total offset 10m)
            )[1d:5m]
          )
          unless group without (instance, node, partition, pod) (last_over_time(bot_exporter_ready[1d]))
          or sum without (partition, reason) (max without (instance, pod, node) (increase(bot_exporter_receive_refused_total{reason="not_stored"}[5m]))) > 0
          unless sum without (partition, protocol) (max without (instance, pod, node) (increase(bot_exporter_receive_events_total[5m]))) > 0
        for: 5m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'The receiver of job {{ $labels.job }} is not accepting events: events that bots send over HTTP are missing from the KPIs.'
          description: >-
            Either Prometheus cannot scrape the receiver, or the receiver is failing to store any events in NATS.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReceiverDown.md
      # Fires if the embedded NATS server has used more than 95% of its storage, or has dropped recent events in the last day.
      - alert: BotReceiverDown
        expr: last_over_time(bot_exporter_embedded_storage_usage_ratio[5m]) > 0.95
        for: 5m
        labels:
          module: exporter
          severity: warning
          state: low_storage
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}: the embedded NATS server is running out of storage.
          description: >-
            The exporter could not make room, or had to drop events that earlier backups need. The server refuses new events when it is full. Free or add disk
            space, and take a new backup.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReceiverDown.md
      # Fires if at least one of the configured partitions has no ready exporter.
      - alert: BotPartitionMissing
        expr: |-
          group without (instance, partition, pod) (
            last_over_time(bot_exporter_partitions[5m])
            == on (job) group_left () max by (job) (last_over_time(bot_exporter_partitions[5m]))
          )
          * on (job) group_left () (
            max by (job) (last_over_time(bot_exporter_partitions[5m]))
            - sum by (job) (max by (job, partition) (last_over_time(bot_exporter_ready[5m]))) > 0
          )
        for: 10m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'Job {{ $labels.job }}: no exporter is ready for {{ $value }} of its partitions, so KPIs are too low.'
          description: >-
            The affected partitions have had no ready exporter for 10 minutes. Their values stay frozen for an hour, and are then missing from all KPIs.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotPartitionMissing.md
      # Fires if the exporters of a job report different numbers of partitions.
      - alert: BotPartitionsMixed
        expr: |-
          max without (instance, partition, pod) (last_over_time(bot_exporter_partitions[5m]))
          > min without (instance, partition, pod) (last_over_time(bot_exporter_partitions[5m]))
          or max without (instance, partition, pod) (last_over_time(bot_exporter_partitions[5m]))
          > count without (partition) (max without (instance, pod) (last_over_time(bot_exporter_partitions[5m])))
          > on (job) group_left () min by (job) (
            max without (instance, partition, pod) (last_over_time(bot_exporter_partitions[5m]))
            > count without (partition) (max without (instance, pod) (last_over_time(bot_exporter_partitions[5m])))
          )
        for: 10m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: the exporters disagree on the number of partitions, so KPIs may be wrong.'
          description: >-
            The exporters have different partition counts in their --partition flags. Some events may not be counted at all, and others may be counted twice.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotPartitionsMixed.md
      # Fires if more than 0 events arrived in the wrong partition in the last 1h.
      - alert: BotEventsMisplaced
        expr: sum without (partition) (max without (instance, pod) (increase(bot_exporter_misplaced_events_total[1h]))) > 0
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: events arrived in the wrong partition (about {{ $value | printf "%.0f" }} in the last hour), so users may be counted twice.'
          description: >-
            Each event is still counted once, but a user or chat with events in two partitions is counted twice. Either the subject mappings of the NATS servers
            do not match --partition, or an event's subject contains the wrong bot or channel.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotEventsMisplaced.md
      # Fires if targets have the same first event, and differ in a label other than `instance`, `pod` and `replica_labels`.
      - alert: BotCountedTwice
        expr: |-
          max by (cluster, namespace, job, partition) (
            count_values by (cluster, namespace, job, partition) ("value", max without (instance, pod) (last_over_time(bot_exporter_first_event_timestamp_seconds[5m])) > 0)
          ) > 1
        for: 5m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: the dashboards are adding up {{ $value }} replicas, so KPIs are too high.'
          description: >-
            Several targets appear to count the same stream. Add the labels in which they differ to replica_labels, and regenerate the rules and dashboards.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCountedTwice.md
      # Fires if the timestamp of the first event that an exporter counted changed in the last 1d.
      - alert: BotCountedAnew
        expr: |-
          max_over_time((bot_exporter_first_event_timestamp_seconds > 0)[1d:1m])
          > min_over_time((bot_exporter_first_event_timestamp_seconds > 0)[1d:1m])
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }} lost its saved counters and started over: totals that span the
            restart may be far too high.
          description: >-
            In the last day, the exporter started counting from a different first event than before. Its counters decreased. Prometheus treats a decrease as a
            counter reset, so it adds the earlier events a second time.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCountedAnew.md
      # Fires if an exporter reports that the NATS stream no longer matches its saved position.
      - alert: BotStreamIdentityBroken
        expr: max without (instance, partition, pod) (last_over_time(bot_exporter_stream_mismatch[5m])) > 0
        for: 1m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: 'Job {{ $labels.job }}: the NATS stream does not match the exporter''s checkpoint, so the exporter has stopped counting events.'
          description: >-
            The stream differs from the checkpoint (the saved counters and stream position) in the field "{{ $labels.field }}". The exporter serves no KPIs until
            you resolve the mismatch as described in the runbook.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotStreamIdentityBroken.md
      # Fires if NATS lost more than 0 messages in the last 1h.
      - alert: BotBrokerLostMessages
        expr: sum without (partition) (max without (instance, pod) (increase(bot_exporter_broker_lost_messages_total[1h]))) > 0
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: the NATS server lost its newest messages (about {{ $value | printf "%.0f" }} in the last hour), so KPIs may be too low.'
          description: >-
            The usual cause is a power failure. The number includes only messages that the exporter had already counted, and they remain in the KPIs. An unknown
            number of unread messages may also be lost, and their events will never be counted.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotBrokerLostMessages.md
      # Fires if the backlog is above 10000 messages.
      - alert: BotExporterLagging
        expr: |-
          last_over_time(bot_exporter_lag_messages[5m]) > 10000
          or last_over_time(bot_exporter_lag_messages[5m]) > 0 and changes(bot_exporter_applied_sequence[15m]) == 0
        for: 10m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }} is behind the NATS stream (message backlog
            {{ $value | humanize }}): KPIs are out of date.
          description: >-
            The exporter has not yet processed all messages in the stream. The threshold is a backlog of 10000 messages, or any backlog if the exporter has made
            no progress for 15 minutes.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotExporterLagging.md
      # Fires if the exporter last saved its counters to disk more than 5m ago.
      - alert: BotCheckpointStale
        expr: last_over_time(bot_exporter_checkpoint_age_seconds[5m]) > 300
        for: 5m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}: the last checkpoint is {{ $value | humanizeDuration }} old
            (threshold 5 minutes).
          description: >-
            The exporter is not saving its counters to disk. After a crash, it would have to reprocess all messages since the last checkpoint. That works only if
            the stream still contains those messages.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotCheckpointStale.md
      # Fires if replicas have different states, or stay at different positions.
      - alert: BotReplicasDiverged
        expr: |-
          min without (instance, partition, pod, slot) (
            bot_exporter_state_digest_sequence
            and on (job, basis, slot) (
              stddev by (job, basis, slot) (bot_exporter_state_digest) > 0
              and stddev by (job, basis, slot) (bot_exporter_state_digest_sequence) == 0
            )
          )
          or min without (partition) (
            min without (instance, pod) (bot_exporter_applied_sequence and bot_exporter_ready == 1)
            < max without (instance, pod) (min_over_time(bot_exporter_applied_sequence[10m]) and bot_exporter_ready == 1)
          )
        for: 5m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: replicas counted differently, so their KPIs may disagree.'
          description: >-
            The replicas differ at message {{ $value }} of the stream.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReplicasDiverged.md
      # Fires if targets that differ only in `instance`, `pod` and `replica_labels` have different first events.
      - alert: BotReplicasDiverged
        expr: |-
          max without (instance, pod) (bot_exporter_first_event_timestamp_seconds > 0)
          > min without (instance, pod) (bot_exporter_first_event_timestamp_seconds > 0)
        for: 5m
        labels:
          module: exporter
          severity: warning
          state: different_streams
        annotations:
          summary: 'Job {{ $labels.job }}: exporters with the same labels read different streams, or one of them started without a backup.'
          description: >-
            They count as replicas, so only one of them is in the KPIs. If they read different streams, give them different target labels. Otherwise, copy the
            state of the older replica.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReplicasDiverged.md
      # Fires if the last configuration reload failed.
      - alert: BotConfigReloadFailed
        expr: last_over_time(bot_exporter_config_last_reload_successful[5m]) == 0
        for: 5m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }} failed to reload its configuration file: the next restart may
            fail.
          description: >-
            The exporter could not read or apply its configuration file, and is still using the previous configuration. Fix the file before the exporter restarts.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotConfigReloadFailed.md
      # Fires if the clocks of the NATS server and the exporter differ by more than 1m.
      - alert: BotBrokerClockOff
        expr: abs(last_over_time(bot_exporter_broker_clock_offset_seconds[5m])) > 60
        for: 10m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}: its clock and the NATS server's clock differ by
            {{ $value | humanizeDuration }} (threshold 1 minute).
          description: >-
            One of the two clocks is wrong. The exporter uses the NATS server's timestamps to place events in time, so event times may be wrong.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotBrokerClockOff.md
      # Fires if the NATS server's clock was ahead and has been set back.
      - alert: BotBrokerClockOff
        expr: last_over_time(bot_exporter_clock_stalled_until_timestamp_seconds[5m]) > time() + 60
        labels:
          module: exporter
          severity: warning
          state: stalled
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}: no chats will close until {{ $value | humanizeTimestamp }},
            because the NATS server's clock was ahead.
          description: >-
            NATS stored messages with future timestamps before its clock was corrected. Until real time reaches {{ $value | humanizeTimestamp }}, the exporter
            does not close chats, start a new day, or remove users from rolling windows. Message totals still update.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotBrokerClockOff.md
      # Fires if an exporter reports that a stream does not store the expected subjects, fails to copy messages from another stream, or disturbs a list of streams through an outage or a wrong clock.
      - alert: BotStreamUnread
        expr: max without (instance, partition, pod) (last_over_time(bot_exporter_stream_advice{setting=~"subjects|origin|waiting|clock"}[5m])) > 0
        for: 5m
        labels:
          module: exporter
          severity: critical
        annotations:
          summary: >-
            Job {{ $labels.job }}: the exporter is not receiving all events that bots publish, so KPIs are too low or not updating.
            {{- with index $labels "stream" }} Check the stream {{ . }}.{{ end }}{{ if eq $labels.setting "waiting" }} All KPI alerts are blind until it is back.{{ end }}
          description: >-
            The exporter reports the problem "{{ $labels.setting }}" for a NATS stream. Its status page has the details, and the runbook has the remedy.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotStreamUnread.md
      # Fires if the number of KPI series is above 90% of the limit in `limits.series`.
      - alert: BotSeriesNearLimit
        expr: last_over_time(bot_exporter_series[5m]) / last_over_time(bot_exporter_series_limit[5m]) > 0.9
        for: 15m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: >-
            Exporter {{ $labels.instance }} of
            {{ with index $labels "partition" }}partition {{ . }} of {{ end }}job {{ $labels.job }}: the KPI metrics use
            {{ $value | printf "%.2g" | humanizePercentage }} of the series limit (threshold 90%).
          description: >-
            When the exporter reaches 100% of its limits.series setting, it counts new bots, channels and other label values together as __other__.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSeriesNearLimit.md
  - name: bot-exporter.alerts.2
    interval: 1m
    rules:
      # Fires if Prometheus has the exporter's counters, but not the classic series of its histograms.
      - alert: BotSeriesNearLimit
        expr: |-
          group without (bot, channel, instance, partition, pod) (
            last_over_time(bot_questions_total[5m]) unless ignoring (bot, channel, instance, pod, sender) last_over_time(bot_response_seconds_count[5m])
          )
        for: 15m
        labels:
          module: exporter
          severity: warning
          state: no_classic_histograms
        annotations:
          summary: 'Job {{ $labels.job }}: Prometheus stores no classic histograms, so BotSilent and other alerts cannot fire.'
          description: >-
            Prometheus probably scrapes only native histograms. Add always_scrape_classic_histograms: true to the scrape job. In Prometheus 2, the setting is
            scrape_classic_histograms.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSeriesNearLimit.md
      # Fires if Prometheus has user messages, but not the gauges for alerts.
      - alert: BotSeriesNearLimit
        expr: |-
          group without (bot, channel, instance, partition, pod, sender) (
            last_over_time(bot_messages_total{sender="user"}[5m]) > 0
            unless ignoring (bot, channel, instance, pod, sender) (
              last_over_time(bot_silence_seconds[5m]) and ignoring (bot, channel, direction, evaluator, instance, kpi, outcome, pod, segment, tool) last_over_time(
                bot_baseline_deviation[5m]
              )
            )
          )
        for: 15m
        labels:
          module: exporter
          severity: warning
          state: no_gauges
        annotations:
          summary: 'Job {{ $labels.job }}: Prometheus lacks the exporter''s gauges, so BotTrafficStopped and other alerts cannot fire.'
          description: >-
            The exporter is older than the rules, or the scrape job drops series.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?var-job={{ urlquery $labels.job }}&from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSeriesNearLimit.md
      # Fires if the oldest span that no receiver has processed was stored more than 2m ago.
      - alert: BotReceiverLagging
        expr: max without (instance, partition, pod) (last_over_time(bot_exporter_receive_span_lag_seconds[5m])) > 120
        for: 10m
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: the oldest unprocessed span is {{ $value | humanizeDuration }} old (threshold 2 minutes), so chats from traces are counted late.'
          description: >-
            The receivers have stored spans in NATS, but the receiver that derives chats from them is overloaded or stuck. If the span stream deletes these spans
            before they are processed, their chats are lost.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReceiverLagging.md
      # Fires if a job's receivers lost more than 0 spans in the last 1h.
      - alert: BotReceiverLostSpans
        expr: |-
          sum without (instance, partition, pod) (
            sum without (reason) (last_over_time(bot_exporter_receive_lost_spans_total[1h])) > 0
            and last_over_time(process_start_time_seconds[1h]) > time() - 3600
            or sum without (reason) (increase(bot_exporter_receive_lost_spans_total[1h]))
          ) > 0
        labels:
          module: exporter
          severity: warning
        annotations:
          summary: 'Job {{ $labels.job }}: accepted spans were lost, so chats from traces are missing from the KPIs.'
          description: >-
            The receivers lost messages from the span stream (about {{ $value | printf "%.0f" }} in the last hour). Each message can hold several spans. The KPIs
            for this period will stay too low.
            {{- range $k, $v := $labels }}{{ if match `^(cluster|env|environment|namespace|region)$` $k }} {{ title $k }}: {{ $v }}.{{ end }}{{ end }}
          dashboard_url: http://localhost:3000/d/bot-exporter?from=now-3h&to=now
          runbook_url: https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotReceiverLostSpans.md
