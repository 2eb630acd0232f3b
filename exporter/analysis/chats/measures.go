package chats

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// catalog holds the KPIs that have tallies. They are looked up by name, so that the commands still work if a module is deleted.
var catalog = collectors.PerChatKPIs()

// TallyNamed returns a tally of package collectors, or a tally that counts nothing if there is no such tally.
func TallyNamed(name string) *collectors.Tally {
	for i := range catalog {
		for _, t := range []*collectors.Tally{catalog[i].PerChat.Numerator, catalog[i].PerChat.Denominator} {
			if t != nil && t.Name == name {
				return t
			}
		}
	}
	return &collectors.Tally{Name: name}
}

// Measure is a quotient that the verdict command compares and the why command examines.
type Measure struct {
	collectors.KPI
	Item string // the item of the tallies that have items; see For
	// Once is set if the numerator counts at most once in each chat.
	Once bool
	// prefix and suffix surround the item in the name. They are empty if the tallies have no items.
	prefix, suffix string
	// separator is set if an item consists of the denominator's item, this separator and a further name.
	separator string
}

// For returns the measure for one item, such as a currency.
func (m Measure) For(item string) Measure {
	m.Name = m.prefix + item + m.suffix
	m.FormerName = ""
	m.Item = item
	return m
}

// HasItems reports whether m stands for one measure for each item, which For selects.
func (m Measure) HasItems() bool { return m.prefix != "" && m.Item == "" }

// ItemsOf returns the items for which a measure has data.
func (r *Reader) ItemsOf(m Measure) []string {
	items := r.Items(m.PerChat.Numerator)
	if m.PerChat.Denominator.Item != nil && m.separator == "" {
		items = r.Items(m.PerChat.Denominator)
	}
	return slices.DeleteFunc(items, func(item string) bool { return item == "" || item == metric.Other })
}

// Counters returns the counters of a measure's numerator and denominator.
func (r *Reader) Counters(m Measure) (numerator, denominator Counter) {
	return r.Counter(m.PerChat.Numerator, m.Item), r.Counter(m.PerChat.Denominator, r.denominatorItem(m))
}

// denominatorItem returns the item of a measure's denominator. The names in an item may contain the separator themselves, so it
// looks for the longest prefix that has been counted.
func (r *Reader) denominatorItem(m Measure) string {
	item := m.Item
	for m.separator != "" && strings.Contains(item, m.separator) {
		item = item[:strings.LastIndex(item, m.separator)]
		if _, known := r.byKey[counterKey{m.PerChat.Denominator, item}]; known {
			break
		}
	}
	return item
}

// ItemIn returns the item for which m has the given name, ignoring the case of the other words.
func (m Measure) ItemIn(name string) (item string, ok bool) {
	end := len(name) - len(m.suffix)
	if !m.HasItems() || end <= len(m.prefix) {
		return "", false
	}
	return name[len(m.prefix):end], strings.EqualFold(name[:len(m.prefix)]+name[end:], m.prefix+m.suffix)
}

// KPIOf returns the measure for a KPI of a module, or a measure that counts nothing if the module has been deleted.
// It panics if the module has no such KPI with tallies.
func KPIOf(module, name string) Measure {
	if i := slices.IndexFunc(catalog, func(k collectors.KPI) bool { return k.Name == name }); i >= 0 {
		return Measure{KPI: catalog[i]}
	}
	if slices.ContainsFunc(collectors.Catalog(), func(m *collectors.Module) bool { return m.Name == module }) {
		panic(fmt.Sprintf("BUG: the module %s has no KPI named %q that is declared with perChat", module, name))
	}
	return derived(name, collectors.UnitRatio, &collectors.Tally{}, &collectors.Tally{})
}

func derived(name string, unit collectors.Unit, numerator, denominator *collectors.Tally) Measure {
	return Measure{KPI: collectors.KPI{Name: name, Unit: unit, PerChat: collectors.Quotient{Numerator: numerator, Denominator: denominator}}}
}

func share(name string, part, whole *collectors.Tally) Measure {
	return derived(name, collectors.UnitRatio, part, whole)
}

