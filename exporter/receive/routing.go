package receive

import (
	"bytes"
	"net/http"
	"path"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// telemetryIn returns a refusal if JSON is a request of OpenTelemetry.
func telemetryIn(text []byte) error {
	d := jsontext.NewDecoder(bytes.NewReader(text))
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return nil
	}
	name, err := d.ReadToken()
	if err != nil || name.String() == "specversion" {
		return nil
	}
	return traces.Misplaced(name.String())
}

// withoutEmpty leaves out empty parts of a path, as in //v1/traces, which SDKs make of an address that ends in a slash. Senders do not
// follow the redirection by which a ServeMux answers.
func withoutEmpty(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "//") {
			plain := *r.URL
			plain.Path, plain.RawPath = path.Clean(r.URL.Path), ""
			r = r.WithContext(r.Context()) // which copies it
			r.URL = &plain
		}
		next.ServeHTTP(w, r)
	})
}

func isOTLP(r *http.Request) bool { return strings.Contains(r.URL.Path, "/v1/") }

func isProtobuf(r *http.Request) bool {
	return strings.Contains(r.Header.Get("Content-Type"), "protobuf")
}

// isJSON tells the two encodings of OTLP apart.
func isJSON(r *http.Request) bool { return strings.Contains(r.Header.Get("Content-Type"), "json") }

func isCloudEvent(r *http.Request) bool {
	return r.Header.Get("Ce-Specversion") != "" || strings.Contains(r.Header.Get("Content-Type"), "cloudevents")
}
