package textinput

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzNewReader checks that any input yields the same text whether or not it is compressed.
func FuzzNewReader(f *testing.F) {
	for _, text := range []string{"{}\n", "\xff\xfe{\x00}\x00", "\xfe\xff\x00{\x00", "PK\x03\x04", "\x00\x00{}"} {
		f.Add([]byte(text))
		for _, newWriter := range []func(io.Writer) io.WriteCloser{gzipWriter, zstdWriter} {
			f.Add([]byte(compressed(f, text, newWriter)))
		}
	}
	read := func(file string) (text []byte, err error) {
		in, err := NewReader(strings.NewReader(file))
		if err == nil {
			text, err = io.ReadAll(io.LimitReader(in, 1<<20)) // a few compressed bytes can expand to any size
		}
		return text, err
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		defer watchdog.Watch(file)()
		_, _ = Secret(strings.NewReader(string(file)))
		want, err := read(string(file))
		if strings.HasPrefix(string(file), gzipMagic) || strings.HasPrefix(string(file), zstdMagic) {
			return
		}
		for _, newWriter := range []func(io.Writer) io.WriteCloser{gzipWriter, zstdWriter} {
			got, gotErr := read(compressed(t, string(file), newWriter))
			require.Equal(t, err, gotErr)
			require.Equal(t, want, got)
		}
	})
}
