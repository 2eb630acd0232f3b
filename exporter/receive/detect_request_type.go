package receive

import (
	"bytes"
	"encoding/json/jsontext"
	"net/http"
	"path"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// detectMisroutedOTLP checks whether a body that was sent as CloudEvents is really OTLP/JSON. If
// so, it returns an error that tells the sender which path to use.
func detectMisroutedOTLP(text []byte) error {
	d := jsontext.NewDecoder(bytes.NewReader(text))
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil
	}
	name, err := d.ReadToken()
	if err != nil || name.String() == "specversion" {
		return nil
	}
	return span.Misrouted(name.String())
}

// collapseSlashes removes empty path segments, as in //v1/traces, which SDKs produce if their
// endpoint ends in a slash. ServeMux would respond with a redirect, which senders do not follow.
func collapseSlashes(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "//") {
			plain := *r.URL
			plain.Path = path.Clean(r.URL.Path)
			plain.RawPath = ""
			r = r.WithContext(r.Context()) // makes a shallow copy
			r.URL = &plain
		}
		next.ServeHTTP(w, r)
	})
}

func isOTLP(r *http.Request) bool { return strings.Contains(r.URL.Path, "/v1/") || isGRPC(r) }

// isGRPC reports whether the request is a gRPC call with protobuf messages, which is the only kind
// that OTLP defines.
func isGRPC(r *http.Request) bool {
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	return mediaType == grpcContentType || mediaType == grpcContentType+"+proto"
}

func isProtobuf(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Content-Type"), "protobuf")
}

// isJSON reports whether the request declares a JSON content type, which distinguishes OTLP/JSON
// from OTLP protobuf.
func isJSON(r *http.Request) bool { return strings.Contains(r.Header.Get("Content-Type"), "json") }

func isCloudEvent(r *http.Request) bool {
	return r.Header.Get("Ce-Specversion") != "" || strings.Contains(r.Header.Get("Content-Type"), "cloudevents")
}
