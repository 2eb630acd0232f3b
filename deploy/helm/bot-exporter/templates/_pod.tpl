{{/* Returns the container's environment variables. GOMEMLIMIT is derived from the memory limit, unless extraEnv sets it. */}}
{{- define "bot-exporter.env" -}}
{{- $env := .Values.extraEnv | default list | deepCopy }}
{{- $names := list }}
{{- $others := list }}
{{- range $env }}
{{- if has .name $names }}{{ fail (printf "invalid extraEnv: %s is set more than once; remove the duplicate" .name) }}{{ end }}
{{- $names = append $names .name }}
{{- if not (or (kindIs "string" .value) (kindIs "invalid" .value)) }}{{ $_ := set . "value" (toJson .value) }}{{ end }}{{/* Kubernetes accepts only strings. */}}
{{- end }}
{{- $limit := ((.Values.resources).limits).memory }}
{{- if and $limit (not (has "GOMEMLIMIT" $names)) }}
{{- $env = prepend $env (dict "name" "GOMEMLIMIT" "value" (include "bot-exporter.memory" $limit)) }}
{{- end }}
{{- /* The source variables override extraEnv. They are listed last, so that they can refer to a variable in extraEnv as $(NAME). */}}
{{- $source := include "bot-exporter.sourceEnv" . | fromYamlArray }}
{{- $own := list }}
{{- range $source }}{{ $own = append $own .name }}{{ end }}
{{- range $env }}{{ if not (has .name $own) }}{{ $others = append $others . }}{{ end }}{{ end }}
{{- $env = concat $others $source }}
{{- with $env }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* Returns 90% of a memory quantity, in bytes. Helm parses an integer in a values file as a float, such as 1.073741824e+09. */}}
{{- define "bot-exporter.memory" -}}
{{- $factors := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18
      "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 "Ei" 1152921504606846976 }}
{{- $text := toString . }}
{{- $number := regexFind "^[+]?[0-9.]+([eE][+-]?[0-9]+)?" $text }}
{{- $factor := get $factors (trimPrefix $number $text) }}
{{- $bytes := mulf (float64 $number) $factor }}
{{- if lt $bytes 16777216.0 }}{{ fail (printf "invalid resources.limits.memory: %s means %.0f bytes, expected at least 16Mi; did you mean %sMi?" $text $bytes (regexFind "[0-9.]+" $text)) }}{{ end }}
{{- if ge $bytes 9e18 }}{{ fail (printf "invalid resources.limits.memory: %s is too large; expected less than 9E" $text) }}{{ end }}
{{- mulf $bytes 0.9 | int64 }}
{{- end }}

{{/* Returns the volumes and volume mounts of the exporter pod. */}}
{{- define "bot-exporter.volumes" -}}
{{- $v := .Values }}
{{- $volumes := list }}
{{- $mounts := list (dict "name" "data" "mountPath" "/data") }}
{{- if not $v.persistence.enabled }}
{{- $volumes = append $volumes (dict "name" "data" "emptyDir" dict) }}
{{- end }}
{{- range $name, $secret := dict "nats" $v.nats.auth.existingSecret "nats-tls" $v.nats.tls.existingSecret "users" $v.users.existingSecret "web" $v.web.existingSecret }}
{{- if $secret }}
{{- $volumes = append $volumes (dict "name" $name "secret" (dict "secretName" $secret "defaultMode" 0440)) }}
{{- $mounts = append $mounts (dict "name" $name "mountPath" (printf "/etc/bot-exporter/%s" $name) "readOnly" true) }}
{{- end }}
{{- end }}
{{- if or $v.config $v.mapping }}
{{- $volumes = append $volumes (dict "name" "config" "configMap" (dict "name" (include "bot-exporter.fullname" .))) }}
{{- $mounts = append $mounts (dict "name" "config" "mountPath" "/etc/bot-exporter/config" "readOnly" true) }}
{{- end }}
{{- $names := list "data" }}
{{- range $volumes }}{{ $names = append $names .name }}{{ end }}
{{- range $v.extraVolumes }}
{{- if has .name $names }}{{ fail (printf "invalid extraVolumes: a volume named %s already exists; choose another name" .name) }}{{ end }}
{{- $names = append $names .name }}
{{- end }}
{{- $paths := list }}
{{- range $mounts }}{{ $paths = append $paths .mountPath }}{{ end }}
{{- range $v.extraVolumeMounts }}
{{- if not (has .name $names) }}{{ fail (printf "invalid extraVolumeMounts: unknown volume %s; add it to extraVolumes" .name) }}{{ end }}
{{- if has .mountPath $paths }}{{ fail (printf "invalid extraVolumeMounts: a volume is already mounted at %s; choose another mountPath" .mountPath) }}{{ end }}
{{- $paths = append $paths .mountPath }}
{{- end }}
{{- dict "volumes" (concat $volumes ($v.extraVolumes | default list)) "mounts" (concat $mounts ($v.extraVolumeMounts | default list)) | toYaml }}
{{- end }}

{{/* Renders the service account, scheduling and security settings of the receiver and test pods. */}}
{{- define "bot-exporter.place" -}}
serviceAccountName: {{ include "bot-exporter.serviceAccount" . }}
automountServiceAccountToken: false
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with (.Values.affinity).nodeAffinity }}   {{- /* Pod affinity is omitted. It is meant for the exporter's replicas and could make these pods unschedulable. */}}
affinity:
  nodeAffinity: {{- toYaml . | nindent 4 }}
{{- end }}
{{- with .Values.podSecurityContext }}
securityContext: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* Renders the egress rules of a network policy, which allow DNS and NATS. */}}
{{- define "bot-exporter.egress" -}}
- ports:
    {{- range .Values.networkPolicy.dnsPorts }}
    - {port: {{ . }}, protocol: UDP}
    - {port: {{ . }}, protocol: TCP}
    {{- end }}
- ports:
    {{- range splitList "," (include "bot-exporter.natsPorts" .) | compact }}
    - {port: {{ . }}, protocol: TCP}
    {{- else }}{{/* The port is unknown, so any guess could cut off the exporter. */}}
    - {protocol: TCP}
    {{- end }}
  {{- with .Values.networkPolicy.natsPeers }}
  to: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{/* Renders a constraint that spreads the pods of a workload across nodes if possible. */}}
{{- define "bot-exporter.spread" -}}
- maxSkew: 1
  topologyKey: kubernetes.io/hostname
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels: {{- include "bot-exporter.selector" . | nindent 6 }}
{{- end }}

{{/* Renders a PodDisruptionBudget, which limits how many pods of a workload a node drain evicts at a time. */}}
{{- define "bot-exporter.budget" -}}
{{- if .Values.podDisruptionBudget.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "bot-exporter.fullname" . }}
  labels: {{- include "bot-exporter.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "bot-exporter.selector" . | nindent 6 }}
{{- end }}
{{- end }}
