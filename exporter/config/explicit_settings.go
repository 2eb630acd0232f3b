package config

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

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
	idleTimeout  = "chats.idle_timeout"
	idleTimeouts = "chats.idle_timeouts"
	web          = "web"
)

// IsExplicit reports whether the user has set a setting.
func (c Config) IsExplicit(name string) bool { return slices.Contains(c.explicit, name) }

// SetDefault is like [Config.Set], but keeps a value that the user has set explicitly.
func (c *Config) SetDefault(name, value string) error {
	explicit := c.explicit
	if slices.Contains(explicit, name) {
		return nil
	}
	err := c.Set(name, value)
	c.explicit = explicit
	return err
}

// InheritFrom returns a copy of c in which the settings that affect the metrics are taken from an
// exporter's fingerprint, except for those that the user has set explicitly.
func (c Config) InheritFrom(fingerprint string) Config {
	previous := Defaults().WithFingerprint(fingerprint)
	c.KPIs.Session.IdleTimeouts = maps.Clone(c.KPIs.Session.IdleTimeouts)
	for _, s := range settings {
		if !s.live && !slices.Contains(c.explicit, s.name) {
			s.field(&c).parse(s.field(&previous).String())
		}
	}
	c.Mapping = cmp.Or(c.Mapping, previous.Mapping)
	c.Events.Zone = previous.Events.Zone // A report in another zone does not change what the bots' times mean.
	return c
}
