{{/* Returns the exporter's arguments: the flags derived from the values, followed by extraArgs. Fails if extraArgs repeats a flag,
because the exporter rejects most repeated flags. */}}
{{- define "bot-exporter.args" -}}
{{- $args := include "bot-exporter.ownArgs" . | fromYamlArray }}
{{- $flags := list }}
{{- range concat $args (include "bot-exporter.sourceFlags" . | fromYamlArray) }}{{ $flags = append $flags (include "bot-exporter.flag" .) }}{{ end }}
{{- range .Values.extraArgs }}
{{- $flag := include "bot-exporter.flag" . }}
{{- if has $flag $flags }}{{ fail (printf "invalid extraArgs: the chart already sets --%s; remove the flag and use the corresponding chart value" $flag) }}{{ end }}
{{- end }}
{{- concat $args (.Values.extraArgs | default list) | toYaml }}
{{- end }}

{{/* Returns the flag name in an argument, without the prefix -- or --no- and without the value. */}}
{{- define "bot-exporter.flag" -}}
{{- regexReplaceAll "^--(no-)?([^=]*).*$" . "${2}" }}
{{- end }}

{{- define "bot-exporter.ownArgs" -}}
{{- $v := .Values }}
- serve
{{- with $v.partitions }}
- --partition=auto/{{ . }}
- {{ printf "--nats.partition-prefix=%s" $v.nats.partitionPrefix | quote }}
{{- end }}
{{- /* With a mapping, the exporter can create a stream only if it is given the subjects. If it starts before the streams of a list
exist, it would create one stream with the whole list as its name. A string with a comma can be the name of one stream. */}}
{{- $isList := kindIs "slice" $v.nats.stream }}
{{- $canCreateForMapping := and (include "bot-exporter.subjects" .) (not $isList) }}
{{- if and $v.nats.createStream (or (not $v.mapping) $canCreateForMapping) }}
- --nats.create-stream
- --nats.create-replicas={{ $v.nats.createReplicas }}
{{- end }}
{{- if $v.users.existingSecret }}
- {{ printf "--users.key-file=/etc/bot-exporter/users/%s" $v.users.key | quote }}
{{- end }}
{{- if $v.config }}
- --config.file=/etc/bot-exporter/config/bot-exporter.yml
{{- end }}
- {{ printf "--time.zone=%s" $v.timeZone | quote }}
- --on-stream-mismatch={{ $v.onStreamMismatch }}
- --checkpoint.interval={{ $v.checkpointInterval }}
- --storage.path=/data
- --web.listen-address=:9850
{{- if $v.web.existingSecret }}
- --web.config.file=/etc/bot-exporter/web/web.yml
{{- end }}
- --log.level={{ $v.log.level }}
- --log.format={{ $v.log.format }}
{{- end }}

{{/* Returns the source flags as environment variables, so that they also apply to commands run with kubectl exec. */}}
{{- define "bot-exporter.sourceEnv" -}}
{{- range include "bot-exporter.sourceFlags" . | fromYamlArray }}
- name: BOT_EXPORTER_{{ include "bot-exporter.flag" . | upper | replace "." "_" | replace "-" "_" }}
  value: {{ regexReplaceAll "^[^=]*=?" . "" | default "true" | quote }}
{{- end }}
{{- end }}

{{/* Returns nats.subjects, separated by commas. With a mapping, the default counts as unset, so that the exporter reads the whole
stream. A template cannot tell whether the user has set a value to its default. */}}
{{- define "bot-exporter.subjects" -}}
{{- $subjects := join "," .Values.nats.subjects }}
{{- if not (and .Values.mapping (eq $subjects "bot.events.>")) }}{{ $subjects }}{{ end }}
{{- end }}

{{/* Returns the flags that every command needs to read the events: the mapping, the NATS connection, the credentials and the stream. */}}
{{- define "bot-exporter.sourceFlags" }}
{{- if .Values.mapping }}
- --mapping.file=/etc/bot-exporter/config/mapping.jq
{{- end }}
{{- with .Values.nats }}
{{- with .urls }}
- {{ join "," . | printf "--nats.url=%s" | quote }}
{{- end }}
- {{ join "," .stream | printf "--nats.stream=%s" | quote }}
{{- with include "bot-exporter.subjects" $ }}
- {{ printf "--nats.subjects=%s" . | quote }}
{{- end }}
{{- with .inboxPrefix }}
- {{ printf "--nats.inbox-prefix=%s" . | quote }}
{{- end }}
{{- if .auth.existingSecret }}
{{- with .auth.user }}
- {{ printf "--nats.user=%s" . | quote }}
{{- end }}
{{- with .auth.passwordKey }}
- {{ printf "--nats.password-file=/etc/bot-exporter/nats/%s" . | quote }}
{{- end }}
{{- with .auth.tokenKey }}
- {{ printf "--nats.token-file=/etc/bot-exporter/nats/%s" . | quote }}
{{- end }}
{{- with .auth.nkeyKey }}
- {{ printf "--nats.nkey-file=/etc/bot-exporter/nats/%s" . | quote }}
{{- end }}
{{- with .auth.credentialsKey }}
- {{ printf "--nats.credentials-file=/etc/bot-exporter/nats/%s" . | quote }}
{{- end }}
{{- end }}
{{- if .allowPlaintextCredentials }}
- --nats.allow-plaintext-credentials
{{- end }}
{{- if .tls.existingSecret }}
- --nats.tls-ca-file=/etc/bot-exporter/nats-tls/ca.crt
{{- if .tls.clientCertificate }}
- --nats.tls-cert-file=/etc/bot-exporter/nats-tls/tls.crt
- --nats.tls-key-file=/etc/bot-exporter/nats-tls/tls.key
{{- end }}
{{- end }}
{{- if .tls.first }}
- --nats.tls-first
{{- end }}
{{- end }}
{{- end }}
