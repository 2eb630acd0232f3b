package exporter

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/tracesummary"
)

// IsChatEvent reports whether an event is a user message that a bot has sent itself, and that no receiver has derived from traces.
func IsChatEvent(e *event.Event) bool {
	return e.Kind == event.MessageUser && !strings.HasPrefix(e.Source, TraceSourcePrefix)
}

// TraceReports returns what the receivers have found in the traces of each service. It covers only the summaries that this process has
// read, because they are not saved in checkpoints.
func (e *Engine) TraceReports() []tracesummary.Report {
	e.mu.Lock()
	board := e.traceSummaries.Clone()
	e.mu.Unlock()
	return board.Reports(time.Now())
}
