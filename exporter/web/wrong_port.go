package web

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"net/url"
)

// pointToReceiver appends a hint to the 404 or 405 response for a POST or PUT request, because such
// a request is usually an event or a trace that was sent to the wrong port. The argument receiver
// is the URL of the receiver in this process, or nil.
func pointToReceiver(mux *http.ServeMux, receiver *url.URL) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mux.ServeHTTP(w, r)
		sendsData := r.Method == http.MethodPost || r.Method == http.MethodPut
		if sendsData && r.Pattern == "" { // ServeMux sets the pattern if a route matches
			//nolint:gosec // ServeMux has already set the content type to plain text
			fmt.Fprintf(w, "this port serves metrics and does not accept events or traces; send them to %s; "+
				"see deploy/docs/how-to/send-events-http.md\n", describeReceiver(receiver, r))
		}
	})
}

// describeReceiver tells the client that sent r where the receiver is.
func describeReceiver(receiver *url.URL, r *http.Request) string {
	if receiver == nil {
		return "the receiver, which listens on port 4318 by default"
	}
	u := *receiver
	ip := net.ParseIP(receiver.Hostname())
	if ip.IsUnspecified() { // the receiver listens on all interfaces, so the host that the client used works for it too
		u.Host = net.JoinHostPort(cmp.Or((&url.URL{Host: r.Host}).Hostname(), "localhost"), u.Port())
	}
	if r.URL.Path == "/v1/traces" {
		u.Path = r.URL.Path
	}
	text := "the receiver at " + u.String()
	if client, _, _ := net.SplitHostPort(r.RemoteAddr); ip.IsLoopback() && !net.ParseIP(client).IsLoopback() {
		text += " (it accepts connections only from the exporter's host, unless you set --receive.listen-address)"
	}
	return text
}
