# Runs bot-exporter, Prometheus, Alertmanager and Grafana for bots that publish their own JSON on your NATS server. Write a
# mapping as described in docs/how-to/read-your-own-json.md, and use this file instead of compose.yaml:
#
#   export BOT_NATS_URL=nats://host.docker.internal:4222 BOT_NATS_STREAM=SUPPORT BOT_MAPPING_FILE="$PWD/support.jq"
#   docker compose -f deploy/compose.mapping.yaml up --build --detach
#
# To read several streams, separate them with commas, as in BOT_NATS_STREAM=ASSISTANT,DESK,SURVEY.
#
# The name host.docker.internal refers to this machine, because localhost would be the container. On Linux, the NATS server must
# listen on more than the loopback address. The mapping file needs an absolute path, and must be readable by all users.
#
# If your bots use core NATS, also export BOT_NATS_SUBJECTS='support.>'. The exporter then creates the stream for these subjects.
# JetStream publishers time out on that stream, so to read only some subjects of your own stream, export BOT_EXPORTER_NATS_SUBJECTS
# instead.
#
# Days end at midnight UTC unless you export a time zone, such as BOT_EXPORTER_TIME_ZONE=America/New_York.
#
# Every "docker compose" command needs the variables, so you may want to save them in deploy/.env. After you edit the mapping, run:
#
#   docker compose -f deploy/compose.mapping.yaml restart bot-exporter
#
# The ports are the same as in compose.yaml, so stop that stack first. The volumes are separate, so that simulated traffic does
# not appear in your KPIs.
name: bot-exporter-mapping

services:
  # This service cannot extend the exporter in compose.yaml, because it would inherit the dependency on that file's NATS server.
  bot-exporter:
    image: bot-exporter:local
    build:
      context: ..
      dockerfile: deploy/docker/Dockerfile
    command: [serve, --storage.path=/data]
    # The settings are environment variables so that they also apply to commands that you run with "docker compose exec".
    # If NATS requires credentials, add variables such as BOT_EXPORTER_NATS_CREDENTIALS_FILE, and mount the files under "volumes".
    environment:
      GOMEMLIMIT: 900MiB
      BOT_EXPORTER_MAPPING_FILE: /etc/bot-exporter/mapping.jq
      BOT_EXPORTER_NATS_URL: ${BOT_NATS_URL:?set it to the URL of your NATS server}
      BOT_EXPORTER_NATS_STREAM: ${BOT_NATS_STREAM:?set it to the name of the stream with the messages of your bots}
      BOT_EXPORTER_NATS_SUBJECTS: ${BOT_NATS_SUBJECTS:-${BOT_EXPORTER_NATS_SUBJECTS:-}}
      BOT_EXPORTER_NATS_CREATE_STREAM: ${BOT_NATS_SUBJECTS:+true}
      BOT_EXPORTER_TIME_ZONE: ${BOT_EXPORTER_TIME_ZONE:-}
    extra_hosts: ["host.docker.internal:host-gateway"]
    ports: ["127.0.0.1:9850:9850"]
    volumes:
      - exporter:/data
      - type: bind
        source: ${BOT_MAPPING_FILE:?set it to the absolute path of your mapping file}
        target: /etc/bot-exporter/mapping.jq
        read_only: true
        bind: {create_host_path: false}   # otherwise, a mistyped path would create a directory
    user: "65532:65532"
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    networks: [bots]
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "3"}
    stop_grace_period: 20s
    healthcheck:
      test: [CMD, /usr/bin/bot-exporter, health]
      interval: 10s
      timeout: 5s
      retries: 6
      start_period: 10s
      start_interval: 1s
    mem_limit: 1g

  prometheus:
    extends: {file: compose.yaml, service: prometheus}

  alertmanager:
    extends: {file: compose.yaml, service: alertmanager}

  grafana:
    extends: {file: compose.yaml, service: grafana}

networks:
  bots: {}

volumes:
  exporter: {}
  prometheus: {}
  alertmanager: {}
  grafana: {}
