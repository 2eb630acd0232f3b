package daemon

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// heapHeadroom is the target for how many bytes the heap may grow between two garbage collections
// while relaxGC is active. By default, Go would collect a small heap constantly and scan all
// in-flight messages each time.
const heapHeadroom = 64 << 20

// relaxGC raises throughput by making Go collect garbage less often while the heap is small. It
// blocks until caughtUp returns true or ctx is done, and then restores the default. If the GOGC
// variable is set, it does nothing.
func relaxGC(ctx context.Context, caughtUp func() bool) {
	if os.Getenv("GOGC") != "" {
		return
	}
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	defer debug.SetGCPercent(gcDefault)
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for set := gcDefault; !caughtUp(); {
		metrics.Read(live)
		if p := gcPercent(live[0].Value.Uint64()); p != set {
			debug.SetGCPercent(p)
			set = p
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

const gcDefault = 100

// gcPercent returns the GOGC value, from 100 to 400, that lets a live heap of the given size in
// bytes grow by about heapHeadroom. The value is rounded down to a multiple of 50 so that it rarely
// changes, because each change pauses the program.
func gcPercent(live uint64) int {
	const maxPercent, step = 400, 50
	return int(max(gcDefault, min(maxPercent, 100*heapHeadroom/max(live, 1)/step*step)))
}
