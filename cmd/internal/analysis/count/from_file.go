// Package count applies historical events from a file or a stream to a collectors.Set, for the
// offline analysis commands. It keeps no checkpoint, but it must produce the same KPIs as the
// exporter does for the same messages.
package count

import (
	"fmt"
	"io"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/eventfile"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// Result summarizes the messages that File read.
type Result struct {
	Messages uint64
	Rejected map[event.Reason]uint64
	Warnings []string // problems with the file's timestamps, one sentence each
}

// File applies the messages in a file to set as if they came from a stream. It accepts every format
// that package eventfile reads, and eventfile.Clock assigns the stored times.
func File(cfg config.Config, set *collectors.Set, in io.Reader) (Result, error) {
	result := Result{Rejected: map[event.Reason]uint64{}}
	var clock eventfile.Clock
	err := eventfile.Decode(in, event.NewDecoder(cfg.Events), &clock, func(stored int64, e *event.Event, reject *event.Reject) {
		result.Messages++
		if reject != nil {
			result.Rejected[reject.Reason]++
		}
		set.Apply(stored, e, reject)
	})
	if err != nil {
		return result, fmt.Errorf("read events: %w", err)
	}
	result.Warnings = clock.Warnings()
	return result, nil
}
