package web

import (
	"net"
	"net/http"
	"slices"
	"strings"
)

// reloadHandler returns a handler that reloads the configuration, like SIGHUP. It rejects
// cross-origin browser requests.
func reloadHandler(reload func() (needsRestart string, err error), hosts []string) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case reload == nil:
			http.Error(w, "reloading over HTTP is disabled; start the exporter with --web.enable-lifecycle", http.StatusForbidden)
			return
		case IsUntrustedHost(r.Host, hosts):
			http.Error(w, "reloading is not allowed through this host name; use an IP address or a host name without dots, or allow the name "+
				"with --web.reload-host", http.StatusForbidden)
			return
		}
		needsRestart, err := reload()
		if err != nil {
			http.Error(w, "failed to reload configuration: "+err.Error(), http.StatusInternalServerError)
			return
		}
		if needsRestart != "" {
			needsRestart = "; restart the exporter to apply these changes: " + needsRestart
		}
		writeText(w, "reloaded"+needsRestart)
	}))
}

// IsUntrustedHost reports whether a Host header could come from a DNS rebinding attack, in which an
// attacker points their own domain at our address so that a browser treats their page as
// same-origin. IP addresses, names without dots, subdomains of localhost and the names in hosts are
// trusted.
func IsUntrustedHost(header string, hosts []string) bool {
	name := header
	if host, _, err := net.SplitHostPort(header); err == nil {
		name = host
	}
	name = strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(name, "["), "]"), ".")
	address, _, _ := strings.Cut(name, "%") // strip the IPv6 zone
	switch {
	case name == "":
		return true
	case net.ParseIP(address) != nil, !strings.Contains(name, "."), strings.HasSuffix(strings.ToLower(name), ".localhost"):
		return false
	}
	return !slices.ContainsFunc(hosts, func(h string) bool { return strings.EqualFold(h, name) })
}
