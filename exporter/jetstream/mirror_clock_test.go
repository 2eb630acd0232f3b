package jetstream

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
)

func TestMirrorHasAClockOnlyWhileItIsUpToDate(t *testing.T) {
	var clock mirrorClock
	for _, step := range []struct {
		what                  string
		at, active, lag, want int64 // seconds
	}{
		{"no contact yet", 90, -1, 0, 0},
		{"first contact", 100, 1, 0, 0},
		{"a check right after it", 101, 1, 0, 0},
		{"up to date", 115, 1, 0, 99},
		{"the origin is unreachable", 300, 186, 0, 99},
		{"reconnected, and the lag is not known yet", 400, 0, 0, 114},
		{"catching up", 415, 0, 5000, 114},
		{"caught up", 430, 0, 0, 114},
		{"still up to date", 445, 0, 0, 430},
	} {
		info := &jetstream.StreamSourceInfo{Lag: uint64(step.lag), Active: time.Duration(step.active) * time.Second}
		assert.Equal(t, step.want*1e9, clock.copiedUntil(info, time.Unix(step.at, 0)), step.what)
	}
}
