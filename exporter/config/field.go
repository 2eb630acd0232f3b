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
	// form describes valid values, as the end of "it must be".
	form() string
	// yaml formats the value for a configuration file.
	yaml() string
	// String formats the value for the fingerprint, and parse reads it back. Checkpoints store it: the format must not change.
	String() string
	parse(s string) bool
}

type text struct{ p *string }

func (f text) decode(n *yaml.Node) bool {
	if n.Kind != yaml.ScalarNode || n.Value == "" {
		return false
	}
	*f.p = n.Value
	return true
}
func (f text) form() string   { return "non-empty text" }
func (f text) yaml() string   { return flow(*scalar(*f.p)) }
func (f text) String() string { return *f.p }
func (f text) parse(s string) bool {
	*f.p = s
	return true
}

type integer struct{ p *int }

func (f integer) decode(n *yaml.Node) bool {
	v, err := strconv.Atoi(strings.ReplaceAll(n.Value, "_", ""))
	if n.Kind != yaml.ScalarNode || err != nil {
		return false
	}
	*f.p = v
	return true
}
func (f integer) form() string   { return "a whole number such as 100" }
func (f integer) yaml() string   { return f.String() }
func (f integer) String() string { return strconv.Itoa(*f.p) }
func (f integer) parse(s string) bool {
	return parseAs(f.p, s, strconv.Atoi)
}

// parseAs sets a value unless it cannot be read.
func parseAs[T any](p *T, s string, parse func(string) (T, error)) bool {
	v, err := parse(s)
	if err == nil {
		*p = v
	}
	return err == nil
}

type boolean struct{ p *bool }

func (f boolean) decode(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Decode(f.p) == nil }
func (f boolean) form() string             { return "true or false" }
func (f boolean) yaml() string             { return f.String() }
func (f boolean) String() string           { return strconv.FormatBool(*f.p) }
func (f boolean) parse(s string) bool      { return parseAs(f.p, s, strconv.ParseBool) }

type duration struct{ p *time.Duration }

func (f duration) decode(n *yaml.Node) bool {
	v, ok := parseDuration(n)
	if ok {
		*f.p = v
	}
	return ok
}
func (f duration) form() string   { return "a duration such as 90s, 30m, 24h or 7d" }
func (f duration) yaml() string   { return inDays(*f.p) }
func (f duration) String() string { return f.p.String() }
func (f duration) parse(s string) bool {
	return parseAs(f.p, s, time.ParseDuration)
}

func parseDuration(n *yaml.Node) (time.Duration, bool) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	v, err := model.ParseDuration(n.Value)
	return time.Duration(v), n.Kind == yaml.ScalarNode && err == nil
}

type durations struct{ p *[]time.Duration }

