# syntax=docker/dockerfile:1
# Builds the release image from the binary that GoReleaser has compiled, so the image and the release archives contain the same
# binary. The image labels are defined in .goreleaser.yaml.
FROM --platform=$BUILDPLATFORM busybox:1.37 AS data
RUN mkdir /volume && mkdir -m 0770 /volume/data

FROM gcr.io/distroless/static-debian13:nonroot
ARG TARGETPLATFORM
COPY ${TARGETPLATFORM}/bot-exporter /usr/bin/bot-exporter
COPY LICENSE deploy/THIRD_PARTY_LICENSES.txt /usr/share/doc/bot-exporter/
# A new volume inherits the owner and mode of its mount point. The group is 0 because OpenShift runs containers with an
# arbitrary user ID in that group.
COPY --from=data --chown=65532:0 /volume /
USER 65532:65532
VOLUME /data
# This variable makes the exporter listen on all interfaces of the container by default, so that its port can be published.
ENV BOT_EXPORTER_IN_IMAGE=true
EXPOSE 9850
ENV BOT_EXPORTER_STORAGE_PATH=/data
ENTRYPOINT ["/usr/bin/bot-exporter"]
CMD ["serve"]
