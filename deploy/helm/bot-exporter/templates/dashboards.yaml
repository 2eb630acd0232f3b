{{- /* The queries in the dashboard files deduplicate replicas, as the rules do. If the release has a single replica and uses neither the
chart's monitors nor its rules, the deduplication is removed, so the dashboards add up all instances. */}}
{{- $merge := or (gt (int .Values.replicas) 1) .Values.serviceMonitor.enabled .Values.podMonitor.enabled (.Values.prometheusRule).enabled }}
{{- if or (.Values.dashboards.configMaps).enabled (.Values.dashboards.operator).enabled }}
{{- range $path, $content := .Files.Glob "files/dashboards/*.json" }}
{{- $content := toString $content }}
{{- if $merge }}
{{- $content = include "bot-exporter.sumAcrossRestarts" (dict "context" $ "text" $content "quote" `\"`) }}
{{- else }}
{{- $content = regexReplaceAll `max without \(instance, pod\) \(((?:[^()]|\((?:[^()]|\([^()]*\))*\))*)\)` $content "${1}" }}
{{- end }}
{{- $name := printf "%s-%s" (include "bot-exporter.fullname" $) (base $path | trimSuffix ".json" | trimPrefix "bot-") }}
{{- with $.Values.dashboards.configMaps }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- with .namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "bot-exporter.labelsWith" (dict "context" $ "labels" .labels) | nindent 4 }}
  annotations: {{- include "bot-exporter.large" .annotations | nindent 4 }}
data:
  {{ base $path }}: |
{{ $content | indent 4 }}
{{- end }}
{{- end }}
{{- with $.Values.dashboards.operator }}
{{- if .enabled }}
---
apiVersion: grafana.integreatly.org/v1beta1
kind: GrafanaDashboard
metadata:
  name: {{ $name }}
  {{- with .namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "bot-exporter.labelsWith" (dict "context" $ "labels" .labels) | nindent 4 }}
  annotations: {{- include "bot-exporter.large" .annotations | nindent 4 }}
spec:
  instanceSelector: {{- toYaml .instanceSelector | nindent 4 }}
  folder: {{ .folder | quote }}
  allowCrossNamespaceImport: {{ .allowCrossNamespaceImport }}
  json: |
{{ $content | indent 4 }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
