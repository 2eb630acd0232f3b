# bot-exporter: build, test and check. Needs Go and make; run `make help`.

MAKEFLAGS += --no-builtin-rules
SHELL     := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := build
.DELETE_ON_ERROR:

GO       ?= go
FUZZTIME ?= 50000x

# Version information, all taken from the commit so that a rebuild is
# byte-identical. Evaluated only when building.
VERSION   ?= $(shell git describe --tags --always --dirty 2>/dev/null | sed 's/^v//' | grep . || echo devel)
REVISION  ?= $(shell git rev-parse HEAD 2>/dev/null || echo unknown)
BRANCH    ?= $(shell git rev-parse --abbrev-ref HEAD 2>/dev/null || echo unknown)
BUILDDATE ?= $(shell TZ=UTC git log -1 --date=format-local:%Y%m%d-%H:%M:%S --format=%cd 2>/dev/null || echo unknown)

# One set of flags for the product, the tests and the tools: a package that one of
# them has compiled serves the others. -trimpath and cgo change every object file.
# Without symbols for a debugger, which the programs leave out anyway, compiling takes a seventh less.
export CGO_ENABLED ?= 0
export GOFLAGS     := $(GOFLAGS) -trimpath -buildvcs=false -gcflags=all=-dwarf=false

V := github.com/prometheus/common/version
LDFLAGS = -s -w \
	-X $V.Version=$(VERSION) -X $V.Revision=$(REVISION) \
	-X $V.Branch=$(BRANCH) -X $V.BuildDate=$(BUILDDATE)

# Property tests draw the same values each time; RAPID_SEED=0 draws others, and a failure says how to see it again.
export RAPID_SEED       ?= 1
export RAPID_NOFAILFILE ?= true

# Programs that tests run. A test that needs one leaves itself out where the variable of that program is empty.
TOOLS      := $(CURDIR)/.tools/bin
TEST_TOOLS := promtool prometheus alertmanager amtool nats nats-server helm kustomize kubeconform compose-spec goreleaser-check package bento victoria-metrics vmalert
found       = $(wildcard $(TOOLS)/$(1))
export PROMTOOL         := $(call found,promtool)
export PROMETHEUS       := $(call found,prometheus)
export PROMETHEUS_2     := $(call found,prometheus-2)
export ALERTMANAGER     := $(call found,alertmanager)
export AMTOOL           := $(call found,amtool)
export NATS_CLI         := $(call found,nats)
export NATS_SERVER      := $(call found,nats-server)
export HELM             := $(call found,helm)
export KUSTOMIZE        := $(call found,kustomize)
export KUBECONFORM      := $(call found,kubeconform)
export COMPOSE_SPEC     := $(call found,compose-spec)
export GORELEASER_CHECK := $(call found,goreleaser-check)
export VICTORIA_METRICS := $(call found,victoria-metrics)
export VMALERT          := $(call found,vmalert)
export PACKAGE          := $(call found,package)
export BENTO            := $(call found,bento)
export DEBIAN           := $(call found,debian.tar)

# The compiler collects garbage less often than by default: 5 to 10 % less CPU time for 15 % more memory.
go_build = GOGC=400 CGO_ENABLED=0 $(GO) build

# An old Go cannot read go.mod, and says so in a riddle. Since 1.21, one that is too old fetches the right one itself.
.PHONY: go
go:
	@needs=$$(sed -n 's/^go \([0-9]*\.[0-9]*\).*/\1/p' go.mod); \
	if ! command -v $(GO) > /dev/null; then echo "this needs Go $$needs, and there is none here: https://go.dev/dl" >&2; exit 1; fi; \
	has=$$(cd / && GOFLAGS= GOTOOLCHAIN=local $(GO) env GOVERSION | sed 's/^go//'); \
	if [ "$$(printf '%s\n' 1.21 "$$has" | sort -V | head -1)" != 1.21 ]; then echo "this needs Go $$needs, and here is $$has: https://go.dev/dl" >&2; exit 1; fi

.PHONY: build
build: go ## Build static, reproducible binaries into bin/ (default)
	$(go_build) -ldflags '$(LDFLAGS)' -o bin/ ./cmd/...

