package receive

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// This file implements unary gRPC calls on top of net/http, as specified in
// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md. The server of grpc-go would read each
// message into memory in full before the receiver's concurrency limits and read timeouts could apply.

const (
	grpcContentType = "application/grpc"

	grpcTracesService = "opentelemetry.proto.collector.trace.v1.TraceService"
	grpcLogsService   = "opentelemetry.proto.collector.logs.v1.LogsService"

	grpcHealthMethod  = "/grpc.health.v1.Health/Check"
	grpcTracesMethod  = "/" + grpcTracesService + "/Export"
	grpcLogsMethod    = "/" + grpcLogsService + "/Export"
	grpcMetricsMethod = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"

	// grpcPrefixSize is the size of a message's prefix, which has one byte for the compression flag and
	// four bytes for the length.
	grpcPrefixSize = 5
)

var errGRPCTimeout = errors.New("the call's deadline expired before its events were stored; retry the call, and increase the " +
	"sender's timeout (OTEL_EXPORTER_OTLP_TIMEOUT) if this happens often")

// grpcHandler wraps next so that it receives only gRPC calls, and so that a call's context is canceled
// with the cause errGRPCTimeout when its deadline expires.
func (s *server) grpcHandler(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isGRPC(r) {
			s.unknownPath(w, r)
			return
		}
		if header := r.Header.Get("Grpc-Timeout"); header != "" {
			timeout, ok := parseGRPCTimeout(header)
			if !ok {
				s.reject(w, r, malformed("invalid grpc-timeout header %.32q; send up to 8 digits and a unit, as in 10S", header))
				return
			}
			ctx, cancel := context.WithTimeoutCause(r.Context(), timeout, errGRPCTimeout)
			defer cancel()
			r = r.WithContext(ctx)
		}
		next(w, r)
	}
}

var grpcTimeoutUnits = map[byte]time.Duration{
	'H': time.Hour, 'M': time.Minute, 'S': time.Second, 'm': time.Millisecond, 'u': time.Microsecond, 'n': time.Nanosecond,
}

// parseGRPCTimeout parses the value of a grpc-timeout header, such as "250m" for 250 milliseconds.
func parseGRPCTimeout(value string) (timeout time.Duration, ok bool) {
	const maxDigits = 8
	digits := len(value) - 1
	if digits < 1 || digits > maxDigits {
		return 0, false
	}
	n, err := strconv.ParseUint(value[:digits], 10, 32)
	unit, ok := grpcTimeoutUnits[value[digits]]
	if err != nil || !ok {
		return 0, false
	}
	return min(time.Duration(n), math.MaxInt64/unit) * unit, true
}

// openGRPCMessage reads the prefix of a call's message, and makes later reads return the message.
func (b *requestBody) openGRPCMessage(h http.Header) (err error) {
	var prefix [grpcPrefixSize]byte
	if _, err := io.ReadFull(b.source, prefix[:]); err != nil {
		return b.explain(err, "failed to read the prefix of the gRPC message: %s")
	}
	flag := prefix[0]
	size := int64(binary.BigEndian.Uint32(prefix[1:]))
	switch {
	case flag > 1:
		return badRequest("invalid gRPC message: the compression flag must be 0 or 1; check that the sender uses gRPC")
	case size > b.limit:
		return b.tooLarge()
	case flag == 1: // a client may leave a message uncompressed even if it has declared an encoding
		if b.decompressor, err = decompressorFor(h, "grpc-encoding"); err != nil {
			return err
		}
		if b.decompressor == nil {
			return badRequest("invalid gRPC message: the message is compressed, but the grpc-encoding header names no compression")
		}
	}
	b.Reader = &grpcMessage{in: b.source, remaining: size}
	return nil
}

// grpcMessage reads the message of a unary call. It returns io.EOF only if the call's data ends
// exactly where the message ends.
type grpcMessage struct {
	in        io.Reader
	remaining int64 // in bytes; negative if data follows the message
}

