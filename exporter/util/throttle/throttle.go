// Package throttle makes a replay of the stream inside the exporter leave time and memory for the engine.
package throttle

import (
	"context"
	"errors"
	"runtime"
	"runtime/metrics"
	"time"
)

const (
	// maxHeapShare is the share of GOMEMLIMIT that the live heap may reach during a replay. It
	// protects an exporter whose own state leaves no room for a second copy.
	maxHeapShare = 0.7
	// backlogMessages is the number of unprocessed messages above which a replay slows down.
	backlogMessages = 1000
)

// ErrMemory ends a replay for which the exporter has no room.
var ErrMemory = errors.New("the exporter came close to its memory limit")

// Progress extends the function that a replay calls after each batch. The result pauses, and calls cancel if memory runs short.
// The function pending returns the number of messages that the engine has not applied yet.
func Progress(pending func() uint64, cancel context.CancelCauseFunc, progress func(done, all uint64)) func(done, all uint64) {
	return ProgressWithin(maxHeapShare, pending, cancel, progress)
}

// ProgressWithin is like Progress, but lets the live heap reach the given share of GOMEMLIMIT.
func ProgressWithin(share float64, pending func() uint64, cancel context.CancelCauseFunc, progress func(done, all uint64)) func(
	done, all uint64) {
	heap := newHeapGuard()
	resumed := time.Now()
	return func(done, all uint64) {
		progress(done, all)
		if heap.exceeds(share) {
			cancel(ErrMemory)
		}
		time.Sleep(replayPause(pending(), time.Since(resumed)))
		runtime.Gosched() // Let counting and scrapes run.
		resumed = time.Now()
	}
}

// replayPause returns the pause between two batches of a replay. While the engine has a backlog, the
// replay pauses for as long as it has worked.
func replayPause(pending uint64, worked time.Duration) time.Duration {
	const maxPause = 100 * time.Millisecond
	if pending > backlogMessages {
		return min(worked, maxPause)
	}
	return 0
}

// heapGuard detects that the live heap has come close to GOMEMLIMIT.
type heapGuard []metrics.Sample

func newHeapGuard() heapGuard {
	return heapGuard{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
}

func (g heapGuard) exceeds(share float64) bool {
	tooLarge := func() bool {
		metrics.Read(g)
		return float64(g[0].Value.Uint64()) > share*float64(g[1].Value.Uint64())
	}
	if !tooLarge() {
		return false
	}
	runtime.GC() // The last measurement may include the state of an earlier replay.
	return tooLarge()
}
