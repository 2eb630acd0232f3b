package web

import "net/http"

// Limits for HTTP/2 connections to the receiver. The receiver does not read a request that waits for
// a processing slot, so the request's data keeps occupying the connection's flow control window. That
// window is larger than the windows of all streams together, so that waiting requests cannot stall
// the requests that hold the slots.
const (
	maxStreams       = 24 // concurrent requests on one connection; an OpenTelemetry Collector makes 10 by default
	streamWindow     = 128 << 10
	connectionWindow = (maxStreams + 1) * streamWindow
)

// acceptGRPC enables HTTP/2 without TLS, which gRPC clients use without negotiating it first.
func acceptGRPC(s *http.Server) {
	s.Protocols = new(http.Protocols)
	s.Protocols.SetHTTP1(true)
	s.Protocols.SetHTTP2(true)
	s.Protocols.SetUnencryptedHTTP2(true)
	s.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams:          maxStreams,
		MaxReceiveBufferPerStream:     streamWindow,
		MaxReceiveBufferPerConnection: connectionWindow,
		WriteByteTimeout:              WriteTimeout,
	}
}
