package simulate

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// scripted lists the enum fields of events that the simulated chats set deliberately. All other
// enum fields get random values.
var scripted = []string{
	"cause", "element", "input", "operation", "rating", "result", "source", "target", "via",
}

// otherFields gives random values to the enum fields of events that the simulated chats do not set.
// A field that is added to the event schema therefore appears in the traffic automatically.
type otherFields struct {
	rng    // a separate generator, so that adding a field does not change the rest of the traffic
	byKind map[event.Kind][]*event.Field
}

func newOtherFields(seed uint64, scripted []string) otherFields {
	o := otherFields{newRNG(mix(seed + 1)), map[event.Kind][]*event.Field{}}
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

// fill gives random values to the enum fields of e that the simulated chats do not set. It sets
// every required field, and each optional field with a probability of one half.
func (o *otherFields) fill(e *event.Event) {
	for _, f := range o.byKind[e.Kind] {
		if n := int(f.Default); n != 0 {
			f.SetChoice(e, n)
		}
		if f.Required(e.Kind) || o.chance(0.5) {
			f.SetChoice(e, 1+o.IntN(len(f.Values)))
		}
	}
}
