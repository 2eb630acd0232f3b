package reference

import (
	"slices"
	"strings"
	"time"
)

// Options holds the settings of the reference implementation.
type Options struct {
	Location     *time.Location // time zone for weekdays, hours and the end of a day
	IncludeTest  bool           // whether to count events whose env is "test", in any letter case
	MaxEventSize int            // maximum message size in bytes; 0 selects the decoder's default

	MaxPast   time.Duration // how far the event time may be before the stored time
	MaxFuture time.Duration // how far the event time may be after the stored time
	MaxJump   time.Duration // largest jump of the NATS clock that is accepted without confirmation; see moveClock

	DedupWindow time.Duration
	MaxIDs      int // maximum remembered event IDs

	IdleTimeout     time.Duration // for channels that have no timeout of their own in deploy/docs/reference/kpis.md
	OperatorTimeout time.Duration // minimum idle timeout after a takeover request
	UserSessions    []string      // channels on which only user actions keep a chat open; nil means WhatsApp, SMS and so on
	RecontactWindow time.Duration // period in which a new chat counts as a repeat contact, in whole minutes
	MaxChats        int           // maximum open chats

	FeedbackWindow time.Duration // how long message ratings and CSAT ratings are remembered
	FeedbackMax    int           // maximum remembered messages for ratings; the same limit applies to CSAT ratings

	VisitGap      time.Duration // inactivity after which a new visit starts, in whole minutes
	UserRetention time.Duration // how long inactive users are remembered, in whole hours
	Windows       []Window

	// Cardinality limits of the free-form labels.
	MaxBots     int
	MaxChannels int
	MaxDevices  int
	MaxBrowsers int
	MaxAgents   int // per bot and channel
	MaxTopics   int // per bot and channel
	MaxSegments int // per bot and channel
}

// Window is a rolling window of whole hours.
type Window struct {
	Label  string
	Length time.Duration
}

const day = 24 * time.Hour

// Defaults returns the default settings.
func Defaults() Options {
	return Options{
		Location: time.UTC, MaxPast: day, MaxFuture: 5 * time.Minute, MaxJump: day, DedupWindow: time.Hour, MaxIDs: 1_000_000,
		IdleTimeout: 30 * time.Minute, OperatorTimeout: 4 * time.Hour, RecontactWindow: 3 * day, MaxChats: 1_000_000,
		FeedbackWindow: 7 * day, FeedbackMax: 1_000_000, VisitGap: 30 * time.Minute, UserRetention: 400 * day,
		Windows: []Window{{"1d", day}, {"7d", 7 * day}, {"30d", 30 * day}},
		MaxBots: 100, MaxChannels: 20, MaxDevices: 20, MaxBrowsers: 50, MaxAgents: 1000, MaxTopics: 1000, MaxSegments: 1000,
	}
}

var messengers = []string{"whatsapp", "messenger", "instagram", "telegram", "viber", "line", "wechat", "rcs", "sms", "email",
	"facebook", "facebookpage", "twiliosms"}

func (o Options) isMessenger(channel string) bool {
	list := o.UserSessions
	if list == nil {
		list = messengers
	}
	return slices.ContainsFunc(list, func(one string) bool { return strings.EqualFold(one, channel) })
}

// timeoutOf returns the idle timeout that deploy/docs/reference/kpis.md specifies for a channel, or 0 if it
// specifies none.
func timeoutOf(channel string) time.Duration {
	channel = strings.ToLower(channel)
	switch {
	case channel == "web":
		return 30 * time.Minute
	case channel == "voice":
		return 2 * time.Hour
	case channel == "email":
		return 3 * day
	case slices.Contains(messengers, channel):
		return 24 * time.Hour
	}
	return 0
}
