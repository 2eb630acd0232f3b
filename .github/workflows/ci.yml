name: ci

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  check:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        stage: [test, lint, slow, race, fuzz, containers]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests need the released commits
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # the stages compile different things, so each has its own cache
        id: go
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: "26"
      - uses: actions/cache@cdf6c1fa76f9f475f3d7449005a359c84ca0f306 # v5.0.3
        with:
          path: |
            .tools/bin
            ~/.cache/go-build
            ~/go/pkg/mod
          key: ${{ matrix.stage }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('go.sum', 'Makefile', '.tools/**', '!.tools/bin/**') }}
      # The checkout is newer than the cached tools, so make would build them again.
      - run: touch -c .tools/bin/* .tools/bin/linters/done
      - if: matrix.stage != 'containers'
        run: bash .ci/run ${{ matrix.stage }}
      - if: matrix.stage == 'containers'
        run: sudo --preserve-env env "PATH=$PATH" bash .ci/run containers

  mutants:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
      - run: sudo sysctl -q -w kernel.apparmor_restrict_unprivileged_userns=0 # the mutated tests run in namespaces
      # Some mutations change nothing that users could notice, so the survivors are listed instead of failing the job.
      - name: Mutate the changes of the last week
        shell: bash
        run: |
          base=$(git rev-list -1 --first-parent --before='1 week ago' HEAD)
          make mutants BASE="$base" MUTANT_FLAGS="-for=40m -seed=$GITHUB_RUN_NUMBER" | sed 's/^/    /' | tee "$GITHUB_STEP_SUMMARY"

  fuzz:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
      - run: make fuzz FUZZTIME=500000x
      - if: failure()
        run: git status --porcelain --untracked-files=all -- '*testdata/fuzz*' | cut -c4- | xargs -r tail -n +1

  vulnerabilities:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
      - run: make vulncheck

  kubernetes:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests need the released commits
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache-dependency-path: .tools/*/go.sum
      # The runner's Docker provides containerd and runc. Ubuntu's packages of those two conflict with it.
      - run: >-
          sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends
          podman podman-compose buildah busybox-static netavark aardvark-dns catatonit containernetworking-plugins iptables nftables openssl
      - run: sudo --preserve-env env "PATH=$PATH" make check-kubernetes SHORT= "MICROMAMBA=$CONDA/bin/conda"
      - run: sudo --preserve-env env "PATH=$PATH" make check-containers SHORT=

  # These checks do not run as root, so they could not build their tools in the directories that the job above creates.
  long-checks:
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        command: [SKIP_NIGHTLY= bash .ci/run slow, make check-upgrade, make check-why, make check-alerts]
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests need the released commits
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache-dependency-path: .tools/*/go.sum
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0 # v7.1.0
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: "26"
      - run: ${{ matrix.command }}

  release:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: check
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write # to create the draft release
      packages: write # to push images
      id-token: write # for keyless signing
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # a release must not depend on earlier runs
      - uses: docker/setup-buildx-action@37fe631027851001ddb9b187196cc803df7f5f0e # v4.3.0
      - uses: sigstore/cosign-installer@6f9f17788090df1f26f669e9d70d6ae9567deba6 # v4.1.2
      - uses: anchore/sbom-action/download-syft@e22c389904149dbc22b58101806040fa8d37a610 # v0.24.0
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
        env:
          TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - uses: goreleaser/goreleaser-action@f06c13b6b1a9625abc9e6e439d9c05a8f2190e94 # v7.2.3
        with:
          version: v2.20.7
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
      - run: .tools/bin/helm push bin/release/bot-exporter-*.tgz oci://ghcr.io/bot-exporter/charts # uses the Docker login above
