package span

import (
	"bytes"
	"encoding/binary"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
)

// savedRequest is an OTLP trace request in a file.
type savedRequest struct {
	body []byte
	line int // the line on which a JSON request begins; 0 for protobuf
}

// describe rewords a decoding error, which is written for the sender of an HTTP request, for the reader of a file.
func (r savedRequest) describe(err error) error {
	if cause := errors.Unwrap(err); cause != nil {
		err = cause
	}
	if r.line == 0 {
		return MalformedError{"the file is cut off or is not an OTLP trace file in protobuf: " + err.Error(), err}
	}
	return MalformedError{fmt.Sprintf("line %d has invalid OTLP traces: %v", r.line, err), err}
}

// splitRequests returns the trace requests in a file.
func splitRequests(saved []byte) (requests []savedRequest, err error) {
	saved, err = convertToOTLP(saved)
	switch {
	case err != nil:
		return nil, err
	case !isProtobuf(saved):
		return splitJSONRequests(saved)
	case saved[0] != 0:
		return []savedRequest{{body: saved}}, nil
	}
	for len(saved) >= 4 {
		size := min(uint64(binary.BigEndian.Uint32(saved)), uint64(len(saved)-4))
		requests = append(requests, savedRequest{body: saved[4 : 4+size]})
		saved = saved[4+size:]
	}
	return requests, nil
}

// splitJSONRequests returns the requests in a JSON array or in a sequence of JSON objects. It skips metrics and logs.
func splitJSONRequests(saved []byte) (requests []savedRequest, err error) {
	d := jsontext.NewDecoder(bytes.NewBuffer(saved), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	line := 1
	counted := 0
	for {
		var body jsontext.Value
		if kind := d.PeekKind(); kind == '[' || kind == ']' {
			_, err = d.ReadToken()
		} else {
			body, err = d.ReadValue()
		}
		switch {
		case errors.Is(err, io.EOF) && requests == nil:
			return nil, malformed("the file contains no traces; OpenTelemetry metrics and logs cannot be checked")
		case errors.Is(err, io.EOF):
			return requests, nil
		case err != nil:
			return nil, describeSyntaxError(saved, err)
		case body != nil && !isOtherSignal(firstKey(body)):
			end := int(d.InputOffset())
			begin := end - len(body)
			line += bytes.Count(saved[counted:begin], []byte("\n"))
			counted = begin
			requests = append(requests, savedRequest{saved[begin:end], line})
		}
	}
}

// describeSyntaxError names the line at which a file stops being valid JSON.
func describeSyntaxError(saved []byte, err error) error {
	saved = bytes.TrimRight(saved, " \t\r\n")
	offset := len(saved)
	if syntax := (*jsontext.SyntacticError)(nil); errors.As(err, &syntax) && !errors.Is(err, io.ErrUnexpectedEOF) {
		offset = min(offset, int(syntax.ByteOffset))
		err = syntax.Err
	}
	line := 1 + bytes.Count(saved[:offset], []byte("\n"))
	if offset == len(saved) {
		return malformed("line %d is cut off; remove the incomplete request, or copy the file again after it has been written", line)
	}
	return malformed("line %d is not valid JSON: %v", line, err)
}

// firstKey returns the first key of a JSON object, or "".
func firstKey(object []byte) string {
	d := jsontext.NewDecoder(bytes.NewReader(object))
	_, _ = d.ReadToken() // an error recurs in the next call
	if t, err := d.ReadToken(); err == nil && t.Kind() == '"' {
		return t.String()
	}
	return ""
}

// isOtherSignal reports whether a top-level JSON key belongs to an OTLP request without traces.
func isOtherSignal(key string) bool {
	return sameName(key, "resourceMetrics") || sameName(key, "resourceLogs") || sameName(key, "resourceProfiles")
}

// IsTraces reports whether the first bytes of a file look like saved OTLP trace requests, in JSON
// or protobuf. A JSON file may begin with metrics or logs, because a Collector can write all signals to one file.
func IsTraces(begin []byte) bool {
	if isProtobuf(begin) {
		return true
	}
	d := jsontext.NewDecoder(bytes.NewReader(begin))
	for {
		switch t, err := d.ReadToken(); {
		case err != nil:
			return false
		case t.Kind() == '"':
			return sameName(t.String(), "resourceSpans") || isOtherSignal(t.String()) || detectFormat(t.String(), begin) != nil
		case t.Kind() != '{' && t.Kind() != '[':
			return false
		}
	}
}

// isProtobuf reports whether the first bytes of a file look like OTLP protobuf. Unlike text,
// protobuf contains control characters. It also starts with the tag of the first resource, possibly
// after a four-byte length that the Collector's file exporter adds.
func isProtobuf(begin []byte) bool {
	const resource = '\n'
	if !bytes.ContainsFunc(begin, func(r rune) bool { return r < '\t' }) {
		return false
	}
	followsLength := len(begin) > 4 && begin[0] == 0 && begin[4] == resource
	return begin[0] == resource || followsLength
}

// ReadSaved decodes a file of saved trace requests, and passes the spans of each request to the callback.
func (d *Decoder) ReadSaved(saved []byte, each func([]*Span)) error {
	requests, err := splitRequests(saved)
	if err != nil {
		return err
	}
	for _, request := range requests {
		var spans []*Span
		isJSON := request.line > 0
		err := d.Spans(bytes.NewReader(request.body), isJSON, func(s *Span) error {
			spans = append(spans, s)
			return nil
		})
		if err != nil {
			return request.describe(err)
		}
		each(spans)
	}
	return nil
}
