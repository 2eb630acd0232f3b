package simulate

import (
	"time"
)

// Config describes the traffic to simulate. Only Start is required.
type Config struct {
	Seed  uint64    // equal Configs give identical events; user IDs depend on Seed but not on Start
	Start time.Time // initial time of the simulated clock

	ChatsPerHour float64        // weekly mean of new chats across all bots, including outreach; 1200 if not positive
	Users        int            // total number of existing users at the start; 40 times ChatsPerHour if not positive
	Bots         []Bot          // defaults to a shop bot and a bank bot
	Flat         bool           // disables the daily and weekly traffic pattern
	NoAI         bool           // omits agent results, LLM calls, tool calls, guardrails and evaluations; chats are unaffected
	Location     *time.Location // time zone of the users; defaults to UTC

	// Duplicates is the fraction of events, from 0 to 1, that are sent twice in a row, as a
	// retrying producer would.
	Duplicates float64

	// An outage of OutageLength begins at every multiple of OutageEvery after Start. Events that
	// happen during an outage are all stored at its end, with their original order and event times.
	// Both fields must be positive to enable outages.
	OutageEvery, OutageLength time.Duration

	Incidents []Incident // scheduled failures

	// Adjust, if set, changes the behavior of bots and users at a given simulated time. It is
	// called for every decision, with the defaults in b, so a change affects chats in progress at
	// their next step. A drill can use it as a switch. The simulation is only deterministic if
	// Adjust depends on nothing but its arguments.
	Adjust func(at time.Time, bot, channel string, b *Behavior)
}

// Bot describes one simulated bot.
type Bot struct {
	Name  string  // value of the bot field in events
	Role  Role    // line of business
	Share float64 // relative weight of the bot's traffic; 1 if not positive
}

// Role is a bot's line of business, which determines its topics, links and busy hours.
type Role uint8

// The available roles.
const (
	Shop Role = iota
	Bank
)

// Behavior describes how a bot and its users behave. Shares range from 0 to 1 and are approximate,
// because they influence each other.
type Behavior struct {
	Load          float64 // multiplier for the rate of new chats, from MinLoad to MaxLoad
	HandoverShare float64 // chats with a user message that get a handover request; decided when the chat starts
	AcceptShare   float64 // takeover requests that a human agent accepts during staffed hours
	OperatorWait  float64 // median seconds until a request is accepted
	SlowShare     float64 // accepted requests that wait 30 to 60 minutes instead
	ReplyShare    float64 // proactive messages that users reply to
	FallbackShare float64 // replies in which the bot says that it did not understand
	Latency       float64 // multiplier for the bot's response time
	SilentShare   float64 // web and voice chats that end without chat.ended; the share is higher on WhatsApp
	PositiveShare float64 // thumbs up among all thumbs up and down
	CSATMean      float64 // mean survey score, from 1 to 5

	// ModelErrorShare is the fraction of LLM calls that fail. Each failure is followed by a call to
	// another provider. By default, the provider has an outage of about 15 minutes every 12 hours,
	// during which most calls fail.
	ModelErrorShare float64
}

// Limits of Behavior.Load. The minimum is above zero because Next would never return without
// traffic.
const (
	MinLoad = 0.001
	MaxLoad = 10
)

func (r Role) behavior() Behavior {
	b := Behavior{
		Load: 1, HandoverShare: 0.12, AcceptShare: 0.86, OperatorWait: 45, SlowShare: 0.02, ReplyShare: 0.25,
		FallbackShare: 0.09, Latency: 1, SilentShare: 0.22, PositiveShare: 0.80, CSATMean: 4.1, ModelErrorShare: 0.008,
	}
	if r == Bank {
		b.HandoverShare, b.OperatorWait, b.FallbackShare, b.CSATMean = 0.15, 70, 0.07, 3.9
	}
	return b
}

// Probabilities of occasional occurrences.
const (
	testShare       = 0.008 // chats in the test environment
	lateShare       = 0.006 // chats whose last event arrives much later
	skewShare       = 0.002 // chats on a device or server whose clock is wrong
	standaloneShare = 0.02  // arrivals that are a custom event without a chat
	newShare        = 0.20  // chats started by a new user
	recentShare     = 0.22  // chats started by a recently added user

	tabShare        = 0.015 // web chats whose user opens a second tab, as browsers restore tabs and links open new ones
	lateDeviceShare = 0.06  // chats that report the device late, because widgets detect it after their first event
	comebackShare   = 0.02  // abandoned chats whose user writes again after the idle timeout
	takeoverShare   = 0.01  // chats that a human agent joins without a request; supervisors monitor few chats
	farewellShare   = 0.06  // chats in which the bot's goodbye arrives after chat.ended
	resubmitShare   = 0.05  // survey responses that are corrected immediately
	lateChangeShare = 0.03  // rated chats whose rating or survey response changes after the end
	echoShare       = 0.6   // handover button clicks that are also sent as a message, as some platforms do
	unhelpedShare   = 0.15  // direct handover requests that follow a click on a quick reply such as "No"

	// Messages rarely arrive out of order, because the bot publishes all of them. Handover requests
	// do so more often, because the acceptance comes from another system.
	reorderShare        = 0.004 // messages and chat starts whose next event follows within maxReorderDelay
	reorderRequestShare = 0.1   // handover requests whose next event follows within maxReorderDelay
)

// maxReorderDelay limits how late an out-of-order event arrives. Longer delays are modeled as
// outages.
const maxReorderDelay = 8 * second

func (c Config) withDefaults() Config {
	if c.ChatsPerHour <= 0 {
		c.ChatsPerHour = 1200
	}
	if c.Users <= 0 {
		c.Users = int(40 * c.ChatsPerHour)
	}
	if len(c.Bots) == 0 {
		c.Bots = []Bot{{"shop", Shop, 0.6}, {"bank", Bank, 0.4}}
	}
	if c.Location == nil {
		c.Location = time.UTC
	}
	return c
}

// Every bot has these channels. Each channel has its own users, because user IDs differ between
// channels.
const (
	web = iota
	whatsapp
	voice
	numChannels
)

var channels = [numChannels]struct {
	name   string
	share  [2]float64   // fraction of a bot's chats, indexed by role
	turns  float64      // probability of another user message
	think  float64      // median seconds until the user writes
	spread float64      // sigma of the log-normal think time
	inputs distribution // distribution of input methods, in the order of event.Input
	nudges float64      // fraction of chats that the bot starts, with WhatsApp templates or offers of help on the web
}{
	web:      {"web", [2]float64{Shop: 0.62, Bank: 0.55}, 0.62, 14, 0.9, weights(0.93, 0.03, 0.005, 0.03, 0.005), 0.02},
	whatsapp: {"whatsapp", [2]float64{Shop: 0.28, Bank: 0.22}, 0.66, 35, 1.5, weights(0.72, 0.03, 0.16, 0.08, 0.01), 0.12},
	voice:    {"voice", [2]float64{Shop: 0.10, Bank: 0.23}, 0.70, 5, 0.5, weights(0.01, 0.07, 0.90, 0, 0.02), 0},
}

// second is one second of the simulated clock, which counts nanoseconds.
const second = int64(time.Second)
