package exporter

import "slices"

// BotProblems returns, by bot name, short descriptions of the current warnings about the bot's
// events. Status and EventMistakes have the complete warnings.
func (e *Engine) BotProblems() map[string][]string {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.set.Clock()
	problems := map[string][]string{}
	add := func(bot, problem string) {
		if !slices.Contains(problems[bot], problem) {
			problems[bot] = append(problems[bot], problem)
		}
	}
	for _, bot := range e.doubleCounts.recentBots(now) {
		add(bot, "Counted twice")
	}
	for _, bot := range e.clockSkew.skewedBots(now) {
		add(bot, "Timestamps")
	}
	for key, m := range e.mistakes.found.All() {
		if key.bot != "" && !m.expired(now) {
			add(key.bot, "Event fields")
		}
	}
	return problems
}
