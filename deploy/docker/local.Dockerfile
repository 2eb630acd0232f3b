# Substitutes for the images that compose.yaml and Dockerfile normally pull, so that the tests can run without a registry. The
# script .tools/scripts/containers builds them from BusyBox and the programs in .tools/bin.
FROM scratch AS busybox
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
RUN mkdir -m 1777 /tmp

# The script mounts the Go toolchain and its caches into this image when it builds Dockerfile.
FROM busybox AS golang
ENV PATH=/usr/local/go/bin:/bin GOTOOLCHAIN=local GOPROXY=off GOCACHE=/cache GOMODCACHE=/modules

FROM busybox AS nats
COPY nats-server /bin/
ENTRYPOINT ["nats-server"]

FROM busybox AS prometheus
COPY prometheus /bin/
RUN mkdir /prometheus && chown 65534:65534 /prometheus
ENTRYPOINT ["prometheus"]

FROM busybox AS alertmanager
COPY alertmanager /bin/
RUN mkdir /alertmanager && chown 65534:65534 /alertmanager
ENTRYPOINT ["alertmanager"]

FROM busybox AS pause
ENTRYPOINT ["sleep", "2147483647"]
