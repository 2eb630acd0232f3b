# Default values for the bot-exporter chart. They assume a NATS server at nats:4222.
# Unknown keys are rejected by values.schema.json.

# -- Whether to install the chart when it is a dependency of an umbrella chart. The dependency must have
# `condition: bot-exporter.enabled`. Without that condition, false is an error.
enabled: true
# -- Number of exporter replicas. Each replica counts the whole stream independently. With two replicas, metrics stay
# available while one restarts. More than two bring no benefit. To add a replica to an existing installation, follow
# "Add a second replica" in the chart's README.
replicas: 1
# -- Number of partitions that the events are split into, or 0 for a single stream. Each partition gets its own pod and
# volume. The NATS servers need a subject mapping; see deploy/docs/how-to/scaling.md. With partitions, replicas must not
# exceed 1. To replicate the partitions, install a second Helm release with the same number of partitions.
partitions: 0

image:
  # -- Image repository. No image has been published, so build the image and set this to your own repository.
  repository: ghcr.io/bot-exporter/bot-exporter
  # -- Image tag. Defaults to the chart's appVersion.
  tag: ""
  # -- Image digest, such as sha256:... If set, it is used instead of the tag.
  digest: ""
  # -- Image pull policy.
  pullPolicy: IfNotPresent
# -- Secrets for pulling the image from a private registry, such as [{name: registry}].
imagePullSecrets: []
# -- Name to use instead of the chart's name in labels and in the default object names.
nameOverride: ""
# -- Base name of all objects. By default, it is derived from the names of the Helm release and the chart.
fullnameOverride: ""

nats:
  # -- URLs of the NATS servers. Use tls:// to require TLS. By default, the exporter sends a password or token only over
  # TLS.
  urls: ["nats://nats:4222"]
  # -- Name of the JetStream stream to read. With a mapping, this can be a list, such as [ASSISTANT, DESK], whose streams
  # are never created. With partitions, this is the prefix of the stream names, as in BOT_EVENTS_0.
  stream: BOT_EVENTS
  # -- Subjects that are reserved for the exporter's events. Do not list subjects that your bots already use, because a
  # stream answers requests before the bots do. To read such subjects, also set mapping. With a mapping, the chart
  # ignores the default ["bot.events.>"], and the exporter reads the whole stream.
  subjects: ["bot.events.>"]
  # -- Subject prefix of the partitions. If you change the number of partitions, you must also choose a new prefix.
  partitionPrefix: bot.p
  # -- Create the stream with the recommended settings if it does not exist yet. A stream that is deleted later is not
  # re-created. The permissions in deploy/nats/users.conf do not allow the exporter to create the stream. If you use
  # those permissions, create the stream yourself from deploy/nats/stream.json. With a mapping, the exporter creates
  # the stream only if you change nats.subjects. Set this to false if those subjects only filter your own stream.
  createStream: true
  # -- Number of JetStream replicas for a stream that the exporter creates: 1 to 5, or auto. auto means 3 in a cluster
  # of three or more servers, and 1 otherwise.
  createReplicas: auto
  # -- Private prefix for the subjects on which the exporter receives replies, such as _INBOX_exporter. Defaults to
  # _INBOX.
  inboxPrefix: ""
  # -- Allow sending a password or token to NATS without TLS.
  allowPlaintextCredentials: false
  auth:
    # -- Name of the Secret with the NATS credentials. If empty, the exporter connects without authentication. If set,
    # also set exactly one of passwordKey, tokenKey, nkeyKey and credentialsKey.
    existingSecret: ""
    # -- NATS user name. Requires passwordKey.
    user: ""
    # -- Key in the Secret that contains the password.
    passwordKey: ""
    # -- Key in the Secret that contains the token.
    tokenKey: ""
    # -- Key in the Secret that contains the NKey seed.
    nkeyKey: ""
    # -- Key in the Secret that contains a .creds file (user JWT and seed).
    credentialsKey: ""
  tls:
    # -- Name of a Secret with the CA certificate in ca.crt. For mutual TLS, the Secret also needs tls.crt and tls.key.
    # cert-manager creates Secrets in this format. If empty, no certificates are mounted.
    existingSecret: ""
    # -- Use tls.crt and tls.key from that Secret as the client certificate (mutual TLS).
    clientCertificate: false
    # -- Perform the TLS handshake before the server sends its first message. Use this for servers with handshake_first.
    first: false

