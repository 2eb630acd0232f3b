package engine

import (
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
)

// BotProblems returns, by bot name, short descriptions of the current warnings about the bot's
// events. Status and EventMistakes have the complete warnings.
func (e *Engine) BotProblems() map[string][]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mistakes.ByBot(e.set.Clock())
}

// EventMistakes returns a warning for each likely mistake in recent events, such as a
// placeholder in place of a user ID. The warnings contain no IDs and no message text.
func (e *Engine) EventMistakes() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mistakes.Warnings(mistakes.EventFields, e.set.Clock())
}

// TraceReports returns what the receivers have found in the traces of each service. It covers only the summaries that this process has
// read, because they are not saved in checkpoints.
func (e *Engine) TraceReports() []tracesummary.Report {
	e.mu.Lock()
	board := e.traceSummaries.Clone()
	e.mu.Unlock()
	return board.Reports(time.Now())
}
