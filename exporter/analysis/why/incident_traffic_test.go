package why

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// plannedFault makes more chats fail from the onset of a troubledBot.
type plannedFault struct {
	kind    string // a key of plannedChat, or one of the kinds in troubledBot.applyFault
	value   string
	channel string // empty for all channels
}

// plannedChat holds the attributes of a chat by the names of their dimensions.
type plannedChat map[string]string

// troubledBot simulates a bot with 1,000 chats a day, whose topics, agents and tools are correlated.
type troubledBot struct {
	rng      *rand.Rand
	kpi      string
	faults   []plannedFault
	strength float64 // the share of a channel's chats that a fault tries to spoil
	onset    time.Time
	releases []time.Time
	silent   float64 // the share of the chats in which the user never writes
	botTraits

	chats        int
	unluckyChats int // see applyFault
	pending      []*event.Event
}

// botTraits are the optional properties of a troubledBot.
type botTraits struct {
	step      string  // the dimension of a step on the way to a human agent, or empty if there is none
	declines  float64 // the share of the users who take that step, but then want no handover
	bypasses  float64 // the share of the handovers that happen without that step
	impatient float64 // the share of the chats that begin with that step, if it is a topic
	escalates float64 // if set, unhappy users take that step only during a fault, and with this probability

	fraud     float64 // the usual share of the topic "fraud", which needs a human agent
	fraudLate float64 // the share of that topic's chats that begin with another topic
	greetings float64 // the share of the chats that begin with the topic "greeting"
	devices   bool    // the chats have a device
}

var (
	botChannels = []string{"web", "app", "kiosk"}
	botTopics   = []string{"delivery", "returns", "billing", "login", "products", "complaint"}
	botAgents   = []string{"Logistics", "Logistics", "Accounts", "Accounts", "Sales", "Sales"}
	botTools    = []string{"orders", "orders", "crm", "crm", "search", "search"}
	botSegments = []string{"retail", "pro", "trial", "partner", "school", "staff"}
	usualRates  = map[string]float64{"handover": 0.08, "csat": 0.14, "fallback": 0.05, "abandonment": 0.06, "negative_feedback": 0.15}
)

// stepEvents has the event of each kind of step on the way to a human agent.
var stepEvents = map[string]event.Event{
	"agent": {Kind: event.AgentTriggered, Agent: event.Agent{ID: "handover", Kind: event.KindAgent}},
	"tool":  {Kind: event.ToolCalled, Tool: "transfer_to_human"},
	"topic": {Kind: event.MessageUser, Input: event.InputText, Topic: "talk_to_human"},
}

func (b *troubledBot) chance(p float64) bool { return b.rng.Float64() < p }

// optionalChance is like chance, but draws no random number for a trait that the bot lacks, so that its other traffic stays the same.
func (b *troubledBot) optionalChance(p float64) bool { return p > 0 && b.chance(p) }

// pick returns an index with the given probabilities, or else the index after the last.
func (b *troubledBot) pick(shares ...float64) int {
	x := b.rng.Float64()
	for i, share := range shares {
		if x -= share; x < 0 {
			return i
		}
	}
	return len(shares)
}

func (b *troubledBot) versionAt(at time.Time) string {
	n, _ := slices.BinarySearchFunc(b.releases, at.Add(1), time.Time.Compare)
	return "1." + strconv.Itoa(n)
}

func (b *troubledBot) planChat(at time.Time) plannedChat {
	topic := b.pick(0.26, 0.2, 0.2, 0.15, 0.15)
	usually := func(names []string) string {
		if b.chance(0.75) {
			return names[topic]
		}
		return names[b.rng.IntN(len(names))]
	}
	chat := plannedChat{
		"channel": botChannels[b.pick(0.6, 0.35)], "topic": botTopics[topic], "agent": usually(botAgents), "version": b.versionAt(at),
		"model": []string{"small", "large"}[b.pick(0.35)], "segment": botSegments[b.pick(0.3, 0.25, 0.2, 0.1, 0.1)],
	}
	if b.chance(0.7) {
		chat["tool"] = usually(botTools)
	}
	if b.chance(0.02) {
		chat["error"] = "timeout"
	}
	if b.optionalChance(b.fraud) {
		b.reportFraud(chat)
	}
	if b.devices {
		chat["device"] = []string{"desktop", "mobile"}[b.pick(0.4)]
	}
	return chat
}

// reportFraud gives a chat the topic "fraud", which shares its agent and its tool with other topics.
func (b *troubledBot) reportFraud(chat plannedChat) {
	if chat["topic"] != "fraud" && b.optionalChance(b.fraudLate) {
		chat["earlier topic"] = chat["topic"]
	}
	chat["topic"] = "fraud"
	if b.chance(0.75) {
		chat["agent"] = "Sales"
	}
	if chat["tool"] != "" && b.chance(0.75) {
		chat["tool"] = "search"
	}
}

// applyFault changes a chat, and returns the probability that the fault spoils it.
func (b *troubledBot) applyFault(f plannedFault, chat plannedChat) float64 {
	const unluckyStreak = 8
	concentrated := min(0.95, 3*b.strength)
	switch {
	case f.channel != "" && f.channel != chat["channel"]:
	case f.kind != "device" && chat["device"] == "desktop" && chat["channel"] == "web" && b.unluckyChats < unluckyStreak:
		// Chance alone produces such a streak too rarely for a benchmark.
		b.unluckyChats++
		return 1
	case f.kind == "none", f.kind == "release":
		return b.strength
	case f.kind == "canary" && b.chance(0.3):
		chat["version"] = f.value
		return concentrated
	case f.kind == "surge" && b.chance(1.5*b.strength):
		if f.value == "fraud" {
			b.reportFraud(chat)
		}
		chat["topic"] = f.value
	case f.kind == "errors" && chat["tool"] == f.value && b.chance(0.9):
		chat["error"] = "timeout"
		return concentrated
	case chat[f.kind] == f.value:
		return concentrated
	}
	return 0
}