users:
  # -- Name of the Secret with the pseudonymization key, which the exporter uses to hash user IDs. The key is 32
  # hexadecimal digits. If empty, each replica generates its own key and stores it on its volume. The alert
  # BotReplicasDiverged then cannot check that the replicas agree. Also, if a volume is lost, every user is counted as
  # new. To move a generated key into a Secret, follow step 1 of "Add a second replica" in the chart's README.
  existingSecret: ""
  # -- Key in the Secret that contains the pseudonymization key.
  key: users.key

# -- Text of a jq program that translates your bots' own JSON messages into events. To read it from a file, pass
# `--set-file mapping=support.jq` to Helm. Changing it restarts the pods, which keep their counters. It cannot be
# combined with partitions or the receiver. See deploy/docs/how-to/read-your-own-json.md.
mapping: ""

# -- Contents of the configuration file. If empty, the defaults apply. `bot-exporter check-config` prints every setting.
# If you set log.level or checkpoint.interval here, they override the chart values log.level and checkpointInterval.
# Changing the configuration restarts the pods, which keep their counters.
config: {}
#  chats: {idle_timeouts: {web: 20m}}

# -- IANA time zone, such as Europe/Rome. It determines the weekday and hour of each event, and when a day ends.
timeZone: UTC
# -- What to do if the stream does not match the checkpoint, for example because the stream was replaced or lost its
# newest messages: resume, halt, rebase or reset. See "Resolve a stream mismatch" in deploy/docs/how-to/recovery.md.
onStreamMismatch: resume
# -- Maximum time between checkpoints, which are snapshots of the exporter's state. After a crash, the exporter loads
# the last checkpoint and replays the events that followed it.
checkpointInterval: 2m
log:
  # -- Minimum log level: debug, info, warn or error.
  level: info
  # -- Log format: logfmt or json.
  format: logfmt

web:
  # -- Name of a Secret that enables TLS or basic authentication on the metrics port. It must contain web.yml and the
  # files that web.yml refers to, and is mounted at /etc/bot-exporter/web. If empty, the exporter serves plain HTTP.
  existingSecret: ""
  # -- Type of the Kubernetes probes if web.existingSecret is set: https or tcp. Use tcp if web.yml requires a password
  # or a client certificate, because probes cannot authenticate. With tcp, a pod is considered ready as soon as its port
  # is open.
  probes: https

