package config

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/collectors/configfile"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// field gives access to the value of a setting in a Config.
type field interface {
	// decode reads the value from YAML and reports whether it was valid.
	decode(n *yaml.Node) bool
	// expected describes the valid values in a phrase that follows "it must be".
	expected() string
	// yaml formats the value for a configuration file.
	yaml() string
	// String formats the value for the fingerprint, and the parse method reads that format. The
	// format must not change, because it is stored in checkpoints.
	String() string
	parse(s string) bool
}

type stringField struct{ p *string }

func (f stringField) decode(n *yaml.Node) bool {
	if n.Kind != yaml.ScalarNode || n.Value == "" {
		return false
	}
	*f.p = n.Value
	return true
}
func (f stringField) expected() string { return "a non-empty string" }
func (f stringField) yaml() string     { return flowYAML(*scalar(*f.p)) }
func (f stringField) String() string   { return *f.p }
func (f stringField) parse(s string) bool {
	*f.p = s
	return true
}

type intField struct{ p *int }

func (f intField) decode(n *yaml.Node) bool {
	v, err := strconv.Atoi(strings.ReplaceAll(n.Value, "_", ""))
	if n.Kind != yaml.ScalarNode || err != nil {
		return false
	}
	*f.p = v
	return true
}
func (f intField) expected() string { return "a whole number such as 100" }
func (f intField) yaml() string     { return f.String() }
func (f intField) String() string   { return strconv.Itoa(*f.p) }
func (f intField) parse(s string) bool {
	return parseAs(f.p, s, strconv.Atoi)
}

// parseAs parses s into *p and reports whether it succeeded. On failure, *p is unchanged.
func parseAs[T any](p *T, s string, parse func(string) (T, error)) bool {
	v, err := parse(s)
	if err == nil {
		*p = v
	}
	return err == nil
}

type boolField struct{ p *bool }

func (f boolField) decode(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Decode(f.p) == nil
}
func (f boolField) expected() string    { return "true or false" }
func (f boolField) yaml() string        { return f.String() }
func (f boolField) String() string      { return strconv.FormatBool(*f.p) }
func (f boolField) parse(s string) bool { return parseAs(f.p, s, strconv.ParseBool) }

type durationField struct{ p *time.Duration }

func (f durationField) decode(n *yaml.Node) bool {
	v, ok := parseDuration(n)
	if ok {
		*f.p = v
	}
	return ok
}
func (f durationField) expected() string { return "a duration such as 90s, 30m, 24h or 7d" }
func (f durationField) yaml() string     { return formatDuration(*f.p) }
func (f durationField) String() string   { return f.p.String() }
func (f durationField) parse(s string) bool {
	return parseAs(f.p, s, time.ParseDuration)
}

func parseDuration(n *yaml.Node) (time.Duration, bool) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	v, err := model.ParseDuration(n.Value)
	return time.Duration(v), n.Kind == yaml.ScalarNode && err == nil
}

type durationListField struct{ p *[]time.Duration }

func (f durationListField) decode(n *yaml.Node) bool {
	if n.Kind != yaml.SequenceNode {
		return false
	}
	list := []time.Duration{}
	for _, item := range n.Content {
		v, ok := parseDuration(item)
		if !ok {
			return false
		}
		list = append(list, v)
	}
	*f.p = list
	return true
}
func (f durationListField) expected() string { return "a list of durations such as [1d, 7d, 30d]" }
func (f durationListField) yaml() string {
	n := yaml.Node{Kind: yaml.SequenceNode}
	for _, d := range *f.p {
		n.Content = append(n.Content, scalar(formatDuration(d)))
	}
	return flowYAML(n)
}
func (f durationListField) String() string { return fmt.Sprint(*f.p) }
func (f durationListField) parse(s string) bool {
	list := []time.Duration{}
	for _, item := range strings.Fields(strings.Trim(s, "[]")) {
		d, err := time.ParseDuration(item)
		if err != nil {
			return false
		}
		list = append(list, d)
	}
	*f.p = list
	return true
}

// durationMapField is a map from channel names to durations. Entries in the configuration file are
// merged into the defaults.
type durationMapField struct{ m map[string]time.Duration }

