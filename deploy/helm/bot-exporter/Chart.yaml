apiVersion: v2
name: bot-exporter
description: Counts the events of virtual assistants from NATS JetStream, exactly once, for Prometheus
type: application
version: 0.5.0-dev
appVersion: "0.5.0-dev"   # tag of the image
kubeVersion: ">=1.27.0-0"
home: https://github.com/bot-exporter/bot-exporter
sources: [https://github.com/bot-exporter/bot-exporter]
keywords: [prometheus, exporter, nats, jetstream, chatbot, analytics]
