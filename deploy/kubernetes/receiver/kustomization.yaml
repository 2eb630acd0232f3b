# Deploys the HTTP receiver with a ServiceMonitor for the Prometheus Operator. Add it to your overlay, as ../README.md describes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - receiver.yaml
  - servicemonitor.yaml
images:
  - name: ghcr.io/bot-exporter/bot-exporter
    newTag: "0.14.0-dev"
