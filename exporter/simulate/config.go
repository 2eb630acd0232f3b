package simulate

import (
	"time"
)

// Config describes the traffic to simulate. Only Start is required.
type Config struct {
	Seed  uint64    // random seed; equal Configs give identical events, and user IDs do not depend on Start
	Start time.Time // initial time of the simulated clock

	ChatsPerHour float64        // new chats per hour for all bots together, averaged over a week; 1200 if not positive
	Users        int            // total number of existing users at the start; 40 times ChatsPerHour if not positive
	Bots         []Bot          // defaults to a shop bot and a bank bot
	Flat         bool           // disables the daily and weekly traffic pattern
	NoAI         bool           // omits agent results, LLM calls, tool calls, guardrails and evaluations; chats are unaffected
	Location     *time.Location // time zone of the users; defaults to UTC

	// Duplicates is the fraction of events, from 0 to 1, that are sent twice in a row, as a
	// retrying producer would.
	Duplicates float64

	// OutageEvery and OutageLength simulate periodic delivery outages. One begins at every multiple
	// of OutageEvery after Start and lasts OutageLength. Events that happen during an outage are
	// all stored at its end, with their original order and event times. Both fields must be
	// positive to enable outages.
	OutageEvery, OutageLength time.Duration

	// Punctual gives all devices correct clocks and omits the events that arrive minutes to days
	// late, so that the exporter has no reason to warn about event times.
	Punctual bool

	Incidents   []Incident   // scheduled failures
	BadReleases []BadRelease // scheduled releases that break one tool of one bot

	// SegmentHandoverShares replaces Behavior.HandoverShare for the users of the given segments, such
	// as "business". Only a Shop has segments.
	SegmentHandoverShares map[string]float64

	// Adjust, if set, changes the behavior of bots and users over simulated time, for example to
	// trigger an alert in a drill. It receives the default behavior in b and may modify it. It is
	// called before every random decision that depends on Behavior, so a change also affects chats
	// in progress. The simulation is only deterministic if Adjust depends on nothing but its
	// arguments.
	Adjust func(at time.Time, bot, channel string, b *Behavior)
	// PeakLoad is the highest Behavior.Load that Adjust may set; MaxLoad if not positive. A lower
	// value makes the simulation faster.
	PeakLoad float64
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
	Load          float64 // multiplier for the rate of new chats, from MinLoad to Config.PeakLoad
	HandoverShare float64 // fraction of chats with a user message that get a handover request; decided when the chat starts
	AcceptShare   float64 // fraction of requests for a live handover that a human agent accepts during working hours
	OperatorWait  float64 // median seconds until a human agent accepts a handover request
	SlowShare     float64 // fraction of accepted handover requests that wait 30 to 60 minutes instead of OperatorWait
	ReplyShare    float64 // fraction of chats started by the bot in which the user replies
	FallbackShare float64 // fraction of replies in which the bot says that it did not understand
	Latency       float64 // multiplier for the bot's response time
	SilentShare   float64 // fraction of web and voice chats that end without a chat.ended event; it is higher on WhatsApp
	PositiveShare float64 // fraction of thumbs up among all thumbs up and down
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
		b.HandoverShare = 0.15
		b.OperatorWait = 70
		b.FallbackShare = 0.07
		b.CSATMean = 3.9
	}
	return b
}

// Probabilities, from 0 to 1, of the unusual situations that make the traffic realistic.
const (
	testShare       = 0.008 // fraction of chats that are in the test environment
	lateShare       = 0.006 // fraction of chats whose last event arrives much later
	skewShare       = 0.002 // fraction of chats on a device or server whose clock is wrong
	standaloneShare = 0.02  // fraction of would-be chats that are replaced by a single custom event
	newShare        = 0.20  // fraction of chats that a new user starts
	recentShare     = 0.22  // fraction of chats that one of the most recently added users starts

	tabShare        = 0.015 // fraction of web chats whose user has a second chat in another browser tab
	lateDeviceShare = 0.06  // fraction of chats that report the device late, because widgets detect it after their first event
	comebackShare   = 0.02  // fraction of abandoned web chats whose user writes again after the idle timeout
	takeoverShare   = 0.01  // fraction of chats that a human agent joins without a request; supervisors monitor few chats
	farewellShare   = 0.06  // fraction of chats in which the bot's goodbye arrives after chat.ended
	resubmitShare   = 0.05  // fraction of survey responses that the user corrects immediately
	lateChangeShare = 0.03  // fraction of rated chats whose rating or survey response changes after the chat has ended
	echoShare       = 0.6   // fraction of handover button clicks that are also sent as a message, as some platforms do
	unhelpedShare   = 0.15  // fraction of direct handover requests that follow a click on a quick reply such as "No"

	quickReturnShare  = 0.04  // fraction of chats with a user message whose user opens another chat within minutes
	wholeSecondsShare = 0.04  // fraction of chats whose event times have a resolution of one second
	perExchangeShare  = 0.005 // fraction of chats in which a reply has the same time as its question

	// Probabilities that an event is stored after the next event of its chat. They apply only if
	// that next event follows within maxReorderDelay. Messages are rarely reordered, because the
	// bot publishes all of them. Handover requests are reordered more often, because the acceptance
	// comes from another system.
	reorderShare        = 0.004 // for user messages and chat.started events
	reorderRequestShare = 0.1   // for handover requests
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
	if c.PeakLoad <= 0 {
		c.PeakLoad = MaxLoad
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
	think  float64      // median seconds that the user thinks before writing a message
	spread float64      // variation of that thinking time, as the sigma of a log-normal distribution
	inputs distribution // distribution of input methods, in the order of event.Input
	nudges float64      // fraction of chats that the bot starts, with WhatsApp templates or offers of help on the web
}{
	web:      {"web", [2]float64{Shop: 0.62, Bank: 0.55}, 0.62, 14, 0.9, weights(0.93, 0.03, 0.005, 0.03, 0.005), 0.02},
	whatsapp: {"whatsapp", [2]float64{Shop: 0.28, Bank: 0.22}, 0.66, 35, 1.5, weights(0.72, 0.03, 0.16, 0.08, 0.01), 0.12},
	voice:    {"voice", [2]float64{Shop: 0.10, Bank: 0.23}, 0.70, 5, 0.5, weights(0.01, 0.07, 0.90, 0, 0.02), 0},
}

// second is one second of the simulated clock, which counts nanoseconds.
const second = int64(time.Second)
