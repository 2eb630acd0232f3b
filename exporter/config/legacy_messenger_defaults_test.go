package config

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// An upgraded exporter keeps the old messenger defaults, but a recount of its stream starts with
// the new defaults. LegacyConfig must return the settings that make the recount produce the same
// chats. It lists timeouts only for channels that have been seen and whose timeout would differ.
func TestLegacyConfigReproducesLegacyChats(t *testing.T) {
	seen := func(c Config, channels ...string) *collectors.Set {
		set := collectors.New(c.KPIs)
		for i, channel := range channels {
			set.Apply(1e18, &event.Event{Kind: event.MessageUser, ID: fmt.Sprint(i), Source: "s", Bot: "shop", Channel: channel, Chat: "c", User: "u"}, nil)
		}
		return set
	}
	for _, c := range []struct{ file, channels, want string }{
		{"", "web voice whatsapp", ""},
		{"", "", ""},
		{"", "web Telegram sms", "chats: {user_sessions: [whatsapp], idle_timeouts: {sms: 30m, telegram: 30m}}"},
		{"chats: {idle_timeouts: {telegram: 2h}}", "telegram", "chats: {user_sessions: [whatsapp]}"},
		{"chats: {user_sessions: [sms], idle_timeout: 45m}", "sms", "chats: {idle_timeouts: {sms: 45m}}"},
		{"chats: {user_sessions: [sms], idle_timeouts: {sms: 1h}}", "sms", ""},
	} {
		cfg := Defaults()
		require.NoError(t, cfg.Load(strings.NewReader(c.file)))
		legacy := cfg.WithLegacyDefaults(true)
		lines := cfg.LegacyConfig(seen(cfg, strings.Fields(c.channels)...))
		require.Equal(t, c.want, lines, c)
		if lines == "" {
			continue
		}
		again := cfg
		require.NoError(t, again.Load(strings.NewReader(lines)))
		for _, channel := range strings.Fields(strings.ToLower(c.channels)) {
			require.Equal(t, timeoutOf(legacy, channel), timeoutOf(again, channel), channel)
		}
		require.Empty(t, legacy.LegacyConfig(seen(cfg, "telegram")), "a legacy configuration needs no extra settings")
	}
}

func timeoutOf(c Config, channel string) time.Duration {
	if d, ok := c.KPIs.Session.IdleTimeouts[channel]; ok {
		return d
	}
	return c.KPIs.Session.IdleTimeout
}

// Commands use the settings of the exporter's state, unless their own flags or configuration file
// override them.
func TestExplicitSettingsOverrideFingerprint(t *testing.T) {
	state := Defaults()
	require.NoError(t, state.Load(strings.NewReader("time: {zone: Europe/Rome}\nlimits: {bots: 7, tools: 8}\nchats: {idle_timeouts: {fax: 3h}}")))
	given := Defaults()
	require.NoError(t, given.Load(strings.NewReader("limits: {tools: 9}\nlog: {level: debug}")))
	by := given.InheritFrom(state.Fingerprint())
	require.Equal(t, "time.zone: UTC -> Europe/Rome, limits.bots: 100 -> 7, limits.tools: 100 -> 9",
		strings.TrimPrefix(by.ChangesFrom(Defaults()), "chats.idle_timeouts: "+durationMapField{Defaults().KPIs.Session.IdleTimeouts}.yaml()+" -> "+
			durationMapField{by.KPIs.Session.IdleTimeouts}.yaml()+", "))
	require.Equal(t, 3*time.Hour, by.KPIs.Session.IdleTimeouts["fax"])
	require.Equal(t, "debug", by.LogLevel)
	require.NotContains(t, given.KPIs.Session.IdleTimeouts, "fax")

	released := Defaults().InheritFrom(`{"chats.user_sessions":"[\"whatsapp\"]"}`)
	require.Equal(t, []string{"whatsapp"}, released.KPIs.Session.UserSessions)
}

func TestWebInheritsIdleTimeoutUnlessSet(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"": 30 * time.Minute, "idle_timeout: 45m": 45 * time.Minute, "idle_timeouts: {web: 5m}": 5 * time.Minute,
		"idle_timeout: 45m, idle_timeouts: {Web: 5m}": 5 * time.Minute, "idle_timeouts: {web: 5m}, idle_timeout: 45m": 5 * time.Minute,
		"idle_timeouts: {fax: 5m}, idle_timeout: 45m": 45 * time.Minute,
	} {
		t.Run(text, func(t *testing.T) {
			c := Defaults()
			require.NoError(t, c.Load(strings.NewReader("chats: {"+text+"}")))
			require.Equal(t, want, timeoutOf(c, "web"))
		})
	}
}

// The fingerprint keeps the most recent settings changes, each with the first message that it
// applied to.
func TestLatestChangesAreKept(t *testing.T) {
	c := Defaults()
	for i := range 2 * maxChanges {
		next := Defaults()
		next.KPIs.MaxBots = 101 + i
		c = next.RecordChange(c, uint64(i), next.ChangesFrom(c))
	}
	changes := ChangesOf(c.Fingerprint())
	require.Len(t, changes, maxChanges)
	require.Equal(t, "from message 40 on: limits.bots: 139 -> 140", changes[maxChanges-1])
}

func TestChannelWithoutItsOwnTimeoutNeedsNoLegacyConfig(t *testing.T) {
	c := Defaults()
	for channel, needed := range map[string]bool{"kiosk": false, "telegram": true} {
		set := collectors.New(c.KPIs)
		set.Apply(1e18, &event.Event{Kind: event.MessageUser, Bot: "shop", Channel: channel, Chat: "c", User: "u"}, nil)
		require.Equal(t, needed, c.LegacyConfig(set) != "", channel)
	}
}
