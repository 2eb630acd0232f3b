{{- define "bot-exporter.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "bot-exporter.fullname" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride | trunc 52 | trimSuffix "-" }}
{{- else if contains (include "bot-exporter.name" .) .Release.Name }}
{{- .Release.Name | trunc 52 | trimSuffix "-" }}
{{- else }}
{{- printf "%s-%s" .Release.Name (include "bot-exporter.name" .) | trunc 52 | trimSuffix "-" }}
{{- end }}
{{- end }}

{{/* Number of pods. With partitions there is one for each: its ordinal is the partition. */}}
{{- define "bot-exporter.pods" -}}
{{- if and .Values.partitions (gt (int .Values.replicas) 1) }}
{{- fail "partitions: a release has one pod for each partition; install the chart a second time for replicas, see its README" }}
{{- end }}
{{- mul .Values.replicas (default 1 .Values.partitions) }}
{{- end }}

{{- define "bot-exporter.selector" -}}
app.kubernetes.io/name: {{ include "bot-exporter.name" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "bot-exporter.labels" -}}
{{ include "bot-exporter.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* The chart's labels with those of a value. The value's win, but not over what selects the pods. */}}
{{- define "bot-exporter.labelsWith" -}}
{{- $labels := include "bot-exporter.labels" .context | fromYaml }}
{{- $selector := include "bot-exporter.selector" .context | fromYaml }}
{{- mergeOverwrite $labels (.labels | default dict) $selector | toYaml }}
{{- end }}

{{/* Annotations of objects that may be larger than 256 KiB, which is what client-side apply can keep in an annotation. */}}
{{- define "bot-exporter.large" -}}
{{- mergeOverwrite (dict "argocd.argoproj.io/sync-options" "ServerSideApply=true") (. | default dict) | toYaml }}
{{- end }}

{{- define "bot-exporter.serviceAccount" -}}
{{- if .Values.serviceAccount.create }}{{ default (include "bot-exporter.fullname" .) .Values.serviceAccount.name }}
{{- else }}{{ default "default" .Values.serviceAccount.name }}{{ end }}
{{- end }}

{{- define "bot-exporter.image" -}}
{{- with .Values.image -}}
{{ .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ default $.Chart.AppVersion .tag }}{{ end }}
{{- end }}
{{- end }}

{{/* Ports of the NATS servers, as a comma-separated list without repetitions. Empty if a port is not known until the pod starts. */}}
{{- define "bot-exporter.natsPorts" -}}
{{- $urls := .Values.nats.urls | default list }}
{{- range $urls }}{{ $_ := urlParse . }}{{ end }}{{/* Fails on a malformed URL in nats.urls. */}}
{{- $known := true }}
{{- if not $urls }}{{/* Flags take precedence over the environment. */}}
{{- range .Values.extraArgs }}{{ if hasPrefix "--nats.url=" . }}{{ $urls = append $urls (trimPrefix "--nats.url=" .) }}{{ end }}{{ end }}
{{- range .Values.extraEnv }}{{ if and (eq .name "BOT_EXPORTER_NATS_URL") (not $urls) }}{{ $urls = list (.value | default "" | toString) }}{{ end }}{{ end }}
{{- if and (not $urls) (has "--nats.embedded" .Values.extraArgs) }}{{ $urls = list "localhost" }}{{ end }}
{{- end }}
{{- $ports := list }}
{{- range splitList "," (join "," $urls) }}
{{- /* urlParse would fail on valid flags, such as 10.0.0.1:4222 or nats://user:$(PASSWORD)@nats. */}}
{{- $host := regexReplaceAll "^([a-z]+://)?(.*@)?([^/?#]*).*$" (trim .) "${3}" }}
{{- $port := regexFind ":[0-9]+$" $host | trimPrefix ":" }}
{{- if and (not $port) (not $.Values.nats.urls) (or (not $host) (contains "$(" $host)) }}{{ $known = false }}{{ end }}
{{- $ports = append $ports ($port | default (get (dict "ws://" "80" "wss://" "443") (regexFind "^[a-z]+://" (trim .))) | default "4222") }}
{{- end }}
{{- if $known }}{{ $ports | uniq | join "," }}{{ end }}
{{- end }}
