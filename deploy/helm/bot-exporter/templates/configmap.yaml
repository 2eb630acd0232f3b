{{- if or .Values.config .Values.mapping }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "bot-exporter.fullname" . }}
  labels: {{- include "bot-exporter.labels" . | nindent 4 }}
data:
  {{- with .Values.config }}
  bot-exporter.yml: {{ toYaml . | quote }}
  {{- end }}
  {{- with .Values.mapping }}{{/* Helm deletes the text "<no value>" from its output, unless a character is escaped. */}}
  mapping.jq: {{ quote . | replace "<no value>" `\x3cno value>` }}
  {{- end }}
{{- end }}
