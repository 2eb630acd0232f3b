# Dependabot updates the pinned versions, and .ci/run checks each update.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: weekly}
    groups: {actions: {patterns: ["*"]}}

  # The product and each tool are separate Go modules.
  - package-ecosystem: gomod
    directories: [/, "/.tools/*"]
    schedule: {interval: weekly}
    groups:
      minor: {patterns: ["*"], update-types: [minor, patch]}

  - package-ecosystem: docker
    directory: /deploy/docker
    schedule: {interval: weekly}
    groups: {images: {patterns: ["*"]}}

  # The other images must match the versions of the tools that test their configuration, which a test enforces.
  - package-ecosystem: docker-compose
    directory: /deploy
    schedule: {interval: weekly}
    ignore:
      - dependency-name: nats
      - dependency-name: prom/*
