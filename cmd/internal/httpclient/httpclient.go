// Package httpclient makes the HTTP clients of commands, from their flags.
package httpclient

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/config"
)

// New returns a client as the file of a flag says, in the form of Prometheus' HTTP client configuration
// (https://prometheus.io/docs/prometheus/latest/configuration/configuration/#http_config); without a file, the usual one. Paths in it
// are from its own folder.
func New(flag, file string) (*http.Client, error) {
	if file == "" {
		return http.DefaultClient, nil
	}
	cfg, _, err := config.LoadHTTPConfigFile(file)
	if err != nil {
		return nil, fmt.Errorf("--%s=%s is not an HTTP client configuration, such as tls_config: {ca_file: ca.pem}; the server's web "+
			"configuration is another file: %w", flag, file, err)
	}
	c, err := config.NewClientFromConfig(*cfg, flag)
	if err != nil {
		return nil, fmt.Errorf("--%s: %w", flag, err)
	}
	return c, nil
}

// Help of the flags that Prometheus reads.
const (
	URLHelp    = "Address of Prometheus, such as http://prometheus:9090."
	ConfigHelp = "HTTP client configuration as of Prometheus: tls_config, basic_auth, authorization, oauth2. Empty for none."
)

// WithoutUser returns an address for a message: what is before its last @ may be a password.
func WithoutUser(address string) string { return address[strings.LastIndexByte(address, '@')+1:] }

// Prometheus returns the API of the server that --prometheus.url names, asked as --prometheus.config.file says.
func Prometheus(address, file string) (v1.API, error) {
	by, err := New("prometheus.config.file", file)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return nil, fmt.Errorf("--prometheus.url: %q is not a URL; it must look like http://prometheus:9090", WithoutUser(address))
	}
	// VictoriaMetrics moves the times of long queries to multiples of the step unless told so. Others ignore it.
	parameters := u.Query()
	parameters.Set("nocache", "1")
	u.RawQuery = parameters.Encode()
	c, err := api.NewClient(api.Config{Address: u.String(), Client: by})
	if err != nil {
		return nil, fmt.Errorf("--prometheus.url: %w", err)
	}
	return v1.NewAPI(c), nil
}
