{{- with .Values.prometheusRule }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "bot-exporter.fullname" $ }}
  {{- with .namespace }}
  namespace: {{ . }}
  {{- end }}
  labels: {{- include "bot-exporter.labelsWith" (dict "context" $ "labels" .labels) | nindent 4 }}
  annotations: {{- include "bot-exporter.large" .annotations | nindent 4 }}
spec:
{{- $manifest := $.Files.Get "files/prometheusrule-replicas.yaml" }}
{{- /* Only an explicit false omits the rules, because the value is missing if "helm upgrade --reuse-values" starts from an older chart. */}}
{{- if eq (toString .optionalRecordingRules) "false" }}
{{- /* The optional groups are at the end of the file, and bot-totals is the first of them. */}}
{{- $manifest = regexSplit `(?m)^ +- name: bot-totals\.rules` $manifest 2 | first }}
{{- end }}
{{- $manifest = include "bot-exporter.sumAcrossRestarts" (dict "context" $ "text" $manifest "quote" `"`) }}
{{- index (regexSplit "(?m)^spec:" $manifest 2) 1 | replace "http://localhost:3000/" (printf "%s/" (.grafanaUrl | default "http://localhost:3000" | trimSuffix "/")) }}
{{- end }}
{{- end }}
