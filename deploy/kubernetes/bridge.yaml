# Runs any bridge from deploy/bridges. The ConfigMap bot-exporter-bridge contains the bridge's file as bento.yaml, and the
# Secret of the same name contains its variables. For setup instructions, see README.md.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: bot-exporter-bridge
  labels: {app.kubernetes.io/name: bot-exporter-bridge}
spec:
  replicas: 1   # Some bridges cache the state of each chat in memory.
  selector:
    matchLabels: {app.kubernetes.io/name: bot-exporter-bridge}
  template:
    metadata:
      labels: {app.kubernetes.io/name: bot-exporter-bridge}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: bento
          image: ghcr.io/warpstreamlabs/bento:1.16.2   # The tested release. Replace it with the newest release.
          # A bridge with state cannot start without NATS. The loop waits for NATS, because Kubernetes would delay a restart by
          # up to 5 minutes.
          command:
            - sh
            - -c
            - |
              trap exit TERM
              until /bento "$@" --set http.enabled=false --set input.type=stdin --set output.type=drop; do sleep 1; done
              exec /bento "$@"
            - sh
          args: [-c, /etc/bot-exporter/bridge/bento.yaml, --set, http.enabled=true]
          # To read from core NATS, use an image that also contains the nats command, and replace the command with these lines.
          # --wait restarts an idle pipe, because nats sub 0.3 keeps running after it has given up reconnecting. Keep it above
          # 10 minutes, or Kubernetes delays the restarts.
          # command:
          #   - sh
          #   - -c
          #   - nats sub "$BRIDGE_SUBJECTS" --queue=bot-bridge --no-context --wait=15m --dump=- | (/bento "$@" --set input.type=stdin; kill 0)
          #   - sh
          env:
            - {name: BRIDGE_ADDRESS, value: ":8080"}
            - {name: GOMEMLIMIT, value: 460MiB}   # 90% of the memory limit
          envFrom:
            - secretRef: {name: bot-exporter-bridge}
          ports:
            - {name: http, containerPort: 8080, protocol: TCP}
            - {name: api, containerPort: 4195, protocol: TCP}
          startupProbe:
            httpGet: {path: /ping, port: api}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1000000   # Never interrupt the wait for NATS.
          # No probe detects a lost connection to NATS. The bridge exits instead, and Kubernetes restarts it.
          livenessProbe:
            httpGet: {path: /ping, port: api}
            periodSeconds: 15
            timeoutSeconds: 5
            failureThreshold: 8
          readinessProbe:
            httpGet: {path: /ready, port: api}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/bot-exporter/bridge, readOnly: true}
            - {name: nats, mountPath: /etc/nats, readOnly: true}
      volumes:
        - {name: config, configMap: {name: bot-exporter-bridge}}
        - {name: nats, secret: {secretName: bot-exporter-bridge-nats, optional: true, defaultMode: 0440}}
---
# Only bridges that receive webhooks use this Service.
apiVersion: v1
kind: Service
metadata:
  name: bot-exporter-bridge
  labels: {app.kubernetes.io/name: bot-exporter-bridge}
spec:
  selector: {app.kubernetes.io/name: bot-exporter-bridge}
  ports:
    - {name: http, port: 8080, targetPort: http, protocol: TCP}
