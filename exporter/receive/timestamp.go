package receive

import (
	"bytes"
	"slices"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"
)

// date writes into a valid event without a time when it arrived. Exporters doubt when such an event was stored if it follows a day of
// silence, and would count it at the time of the one before.
func (s *server) date(m *nats.Msg, structured bool, now time.Time) {
	at := now.UTC().Format(time.RFC3339Nano)
	if !structured {
		m.Header.Set("Ce-Time", at)
		return
	}
	d := jsontext.NewDecoder(bytes.NewReader(m.Data))
	_, _ = d.ReadToken()
	first := d.InputOffset()
	var with []byte
	if begin, end, null := member(d, "time"); null {
		with = slices.Concat(m.Data[:begin], []byte(`"`+at+`"`), m.Data[end:])
	} else {
		with = slices.Concat(m.Data[:first], []byte(`"time":"`+at+`",`), m.Data[first:])
	}
	if len(with) <= s.pricer.maxSize {
		m.Data = with
	}
}
