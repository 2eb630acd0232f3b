# Example Alertmanager configuration for the bot-exporter alerts. It has three receivers:
#
#   assistant   The team that owns the bot. Gets the alerts on KPIs, such as the handover rate.
#   operations  The team that runs the systems. Gets the alerts on the exporter, NATS, stopped traffic, LLM calls and tool calls.
#   pager       The on-call engineer. Gets every critical alert, in addition to the team's notification.
#
# Under "receivers", uncomment the integrations that you use and fill in your own addresses. Until you do, alerts appear only in
# the Alertmanager web UI.
#
# Dashboard links in notifications point to localhost until you set your Grafana URL. See deploy/prometheus/README.md.
route:
  receiver: assistant
  group_by: [alertname, cluster, namespace, job, bot]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - receiver: pager
      matchers: ['severity="critical"']
      continue: true
    - receiver: operations
      matchers: ['alertname=~"Bot(Exporter|Receiver|Events|Stream|Broker|Checkpoint|Config|Counted|Replicas|Series|Memory|Label|Traffic|Partition|Model|Tool).*"', 'module!~"handover|satisfaction"']
      routes:
        # The alerts for a bot's channels fire and resolve one after another. Collect the warnings in few notifications.
        - matchers: ['severity!="critical"', 'channel!=""']
          group_interval: 30m
          repeat_interval: 24h
        - matchers: ['severity!="critical"']
          repeat_interval: 24h
    - receiver: assistant
      matchers: ['severity!="critical"']
      repeat_interval: 24h
      routes:
        - matchers: ['alertname="BotSegmentUnhealthy"']
          # A problem that affects many segments takes even longer to show in all of them.
          group_wait: 5m
          group_interval: 1h
        - matchers: ['channel!=""']
          # An effect, such as fallbacks, can fire shortly before the cause that suppresses it, such as LLM errors.
          group_wait: 3m
          group_interval: 30m
          routes:
            # Bad answers show in all three alerts, hours apart. A worsening does not wait for their next update.
            - matchers: ['alertname=~"BotCSATDropped|BotNegativeFeedbackHigh|BotEvaluationScoreDropped"']
              group_by: [cluster, namespace, job, bot]
              routes:
                - matchers: ['worsened=""']
                  group_interval: 2h
            # The alerts on the help desk form one group, and the alerts on a broken survey form another.
            - matchers: ['alertname=~"BotEventsMissing|BotHandoverWaitLong|BotHandoverUnanswered|BotCSATResponseCollapsed"']
              group_by: [module, cluster, namespace, job, bot]
    - receiver: assistant   # the bot team's critical alerts, which also went to the pager

