package span

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	common "go.opentelemetry.io/proto/otlp/common/v1"
	resource "go.opentelemetry.io/proto/otlp/resource/v1"
	trace "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// listKeys holds the JSON keys of the three nested lists in an OTLP request: resources, scopes and
// records.
type listKeys [3]string

// eachInJSON passes every span or log record of an OTLP/JSON request to the callback. It holds only
// one record in memory at a time, unless records precede their resource or scope.
func (d *Decoder) eachInJSON(in io.Reader, names listKeys, each func(record jsontext.Value, scope string, from *Resource) error) error {
	texts := newRecordLimiter(in)
	defer texts.release()
	reader := jsontext.NewDecoder(texts, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	value := func() (jsontext.Value, error) {
		texts.recordBytes = 0
		v, err := reader.ReadValue()
		if err == nil { // replace invalid UTF-8, so that it affects only the string that contains it
			v, err = jsontext.AppendFormat(nil, v, jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
		}
		return v, err
	}
	part := func(m proto.Message) error {
		v, err := value()
		if err == nil {
			err = unmarshal(v, m)
		}
		return err
	}
	q := recordQueue{total: &d.heldBytes, decode: func(record []byte, scope string, from *Resource) error { return each(record, scope, from) }}
	defer q.discard()
	for {
		texts.recordBytes = math.MinInt
		depth := reader.StackDepth()
		kind := reader.PeekKind()
		if depth%2 == 0 || kind == '}' { // inside a list, at the end of an object, or at the top level
			switch {
			case depth == 2*len(names) && kind == '{':
				v, err := value()
				if err == nil {
					err = q.add(v)
				}
				if err != nil {
					return err
				}
				continue
			default:
				if err := q.atJSONBracket(depth, kind); err != nil {
					return err
				}
			}
			t, err := reader.ReadToken()
			switch {
			case errors.Is(err, io.EOF) && depth == 0 && reader.InputOffset() > 0:
				return nil
			case err != nil:
				return err
			case strings.IndexByte("{}]", byte(t.Kind())) < 0:
				return errWrongSignal
			}
			continue
		}
		t, err := reader.ReadToken()
		if err != nil {
			return err
		}
		level := depth / 2
		name := t.String()
		switch kind := reader.PeekKind(); {
		case sameName(name, names[level]):
			if kind == '[' {
				_, err = reader.ReadToken()
			} else {
				err = reader.SkipValue()
				if err == nil && kind != 'n' {
					err = malformed("invalid OTLP request: %s must be an array", name)
				}
			}
		case level == 0:
			err = Misrouted(name)
			if err == nil {
				err = reader.SkipValue()
			}
		case level == 1 && name == "resource":
			attrs := &resource.Resource{}
			err = part(attrs)
			q.mergeResource(d.attributesOf(attrs.Attributes, ""))
		case level == 2 && name == "scope":
			attrs := &common.InstrumentationScope{}
			err = part(attrs)
			*q.scope = cmp.Or(attrs.Name, *q.scope)
		default:
			err = reader.SkipValue()
		}
		if err != nil {
			return err
		}
	}
}

// atJSONBracket starts or ends a resource entry or scope entry, given the kind of the next token and its depth.
func (q *recordQueue) atJSONBracket(depth int, kind jsontext.Kind) error {
	switch {
	case depth == 2 && kind == '{':
		q.startResource()
	case depth == 4 && kind == '{':
		q.startScope()
	case depth == 5:
		return q.endScope()
	case depth == 3:
		return q.flush()
	}
	return nil
}

// unmarshal decodes part of a request. It drops invalid attributes, events and fields individually
// instead of failing.
func unmarshal(v jsontext.Value, m proto.Message) error {
	strictly := func(v jsontext.Value) error {
		proto.Reset(m)
		return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(v, m)
	}
	err := strictly(v)
	var fields map[string]jsontext.Value
	if err == nil || json.Unmarshal(v, &fields, jsontext.AllowDuplicateNames(true)) != nil {
		return err
	}
	text := func(v any) jsontext.Value {
		b, _ := json.Marshal(v) // cannot fail: v consists of valid JSON values
		return b
	}
	for name, v := range fields {
		if strictly(text(map[string]any{name: v})) == nil {
			continue
		}
		var list []jsontext.Value
		if json.Unmarshal(v, &list) != nil {
			delete(fields, name)
			continue
		}
		fields[name] = text(slices.DeleteFunc(list, func(v jsontext.Value) bool { return strictly(text(map[string]any{name: []any{v}})) != nil }))
	}
	return strictly(text(fields))
}

// spanOf converts a span that protojson has decoded.
func (d *Decoder) spanOf(s *trace.Span, scope string, from *Resource, encode func(dst, id []byte) []byte) *Span {
	in := from.newSpan(scope)
	in.id = idOf(s.TraceId, s.SpanId, encode)
	in.parent = idOf(s.TraceId, s.ParentSpanId, encode)
	in.name = s.Name
	in.spanKind = s.Kind
	in.remote = s.Flags&isRemote != 0
	in.start = s.StartTimeUnixNano
	in.end = s.EndTimeUnixNano
	selector := d.forSpan(in, nil)
	in.status = s.Status.GetCode()
	in.attrs = selector.selectFrom(s.Attributes)
	in.noteTraceState(s.TraceState)
	in.noteStatusMessage(s.Status.GetMessage())
	for _, e := range s.Events {
		in.addEvent(spanEvent{e.Name, e.TimeUnixNano, d.attributesOf(e.Attributes, scope)})
	}
	in.adoptEventUsage()
	for _, l := range s.Links {
		in.addLink(idOf(l.TraceId, l.SpanId, encode))
	}
	return in
}

// attributesOf selects the attributes of a resource, span event or log record.
func (d *Decoder) attributesOf(list []*common.KeyValue, scope string) attributes {
	selector := attributeSelector{Decoder: d, anyName: scope == logfireFeedback}
	return selector.selectFrom(list)
}

func (sel *attributeSelector) selectFrom(list []*common.KeyValue) attributes {
	for _, from := range list {
		var a attribute
		use := sel.selectName(&a, []byte(from.Key))
		if !use.needsValue() {
			continue
		}
		switch v := from.GetValue().GetValue().(type) { // maps and byte strings are not used
		case *common.AnyValue_StringValue:
			a.text = strings.ToValidUTF8(v.StringValue, "\uFFFD")
			a.kind = isText
		case *common.AnyValue_IntValue:
			a.integer = v.IntValue
			a.kind = isInteger
		case *common.AnyValue_DoubleValue:
			a.number = v.DoubleValue
			a.kind = isNumber
		case *common.AnyValue_BoolValue:
			a.kind = isBool
			if v.BoolValue {
				a.integer = 1
			}
		case *common.AnyValue_ArrayValue:
			if values := v.ArrayValue.GetValues(); len(values) > 0 {
				a.text = strings.ToValidUTF8(values[0].GetStringValue(), "\uFFFD")
				a.kind = isText
				a.isList = true
			}
		}
		sel.add(a, use)
	}
	return sel.finish()
}

// hexOfJSON appends the hex form of an ID that protojson has decoded. OTLP's JSON encodes IDs in
// hex, but protojson decodes them as base64. Hex digits are valid base64, so encoding the bytes as
// base64 restores the original text.
func hexOfJSON(dst, id []byte) []byte {
	begin := len(dst)
	dst = base64.StdEncoding.AppendEncode(dst, id)
	copy(dst[begin:], bytes.ToLower(dst[begin:]))
	return dst
}