func usualRate(kpi, topic string) float64 {
	switch {
	case topic != "fraud":
		return usualRates[kpi] * []float64{0.6, 1.2, 1.4, 1, 0.7, 5}[slices.Index(botTopics, topic)]
	case kpi == "handover":
		return 0.8
	default:
		return usualRates[kpi]
	}
}

func (b *troubledBot) addChat(at time.Time) {
	chat := b.planChat(at)
	var harm float64
	if !at.Before(b.onset) {
		for _, f := range b.faults {
			harm = max(harm, b.applyFault(f, chat))
		}
	}
	fails := func(kpi string) bool {
		return b.chance(usualRate(kpi, chat["topic"])) || kpi == b.kpi && b.chance(harm)
	}
	b.chats++
	id, user := "chat-"+strconv.Itoa(b.chats), "user-"+strconv.Itoa(b.rng.IntN(8000))
	send := func(seconds float64, e event.Event) {
		at = at.Add(time.Duration(seconds * (0.5 + b.rng.Float64()) * float64(time.Second)))
		e.Time, e.HasTime = at.UnixNano(), true
		e.Source, e.ID = "backend", strconv.FormatInt(e.Time, 36)
		e.Bot, e.Channel, e.Chat, e.User = "shop", chat["channel"], id, user
		e.Version, e.Segment = chat["version"], chat["segment"]
		e.Device = chat["device"]
		b.pending = append(b.pending, &e)
	}
	send(1, event.Event{Kind: event.ChatStarted})
	if b.chance(b.silent) {
		return
	}
	agent := event.Agent{ID: chat["agent"], Kind: event.KindAgent}
	exchange := func(topic string) {
		send(20, event.Event{Kind: event.MessageUser, Input: event.InputText, Topic: topic})
		send(1, event.Event{Kind: event.MessageBot, Message: id + "-" + topic, Agent: agent})
	}
	if b.optionalChance(b.greetings) {
		exchange("greeting")
	}
	if b.optionalChance(b.impatient) {
		exchange(stepEvents[b.step].Topic)
		send(30, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		send(60, event.Event{Kind: event.HandoverAccepted})
		send(60, event.Event{Kind: event.ChatEnded})
		return
	}
	if chat["earlier topic"] != "" {
		exchange(chat["earlier topic"])
	}
	for turn := range 1 + b.rng.IntN(2) {
		send(40, event.Event{Kind: event.MessageUser, Input: event.InputText, Topic: chat["topic"]})
		send(1, event.Event{Kind: event.LLMCalled, Operation: event.OperationChat, Provider: "acme", Model: chat["model"], Agent: agent})
		if chat["tool"] != "" {
			send(1, event.Event{Kind: event.ToolCalled, Tool: chat["tool"], Error: chat["error"]})
		}
		if turn == 0 && fails("abandonment") {
			return
		}
		message := id + "-" + strconv.Itoa(turn)
		send(1, event.Event{Kind: event.MessageBot, Message: message, Agent: agent, Reviewable: true, Fallback: fails("fallback")})
		if b.chance(0.2) {
			rating := map[bool]event.Rating{false: event.Positive, true: event.Negative}[fails("negative_feedback")]
			send(5, event.Event{Kind: event.FeedbackGiven, Message: message, Rating: rating})
		}
	}
	wantsHuman := fails("handover")
	isUnhappy := false
	if b.step != "" {
		// Users with a bad experience often ask for a human agent, and users who ask are harder to please.
		isUnhappy = fails("csat")
		if b.escalates == 0 {
			wantsHuman = wantsHuman || isUnhappy && b.chance(0.3)
			isUnhappy = isUnhappy || wantsHuman && b.chance(0.3)
		} else if isUnhappy && harm > 0 {
			wantsHuman = wantsHuman || b.chance(b.escalates)
		}
		if wantsHuman && !b.optionalChance(b.bypasses) {
			send(20, stepEvents[b.step])
			send(1, event.Event{Kind: event.MessageBot, Message: id + "-offer", Agent: cmp.Or(stepEvents[b.step].Agent, agent)})
			wantsHuman = !b.chance(b.declines)
		}
	}
	if wantsHuman {
		send(30, event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		send(60, event.Event{Kind: event.HandoverAccepted})
	}
	send(60, event.Event{Kind: event.ChatEnded})
	if b.chance(0.25) {
		score := 4 + b.pick(0.35)
		if isUnhappy || b.step == "" && fails("csat") {
			score = 1 + b.pick(0.4, 0.35)
		}
		send(30, event.Event{Kind: event.CSATSubmitted, Score: uint8(score), Scale: 5})
	}
}

// minute returns the events of the minute before the given time.
func (b *troubledBot) minute(end time.Time) []*event.Event {
	perMinute := 1000.0 / 1440 * (1 - 0.75*math.Cos(float64(end.Hour()-2)*math.Pi/12))
	for x := b.rng.ExpFloat64() / perMinute; x < 1; x += b.rng.ExpFloat64() / perMinute {
		b.addChat(end.Add(time.Duration((x - 1) * float64(time.Minute))))
	}
	slices.SortFunc(b.pending, func(a, b *event.Event) int { return cmp.Compare(a.Time, b.Time) })
	n, _ := slices.BinarySearchFunc(b.pending, end.UnixNano(), func(e *event.Event, at int64) int { return cmp.Compare(e.Time, at) })
	due := b.pending[:n]
	b.pending = b.pending[n:]
	return due
}
