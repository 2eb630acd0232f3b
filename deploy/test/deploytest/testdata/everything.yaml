# Nearly every value of the chart set.
replicas: 2
image: {tag: "9.9.9"}
nats:
  urls: [tls://nats-0.nats:4222, tls://nats-1.nats:4222, "wss://nats.example.com"]
  createStream: false
  inboxPrefix: _INBOX_exporter
  auth: {existingSecret: nats-exporter, user: exporter, passwordKey: password}
  tls: {existingSecret: nats-tls, clientCertificate: true}
users: {existingSecret: bot-users}
config: {chats: {idle_timeouts: {web: 20m}}, limits: {bots: 10}}
web: {existingSecret: web}
receiver:
  enabled: true
  replicas: 3
  existingSecret: bot-tokens
  pricesKey: prices.json
  chats: [shop]
  humanTools: [ask_colleague]
  conversationAttributes: [app.ticket]
  userAttributes: [metadata.customer_id]
  versionAttributes: [app.build]
  segmentAttributes: [app.tenant]
  nats: {inboxPrefix: _INBOX_bot, auth: {existingSecret: nats-bot, user: bot, passwordKey: password}}
  from: [{podSelector: {}}]
extraArgs: [--nats.tls-first]
extraEnv: [{name: A, value: b}]
resources: {limits: {memory: 1500M, cpu: 2}}
serviceMonitor: {enabled: true, labels: {release: prometheus}, scheme: https, tlsConfig: {insecureSkipVerify: true}}
prometheusRule: {enabled: true, optionalRecordingRules: true, labels: {release: prometheus}}
dashboards: {configMaps: {enabled: true}, operator: {enabled: true}}
networkPolicy: {dnsPorts: [53, 5353], from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}], natsPeers: [{podSelector: {matchLabels: {app: nats}}}]}
persistence: {storageClass: fast, annotations: {a: b}}
nodeSelector: {a: b}
tolerations: [{operator: Exists}]
priorityClassName: high
podLabels: {team: bots}
podAnnotations: {x: "y"}
service: {annotations: {a: b}}
