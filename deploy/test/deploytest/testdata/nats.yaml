# A NATS server in a namespace of its own, with the image that compose.yaml names. /data/server.conf can be changed and reloaded.
apiVersion: apps/v1
kind: Deployment
metadata: {name: nats}
spec:
  selector: {matchLabels: {app: nats}}
  template:
    metadata: {labels: {app: nats}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: nats
          image: localhost/IMAGE
          command: [sh, -c, "echo 'jetstream: {store_dir: /data}' > /data/server.conf && exec nats-server --config=/data/server.conf"]
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: nats}
spec:
  selector: {app: nats}
  ports: [{port: 4222}]
