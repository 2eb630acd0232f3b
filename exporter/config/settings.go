package config

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// setting describes one setting. The settings table is the single source for the configuration
// file, the flags of the same name, the fingerprint, the documentation and reloads.
type setting struct {
	name  string // full name in the form section.key, such as limits.bots
	help  string
	live  bool // whether a reload can change the setting; such a setting must not affect the metrics
	field func(*Config) field

	check func(value *yaml.Node, warn warnFunc) // warns about a valid value that is probably a mistake; may be nil
}

// settings lists all settings in the order in which they are documented.
var settings = []setting{
	{name: "events.type_prefix", help: "Prefix of an event's type attribute, before the kind.",
		field: func(c *Config) field { return stringField{&c.Events.TypePrefix} }, check: checkTypePrefix},
	{name: "events.max_bytes", help: "Largest payload accepted, in bytes.",
		field: func(c *Config) field { return intField{&c.Events.MaxSize} }},
	{name: "events.include_test", help: "Count events with env: test.",
		field: func(c *Config) field { return boolField{&c.KPIs.IncludeTest} }},

	{name: "chats.idle_timeout", help: "Time without activity after which a chat closes, on channels not in idle_timeouts. Once it is set, " +
		"it also holds for the web, unless that is named there.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.IdleTimeout} }, check: checkTimeout},
	{name: "chats.idle_timeouts", help: "Idle timeouts by channel. The exact name counts, then any letter case.",
		field: func(c *Config) field { return durationMapField{c.KPIs.Session.IdleTimeouts} }, check: checkChannelTimeouts},
	{name: "chats.operator_timeout", help: "Shortest idle timeout of a chat once the user has asked for a human.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.OperatorTimeout} }, check: checkTimeout},
	{name: "chats.user_sessions", help: "Messengers, whatever their case: channels where only the user's activity keeps a chat open.",
		field: func(c *Config) field { return nameListField{&c.KPIs.Session.UserSessions} }, check: checkChannels},
	{name: "chats.recontact_window", help: "How soon after their last chat a user's next one says that the last one did not hold, in whole " +
		"minutes.", field: func(c *Config) field { return durationField{&c.KPIs.Session.RecontactWindow} }},
	{name: "chats.max_open", help: "Most open chats. Beyond it, the least recently active one closes.",
		field: func(c *Config) field { return intField{&c.KPIs.Session.MaxChats} }},

	{name: "feedback.window", help: "How long to remember a message since it was last sent or rated, and a vote since it was last cast.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.FeedbackWindow} }, check: checkTimeout},
	{name: "feedback.max_messages", help: "Most messages to remember, and most votes. Beyond it, the least recent is forgotten.",
		field: func(c *Config) field { return intField{&c.KPIs.Session.MaxMessages} }},

	{name: "users.windows", help: "Rolling windows of active users, in whole hours.",
		field: func(c *Config) field { return durationListField{&c.KPIs.Session.Windows} }},
	{name: "users.visit_gap", help: "Absence after which a user's next activity is a new visit, in whole minutes.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.VisitGap} }},
	{name: "users.retention", help: "Absence after which a user is forgotten, in whole hours.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.Retention} }},

	{name: "dedup.window", help: "How long to remember event ids, so that a repeated event does not count again.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.DedupWindow} }},
	{name: "dedup.max_ids", help: "Most event ids to remember. Beyond it, the oldest is forgotten.",
		field: func(c *Config) field { return intField{&c.KPIs.Session.DedupMax} }},

	{name: "time.zone", help: "IANA time zone that decides weekdays, hours and where a day ends.",
		field: func(c *Config) field { return zoneField{&c.KPIs.Session.Location} }},
	{name: "time.max_past", help: "How far an event's time may lie before its stored time.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.MaxPast} }},
	{name: "time.max_future", help: "How far an event's time may lie after its stored time.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.MaxFuture} }},
	{name: "time.max_jump", help: "How far a single message may move the stream's clock.",
		field: func(c *Config) field { return durationField{&c.KPIs.Session.MaxJump} }},

	{name: "limits.bots", help: "Most bots. Further ones become __other__, as with every limit here. Totals stay exact.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxBots} }},
	{name: "limits.channels", help: "Most channels.", field: func(c *Config) field { return intField{&c.KPIs.MaxChannels} }},
	{name: "limits.devices", help: "Most devices, the known ones included.",
		field: func(c *Config) field { return intField{&c.KPIs.Session.MaxDevices} }},
	{name: "limits.browsers", help: "Most browsers, the known ones included.",
		field: func(c *Config) field { return intField{&c.KPIs.Session.MaxBrowsers} }},
	{name: "limits.clicks", help: "Most pairs of title and destination per bot and channel.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxClicks} }},
	{name: "limits.agents", help: "Most agents per bot and channel.", field: func(c *Config) field { return intField{&c.KPIs.MaxAgents} }},
	{name: "limits.custom_events", help: "Most keys of custom events.", field: func(c *Config) field { return intField{&c.KPIs.MaxCustom} }},
	{name: "limits.topics", help: "Most topics per bot and channel.", field: func(c *Config) field { return intField{&c.KPIs.MaxTopics} }},
	{name: "limits.models", help: "Most pairs of provider and model per bot and channel.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxModels} }},
	{name: "limits.errors", help: "Most kinds of errors of models per bot and channel, and as many of tools.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxErrors} }},
	{name: "limits.currencies", help: "Most currencies.", field: func(c *Config) field { return intField{&c.KPIs.MaxCurrencies} }},
	{name: "limits.tools", help: "Most tools per bot and channel.", field: func(c *Config) field { return intField{&c.KPIs.MaxTools} }},
	{name: "limits.guardrails", help: "Most guardrails.", field: func(c *Config) field { return intField{&c.KPIs.MaxGuardrails} }},
	{name: "limits.evaluations", help: "Most pairs of evaluator and label.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxEvaluations} }},
	{name: "limits.evaluators", help: "Most evaluators that give scores.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxEvaluators} }},
	{name: "limits.series", help: "Most samples of all KPIs together. Beyond it, every new label value becomes __other__.",
		field: func(c *Config) field { return intField{&c.KPIs.MaxSeries} }},

	{name: "log.level", live: true, help: "Lowest level to log: debug, info, warn or error.",
		field: func(c *Config) field { return stringField{&c.LogLevel} }},
	{name: "checkpoint.interval", live: true, help: "Longest time between two checkpoints while messages arrive.",
		field: func(c *Config) field { return durationField{&c.CheckpointInterval} }},
}

// Help returns the help text of a setting, for the flag of the same name. It panics on an unknown name.
func Help(name string) string { return settingOf(name).help }

func settingOf(name string) setting {
	i := slices.IndexFunc(settings, func(s setting) bool { return s.name == name })
	if i < 0 {
		panic("BUG: no setting " + name)
	}
	return settings[i]
}

// Set sets a setting from the flag of the same name. If the value is invalid, the error names the
// setting, the value and the expected format.
func (c *Config) Set(name, value string) error {
	return settingOf(name).set(c, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value})
}

func (s setting) set(c *Config, n *yaml.Node) error {
	f, before := s.field(c), *c
	if f.decode(n) {
		c.markExplicit(s.name, n)
		c.collectWarnings(s, n)
		return nil
	}
	*c = before // decode may have partially overwritten a list
	return fmt.Errorf("%s is %s; it must be %s", s.name, describeNode(n), f.expected())
}

// describeNode formats a YAML value on one line for an error message. Nested lists and mappings are
// replaced with "...".
func describeNode(n *yaml.Node) string {
	values := make([]string, len(n.Content))
	for i, item := range n.Content {
		if values[i] = item.Value; item.Kind != yaml.ScalarNode {
			values[i] = "..."
		}
	}
	switch n.Kind {
	case yaml.SequenceNode:
		return "[" + strings.Join(values, ", ") + "]"
	case yaml.MappingNode:
		pairs := make([]string, 0, len(values)/2)
		for pair := range slices.Chunk(values, 2) {
			pairs = append(pairs, strings.Join(pair, ": "))
		}
		return "{" + strings.Join(pairs, ", ") + "}"
	}
	return fmt.Sprintf("%q", n.Value)
}

// LoadFile reads a configuration file into c and validates the result. Settings that the file omits
// keep their values. Errors and c.Warnings include line numbers.
func (c *Config) LoadFile(path string) error {
	r, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("read configuration: %w", err)
	}
	defer r.Close()
	if err := c.Load(r); err != nil {
		return fmt.Errorf("read configuration %s: %w", path, err)
	}
	return nil
}

// Load reads a configuration file from r.
func (c *Config) Load(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	file, err := configfile.Parse(text)
	if err != nil || len(file.Content) == 0 { // the file is empty or has only comments
		return err
	}
	lines := map[string]int{} // line number of each setting
	sections, err := entries(file.Content[0], "the file")
	errs := []error{err} // joined once at the end, because repeated joins would take quadratic time
	for _, section := range sections {
		if !slices.ContainsFunc(settings, func(s setting) bool { return strings.HasPrefix(s.name, section.key.Value+".") }) {
			errs = append(errs, fmt.Errorf("line %d: there is no section %s%s", section.key.Line, section.key.Value,
				suggestion(section.key.Value, section.key.Value)))
			continue
		}
		keys, sectionErr := entries(section.value, section.key.Value)
		errs = append(errs, sectionErr)
		for _, k := range keys {
			name := section.key.Value + "." + k.key.Value
			errs = append(errs, c.loadEntry(name, k))
			lines[name] = k.value.Line
		}
	}
	// Validate can run despite earlier errors, because a setting that failed to parse has kept its
	// previous value.
	return errors.Join(append(errs, withLineNumbers(c.Validate(), lines))...)
}

// withLineNumbers adds a line number to each error from Validate. It relies on each message
// starting with the name of the setting.
func withLineNumbers(err error, lines map[string]int) error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		var errs []error
		for _, inner := range joined.Unwrap() {
			errs = append(errs, withLineNumbers(inner, lines))
		}
		return errors.Join(errs...)
	}
	for name, line := range lines {
		if rest, ok := strings.CutPrefix(fmt.Sprint(err), name); ok && strings.IndexAny(rest, " :.") == 0 {
			return fmt.Errorf("line %d: %w", line, err)
		}
	}
	return err
}

func (c *Config) loadEntry(name string, e entry) error {
	i := slices.IndexFunc(settings, func(s setting) bool { return s.name == name })
	switch {
	case i < 0:
		return fmt.Errorf("line %d: there is no setting %s%s", e.key.Line, name, suggestion(name, e.key.Value))
	case e.value.Tag == "!!null": // keep the default
		return nil
	}
	if err := settings[i].set(c, e.value); err != nil {
		return fmt.Errorf("line %d: %w", e.value.Line, err)
	}
	return nil
}

// entry is a key-value pair in a YAML mapping.
type entry struct{ key, value *yaml.Node }

func entries(n *yaml.Node, what string) (list []entry, err error) {
	switch {
	case n.Tag == "!!null":
		return nil, nil
	case n.Kind == yaml.AliasNode:
		return entries(n.Alias, what)
	case n.Kind != yaml.MappingNode:
		return nil, fmt.Errorf("line %d: %s must be a mapping, such as limits: {bots: 100}", n.Line, what)
	}
	seen := map[string]bool{}
	var errs []error
	for i := 0; i < len(n.Content); i += 2 {
		e := entry{n.Content[i], n.Content[i+1]}
		if seen[e.key.Value] {
			errs = append(errs, fmt.Errorf("line %d: %s is set twice", e.key.Line, e.key.Value))
		}
		seen[e.key.Value] = true
		if e.value.Kind == yaml.AliasNode {
			e.value = e.value.Alias
		}
		list = append(list, e)
	}
	return list, errors.Join(errs...)
}

// removedSettings maps settings that no longer exist to advice on what to use instead.
var removedSettings = map[string]string{
	"chats.max_tracked_messages": "feedback.max_messages limits the remembered messages of all chats together",
}

// suggestion returns a hint such as "; did you mean time.max_past?" to append to the error about an
// unknown setting or section. The arguments are the full name and its last component, such as
// "time.max_pastt" and "max_pastt".
func suggestion(name, key string) string {
	if to, ok := removedSettings[name]; ok {
		return " any more; " + to
	}
	var names []string
	for _, s := range settings {
		section, k, _ := strings.Cut(s.name, ".")
		if k == key {
			return "; did you mean " + s.name + "?"
		}
		names = append(names, section, s.name)
	}
	if to := spelling.Suggest(name, names); to != "" {
		return "; did you mean " + to + "?"
	}
	return "; bot-exporter check-config prints them all"
}

// WriteYAML writes all settings as a commented configuration file.
func (c Config) WriteYAML(w io.Writer) error {
	section := ""
	for _, s := range settings {
		current, key, _ := strings.Cut(s.name, ".")
		if current != section {
			section = current
			if _, err := fmt.Fprintf(w, "%s:\n", section); err != nil {
				return err
			}
		}
		if _, err := fmt.Fprintf(w, "  %-36s # %s\n", key+": "+s.field(&c).yaml(), s.help); err != nil {
			return err
		}
	}
	return nil
}
