package config

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// In releases up to 0.1.0, whatsapp was the only channel that was treated as a messenger by
// default. A state created by those releases keeps that default unless the user overrides it, so
// that an upgrade does not change how events are grouped into chats.
const (
	userSessions    = "chats.user_sessions"
	idleTimeouts    = "chats.idle_timeouts"
	legacyMessenger = "whatsapp"
)

// isLegacy reports whether the entries of a fingerprint belong to a state that keeps the default of
// releases up to 0.1.0, in which WhatsApp was the only messenger.
func isLegacy(entries map[string]string) bool {
	_, hasRecontactWindow := entries["chats.recontact_window"]
	fromOldRelease := entries[userSessions] != "" && !hasRecontactWindow
	return fromOldRelease || entries[legacyEntry] != ""
}

// markExplicit records that the user has set a setting, so that defaults do not override it later.
// If the value is a mapping, it also records each key. If the user has set chats.idle_timeout but
// no timeout for the web channel, markExplicit removes the web channel's built-in timeout, so that
// the setting applies to that channel too.
func (c *Config) markExplicit(setting string, value *yaml.Node) {
	c.explicit = append(c.explicit, setting)
	for i := 0; value.Kind == yaml.MappingNode && i < len(value.Content); i += 2 {
		c.explicit = append(c.explicit, setting+"."+strings.ToLower(event.Normalize(value.Content[i].Value)))
	}
	if slices.Contains(c.explicit, idleTimeout) && !slices.Contains(c.explicit, idleTimeouts+"."+web) {
		delete(c.KPIs.Session.IdleTimeouts, web)
	}
}

// The web channel has a built-in idle timeout, which equals the default of chats.idle_timeout. If
// the user sets chats.idle_timeout, that value replaces the built-in timeout, unless
// chats.idle_timeouts has an entry for the web channel.
const (
	idleTimeout = "chats.idle_timeout"
	web         = "web"
)

// WithLegacyDefaults returns a copy of c with the Legacy field set to the argument. If the argument
// is true, WhatsApp becomes the only messenger, as in releases up to 0.1.0. Settings that the user
// has set explicitly are kept.
func (c Config) WithLegacyDefaults(legacy bool) Config {
	c.Legacy = legacy
	if !legacy {
		return c
	}
	s := &c.KPIs.Session
	s.IdleTimeouts = maps.Clone(s.IdleTimeouts)
	for _, channel := range Defaults().KPIs.Session.UserSessions {
		if channel != legacyMessenger && !slices.Contains(c.explicit, idleTimeouts+"."+channel) {
			delete(s.IdleTimeouts, channel)
		}
	}
	if !slices.Contains(c.explicit, userSessions) {
		s.UserSessions = []string{legacyMessenger}
	}
	return c
}

// MessengerDefaults formats the default messenger settings of a new installation.
func MessengerDefaults() string {
	c := Defaults()
	return fmt.Sprintf("%s: %s, %s: %s", userSessions, settingOf(userSessions).field(&c).yaml(), idleTimeouts,
		settingOf(idleTimeouts).field(&c).yaml())
}

// InheritFrom returns a copy of c in which the settings that affect the metrics are taken from an
// exporter's fingerprint, except for those that the user has set explicitly.
func (c Config) InheritFrom(fingerprint string) Config {
	previous := Defaults().WithFingerprint(fingerprint)
	c = c.WithLegacyDefaults(previous.Legacy)
	c.KPIs.Session.IdleTimeouts = maps.Clone(c.KPIs.Session.IdleTimeouts)
	for _, s := range settings {
		if !s.live && !slices.Contains(c.explicit, s.name) {
			s.field(&c).parse(s.field(&previous).String())
		}
	}
	c.Mapping = cmp.Or(c.Mapping, previous.Mapping)
	return c
}
