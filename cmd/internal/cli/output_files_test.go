package cli

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// The output file appears complete or not at all, and an invalid name is reported before any work
// is done.
func TestOutputIsWrittenAtomically(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "out")
	failed := errors.New("failed")
	require.ErrorIs(t, WithOutput(name, nil, func(io.Writer) error { return failed }), failed)
	for name, wantErr := range map[string]string{
		"":                               "--output must be a file path",
		dir:                              "is a directory; expected a file path",
		filepath.Join(dir, "no", "file"): "no/file: failed to create the file: no such file or directory",
	} {
		t.Run(wantErr, func(t *testing.T) {
			require.ErrorContains(t, WithOutput(name, nil, nil), wantErr)
		})
	}
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
	write := func(w io.Writer) error { _, err := io.WriteString(w, "text"); return err }
	other := testutil.TempFile(t, "other", "unrelated content")
	require.NoError(t, os.Symlink(other, name+".tmp"))
	require.NoError(t, WithOutput(name, nil, func(w io.Writer) error {
		require.NoFileExists(t, name)
		return write(w)
	}))
	require.ErrorIs(t, WithOutput(name, nil, func(w io.Writer) error { return errors.Join(write(w), write(w), failed) }), failed)
	for path, want := range map[string]string{name: "text", name + ".tmp": "unrelated content"} {
		text := testutil.ReadText(t, path)
		require.Equal(t, want, text, path)
	}

	pipe := filepath.Join(dir, "pipe.gz")
	require.NoError(t, syscall.Mkfifo(pipe, 0o600))
	done := make(chan error, 1)
	go func() { done <- WithOutput(pipe, nil, write) }()
	reader, err := os.Open(pipe)
	require.NoError(t, err)
	defer reader.Close()
	unpacked, err := textinput.NewReader(reader)
	require.NoError(t, err)
	text, err := io.ReadAll(unpacked)
	require.NoError(t, err)
	require.Equal(t, "text", string(text))
	require.NoError(t, <-done)
	left, err = os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, left, 3, "only the two outputs and the unrelated link may exist")
}

func TestOutputIsCompressedByItsExtensionAndCanBeReadAgain(t *testing.T) {
	enterTempDir(t)
	write := func(w io.Writer) error { _, err := io.WriteString(w, "text"); return err }
	var stdio bytes.Buffer
	for name, magic := range map[string]string{"-": "", "a.gz": "\x1f\x8b", "a.zst": "\x28\xb5"} {
		require.EqualError(t, WithOutput(name, &stdio, func(io.Writer) error { return io.EOF }), "EOF")
		require.NoError(t, WithOutput(name, &stdio, write))
		raw, _ := os.ReadFile(name)
		require.Equal(t, magic, string(raw[:min(2, len(raw))]))
		require.NoError(t, console.WithTextInput(t.Context(), name, &stdio, func(r io.Reader) error {
			text, err := io.ReadAll(r)
			require.Equal(t, "text", string(text), name)
			return err
		}))
	}
}