.PHONY: package
package: build $(TOOLS)/package ## Write a deb, an rpm and an archive for this machine into bin/packages, as a release has them
	@mkdir -p bin/packages && rm -f bin/packages/*
	@$(TOOLS)/package '$(VERSION)' '$(BUILDDATE)' bin bin/packages

# Both have the version of the release. Without a tag it is that of the commit, as Helm takes it.
CHART_VERSION = $(if $(findstring .,$(VERSION)),$(VERSION),0.0.0-g$(VERSION))
.PHONY: release-files
release-files: $(TOOLS)/helm ## Write the chart, and the dashboards for Grafana's catalogue, into bin/release
	@rm -rf bin/release bin/grafana && mkdir -p bin/release
	@$(TOOLS)/helm package deploy/helm/bot-exporter --version '$(CHART_VERSION)' --app-version '$(CHART_VERSION)' --destination bin/release
	@$(GO) run ./deploy/grafana bin/grafana/bot-exporter_dashboards
	@tar -C bin/grafana --sort=name --owner=0 --group=0 --mtime="@$$(git log -1 --format=%ct)" -czf 'bin/release/bot-exporter_$(VERSION)_dashboards.tar.gz' bot-exporter_dashboards

# What tests leave out that have neither all programs nor the time.
MISSING := $(strip $(foreach tool,$(TEST_TOOLS),$(if $(call found,$(tool)),,$(tool))))
SHORT   ?= 1
AS_LONG  = $(if $(SHORT),-short)
LEFT_OUT = $(if $(SHORT),long forms of tests)$(if $(MISSING),$(if $(SHORT),$(comma) and )tests that need $(MISSING))
comma   := ,

.PHONY: test
test: ## Run the tests; those that need a program run where .tools/bin has it
	$(GO) test $(AS_LONG) -timeout 60m ./...
	$(if $(LEFT_OUT),@echo "== left out: $(LEFT_OUT); make check runs them")

.PHONY: check
check: tools ## Run every test in full, with all programs that they need
	@$(MAKE) --no-print-directory test SHORT=

.PHONY: tools
tools: $(addprefix $(TOOLS)/,$(TEST_TOOLS)) ## Build the programs that tests need into .tools/bin

# Goroutines meet in the engine, its web server, the readers of the stream and of HTTP, and where the program joins them.
# The longest property test of a single goroutine is left out: there, the detector finds nothing in ten times the time.
.PHONY: race
race: ## Run the tests in which goroutines meet under the race detector (needs a C compiler)
	CGO_ENABLED=1 $(GO) test -race -short -timeout 30m -skip '^TestSettingsChange$$' \
	  ./exporter ./exporter/faulttest ./exporter/web ./exporter/jetstream ./exporter/receive
	CGO_ENABLED=1 $(GO) test -race -short -timeout 30m -run '^(TestEmbeddedBroker|TestServeReceives|TestReload|TestServeNotifies|TestDemo|TestLogLimit|TestBackfillBeginsAtZero|TestMark)$$' \
	  ./cmd/bot-exporter ./exporter/storage

.PHONY: partitions-million
partitions-million: ## Compare four partitions with one exporter over a million events of 200,000 people
	BOT_EXPORTER_PARTITION_EVENTS=1000000 $(GO) test -count=1 -timeout 2h -v -run '^TestPartitionsAddUp$$' ./cmd/bot-dashboards

# The first run compiles all that a package needs anew, with what guides the fuzzer: for those with a server, that takes minutes.
# FUZZTIME is a number of inputs: up to Go 1.26, a fuzzer that ends by the clock sometimes fails with "context deadline exceeded"
# (go.dev/issue/75804).
FUZZED ?= $(shell grep -rl --include='*_test.go' '^func Fuzz' . | xargs -rn1 dirname | sort -u)
.PHONY: fuzz
fuzz: ## Run every fuzz target of the packages FUZZED (all) for FUZZTIME inputs (50000x)
	@for dir in $(FUZZED); do \
	  for target in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$$dir"/*_test.go); do \
	    echo "== $$dir $$target"; \
	    $(GO) test -vet=off -fuzzminimizetime 100x -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) "$$dir"; \
	  done; \
	done

.PHONY: generate
generate: licenses ## Regenerate every generated file
	$(GO) generate ./...

.PHONY: missing
missing: $(TOOLS)/promtool ## Say what a new field, metric or alert still lacks
	PROMTOOL=$< $(GO) test -short -run '^TestEvery' ./collectors/... ./dashboards/... ./exporter/simulate ./deploy/bridges ./deploy/deploytest

.PHONY: mutants
mutants: ## Plant mistakes in the lines of Go that a change adds (since the commit BASE), and name those that no test notices
	$(GO) run -C .tools/mutants . $(BASE)

.PHONY: licenses
licenses: ## List dependencies and licences anew; fails where one is not allowed
	$(GO) run -C .tools/licenses .

.PHONY: demo
demo: go ## Run the whole pipeline on made-up events
	@echo '== building bin/bot-exporter: the first time, this compiles about 500 packages, which takes a minute or two'
	@$(go_build) -v -ldflags '$(LDFLAGS)' -o bin/ ./cmd/bot-exporter 2>&1 | { n=0; while IFS= read -r line; do \
	  case $$line in *' '*) echo "$$line";; *) n=$$((n + 1)); [ $$((n % 50)) != 0 ] || echo "   $$n packages are compiled";; esac; done; }
	@exec bin/bot-exporter demo

# Its data goes into bin, too. It has no web pages: the published module lacks them.
.PHONY: prometheus
prometheus: $(TOOLS)/prometheus ## Run Prometheus with all rules, which scrapes the exporter at 127.0.0.1:9850
	@mkdir -p bin/prometheus
	@printf '%s\n' 'global: {scrape_interval: 15s}' 'rule_files: [$(CURDIR)/deploy/prometheus/rules/*.yml]' 'scrape_configs:' \
	  '  - {job_name: bot-exporter, honor_labels: true, static_configs: [{targets: ["127.0.0.1:9850"]}]}' > bin/prometheus/prometheus.yml
	@exec $(TOOLS)/prometheus --config.file=bin/prometheus/prometheus.yml --storage.tsdb.path=bin/prometheus/data --web.listen-address=127.0.0.1:9090

.PHONY: lint
lint: $(TOOLS)/golangci-lint $(TOOLS)/promtool ## Check formatting, code, rules and metric names
	@unformatted=$$(find . -name '.?*' -prune -o -name '*.go' -print | xargs -r gofmt -l); \
	  if [ -n "$$unformatted" ]; then echo "not gofmt'ed:"; echo "$$unformatted"; exit 1; fi
	$(GO) vet ./...
	$(TOOLS)/golangci-lint run ./...
	$(GO) run ./cmd/bot-exporter simulate --output=- --events=20000 --start=2026-01-05T00:00:00Z \
	  | $(GO) run ./cmd/bot-exporter replay /dev/stdin | $(TOOLS)/promtool check metrics
	$(TOOLS)/promtool check rules deploy/prometheus/rules/*.yml

# What people copy, and the programs that record instrumentations.
SCRIPTS := $(TOOLS)/scripts
.PHONY: lint-scripts
lint-scripts: $(SCRIPTS)/done ## Check what is written in Python, JavaScript and TypeScript (needs python3 and npm)
	$(SCRIPTS)/venv/bin/ruff check --config .tools/scripts/ruff.toml $$(git ls-files '*.py')
	$(SCRIPTS)/venv/bin/ruff format --check --config .tools/scripts/ruff.toml $$(git ls-files '*.py')
	$(SCRIPTS)/venv/bin/mypy --strict --cache-dir=/dev/null deploy/events/events.py
	cp .tools/scripts/eslint.config.mjs $(SCRIPTS)/
	$(SCRIPTS)/node_modules/.bin/eslint --config $(SCRIPTS)/eslint.config.mjs $$(git ls-files '*.ts' '*.js' '*.mjs')
	$(SCRIPTS)/node_modules/.bin/tsc --noEmit --strict --target es2022 --module nodenext --exactOptionalPropertyTypes \
	  --typeRoots $(SCRIPTS)/node_modules/@types --types node deploy/events/events.ts

$(SCRIPTS)/done: .tools/scripts/package.json .tools/scripts/requirements.txt
	rm -rf $(SCRIPTS) && mkdir -p $(SCRIPTS)
	python3 -m venv $(SCRIPTS)/venv && $(SCRIPTS)/venv/bin/pip install --quiet --disable-pip-version-check -r .tools/scripts/requirements.txt
	cp .tools/scripts/package.json $(SCRIPTS)/ && npm install --prefix $(SCRIPTS) --ignore-scripts --no-audit --no-fund --no-package-lock --silent
	touch $@

.PHONY: vulncheck
vulncheck: $(TOOLS)/govulncheck ## Look for known vulnerabilities in what is used (needs the network)
	$(TOOLS)/govulncheck -test ./...

.PHONY: clean
clean: ## Remove built binaries; the tools are kept
	@[ ! -e /proc/mounts ] || awk '$$2 ~ "^$(CURDIR)/bin/" {print $$2}' /proc/mounts | xargs -r umount # containers that were killed leave some
	rm -rf bin

.PHONY: help
help: ## Show this list
	@sed -n 's/^\([a-z][a-z-]*\):.*## \(.*\)/\1\t\2/p' $(MAKEFILE_LIST) | expand -t 12

# The tools. Each folder of .tools is a Go module of its own that pins what it
# builds, which keeps them all out of the product's go.mod.
build_tool = @echo "== building $(@F) and what comes with it, from $(1): once, and it may take minutes"; $(go_build) -C $(1) -ldflags '-s -w' $(2) -o $(TOOLS)/
pinned_by  = .tools/$(1)/go.mod .tools/$(1)/go.sum

# The source of a server of the Prometheus project, with what its release was built from: required by a module of ours,
# its hundreds of dependencies would stand here, too.
unpack = rm -rf .tools/build/$(1) && mkdir -p .tools/build && $(GO) mod download -C .tools/$(1) \
	&& cp -r "$$($(GO) list -C .tools/$(1) -m -f '{{.Dir}}' github.com/prometheus/$(1))" .tools/build/$(1) && chmod -R u+w .tools/build \
	&& rm -f .tools/build/$(1)/go.work

# Without service discoveries that no shipped file uses, which are most of its size. promtool brings that of Kubernetes.
$(TOOLS)/prometheus $(TOOLS)/promtool: $(TOOLS)/%: $(call pinned_by,prometheus)
	$(call unpack,prometheus)
	$(call build_tool,.tools/build/prometheus,-tags remove_all_sd$(comma)enable_dns_sd) ./cmd/$*
	rm -rf .tools/build/prometheus

# Prometheus 2 as Debian and Ubuntu package it, taken out of the package: installed, it would run as a service. Tests
# of what is shipped for it skip themselves without it.
$(TOOLS)/prometheus-2:
	rm -rf .tools/build/prometheus-2
	mkdir -p .tools/build/prometheus-2 $(TOOLS)
	cd .tools/build/prometheus-2 && apt-get download -q prometheus && dpkg-deb --extract prometheus_*.deb .
	mv .tools/build/prometheus-2/usr/bin/prometheus $@
	rm -rf .tools/build/prometheus-2

# A bare Debian for tests of the packages, and those that people install beside ours: the test has no network.
$(TOOLS)/debian.tar:
	@mkdir -p $(TOOLS)
	mmdebstrap --quiet --variant=minbase --include=systemd-sysv,dbus,procps --aptopt='APT::Install-Recommends "false"' --skip=cleanup/apt \
	  --customize-hook='chroot "$$1" apt-get install -q -y --download-only curl prometheus prometheus-alertmanager rpm' trixie $@

$(TOOLS)/nats $(TOOLS)/nats-server &: $(call pinned_by,nats)
	$(call build_tool,.tools/nats) tool

$(TOOLS)/victoria-metrics $(TOOLS)/vmalert &: $(call pinned_by,victoriametrics)
	$(call build_tool,.tools/victoriametrics) tool

$(TOOLS)/golangci-lint $(TOOLS)/govulncheck: $(TOOLS)/%: .tools/%/go.mod .tools/%/go.sum
	$(call build_tool,.tools/$*) tool

# The published module lacks the web UI that it embeds: an empty page takes its place.
$(TOOLS)/alertmanager $(TOOLS)/amtool &: $(call pinned_by,alertmanager)
	$(call unpack,alertmanager)
	mkdir .tools/build/alertmanager/ui/app/dist
	echo '<!doctype html>' > .tools/build/alertmanager/ui/app/dist/index.html
	$(call build_tool,.tools/build/alertmanager) ./cmd/alertmanager ./cmd/amtool
	rm -rf .tools/build/alertmanager

# Each release that these targets upgrade from needs its own image, so they cover only the latest release unless SHORT is empty.
RELEASES = $(shell cat exporter/testutil/proctest/releases.txt)
check-kubernetes check-containers: export UPGRADE_FROM = $(if $(SHORT),$(lastword $(RELEASES)),$(RELEASES))

.PHONY: check-kubernetes
check-kubernetes: export HELM      := $(TOOLS)/helm
check-kubernetes: export KUSTOMIZE := $(TOOLS)/kustomize
check-kubernetes: export PATH      := $(TOOLS)/kubernetes/bin:$(PATH)
check-kubernetes: $(addprefix $(TOOLS)/,kubernetes nats-server helm kustomize) ## Install chart and manifests on a real Kubernetes, and change them as users do (needs Podman, containerd and micromamba)
	@exec deploy/docker/containers deploy/deploytest/cluster $(GO) test $(AS_LONG) -count=1 -timeout 60m -v -run '^TestCluster' ./deploy/deploytest

.PHONY: check-containers
check-containers: export PODMAN    := podman
check-containers: export HELM      := $(TOOLS)/helm
check-containers: export KUSTOMIZE := $(TOOLS)/kustomize
check-containers: $(addprefix $(TOOLS)/,nats-server prometheus alertmanager helm kustomize) ## Run the image and compose.yaml as users, orchestrators and accidents do (needs Podman)
	@exec deploy/docker/containers $(GO) test $(AS_LONG) -count=1 -timeout 60m -run '^TestContainer' ./deploy/deploytest

.PHONY: drill-alerts
drill-alerts: export ALERT_DRILL  := 1
drill-alerts: export PROMETHEUS   := $(TOOLS)/prometheus
drill-alerts: export ALERTMANAGER := $(TOOLS)/alertmanager
drill-alerts: $(TOOLS)/prometheus $(TOOLS)/alertmanager ## Let KPIs go bad until the right alerts fire, and good until they resolve
	$(GO) test -count=1 -v -run '^TestAlertDrill$$' ./deploy/deploytest

.PHONY: check-alerts
check-alerts: $(TOOLS)/prometheus $(TOOLS)/promtool ## See that ten healthy weeks and twenty restarts of Prometheus are quiet, and that outages are noticed
	CHECK_ALERTS=1 PROMETHEUS=$< PROMTOOL=$(TOOLS)/promtool $(GO) test -count=1 -timeout 60m -v -run '^Test(HealthyWeeks|OutagesAreNoticed|RestartsAreQuiet)$$' ./cmd/bot-dashboards

.PHONY: check-upgrade
check-upgrade: $(TOOLS)/prometheus ## Upgrade the released versions below a Prometheus, and compare what it has before and after
	UPGRADE_CHECK=1 PROMETHEUS=$< $(GO) test -count=1 -timeout 60m -v -run '^TestUpgradeOverPrometheus$$' ./cmd/bot-dashboards

# The programs run where no network is, so that nothing they send can leave.
.PHONY: check-instrumentations
check-instrumentations: ## Record anew what instrumentations of models' SDKs send, and compare it with what happened (needs npm, Python and Maven)
	cd .tools/instrumentations && npm install && $(GO) build -o node_modules/ ./programs/genkit-go.go && node install.mjs
	cd .tools/instrumentations && unshare -rn sh -c 'ip link set lo up && exec node record.mjs ../../exporter/receive/testdata/instrumentations'
	$(GO) test -count=1 -run '^TestInstrumentations$$' ./exporter/receive

.PHONY: check-why
check-why: ## Spoil simulated chats in ten ways, and let bot-exporter why find each cause
	WHY_RUNS=10 $(GO) test -count=1 -timeout 30m -v -run '^TestCauses$$' ./cmd/internal/analysis/why

# The second build has an empty cache and another folder; nothing but the source is the same.
.PHONY: reproducible
reproducible: ## Build the last commit twice, apart from each other, and compare the binaries
	@dir=$$(mktemp -d); trap 'chmod -R u+w '"$$dir"'; rm -rf '"$$dir" EXIT; \
	for i in one two; do \
	  mkdir -p $$dir/$$i/source; git archive HEAD | tar -x -C $$dir/$$i/source; \
	  (cd $$dir/$$i/source && CGO_ENABLED=0 GOCACHE=$$dir/$$i/cache $(GO) build -trimpath -buildvcs=false -ldflags '$(LDFLAGS)' -o ../bin/ ./cmd/...); \
	done; \
	(cd $$dir/one/bin && sha256sum *); \
	(cd $$dir/one/bin && sha256sum *) | (cd $$dir/two/bin && sha256sum --check --quiet) && echo "both builds are the same"

$(TOOLS)/helm $(TOOLS)/kubeconform: $(TOOLS)/%: .tools/%/go.mod .tools/%/go.sum
	$(call build_tool,.tools/$*) tool

$(TOOLS)/kustomize: $(call pinned_by,helm) .tools/helm/kustomize/main.go
	$(go_build) -C .tools/helm -ldflags '-s -w' -o $@ ./kustomize

# Built from source, they would take half an hour. conda does it, too.
MICROMAMBA ?= micromamba
$(TOOLS)/kubernetes:
	$(MICROMAMBA) create --yes --quiet --prefix $@ --override-channels --channel conda-forge kubernetes-server=1.34.3 kubernetes-client=1.34.3 etcd=3.4.16 coredns=1.8.4

$(TOOLS)/compose-spec: $(call pinned_by,compose)
	$(go_build) -C .tools/compose -ldflags '-s -w' -o $@ tool

$(TOOLS)/goreleaser-check: $(call pinned_by,goreleaser) .tools/goreleaser/main.go
	$(go_build) -C .tools/goreleaser -ldflags '-s -w' -o $@ .

$(TOOLS)/package: $(call pinned_by,goreleaser) .tools/goreleaser/package/main.go
	$(go_build) -C .tools/goreleaser -ldflags '-s -w' -o $@ ./package

$(TOOLS)/bento: $(call pinned_by,bento) .tools/bento/main.go
	$(go_build) -C .tools/bento -ldflags '-s -w' -o $@ .

$(TOOLS)/collector: $(call pinned_by,collector) .tools/collector/main.go
	$(go_build) -C .tools/collector -ldflags '-s -w' -o $@ .

# Figures for README.md and deploy/capacity.md.
.PHONY: bench
bench: ## Measure speed, freshness, scrapes and memory
	$(GO) test -run '^$$' -bench 'Speed|Restore' -benchtime 3x ./deploy/deploytest
	$(GO) test -run '^$$' -bench Freshness -benchtime 1000x ./deploy/deploytest
	$(GO) test -run '^$$' -bench Capacity -benchtime 1x ./deploy/deploytest
	$(GO) test -run '^$$' -bench 'Scrape$$/^100000$$' ./exporter/web
	$(GO) test -run '^$$' -bench Receive -benchtime 20000x ./exporter/receive

.PHONY: bench-receive
bench-receive: $(TOOLS)/collector ## Compare the CPU time of the receiver with that of the OpenTelemetry Collector, and of decoding alone
	COLLECTOR=$< $(GO) test -run '^$$' -bench CPU -benchtime 2000x -count 6 ./exporter/receive

.PHONY: bench-allocs
bench-allocs: ## Fail when what runs for each event allocates more often than .ci/allocs.txt says
	@.ci/bench-allocs

.PHONY: bench-allocs-baseline
bench-allocs-baseline: ## Take the allocations of now as what may not grow
	@.ci/bench-allocs accept
