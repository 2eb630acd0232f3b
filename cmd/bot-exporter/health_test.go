package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestExporterURLUsesTheFirstTCPAddress(t *testing.T) {
	for text, want := range map[string]string{
		":9850": "http://:9850", "vsock://:1, 127.0.0.1:2,127.0.0.1:3": "http://127.0.0.1:2", "[::1]:2\n127.0.0.1:1": "http://[::1]:2",
		"http://host:1/x": "http://host:1/x", "host": "host", "https://host": "https://host",
	} {
		require.Equal(t, want, exporterURL(text), text)
	}
}
