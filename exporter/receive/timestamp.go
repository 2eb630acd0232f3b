package receive

import (
	"bytes"
	"slices"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"
)

// addTimestamp sets the time of a valid event that has no time to now, unless the event would
// become too large. Without a time, the exporter falls back on the JetStream timestamp. It
// distrusts that timestamp after a day without events, and would count the event at the time of the
// previous event.
func (s *server) addTimestamp(m *nats.Msg, structured bool, now time.Time) {
	at := now.UTC().Format(time.RFC3339Nano)
	if !structured {
		m.Header.Set("Ce-Time", at)
		return
	}
	d := jsontext.NewDecoder(bytes.NewReader(m.Data))
	_, _ = d.ReadToken()
	first := d.InputOffset()
	var patched []byte
	if begin, end, null := findMember(d, "time"); null {
		patched = slices.Concat(m.Data[:begin], []byte(`"`+at+`"`), m.Data[end:])
	} else {
		patched = slices.Concat(m.Data[:first], []byte(`"time":"`+at+`",`), m.Data[first:])
	}
	if len(patched) <= s.pricer.maxSize {
		m.Data = patched
	}
}
