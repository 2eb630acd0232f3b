package schema

import (
	"bytes"
	"embed"
	"slices"
	"strings"
	"text/template"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

//go:embed events.ts.tmpl events.py.tmpl
var clientTemplates embed.FS

// record describes one object type in the generated TypeScript and Python code. There is a record
// for the data of each event kind, one for the fields that all kinds share, and one for data.agent.
type record struct {
	Kind   string // event kind; empty for the common and agent records
	Name   string // name of the generated type
	Doc    string
	Fields []property
}

type property struct {
	Name     string
	Doc      string
	Required bool
	TS, Py   string // the property's type in TypeScript and in Python
}

// renderClient renders the named client template, which provides types and helpers for publishing
// events from another language.
func renderClient(name string) []byte {
	data := struct {
		Prefix        string
		Agent, Common record
		Kinds         []record
	}{
		Prefix: event.DefaultTypePrefix,
		Agent: record{Name: "Agent", Doc: "One of the bot's AI agents or workflows", Fields: properties(event.AgentTriggered,
			"data.agent", nil)},
		Common: record{Name: "Common", Doc: "Fields that all event types have", Fields: properties(event.ChatEnded, "data", isCommon)},
	}
	for _, k := range event.Kinds() {
		own := properties(k, "data", func(f *event.Field) bool { return !isCommon(f) })
		data.Kinds = append(data.Kinds, record{k.String(), typeName(k), k.Doc(), own})
	}
	var b bytes.Buffer
	t := template.Must(template.New(name+".tmpl").Funcs(template.FuncMap{"docstring": docstring}).ParseFS(clientTemplates, name+".tmpl"))
	if err := t.Execute(&b, data); err != nil {
		panic("BUG: " + err.Error())
	}
	return b.Bytes()
}

// typeName returns the name of the generated data type for k, such as MessageUser for message.user.
func typeName(k event.Kind) string {
	name := ""
	for word := range strings.SplitSeq(k.String(), ".") {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return name
}

// isCommon reports whether every kind has f, and f is either required by all kinds or optional in
// all kinds.
func isCommon(f *event.Field) bool {
	return !slices.ContainsFunc(event.Kinds(), func(k event.Kind) bool { return !f.On(k) || f.Required(k) != f.Required(event.ChatEnded) })
}

// properties returns the fields that events of kind k have in one JSON object. The second argument
// is the object's path, such as "data.agent". If include is not nil, only the fields that it
// accepts are returned.
func properties(k event.Kind, in string, include func(*event.Field) bool) []property {
	var list []property
	fields := event.Fields()
	for i := range fields {
		f := &fields[i]
		if f.In != in || !f.On(k) {
			continue
		}
		if include == nil || include(f) {
			ts, py := typesOf(f)
			list = append(list, property{f.Name, f.Doc, f.Required(k), ts, py})
		}
	}
	return list
}

// typesOf returns the TypeScript and Python types of f.
func typesOf(f *event.Field) (ts, py string) {
	switch f.Type {
	case event.TypeBool:
		return "boolean", "bool"
	case event.TypeChoice:
		quoted := make([]string, len(f.Values))
		for i, v := range f.Values {
			quoted[i] = `"` + v + `"`
		}
		return strings.Join(quoted, " | "), "Literal[" + strings.Join(quoted, ", ") + "]"
	case event.TypeScore, event.TypeScale, event.TypeTokens:
		return "number", "int"
	case event.TypeSeconds, event.TypeCost, event.TypeGrade:
		return "number", "float"
	case event.TypeLenient:
		return "string | number", "str | int"
	case event.TypeObject:
		return "Agent", "Agent"
	}
	return "string", "str"
}

// docstring returns a description as an indented Python docstring whose lines pass the linter's
// length limit.
func docstring(doc string) string {
	const indent, width = "    ", 140
	words := strings.Fields(`"""` + doc + `."""`)
	lines := []string{indent + words[0]}
	for _, word := range words[1:] {
		if last := &lines[len(lines)-1]; len(*last)+1+len(word) <= width {
			*last += " " + word
		} else {
			lines = append(lines, indent+word)
		}
	}
	return strings.Join(lines, "\n")
}
