package web

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEmptyStatusPageExplainsOnlyTheFirstEvent(t *testing.T) {
	_, _, page := run(t, newStream(), nopStore{}).get("/")
	require.Contains(t, page, "To send events, follow deploy/docs/how-to/publish-events-nats.md")
	require.NotContains(t, page, "curl", "this exporter has no receiver")
	require.NotContains(t, page, "To see these KPIs")
}

// A timed reload interrupts screen readers, and clears the selection while the user copies a command.
func TestStatusPageDoesNotReloadItself(t *testing.T) {
	_, header, page := run(t, newStream(), nopStore{}).get("/")
	require.NotContains(t, page, "http-equiv")
	require.Empty(t, header.Get("Refresh"))
}
