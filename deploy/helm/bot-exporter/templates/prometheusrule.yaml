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
{{- $manifest := include "bot-exporter.sumAcrossRestarts" (dict "context" $ "text" ($.Files.Get "files/prometheusrule-replicas.yaml") "quote" `"`) }}
{{- index (regexSplit "(?m)^spec:" $manifest 2) 1 | replace "http://localhost:3000/" (printf "%s/" (.grafanaUrl | default "http://localhost:3000" | trimSuffix "/")) }}
{{- end }}
{{- end }}
