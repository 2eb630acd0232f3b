{{- if or (.Values.dashboards.configMaps).enabled (.Values.dashboards.operator).enabled }}
{{- range $path, $content := .Files.Glob "files/dashboards/*.json" }}
{{- $content := toString $content }}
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
