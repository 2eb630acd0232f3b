package receive

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// addTimestamp adds the arrival time to a valid event that has no time attribute, unless that would
// make the event too large. Without a time attribute, the exporter uses the JetStream timestamp.
// But after a day without events, the exporter distrusts that timestamp and would count the event
// at the time of the previous event.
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
