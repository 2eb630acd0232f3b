package daemon

import (
	"net"
	"net/url"
	"os"

	"go.yaml.in/yaml/v3"
)

// url returns the URL at which the receiver accepts events, or nil if it has no TCP socket. If it
// has several, url prefers a socket that other hosts can reach.
func (r *receiver) url() *url.URL {
	var u *url.URL
	for _, l := range r.listeners {
		address, ok := l.Addr().(*net.TCPAddr)
		if !ok {
			continue
		}
		if u == nil || !address.IP.IsLoopback() {
			u = &url.URL{Scheme: r.scheme(), Host: address.String(), Path: "/"}
		}
	}
	return u
}

// scheme returns https if the receiver's web configuration has a certificate, and http otherwise.
func (r *receiver) scheme() string {
	var file struct {
		TLS struct {
			Cert     string `yaml:"cert"`
			CertFile string `yaml:"cert_file"`
		} `yaml:"tls_server_config"`
	}
	text, err := os.ReadFile(*r.web.WebConfigFile)
	if err != nil || yaml.Unmarshal(text, &file) != nil || file.TLS.Cert+file.TLS.CertFile == "" {
		return "http"
	}
	return "https"
}
