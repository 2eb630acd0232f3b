package receive

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
)

// splitObjects splits a JSON array or newline-delimited JSON into objects by matching brackets,
// which is five times as fast as parsing. It does not validate the objects, because the caller
// decodes them anyway. It returns false if it finds anything other than objects.
func splitObjects(body []byte) (all [][]byte, ok bool) {
	next := func(i int) int {
		for i < len(body) && isJSONSpace(body[i]) {
			i++
		}
		return i
	}
	i := next(0)
	inArray := i < len(body) && body[i] == '['
	if inArray {
		i = next(i + 1)
	}
	for i < len(body) && body[i] == '{' {
		end := objectEnd(body, i)
		if end < 0 {
			return nil, false
		}
		all = append(all, body[i:end])
		i = next(end)
		if !inArray {
			continue
		}
		switch {
		case i < len(body) && body[i] == ',':
			i = next(i + 1)
			if i == len(body) || body[i] != '{' {
				return nil, false
			}
		case i < len(body) && body[i] == ']':
			return all, next(i+1) == len(body)
		default:
			return nil, false
		}
	}
	return all, !inArray && i == len(body) && len(all) > 0
}

// objectEnd returns the offset just past the object that starts at offset i, or -1 if the object is
// incomplete.
func objectEnd(body []byte, i int) int {
	depth := 0
	for ; i < len(body); i++ {
		switch body[i] {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
			if depth == 0 {
				return i + 1
			}
		case '"':
			for i++; i < len(body) && body[i] != '"'; i++ {
				if body[i] == '\\' {
					i++
				}
			}
		}
	}
	return -1
}

// splitJSON returns the values in a JSON array or in newline-delimited JSON. It returns invalid
// JSON as a single value.
func splitJSON(body []byte) (values [][]byte) {
	if values, ok := splitObjects(body); ok {
		return values
	}
	return splitStrict(body)
}

func splitStrict(body []byte) (values [][]byte) {
	for d := jsontext.NewDecoder(bytes.NewReader(body)); ; {
		switch d.PeekKind() {
		case '[', ']':
			if _, err := d.ReadToken(); err != nil { // an unmatched bracket, or nesting that is too deep
				return [][]byte{body}
			}
		case 0:
			if _, err := d.ReadToken(); !errors.Is(err, io.EOF) || d.InputOffset() == 0 {
				return [][]byte{body}
			}
			return values
		default:
			v, err := d.ReadValue()
			if err != nil {
				return [][]byte{body}
			}
			end := d.InputOffset()
			values = append(values, body[end-int64(len(v)):end])
		}
	}
}

func isJSONSpace(c byte) bool { return c == ' ' || c == '\n' || c == '\r' || c == '\t' }
