# Alertmanager configuration that sends all bot-exporter alerts to one email address.
#
# Set smtp_smarthost, smtp_from and "to" below. To notify separate teams, or to use Slack, Microsoft Teams, PagerDuty or a
# webhook, see alertmanager.yml, which the package installs in /usr/share/bot-exporter.
global:
  smtp_smarthost: "localhost:25"   # host and port of your SMTP server
  smtp_from: "alerts@example.org"
  # If your SMTP server requires authentication, set smtp_require_tls to true and fill in the two lines after it.
  smtp_require_tls: false
  # smtp_auth_username: "alerts@example.org"
  # smtp_auth_password: "PASSWORD"

# The comments in alertmanager.yml explain the templates.
receivers:
  - name: assistant
    email_configs: &mail
      - to: "you@example.org"
        send_resolved: true
        headers:
          Subject: |-
            {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
            {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
            {{- $ended := false }}
            {{- range $old := .Alerts.Resolved }}
              {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
              {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
              {{- if not $replaced }}{{ $ended = or $ended . }}{{ end }}
            {{- end }}
            {{- $reason := printf "%#v" . | reReplaceAll `^.*NotificationReason:"([a-z]+) .*|.*` "$1" }}
            {{- $now := $alert.Annotations.description | reReplaceAll `(?s)^.* --to=(\S+).*|.*` "$1" }}
            {{- $news := eq $reason "first" "new" }}
            {{- if and $ended .Alerts.Firing }}{{ if or (not $reason) (and $news $ended.Labels.worsened) }}
              {{- $news = and ($alert.StartsAt.After $ended.StartsAt) (lt ($ended.EndsAt.Sub $alert.StartsAt).Hours 2.0) }}
            {{- end }}{{ end }}
            {{- $summary := $alert.Annotations.summary }}{{ $separator := " Also firing: " }}
            {{- if and $ended (not $news) }}
              {{- $alert = $ended }}{{ $summary = reReplaceAll "much worse now: " "" $ended.Annotations.summary }}{{ $separator = " Still firing: " }}
              {{- if $ended.Labels.worsened }}No longer much worse: {{ else if .Alerts.Firing }}Partly resolved: {{ else }}Resolved: {{ end }}
            {{- else if $ended }}{{ len .Alerts.Firing }} firing, {{ len .Alerts.Resolved }} resolved:{{ " " }}
            {{- else if eq $reason "repeat" "some" }}Still firing:{{ " " }}
            {{- else if and (not $reason) (gt $now (($alert.StartsAt.UTC.AddDate 0 0 1).Format "2006-01-02T15:04")) }}Firing for over a day:{{ " " }}
            {{- else if gt (len .Alerts.Firing) 1 }}{{ len .Alerts.Firing }} firing: {{ end }}
            {{- range $i, $other := .Alerts.Firing }}{{ if and (lt $i 4) (ne .Fingerprint $alert.Fingerprint) }}
              {{- $summary = print $summary $separator .Labels.alertname (and .Labels.channel " on ") .Labels.channel }}{{ $separator = ", " }}
            {{- end }}{{ end }}
            {{- $summary }}{{ if gt (len .Alerts.Firing) 4 }}, ...{{ end }}
        html: |-
          {{- define "details" }}
            {{- with .Annotations.description }}<br>{{ . }}{{ end }}
            {{- with .Annotations.runbook_url }}<br><a href="{{ . }}">What to do</a>{{ end }}
            {{- with .Annotations.dashboard_url }} | <a href="{{ . }}">Dashboard</a>{{ end }}
          {{- end }}
          {{- $alert := index (or .Alerts.Firing .Alerts) 0 }}
          {{- range .Alerts.Firing }}{{ if .StartsAt.After $alert.StartsAt }}{{ $alert = . }}{{ end }}{{ end }}
          {{- range $old := .Alerts.Resolved }}
            {{- $replaced := false }}{{ $rule := stringSlice "baseline" "window" "severity" }}
            {{- range $.Alerts.Firing }}{{ if eq (print (.Labels.Remove $rule)) (print ($old.Labels.Remove $rule)) }}{{ $replaced = true }}{{ end }}{{ end }}
            {{- if not $replaced }}<p>{{ if .Labels.worsened }}No longer much worse{{ else }}Resolved{{ end }}: {{ reReplaceAll "much worse now: " "" .Annotations.summary }}{{ template "details" . }}</p>{{ end }}
          {{- end }}
          {{- if .Alerts.Firing }}<p>Firing: {{ $alert.Annotations.summary }}{{ template "details" $alert }}</p>{{ end }}
          {{- range .Alerts.Firing }}{{ if ne .Fingerprint $alert.Fingerprint }}<p>Firing: {{ .Annotations.summary }}{{ template "details" . }}</p>{{ end }}{{ end }}
  - name: operations
    email_configs: *mail
  - name: pager

# The route and the inhibit rules are the same as in alertmanager.yml, whose comments explain them.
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
          group_wait: 5m
          group_interval: 1h
        - matchers: ['channel!=""']
          group_wait: 3m
          group_interval: 30m
          routes:
            - matchers: ['alertname=~"BotCSATDropped|BotNegativeFeedbackHigh|BotEvaluationScoreDropped"']
              group_by: [cluster, namespace, job, bot]
              routes:
                - matchers: ['worsened=""']
                  group_interval: 2h
            - matchers: ['alertname=~"BotEventsMissing|BotHandoverWaitLong|BotHandoverUnanswered|BotCSATResponseCollapsed"']
              group_by: [module, cluster, namespace, job, bot]
    - receiver: assistant

inhibit_rules:
  - source_matchers: ['alertname=~"BotExporterDown|BotExporterNotReady|BotExporterLagging|BotStreamIdentityBroken"']
    target_matchers: ['alertname=~"Bot.*"', 'module!="exporter"', 'severity!="critical"']
    equal: [cluster, namespace, job]
  - source_matchers: ['alertname=~"BotExporterDown|BotExporterNotReady|BotExporterLagging|BotStreamIdentityBroken"', 'severity="critical"']
    target_matchers: ['alertname=~"Bot.*"', 'module!="exporter"']
    equal: [cluster, namespace, job]
  - source_matchers: ['alertname="BotModelErrorsHigh"', 'severity!="info"']
    target_matchers:
      - 'alertname=~"Bot(AnswersSlow|ChatsAbandoned|CSATDropped|EvaluationScoreDropped|FallbackRateHigh|Handover.*|NegativeFeedbackHigh|SegmentUnhealthy|Silent)"'
      - 'severity!="critical"'
      - 'baseline!="learned"'
      - 'window!="now"'
    equal: [cluster, namespace, job, bot, channel]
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
  - source_matchers: ['alertname=~"BotSilent|BotTrafficStopped"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsMissing"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname="BotHandoverWaitLong"', 'window="now"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsMissing"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel, module]
  - source_matchers: ['alertname="BotEventsAllRejected"', 'severity!="info"']
    target_matchers: ['alertname="BotEventsRejectedHigh"', 'severity!="critical"']
    equal: [cluster, namespace, job]
  - source_matchers: ['alertname=~"Bot.*"', 'worsened!=""']
    target_matchers: ['alertname=~"Bot.*"', 'worsened=""', 'baseline="learned"']
    equal: [alertname, severity, cluster, namespace, job, bot, channel, tool, segment, outcome, evaluator]
  - source_matchers: ['alertname="BotCSATDropped"']
    target_matchers: ['alertname="BotCSATLow"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname="BotSilent"']
    target_matchers: ['alertname=~"BotChatsAbandoned|BotSegmentUnhealthy"', 'outcome!="escalated"', 'severity!="critical"']
    equal: [cluster, namespace, job, bot, channel]
  - source_matchers: ['alertname=~"Bot.*"', 'severity="critical"']
    target_matchers: ['alertname=~"Bot.*"', 'severity="warning"']
    equal: [alertname, cluster, namespace, job, bot, channel, tool, kind, segment, outcome, evaluator, instance]
  - source_matchers: ['alertname=~"Bot.*"', 'severity=~"critical|warning"', 'channel!=""']
    target_matchers: ['alertname=~"Bot.*"', 'severity="info"']
    equal: [alertname, cluster, namespace, job, bot, channel, tool, kind, segment, outcome, evaluator]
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
