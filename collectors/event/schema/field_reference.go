package schema

import (
	"bytes"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"text/template"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

//go:embed fields.md.tmpl
var referenceTemplate string

// fieldRow is one row of a table of fields in fields.md.
type fieldRow struct{ Name, Value, Required, Doc string }

// kindSection is the section of fields.md that describes one event kind.
type kindSection struct {
	Name, Anchor, Doc string
	Fields            []fieldRow // excludes the fields that all kinds have
}

// fieldTable renders fields.md, the Markdown reference of all kinds and fields.
func fieldTable() []byte {
	all := event.Fields()
	user := &all[slices.IndexFunc(all, func(f event.Field) bool { return f.Path() == "data.user" })]
	var sections []kindSection
	var standalone, needUser []string
	for _, k := range event.Kinds() {
		own := fieldRows([]event.Kind{k}, func(f *event.Field) bool { return f.In == "data" && f.On(k) && !inAllKinds(f) })
		sections = append(sections, kindSection{k.String(), strings.ReplaceAll(k.String(), ".", ""), k.Doc(), own})
		if k.Has(event.Standalone) {
			standalone = append(standalone, k.String())
		}
		if user.Required(k) {
			needUser = append(needUser, k.String())
		}
	}
	var b bytes.Buffer
	err := template.Must(template.New("fields.md").Parse(referenceTemplate)).Execute(&b, map[string]any{
		"Example":    string(bytes.TrimSpace(indent(example(event.MessageUser)))),
		"Attributes": fieldRows(event.Kinds(), func(f *event.Field) bool { return f.In == "" }),
		"Common":     fieldRows(event.Kinds(), func(f *event.Field) bool { return f.In == "data" && inAllKinds(f) }),
		"Agent":      fieldRows([]event.Kind{event.AgentTriggered}, func(f *event.Field) bool { return f.In == "data.agent" }),
		"Kinds":      sections, "Standalone": joinNames(standalone), "NeedUser": joinNames(needUser), "Prefix": event.DefaultTypePrefix,
		"MaxName": event.MaxName, "MaxTokens": event.MaxTokens, "MaxSeconds": event.MaxSeconds, "VersionAttribute": event.VersionAttribute,
	})
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return b.Bytes()
}

// fieldRows returns a row for each field that include accepts. The row shows whether all, some or
// none of the given kinds require the field.
func fieldRows(kinds []event.Kind, include func(*event.Field) bool) []fieldRow {
	var rows []fieldRow
	fields := event.Fields()
	for i := range fields {
		f := &fields[i]
		if !include(f) {
			continue
		}
		required := "depends on the event type"
		switch optional := slices.DeleteFunc(slices.Clone(kinds), f.Required); len(optional) {
		case 0:
			required = "yes"
		case len(kinds):
			required = "no"
		}
		rows = append(rows, fieldRow{f.Name, describeValues(f), required, f.Doc})
	}
	return rows
}

// joinNames formats names as an English list, such as "`a`, `b` and `c`".
func joinNames(names []string) string {
	last := len(names) - 1
	return "`" + strings.Join(names[:last], "`, `") + "` and `" + names[last] + "`"
}

// inAllKinds reports whether every event kind has f.
func inAllKinds(f *event.Field) bool {
	for _, k := range event.Kinds() {
		if !f.On(k) {
			return false
		}
	}
	return true
}

// describeValues returns a short description of the values that f accepts.
func describeValues(f *event.Field) string {
	switch f.Type {
	case event.TypeName:
		return "name"
	case event.TypeLenient:
		return "string or number"
	case event.TypeBool:
		return "boolean"
	case event.TypeChoice:
		values := "`" + strings.Join(f.Values, "`, `") + "`"
		if f.Default != 0 {
			values += " (default `" + f.Values[f.Default-1] + "`)"
		}
		return values
	case event.TypeScore:
		return "integer from 1 to `scale`"
	case event.TypeScale:
		return fmt.Sprintf("integer from 2 to %d (default %d)", event.MaxScale, event.DefaultScale)
	case event.TypeObject:
		if f.Name == "agent" {
			return "[object](#the-agent-object)"
		}
		return "object"
	case event.TypeTime:
		return "timestamp"
	case event.TypeVersion:
		return "`\"1.0\"`"
	case event.TypeTokens:
		return "count"
	case event.TypeSeconds:
		return "seconds"
	case event.TypeCost:
		return fmt.Sprintf("number from 0 to %d", event.MaxCost)
	case event.TypeGrade:
		return "number from 0 to 1"
	case event.TypeCurrency:
		return "three uppercase letters (default `" + event.DefaultCurrency + "`)"
	}
	return "string"
}