# The receiver accepts events and OpenTelemetry traces over HTTP on port 4318 and publishes events to NATS. It runs as a
# separate Deployment. See deploy/docs/how-to/send-events-http.md.
receiver:
  # -- Deploy the receiver.
  enabled: false
  # -- Number of receiver pods. With more than one, let bots that send traces set `bot.chats=true`, or their tokens can be counted twice.
  replicas: 1
  # -- Name of the Secret with the bearer tokens. Required. Its key "tokens" lists all accepted tokens, one per line.
  # Its key "prometheus" contains the token that the ServiceMonitor or PodMonitor uses for scraping, which must also be
  # listed in "tokens". If the monitor is in another namespace, create the Secret there too.
  existingSecret: ""
  # -- Key in the same Secret that contains an LLM price list. A Secret is limited to 1 MiB, so include
  # only the models that you use.
  pricesKey: ""
  # -- Names of the bots whose chats are counted from their traces. A bot can also opt in by setting the
  # resource attribute bot.chats=true.
  chats: []
  # -- Names of the tools that an AI agent calls to request a handover to a human agent. If empty,
  # a built-in list of common names is used.
  humanTools: []
  # -- Span attributes that contain the conversation ID. They take precedence over the
  # built-in attribute names.
  conversationAttributes: []
  # -- Span attributes that contain the user ID. They take precedence over the built-in
  # attribute names.
  userAttributes: []
  # -- Span or resource attributes that contain the bot's version. They take precedence over the
  # built-in attribute names, such as service.version.
  versionAttributes: []
  # -- Span or resource attributes that contain the segment, such as a customer, a plan or a region.
  # They take precedence over bot.segment.
  segmentAttributes: []
  nats:
    # -- Same as nats.inboxPrefix, but for the receiver.
    inboxPrefix: ""
    # -- Same as nats.auth, but for the receiver. Its NATS user needs the same permissions as a bot. Counting chats from
    # traces requires additional permissions; see deploy/nats/README.md.
    auth: {existingSecret: "", user: "", passwordKey: "", tokenKey: "", nkeyKey: "", credentialsKey: ""}
  # -- Network policy peers that may send to the receiver or scrape it, in the same format as networkPolicy.from. If
  # empty, all peers are allowed.
  from: []
  # -- Resource requests and limits of each receiver pod. If you count chats from traces, see
  # deploy/docs/reference/capacity.md#chats-from-traces.
  resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 2Gi}}

# -- Additional flags for `bot-exporter serve`. Repeating a flag that the chart already sets is an error.
extraArgs: []
# -- Additional environment variables for the exporter. If you set GOMEMLIMIT here, it overrides the value that the
# chart calculates.
extraEnv: []
# -- Additional volumes for the exporter pod.
extraVolumes: []
# -- Additional volume mounts for the exporter container.
extraVolumeMounts: []
# -- Init containers for the exporter pod.
initContainers: []

# -- Security context of the exporter, receiver and test pods. Set a field to null to remove it. OpenShift assigns user
# and group IDs itself, so on OpenShift set {runAsUser: null, runAsGroup: null, fsGroup: null}.
podSecurityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
# -- Security context of the exporter, receiver and test containers.
securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}

resources:
  # -- Resource requests of the exporter.
  requests: {cpu: 100m, memory: 128Mi}
  # -- Resource limits of the exporter. The chart sets GOMEMLIMIT to 90% of the memory limit. For sizing, see
  # deploy/docs/reference/capacity.md. There is no CPU limit, because it would only slow the exporter down when it has a
  # backlog.
  limits: {memory: 1Gi}

persistence:
  # -- Store checkpoints on a persistent volume. Without a volume, every new pod starts from zero and counts the
  # events that the stream still retains.
  enabled: true
  # -- Size of each pod's volume. For sizing, see deploy/docs/reference/capacity.md. To change the size after
  # installation, follow "Resize the volume" in the chart's README.
  size: 2Gi
  # -- Storage class. If empty, the cluster's default class is used. Use "-" to bind to existing volumes that have no
  # class.
  storageClass: ""
  # -- Label selector for binding to existing volumes.
  selector: {}
  # -- Access modes of the volumes. Each volume is used by a single pod.
  accessModes: [ReadWriteOnce]
  # -- Annotations for the volume claims.
  annotations: {}
  # -- Additional labels for the volume claims.
  labels: {}

service:
  # -- Port of the exporter's headless Service.
  port: 9850
  # -- Annotations for the Service.
  annotations: {}

serviceAccount:
  # -- Create a service account. It has no permissions, and its token is not mounted in the pods.
  create: true
  # -- Name of the service account. Defaults to the name of the StatefulSet, or to "default" if create is false.
  name: ""
  # -- Annotations for the service account.
  annotations: {}

