package reference

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Stream generates random NDJSON events for comparing the exporter with this reference
// implementation. The output is deterministic for a given seed and number of lines. It uses few
// bots, chats and users, so that events interact. Most lines are valid, and every rule in
// deploy/docs/reference/kpis.md is triggered occasionally.
func Stream(seed int64, lines int) []byte {
	return newGenerator(seed, false).stream(lines)
}

// HighCardinalityStream is like Stream, but the bots, channels, devices, browsers and agents exceed their
// cardinality limits.
func HighCardinalityStream(seed int64, lines int) []byte {
	return newGenerator(seed, true).stream(lines)
}

// generator produces random events. It keeps just enough state to hit time boundaries exactly.
type generator struct {
	*rand.Rand
	wide       bool
	calm       bool // if true, time jumps and late events are rarer, so that chats get longer
	stored     time.Time
	clockError time.Duration // clock error to add to the next line's stored time
	ids        []eventID     // IDs of earlier events
	chat       members       // bot, channel and chat of the previous event
}

func newGenerator(seed int64, wide bool) *generator {
	return &generator{
		Rand:   rand.New(rand.NewPCG(uint64(seed), 1)),
		wide:   wide,
		calm:   seed%2 == 0,
		stored: time.Date(2026, 2, 27, 22, 50, 0, 0, time.UTC),
	}
}

func (g *generator) stream(lines int) []byte {
	out := bytes.Buffer{}
	for i := range lines {
		if i > 0 {
			out.WriteByte('\n')
		}
		out.Write(g.line(i))
	}
	if g.chance(50) {
		out.WriteByte('\n')
	}
	return out.Bytes()
}

func (g *generator) chance(percent int) bool { return g.IntN(100) < percent }

func (g *generator) pick(values ...string) string { return values[g.IntN(len(values))] }

// quoted picks one of the values and encodes it as a JSON string.
func (g *generator) quoted(values ...string) string { return quote(g.pick(values...)) }

func quote(text string) string {
	quoted, err := json.Marshal(text)
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return string(quoted)
}

// member is a member of a JSON object. The value is already encoded.
type member struct{ name, value string }

type members []member

// maybeAdd appends a JSON object member with the given probability, in percent.
func (g *generator) maybeAdd(m *members, percent int, name, value string) {
	if g.chance(percent) {
		*m = append(*m, member{name, value})
	}
}

func (m members) without(name string) members {
	return slices.DeleteFunc(slices.Clone(m), func(one member) bool { return one.name == name })
}

// withoutRepeats removes JSON object members with duplicate names, and keeps the first of each.
func (m members) withoutRepeats() members {
	kept := members{}
	for _, one := range m {
		if !slices.ContainsFunc(kept, func(other member) bool { return other.name == one.name }) {
			kept = append(kept, one)
		}
	}
	return kept
}

func (m members) line() []byte { return []byte(m.json()) }

func (m members) json() string {
	parts := []string{}
	for _, one := range m {
		parts = append(parts, quote(one.name)+":"+one.value)
	}
	return "{" + strings.Join(parts, ",") + "}"
}

// line generates one message. About 10% of the messages are corrupted, covering every reason for
// rejection.
func (g *generator) line(i int) []byte {
	g.advanceTime()
	kind := g.kind()
	data := g.data(kind)
	envelope := g.envelope(i, kind)
	if i == 0 { // the first line must have a stored time, because it moves stream time away from 1970
		return append(envelope[:4], member{"storedtime", quote(g.timestamp(g.stored))}, member{"data", data.json()}).line()
	}
	line := append(envelope, member{"data", data.json()}).line()
	if !g.chance(10) {
		return line
	}
	switch g.IntN(8) {
	case 0:
		return line[:g.IntN(len(line))]
	case 1:
		return []byte(g.pick("", "[]", `{"specversion":"0.3"}`))
	case 2:
		return append(line, strings.Repeat(" ", 65536)...)
	}
	corrupted := data
	if g.chance(40) {
		corrupted = envelope[1:]
	}
	corrupted[g.IntN(len(corrupted))].value = g.pick("7", "7", `""`, "null", `"nowhere"`)
	return append(envelope, member{"data", data.json()}).line()
}

