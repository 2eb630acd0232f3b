package simulate

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// scripted are the fields with a closed list that the course of a chat decides.
var scripted = []string{
	"cause", "element", "input", "operation", "rating", "result", "source", "target", "via",
}

// otherFields are all others with a closed list, by kind: they are drawn, so that a new field occurs as soon as it is declared.
type otherFields struct {
	dice   // of their own: everything else is the same with them and without
	byKind map[event.Kind][]*event.Field
}

func newOtherFields(seed uint64, scripted []string) otherFields {
	o := otherFields{newDice(mix(seed + 1)), map[event.Kind][]*event.Field{}}
	fields := event.Fields()
	for i := range fields {
		f := &fields[i]
		if f.In != "data" || f.Type != event.TypeChoice || slices.Contains(scripted, f.Name) {
			continue
		}
		for _, k := range event.Kinds() {
			if f.On(k) {
				o.byKind[k] = append(o.byKind[k], f)
			}
		}
	}
	return o
}

// fill leaves out about half of the values that may be absent.
func (o *otherFields) fill(e *event.Event) {
	for _, f := range o.byKind[e.Kind] {
		if n := int(f.Default); n != 0 {
			f.Choose(e, n)
		}
		if f.Required(e.Kind) || o.chance(0.5) {
			f.Choose(e, 1+o.IntN(len(f.Values)))
		}
	}
}
