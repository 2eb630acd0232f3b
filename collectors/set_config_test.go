package collectors

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestValidateChecksIntegerBounds(t *testing.T) {
	type number struct {
		of          func(*Config) *int
		least, most int
	}
	for name, n := range map[string]number{
		"limits.bots":           {func(c *Config) *int { return &c.MaxBots }, 1, 2000},
		"limits.channels":       {func(c *Config) *int { return &c.MaxChannels }, 1, 30},
		"limits.devices":        {func(c *Config) *int { return &c.Session.MaxDevices }, 1, 10_000},
		"limits.browsers":       {func(c *Config) *int { return &c.Session.MaxBrowsers }, 1, 10_000},
		"limits.clicks":         {func(c *Config) *int { return &c.MaxClicks }, 1, math.MaxInt},
		"limits.agents":         {func(c *Config) *int { return &c.MaxAgents }, 1, math.MaxInt},
		"limits.custom_events":  {func(c *Config) *int { return &c.MaxCustom }, 1, math.MaxInt},
		"limits.topics":         {func(c *Config) *int { return &c.MaxTopics }, 1, math.MaxInt},
		"limits.models":         {func(c *Config) *int { return &c.MaxModels }, 1, math.MaxInt},
		"limits.errors":         {func(c *Config) *int { return &c.MaxErrors }, 1, math.MaxInt},
		"limits.tools":          {func(c *Config) *int { return &c.MaxTools }, 1, math.MaxInt},
		"limits.currencies":     {func(c *Config) *int { return &c.MaxCurrencies }, 1, math.MaxInt},
		"limits.guardrails":     {func(c *Config) *int { return &c.MaxGuardrails }, 1, math.MaxInt},
		"limits.evaluations":    {func(c *Config) *int { return &c.MaxEvaluations }, 1, math.MaxInt},
		"limits.evaluators":     {func(c *Config) *int { return &c.MaxEvaluators }, 1, math.MaxInt},
		"limits.series":         {func(c *Config) *int { return &c.MaxSeries }, 1, math.MaxInt},
		"chats.max_open":        {func(c *Config) *int { return &c.Session.MaxChats }, 1, 1<<24 - 2},
		"feedback.max_messages": {func(c *Config) *int { return &c.Session.MaxMessages }, 1, 1<<24 - 2},
		"dedup.max_ids":         {func(c *Config) *int { return &c.Session.DedupMax }, 0, math.MaxInt},
	} {
		t.Run(name, func(t *testing.T) {
			c := Defaults()
			value := n.of(&c)
			for _, ok := range []int{n.least, n.most} {
				*value = ok
				require.NoError(t, c.Validate())
			}
			*value = n.least - 1
			require.EqualError(t, c.Validate(), fmt.Sprintf("%s is %d; it must be at least %d", name, *value, n.least))
			if n.most < math.MaxInt {
				*value = n.most + 1
				require.EqualError(t, c.Validate(), fmt.Sprintf("%s is %d; it must be at most %d", name, *value, n.most))
			}
		})
	}
}

func TestValidateChecksDurationBounds(t *testing.T) {
	const positive, minutes = "it must be positive", "it must be a whole number of minutes, at least 1m"
	for name, d := range map[string]struct {
		of    func(*Config) *time.Duration
		least time.Duration
		says  string
	}{
		"chats.idle_timeout":     {func(c *Config) *time.Duration { return &c.Session.IdleTimeout }, 1, positive},
		"chats.operator_timeout": {func(c *Config) *time.Duration { return &c.Session.OperatorTimeout }, 1, positive},
		"feedback.window":        {func(c *Config) *time.Duration { return &c.Session.FeedbackWindow }, 1, positive},
		"chats.recontact_window": {func(c *Config) *time.Duration { return &c.Session.RecontactWindow }, time.Minute, minutes},
		"users.visit_gap":        {func(c *Config) *time.Duration { return &c.Session.VisitGap }, time.Minute, minutes},
		"time.max_jump":          {func(c *Config) *time.Duration { return &c.Session.MaxJump }, 1, positive},
		"time.max_past":          {func(c *Config) *time.Duration { return &c.Session.MaxPast }, 0, "it must not be negative"},
		"time.max_future":        {func(c *Config) *time.Duration { return &c.Session.MaxFuture }, 0, "it must not be negative"},
		"dedup.window":           {func(c *Config) *time.Duration { return &c.Session.DedupWindow }, 0, "it must not be negative"},
	} {
		t.Run(name, func(t *testing.T) {
			c := Defaults()
			value := d.of(&c)
			*value = d.least
			require.NoError(t, c.Validate())
			*value = d.least + 1
			invalid := []time.Duration{d.least - 1}
			if d.says == minutes {
				invalid = append(invalid, *value, 90*time.Second)
			} else {
				require.NoError(t, c.Validate())
			}
			for _, *value = range invalid {
				require.EqualError(t, c.Validate(), fmt.Sprintf("%s is %s; %s", name, *value, d.says))
			}
		})
	}
}

