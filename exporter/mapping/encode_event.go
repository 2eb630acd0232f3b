package mapping

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// source is the source attribute of all mapped events. The NATS bridge uses the same value.
const source = "/nats"

// aliasField holds a second ID of the chat. Only a mapping can set it.
const aliasField = "alias"

// agentPrefix starts the flat names of the fields in the object agent, such as agent.id.
const agentPrefix = "agent."

// encoder turns the outputs of a program into CloudEvents.
type encoder struct {
	text       []byte // the payloads
	typePrefix string
	times      *timetext.Resolver
	names      []string // scratch space
}

func newEncoder(typePrefix string, zone *time.Location) encoder {
	return encoder{typePrefix: typePrefix, times: timetext.NewResolver(zone)}
}

// encode appends an output to e.text. The argument index is the number of earlier outputs for the message.
func (e *encoder) encode(fields map[string]any, m *stream.Message, index int) (out Output) {
	out.alias = aliasOf(fields)
	if out.alias != "" && isAbsent(fields["chat"]) {
		fields = maps.Clone(fields) // The object may be a constant of the program.
		fields["chat"] = out.alias
		out.alias = ""
	}
	out.chat, _ = scalarText(fields["chat"])
	out.kind, _ = fields["type"].(string)
	start := len(e.text)
	e.text = append(e.text, `{"specversion":"1.0","source":"`+source+`","id":`...)
	out.localID = e.appendID(fields, m, index)
	out.HasOwnID = !isAbsent(fields["id"])
	e.appendType(fields["type"])
	if value := fields["time"]; !isAbsent(value) {
		if t, ok := parseTime(value, e.times); ok {
			e.text = append(e.text, `,"time":"`...)
			out.time = t
			out.timeOffset = len(e.text) - start
			e.text = append(appendTime(e.text, t.utc), '"')
		} else {
			out.UnreadableTime = true
		}
	}
	e.appendField(event.VersionAttribute, fields[event.VersionAttribute])
	e.text = append(e.text, `,"data":{`...)
	e.appendData(fields)
	e.text = append(e.text, "}}"...)
	out.Payload = slices.Clip(e.text[start:])
	return out
}

// aliasOf returns the value of event.Event.Alias for an output.
func aliasOf(fields map[string]any) string {
	id := event.Normalize(idText(fields[aliasField]))
	if id == "" {
		return ""
	}
	if len(event.AliasPrefix+id) > event.MaxName {
		id = event.ShortenID(event.AliasPrefix + id)
	}
	return event.AliasPrefix + id
}

// appendID appends an ID that is the same whenever the event is read. If the program has set the field id, it returns the local ID.
func (e *encoder) appendID(fields map[string]any, m *stream.Message, index int) (local string) {
	own := fields["id"]
	switch _, isScalar := scalarText(own); {
	case isAbsent(own):
		e.text = strconv.AppendUint(append(e.text, '"'), m.Seq, 10)
		e.text = strconv.AppendInt(append(e.text, '-'), int64(index), 10)
		e.text = append(e.text, '"')
	case isScalar:
		// A bot's own ID may be unique only within a chat and an event type.
		start := len(e.text)
		for _, name := range [...]string{"chat", "type", "id"} {
			e.text = appendString(e.text, idText(fields[name]))
		}
		local = string(e.text[start:])
		bot := idText(fields["bot"])
		channel, _ := scalarText(fields["channel"])
		e.text = event.AppendMappedID(append(e.text[:start], '"'), bot, channel, local)
		e.text = append(e.text, '"')
	default:
		e.text = appendUnchanged(e.text, own)
	}
	return local
}

func (e *encoder) appendType(value any) {
	name, isText := value.(string)
	if !isText || name == "" {
		e.appendField("type", value)
		return
	}
	e.text = append(e.text, `,"type":`...)
	e.text = appendString(e.text, e.typePrefix+strings.TrimPrefix(name, event.DefaultTypePrefix))
}

// appendData appends the members of the data object. It includes unknown fields, so that users get hints about misspelled names.
func (e *encoder) appendData(fields map[string]any) {
	hasAgent := false
	e.names = e.names[:0]
	for name, value := range fields {
		switch {
		case name == "id" || name == "type" || name == "time" || name == event.VersionAttribute || name == aliasField:
		case strings.HasPrefix(name, agentPrefix) || name == "agent" && isObject(value):
			hasAgent = true
		default:
			e.names = append(e.names, name)
		}
	}
	slices.Sort(e.names)
	for _, name := range e.names {
		e.appendField(name, fields[name])
	}
	if hasAgent {
		e.appendAgent(fields)
	}
}

// appendAgent appends the only nested object of the schema, unless all its fields are absent.
func (e *encoder) appendAgent(fields map[string]any) {
	nested, isNested := fields["agent"].(map[string]any)
	if !isNested && !isAbsent(fields["agent"]) {
		return // appendData has appended the invalid value
	}
	start := len(e.text)
	e.appendName("agent")
	e.text = append(e.text, '{')
	for _, name := range [...]string{"id", "name", "kind"} {
		value := fields[agentPrefix+name]
		if isAbsent(value) {
			value = nested[name]
		}
		e.appendField(name, value)
	}
	if e.atObjectStart() {
		e.text = e.text[:start]
		return
	}
	e.text = append(e.text, '}')
}

// appendField appends a member to the current object, unless the value is absent.
func (e *encoder) appendField(name string, value any) {
	if name == "error" {
		value = errorType(value)
	}
	if isAbsent(value) {
		return
	}
	e.appendName(name)
	e.text = appendConverted(e.text, name, value)
}

func (e *encoder) appendName(name string) {
	if !e.atObjectStart() {
		e.text = append(e.text, ',')
	}
	e.text = append(appendString(e.text, name), ':')
}

func (e *encoder) atObjectStart() bool { return e.text[len(e.text)-1] == '{' }
