{{- with .Values.prometheusRule }}
{{- if .enabled }}
{{- $manifest := .file | default ($.Files.Get "files/prometheusrule.yaml") }}
{{- if not (and (regexMatch "(?m)^kind: PrometheusRule" $manifest) (regexMatch "(?m)^spec:" $manifest)) }}
{{- fail "prometheusRule.file is not a PrometheusRule; use --set-file with the file kubernetes/prometheusrule.yaml from bot-dashboards generate" }}
{{- end }}
{{- if regexMatch "(?m)^---" (trimPrefix "---" $manifest) }}
{{- fail "prometheusRule.file has several objects; apply it with kubectl instead" }}
{{- end }}
{{- $manifest = replace "http://localhost:3000/" (printf "%s/" (.grafanaUrl | default "http://localhost:3000" | trimSuffix "/")) $manifest }}
{{- $spec := index (regexSplit "(?m)^spec:" $manifest 2) 1 }}
{{- /* The optional groups are at the end of the file, and bot-totals is the first of them. They get their own object, because
"kubectl apply" fails for objects larger than 256 KiB. */}}
{{- $firstOptional := regexFind `(?m)^ +- name: bot-totals\.rules` $spec }}
{{- if and .optionalRecordingRules (not $firstOptional) }}
{{- fail "prometheusRule.optionalRecordingRules is true, but prometheusRule.file lacks these rules; set rules.optional_recording_rules to true in dashboards.yml and generate the file again, or set the value to false" }}
{{- end }}
{{- $parts := regexSplit `(?m)^ +- name: bot-totals\.rules` $spec 2 }}
{{- $specBySuffix := dict "" (first $parts) }}
{{- /* Without the value, a generated file is installed whole, because it has optional rules only if the user asked for them. */}}
{{- $wanted := ternary .optionalRecordingRules (not (empty .file)) (kindIs "bool" .optionalRecordingRules) }}
{{- if and $firstOptional $wanted }}
{{- $_ := set $specBySuffix "-recorded" (printf "\n  groups:\n%s%s" $firstOptional (last $parts)) }}
{{- end }}
{{- range $suffix, $spec := $specBySuffix }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "bot-exporter.fullname" $ }}{{ $suffix }}
  {{- with $.Values.prometheusRule.namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "bot-exporter.labelsWith" (dict "context" $ "labels" $.Values.prometheusRule.labels) | nindent 4 }}
  annotations: {{- include "bot-exporter.large" $.Values.prometheusRule.annotations | nindent 4 }}
spec:
{{- $spec }}
{{- end }}
{{- end }}
{{- end }}