func TestValidateChecksListsAndTimeZone(t *testing.T) {
	channels := func(n int) map[string]time.Duration {
		m := map[string]time.Duration{}
		for i := range n {
			m[fmt.Sprint(i)] = time.Duration(i+1) * time.Second
		}
		return m
	}
	for _, ok := range []func(*Config){
		func(c *Config) { c.Session.UserSessions = make([]string, 223) },
		func(c *Config) { c.Session.IdleTimeouts = channels(223) },
		func(c *Config) { c.Session.Windows = []time.Duration{time.Hour, 2 * time.Hour} },
		func(c *Config) { c.Session.Retention = 30 * day },
	} {
		c := Defaults()
		ok(&c)
		require.NoError(t, c.Validate())
	}
	for want, change := range map[string]func(*Config){
		"chats.user_sessions has 224 channels; it must have at most 223": func(c *Config) { c.Session.UserSessions = make([]string, 224) },
		"chats.idle_timeouts has 224 channels; it must have at most 223": func(c *Config) { c.Session.IdleTimeouts = channels(224) },
		"chats.idle_timeouts.web is 0s; it must be positive": func(c *Config) {
			c.Session.IdleTimeouts = map[string]time.Duration{"a": 1, "web": 0}
		},
		"time.zone is not set": func(c *Config) { c.Session.Location = nil },
		"users.windows is empty; list at least one window, such as [1d, 7d, 30d]": func(c *Config) { c.Session.Windows = nil },
		"users.windows: 1h0m1s is invalid; each window must be a whole number of hours and longer than the previous window": func(c *Config) {
			c.Session.Windows = []time.Duration{time.Hour + time.Second}
		},
		"users.windows: 1d is invalid; each window must be a whole number of hours and longer than the previous window": func(c *Config) {
			c.Session.Windows = []time.Duration{24 * time.Hour, 24 * time.Hour}
		},
		"users.retention is 719h; it must be a whole number of hours and at least as long as the longest window, 30d": func(c *Config) {
			c.Session.Retention = 719 * time.Hour
		},
		"users.retention is 960h1m0s; it must be a whole number of hours and at least as long as the longest window, 30d": func(c *Config) {
			c.Session.Retention = 960*time.Hour + time.Minute
		},
		"users.windows: 500d is longer than users.retention, which is 400d; shorten the window or set users.retention to at least 500d": func(c *Config) {
			c.Session.Windows = []time.Duration{500 * 24 * time.Hour}
		},
		"limits.bots is 0; it must be at least 1\nchats.idle_timeout is 0s; it must be positive": func(c *Config) {
			c.MaxBots, c.Session.IdleTimeout = 0, 0
		},
	} {
		t.Run(want, func(t *testing.T) {
			c := Defaults()
			change(&c)
			require.EqualError(t, c.Validate(), want)
		})
	}
}

// Validate must reject -1 in each integer or duration field of Config and session.Config, with
// exactly one error. It must also reject 0, except in four fields. Lists and maps are not checked
// here.
func TestEverySettingHasABound(t *testing.T) {
	for _, in := range []func(*Config) reflect.Value{
		func(c *Config) reflect.Value { return reflect.ValueOf(c).Elem() },
		func(c *Config) reflect.Value { return reflect.ValueOf(&c.Session).Elem() },
	} {
		fields := in(new(Config)).Type()
		for i := range fields.NumField() {
			c, name := Defaults(), fields.Field(i).Name
			v := in(&c).Field(i)
			if !v.CanInt() {
				continue
			}
			v.SetInt(-1)
			require.Error(t, c.Validate(), name)
			require.NotContains(t, c.Validate().Error(), "\n", name)
			v.SetInt(0)
			mayBeNone := slices.Contains([]string{"MaxPast", "MaxFuture", "DedupWindow", "DedupMax"}, name)
			require.Equal(t, mayBeNone, c.Validate() == nil, name)
		}
	}
}
