package eventfile

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// parseMessage parses a JSON object that is either an event or an envelope around a message and its headers:
//
//	{"subject": "...", "headers": {"ce-id": "1", ...}, "data": {...}, "time": "..."}
//	{"message": {"subject": "...", "hdrs": "base64 of NATS/1.0 ...", "data": "base64", "time": "..."}}
//	{"Subject": "...", "Reply": "$JS.ACK...", "Header": {"ce-id": ["1"], ...}, "Data": "base64"}
//
// The second form is the response of the JetStream API (io.nats.jetstream.api.v1.stream_msg_get_response), and the third is the
// output of "nats sub --dump". In every form, the data may be base64, text or JSON. It returns false if text is not one JSON object.
func parseMessage(text []byte) (m Message, ok bool) { return parseObject(text, false) }

// parseObject implements parseMessage. inMessage is true if text is the "message" field of an
// envelope. Deeper nesting is not unwrapped, because each level would parse all inner levels again.
func parseObject(text []byte, inMessage bool) (m Message, ok bool) {
	var e struct {
		SpecVersion jsontext.Value `json:"specversion"`
		StoredTime  jsontext.Value `json:"storedtime"`
		Time        jsontext.Value `json:"time"`
	}
	if json.Unmarshal(text, &e) != nil {
		return m, false
	}
	m = Message{Payload: text, Stored: firstTime(e.StoredTime, e.Time), HasStoredTime: firstTime(e.StoredTime) != 0}
	if bytes.IndexByte(text, '\n') >= 0 { // compact pretty-printed JSON, as it would have been published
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

// unwrap replaces m with the message inside the envelope text. If text is not an envelope, m is
// unchanged.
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
		if inner, ok := parseObject(w.Message, true); ok {
			*m = inner
		}
		return
	// An object with neither data nor headers is not an envelope. Headers alone are enough, because
	// a message may have no payload.
	case w.Data == nil && w.Hdrs == "" && w.Headers.Kind() != '{':
		return
	case w.Hdrs != "":
		block, err := base64.StdEncoding.DecodeString(w.Hdrs)
		if err != nil {
			return
		}
		m.Header = parseHeaderBlock(block)
	case w.Headers.Kind() == '{':
		m.Header = parseHeaderObject(w.Headers)
	}
	m.Payload = decodePayload(w.Data)
	if m.Stored == 0 {
		_, m.Stored = parseReply(w.Reply)
	}
	m.HasStoredTime = m.Stored != 0
}

// parseReply returns the stream and the stored time from a JetStream reply subject, or zero values if reply does not have this form:
//
//	$JS.ACK.[<domain>.<account>.]<stream>.<consumer>.<delivered>.<stream seq>.<consumer seq>.<time>.<pending>
func parseReply(reply string) (stream string, stored int64) {
	parts := strings.Split(reply, ".")
	at := 7
	if len(parts) > 9 {
		at = 9
	}
	if parts[0] != "$JS" || len(parts) < at+2 {
		return "", 0
	}
	stored, _ = strconv.ParseInt(parts[at], 10, 64)
	return parts[at-5], stored
}

// decodePayload returns the payload in an envelope's data field. A string is decoded from base64 if
// it is valid base64 but not valid JSON, and is otherwise returned as text. Other JSON values are
// returned unchanged.
func decodePayload(data jsontext.Value) []byte {
	var text string
	if json.Unmarshal(data, &text) != nil {
		return data
	}
	if b, err := base64.StdEncoding.DecodeString(text); err == nil && !jsontext.Value(text).IsValid() {
		return b
	}
	return []byte(text)
}

// parseHeaderBlock parses a raw NATS header block, skipping the NATS/1.0 line.
func parseHeaderBlock(block []byte) map[string][]string {
	header := map[string][]string{}
	_, lines, _ := strings.Cut(string(block), "\r\n")
	for line := range strings.SplitSeq(lines, "\r\n") {
		if name, value, ok := strings.Cut(line, ":"); ok {
			header[name] = append(header[name], strings.TrimSpace(value))
		}
	}
	return header
}

// parseHeaderObject parses a JSON object that maps header names to strings or lists of strings.
func parseHeaderObject(object jsontext.Value) map[string][]string {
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