func (f durations) decode(n *yaml.Node) bool {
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
func (f durations) form() string { return "a list of durations such as [1d, 7d, 30d]" }
func (f durations) yaml() string {
	n := yaml.Node{Kind: yaml.SequenceNode}
	for _, d := range *f.p {
		n.Content = append(n.Content, scalar(inDays(d)))
	}
	return flow(n)
}
func (f durations) String() string { return fmt.Sprint(*f.p) }
func (f durations) parse(s string) bool {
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

// durationByName overrides single entries: a file adds to the defaults.
type durationByName struct{ m map[string]time.Duration }

// decode reads names that differ only in blanks or letter case, too: the exact one wins, then the first. The lower-case name stands
// for all that the file does not have.
func (f durationByName) decode(n *yaml.Node) bool {
	if n.Kind != yaml.MappingNode {
		return false
	}
	var written, names, lower []string
	var values []time.Duration
	seen := map[string]bool{}
	for i := 0; i < len(n.Content); i += 2 {
		name := event.Normal(n.Content[i].Value)
		v, valid := parseDuration(n.Content[i+1])
		if !valid || seen[n.Content[i].Value] {
			return false
		}
		seen[n.Content[i].Value] = true
		if name == "" {
			continue
		}
		written, names, lower, values = append(written, n.Content[i].Value), append(names, name), append(lower, strings.ToLower(name)),
			append(values, v)
	}
	found := map[string]time.Duration{}
	for _, list := range [][]string{written, names, lower} {
		for i, name := range list {
			if _, ok := found[name]; !ok {
				found[name] = values[i]
			}
		}
	}
	maps.DeleteFunc(found, func(name string, v time.Duration) bool { // what no event has, or says nothing new
		return name != event.Normal(name) || name != strings.ToLower(name) && v == found[strings.ToLower(name)]
	})
	maps.Copy(f.m, found)
	return true
}
func (f durationByName) form() string {
	return "durations by name such as {web: 30m, voice: 2h}, each name once"
}
func (f durationByName) yaml() string {
	n := yaml.Node{Kind: yaml.MappingNode}
	for _, name := range slices.Sorted(maps.Keys(f.m)) {
		n.Content = append(n.Content, scalar(name), scalar(inDays(f.m[name])))
	}
	return flow(n)
}
func (f durationByName) String() string { return fmt.Sprint(f.m) }

// named finds a name and its duration in what String wrote. Names may hold spaces and colons.
var named = regexp.MustCompile(`(?s)(.*?):([0-9.hmµn]+s)(?: |$)`)

func (f durationByName) parse(s string) bool {
	clear(f.m)
	for _, pair := range named.FindAllStringSubmatch(strings.TrimSuffix(strings.TrimPrefix(s, "map["), "]"), -1) {
		d, err := time.ParseDuration(pair[2])
		if err != nil {
			return false
		}
		f.m[pair[1]] = d
	}
	return true
}

type names struct{ p *[]string }

func (f names) decode(n *yaml.Node) bool {
	if n.Kind != yaml.SequenceNode {
		return false
	}
	list := []string{}
	for _, item := range n.Content {
		if item.Kind != yaml.ScalarNode || item.Value == "" {
			return false
		}
		if name := event.Normal(item.Value); name != "" {
			list = append(list, name)
		}
	}
	*f.p = list
	return true
}
func (f names) form() string { return "a list of names such as [whatsapp]" }
func (f names) yaml() string {
	n := yaml.Node{Kind: yaml.SequenceNode}
	for _, name := range *f.p {
		n.Content = append(n.Content, scalar(name))
	}
	return flow(n)
}
func (f names) String() string { return fmt.Sprintf("%q", *f.p) }
func (f names) parse(s string) bool {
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

// scalar returns a string node, quoted where YAML or configfile.Name requires it.
func scalar(s string) *yaml.Node {
	n := &yaml.Node{}
	n.SetString(s)
	if _, ok := configfile.Name(n); !ok {
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// flow formats a node on one line.
func flow(n yaml.Node) string {
	n.Style = yaml.FlowStyle
	b, err := yaml.Marshal(&n)
	if err != nil {
		panic("BUG: a setting cannot be written as YAML: " + err.Error())
	}
	return strings.TrimSuffix(string(b), "\n")
}

// inDays formats a duration as Prometheus does, but never in weeks.
func inDays(d time.Duration) string {
	if day := 24 * time.Hour; d > 0 && d%day == 0 {
		return strconv.Itoa(int(d/day)) + "d"
	}
	return model.Duration(d).String()
}

type zone struct{ p **time.Location }

func (f zone) decode(n *yaml.Node) bool {
	z, err := configfile.Zone(n.Value, time.LoadLocation)
	if n.Kind != yaml.ScalarNode || event.Normal(n.Value) == "" || err != nil || z == time.Local {
		return false
	}
	*f.p = z
	return true
}
func (f zone) form() string   { return "an IANA time zone such as Europe/Rome" }
func (f zone) yaml() string   { return f.String() }
func (f zone) String() string { return (*f.p).String() }
func (f zone) parse(s string) bool {
	return parseAs(f.p, s, time.LoadLocation)
}
