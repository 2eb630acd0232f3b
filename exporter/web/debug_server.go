package web

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
)

// NewDebugServer returns a server for Go profiles at /debug/pprof/ and recently rejected events at
// /debug/rejects. Its clients can slow down the process and inspect its internals, so serve it only
// on a listener from ListenLoopback and never on the metrics port.
func NewDebugServer(log *slog.Logger, rejects func() []engine.Rejected) *http.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("POST /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/rejects", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(rejects())
	})
	local := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if IsUntrustedHost(r.Host, nil) { // protects against DNS rebinding
			http.Error(w, "host name not allowed; use an IP address or a host name without dots, such as localhost", http.StatusForbidden)
			return
		}
		mux.ServeHTTP(w, r)
	})
	return NewServer(local, log) // the server's write timeout does not cut off long profiles, because pprof extends it
}

// ListenLoopback listens on host:port. It rejects addresses that other machines could reach.
func ListenLoopback(address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	ip, err := netip.ParseAddr(host)
	isLoopbackIP := err == nil && ip.IsLoopback()
	if host != "localhost" && !isLoopbackIP {
		return nil, fmt.Errorf("%q is not a loopback address", address)
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	if at, ok := l.Addr().(*net.TCPAddr); !ok || !at.IP.IsLoopback() { // localhost may resolve to anything
		_ = l.Close()
		return nil, fmt.Errorf("%q is not a loopback address: it resolves to %s", address, l.Addr())
	}
	return l, nil
}
