package schema

import (
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const fieldsHeader = `# Fields of events

Every kind needs ` + "`bot` and `channel`. All but %s need `chat`, too; `chat.started` and `message.user` also need `user`" + `.
Kinds that need no ` + "`chat`" + ` touch neither chats nor users.

Bold fields are required. %s may be in every event. ` + "`null`" + ` and the empty text count as absent, and unknown fields are ignored.

A *name* has 1 to %d bytes, and white space at its ends does not count. A *count* is a whole number, at most %d; *seconds* are at most %d.
`

// fieldTable renders fields.md, the Markdown reference of all kinds and fields.
func fieldTable() []byte {
	var b strings.Builder
	all := event.Fields()
	var common []string
	paths := map[string]int{}
	for i := range all {
		if f := &all[i]; f.In == "data" && inAllKinds(f) && !f.Required(event.ChatStarted) {
			common = append(common, f.Name)
		}
		paths[all[i].Path()]++
	}
	var standalone []string
	for _, k := range event.KindsWithRole(event.Standalone) {
		standalone = append(standalone, k.String())
	}
	fmt.Fprintf(&b, fieldsHeader, joinNames(standalone), joinNames(common), event.MaxName, event.MaxTokens, event.MaxSeconds)
	b.WriteString("\n## Kinds\n\n")
	for _, k := range event.Kinds() {
		fmt.Fprintf(&b, "* [`%s`](examples/%[1]s.json): %s.", k, k.Doc())
		for i := range all {
			if f := &all[i]; f.In == "data" && f.On(k) && !inAllKinds(f) {
				b.WriteString(" " + formatName(f, f.Required(k)))
			}
		}
		b.WriteString("\n")
	}
	in := "none"
	for i := range all {
		f := &all[i]
		if f.In != in {
			in = f.In
			title := map[string]string{"": "Attributes of the CloudEvent", "data": "data", "data.agent": "data.agent"}[in]
			fmt.Fprintf(&b, "\n## %s\n\n", title)
		}
		// Do not mark fields of the data object as required here. That depends on the event kind,
		// so the list of kinds above shows it.
		name := formatName(f, in != "data" && f.Required(event.AgentTriggered))
		if paths[f.Path()] > 1 {
			name += " of `" + firstKindWith(f).String() + "`"
		}
		fmt.Fprintf(&b, "* %s, %s: %s\n", name, describeValues(f), f.Doc)
	}
	return []byte(b.String())
}

// joinNames formats names as an English list, such as "`a`, `b` and `c`".
func joinNames(names []string) string {
	last := len(names) - 1
	return "`" + strings.Join(names[:last], "`, `") + "` and `" + names[last] + "`"
}

func formatName(f *event.Field, required bool) string {
	if required {
		return "**`" + f.Name + "`**"
	}
	return "`" + f.Name + "`"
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

func firstKindWith(f *event.Field) event.Kind {
	for _, k := range event.Kinds() {
		if f.On(k) {
			return k
		}
	}
	return event.None
}

// describeValues returns a short description of the values that f accepts.
func describeValues(f *event.Field) string {
	switch f.Type {
	case event.TypeName:
		return "name"
	case event.TypeBool:
		return "boolean"
	case event.TypeChoice:
		values := "`" + strings.Join(f.Values, "` `") + "`"
		if f.Default != 0 {
			values += " (default `" + f.Values[f.Default-1] + "`)"
		}
		return values
	case event.TypeScore:
		return "1 to `scale`"
	case event.TypeScale:
		return fmt.Sprintf("2 to %d (default %d)", event.MaxScale, event.DefaultScale)
	case event.TypeObject:
		return "object"
	case event.TypeTime:
		return "such as `2027-01-15T09:30:00Z`"
	case event.TypeVersion:
		return "`1.0`"
	case event.TypeTokens:
		return "count"
	case event.TypeSeconds:
		return "seconds"
	case event.TypeCost:
		return fmt.Sprintf("0 to %d", event.MaxCost)
	case event.TypeGrade:
		return "0 to 1"
	case event.TypeCurrency:
		return "such as `" + event.DefaultCurrency + "` (default)"
	}
	return "text"
}
