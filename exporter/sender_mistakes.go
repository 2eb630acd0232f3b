package exporter

import "github.com/bot-exporter/bot-exporter/exporter/mistakes"

// Texts of package mistakes that the receiver, the status page and the commands use too.
const (
	TraceSourcePrefix = mistakes.TraceSourcePrefix
	PastChatsAdvice   = mistakes.PastChatsAdvice
	DoubleCountHint   = mistakes.DoubleCountHint
)

// BotProblems returns, by bot name, short descriptions of the current warnings about the bot's
// events. Status and EventMistakes have the complete warnings.
func (e *Engine) BotProblems() map[string][]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mistakes.ByBot(e.set.Clock())
}

// EventMistakes returns a warning for each likely mistake in the events of the last hour, such as a
// placeholder in place of a user ID. The warnings contain no IDs and no message text.
func (e *Engine) EventMistakes() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mistakes.Warnings(mistakes.EventFields, e.set.Clock())
}
