package reference

import (
	"slices"
	"strings"
	"time"
)

// Options is what an operator can configure.
type Options struct {
	Location     *time.Location // for weekday, hour and day ends
	IncludeTest  bool           // apply events of env test
	MaxEventSize int            // bytes of one message; 0: what the decoder allows

	MaxPast   time.Duration // event time before stored time
	MaxFuture time.Duration // event time after stored time
	MaxJump   time.Duration // of the clock that nothing confirms

	DedupWindow time.Duration
	MaxIDs      int // remembered ids

	IdleTimeout     time.Duration // of channels for which the definitions name none
	OperatorTimeout time.Duration // at least, once a takeover was requested
	UserSessions    []string      // channels on which only user acts are activities; nil: messengers
	RecontactWindow time.Duration // in which a user who starts another chat came back, whole minutes
	MaxChats        int           // open at once

	FeedbackWindow time.Duration // for which ratings and votes are remembered
	FeedbackMax    int           // remembered messages, and remembered votes

	VisitGap      time.Duration // whole minutes
	UserRetention time.Duration // whole hours
	Windows       []Window

	// Limits of open labels: how many values keep their name.
	MaxBots     int
	MaxChannels int
	MaxDevices  int
	MaxBrowsers int
	MaxAgents   int // for each bot and channel
	MaxTopics   int // for each bot and channel
}

// Window is a rolling window of whole hours.
type Window struct {
	Label  string
	Length time.Duration
}

const day = 24 * time.Hour

// Defaults are what holds where nobody configures anything.
func Defaults() Options {
	return Options{
		Location: time.UTC, MaxPast: day, MaxFuture: 5 * time.Minute, MaxJump: day, DedupWindow: time.Hour, MaxIDs: 1_000_000,
		IdleTimeout: 30 * time.Minute, OperatorTimeout: 4 * time.Hour, RecontactWindow: 3 * day, MaxChats: 1_000_000,
		FeedbackWindow: 7 * day, FeedbackMax: 1_000_000, VisitGap: 30 * time.Minute, UserRetention: 400 * day,
		Windows: []Window{{"1d", day}, {"7d", 7 * day}, {"30d", 30 * day}},
		MaxBots: 100, MaxChannels: 20, MaxDevices: 20, MaxBrowsers: 50, MaxAgents: 500, MaxTopics: 100,
	}
}

var messengers = []string{"whatsapp", "messenger", "instagram", "telegram", "viber", "line", "wechat", "rcs", "sms", "email"}

func (o Options) isMessenger(channel string) bool {
	list := o.UserSessions
	if list == nil {
		list = messengers
	}
	return slices.ContainsFunc(list, func(one string) bool { return strings.EqualFold(one, channel) })
}

// timeoutOf is the idle timeout of a channel by the definitions; 0 where it has none of its own.
func timeoutOf(channel string) time.Duration {
	switch channel = strings.ToLower(channel); {
	case channel == "web":
		return 30 * time.Minute
	case channel == "voice":
		return 2 * time.Hour
	case slices.Contains(messengers, channel):
		return 24 * time.Hour
	}
	return 0
}
