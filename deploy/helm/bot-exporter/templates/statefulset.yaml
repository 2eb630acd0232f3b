{{- if not .Values.enabled }}
{{- fail "enabled is false, which works only if the chart is a dependency with the condition bot-exporter.enabled; add that condition to the parent chart, or do not install this chart" }}
{{- end }}
{{- $v := .Values }}
{{- if and $v.mapping $v.partitions }}
{{- fail (printf "invalid partitions: %d cannot be combined with mapping; set partitions to 0, or remove mapping and translate the messages with the bridge in deploy/bridges/nats" (int $v.partitions)) }}
{{- end }}
{{- if and $v.mapping ($v.receiver).enabled }}
{{- fail "invalid receiver.enabled: the receiver cannot be combined with mapping, because it would publish its events to your stream; disable it, and install a second Helm release with its own stream for the receiver" }}
{{- end }}
{{- if and (kindIs "slice" $v.nats.stream) (not $v.mapping) }}
{{- fail (printf "invalid nats.stream: the list %s requires a mapping; set mapping, or name one stream" (toJson $v.nats.stream)) }}
{{- end }}
{{- $volumes := include "bot-exporter.volumes" . | fromYaml }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "bot-exporter.fullname" . }}
  labels: {{- include "bot-exporter.labels" . | nindent 4 }}
  {{- with $v.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ include "bot-exporter.pods" . }}
  serviceName: {{ include "bot-exporter.fullname" . }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "bot-exporter.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "bot-exporter.labelsWith" (dict "context" . "labels" $v.podLabels) | nindent 8 }}
      {{- $annotations := dict "kubectl.kubernetes.io/default-container" "bot-exporter" }}
      {{- if $v.config }}{{ $_ := set $annotations "checksum/config" (toYaml $v.config | sha256sum) }}{{ end }}
      {{- if $v.mapping }}{{ $_ := set $annotations "checksum/mapping" (sha256sum $v.mapping) }}{{ end }}
      annotations: {{- mergeOverwrite $annotations ($v.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ include "bot-exporter.serviceAccount" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ int64 $v.terminationGracePeriodSeconds }}
      {{- with $v.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with $v.podSecurityContext }}
      securityContext: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: bot-exporter
          image: {{ include "bot-exporter.image" . }}
          imagePullPolicy: {{ $v.image.pullPolicy }}
          args: {{- include "bot-exporter.args" . | nindent 12 }}
          {{- with include "bot-exporter.env" . }}
          env: {{- . | nindent 12 }}
          {{- end }}
          ports:
            - {name: metrics, containerPort: 9850, protocol: TCP}
          {{- $healthy := dict "httpGet" (dict "path" "/-/healthy" "port" "metrics") }}
          {{- $ready := dict "httpGet" (dict "path" "/-/ready" "port" "metrics") }}
          {{- if $v.web.existingSecret }}
          {{- $tcp := dict "tcpSocket" (dict "port" "metrics") }}
          {{- $_ := set $healthy.httpGet "scheme" "HTTPS" }}
          {{- $_ := set $ready.httpGet "scheme" "HTTPS" }}
          {{- if eq $v.web.probes "tcp" }}{{ $healthy = $tcp }}{{ $ready = $tcp }}{{ end }}
          {{- end }}
          # The exporter opens its port only after it has loaded the checkpoint.
          startupProbe:
            {{- toYaml $healthy | nindent 12 }}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            {{- toYaml $healthy | nindent 12 }}
            periodSeconds: 15
            timeoutSeconds: 5
            failureThreshold: 8
          readinessProbe:
            {{- toYaml $ready | nindent 12 }}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- with $v.resources }}
          resources: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with $v.securityContext }}
          securityContext: {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts: {{- toYaml $volumes.mounts | nindent 12 }}
      {{- with $volumes.volumes }}
      volumes: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $v.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- with $v.topologySpreadConstraints }}{{ toYaml . | nindent 8 }}
        {{- else }}{{ include "bot-exporter.spread" . | nindent 8 }}
        {{- end }}
  {{- if $v.persistence.enabled }}
  volumeClaimTemplates:
    # The API server adds apiVersion and kind. If they were omitted here, Argo CD would always report a difference.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels: {{- mergeOverwrite dict ($v.persistence.labels | default dict) (include "bot-exporter.selector" . | fromYaml) | toYaml | nindent 10 }}
        {{- with $v.persistence.annotations }}
        annotations: {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{- toYaml $v.persistence.accessModes | nindent 10 }}
        {{- with $v.persistence.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        {{- with $v.persistence.selector }}
        selector: {{- toYaml . | nindent 10 }}
        {{- end }}
        resources:
          requests: {storage: {{ toJson $v.persistence.size }}}
  {{- end }}
