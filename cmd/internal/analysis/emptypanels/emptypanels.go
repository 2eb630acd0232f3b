// Package emptypanels says what the dashboards cannot show because no event tells it.
//
// What each kind of event and each field is good for stands in needs.json. A test of cmd/bot-dashboards writes it: it takes
// them out of simulated traffic one by one, and looks which panels read a number that is gone.
package emptypanels

import (
	_ "embed"
	"slices"

	"github.com/go-json-experiment/json"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

//go:embed needs.json
var needs []byte

// Need is a kind of event or an optional field, and what is empty or lacks a part without it.
type Need struct {
	Kind   string  `json:"kind,omitempty"`  // empty for a field that all kinds have
	Field  string  `json:"field,omitempty"` // below data, such as agent.name; empty for the kind as a whole
	Or     string  `json:"or,omitempty"`    // field that does as well
	Boards []Board `json:"boards"`
}

// Board is a dashboard and some of its panels, by their titles.
type Board struct {
	Title  string   `json:"title"`
	Panels []string `json:"panels"`
}

// Seen remembers which needs events have met.
type Seen struct{ open []need }

type need struct {
	Need
	fields []event.Field // one of which an event must have; none where the kind is enough
}

// New returns a Seen for which no event has come yet.
func New() *Seen {
	var all []Need
	if err := json.Unmarshal(needs, &all); err != nil {
		panic("BUG: needs.json: " + err.Error())
	}
	s := &Seen{}
	for _, n := range all {
		fields := slices.DeleteFunc(event.Fields(), func(f event.Field) bool {
			return n.Field == "" || f.Path() != "data."+n.Field && f.Path() != "data."+n.Or
		})
		s.open = append(s.open, need{n, fields})
	}
	return s
}

// Add notes an event that was counted.
func (s *Seen) Add(e *event.Event) {
	s.open = slices.DeleteFunc(s.open, func(n need) bool {
		return (n.Kind == "" || n.Kind == e.Kind.String()) &&
			(n.Field == "" || slices.ContainsFunc(n.fields, func(f event.Field) bool { return f.Given(e) }))
	})
}

// Missing returns the needs that no event has met, without the fields of kinds that are missing as a whole.
func (s *Seen) Missing() []Need {
	gone := map[string]bool{}
	var list []Need
	for _, n := range s.open { // a kind stands before its fields
		if n.Field == "" {
			gone[n.Kind] = true
		}
		if n.Field == "" || !gone[n.Kind] {
			list = append(list, n.Need)
		}
	}
	return list
}