// decode reads a YAML mapping from channel names to durations, such as {web: 30m, FAX: 6h}. The
// same channel may be listed in several spellings:
//
//   - Whitespace in a name is normalized. If " web" and "web" are both listed, "web" wins because
//     it is already normalized. If no spelling is already normalized, the first entry wins.
//   - Each name is also stored in lower case, so "FAX" applies to "fax" and "Fax" as well, unless
//     they have their own entries.
func (f durationMapField) decode(n *yaml.Node) bool {
	if n.Kind != yaml.MappingNode {
		return false
	}
	var written, names, lower []string
	var values []time.Duration
	seen := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		name := event.Normalize(n.Content[i].Value)
		v, valid := parseDuration(n.Content[i+1])
		if !valid || seen[n.Content[i].Value] {
			return false
		}
		seen[n.Content[i].Value] = true
		if name == "" {
			continue
		}
		written = append(written, n.Content[i].Value)
		names = append(names, name)
		lower = append(lower, strings.ToLower(name))
		values = append(values, v)
	}
	found := map[string]time.Duration{}
	for _, list := range [][]string{written, names, lower} {
		for i, name := range list {
			if _, ok := found[name]; !ok {
				found[name] = values[i]
			}
		}
	}
	// Drop names that are not normalized, because no event can match them. Also drop names such as
	// "FAX" if the lower-case entry has the same duration.
	maps.DeleteFunc(found, func(name string, v time.Duration) bool {
		lower := strings.ToLower(name)
		redundant := name != lower && v == found[lower]
		return name != event.Normalize(name) || redundant
	})
	maps.Copy(f.m, found)
	return true
}
func (f durationMapField) expected() string {
	return "a mapping from unique channel names to durations, such as {web: 30m, voice: 2h}"
}
func (f durationMapField) yaml() string {
	n := yaml.Node{Kind: yaml.MappingNode}
	for _, name := range slices.Sorted(maps.Keys(f.m)) {
		n.Content = append(n.Content, scalar(name), scalar(formatDuration(f.m[name])))
	}
	return flowYAML(n)
}
func (f durationMapField) String() string { return fmt.Sprint(f.m) }

// mapEntryPattern matches a name and its duration in the output of durationMapField.String. Names
// may contain spaces and colons.
var mapEntryPattern = regexp.MustCompile(`(?s)(.*?):([0-9.hmµn]+s)(?: |$)`)

func (f durationMapField) parse(s string) bool {
	clear(f.m)
	for _, pair := range mapEntryPattern.FindAllStringSubmatch(strings.TrimSuffix(strings.TrimPrefix(s, "map["), "]"), -1) {
		d, err := time.ParseDuration(pair[2])
		if err != nil {
			return false
		}
		f.m[pair[1]] = d
	}
	return true
}

type nameListField struct{ p *[]string }

func (f nameListField) decode(n *yaml.Node) bool {
	if n.Kind != yaml.SequenceNode {
		return false
	}
	list := []string{}
	for _, item := range n.Content {
		if item.Kind != yaml.ScalarNode || item.Value == "" {
			return false
		}
		if name := event.Normalize(item.Value); name != "" {
			list = append(list, name)
		}
	}
	*f.p = list
	return true
}
func (f nameListField) expected() string { return "a list of names such as [whatsapp]" }
func (f nameListField) yaml() string {
	n := yaml.Node{Kind: yaml.SequenceNode}
	for _, name := range *f.p {
		n.Content = append(n.Content, scalar(name))
	}
	return flowYAML(n)
}
func (f nameListField) String() string { return fmt.Sprintf("%q", *f.p) }
func (f nameListField) parse(s string) bool {
	list := []string{}
	for rest := strings.TrimPrefix(s, "["); rest != "]"; {
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return false
		}
		name, _ := strconv.Unquote(quoted)
		list = append(list, name)
		rest = strings.TrimPrefix(rest[len(quoted):], " ")
	}
	*f.p = list
	return true
}

// scalar returns a YAML node for a string. The string is quoted if YAML requires it, or if it would
// otherwise cause a warning about a suspicious name (see configfile.Name).
func scalar(s string) *yaml.Node {
	n := &yaml.Node{}
	n.SetString(s)
	if _, ok := configfile.Name(n); !ok {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// flowYAML formats a node on one line, in YAML flow style.
func flowYAML(n yaml.Node) string {
	n.Style = yaml.FlowStyle
	b, err := yaml.Marshal(&n)
	if err != nil {
		panic("BUG: a setting cannot be written as YAML: " + err.Error())
	}
	return strings.TrimSuffix(string(b), "\n")
}

// formatDuration formats a duration as Prometheus does, except that it uses days instead of weeks.
func formatDuration(d time.Duration) string {
	if day := 24 * time.Hour; d > 0 && d%day == 0 {
		return strconv.Itoa(int(d/day)) + "d"
	}
	return model.Duration(d).String()
}

// zoneField sets the zone of the KPIs, and the zone of mapped times.
type zoneField struct{ p, mapped **time.Location }

func (f zoneField) decode(n *yaml.Node) bool {
	z, err := configfile.Zone(n.Value, time.LoadLocation)
	if n.Kind != yaml.ScalarNode || event.Normalize(n.Value) == "" || err != nil || z == time.Local {
		return false
	}
	*f.p = z
	*f.mapped = z
	return true
}
func (f zoneField) expected() string { return "an IANA time zone such as Europe/Rome" }
func (f zoneField) yaml() string     { return f.String() }
func (f zoneField) String() string   { return (*f.p).String() }
func (f zoneField) parse(s string) bool {
	return parseAs(f.p, s, time.LoadLocation) && parseAs(f.mapped, s, time.LoadLocation)
}
