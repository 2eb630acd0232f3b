# Deploys the exporter without the resources for the Prometheus Operator. Use it in an overlay, as ../README.md describes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
labels:
  - pairs: {app.kubernetes.io/name: bot-exporter}
resources:
  - networkpolicy.yaml
  - poddisruptionbudget.yaml
  - service.yaml
  - serviceaccount.yaml
  - statefulset.yaml
images:
  - name: ghcr.io/bot-exporter/bot-exporter
    newTag: "0.14.0-dev"