// chatsWith returns the share of the chats that have an event of the tally. A fall is bad.
func chatsWith(name string, events *collectors.Tally) Measure {
	m := share(name, events, allChats)
	m.Once = true
	m.LowIsBad = true
	return m
}

func (m Measure) itemized(prefix, suffix string) Measure {
	m.prefix = prefix
	m.suffix = suffix
	return m
}

func (m Measure) withoutDirection() Measure {
	m.NoDirection = true
	m.LowIsBad = false
	return m
}

// The measures that have no metric, or that have one value for each item.
var (
	EscalationRate     = share("Escalation rate", chatsThatEnded(session.Escalated), engagedChats)
	UnengagedRate      = share("Chats without a user message", chatsThatEnded(session.Unengaged), allChats)
	SingleMessageRate  = share("Chats that end after one message", singleMessageChats, engagedChats)
	RepeatedRate       = share("User messages sent without a reply", repeatedMessages, TallyNamed("user_messages"))
	UnpricedRate       = share("Unpriced LLM call rate", TallyNamed("unpriced_calls"), TallyNamed("model_calls"))
	BotMessagesPerChat = derived("Bot messages per chat", collectors.UnitMean, TallyNamed("bot_messages"), allChats)
	TokensPerChat      = derived("Tokens per chat", collectors.UnitCount, tokens, allChats)
	CostPerChat        = derived("Cost per chat", collectors.UnitMoney, TallyNamed("cost"), allChats).itemized("Cost per chat in ", "")
	ChatsWithCost      = chatsWith("Chats with a cost", pricedCalls)
	ChatsWithFallback  = chatsWith("Chats with a fallback", TallyNamed("fallbacks"))
	ChatsWithKind      = chatsWith("Chats with each kind of event", eventsByKind).itemized("Chats with ", " events")
	ScoreByEvaluator   = KPIOf("quality", "Score by evaluator").itemized("Score by evaluator: ", "")
	ChatsWithCustom    = chatsWith("Chats by custom event", customEvents).itemized("Chats by custom event: ", "").withoutDirection()
	LabelShare         = labelShare()
)

var (
	allChats     = TallyNamed("chats")
	engagedChats = TallyNamed("engaged_chats")

	singleMessageChats = collectors.ChatTally("single_message_chats", func(c *session.Chat) bool {
		return c.Messages == 1 && (c.Outcome == session.Contained || c.Outcome == session.Abandoned)
	})
	repeatedMessages = collectors.EventTally("repeated_messages", func(f *session.Fact) bool { return f.IsRepeated })
	pricedCalls      = collectors.EventTally("priced_calls", func(f *session.Fact) bool { return f.HasCost })
	tokens           = &collectors.Tally{
		Name: "tokens", OfEvent: func(f *session.Fact) int64 { return int64(f.Tokens.Input + f.Tokens.Output) },
	}
	eventsByKind = collectors.EventTally("events", func(*session.Fact) bool { return true }).
			By(func(f *session.Fact) string { return f.Kind.String() })
	customEvents = collectors.EventTally("custom_events", func(f *session.Fact) bool {
		return f.Kind == event.Custom && f.Key != collectors.ReleaseEvent
	}).By(func(f *session.Fact) string { return f.Key })
)

func chatsThatEnded(o session.Outcome) *collectors.Tally {
	return collectors.ChatTally(o.String()+"_chats", func(c *session.Chat) bool { return c.Outcome == o })
}

// labelShare returns the share of an evaluator's labels that have one value.
func labelShare() Measure {
	const separator = ", "
	labels := collectors.EventTally("labels", func(f *session.Fact) bool { return f.Kind == event.EvaluationGiven && f.Label != "" })
	byLabel := labels.By(func(f *session.Fact) string { return f.Evaluator + separator + f.Label })
	byEvaluator := labels.By(func(f *session.Fact) string { return f.Evaluator })
	m := share("Evaluations by label", byLabel, byEvaluator).itemized("Evaluations by label: ", "").withoutDirection()
	m.separator = separator
	return m
}
