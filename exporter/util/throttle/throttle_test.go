package throttle

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestReplayPausesOnlyWhileTheEngineHasABacklog(t *testing.T) {
	assert.Zero(t, replayPause(1000, time.Second))
	assert.Equal(t, 7*time.Millisecond, replayPause(1001, 7*time.Millisecond))
	assert.Equal(t, 100*time.Millisecond, replayPause(1001, time.Second))
}

func TestReplayMayUseSeventyPercentOfTheMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	ballast := make([]byte, 64<<20) // It makes other changes to the heap negligible.
	runtime.GC()
	runtime.GC() // The second collection empties the pools.
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	live := int64(before.HeapAlloc)
	debug.SetMemoryLimit(live * 100 / 65)
	assert.False(t, newHeapGuard().exceeds(maxHeapShare))
	runtime.ReadMemStats(&after)
	assert.Equal(t, before.NumForcedGC, after.NumForcedGC, "a small heap needs no collection")
	debug.SetMemoryLimit(live * 100 / 75)
	assert.True(t, newHeapGuard().exceeds(maxHeapShare))
	runtime.KeepAlive(ballast)
	assert.False(t, newHeapGuard().exceeds(maxHeapShare), "garbage does not count")
}
