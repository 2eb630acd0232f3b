package receive

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A request may have as many bytes as the receiver says, packed and unpacked, and not one more.
func TestLargestRequest(t *testing.T) {
	const most = 300_000
	r := newReceiver(t, Config{MaxTelemetry: most})
	padded := func(text string, size int) string { return text + strings.Repeat(" ", size-len(text)) }
	for _, c := range []struct {
		path, text  string
		most, taken int
	}{
		{"/v1/traces", `{"resourceSpans": []}`, most, http.StatusOK},
		{"/", one, maxBody, http.StatusAccepted},
	} {
		for size, want := range map[int]int{c.most: c.taken, c.most + 1: http.StatusRequestEntityTooLarge} {
			text := padded(c.text, size)
			require.Equal(t, want, r.send(c.path, text, "Content-Type", "application/json").Code, "%s: %d bytes", c.path, size)
			require.Equal(t, want, r.send(c.path, packed(t, text), "Content-Type", "application/json", "Content-Encoding", "gzip").Code, "%s: %d bytes, packed", c.path, size)
		}
	}
}

// Without its file of tokens, a receiver does not start; where the file is lost later, senders keep their events.
func TestTokensAreLost(t *testing.T) {
	path := filepath.Join(t.TempDir(), "tokens")
	require.NoError(t, os.WriteFile(path, []byte("first"), 0o600))
	r := newReceiver(t, Config{Tokens: path})
	require.NoError(t, os.Remove(path))
	answer := r.send("/", one, "Authorization", "Bearer first")
	require.Equal(t, http.StatusServiceUnavailable, answer.Code)
	require.Equal(t, retryAfter, answer.Header().Get("Retry-After"))
	_, err := New(r.Conn, Config{Tokens: path})
	require.ErrorContains(t, err, "read tokens: open "+path)
}
