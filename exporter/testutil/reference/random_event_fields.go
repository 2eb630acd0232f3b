package reference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/placeholder"
)

var userAgents = []string{
	"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36",
	"Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1",
	"Mozilla/5.0 (iPad; CPU OS 16_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/16.6 Mobile/15E148 Safari/604.1",
	"Mozilla/5.0 (Linux; Android 14; SM-X710 Tablet) AppleWebKit/537.36 (KHTML, like Gecko) SamsungBrowser/25.0 Chrome/121.0.0.0 " +
		"Safari/537.36",
	"Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0",
	"Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)",
	"curl/8.6.0", "nonsense", "", "\u0007(;)/ü", "ClientName" + strings.Repeat("é", 80) + "/1.0",
}

// texts are awkward strings, with unusual whitespace, control characters, multi-byte characters and
// lengths around the label limit.
var texts = []string{
	"Yes", "No", "", " Yes", "Yes\n", "a  \t b", "a\u00a0b", "a\u2003\u0000b", "Größe \"XL\" \\ 20 €", "line\nbreak\ttab\u0000\u0085end",
	"日本語のボタン", "\u0007",
	strings.Repeat("x", 128), strings.Repeat("x", 127) + "é", strings.Repeat("日", 60), strings.Repeat("\u0001y", 100),
	"a\u2028b<&>",
}

// kind picks an event kind. Half of the time it picks from the kinds that are most common in chats.
func (g *generator) kind() string {
	if g.chance(50) {
		return g.pick("message.user", "message.user", "message.bot", "message.bot", "feedback.given", "handover.requested", "element.clicked")
	}
	return event.Kinds()[g.IntN(len(event.Kinds()))].String()
}

// chatKey picks the bot, channel and chat. It usually repeats the previous values, so that chats
// have several events.
func (g *generator) chatKey() members {
	if g.chat != nil && g.chance(90) {
		return g.chat
	}
	bot := g.number("shop", 2, 300)
	channel := g.pick("web", "web", "web", "whatsapp", "WhatsApp", "voice", "tele\"gram\\", " web ", "sms")
	if g.wide {
		channel = g.pick("web", "web", "whatsapp", g.number("channel", 1, 40))
	}
	if g.wide && g.chance(50) { // reuse one bot, because with 300 bots most events would open a new chat
		bot = "shop1"
	}
	g.chat = members{{"bot", quote(bot)}, {"channel", quote(channel)}, {"chat", quote(g.number("c", 4, 40))}}
	return g.chat
}

// data generates the data object of an event.
func (g *generator) data(kind string) members {
	m := slices.Clone(g.chatKey())
	if slices.Contains(standaloneKinds, kind) && g.chance(50) {
		m = m[:2]
	}
	return append(m, g.fields("data", kind, chatKeyFields...)...)
}

// chatKeyFields identify a chat, and contextFields describe the chat or its user.
var (
	chatKeyFields = []string{"bot", "channel", "chat"}
	contextFields = []string{"user", "device", "browser", "user_agent", "topic", "segment", "env", "language"}
)

// fields generates random members for one JSON object of an event, such as "data" or "data.agent".
// It follows the event schema, and includes all fields that the event kind requires and a random
// subset of the optional fields.
func (g *generator) fields(in, kind string, without ...string) (m members) {
	k := event.Kinds()[slices.IndexFunc(event.Kinds(), func(k event.Kind) bool { return k.String() == kind })]
	all := event.Fields()
	for i := range all {
		f := &all[i]
		if f.In != in || !f.On(k) || slices.Contains(without, f.Name) {
			continue
		}
		odds, ok := fieldPercent[f.Name]
		if !ok {
			odds = 50
		}
		if f.Required(k) || g.chance(odds) {
			m = append(m, member{f.Name, g.value(f, kind)})
		}
	}
	return m
}

// fieldPercent is the percentage of events that include an optional field. The default is 50.
var fieldPercent = map[string]int{
	"user": 35, "device": 12, "browser": 12, "user_agent": 15, "topic": 12, "segment": 15, "env": 4, "language": 10,
	"fallback": 30, "cause": 30, "error": 30,
}

// value generates a JSON value for a field. It draws from few distinct values, so that events refer
// to the same entities.
func (g *generator) value(f *event.Field, kind string) string {
	switch f.Type {
	case event.TypeObject:
		return g.fields(f.Path(), kind).json()
	case event.TypeBool:
		return g.pick("true", "true", "false")
	case event.TypeChoice:
		return g.quoted(f.Values...)
	case event.TypeScore:
		return fmt.Sprint(1 + g.IntN(5))
	case event.TypeScale:
		return fmt.Sprint(4 + g.IntN(97))
	case event.TypeTokens:
		return fmt.Sprint(g.IntN(20_000))
	case event.TypeSeconds: // includes values at bucket boundaries
		return g.pick(fmt.Sprintf("%.9f", g.ExpFloat64()), "0", "0.01", "0.64", "2.56", "0.0200000004", "0.0200000005", "81.92", "81.9200000005")
	case event.TypeCost:
		return g.pick("0", "0.000001", "0.0004125", "0.0000002", "999999999.999999999", "123456789.000000001", "1.1", "2.5")
	case event.TypeGrade:
		return g.pick("0", "1", "0.1", "0.7", "0.85", "0.999999999")
	case event.TypeCurrency:
		return g.quoted("USD", "EUR", "CHF")
	}
	switch f.Name {
	case "user_agent":
		return g.quoted(userAgents...)
	case "env":
		return g.quoted("test", "TEST", "production")
	}
	if g.chance(5) {
		text := g.pick(texts...)
		if f.Name == "user" && placeholder.IsUser(text) { // The reference has no anonymous users. Package mapping tests them.
			text += "1"
		}
		return quote(text)
	}
	return quote(g.number(f.Name+" ", 3, 90))
}
