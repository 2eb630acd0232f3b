package mapping

import (
	"encoding/json"
	"encoding/json/jsontext"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// fieldTypes has the type of each field by its name. Fields that share a name also share their JSON type.
var fieldTypes = func() map[string]event.Type {
	types := map[string]event.Type{event.VersionAttribute: event.TypeName}
	for _, f := range event.Fields() {
		if f.In != "" {
			types[f.Name] = f.Type
		}
	}
	return types
}()

func isAbsent(value any) bool { return value == nil || value == "" }

func isObject(value any) bool {
	_, ok := value.(map[string]any)
	return ok
}

// appendConverted appends a value in the JSON type of its field if the meaning is certain. It leaves other values for the decoder to
// reject.
func appendConverted(dst []byte, name string, value any) []byte {
	text, isScalar := scalarText(value)
	if !isScalar {
		return appendUnchanged(dst, value)
	}
	switch fieldTypes[name] {
	case event.TypeName, event.TypeText:
		switch name {
		case "chat", "user", "message":
			text = event.ShortenID(idText(value))
		case "bot", "segment", "id":
			text = idText(value)
		}
		return appendString(dst, text)
	case event.TypeScore, event.TypeScale, event.TypeTokens, event.TypeSeconds, event.TypeCost, event.TypeGrade:
		if number := jsontext.Value(strings.TrimSpace(text)); number.Kind() == '0' && number.IsValid() {
			return append(dst, number...)
		}
	case event.TypeBool:
		switch strings.ToLower(text) {
		case "true", "1":
			return append(dst, "true"...)
		case "false", "0":
			return append(dst, "false"...)
		}
	default:
	}
	return appendUnchanged(dst, value)
}

// errorType returns a valid value for the field error, or nil for success. Rejecting the event would hide exactly the failed calls.
func errorType(value any) any {
	switch v := value.(type) {
	case bool:
		if !v {
			return nil
		}
		return event.OtherError
	case map[string]any:
		if len(v) == 0 {
			return nil
		}
		return event.OtherError
	case []any:
		if !slices.ContainsFunc(v, isError) {
			return nil
		}
		return event.OtherError
	}
	text, _ := scalarText(value)
	if text == "0" && value != "0" {
		return nil
	}
	if len(text) > event.MaxName { // A stack trace could exceed the size limit of an event.
		return event.ErrorType(text)
	}
	return value
}

func isError(value any) bool { return !isAbsent(errorType(value)) }

// scalarText returns the text of a string or a number.
func scalarText(value any) (string, bool) {
	switch v := value.(type) {
	case string:
		return v, true
	case json.Number:
		return string(v), true
	case int:
		return strconv.Itoa(v), true
	case *big.Int:
		return v.String(), true
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64), !math.IsNaN(v) && !math.IsInf(v, 0)
	}
	return "", false
}

// idText is like scalarText, but gives a whole number the same text however it is written, such as 801, 801.0 or 8.01e2.
func idText(value any) string {
	text, _ := scalarText(value)
	if _, isNumber := value.(json.Number); !isNumber || !strings.ContainsAny(text, ".eE") {
		return text
	}
	if whole, fraction, _ := strings.Cut(text, "."); fraction != "" && strings.Trim(fraction, "0") == "" {
		return whole
	}
	const maxExact = 1 << 53
	n, err := strconv.ParseFloat(text, 64)
	if err == nil && strings.ContainsAny(text, "eE") && n == math.Trunc(n) && math.Abs(n) < maxExact {
		return strconv.FormatFloat(n, 'f', -1, 64)
	}
	return text
}

// appendUnchanged appends a value as JSON. It leaves out the content of objects and arrays, which no field accepts and which may be
// message text.
func appendUnchanged(dst []byte, value any) []byte {
	switch v := value.(type) {
	case string:
		return appendString(dst, v)
	case bool:
		return strconv.AppendBool(dst, v)
	case map[string]any:
		return append(dst, "{}"...)
	case []any:
		return append(dst, "[]"...)
	}
	if number, ok := scalarText(value); ok {
		return append(dst, number...)
	}
	return append(dst, "null"...) // like jq, for NaN
}

func appendString(dst []byte, text string) []byte {
	dst, _ = jsontext.AppendQuote(dst, text) // The error only says that invalid UTF-8 was replaced.
	return dst
}
