package main

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestExporterURLUsesTheFirstTCPAddress(t *testing.T) {
	for text, want := range map[string]string{
		":9850": "http://:9850", "vsock://:1, 127.0.0.1:2,127.0.0.1:3": "http://127.0.0.1:2", "[::1]:2\n127.0.0.1:1": "http://[::1]:2",
		"http://host:1/x": "http://host:1/x", "host": "host", "https://host": "https://host",
	} {
		t.Run(text, func(t *testing.T) {
			require.Equal(t, want, exporterURL(text), text)
		})
	}
}

// The health command must request /-/ready if its URL has no path. It must send the credentials
// from --http.config.file.
func TestHealthChecksReadiness(t *testing.T) {
	var params []string
	h := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		params = append(params, r.URL.Path)
		_, _ = io.WriteString(w, "ready\n")
	})
	plain := httptest.NewServer(h)
	defer plain.Close()
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	defer other.Close()
	code, _, text := runCommand(t, "", "health", other.URL)
	require.Equal(t, 1, code)
	require.Contains(t, text, "204 No Content")
	for _, path := range []string{"", "/", "/-/healthy"} {
		code, out, text := runCommand(t, "", "health", plain.URL+path)
		require.Equal(t, 0, code, text)
		require.Equal(t, "ready\n", out)
	}
	_, port, err := net.SplitHostPort(plain.Listener.Addr().String())
	require.NoError(t, err)
	// Without a URL argument, the health command takes the exporter's address from
	// BOT_EXPORTER_WEB_LISTEN_ADDRESS.
	for _, listen := range []string{":" + port, "vsock://:9100, 0.0.0.0:" + port + "\n127.0.0.1:1"} {
		t.Setenv("BOT_EXPORTER_WEB_LISTEN_ADDRESS", listen)
		require.Equal(t, "ready\n", transcript(t, "health"))
	}
	require.Equal(t, []string{"/-/ready", "/-/ready", "/-/healthy", "/-/ready", "/-/ready"}, params)

	locked := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "secret" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer locked.Close()
	for config, want := range map[string]int{"basic_auth: {username: u, password: secret}": 0, "{}": 1, "nonsense: 1": 2} {
		t.Run(config, func(t *testing.T) {
			code, _, text := runCommand(t, "", "health", locked.URL, "--http.config.file="+testutil.TempFile(t, "http.yml", config))
			require.Equal(t, want, code, text)
		})
	}
}

func TestHealthExplainsAFailedRequest(t *testing.T) {
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer silent.Close()
	require.Contains(t, transcript(t, "health --timeout=1ms "+silent.URL), "no response within 1ms; check the address")
	address := silent.Listener.Addr().String()
	require.Contains(t, transcript(t, "health --timeout=1m https://"+address), "set tls_config in --http.config.file")
	silent.Close()
	require.Equal(t, "! bot-exporter: failed to reach the exporter at "+address+"/-/ready: connect: connection refused; "+
		"check that the exporter is running, or pass its address as an argument\nexit code 1\n",
		transcript(t, "health --timeout=1m http://user:secret@"+address))
}
