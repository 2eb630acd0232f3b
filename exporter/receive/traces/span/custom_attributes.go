package span

import (
	"encoding/json/jsontext"
	"slices"
	"strings"
)

// AttributeNames holds a user's own attribute names, each list in order of precedence. They take
// precedence over the built-in names. A name such as metadata.customer_id also refers to the member
// customer_id of a JSON object in the attribute metadata.
type AttributeNames struct{ Conversation, User, Version, Segment []string }

// The decoder copies the value of a user's own attribute to one of these attributes, and its name
// to the same attribute with customNameSuffix. The stored spans therefore mean the same to every
// receiver, whatever its own settings are.
const (
	customConversation = "bot.custom.conversation"
	customUser         = "bot.custom.user"
	customVersion      = "bot.custom.version"
	customSegment      = "bot.custom.segment"
	customNameSuffix   = ".attribute"
)

// botAttributes lists the attributes that take precedence over those of all conventions.
var botAttributes = map[Field][]string{
	Chat:    {customConversation},
	User:    {customUser},
	Version: {customVersion, "bot.version", "service.version", "langfuse.release"},
	Segment: {customSegment, "bot.segment"},
}

// customSource describes how an attribute provides the value for one of the user's own names.
type customSource struct {
	target  string   // customConversation, customUser, customVersion or customSegment
	name    string   // the name as the user wrote it
	better  []string // the names that take precedence over this name
	members []string // path to the value within a JSON object; empty if the attribute is the value
}

// customSources indexes the user's own names by the attributes that can provide them.
func customSources(names AttributeNames) (sources map[string][]customSource) {
	add := func(target string, list []string) {
		for i, name := range list {
			words := strings.Split(name, ".")
			for n := range words {
				if sources == nil {
					sources = map[string][]customSource{}
				}
				attribute := strings.Join(words[:n+1], ".")
				sources[attribute] = append(sources[attribute], customSource{target, name, list[:i], words[n+1:]})
			}
		}
	}
	add(customConversation, names.Conversation)
	add(customUser, names.User)
	add(customVersion, names.Version)
	add(customSegment, names.Segment)
	return sources
}

// addCustom copies the value of the attribute a, unless a name with higher precedence has a value.
func (sel *attributeSelector) addCustom(source customSource, a attribute) {
	value := a.String()
	if len(source.members) > 0 {
		value = scalarAt(value, source.members)
	}
	if strings.TrimSpace(value) != "" && !slices.Contains(source.better, sel.attrs.text(source.target+customNameSuffix)) {
		sel.attrs.add(source.target, value)
		sel.attrs.add(source.target+customNameSuffix, source.name)
	}
}

// scalarAt returns the string or number at a path within a JSON object, or "" if there is none.
func scalarAt(object string, path []string) string {
	var value jsontext.Value
	for _, name := range path {
		value = member(object, name)
		object = string(value)
	}
	switch value.Kind() {
	case '"':
		text, _ := jsontext.AppendUnquote(nil, value) // replaces invalid UTF-8
		return string(text)
	case '0':
		return object
	}
	return ""
}

// Conversation returns the span's own conversation ID and the attribute that provides it.
func (s *Span) Conversation() (id, attribute string) { return s.attrs.source(Chat) }

// UserID returns the span's own user ID and the attribute that provides it.
func (s *Span) UserID() (id, attribute string) { return s.attrs.source(User) }

// Version returns the version of the bot and the attribute of the span or its resource that provides it.
func (s *Span) Version() (value, attribute string) { return s.ownOrResource(Version, customVersion) }

// ownOrResource returns the value of a field that the span or its resource provides, and the name
// under which the sender has sent it. The attribute "custom" holds the value of the user's own name.
func (s *Span) ownOrResource(f Field, custom string) (value, attribute string) {
	if s.attrs.namesOf(f) == nil || s.resourceOverrides(custom) {
		return s.resource.attrs.source(f)
	}
	return s.attrs.source(f)
}

// resourceOverrides reports whether only the resource has a value for the user's own name, which then
// takes precedence over the built-in names on the span.
func (s *Span) resourceOverrides(custom string) bool {
	return s.attrs.get(custom) == nil && s.resource.attrs.get(custom) != nil
}

// source returns the value of a field, and the name under which the sender has sent it.
func (attrs attributes) source(f Field) (value, attribute string) {
	for _, name := range attrs.namesOf(f) {
		switch value := attrs.text(name); {
		case value == "":
		case name == customConversation, name == customUser, name == customVersion, name == customSegment:
			return value, attrs.text(name + customNameSuffix)
		default:
			return value, name
		}
	}
	return "", ""
}

// Segment returns the span's own segment and the attribute of the span or its resource that provides it.
func (s *Span) Segment() (value, attribute string) { return s.ownOrResource(Segment, customSegment) }

// ResourceSegment returns the segment that the span's resource names, or "".
func (s *Span) ResourceSegment() string { return TruncateName(s.resource.attrs.field(Segment)) }

// BotVersion returns the version that the span or its resource names, or "".
func (s *Step) BotVersion() string {
	name, _ := s.Version()
	return TruncateName(name)
}
