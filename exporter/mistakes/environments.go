package mistakes

import (
	"fmt"
	"strings"
	"unique"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// Environments finds the bots whose chats come from several environments that count together. The zero value is ready to use.
type Environments struct {
	latest bounded.Map[unique.Handle[string], unique.Handle[string]] // keyed by bot
}

// Observe returns the bot's previous environment if the event names another, and otherwise "". It examines only the start of a
// chat and the user's messages, because a help desk or a trace may have its own name for the same environment.
func (v *Environments) Observe(e *event.Event) (previous string) {
	isOfUser := e.Kind == event.ChatStarted || e.Kind == event.MessageUser
	if !isOfUser || e.Env == "" || e.IsStaging() {
		return ""
	}
	const maxBots = 1000
	bot := unique.Make(e.Bot)
	latest, known := v.latest.Get(bot)
	v.latest.Put(bot, unique.Make(e.Env), maxBots)
	if !known || strings.EqualFold(latest.Value(), e.Env) {
		return ""
	}
	return latest.Value()
}

// EnvironmentsFinding returns the hint about two environments of one bot.
func EnvironmentsFinding(a, b string) lint.Finding {
	return lint.Finding{Field: "data.env", Text: fmt.Sprintf("has the values %.40q and %.40q, which are counted together; to ignore "+
		"an environment, set it to \"test\"", min(a, b), max(a, b))}
}
