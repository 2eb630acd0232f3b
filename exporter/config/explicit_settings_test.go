package config

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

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
	require.Equal(t, "time.zone: UTC -> Europe/Rome, limits.bots: 100 -> 7, limits.tools: 1000 -> 9",
		strings.TrimPrefix(by.ChangesFrom(Defaults()), "chats.idle_timeouts: "+durationMapField{Defaults().KPIs.Session.IdleTimeouts}.yaml()+" -> "+
			durationMapField{by.KPIs.Session.IdleTimeouts}.yaml()+", "))
	require.Equal(t, 3*time.Hour, by.KPIs.Session.IdleTimeouts["fax"])
	require.Equal(t, "debug", by.LogLevel)
	require.NotContains(t, given.KPIs.Session.IdleTimeouts, "fax")

	released := Defaults().InheritFrom(`{"chats.user_sessions":"[\"whatsapp\"]"}`)
	require.Equal(t, []string{"whatsapp"}, released.KPIs.Session.UserSessions)
}

// Releases up to 0.12.0 stored the entry "former" for a data directory of release 0.1.0.
func TestFingerprintWithARemovedEntryKeepsItsSettings(t *testing.T) {
	const stored = `{"former":"messengers","chats.idle_timeouts":"map[voice:2h0m0s web:30m0s whatsapp:24h0m0s]","chats.user_sessions":"[\"whatsapp\"]"}`
	previous := Defaults().WithFingerprint(stored)
	require.Equal(t, []string{"whatsapp"}, previous.KPIs.Session.UserSessions)
	require.Equal(t, map[string]time.Duration{"voice": 2 * time.Hour, "web": 30 * time.Minute, "whatsapp": 24 * time.Hour},
		previous.KPIs.Session.IdleTimeouts)
	require.NotContains(t, previous.Fingerprint(), "former")
	require.Contains(t, Defaults().ChangesFrom(previous), "chats.user_sessions: [whatsapp] -> [whatsapp, messenger,")
}

func TestConfiguredTimeoutsLeaveTheDefaultsUnchanged(t *testing.T) {
	c := Defaults()
	require.NoError(t, c.Load(strings.NewReader("chats: {idle_timeout: 45m, idle_timeouts: {Telegram: 1h}}")))
	require.Equal(t, time.Hour, timeoutOf(c, "telegram"))
	require.Equal(t, 24*time.Hour, timeoutOf(Defaults(), "telegram"))
	require.Len(t, Defaults().KPIs.Session.IdleTimeouts, 15)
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

func TestMappedTimesKeepTheZoneOfTheExporter(t *testing.T) {
	exporter := Defaults()
	require.NoError(t, exporter.Set("time.zone", "America/New_York"))
	require.Equal(t, "America/New_York", Defaults().WithFingerprint(exporter.Fingerprint()).Events.Zone.String())

	report := Defaults()
	require.NoError(t, report.Set("time.zone", "Asia/Tokyo"))
	report = report.InheritFrom(exporter.Fingerprint())
	require.Equal(t, "Asia/Tokyo", report.KPIs.Session.Location.String())
	require.Equal(t, "America/New_York", report.Events.Zone.String())
}
