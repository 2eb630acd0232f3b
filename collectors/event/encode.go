package event

import (
	"encoding/json/jsontext"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// AppendJSON appends e to dst as a single-line, structured-mode CloudEvent. It does not validate e.
// The prefix corresponds to Config.TypePrefix and defaults to "bot.". The time is written in UTC,
// and invalid UTF-8 is replaced with U+FFFD. A field is omitted if it is empty, has its default
// value or does not apply to e's kind.
func (e *Event) AppendJSON(dst []byte, prefix string) []byte {
	if prefix == "" {
		prefix = DefaultTypePrefix
	}
	dst = append(dst, `{"specversion":"1.0","id":`...)
	dst = appendText(dst, e.ID)
	dst = append(dst, `,"source":`...)
	dst = appendText(dst, e.Source)
	dst = append(dst, `,"type":`...)
	dst = appendText(dst, prefix)
	dst = append(dst[:len(dst)-1], e.Kind.String()...)
	dst = append(dst, '"')
	if e.HasTime {
		dst = append(dst, `,"time":"`...)
		dst = time.Unix(0, e.Time).UTC().AppendFormat(dst, time.RFC3339Nano)
		dst = append(dst, '"')
	}
	if e.Version != "" {
		dst = appendText(append(dst, `,"`+VersionAttribute+`":`...), e.Version)
	}
	dst = append(dst, `,"data":`...)
	dst = e.AppendData(dst)
	return append(dst, '}')
}

// AppendSanitized appends e, the event that d has just decoded, with nothing but its known fields and a sanitized destination.
// It keeps the names of the unknown data fields, except those for message text, so that misspellings can still be found.
func (d *Decoder) AppendSanitized(dst []byte, e Event) []byte {
	e.Destination = SanitizeDestination(e.Destination)
	dst = e.AppendJSON(dst, d.prefix)
	dst = dst[:len(dst)-len("}}")]
	for _, u := range d.raw.unknown {
		m, isWellKnown := LookupMisnamed(e.Kind, u.key)
		isForText := isWellKnown && m.Field == ""
		isName := isPlain(strings.ToLower(u.key), "_-.") // A key can also be an email address or a phone number.
		if u.in != dataNames || isForText || !isName {
			continue
		}
		dst = appendText(append(dst, ','), u.key)
		dst = append(dst, `:""`...)
	}
	return append(dst, "}}"...)
}

// AppendData appends only the data object of e to dst. This is the payload of a binary-mode
// CloudEvent.
func (e *Event) AppendData(dst []byte) []byte {
	if int(e.Kind) >= numKinds {
		return append(dst, "{}"...)
	}
	return e.appendObject(dst, plans[e.Kind])
}

func (e *Event) appendObject(dst []byte, plan []step) []byte {
	dst = append(dst, '{')
	for _, s := range plan {
		f := &fields[s.field]
		if f.empty(e) {
			continue
		}
		if dst[len(dst)-1] != '{' {
			dst = append(dst, ',')
		}
		dst = append(dst, '"')
		dst = append(dst, f.Name...)
		dst = append(dst, '"', ':')
		switch f.Type {
		case TypeName, TypeLenient, TypeText, TypeCurrency:
			dst = appendText(dst, *f.text(e))
		case TypeBool:
			dst = strconv.AppendBool(dst, *f.flag(e))
		case TypeChoice:
			dst = appendText(dst, enumName(f.Values, *f.code(e)))
		case TypeScore, TypeScale:
			dst = strconv.AppendUint(dst, uint64(*f.code(e)), 10)
		case TypeTokens, TypeSeconds, TypeCost, TypeGrade:
			dst = appendFixedPoint(dst, *f.count(e), f.Type.fixedPoint().places)
		case TypeObject:
			dst = e.appendObject(dst, agentPlan)
		}
	}
	return append(dst, '}')
}

// IsSet reports whether e has a non-default value for f. It returns false if events of e's kind do
// not have the field. The field must be inside the event's data object.
func (f *Field) IsSet(e *Event) bool {
	isFalse := f.Type == TypeBool && !*f.flag(e)
	return f.On(e.Kind) && !f.empty(e) && !isFalse
}

// empty reports whether e has the zero or default value for f, so that the encoder can omit the
// field. The field must be inside the event's data object.
func (f *Field) empty(e *Event) bool {
	switch f.Type {
	case TypeName, TypeLenient, TypeText:
		return *f.text(e) == ""
	case TypeBool:
		return !*f.flag(e) && (f.present == nil || !*f.present(e))
	case TypeChoice:
		code := *f.code(e)
		return code == 0 || code == f.Default
	case TypeScore:
		return *f.code(e) == 0
	case TypeScale:
		return *f.code(e) == 0 || *f.code(e) == DefaultScale
	case TypeTokens, TypeSeconds, TypeCost, TypeGrade:
		if *f.count(e) != 0 {
			return false
		}
		return f.present == nil || !*f.present(e)
	case TypeCurrency:
		return *f.text(e) == "" || *f.text(e) == DefaultCurrency
	}
	return e.Agent == Agent{}
}

func appendText(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= utf8.RuneSelf {
			dst, _ = jsontext.AppendQuote(dst, s) // ignore the error, which only reports that invalid UTF-8 was replaced
			return dst
		}
	}
	dst = append(dst, '"')
	dst = append(dst, s...)
	return append(dst, '"')
}
