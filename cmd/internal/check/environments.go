package check

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
)

// environmentHints names the environments that are counted as one bot, as the status page does. It reports each pair once.
type environmentHints struct {
	detector mistakes.Environments
	reported map[string]bool // keyed by bot and text
}

func (h *environmentHints) check(e *event.Event) []lint.Finding {
	other := h.detector.Observe(e)
	if other == "" || len(h.reported) >= maxSeenMessages {
		return nil
	}
	hint := mistakes.EnvironmentsFinding(e.Env, other)
	if h.reported[e.Bot+hint.Text] {
		return nil
	}
	if h.reported == nil {
		h.reported = map[string]bool{}
	}
	h.reported[e.Bot+hint.Text] = true
	return []lint.Finding{hint}
}
