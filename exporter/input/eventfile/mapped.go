package eventfile

import (
	"bytes"
	"encoding/json/v2"
	"errors"
	"io"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// ReadForeign calls f with each message in a file of the bots' own JSON, and with the line on which the message starts. An array is one
// message, unless it is the whole file and the decoder's program needs it split. A message has a subject, headers and a time only if the
// nats CLI has saved it.
func ReadForeign(in io.Reader, d *mapping.Decoder, f func(line int, m *stream.Message) error) error {
	var consumed bytes.Buffer
	mode, err := chooseArrayMode(io.TeeReader(in, &consumed), d)
	if err != nil {
		return err
	}
	s := newScanner(io.MultiReader(&consumed, in))
	s.foreign = true
	if mode != wholeArray {
		_ = s.enterArray() // chooseArrayMode has read these bytes before
	}
	var count uint64
	return s.each(func(raw Message) error {
		count++
		if mode == wrapElements && s.inArray {
			raw.Payload = arrayOf(raw.Payload)
		}
		m := unwrapSaved(raw.Payload)
		m.Seq = count
		return f(raw.Line, &m)
	})
}

// DecodeMapped is like Decode for a file of the bots' own JSON, which the decoder's mapping translates.
func DecodeMapped(in io.Reader, d *mapping.Decoder, clock *Clock, f func(*Decoded) error) error {
	var next Decoded
	return ReadForeign(in, d, func(_ int, m *stream.Message) error {
		d.Reset()
		results := d.Decode(m)
		for i := range results {
			next = Decoded{HasStoredTime: m.Time != 0, Event: results[i].Event, Reject: results[i].Reject}
			isIgnored := next.Reject == nil && next.Event.IsTick()
			if isIgnored && !next.HasStoredTime {
				next.Stored = clock.last // The warnings about times must not count the message.
			} else {
				next.Stored = clock.Stored(Message{Stored: m.Time}, &next.Event, next.Reject)
			}
			if err := f(&next); err != nil {
				return err
			}
		}
		return nil
	})
}

// YieldsEvent reads a file up to the first valid event that the decoder's program yields, and reports whether there is one.
func YieldsEvent(in io.Reader, d *mapping.Decoder) (bool, error) {
	found := errors.New("found an event")
	err := ReadForeign(in, d, func(_ int, m *stream.Message) error {
		if len(validEvents(d, *m)) > 0 {
			return found
		}
		return nil
	})
	if errors.Is(err, found) {
		return true, nil
	}
	return false, err
}

// unwrapSaved returns the message inside the output of "nats sub --dump" or "nats stream get --json". Any other text is a message itself.
// It is stricter than parseMessage, because the bots' own messages often have keys such as data and message.
func unwrapSaved(text []byte) stream.Message {
	var dumped struct {
		Subject string
		Reply   *string
		Header  map[string][]string
		Data    []byte
	}
	if bytes.Contains(text, []byte(`"Reply"`)) && json.Unmarshal(text, &dumped) == nil && dumped.Subject != "" && dumped.Reply != nil {
		_, stored := parseReply(*dumped.Reply)
		return stream.Message{Subject: dumped.Subject, Time: stored, Header: dumped.Header, Data: dumped.Data}
	}
	var stored struct {
		Subject string    `json:"subject"`
		Seq     uint64    `json:"seq"`
		Hdrs    []byte    `json:"hdrs"`
		Data    []byte    `json:"data"`
		Time    time.Time `json:"time"`
	}
	if !bytes.Contains(text, []byte(`"seq"`)) || json.Unmarshal(text, &stored, json.RejectUnknownMembers(true)) != nil {
		return stream.Message{Data: text}
	}
	if stored.Subject == "" || stored.Time.IsZero() || stored.Data == nil {
		return stream.Message{Data: text}
	}
	return stream.Message{Subject: stored.Subject, Time: stored.Time.UnixNano(), Header: parseHeaderBlock(stored.Hdrs), Data: stored.Data}
}
