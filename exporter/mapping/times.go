package mapping

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// readings are the instants that a time can mean. They are equal unless the time has no zone.
type readings struct {
	utc   time.Time
	local time.Time // in the exporter's zone
	again time.Time // the second occurrence of the local time if the clocks were set back, and otherwise the same as local
}

func (r readings) isAmbiguous() bool { return !r.utc.Equal(r.local) }

// parseTime reads a Unix time, or a date with a time of day. It refuses placeholders such as 0, and dates such as 03/04/2026 whose order
// is unknown.
func parseTime(value any, zones *timetext.Resolver) (readings, bool) {
	text, ok := scalarText(value)
	if !ok {
		return readings{}, false
	}
	text = strings.TrimSpace(text)
	if number, ok := timetext.ScanNumber(text); ok {
		if t, _, ok := number.Unix(); ok {
			return readings{t, t, t}, true
		}
	}
	stamp, ok := timetext.Scan(text)
	if !ok || !stamp.HasClock {
		return readings{}, false
	}
	order := timetext.Unknown
	if stamp.Dotted {
		order = timetext.DayFirst
	}
	t, result := zones.Resolve(&stamp, order)
	r := readings{t, t, t}
	if !stamp.HasOffset && stamp.Zone == "" {
		stamp.Zone = "UTC"
		r.utc, _ = zones.Resolve(&stamp, order)
		if result == timetext.Repeated {
			r.again = zones.SecondOccurrence(t)
		}
	}
	hasInstant := result != timetext.NoSuchDate && result != timetext.UnknownZone
	return r, hasInstant && r.utc.Unix() >= timetext.MinUnix && r.utc.Unix() < timetext.MaxUnix
}

// chooseZone reads the times without a zone in UTC or in the exporter's zone, whichever is nearer to the stored time. The newest
// time decides for the whole message, because the first turns of a transcript can be hours old. The counting can still choose the
// earlier reading, because it knows the stream's other messages.
func (t *Translator) chooseZone(m *stream.Message) {
	var newest readings
	for i := range t.outputs {
		if r := t.outputs[i].time; r.isAmbiguous() && r.utc.After(newest.utc) {
			newest = r
		}
	}
	if !newest.isAmbiguous() {
		return
	}
	if m.Time == 0 {
		t.assumedUTC = true
		return
	}
	at := time.Unix(0, m.Time)
	chosen := nearer(at, newest.utc, nearer(at, newest.local, newest.again))
	choice := event.ZoneChoice{Delay: at.Sub(chosen)}
	if m.Cursor != nil {
		choice.Stream = m.Cursor.Parts[m.Cursor.Origin].Stream
	}
	for i := range t.outputs {
		out := &t.outputs[i]
		if !out.time.isAmbiguous() {
			continue
		}
		local := nearer(at, out.time.local, out.time.again)
		out.zone = choice
		out.zone.Earlier = min(local.UnixNano(), out.time.utc.UnixNano())
		if !chosen.Equal(newest.utc) {
			var buffer [len(time.RFC3339Nano)]byte
			copy(out.Payload[out.timeOffset:], appendTime(buffer[:0], local)) // Only digits change, so the new text fits exactly.
		}
	}
}

// nearer returns the time that is nearer to the stored time. A time that is clearly ahead of it loses, because a message can be
// hours late, but not hours early.
func nearer(stored, a, b time.Time) time.Time {
	const maxAhead = 30 * time.Minute // half of the smallest offset of a zone
	if a.After(b) {
		a, b = b, a
	}
	if b.Sub(stored) > maxAhead {
		return a
	}
	return b
}

func appendTime(dst []byte, t time.Time) []byte { return t.UTC().AppendFormat(dst, time.RFC3339Nano) }

// ZoneWarnings says if times were read as UTC only because their messages have no stored time.
func (t *Translator) ZoneWarnings() []string {
	if !t.assumedUTC {
		return nil
	}
	return []string{`times without a zone are read as UTC, because the file does not say when NATS stored the messages; if they are ` +
		`local, add the zone in the mapping, as in time: (.ts + " ` + t.zone.String() + `")`}
}
