package collectors

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Config is every setting that affects the numbers.
type Config struct {
	Session session.Config

	MaxBots     int // labels
	MaxChannels int // labels
	MaxClicks   int // title and destination pairs of each bot and channel
	MaxAgents   int // agents of each bot and channel
	MaxCustom   int // custom event keys
	MaxTopics   int // of each bot and channel
	MaxModels   int // provider and model pairs of each bot and channel
	MaxErrors   int // kinds of errors of models, and as many of tools, of each bot and channel
	MaxTools    int // of each bot and channel

	MaxCurrencies  int
	MaxGuardrails  int
	MaxEvaluations int // evaluator and label pairs
	MaxEvaluators  int // with scores

	MaxSeries int // samples of all metrics together; beyond, new label values become metric.Other

	IncludeTest bool // count events with env "test" like all others
}

// Defaults returns the settings that deploy/definitions.md assumes.
func Defaults() Config {
	return Config{
		Session: session.Defaults(),
		MaxBots: 100, MaxChannels: 20, MaxClicks: 500, MaxAgents: 500, MaxCustom: 200,
		MaxTopics: 100, MaxModels: 50, MaxErrors: 20, MaxTools: 100, MaxCurrencies: 5, MaxGuardrails: 50, MaxEvaluations: 200, MaxEvaluators: 50,
		MaxSeries: 500_000,
	}
}

// Validate returns an error for each setting that cannot work, joined. The text of each begins with the setting's name.
func (c Config) Validate() error {
	s := c.Session
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	for _, v := range []struct {
		name           string
		n, least, most int // most is 0 where there is none
	}{
		{"limits.bots", c.MaxBots, 1, 2000},
		{"limits.channels", c.MaxChannels, 1, 30},
		{"limits.devices", s.MaxDevices, 1, 10_000},
		{"limits.browsers", s.MaxBrowsers, 1, 10_000},
		{"limits.clicks", c.MaxClicks, 1, 0},
		{"limits.agents", c.MaxAgents, 1, 0},
		{"limits.custom_events", c.MaxCustom, 1, 0},
		{"limits.topics", c.MaxTopics, 1, 0},
		{"limits.models", c.MaxModels, 1, 0},
		{"limits.errors", c.MaxErrors, 1, 0},
		{"limits.tools", c.MaxTools, 1, 0},
		{"limits.currencies", c.MaxCurrencies, 1, 0},
		{"limits.guardrails", c.MaxGuardrails, 1, 0},
		{"limits.evaluations", c.MaxEvaluations, 1, 0},
		{"limits.evaluators", c.MaxEvaluators, 1, 0},
		{"limits.series", c.MaxSeries, 1, 0},
		{"chats.max_open", s.MaxChats, 1, session.MaxEntries},
		{"feedback.max_messages", s.MaxMessages, 1, session.MaxEntries},
		{"dedup.max_ids", s.DedupMax, 0, 0},
	} {
		switch {
		case v.n < v.least:
			wrong("%s is %d; it must be at least %d", v.name, v.n, v.least)
		case v.most > 0 && v.n > v.most:
			wrong("%s is %d; it must be at most %d", v.name, v.n, v.most)
		}
	}
	for _, v := range []struct {
		name  string
		d     time.Duration
		least time.Duration
		unit  time.Duration // of which it is a multiple
	}{
		{"chats.idle_timeout", s.IdleTimeout, 1, 1},
		{"chats.operator_timeout", s.OperatorTimeout, 1, 1},
		{"feedback.window", s.FeedbackWindow, 1, 1},
		{"chats.recontact_window", s.RecontactWindow, time.Minute, time.Minute},
		{"users.visit_gap", s.VisitGap, time.Minute, time.Minute},
		{"time.max_jump", s.MaxJump, 1, 1},
		{"time.max_past", s.MaxPast, 0, 1},
		{"time.max_future", s.MaxFuture, 0, 1},
		{"dedup.window", s.DedupWindow, 0, 1},
	} {
		switch {
		case v.d < v.least && v.least == 0:
			wrong("%s is %s; it must not be negative", v.name, v.d)
		case v.d < v.least && v.least == 1:
			wrong("%s is %s; it must be positive", v.name, v.d)
		case v.d < v.least || v.d%v.unit != 0:
			wrong("%s is %s; it must be whole minutes, at least one", v.name, v.d)
		}
	}
	if len(s.UserSessions) > maxNamedChannels {
		wrong("chats.user_sessions has %d channels; it must have at most %d", len(s.UserSessions), maxNamedChannels)
	}
	if len(s.IdleTimeouts) > maxNamedChannels {
		wrong("chats.idle_timeouts has %d channels; it must have at most %d", len(s.IdleTimeouts), maxNamedChannels)
	}
	for _, channel := range slices.Sorted(maps.Keys(s.IdleTimeouts)) {
		if timeout := s.IdleTimeouts[channel]; timeout <= 0 {
			wrong("chats.idle_timeouts.%s is %s; it must be positive", channel, timeout)
		}
	}
	if s.Location == nil {
		wrong("time.zone is not set")
	}
	if len(s.Windows) == 0 {
		wrong("users.windows is empty")
	}
	longest := time.Duration(0)
	for _, w := range s.Windows {
		if w <= longest || w%time.Hour != 0 {
			wrong("users.windows: %s; windows must be whole hours in ascending order", w)
		}
		longest = max(longest, w)
	}
	if s.Retention < longest || s.Retention%time.Hour != 0 {
		wrong("users.retention is %s; it must be whole hours and at least the longest window, %s", s.Retention, longest)
	}
	return errors.Join(errs...)
}

// maxNamedChannels limits the channels that settings name: they are numbered in a byte. The default idle timeouts count too,
// so the limit leaves room for them in addition to 200 other channels.
const maxNamedChannels = 220
