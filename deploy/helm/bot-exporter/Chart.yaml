apiVersion: v2
name: bot-exporter
description: Prometheus exporter that counts chatbot and AI agent events from NATS JetStream exactly once
type: application
version: 0.14.0-dev
appVersion: "0.14.0-dev"   # default image tag
kubeVersion: ">=1.27.0-0"
home: https://github.com/bot-exporter/bot-exporter
sources: [https://github.com/bot-exporter/bot-exporter]
keywords: [prometheus, exporter, nats, jetstream, chatbot, analytics]
