package daemon

import (
	"strings"
	"testing"

	toolkit "github.com/prometheus/exporter-toolkit/web"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// Only credentials that every request must present count as authentication.
func TestRequiresAuthOnlyForMandatoryCredentials(t *testing.T) {
	for config, want := range map[string]bool{
		"": false, "basic_auth_users: {u: h}": true, "basic_auth_users: {}": false, "tls_server_config: {cert_file: c}": false,
		"tls_server_config: {client_auth_type: NoClientCert}": false, "tls_server_config: {client_auth_type: RequestClientCert}": false,
		"tls_server_config: {client_auth_type: RequireAnyClientCert}": false, "tls_server_config: {client_auth_type: VerifyClientCertIfGiven}": false,
		"tls_server_config: {client_auth_type: RequireAndVerifyClientCert}": true,
	} {
		t.Run(config, func(t *testing.T) {
			for _, tokens := range []string{"", "tokens"} {
				path := testutil.TempFile(t, "web.yml", config)
				r := receiver{tokens: &tokens, web: &toolkit.FlagConfig{WebConfigFile: &path}}
				login, err := r.requiresAuth()
				require.Equal(t, tokens != "" && strings.Contains(config, "{u: h}"), err != nil, "%s, %s", config, tokens)
				require.Equal(t, err == nil && (want || tokens != ""), login, "%s, %s", config, tokens)
			}
		})
	}
}
