package daemon

import (
	"os"

	"go.yaml.in/yaml/v3"
)

// webConfig holds the settings of a web configuration file that authenticate clients.
type webConfig struct {
	Users map[string]string `yaml:"basic_auth_users"`
	TLS   struct {
		Clients string `yaml:"client_auth_type"`
	} `yaml:"tls_server_config"`
}

// readWebConfig returns the zero value if the path is empty.
func readWebConfig(path string) (c webConfig, err error) {
	if path == "" {
		return c, nil
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(text, &c)
	}
	return c, err
}

// authenticates reports whether every request needs a password or a verified client certificate.
func (c webConfig) authenticates() bool {
	return len(c.Users) > 0 || c.TLS.Clients == "RequireAndVerifyClientCert"
}