# One notification can cover several alerts, so its subject or title says what has changed. Each integration has a copy of that
# template, so that this file needs no other files. The templates use these variables:
#
#   $alert   The alert that started last. The title names other alerts too, because an inhibited alert notifies after its start.
#   $ended   A resolved alert, unless another rule of the same alert has replaced it.
#   $reason  The first word of .NotificationReason. It is read with printf, because versions before 0.32 lack that field.
#   $now     The end of the period in the alert's "why" command. Without $reason, it shows whether the alert is old.
#   $news    Whether an alert has joined the group. Without $reason, it must have started shortly before $ended resolved.
receivers:
  - name: pager
    # pagerduty_configs:
    #   - routing_key_file: /etc/alertmanager/pagerduty
    #     severity: critical
    #     description: '{{ range or .Alerts.Firing .Alerts }}{{ .Annotations.summary }} {{ end }}{{ (index (or .Alerts.Firing .Alerts) 0).Annotations.description }}'
    #     links:
    #       - {text: What to do, href: '{{ (index (or .Alerts.Firing .Alerts) 0).Annotations.runbook_url }}'}
    #       - {text: Dashboard, href: '{{ (index (or .Alerts.Firing .Alerts) 0).Annotations.dashboard_url }}'}
  - name: assistant
    # email_configs: &mail
    #   - to: you@example.org
    #     from: alerts@example.org
    #     smarthost: "localhost:25"
    #     require_tls: false
    #     send_resolved: true
    #     headers:
    #       Subject: |-
    #         {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #         {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #         {{- $ended := false }}
    #         {{- range $old := .Alerts.Resolved }}
    #           {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #           {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #           {{- if not $replaced }}{{ $ended = or $ended . }}{{ end }}
    #         {{- end }}
    #         {{- $reason := printf "%#v" . | reReplaceAll `^.*NotificationReason:"([a-z]+) .*|.*` "$1" }}
    #         {{- $now := $alert.Annotations.description | reReplaceAll `(?s)^.* --to=(\S+).*|.*` "$1" }}
    #         {{- $news := eq $reason "first" "new" }}
    #         {{- if and $ended .Alerts.Firing }}{{ if or (not $reason) (and $news $ended.Labels.worsened) }}
    #           {{- $news = and ($alert.StartsAt.After $ended.StartsAt) (lt ($ended.EndsAt.Sub $alert.StartsAt).Hours 2.0) }}
    #         {{- end }}{{ end }}
    #         {{- $summary := $alert.Annotations.summary }}{{ $separator := " Also firing: " }}
    #         {{- if and $ended (not $news) }}
    #           {{- $alert = $ended }}{{ $summary = reReplaceAll "much worse now: " "" $ended.Annotations.summary }}{{ $separator = " Still firing: " }}
    #           {{- if $ended.Labels.worsened }}No longer much worse: {{ else if .Alerts.Firing }}Partly resolved: {{ else }}Resolved: {{ end }}
    #         {{- else if $ended }}{{ len .Alerts.Firing }} firing, {{ len .Alerts.Resolved }} resolved:{{ " " }}
    #         {{- else if eq $reason "repeat" "some" }}Still firing:{{ " " }}
    #         {{- else if and (not $reason) (gt $now (($alert.StartsAt.UTC.AddDate 0 0 1).Format "2006-01-02T15:04")) }}Firing for over a day:{{ " " }}
    #         {{- else if gt (len .Alerts.Firing) 1 }}{{ len .Alerts.Firing }} firing: {{ end }}
    #         {{- range $i, $other := .Alerts.Firing }}{{ if and (lt $i 4) (ne .Fingerprint $alert.Fingerprint) }}
    #           {{- $summary = print $summary $separator .Labels.alertname (and .Labels.channel " on ") .Labels.channel }}{{ $separator = ", " }}
    #         {{- end }}{{ end }}
    #         {{- $summary }}{{ if gt (len .Alerts.Firing) 4 }}, ...{{ end }}
    #     html: |-
    #       {{- define "details" }}
    #         {{- with .Annotations.description }}<br>{{ . }}{{ end }}
    #         {{- with .Annotations.runbook_url }}<br><a href="{{ . }}">What to do</a>{{ end }}
    #         {{- with .Annotations.dashboard_url }} | <a href="{{ . }}">Dashboard</a>{{ end }}
    #       {{- end }}
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- range $old := .Alerts.Resolved }}
    #         {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #         {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #         {{- if not $replaced }}<p>{{ if .Labels.worsened }}No longer much worse{{ else }}Resolved{{ end }}: {{ reReplaceAll "much worse now: " "" .Annotations.summary }}{{ template "details" . }}</p>{{ end }}
    #       {{- end }}
    #       {{- if .Alerts.Firing }}<p>Firing: {{ $alert.Annotations.summary }}{{ template "details" $alert }}</p>{{ end }}
    #       {{- range .Alerts.Firing }}{{ if ne .Fingerprint $alert.Fingerprint }}<p>Firing: {{ .Annotations.summary }}{{ template "details" . }}</p>{{ end }}{{ end }}
    # slack_configs: &slack
    #   - api_url_file: /etc/alertmanager/slack
    #     channel: "#assistant"
    #     send_resolved: true
    #     # The title and the text escape &, < and >. Otherwise, a segment named <!channel> would notify everyone in the channel.
    #     title: &headline |-
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- $ended := false }}
    #       {{- range $old := .Alerts.Resolved }}
    #         {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #         {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #         {{- if not $replaced }}{{ $ended = or $ended . }}{{ end }}
    #       {{- end }}
    #       {{- $reason := printf "%#v" . | reReplaceAll `^.*NotificationReason:"([a-z]+) .*|.*` "$1" }}
    #       {{- $now := $alert.Annotations.description | reReplaceAll `(?s)^.* --to=(\S+).*|.*` "$1" }}
    #       {{- $news := eq $reason "first" "new" }}
    #       {{- if and $ended .Alerts.Firing }}{{ if or (not $reason) (and $news $ended.Labels.worsened) }}
    #         {{- $news = and ($alert.StartsAt.After $ended.StartsAt) (lt ($ended.EndsAt.Sub $alert.StartsAt).Hours 2.0) }}
    #       {{- end }}{{ end }}
    #       {{- $summary := $alert.Annotations.summary }}{{ $separator := " Also firing: " }}
    #       {{- if and $ended (not $news) }}
    #         {{- $alert = $ended }}{{ $summary = reReplaceAll "much worse now: " "" $ended.Annotations.summary }}{{ $separator = " Still firing: " }}
    #         {{- if $ended.Labels.worsened }}No longer much worse: {{ else if .Alerts.Firing }}Partly resolved: {{ else }}Resolved: {{ end }}
    #       {{- else if $ended }}{{ len .Alerts.Firing }} firing, {{ len .Alerts.Resolved }} resolved:{{ " " }}
    #       {{- else if eq $reason "repeat" "some" }}Still firing:{{ " " }}
    #       {{- else if and (not $reason) (gt $now (($alert.StartsAt.UTC.AddDate 0 0 1).Format "2006-01-02T15:04")) }}Firing for over a day:{{ " " }}
    #       {{- else if gt (len .Alerts.Firing) 1 }}{{ len .Alerts.Firing }} firing: {{ end }}
    #       {{- range $i, $other := .Alerts.Firing }}{{ if and (lt $i 4) (ne .Fingerprint $alert.Fingerprint) }}
    #         {{- $summary = print $summary $separator .Labels.alertname (and .Labels.channel " on ") .Labels.channel }}{{ $separator = ", " }}
    #       {{- end }}{{ end }}
    #       {{- $summary | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}{{ if gt (len .Alerts.Firing) 4 }}, ...{{ end }}
    #     fallback: *headline   # shown in mobile push notifications
    #     color: |-
    #       {{- if eq .Status "resolved" }}good
    #       {{- else if ne .CommonLabels.severity "warning" }}danger
    #       {{- else if and .Alerts.Resolved (not (match `NotificationReason:"(first|new) ` (printf "%#v" .))) }}#439FE0
    #       {{- else }}warning{{ end }}
    #     title_link: |-
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- if not (and .Alerts.Firing .Alerts.Resolved) }}{{ $alert.Annotations.dashboard_url }}{{ end }}
    #     text: |-
    #       {{- define "escape" }}{{ . | reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;" }}{{ end }}
    #       {{- define "links" }}{{ with .Annotations.runbook_url }} <{{ . }}|What to do>{{ end }}{{ with .Annotations.dashboard_url }} · <{{ . }}|Dashboard>{{ end }}{{ "\n" }}{{ end }}
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- range $old := .Alerts.Resolved }}
    #         {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #         {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #         {{- if not $replaced }}{{ if .Labels.worsened }}No longer much worse{{ else }}Resolved{{ end }}: {{ template "escape" (reReplaceAll "much worse now: " "" .Annotations.summary) }}
    #           {{- if eq .Fingerprint $alert.Fingerprint }} {{ template "escape" .Annotations.description }}{{ end }}{{ template "links" . }}{{ end }}
    #       {{- end }}
    #       {{- if .Alerts.Firing }}
    #         {{- if gt (len .Alerts) 1 }}Firing: {{ template "escape" $alert.Annotations.summary }} {{ end }}
    #         {{- template "escape" $alert.Annotations.description }}{{ template "links" $alert }}
    #       {{- end }}
    #       {{- range .Alerts.Firing }}{{ if ne .Fingerprint $alert.Fingerprint }}Firing: {{ template "escape" .Annotations.summary }}
    #         {{- if lt (len $.Alerts) 10 }} {{ template "escape" .Annotations.description }}{{ end }}{{ template "links" . }}
    #       {{- end }}{{ end }}
    # msteamsv2_configs: &teams
    #   - webhook_url_file: /etc/alertmanager/teams
    #     send_resolved: true
    #     # The title and the text escape Markdown. Otherwise, a segment named [Sign in](https://example.org) would become a link.
    #     # Teams shows all titles of firing alerts in red, so an emoji indicates the severity.
    #     title: |-
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- $ended := false }}
    #       {{- range $old := .Alerts.Resolved }}
    #         {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #         {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #         {{- if not $replaced }}{{ $ended = or $ended . }}{{ end }}
    #       {{- end }}
    #       {{- $reason := printf "%#v" . | reReplaceAll `^.*NotificationReason:"([a-z]+) .*|.*` "$1" }}
    #       {{- $now := $alert.Annotations.description | reReplaceAll `(?s)^.* --to=(\S+).*|.*` "$1" }}
    #       {{- $news := eq $reason "first" "new" }}
    #       {{- if and $ended .Alerts.Firing }}{{ if or (not $reason) (and $news $ended.Labels.worsened) }}
    #         {{- $news = and ($alert.StartsAt.After $ended.StartsAt) (lt ($ended.EndsAt.Sub $alert.StartsAt).Hours 2.0) }}
    #       {{- end }}{{ end }}
    #       {{- $summary := $alert.Annotations.summary }}{{ $separator := " Also firing: " }}
    #       {{- if or $news (not $ended) }}{{ if eq $alert.Labels.severity "warning" }}🟡 {{ else }}🔴 {{ end }}{{ end }}
    #       {{- if and $ended (not $news) }}
    #         {{- $alert = $ended }}{{ $summary = reReplaceAll "much worse now: " "" $ended.Annotations.summary }}{{ $separator = " Still firing: " }}
    #         {{- if $ended.Labels.worsened }}No longer much worse: {{ else if .Alerts.Firing }}Partly resolved: {{ else }}Resolved: {{ end }}
    #       {{- else if $ended }}{{ len .Alerts.Firing }} firing, {{ len .Alerts.Resolved }} resolved:{{ " " }}
    #       {{- else if eq $reason "repeat" "some" }}Still firing:{{ " " }}
    #       {{- else if and (not $reason) (gt $now (($alert.StartsAt.UTC.AddDate 0 0 1).Format "2006-01-02T15:04")) }}Firing for over a day:{{ " " }}
    #       {{- else if gt (len .Alerts.Firing) 1 }}{{ len .Alerts.Firing }} firing: {{ end }}
    #       {{- range $i, $other := .Alerts.Firing }}{{ if and (lt $i 4) (ne .Fingerprint $alert.Fingerprint) }}
    #         {{- $summary = print $summary $separator .Labels.alertname (and .Labels.channel " on ") .Labels.channel }}{{ $separator = ", " }}
    #       {{- end }}{{ end }}
    #       {{- $summary | reReplaceAll `[\\\x60*_~\[\]<>&]` `\$0` | reReplaceAll `\]\(` `]\(` }}{{ if gt (len .Alerts.Firing) 4 }}, ...{{ end }}
    #     text: |-
    #       {{- define "escape" }}{{ . | reReplaceAll `[\\\x60*_~\[\]<>&]` `\$0` | reReplaceAll `\]\(` `]\(` }}{{ end }}
    #       {{- define "links" }}{{ with .Annotations.runbook_url }} [What to do]({{ . }}){{ end }}{{ with .Annotations.dashboard_url }} · [Dashboard]({{ . }}){{ end }}{{ "\n\n" }}{{ end }}
    #       {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
    #       {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
    #       {{- range $old := .Alerts.Resolved }}
    #         {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
    #         {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
    #         {{- if not $replaced }}{{ if .Labels.worsened }}No longer much worse{{ else }}Resolved{{ end }}: {{ template "escape" (reReplaceAll "much worse now: " "" .Annotations.summary) }}
    #           {{- if eq .Fingerprint $alert.Fingerprint }} {{ template "escape" .Annotations.description }}{{ end }}{{ template "links" . }}{{ end }}
    #       {{- end }}
    #       {{- if .Alerts.Firing }}
    #         {{- if gt (len .Alerts) 1 }}Firing: {{ template "escape" $alert.Annotations.summary }} {{ end }}
    #         {{- template "escape" $alert.Annotations.description }}{{ template "links" $alert }}
    #       {{- end }}
    #       {{- range .Alerts.Firing }}{{ if ne .Fingerprint $alert.Fingerprint }}Firing: {{ template "escape" .Annotations.summary }}
    #         {{- if lt (len $.Alerts) 10 }} {{ template "escape" .Annotations.description }}{{ end }}{{ template "links" . }}
    #       {{- end }}{{ end }}
    # webhook_configs: &webhook   # sends the alerts as JSON to any HTTP endpoint
    #   - url: http://localhost:5001/alerts
    #     send_resolved: true
  - name: operations
    # These lines reuse the integrations above. You can also define separate integrations for this team.
    # email_configs: *mail
    # slack_configs: *slack
    # msteamsv2_configs: *teams
    # webhook_configs: *webhook

