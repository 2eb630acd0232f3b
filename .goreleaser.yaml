# A release consists of archives, OS packages, images, SBOMs and signatures. Pushing a tag runs the release job in
# .github/workflows/ci.yml. `make check` validates this file.
version: 2
project_name: bot-exporter

before:
  hooks:
    - go mod verify
    - make release-files VERSION={{ .Version }}

builds:
  - id: bot-exporter
    main: ./cmd/bot-exporter
    binary: bot-exporter
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=false]
    ldflags:
      - -s -w -funcalign=16
      - -X github.com/prometheus/common/version.Version={{ .Version }}
      - -X github.com/prometheus/common/version.Revision={{ .FullCommit }}
      - -X github.com/prometheus/common/version.Branch={{ .Branch }}
      - -X github.com/prometheus/common/version.BuildDate={{ .CommitDate }}
    mod_timestamp: "{{ .CommitTimestamp }}" # keeps builds reproducible
    goos: [linux, darwin]
    goarch: [amd64, arm64]
  - id: bot-dashboards
    main: ./cmd/bot-dashboards
    binary: bot-dashboards
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=false]
    ldflags: [-s -w, "-X github.com/prometheus/common/version.Version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
    goos: [linux, darwin]
    goarch: [amd64, arm64]

archives:
  - formats: [tar.gz]
    name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    builds_info: {mtime: "{{ .CommitDate }}"}
    files:
      - src: LICENSE
        info: {mtime: "{{ .CommitDate }}"}
      - src: README.md
        info: {mtime: "{{ .CommitDate }}"}
      # Like the packages, the archive omits the files for tests and developers.
      - src: &deploy "deploy/{*.*,alertmanager,docs,events,kubernetes,nats,prometheus,runbooks,systemd}"
        info: {mtime: "{{ .CommitDate }}"}
      - src: "deploy/{completions,man}"
        info: {mtime: "{{ .CommitDate }}"}
      - src: &bridges "deploy/bridges/{README.md,*/*.md,*/*.yaml,*/*.js}"
        info: {mtime: "{{ .CommitDate }}"}
      - src: &chart "deploy/helm/bot-exporter"
        info: {mtime: "{{ .CommitDate }}"}
      - src: &image "deploy/docker/Dockerfile"
        info: {mtime: "{{ .CommitDate }}"}
      - src: &grafana "deploy/grafana/{README.md,dashboards,provisioning,screenshots,v2}"
        info: {mtime: "{{ .CommitDate }}"}

nfpms:
  - package_name: bot-exporter
    ids: [bot-exporter, bot-dashboards]
    formats: [deb, rpm]
    maintainer: The bot-exporter authors <https://github.com/bot-exporter/bot-exporter>
    description: Prometheus exporter for chatbots and AI agents
    homepage: https://github.com/bot-exporter/bot-exporter
    license: Apache-2.0
    mtime: "{{ .CommitDate }}"
    contents:
      - src: deploy/systemd/*.service
        dst: /usr/lib/systemd/system/
      - src: deploy/systemd/*.timer
        dst: /usr/lib/systemd/system/
      # The install scripts copy this file to /etc once, so that upgrades never replace the user's settings.
      - src: deploy/systemd/bot-exporter.env
        dst: /usr/share/bot-exporter/bot-exporter.env
      - dst: /etc/bot-exporter/bot-exporter.env
        type: ghost
        packager: rpm
        file_info: {mode: 0640}
      - src: deploy/systemd/bot-exporter-receive.env
        dst: /etc/bot-exporter/bot-exporter-receive.env
        type: config|noreplace
        file_info: {mode: 0640}
      - src: deploy/prometheus/rules
        dst: /usr/share/bot-exporter/rules
        type: tree
      - src: deploy/prometheus/thresholds.yml
        dst: /usr/share/bot-exporter/thresholds.yml
      - src: deploy/alertmanager/alertmanager.yml
        dst: /usr/share/bot-exporter/alertmanager.yml
      - src: deploy/alertmanager/email.yml
        dst: /usr/share/bot-exporter/alertmanager-email.yml
      - src: deploy/grafana/dashboards
        dst: /usr/share/bot-exporter/dashboards
        type: tree
      - src: deploy/grafana/provisioning
        dst: /usr/share/bot-exporter/provisioning
        type: tree
      - src: deploy/man/*.1
        dst: /usr/share/man/man1/
      - src: deploy/completions/bash/*
        dst: /usr/share/bash-completion/completions/
      - src: deploy/completions/zsh/*
        dst: /usr/share/zsh/vendor-completions/
        packager: deb
      - src: deploy/completions/zsh/*
        dst: /usr/share/zsh/site-functions/
        packager: rpm
      - src: LICENSE
        dst: /usr/share/doc/bot-exporter/LICENSE
      - src: README.md
        dst: /usr/share/doc/bot-exporter/README.md
      - src: *deploy
        dst: /usr/share/doc/bot-exporter/deploy
      - src: *bridges
        dst: /usr/share/doc/bot-exporter/deploy/bridges
      - src: *chart
        dst: /usr/share/doc/bot-exporter/deploy/helm/bot-exporter
        type: tree
      - src: *image
        dst: /usr/share/doc/bot-exporter/deploy/docker/Dockerfile
      - src: *grafana
        dst: /usr/share/doc/bot-exporter/deploy/grafana
    overrides:
      deb:
        scripts:
          postinstall: deploy/systemd/packages/deb-postinst.sh
          preremove: deploy/systemd/packages/deb-prerm.sh
          postremove: deploy/systemd/packages/deb-postrm.sh
      rpm:
        scripts:
          postinstall: deploy/systemd/packages/rpm-post.sh
          preremove: deploy/systemd/packages/rpm-preun.sh
          postremove: deploy/systemd/packages/rpm-postun.sh

checksum:
  name_template: checksums.txt
  extra_files: &more [{glob: "./bin/release/*"}] # chart and dashboards

# One SPDX document for each archive and package.
sboms:
  - id: archives
    artifacts: archive
    documents: ["{{ .ArtifactName }}.spdx.json"]
  - id: packages
    artifacts: package
    documents: ["{{ .ArtifactName }}.spdx.json"]

# Signing the checksums covers all files. The release notes explain how to verify the keyless signature.
signs:
  - cmd: cosign
    artifacts: checksum
    signature: "${artifact}.sigstore.json"
    args: [sign-blob, "--bundle=${signature}", "${artifact}", --yes]
    output: true

dockers_v2:
  - ids: [bot-exporter]
    images: [ghcr.io/bot-exporter/bot-exporter]
    # Release candidates must not move the minor-version and latest tags. GoReleaser skips empty tags.
    tags: ["{{ .Version }}", "{{ if not .Prerelease }}{{ .Major }}.{{ .Minor }}{{ end }}", "{{ if not .Prerelease }}latest{{ end }}"]
    dockerfile: deploy/docker/release.Dockerfile
    extra_files: [LICENSE, deploy/THIRD_PARTY_LICENSES.txt]
    platforms: [linux/amd64, linux/arm64]
    sbom: "true"
    labels:
      org.opencontainers.image.title: "{{ .ProjectName }}"
      org.opencontainers.image.description: Prometheus exporter for chatbots and AI agents
      org.opencontainers.image.source: https://github.com/bot-exporter/bot-exporter
      org.opencontainers.image.documentation: https://github.com/bot-exporter/bot-exporter/tree/main/deploy/docs
      org.opencontainers.image.licenses: Apache-2.0
      org.opencontainers.image.version: "{{ .Version }}"
      org.opencontainers.image.revision: "{{ .FullCommit }}"
      org.opencontainers.image.created: "{{ .CommitDate }}"

docker_signs:
  - artifacts: images
    cmd: cosign
    args: [sign, "${artifact}@${digest}", --yes]
    output: true

changelog:
  use: git
  sort: asc

release:
  extra_files: *more
  draft: true
  prerelease: auto
  footer: |
    ## Verify

    ```sh
    who=(--certificate-identity-regexp '^https://github.com/bot-exporter/bot-exporter/'
      --certificate-oidc-issuer https://token.actions.githubusercontent.com)
    cosign verify-blob "${who[@]}" --bundle checksums.txt.sigstore.json checksums.txt && sha256sum --check --ignore-missing checksums.txt
    cosign verify "${who[@]}" ghcr.io/bot-exporter/bot-exporter:{{ .Version }}
    ```