podDisruptionBudget:
  # -- Create a PodDisruptionBudget for the exporter and another for the receiver. Pods that are not ready can always be
  # evicted.
  enabled: true
  # -- Maximum number of pods that may be unavailable at a time. The limit applies to the exporter and the receiver
  # separately.
  maxUnavailable: 1

networkPolicy:
  # -- Create network policies. The exporter's policy allows ingress to the metrics port, and egress to DNS and to the
  # ports in nats.urls. If the chart cannot determine the NATS ports, for example because the URL comes from a Secret,
  # the policy allows egress to every TCP port of natsPeers.
  enabled: true
  # -- Peers that may scrape the exporter. If empty, all peers are allowed. Example: [{namespaceSelector: {matchLabels:
  # {kubernetes.io/metadata.name: monitoring}}}]
  from: []
  # -- Peers that the pods may connect to on the NATS ports. If empty, all peers are allowed.
  natsPeers: []
  # -- Ports that the DNS pods listen on. Network policies match the pod's port, not the Service's port. Use [5353] on
  # OpenShift.
  dnsPorts: [53]

# The monitors require the Prometheus Operator 0.78 or later. Enable either serviceMonitor or podMonitor, but not both.
serviceMonitor:
  # -- Create a ServiceMonitor, which scrapes every pod behind the Service.
  enabled: false
  # -- Namespace of the ServiceMonitor. Defaults to the namespace of the Helm release.
  namespace: ""
  # -- Scrape interval.
  interval: 1m
  # -- Scrape timeout. It must not exceed the interval. If empty, the default of your Prometheus applies.
  scrapeTimeout: ""
  # -- Maximum number of samples per scrape, or 0 for no limit. It must be higher than the exporter's series limit (the
  # setting limits.series), because a scrape also contains series that do not count toward that limit.
  sampleLimit: 600000
  # -- Maximum uncompressed size of a scrape response. For the expected size, see deploy/docs/reference/capacity.md.
  bodySizeLimit: 100MB
  # -- Additional labels for the ServiceMonitor. They must match the monitor selector of your Prometheus.
  labels: {}
  # -- Scheme for scraping. Set it to https if web.yml enables TLS. If the probes use HTTPS (see web.probes), the chart
  # uses https regardless of this value.
  scheme: http
  # -- TLS settings that Prometheus uses when it scrapes over HTTPS.
  tlsConfig: {}
  # -- Credentials for scraping, if web.yml requires basic authentication.
  basicAuth: {}
  # -- If a target label has the same name as a metric label, such as channel or version, keep the metric's value.
  honorLabels: true
  # -- Target relabeling rules, for example to set the job name. They run after the chart's own rule. With persistence,
  # that rule sets `instance` to the pod name.
  relabelings: []
  # -- Metric relabeling rules, for example to drop metrics. Rules and dashboard panels that use a dropped metric have
  # no data.
  metricRelabelings: []
podMonitor:
  # -- Create a PodMonitor, which discovers the pods without using the Service.
  enabled: false
  # -- Namespace of the PodMonitor. Defaults to the namespace of the Helm release.
  namespace: ""
  # -- Scrape interval.
  interval: 1m
  # -- Scrape timeout. It must not exceed the interval. If empty, the default of your Prometheus applies.
  scrapeTimeout: ""
  # -- Maximum number of samples per scrape, or 0 for no limit. It must be higher than the exporter's series limit (the
  # setting limits.series), because a scrape also contains series that do not count toward that limit.
  sampleLimit: 600000
  # -- Maximum uncompressed size of a scrape response. For the expected size, see deploy/docs/reference/capacity.md.
  bodySizeLimit: 100MB
  # -- Additional labels for the PodMonitor. They must match the monitor selector of your Prometheus.
  labels: {}
  # -- Scheme for scraping. Set it to https if web.yml enables TLS. If the probes use HTTPS (see web.probes), the chart
  # uses https regardless of this value.
  scheme: http
  # -- TLS settings that Prometheus uses when it scrapes over HTTPS.
  tlsConfig: {}
  # -- Credentials for scraping, if web.yml requires basic authentication.
  basicAuth: {}
  # -- If a target label has the same name as a metric label, such as channel or version, keep the metric's value.
  honorLabels: true
  # -- Target relabeling rules, for example to set the job name. They run after the chart's own rule. With persistence,
  # that rule sets `instance` to the pod name.
  relabelings: []
  # -- Metric relabeling rules, for example to drop metrics. Rules and dashboard panels that use a dropped metric have
  # no data.
  metricRelabelings: []
