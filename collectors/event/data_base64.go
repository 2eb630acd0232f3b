package event

import (
	"encoding/base64"
	"strings"
)

// decodeBase64Data supports events that carry their data in the data_base64 attribute (CloudEvents
// JSON format, section 3.1). It does nothing if the event also has a data attribute, or if the
// content type is not JSON. If data_base64 does not decode to exactly one JSON value, it is marked
// as invalid, so that validation rejects the event.
func (d *Decoder) decodeBase64Data() {
	r := &d.raw
	encoded := r.get(fDataBase64)
	if encoded.kind != '"' || encoded.s == "" || !r.get(fData).isAbsent() || !isJSON(r.get(fDataContentType)) {
		return
	}
	root := r.root
	r.seen[fData] = false
	if data, ok := decodeBase64(encoded.s); !ok || !d.parser.parse(data, dataNames, r) {
		r.values[fDataBase64].kind = invalidKind
	} else {
		r.put(fData, rawValue{kind: r.root})
	}
	r.root = root
}

// decodeBase64 decodes standard base64. Unlike the standard library, it rejects line breaks (RFC
// 4648, section 3.1).
func decodeBase64(s string) ([]byte, bool) {
	if strings.ContainsAny(s, "\r\n") {
		return nil, false
	}
	b, err := base64.StdEncoding.DecodeString(s)
	return b, err == nil
}

// isJSON reports whether the datacontenttype v is a JSON media type. An absent content type implies
// JSON.
func isJSON(v rawValue) bool {
	if v.isEmpty() {
		return true
	}
	media, _, _ := strings.Cut(v.s, ";")
	media = strings.TrimRight(media, " \t")
	at := len(media) - len("/json")
	if v.kind != '"' || at < 0 {
		return false
	}
	separated := media[at] == '/' || media[at] == '+'
	return separated && strings.EqualFold(media[at+1:], "json")
}
