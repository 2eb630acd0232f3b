// Package count counts the events of the past: those of a file, or all that a stream holds.
package count

import (
	"fmt"
	"io"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/eventfile"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// Result is what was counted.
type Result struct {
	Messages uint64
	Rejected map[event.Reason]uint64
	Doubts   []string // what is wrong with the times of the file, one sentence each
}

// File counts the messages of a file, in any form that package eventfile reads, into a Set as if they were those of a
// stream, stored when eventfile.Clock says.
func File(cfg config.Config, set *collectors.Set, in io.Reader) (Result, error) {
	result := Result{Rejected: map[event.Reason]uint64{}}
	var clock eventfile.Clock
	err := eventfile.Decode(in, event.NewDecoder(cfg.Events), &clock, func(stored int64, e *event.Event, reject *event.Reject) {
		result.Messages++
		if reject != nil {
			result.Rejected[reject.Reason]++
		}
		set.Fold(stored, e, reject)
	})
	if err != nil {
		return result, fmt.Errorf("read events: %w", err)
	}
	result.Doubts = clock.Doubts()
	return result, nil
}
