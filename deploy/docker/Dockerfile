# syntax=docker/dockerfile:1
# Builds the bot-exporter image, which contains a static binary, has no shell, and runs as a non-root user. To build it for
# several architectures, run this command in the root directory of the repository:
#
#   docker buildx build -f deploy/docker/Dockerfile --platform linux/amd64,linux/arm64 \
#     --build-arg VERSION=$(git describe --tags --always) --build-arg REVISION=$(git rev-parse HEAD) .
#
# The base images are not pinned by digest. To pin them, append @sha256:... to every image tag in this file and in
# release.Dockerfile. Dependabot then updates each tag together with its digest.
#
# To use a different base image, add --build-arg BASE=IMAGE. The program uses only the base image's CA certificates. If you do
# not connect to servers whose TLS certificates come from a public CA, BASE=scratch also works.
#
# To build with the FIPS 140-3 validated Go Cryptographic Module and enable FIPS mode, add --build-arg GOFIPS140=certified.
ARG BASE=gcr.io/distroless/static-debian13:nonroot

# Cross-compile on the build machine's architecture, because emulating the target architecture is slow.
FROM --platform=$BUILDPLATFORM golang:1.27.5-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download && go mod verify
COPY LICENSE deploy/THIRD_PARTY_LICENSES.txt /out/licenses/
COPY cmd cmd
COPY collectors collectors
COPY dashboards dashboards
COPY exporter exporter
ARG TARGETOS TARGETARCH GOFIPS140=off VERSION=0.14.0-dev REVISION=unknown BRANCH=unknown BUILDDATE=unknown
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    V=github.com/prometheus/common/version && \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH GOFIPS140=$GOFIPS140 GOFLAGS=-mod=readonly \
    go build -trimpath -buildvcs=false -gcflags=all=-dwarf=false \
      -ldflags "-s -w -funcalign=16 -X $V.Version=$VERSION -X $V.Revision=$REVISION -X $V.Branch=$BRANCH -X $V.BuildDate=$BUILDDATE" \
      -o /out/bot-exporter ./cmd/bot-exporter && \
    mkdir -p /out/volume && mkdir -m 0770 /out/volume/data

FROM ${BASE}
ARG VERSION=0.14.0-dev REVISION=unknown
LABEL org.opencontainers.image.title="bot-exporter" \
      org.opencontainers.image.description="Prometheus exporter for chatbots and AI agents" \
      org.opencontainers.image.source="https://github.com/bot-exporter/bot-exporter" \
      org.opencontainers.image.documentation="https://github.com/bot-exporter/bot-exporter/tree/main/deploy/docs" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
COPY --from=build /out/bot-exporter /usr/bin/bot-exporter
COPY --from=build /out/licenses /usr/share/doc/bot-exporter
# A new volume inherits the owner and mode of its mount point. The group is 0 because OpenShift runs containers with an
# arbitrary user ID in that group.
COPY --from=build --chown=65532:0 /out/volume /
USER 65532:65532
VOLUME /data
# This variable makes the exporter listen on all interfaces of the container by default, so that its port can be published.
ENV BOT_EXPORTER_IN_IMAGE=true
EXPOSE 9850
ENV BOT_EXPORTER_STORAGE_PATH=/data
ENTRYPOINT ["/usr/bin/bot-exporter"]
CMD ["serve"]
