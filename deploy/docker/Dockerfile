# syntax=docker/dockerfile:1
# The image of bot-exporter: one static binary, no shell, not root. Run in the root of the repository:
#
#   docker buildx build -f deploy/docker/Dockerfile --platform linux/amd64,linux/arm64 \
#     --build-arg VERSION=$(git describe --tags --always) --build-arg REVISION=$(git rev-parse HEAD) .
#
# The base images have no digests yet: add @sha256:... after the tags of all FROM lines, here and in release.Dockerfile.
# Dependabot then updates tag and digest together.
#
# --build-arg BASE=IMAGE puts the program on another base. It needs nothing from it but the certificates of public
# authorities, and these only to connect to a broker that has one: BASE=scratch works as well.
#
# --build-arg GOFIPS140=certified builds with the cryptography of Go that is validated for FIPS 140-3, and switches it on.
ARG BASE=gcr.io/distroless/static-debian12:nonroot

# Compile on the builder's architecture for the target's: emulation would be slow.
FROM --platform=$BUILDPLATFORM golang:1.26.8-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN --mount=type=cache,target=/go/pkg/mod go mod download && go mod verify
COPY LICENSE deploy/THIRD_PARTY_LICENSES.txt /out/licenses/
COPY cmd cmd
COPY collectors collectors
COPY dashboards dashboards
COPY exporter exporter
ARG TARGETOS TARGETARCH GOFIPS140=off VERSION=0.5.0-dev REVISION=unknown BRANCH=unknown BUILDDATE=unknown
RUN --mount=type=cache,target=/go/pkg/mod --mount=type=cache,target=/root/.cache/go-build \
    V=github.com/prometheus/common/version && \
    CGO_ENABLED=0 GOOS=$TARGETOS GOARCH=$TARGETARCH GOFIPS140=$GOFIPS140 GOFLAGS=-mod=readonly \
    go build -trimpath -buildvcs=false \
      -ldflags "-s -w -X $V.Version=$VERSION -X $V.Revision=$REVISION -X $V.Branch=$BRANCH -X $V.BuildDate=$BUILDDATE" \
      -o /out/bot-exporter ./cmd/bot-exporter && \
    mkdir -p /out/volume && mkdir -m 0770 /out/volume/data

FROM ${BASE}
ARG VERSION=0.5.0-dev REVISION=unknown
LABEL org.opencontainers.image.title="bot-exporter" \
      org.opencontainers.image.description="Counts the events of virtual assistants from NATS JetStream, exactly once, for Prometheus" \
      org.opencontainers.image.source="https://github.com/bot-exporter/bot-exporter" \
      org.opencontainers.image.documentation="https://github.com/bot-exporter/bot-exporter/tree/main/deploy" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
COPY --from=build /out/bot-exporter /usr/bin/bot-exporter
COPY --from=build /out/licenses /usr/share/doc/bot-exporter
# A new volume inherits owner and mode of the directory that it covers. Group 0 is for OpenShift, where the user is any.
COPY --from=build --chown=65532:0 /out/volume /
USER 65532:65532
VOLUME /data
EXPOSE 9850
ENV BOT_EXPORTER_STORAGE_PATH=/data
ENTRYPOINT ["/usr/bin/bot-exporter"]
CMD ["serve"]
