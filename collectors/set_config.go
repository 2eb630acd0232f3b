package collectors

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Config holds all settings that affect the metrics. The Max fields are cardinality limits.
type Config struct {
	Session session.Config

	MaxBots     int // values of the bot label
	MaxChannels int // values of the channel label
	MaxClicks   int // titles per bot and channel, and as many further destinations
	MaxAgents   int // agents per bot and channel
	MaxCustom   int // custom event keys
	MaxTopics   int // topics per bot and channel
	MaxSegments int // segments per bot and channel
	MaxModels   int // distinct (provider, model) combinations per bot and channel
	MaxErrors   int // error types per bot and channel, applied separately to LLM calls and tool calls
	MaxTools    int // tools per bot and channel

	MaxCurrencies  int
	MaxGuardrails  int
	MaxEvaluations int // distinct (evaluator, label) combinations
	MaxEvaluators  int // evaluators that report scores

	MaxSeries int // total number of series; at the limit, new label values become metric.Other

	IncludeTest bool // whether to count tests, and staging beside production
}

// MaxNames is the default limit of topics, tools, segments and similar labels. Names are admitted in the order of their
// arrival, so a lower limit could leave out a new name that is larger than all others.
const MaxNames = 1000

// Defaults returns the settings that deploy/docs/reference/kpis.md assumes.
func Defaults() Config {
	return Config{
		Session: session.Defaults(),
		MaxBots: 100, MaxChannels: 20, MaxSeries: 500_000,
		MaxClicks: MaxNames, MaxAgents: MaxNames, MaxCustom: MaxNames, MaxTopics: MaxNames, MaxSegments: MaxNames, MaxModels: MaxNames,
		MaxErrors: MaxNames, MaxTools: MaxNames, MaxCurrencies: MaxNames, MaxGuardrails: MaxNames, MaxEvaluations: MaxNames,
		MaxEvaluators: MaxNames,
	}
}

// Validate returns one error per invalid setting, combined with [errors.Join]. Each message starts
// with the name of the setting.
func (c Config) Validate() error {
	s := c.Session
	var errs []error
	invalid := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	for _, v := range []struct {
		name           string
		n, least, most int // the setting's value and its bounds; an upper bound of 0 means unlimited
	}{
		{"limits.bots", c.MaxBots, 1, 2000},
		{"limits.channels", c.MaxChannels, 1, 30},
		{"limits.devices", s.MaxDevices, 1, 10_000},
		{"limits.browsers", s.MaxBrowsers, 1, 10_000},
		{"limits.clicks", c.MaxClicks, 1, 0},
		{"limits.agents", c.MaxAgents, 1, 0},
		{"limits.custom_events", c.MaxCustom, 1, 0},
		{"limits.topics", c.MaxTopics, 1, 0},
		{"limits.segments", c.MaxSegments, 1, 0},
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
			invalid("%s is %d; it must be at least %d", v.name, v.n, v.least)
		case v.most > 0 && v.n > v.most:
			invalid("%s is %d; it must be at most %d", v.name, v.n, v.most)
		}
	}
	for _, v := range []struct {
		name  string
		d     time.Duration
		least time.Duration
		unit  time.Duration // the setting's value must be a multiple of this duration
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
			invalid("%s is %s; it must not be negative", v.name, formatDuration(v.d))
		case v.d < v.least && v.least == 1:
			invalid("%s is %s; it must be positive", v.name, formatDuration(v.d))
		case v.d < v.least || v.d%v.unit != 0:
			invalid("%s is %s; it must be a whole number of minutes, at least 1m", v.name, formatDuration(v.d))
		}
	}
	if len(s.UserSessions) > maxNamedChannels {
		invalid("chats.user_sessions has %d channels; it must have at most %d", len(s.UserSessions), maxNamedChannels)
	}
	if len(s.IdleTimeouts) > maxNamedChannels {
		invalid("chats.idle_timeouts has %d channels; it must have at most %d", len(s.IdleTimeouts), maxNamedChannels)
	}
	for _, channel := range slices.Sorted(maps.Keys(s.IdleTimeouts)) {
		if timeout := s.IdleTimeouts[channel]; timeout <= 0 {
			invalid("chats.idle_timeouts.%s is %s; it must be positive", channel, timeout)
		}
	}
	if s.Location == nil {
		invalid("time.zone is not set")
	}
	if len(s.Windows) == 0 {
		invalid("users.windows is empty; list at least one window, such as [1d, 7d, 30d]")
	}
	longest := time.Duration(0)
	for _, w := range s.Windows {
		if w <= longest || w%time.Hour != 0 {
			invalid("users.windows: %s is invalid; each window must be a whole number of hours and longer than the previous window",
				formatDuration(w))
		}
		longest = max(longest, w)
	}
	switch {
	case s.Retention < longest && s.Retention == session.Defaults().Retention:
		// Name the setting that the user changed, so that the error gets its line number.
		invalid("users.windows: %s is longer than users.retention, which is %s; shorten the window or set users.retention to at least %[1]s",
			formatDuration(longest), formatDuration(s.Retention))
	case s.Retention < longest || s.Retention%time.Hour != 0:
		invalid("users.retention is %s; it must be a whole number of hours and at least as long as the longest window, %s",
			formatDuration(s.Retention), formatDuration(longest))
	}
	return errors.Join(errs...)
}

// formatDuration formats whole days and hours as users write them, such as 400d.
func formatDuration(d time.Duration) string {
	if d != 0 && d%time.Hour == 0 {
		return WindowName(d)
	}
	return d.String()
}

// maxNamedChannels limits how many channels can have their own timeout settings. A limit is needed
// because each chat stores the index of its channel's timeout in one byte. It leaves room for 208
// configured channels in addition to the built-in defaults.
const maxNamedChannels = 223
