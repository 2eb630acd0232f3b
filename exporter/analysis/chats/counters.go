package chats

import (
	"hash/maphash"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// maxItems limits the items of a tally, for a bot that puts IDs into names. Further items share the name metric.Other.
const maxItems = collectors.MaxNames

const nano = 1e9

// CounterID identifies a tally, or one item of a tally, within a Reader.
type CounterID uint16

// Counter reads a tally, or one item of a tally, from records.
type Counter struct {
	*collectors.Tally
	ID CounterID
}

type total struct {
	id     CounterID
	amount int64
}

type counterKey struct {
	tally *collectors.Tally
	item  string
}

// counters assigns the CounterIDs.
type counters struct {
	byKey map[counterKey]CounterID
	keys  []counterKey
	items map[*collectors.Tally][]string // in the order of their first events
}

// Counter returns the counter of a tally. The item is ignored if the tally has no items.
func (cs *counters) Counter(t *collectors.Tally, item string) Counter {
	if t.Item == nil {
		item = ""
	}
	id, known := cs.byKey[counterKey{t, item}]
	if !known {
		if cs.byKey == nil {
			cs.byKey = map[counterKey]CounterID{}
			cs.items = map[*collectors.Tally][]string{}
		}
		key := counterKey{t, strings.Clone(item)}
		id = CounterID(len(cs.keys))
		cs.byKey[key] = id
		cs.keys = append(cs.keys, key)
		cs.items[t] = append(cs.items[t], key.item)
	}
	return Counter{t, id}
}

// Items returns the items that a tally has had, in the order of their first events.
func (cs *counters) Items(t *collectors.Tally) []string { return slices.Clone(cs.items[t]) }

// ItemOf returns the item of a counter.
func (cs *counters) ItemOf(id CounterID) string { return cs.keys[id].item }

func (cs *counters) counterOf(t *collectors.Tally, f *session.Fact) Counter {
	if t.Item == nil {
		return cs.Counter(t, "")
	}
	item := t.Item(f)
	if _, known := cs.byKey[counterKey{t, item}]; !known && len(cs.items[t]) >= maxItems {
		item = metric.Other
	}
	return cs.Counter(t, item)
}

// Add adds an amount to a counter of the part.
func (p *Part) Add(id CounterID, amount int64) {
	for i := range p.totals {
		if p.totals[i].id == id {
			p.totals[i].amount += amount
			return
		}
	}
	p.totals = append(p.totals, total{id, amount})
}

// Merge adds the totals of another part.
func (p *Part) Merge(other *Part) {
	for _, t := range other.totals {
		p.Add(t.id, t.amount)
	}
}

// InUnit converts an amount of a tally to the unit of its KPI.
func InUnit(t *collectors.Tally, amount int64) float64 {
	if t.Billionths {
		return float64(amount) / nano
	}
	return float64(amount)
}

// InPart returns the amount that the events of a part add to the counter.
func (c Counter) InPart(p *Part) float64 {
	for _, t := range p.totals {
		if t.id == c.ID {
			return InUnit(c.Tally, t.amount)
		}
	}
	return 0
}

// AtEnd returns the amount that the outcome of a chat adds to the counter.
func (c Counter) AtEnd(record *Record) float64 {
	if c.OfEnd == nil {
		return 0
	}
	return InUnit(c.Tally, c.OfEnd(&record.End))
}

// In returns the amount that a whole record adds to the counter.
func (c Counter) In(record *Record) float64 {
	sum := c.AtEnd(record)
	for i := range record.Parts {
		sum += c.InPart(&record.Parts[i])
	}
	return sum
}

func amountOf(t *collectors.Tally, f *session.Fact) int64 {
	if t == nil || t.OfEvent == nil {
		return 0
	}
	return t.OfEvent(f)
}

// addTallies counts an event.
func (r *Reader) addTallies(c *Record, f *session.Fact) {
	previous := c.current
	part := r.route(c, f)
	for _, t := range r.Tallies {
		amount := amountOf(t, f)
		switch {
		case amount == 0:
		case t == repeatedMessages: // blames the release that left the previous message unanswered
			c.Parts[previous].Add(r.counterOf(t, f).ID, amount)
		default:
			c.Parts[part].Add(r.counterOf(t, f).ID, amount)
		}
	}
	r.addCase(c, f, part)
}

// addCase adds the case for an event, if the event contributes to the KPI that is itemized.
func (r *Reader) addCase(c *Record, f *session.Fact, part uint8) {
	numerator := amountOf(r.Itemize.Numerator, f)
	denominator := int8(amountOf(r.Itemize.Denominator, f))
	if numerator == 0 && denominator == 0 {
		return
	}
	message := uint32(maphash.String(r.seed, f.Message))
	// A further part of a message, or a changed rating, corrects the original case.
	if f.IsContinuation || f.ChangedFrom != 0 || f.PreviousCSAT != 0 {
		for i := len(c.Cases) - 1; i >= 0; i-- {
			if earlier := &c.Cases[i]; earlier.message == message {
				earlier.Numerator += numerator
				earlier.Denominator += denominator
				return
			}
		}
	}
	added := Case{
		At: f.Clock, Numerator: numerator, Denominator: denominator, Turn: c.Turn, Part: part, message: message,
		Counter: r.counterOf(r.Itemize.Denominator, f).ID,
	}
	switch f.Kind {
	case event.LLMCalled:
		added.Called = [2]uint32{r.Intern(DimensionValue{Provider, f.Provider, ""}), r.Intern(DimensionValue{Model, f.Model, ""})}
	case event.ToolCalled:
		added.Called[0] = r.Intern(DimensionValue{Tool, f.Tool, ""})
	}
	c.Cases = append(c.Cases, added)
}
