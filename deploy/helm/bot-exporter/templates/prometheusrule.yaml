{{- with .Values.prometheusRule }}
{{- if .enabled }}
{{- $manifest := $.Files.Get "files/prometheusrule-replicas.yaml" }}
{{- $manifest = include "bot-exporter.sumAcrossRestarts" (dict "context" $ "text" $manifest "quote" `"`) }}
{{- $manifest = replace "http://localhost:3000/" (printf "%s/" (.grafanaUrl | default "http://localhost:3000" | trimSuffix "/")) $manifest }}
{{- $spec := index (regexSplit "(?m)^spec:" $manifest 2) 1 }}
{{- /* The optional groups are at the end of the file, and bot-totals is the first of them. They get their own object, because
"kubectl apply" fails for objects larger than 256 KiB. */}}
{{- $firstOptional := regexFind `(?m)^ +- name: bot-totals\.rules` $spec }}
{{- $parts := regexSplit (regexQuoteMeta $firstOptional) $spec 2 }}
{{- $specBySuffix := dict "" (first $parts) }}
{{- /* Only an explicit false omits the rules, because the value is missing if "helm upgrade --reuse-values" starts from an older chart. */}}
{{- if ne (toString .optionalRecordingRules) "false" }}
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