prometheusRule:
  # -- Create a PrometheusRule with the recording rules and alerts. The rules deduplicate replicas. If you use neither
  # of the monitors above, see "Use your own scrape configuration" in the chart's README.
  enabled: false
  # -- Generated rules that replace the default rules. Set this with --set-file; see "Change thresholds" in the chart's
  # README.
  file: ""
  # -- Set this to true to add the recording rules that no alert or dashboard uses, for your own queries. If it is
  # null, they are installed only if `file` contains them.
  optionalRecordingRules: null
  # -- External URL of Grafana, such as https://grafana.example.com. Alerts use it to link to dashboards. If empty, the
  # links point to http://localhost:3000.
  grafanaUrl: ""
  # -- Namespace of the PrometheusRule. Defaults to the namespace of the Helm release.
  namespace: ""
  # -- Additional labels for the PrometheusRule. They must match the rule selector of your Prometheus.
  labels: {}
  # -- Additional annotations for the PrometheusRule.
  annotations: {}

dashboards:
  configMaps:
    # -- Create a ConfigMap for each dashboard, to be loaded by the sidecar in Grafana's Helm chart.
    enabled: false
    # -- Namespace of the ConfigMaps. Defaults to the namespace of the Helm release.
    namespace: ""
    # -- Labels for the ConfigMaps. The sidecar finds dashboards by this label.
    labels: {grafana_dashboard: "1"}
    # -- Annotations for the ConfigMaps. grafana_folder sets the Grafana folder. It takes effect only if Grafana's chart
    # has sidecar.dashboards.folderAnnotation: grafana_folder and sidecar.dashboards.provider.foldersFromFilesStructure:
    # true.
    annotations: {grafana_folder: "Virtual assistant"}
  operator:
    # -- Create a GrafanaDashboard for each dashboard, to be loaded by the Grafana Operator (v5).
    enabled: false
    # -- Namespace of the GrafanaDashboards. Defaults to the namespace of the Helm release.
    namespace: ""
    # -- Additional labels for the GrafanaDashboards.
    labels: {}
    # -- Additional annotations for the GrafanaDashboards.
    annotations: {}
    # -- Label selector for the Grafana instances that should load the dashboards.
    instanceSelector: {matchLabels: {dashboards: grafana}}
    # -- Title of the Grafana folder for the dashboards.
    folder: "Virtual assistant"
    # -- Allow Grafana instances in other namespaces to load the dashboards.
    allowCrossNamespaceImport: true

# -- Annotations for the StatefulSet.
annotations: {}
# -- Additional annotations for the exporter pods.
podAnnotations: {}
# -- Additional labels for the exporter pods.
podLabels: {}
# -- Node selector for the exporter, receiver and test pods.
nodeSelector: {}
# -- Tolerations for the exporter, receiver and test pods.
tolerations: []
# -- Affinity rules for the exporter pods. The receiver and test pods use only the nodeAffinity part.
affinity: {}
# -- Topology spread constraints for the exporter pods. If empty, the pods are spread across nodes if possible.
topologySpreadConstraints: []
# -- Priority class of the pods. If empty, the cluster's default priority applies.
priorityClassName: ""
# -- Time in seconds that the exporter has to shut down. It needs a few seconds to write its final checkpoint.
terminationGracePeriodSeconds: 30
