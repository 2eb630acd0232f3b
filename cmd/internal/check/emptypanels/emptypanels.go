// Package emptypanels predicts which dashboard panels will stay empty because a bot never sends the events or fields that they need.
//
// The embedded file needs.json maps each event kind and optional field to the panels that depend on it, and must stay in sync with
// the dashboards. A test in cmd/bot-dashboards generates it by removing one kind or field at a time from simulated traffic and
// checking which panels lose their data.
package emptypanels

import (
	"bytes"
	_ "embed"
	"encoding/json/v2"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
)

//go:embed needs.json
var needsJSON []byte

// Need is an event kind or an optional field, together with the panels that are empty or incomplete
// without it.
type Need struct {
	Kind        string      `json:"kind,omitempty"`    // event kind; empty if the field exists in all kinds
	Field       string      `json:"field,omitempty"`   // path within data, such as agent.name; empty if any event of the kind will do
	Alternative string      `json:"or,omitempty"`      // another field that the panels can use instead of Field
	OtherKind   string      `json:"or_kind,omitempty"` // another kind that the panels can use instead of Kind
	Dashboards  []Dashboard `json:"boards"`
}

// Dashboard names a dashboard and some of its panels by their titles.
type Dashboard struct {
	Title  string   `json:"title"`
	Panels []string `json:"panels"`
}

// Tracker tracks which of the event kinds and fields that panels need have not been seen so far.
type Tracker struct{ unmet []need }

type need struct {
	Need
	fields []event.Field // an event must have one of these fields; empty if the kind alone is enough
}

// New returns a Tracker that has seen no events, so everything in needs.json is still missing.
func New() *Tracker {
	var all []Need
	if err := json.Unmarshal(needsJSON, &all); err != nil {
		panic("BUG: needs.json: " + err.Error())
	}
	t := &Tracker{}
	for _, n := range all {
		fields := slices.DeleteFunc(event.Fields(), func(f event.Field) bool {
			return f.Path() != "data."+n.Field && f.Path() != "data."+n.Alternative
		})
		t.unmet = append(t.unmet, need{n, fields})
	}
	return t
}

// Add marks the kind of e and the fields that are set in e as seen. Call it for each event that is
// counted.
func (t *Tracker) Add(e *event.Event) {
	t.unmet = slices.DeleteFunc(t.unmet, func(n need) bool {
		if n.Kind != "" && n.Kind != e.Kind.String() {
			return n.OtherKind != "" && n.OtherKind == e.Kind.String()
		}
		return n.Field == "" || slices.ContainsFunc(n.fields, func(f event.Field) bool { return f.IsSet(e) })
	})
}

// AddExplicitDefaults marks the fields as seen that the payload of e sets to their default value.
// Add misses these fields, because a decoded event does not show whether a default was sent.
func (t *Tracker) AddExplicitDefaults(e *event.Event, payload []byte) {
	t.unmet = slices.DeleteFunc(t.unmet, func(n need) bool {
		return n.Kind == e.Kind.String() && slices.ContainsFunc(n.fields, func(f event.Field) bool {
			if f.Default == 0 {
				return false
			}
			if strings.HasPrefix(e.Source, mistakes.TraceSourcePrefix) { // the receiver never encodes a default
				return true
			}
			if !bytes.Contains(payload, []byte(`"`+f.Name+`"`)) { // avoids parsing most payloads
				return false
			}
			// In binary mode, the payload is the event's data.
			return hasValue(payload, f.Path()) || hasValue(payload, strings.TrimPrefix(f.Path(), "data."))
		})
	})
}

// hasValue reports whether a JSON object has a value other than null or "" at a path such as agent.kind.
func hasValue(object []byte, path string) bool {
	var value any
	if json.Unmarshal(object, &value) != nil {
		return false
	}
	for name := range strings.SplitSeq(path, ".") {
		members, ok := value.(map[string]any)
		if !ok {
			return false
		}
		value = members[name]
	}
	return value != nil && value != ""
}

// Missing returns the event kinds and fields that panels need but no event has provided. If an
// event kind is missing entirely, its fields are not listed separately.
func (t *Tracker) Missing() []Need {
	missingKinds := map[string]bool{}
	var list []Need
	for _, n := range t.unmet { // each kind is listed before its fields
		if n.Field == "" {
			missingKinds[n.Kind] = true
		}
		if n.Field == "" || !missingKinds[n.Kind] {
			list = append(list, n.Need)
		}
	}
	return list
}
