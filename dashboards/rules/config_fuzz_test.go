package rules

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzDecode checks that any accepted configuration survives a round trip through marshaling and
// decoding.
func FuzzDecode(f *testing.F) {
	written := func(t testing.TB, c Config) string {
		t.Helper()
		text, err := yaml.Marshal(c)
		require.NoError(t, err)
		return string(text)
	}
	f.Add(written(f, Defaults()))
	f.Add("windows: [1h, 1d]\noverrides:\n  - {bot: shop, alerts: {BotHandoverRateHigh: {above: 0.3}}}\nalerts: {BotTrafficStopped: {mute_days: [12-25, 2026-04-06], time_zone: Europe/Rome}}\n")
	f.Add("alerts: {BotTrafficStopped: {above: 1.000, window: x}}\nx: [1\n")
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		c, again := Defaults(), Defaults()
		if Decode(text, &c, new(Warnings)) != nil {
			return
		}
		want := written(t, c)
		require.NoError(t, Decode(want, &again, new(Warnings)), want)
		require.Equal(t, want, written(t, again))
	})
}

func TestDecodeHandlesLargeInvalidInputInTime(t *testing.T) {
	testutil.Slow(t)
	for _, text := range watchdog.Long(200_000,
		[3]string{"windows: [", "x, ", "]"}, [3]string{"windows: [", "[x], ", "]"}, [3]string{"", "a: 1\n", ""}, [3]string{"overrides: [", "{bot: 1, alerts: x}, ", "]"},
		[3]string{"overrides: [", "{}, ", "]"}, [3]string{"a: ", "{above: ", ""}, [3]string{"a: ", "{a_count: 1.000, b: ", ""},
	) {
		done := watchdog.Watch(text)
		c := Defaults()
		_ = Decode(text, &c, new(Warnings))
		done()
	}
}
