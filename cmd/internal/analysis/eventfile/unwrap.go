package eventfile

import (
	"bytes"
	"encoding/base64"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// read reads an object: an event, or a message that stands in it with its headers:
//
//	{"subject": "...", "headers": {"ce-id": "1", ...}, "data": {...}, "time": "..."}
//	{"message": {"subject": "...", "hdrs": "base64 of NATS/1.0 ...", "data": "base64", "time": "..."}}
//	{"Subject": "...", "Reply": "$JS.ACK...", "Header": {"ce-id": ["1"], ...}, "Data": "base64"}
//
// The second is what the API of JetStream answers (io.nats.jetstream.api.v1.stream_msg_get_response), the third what the nats
// CLI writes by sub --dump. Data may be base64, text or JSON in all. It reports false when the text is not one JSON object.
func read(text []byte) (m Message, ok bool) { return readObject(text, false) }

// readObject reads an object, which may stand in that of a message. No message stands in another: each would be read with all around it.
func readObject(text []byte, inMessage bool) (m Message, ok bool) {
	var e struct {
		SpecVersion jsontext.Value `json:"specversion"`
		StoredTime  jsontext.Value `json:"storedtime"`
		Time        jsontext.Value `json:"time"`
	}
	if json.Unmarshal(text, &e) != nil {
		return m, false
	}
	m = Message{Payload: text, Stored: firstTime(e.StoredTime, e.Time)}
	if bytes.IndexByte(text, '\n') >= 0 { // nobody publishes the line ends
		v := jsontext.Value(bytes.Clone(text))
		if v.Compact() == nil {
			m.Payload = v
		}
	}
	if e.SpecVersion == nil {
		m.unwrap(text, inMessage)
	}
	return m, true
}

// firstTime returns the first of the values that is a valid time, in Unix nanoseconds, or 0.
func firstTime(values ...jsontext.Value) int64 {
	for _, v := range values {
		var text string
		if len(v) > 0 && json.Unmarshal(v, &text) == nil {
			if t, ok := event.ParseTime(text); ok {
				return t
			}
		}
	}
	return 0
}

// unwrap takes a message out of the object that holds it with its headers. What is none stays as it is.
func (m *Message) unwrap(text []byte, inMessage bool) {
	var w struct {
		Message jsontext.Value `json:"message"`
		Hdrs    string         `json:"hdrs"`
		Headers jsontext.Value `json:"headers"`
		Header  jsontext.Value `json:"header"`
		Data    jsontext.Value `json:"data"`
		Reply   string         `json:"reply"`
	}
	err := json.Unmarshal(text, &w, json.MatchCaseInsensitiveNames(true))
	if w.Headers == nil {
		w.Headers = w.Header
	}
	switch {
	case err != nil:
		return
	case w.Message.Kind() == '{' && w.Data == nil && !inMessage:
		if inner, ok := readObject(w.Message, true); ok {
			*m = inner
		}
		return
	case w.Data == nil && w.Hdrs == "" && w.Headers.Kind() != '{': // with headers, it is a message without a payload
		return
	case w.Hdrs != "":
		block, err := base64.StdEncoding.DecodeString(w.Hdrs)
		if err != nil {
			return
		}
		m.Header = fromBlock(block)
	case w.Headers.Kind() == '{':
		m.Header = fromObject(w.Headers)
	}
	m.Payload = payload(w.Data)
	if m.Stored == 0 {
		m.Stored = delivered(w.Reply)
	}
}

// delivered returns when a message was stored, as its reply subject says:
// $JS.ACK.[<domain>.<account>.]<stream>.<consumer>.<delivered>.<stream seq>.<consumer seq>.<time>.<pending>
func delivered(reply string) int64 {
	parts, at := strings.Split(reply, "."), 7
	if len(parts) > 9 {
		at = 9
	}
	if parts[0] != "$JS" || len(parts) < at+2 {
		return 0
	}
	t, _ := strconv.ParseInt(parts[at], 10, 64)
	return t
}

// payload returns JSON as it is, and what stands in a string as text or base64.
func payload(data jsontext.Value) []byte {
	var text string
	if json.Unmarshal(data, &text) != nil {
		return data
	}
	if b, err := base64.StdEncoding.DecodeString(text); err == nil && !jsontext.Value(text).IsValid() {
		return b
	}
	return []byte(text)
}

// fromBlock reads the lines after NATS/1.0.
func fromBlock(block []byte) map[string][]string {
	header := map[string][]string{}
	_, lines, _ := strings.Cut(string(block), "\r\n")
	for line := range strings.SplitSeq(lines, "\r\n") {
		if name, value, ok := strings.Cut(line, ":"); ok {
			header[name] = append(header[name], strings.TrimSpace(value))
		}
	}
	return header
}

// fromObject reads texts, or lists of texts, by name.
func fromObject(object jsontext.Value) map[string][]string {
	var values map[string]jsontext.Value
	header := map[string][]string{}
	if json.Unmarshal(object, &values) != nil {
		return header
	}
	for name, v := range values {
		var one string
		var list []string
		if json.Unmarshal(v, &one) == nil {
			list = []string{one}
		} else if json.Unmarshal(v, &list) != nil {
			continue
		}
		header[name] = list
	}
	return header
}
