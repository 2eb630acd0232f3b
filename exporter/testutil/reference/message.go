package reference

import (
	"bytes"
	"errors"
	"time"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Message is one message of a stream. Without a header it is a structured event.
type Message struct {
	Stored  time.Time
	Header  map[string][]string
	Payload []byte

	// Change is no message: from here on, the later settings of that number hold, from 1.
	Change int
}

// TickHeader on a message without payload makes it a tick.
const TickHeader = "Bot-Tick"

// Messages gives the lines of NDJSON the stored times that the replay command gives them: a line that is malformed has that of the
// one before.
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

// Lines cuts NDJSON into lines; what follows the last line feed is a line unless it is empty.
func Lines(ndjson []byte) [][]byte {
	if len(ndjson) == 0 {
		return nil
	}
	return bytes.Split(bytes.TrimSuffix(ndjson, []byte("\n")), []byte("\n"))
}

// StoredTime of a line: the attribute storedtime, else time, else that of the line before. One that is no time is as if absent.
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
