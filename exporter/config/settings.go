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

// setting is one setting. The configuration file, the flags of the same name, the fingerprint, the documentation and reloads
// all read the table of settings.
type setting struct {
	name string // section.key
	help string
	live bool // does not affect the numbers, so it may change while the exporter runs
	of   func(*Config) field

	check func(value *yaml.Node, warn warnFunc) // warns about a valid value that is probably a mistake; may be nil
}

// settings are in the order of the documentation.
var settings = []setting{
	{name: "events.type_prefix", help: "Prefix of an event's type attribute, before the kind.",
		of: func(c *Config) field { return text{&c.Events.TypePrefix} }, check: checkTypePrefix},
	{name: "events.max_bytes", help: "Largest payload accepted, in bytes.", of: func(c *Config) field { return integer{&c.Events.MaxSize} }},
	{name: "events.include_test", help: "Count events with env: test.", of: func(c *Config) field { return boolean{&c.KPIs.IncludeTest} }},

	{name: "chats.idle_timeout", help: "Time without activity after which a chat closes, on channels not in idle_timeouts. Once it is set, " +
		"it also holds for the web, unless that is named there.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.IdleTimeout} }, check: checkTimeout},
	{name: "chats.idle_timeouts", help: "Idle timeouts by channel. The exact name counts, then any letter case.",
		of: func(c *Config) field { return durationByName{c.KPIs.Session.IdleTimeouts} }, check: checkChannelTimeouts},
	{name: "chats.operator_timeout", help: "Shortest idle timeout of a chat once the user has asked for a human.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.OperatorTimeout} }, check: checkTimeout},
	{name: "chats.user_sessions", help: "Messengers, whatever their case: channels where only the user's activity keeps a chat open.",
		of: func(c *Config) field { return names{&c.KPIs.Session.UserSessions} }, check: checkChannels},
	{name: "chats.recontact_window", help: "How soon after their last chat a user's next one says that the last one did not hold, in whole " +
		"minutes.", of: func(c *Config) field { return duration{&c.KPIs.Session.RecontactWindow} }},
	{name: "chats.max_open", help: "Most open chats. Beyond it, the least recently active one closes.",
		of: func(c *Config) field { return integer{&c.KPIs.Session.MaxChats} }},

	{name: "feedback.window", help: "How long to remember a message since it was last sent or rated, and a vote since it was last cast.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.FeedbackWindow} }, check: checkTimeout},
	{name: "feedback.max_messages", help: "Most messages to remember, and most votes. Beyond it, the least recent is forgotten.",
		of: func(c *Config) field { return integer{&c.KPIs.Session.MaxMessages} }},

	{name: "users.windows", help: "Rolling windows of active users, in whole hours.",
		of: func(c *Config) field { return durations{&c.KPIs.Session.Windows} }},
	{name: "users.visit_gap", help: "Absence after which a user's next activity is a new visit, in whole minutes.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.VisitGap} }},
	{name: "users.retention", help: "Absence after which a user is forgotten, in whole hours.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.Retention} }},

	{name: "dedup.window", help: "How long to remember event ids, so that a repeated event does not count again.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.DedupWindow} }},
	{name: "dedup.max_ids", help: "Most event ids to remember. Beyond it, the oldest is forgotten.",
		of: func(c *Config) field { return integer{&c.KPIs.Session.DedupMax} }},

	{name: "time.zone", help: "IANA time zone that decides weekdays, hours and where a day ends.",
		of: func(c *Config) field { return zone{&c.KPIs.Session.Location} }},
	{name: "time.max_past", help: "How far an event's time may lie before its stored time.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.MaxPast} }},
	{name: "time.max_future", help: "How far an event's time may lie after its stored time.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.MaxFuture} }},
	{name: "time.max_jump", help: "How far a single message may move the stream's clock.",
		of: func(c *Config) field { return duration{&c.KPIs.Session.MaxJump} }},

	{name: "limits.bots", help: "Most bots. Further ones become __other__, as with every limit here. Totals stay exact.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxBots} }},
	{name: "limits.channels", help: "Most channels.", of: func(c *Config) field { return integer{&c.KPIs.MaxChannels} }},
	{name: "limits.devices", help: "Most devices, the known ones included.",
		of: func(c *Config) field { return integer{&c.KPIs.Session.MaxDevices} }},
	{name: "limits.browsers", help: "Most browsers, the known ones included.",
		of: func(c *Config) field { return integer{&c.KPIs.Session.MaxBrowsers} }},
	{name: "limits.clicks", help: "Most pairs of title and destination per bot and channel.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxClicks} }},
	{name: "limits.agents", help: "Most agents per bot and channel.", of: func(c *Config) field { return integer{&c.KPIs.MaxAgents} }},
	{name: "limits.custom_events", help: "Most keys of custom events.", of: func(c *Config) field { return integer{&c.KPIs.MaxCustom} }},
	{name: "limits.topics", help: "Most topics per bot and channel.", of: func(c *Config) field { return integer{&c.KPIs.MaxTopics} }},
	{name: "limits.models", help: "Most pairs of provider and model per bot and channel.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxModels} }},
	{name: "limits.errors", help: "Most kinds of errors of models per bot and channel, and as many of tools.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxErrors} }},
	{name: "limits.currencies", help: "Most currencies.", of: func(c *Config) field { return integer{&c.KPIs.MaxCurrencies} }},
	{name: "limits.tools", help: "Most tools per bot and channel.", of: func(c *Config) field { return integer{&c.KPIs.MaxTools} }},
	{name: "limits.guardrails", help: "Most guardrails.", of: func(c *Config) field { return integer{&c.KPIs.MaxGuardrails} }},
	{name: "limits.evaluations", help: "Most pairs of evaluator and label.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxEvaluations} }},
	{name: "limits.evaluators", help: "Most evaluators that give scores.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxEvaluators} }},
	{name: "limits.series", help: "Most samples of all KPIs together. Beyond it, every new label value becomes __other__.",
		of: func(c *Config) field { return integer{&c.KPIs.MaxSeries} }},

	{name: "log.level", live: true, help: "Lowest level to log: debug, info, warn or error.",
		of: func(c *Config) field { return text{&c.LogLevel} }},
	{name: "checkpoint.interval", live: true, help: "Longest time between two checkpoints while messages arrive.",
		of: func(c *Config) field { return duration{&c.CheckpointInterval} }},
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

// Set sets a setting from the flag of the same name. The error names the setting, the value and the valid form.
func (c *Config) Set(name, value string) error {
	return settingOf(name).set(c, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: value})
}

func (s setting) set(c *Config, n *yaml.Node) error {
	f, before := s.of(c), *c
	if f.decode(n) {
		c.name(s.name, n)
		c.collectWarnings(s, n)
		return nil
	}
	*c = before // a list may have been read in part
	return fmt.Errorf("%s is %s; it must be %s", s.name, shown(n), f.form())
}

// shown writes a value from the file on one line, without what is nested deeper than a list of single values.
func shown(n *yaml.Node) string {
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

// LoadFile reads a configuration file into c, and validates c. What the file leaves out stays as it is. Errors and
// c.Warnings name the line.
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
	if err != nil || len(file.Content) == 0 { // nothing but comments
		return err
	}
	lines := map[string]int{} // of settings
	sections, err := entries(file.Content[0], "the file")
	errs := []error{err} // joined once, as each join copies all that it has
	for _, section := range sections {
		if !slices.ContainsFunc(settings, func(s setting) bool { return strings.HasPrefix(s.name, section.key.Value+".") }) {
			errs = append(errs, fmt.Errorf("line %d: there is no section %s%s", section.key.Line, section.key.Value,
				suggestion(section.key.Value, section.key.Value)))
			continue
		}
		keys, bad := entries(section.value, section.key.Value)
		errs = append(errs, bad)
		for _, k := range keys {
			name := section.key.Value + "." + k.key.Value
			errs = append(errs, c.loadEntry(name, k))
			lines[name] = k.value.Line
		}
	}
	return errors.Join(append(errs, atLine(c.Validate(), lines))...) // what could not be set is as before
}

// atLine adds the line to each error of Validate, which begins with the name of the setting.
func atLine(err error, lines map[string]int) error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		var errs []error
		for _, one := range joined.Unwrap() {
			errs = append(errs, atLine(one, lines))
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
	case e.value.Tag == "!!null": // the default
		return nil
	}
	if err := settings[i].set(c, e.value); err != nil {
		return fmt.Errorf("line %d: %w", e.value.Line, err)
	}
	return nil
}

// entry is one entry of a mapping.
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

// replaced says what to use instead of the settings of former versions.
var replaced = map[string]string{"chats.max_tracked_messages": "feedback.max_messages limits the remembered messages of all chats together"}

// suggestion says what to write instead of an unknown name, which ends in a key.
func suggestion(name, key string) string {
	if to, ok := replaced[name]; ok {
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
	if to := spelling.Meant(name, names); to != "" {
		return "; did you mean " + to + "?"
	}
	return "; bot-exporter check-config prints them all"
}

// WriteYAML writes all settings as a commented configuration file.
func (c Config) WriteYAML(w io.Writer) error {
	section := ""
	for _, s := range settings {
		of, key, _ := strings.Cut(s.name, ".")
		if of != section {
			section = of
			if _, err := fmt.Fprintf(w, "%s:\n", section); err != nil {
				return err
			}
		}
		if _, err := fmt.Fprintf(w, "  %-36s # %s\n", key+": "+s.of(&c).yaml(), s.help); err != nil {
			return err
		}
	}
	return nil
}
