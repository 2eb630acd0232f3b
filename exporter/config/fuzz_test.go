package config

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzLoad checks that any accepted configuration keeps its settings after a round trip through
// WriteYAML or through a fingerprint.
func FuzzLoad(f *testing.F) {
	var defaults strings.Builder
	require.NoError(f, Defaults().WriteYAML(&defaults))
	f.Add(defaults.String())
	f.Add("chats:\n  idle_timeouts: {\" web\": 1h, FAX: 6h, \"“a”\": 8h}\n  user_sessions: [\" sms\", \"a,b\"]\ntime: {zone: europe/rome}\n---\n")
	f.Add("limits: &a {bots: 1}\nusers: *a\n? x\n")
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		c := Defaults()
		if c.Load(strings.NewReader(text)) != nil {
			return
		}
		var written strings.Builder
		require.NoError(t, c.WriteYAML(&written))
		again := Defaults()
		require.NoError(t, again.Load(strings.NewReader(written.String())), written.String())
		require.Equal(t, c.Fingerprint(), again.Fingerprint())
		require.Equal(t, c.Fingerprint(), Defaults().WithFingerprint(c.Fingerprint()).Fingerprint())
	})
}

// Huge, repetitive configuration files must load within the watchdog's time limit, even if every
// entry is invalid.
func TestLargeFilesLoadInBoundedTime(t *testing.T) {
	testutil.Slow(t)
	for _, text := range watchdog.Long(200_000,
		[3]string{"", "a: 1\n", ""}, [3]string{"limits:\n", " bots: 1\n", ""}, [3]string{"limits: {", "a: 1, ", "}"}, [3]string{"", "#\n", ""}, [3]string{"", "\n", ""},
		[3]string{"", "---\n", ""}, [3]string{"a: ", "[", ""}, [3]string{"a: ", "{a: ", ""}, [3]string{"", "- ", ""}, [3]string{"", "? ", ""}, [3]string{"", "\t", "x"},
		[3]string{"users: {windows: [", "1h, ", "]}"}, [3]string{"chats: {user_sessions: [", "a, ", "]}"}, [3]string{"a: '", "x ", "'"}, [3]string{"a: ", "x ", ""},
	) {
		done := watchdog.Watch(text)
		c := Defaults()
		_ = c.Load(strings.NewReader(text))
		done()
	}
	var names strings.Builder
	for i := range 20_000 {
		_, _ = fmt.Fprintf(&names, "a%d: 1h, ", i)
	}
	defer watchdog.Watch("names")()
	c := Defaults()
	require.ErrorContains(t, c.Load(strings.NewReader("chats: {idle_timeouts: {"+names.String()+"}}")), "it must have at most 223")
	require.Error(t, c.Load(strings.NewReader("{"+names.String()+"}")))
}
