package config

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Until others were messengers by default, whatsapp was the only one. A state that began then keeps this, so that an upgrade does not
// make other chats of the same events, unless the operator has set something else.
const (
	userSessions    = "chats.user_sessions"
	idleTimeouts    = "chats.idle_timeouts"
	formerMessenger = "whatsapp"
)

// isFormer reports whether the state of a fingerprint began then.
func isFormer(entries map[string]string) bool {
	_, since := entries["chats.recontact_window"]
	return entries[userSessions] != "" && !since || entries[formerEntry] != ""
}

// name notes that the operator has set a setting, and of which names.
func (c *Config) name(setting string, value *yaml.Node) {
	c.named = append(c.named, setting)
	for i := 0; value.Kind == yaml.MappingNode && i < len(value.Content); i += 2 {
		c.named = append(c.named, setting+"."+strings.ToLower(event.Normal(value.Content[i].Value)))
	}
	if slices.Contains(c.named, idleTimeout) && !slices.Contains(c.named, idleTimeouts+"."+web) {
		delete(c.KPIs.Session.IdleTimeouts, web)
	}
}

// Who sets the timeout of all other channels means the web: the default of both is the same.
const (
	idleTimeout = "chats.idle_timeout"
	web         = "web"
)

// WithLegacyDefaults returns the settings of a state that keeps the former default, where it does.
func (c Config) WithLegacyDefaults(former bool) Config {
	if c.Former = former; !former {
		return c
	}
	s := &c.KPIs.Session
	s.IdleTimeouts = maps.Clone(s.IdleTimeouts)
	for _, channel := range Defaults().KPIs.Session.UserSessions {
		if channel != formerMessenger && !slices.Contains(c.named, idleTimeouts+"."+channel) {
			delete(s.IdleTimeouts, channel)
		}
	}
	if !slices.Contains(c.named, userSessions) {
		s.UserSessions = []string{formerMessenger}
	}
	return c
}

// MessengerDefaults writes the settings of a new installation.
func MessengerDefaults() string {
	c := Defaults()
	return fmt.Sprintf("%s: %s, %s: %s", userSessions, settingOf(userSessions).of(&c).yaml(), idleTimeouts,
		settingOf(idleTimeouts).of(&c).yaml())
}

// By returns the settings by which the exporter of a fingerprint counts: those of its state, but for what the operator has set.
func (c Config) By(fingerprint string) Config {
	was := Defaults().WithFingerprint(fingerprint)
	c = c.WithLegacyDefaults(was.Former)
	c.KPIs.Session.IdleTimeouts = maps.Clone(c.KPIs.Session.IdleTimeouts)
	for _, s := range settings {
		if !s.live && !slices.Contains(c.named, s.name) {
			s.of(&c).parse(s.of(&was).String())
		}
	}
	return c
}

// FormerHint goes with FormerLines.
const FormerHint = "chats on messengers count as in a new installation; an exporter that was upgraded from 0.1.0 or before counts them " +
	"by this configuration"

// FormerLines returns the lines of configuration by which the chats of a Set would be those of a state that keeps the former
// default. It is empty where they are.
func (c Config) FormerLines(set *collectors.Set) string {
	former := c.WithLegacyDefaults(true)
	if c.Former {
		return ""
	}
	timeouts, sessions := map[string]time.Duration{}, false
	for _, f := range set.Families() {
		if f.Def() != collectors.ChatsStarted {
			continue
		}
		for i := range f.Len() {
			channel := strings.ToLower(f.Labels(nil, i)[1])
			if _, was := former.KPIs.Session.IdleTimeouts[channel]; !was && c.KPIs.Session.IdleTimeouts[channel] > 0 {
				timeouts[channel] = c.KPIs.Session.IdleTimeout
			}
			sessions = sessions || slices.Contains(c.KPIs.Session.UserSessions, channel) &&
				!slices.Contains(former.KPIs.Session.UserSessions, channel)
		}
	}
	var lines []string
	if sessions {
		lines = append(lines, "user_sessions: "+names{&former.KPIs.Session.UserSessions}.yaml())
	}
	if len(timeouts) > 0 {
		lines = append(lines, "idle_timeouts: "+durationByName{timeouts}.yaml())
	}
	if len(lines) == 0 {
		return ""
	}
	return "chats: {" + strings.Join(lines, ", ") + "}"
}
