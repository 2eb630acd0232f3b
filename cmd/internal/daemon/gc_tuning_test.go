package daemon

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestGCPercentFallsAsTheHeapGrows(t *testing.T) {
	for live, want := range map[uint64]int{0: 400, 1 << 20: 400, 20 << 20: 300, 32 << 20: 200, 50 << 20: 100, 64 << 20: 100, 1 << 40: 100} {
		t.Run(strconv.FormatUint(live, 10), func(t *testing.T) {
			require.Equal(t, want, gcPercent(live), "%d bytes", live)
		})
	}
}

func runtimeMetric(name string) uint64 {
	samples := []metrics.Sample{{Name: name}}
	metrics.Read(samples)
	return samples[0].Value.Uint64()
}

func TestGCIsRelaxedOnlyWhileCatchingUp(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	t.Setenv("GOGC", "")
	synctest.Test(t, func(t *testing.T) {
		runtime.GC()
		relaxed := uint64(gcPercent(runtimeMetric("/gc/heap/live:bytes")))
		var seen []uint64
		start := time.Now()
		relaxGC(t.Context(), func() bool {
			seen = append(seen, runtimeMetric("/gc/gogc:percent"))
			return len(seen) == 2
		})
		require.Equal(t, []uint64{100, relaxed}, seen)
		require.Equal(t, 100*time.Millisecond, time.Since(start))
		require.EqualValues(t, 100, runtimeMetric("/gc/gogc:percent"))
	})

	t.Setenv("GOGC", "70")
	debug.SetGCPercent(70)
	relaxGC(t.Context(), func() bool { return true })
	require.EqualValues(t, 70, runtimeMetric("/gc/gogc:percent"), "the user's setting must stay")
}
