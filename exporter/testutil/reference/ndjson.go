package reference

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Message is one message in a stream. If it has no header, the payload is a structured CloudEvent.
type Message struct {
	Stored  time.Time
	Header  map[string][]string
	Payload []byte

	// Change, if positive, makes this entry switch to other settings instead of being a message. It
	// is a 1-based index into the alternative Options that are passed to [ComputeMessages].
	Change int
}

// TickHeader is the header that marks an empty message as a tick, which only advances stream time.
const TickHeader = "Bot-Tick"

// Messages converts NDJSON to messages, and assigns stored times as the replay command does. A
// malformed line gets the stored time of the previous line.
func Messages(ndjson []byte) []Message {
	messages := []Message{}
	before := time.Unix(0, 0).UTC()
	for _, line := range Lines(ndjson) {
		var reject *event.Reject
		err := event.NewDecoder(event.Config{}).Decode(nil, line, new(event.Event))
		if !errors.As(err, &reject) || reject.Reason != event.Malformed {
			before = StoredTime(line, before)
		}
		messages = append(messages, Message{Stored: before, Payload: line})
	}
	return messages
}

// Lines splits NDJSON into lines. The final newline is optional.
func Lines(ndjson []byte) [][]byte {
	if len(ndjson) == 0 {
		return nil
	}
	return bytes.Split(bytes.TrimSuffix(ndjson, []byte("\n")), []byte("\n"))
}

// StoredTime returns the time at which an NDJSON line counts as stored. This is the line's
// "storedtime" attribute, or else its "time" attribute. If neither is a valid timestamp, StoredTime
// returns its second argument, the stored time of the previous line.
func StoredTime(line []byte, before time.Time) time.Time {
	var envelope map[string]jsontext.Value
	if json.Unmarshal(line, &envelope) != nil {
		return before
	}
	for _, attribute := range []string{"storedtime", "time"} {
		var text string
		if json.Unmarshal(envelope[attribute], &text) != nil {
			continue
		}
		if nanos, ok := event.ParseTime(text); ok {
			return time.Unix(0, nanos).UTC()
		}
	}
	return before
}