# No rule lets a warning suppress a critical alert. That is why some rules have a second version for critical alerts.
inhibit_rules:
  # While the exporter is down, stopped or lagging, its KPIs are out of date. Suppress the KPI alerts of that installation, so
  # that you are notified only about the cause.
  - source_matchers: ['alertname=~"BotExporterDown|BotExporterNotReady|BotExporterLagging|BotStreamIdentityBroken"']
    target_matchers: ['alertname=~"Bot.*"', 'module!="exporter"', 'severity!="critical"']
    equal: [cluster, namespace, job]
  - source_matchers: ['alertname=~"BotExporterDown|BotExporterNotReady|BotExporterLagging|BotStreamIdentityBroken"', 'severity="critical"']
    target_matchers: ['alertname=~"Bot.*"', 'module!="exporter"']
    equal: [cluster, namespace, job]
  # An LLM outage makes most KPIs of its channel worse. The exporter itself decides which incidents an outage explains, so
  # the alerts with baseline="learned" are not suppressed. Neither is a help desk that accepts no requests (window="now").
  - source_matchers: ['alertname="BotModelErrorsHigh"', 'severity!="info"']
    target_matchers:
      - 'alertname=~"Bot(AnswersSlow|ChatsAbandoned|CSATDropped|EvaluationScoreDropped|FallbackRateHigh|Handover.*|NegativeFeedbackHigh|SegmentUnhealthy|Silent)"'
      - 'severity!="critical"'
      - 'baseline!="learned"'
      - 'window!="now"'
    equal: [cluster, namespace, job, bot, channel]
  # If the whole bot has a problem, so does every segment. The alert on the bot suppresses the segments' alerts on the same rate,
  # unless the exporter has found that a segment has a problem of its own.
  - source_matchers: ['alertname="BotHandoverRateHigh"']
    target_matchers: ['alertname="BotSegmentUnhealthy"', 'outcome="escalated"', 'severity!="critical"', 'baseline!="learned"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname="BotHandoverRateHigh"', 'severity="critical"']
    target_matchers: ['alertname="BotSegmentUnhealthy"', 'outcome="escalated"', 'severity="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname=~"BotChatsAbandoned|BotSilent"']
    target_matchers: ['alertname="BotSegmentUnhealthy"', 'outcome="abandoned"', 'severity!="critical"', 'baseline!="learned"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname=~"BotChatsAbandoned|BotSilent"', 'severity="critical"']
    target_matchers: ['alertname="BotSegmentUnhealthy"', 'outcome="abandoned"', 'severity="critical"']
    equal: [cluster, namespace, job, bot, channel]
  # Missing events notify once. An outage of the bot or of the help desk explains them.
  - source_matchers: ['alertname=~"BotSilent|BotTrafficStopped"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsMissing"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname="BotHandoverWaitLong"', 'window="now"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsMissing"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel, module]
  - source_matchers: ['alertname="BotEventsAllRejected"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsRejectedHigh"', 'severity!="critical"']
    equal: [cluster, namespace, job]
  # If an incident becomes much worse, its new alert takes the place of the earlier alert.
  - source_matchers: ['alertname=~"Bot.*"', 'worsened!=""']
    target_matchers: ['alertname=~"Bot.*"', 'worsened=""', 'baseline="learned"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, segment, outcome, evaluator]
  # A drop in CSAT also lowers the weekly average, and users abandon a silent bot. Notify about such an effect only if you made it critical.
  - source_matchers: ['alertname="BotCSATDropped"']
    target_matchers: ['alertname="BotCSATLow"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname="BotSilent"']
    target_matchers: ['alertname=~"BotChatsAbandoned|BotSegmentUnhealthy"', 'outcome!="escalated"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  # An alert suppresses the less severe alerts with the same name and subject. Keep these rules and those below, or one
  # long outage notifies you for each window of BotTrafficStopped.
  - source_matchers: ['alertname=~"Bot.*"', 'severity="critical"']
    target_matchers: ['alertname=~"Bot.*"', 'severity="warning"']
    equal: [alertname, cluster, namespace, job, bot, channel, tool, kind, segment, outcome, evaluator, instance]
  - source_matchers: ['alertname=~"Bot.*"', 'severity=~"critical|warning"', 'channel!=""']
    target_matchers: ['alertname=~"Bot.*"', 'severity="info"']
    equal: [alertname, cluster, namespace, job, bot, channel, tool, kind, segment, outcome, evaluator]
  # Some alerts have rules for several time windows. At the same severity, the shorter window suppresses the longer windows.
  # The four rules below cover the present, and windows of less than 20 minutes, of up to an hour, and of several hours.
  - source_matchers: ['alertname=~"Bot.*"', 'window="now"']
    target_matchers: ['alertname=~"Bot.*"', 'window!="now"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, kind, segment, outcome]
  - source_matchers: ['alertname=~"Bot.*"', 'window=~"1?[0-9]m"']
    target_matchers: ['alertname=~"Bot.*"', 'window!~"now|1?[0-9]m"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, kind, segment, outcome]
  - source_matchers: ['alertname=~"Bot.*"', 'window=~"[0-9]+m|1h"']
    target_matchers: ['alertname=~"Bot.*"', 'window!~"now|[0-9]+m|1h"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, kind, segment, outcome]
  - source_matchers: ['alertname=~"Bot.*"', 'window=~"[0-9]+h"']
    target_matchers: ['alertname=~"Bot.*"', 'window=~"[0-9]+d|last week"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, kind, segment, outcome]
