package receive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// IsReadinessProbe reports whether a request asks whether the receiver should get traffic.
func IsReadinessProbe(r *http.Request) bool {
	const defaultOfAWS = "/AWS.ALB/healthcheck" // an Application Load Balancer expects UNIMPLEMENTED for this method
	return r.URL.Path == "/-/ready" || r.URL.Path == grpcHealthMethod || r.URL.Path == defaultOfAWS
}

// isProbe reports whether a request only inspects the receiver, so that no data is lost if it fails.
// Rejected probes are neither logged nor counted, because they would hide the rejections of senders.
func isProbe(r *http.Request) bool {
	if IsReadinessProbe(r) || r.URL.Path == "/-/healthy" {
		return true
	}
	if !isGRPC(r) {
		return false
	}
	// The package grpc has the standard services, such as health and reflection. Only load balancers call the path /.
	return strings.HasPrefix(r.URL.Path, "/grpc.") || r.URL.Path == "/"
}

// checkReady returns nil if the receiver would store a sender's events now.
func (s *server) checkReady(ctx context.Context) error {
	select {
	case <-s.Stopping:
		return errors.New("ending")
	default:
	}
	if s.tokens != nil {
		if _, err := s.currentTokens(); err != nil {
			return err
		}
	}
	return s.publisher.Ready(ctx)
}

// ready serves /-/ready.
func (s *server) ready(w http.ResponseWriter, r *http.Request) {
	if err := s.checkReady(r.Context()); err != nil {
		http.Error(w, "not ready: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ready")
}

// checkGRPCHealth serves the method Check of https://github.com/grpc/grpc/blob/master/doc/health-checking.md.
// A receiver that is not ready fails the call instead of answering NOT_SERVING, because an AWS load
// balancer reads only the call's status. Kubernetes treats both answers as a failure.
func (s *server) checkGRPCHealth(w http.ResponseWriter, r *http.Request) {
	if !isGRPC(r) {
		s.unknownPath(w, r)
		return
	}
	switch requestedService(r.Body) {
	case "", grpcTracesService, grpcLogsService:
	default:
		writeGRPCError(w, grpcNotFound, "unknown service: leave the service name of the health check empty")
		return
	}
	if err := s.checkReady(r.Context()); err != nil {
		writeGRPCError(w, grpcUnavailable, "not ready: "+err.Error())
		return
	}
	const statusField, serving = 1, 1 // of a HealthCheckResponse
	writeGRPCResponse(w, appendVarintField(nil, statusField, serving))
}

// maxHealthRequest limits how many bytes of a health check are read, because anyone can send one.
const maxHealthRequest = 1 << 10

// requestedService returns the service that a HealthCheckRequest names. If the message is missing,
// compressed or invalid, it returns "", which stands for the whole server.
func requestedService(body io.Reader) string {
	call, _ := io.ReadAll(io.LimitReader(body, maxHealthRequest))
	if len(call) < grpcPrefixSize || call[0] != 0 {
		return ""
	}
	const serviceField = 1
	message := call[grpcPrefixSize:]
	field, wireType, tagSize := protowire.ConsumeTag(message)
	if field != serviceField || wireType != protowire.BytesType {
		return ""
	}
	service, _ := protowire.ConsumeString(message[tagSize:])
	return service
}