// advanceTime moves the stored time of the next event, usually forward by a small step. Sometimes
// it jumps past a chat timeout, midnight or a rolling window, and sometimes it moves backwards.
func (g *generator) advanceTime() {
	exact := []time.Duration{
		30 * time.Minute, time.Hour, 24 * time.Hour, 7 * 24 * time.Hour, 30 * 24 * time.Hour, 400 * 24 * time.Hour,
	}
	n := g.IntN(1000)
	if g.calm && g.chance(85) {
		n = g.IntN(800)
	}
	switch {
	case n < 100: // no change
	case n < 750:
		g.stored = g.stored.Add(time.Duration(g.IntN(20_000)) * time.Millisecond)
	case n < 900:
		g.stored = g.stored.Add(time.Duration(g.IntN(600)) * time.Second)
	case n < 940:
		g.stored = g.stored.Add(time.Duration(g.IntN(90)) * time.Minute)
	case n < 960:
		g.stored = g.stored.Add(-time.Duration(g.IntN(7200)) * time.Second)
	case n < 980:
		g.stored = g.stored.Add(time.Duration(g.IntN(26)) * time.Hour)
	case n < 985:
		g.stored = g.stored.Add(time.Duration(g.IntN(9*24)) * time.Hour)
	case n < 987:
		g.stored = g.stored.Add(time.Duration(g.IntN(32*24)) * time.Hour)
	case n < 988:
		g.stored = g.stored.Add(time.Duration(390*24+g.IntN(20*24)) * time.Hour)
	case n < 991: // the NATS server's clock is wrong for one line only
		g.clockError = time.Duration(g.IntN(500*24)) * time.Hour
	default:
		step := exact[g.IntN(len(exact)-1)]
		if g.chance(3) {
			step = exact[len(exact)-1]
		}
		g.stored = g.stored.Truncate(time.Minute).Add(step)
	}
}

// eventTime returns a random RFC 3339 event time. Relative to the stored time, it can be slightly
// earlier, much earlier or later. It can also be exactly at, or just beyond, the limits for
// plausible event times.
func (g *generator) eventTime() string {
	t := g.stored
	second := time.Second
	n := g.IntN(100)
	if g.calm && g.chance(85) {
		n = g.IntN(65)
	}
	switch {
	case n < 25:
	case n < 65:
		t = t.Add(-time.Duration(g.IntN(5000)) * time.Millisecond)
	case n < 75:
		t = t.Add(-time.Duration(g.IntN(3600)) * second)
	case n < 80:
		t = t.Add(-time.Duration(g.IntN(25*3600)) * second)
	case n < 88:
		t = t.Add(time.Duration(g.IntN(400)) * second)
	case n < 90:
		t = t.Add(-24 * time.Hour)
	case n < 92:
		t = t.Add(-24*time.Hour - 1)
	case n < 94:
		t = t.Add(5 * time.Minute)
	case n < 96:
		t = t.Add(5*time.Minute + 1)
	case n < 98:
		t = t.AddDate(-3, 0, 0)
	default:
		// Do not go further ahead. If the line has no storedtime, this time becomes the stream
		// time, and every chat times out at once until later events catch up.
		t = t.Add(30 * time.Hour)
	}
	return g.timestamp(t)
}

// timestamp formats t in UTC or with a random offset.
func (g *generator) timestamp(t time.Time) string {
	if g.chance(30) {
		t = t.In(time.FixedZone("", []int{7200, -12600, 20700, 50400}[g.IntN(4)]))
	}
	return t.Format(time.RFC3339Nano)
}

// envelope generates all CloudEvents attributes except data.
func (g *generator) envelope(i int, kind string) members {
	id := eventID{g.pick("/bots/a", "/bots/b", "urn:ü"), "e" + strconv.Itoa(i)}
	if len(g.ids) > 0 && g.chance(6) {
		id = g.ids[max(0, len(g.ids)-1-g.IntN(200))]
	}
	g.ids = append(g.ids, id)

	typ := "bot." + kind
	if g.chance(1) {
		typ = "bot.unheard"
	}
	m := members{
		{"specversion", `"1.0"`},
		{"id", quote(id.id)},
		{"source", quote(id.source)},
		{"type", quote(typ)},
	}
	if g.clockError > 0 || g.chance(90) {
		m = append(m, member{"storedtime", quote(g.timestamp(g.stored.Add(g.clockError)))})
		g.clockError = 0
	}
	if g.chance(75) {
		m = append(m, member{"time", quote(g.eventTime())})
	}
	return m
}

// number returns the prefix followed by a random number, such as "shop1". The number is below the
// first bound normally, and below the second bound when generating a HighCardinalityStream.
func (g *generator) number(prefix string, few, many int) string {
	if g.wide {
		return fmt.Sprint(prefix, g.IntN(many))
	}
	return fmt.Sprint(prefix, g.IntN(few))
}
