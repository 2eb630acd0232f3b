package console

import (
	"context"
	"io"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

// Cancellation must interrupt both a blocked read and an endless input.
func TestInputStopsWhenContextIsCanceled(t *testing.T) {
	silent, w := io.Pipe()
	defer w.Close()
	for _, name := range []string{"-", "/dev/zero"} {
		ctx, cancel := context.WithCancel(t.Context())
		err := WithTextInput(ctx, name, silent, func(r io.Reader) error {
			cancel()
			_, err := io.Copy(io.Discard, r)
			return err
		})
		require.ErrorIs(t, err, context.Canceled, name)
	}
}

func TestUnreadableInputIsNamed(t *testing.T) {
	t.Chdir(t.TempDir())
	open := func(io.Reader) (io.Reader, error) { return nil, syscall.ENOENT }
	for name, want := range map[string]string{"missing": "open missing", ".": "failed to read .", "": "failed to read standard input"} {
		err := WithInput(t.Context(), name, nil, open, func(r io.Reader) error { _, err := io.ReadAll(r); return err })
		require.EqualError(t, err, want+": no such file or directory")
		require.ErrorAs(t, err, new(UnreadableError))
		require.ErrorIs(t, err, syscall.ENOENT)
	}
}
