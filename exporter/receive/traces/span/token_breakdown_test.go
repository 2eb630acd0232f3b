package span

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzBreakdown checks that no detail raises the sum above the total, except for cached tokens.
func FuzzBreakdown(f *testing.F) {
	f.Add("input_priority", "output_audio", uint16(1000), uint16(200), uint16(0), uint16(600), uint16(150))
	f.Add("input_flex", "output_flex", uint16(10), uint16(2), uint16(1), uint16(600), uint16(150))
	f.Add("input_cache_read", "reasoning", uint16(10), uint16(2), uint16(3), uint16(600), uint16(150))
	f.Fuzz(func(t *testing.T, first, second string, in, out, rest, m, n uint16) {
		defer watchdog.Watch(first, second)()
		var b breakdown
		b.addAll("", fmt.Sprintf(`{%q:%d,%q:%d,"input":%d,"output":%d}`, first, m, second, n, in, out))
		b.total = b.input.base + b.output.base + float64(rest) + 1
		gotIn, gotOut := b.sums()
		require.GreaterOrEqual(t, gotIn, b.input.base)
		require.GreaterOrEqual(t, gotOut, b.output.base)
		require.LessOrEqual(t, gotIn+gotOut, b.total+b.cacheRead.value()+b.cacheWrite.value())
	})
}