func (m *grpcMessage) Read(p []byte) (n int, err error) {
	if m.remaining >= 0 {
		n, err = m.in.Read(p)
		m.remaining -= int64(n)
	}
	switch {
	case m.remaining < 0:
		return 0, badRequest("invalid gRPC call: data follows the first message; send one message per call")
	case m.remaining > 0 && errors.Is(err, io.EOF):
		return n, io.ErrUnexpectedEOF
	}
	return n, err
}

// grpcCode is a gRPC status code.
type grpcCode uint8

const (
	grpcOK                grpcCode = 0
	grpcInvalidArgument   grpcCode = 3
	grpcDeadlineExceeded  grpcCode = 4
	grpcNotFound          grpcCode = 5
	grpcPermissionDenied  grpcCode = 7
	grpcResourceExhausted grpcCode = 8
	grpcUnimplemented     grpcCode = 12
	grpcInternal          grpcCode = 13
	grpcUnavailable       grpcCode = 14
	grpcUnauthenticated   grpcCode = 16
)

var grpcCodeNames = map[grpcCode]string{
	grpcOK: "OK", grpcInvalidArgument: "INVALID_ARGUMENT", grpcDeadlineExceeded: "DEADLINE_EXCEEDED", grpcNotFound: "NOT_FOUND",
	grpcPermissionDenied: "PERMISSION_DENIED", grpcResourceExhausted: "RESOURCE_EXHAUSTED", grpcUnimplemented: "UNIMPLEMENTED",
	grpcInternal: "INTERNAL", grpcUnavailable: "UNAVAILABLE", grpcUnauthenticated: "UNAUTHENTICATED",
}

func (c grpcCode) String() string { return grpcCodeNames[c] }

// grpcCodeOf returns the gRPC code for the HTTP status of a rejection. The OTLP specification tells
// senders to retry a code exactly if it tells them to retry the status.
func grpcCodeOf(status int) grpcCode {
	switch status {
	case http.StatusBadRequest:
		return grpcInvalidArgument
	case http.StatusUnauthorized:
		return grpcUnauthenticated
	case http.StatusForbidden:
		return grpcPermissionDenied
	case http.StatusNotFound, http.StatusUnsupportedMediaType:
		return grpcUnimplemented
	case http.StatusRequestEntityTooLarge:
		return grpcResourceExhausted // not retryable, because it comes without RetryInfo
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return grpcUnavailable // senders would retry RESOURCE_EXHAUSTED only with RetryInfo
	default:
		return grpcInternal
	}
}

func setGRPCHeaders(h http.Header) {
	h.Set("Content-Type", grpcContentType)
	h.Set("Grpc-Accept-Encoding", acceptedEncodings)
}

// writeGRPCResponse ends a call with an uncompressed message and the status OK.
func writeGRPCResponse(w http.ResponseWriter, message []byte) {
	setGRPCHeaders(w.Header())
	prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message)))
	_, _ = w.Write(append(prefix, message...))
	// Without a flush, net/http would add a Content-Length, after which some proxies expect no trailers.
	_ = http.NewResponseController(w).Flush()
	w.Header().Set(http.TrailerPrefix+"Grpc-Status", strconv.Itoa(int(grpcOK)))
}

// maxGRPCErrorText limits the length of an error text in bytes, because clients drop a response whose
// headers exceed 8 KiB.
const maxGRPCErrorText = 1 << 10

// writeGRPCError ends a call with an error. It sends the status in the headers, which gRPC calls a
// Trailers-Only response, because the Java SDK decides from the headers whether to retry. It sends no
// RetryInfo, for the reason given at retryAfter.
func writeGRPCError(w http.ResponseWriter, code grpcCode, text string) {
	text = strings.ToValidUTF8(text[:min(len(text), maxGRPCErrorText)], "")
	h := w.Header()
	setGRPCHeaders(h)
	h.Set("Grpc-Status", strconv.Itoa(int(code)))
	h.Set("Grpc-Message", percentEncode(text))
	w.WriteHeader(http.StatusOK)
}

// percentEncode escapes a text for the grpc-message header. Unlike URL encoding, it keeps spaces and
// punctuation, so the text stays readable in clients that do not decode it.
func percentEncode(text string) string {
	var b strings.Builder
	for _, c := range []byte(strings.TrimSpace(text)) {
		if c < ' ' || c > '~' || c == '%' {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}
