package statuspage

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEmptyStatusPageExplainsOnlyTheFirstEvent(t *testing.T) {
	page := run(t, Options{}).page()
	require.Contains(t, page, "To send events, follow deploy/docs/how-to/publish-events-nats.md")
	require.NotContains(t, page, "curl", "this exporter has no receiver")
	require.NotContains(t, page, "To see these KPIs")
}

// A timed reload interrupts screen readers, and clears the selection while the user copies a command.
func TestStatusPageDoesNotReloadItself(t *testing.T) {
	w := run(t, Options{}).response()
	require.NotContains(t, w.Body.String(), "http-equiv")
	require.Empty(t, w.Header().Get("Refresh"))
}
