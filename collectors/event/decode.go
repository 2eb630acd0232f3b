package event

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// Config is what an operator may set about decoding. The zero value has the defaults.
type Config struct {
	TypePrefix string // what stands before the kind in the attribute type; "bot." when empty
	MaxSize    int    // limit of a payload in bytes; 64 KiB when not positive
}

// Defaults of Config.
const (
	DefaultTypePrefix = "bot."
	DefaultMaxSize    = 64 << 10
)

// Decoder turns messages into events. It keeps nothing from one message to the next but scratch space; it is not safe
// for concurrent use.
type Decoder struct {
	prefix  string
	maxSize int
	header  attributes
	raw     raw
	slow    slowParser
}

// NewDecoder returns a decoder. It panics on no value of c.
func NewDecoder(c Config) *Decoder {
	d := &Decoder{prefix: c.TypePrefix, maxSize: c.MaxSize}
	if d.prefix == "" {
		d.prefix = DefaultTypePrefix
	}
	if d.maxSize <= 0 {
		d.maxSize = DefaultMaxSize
	}
	return d
}

// Decode fills e from one NATS message: a CloudEvent in structured mode, or in binary mode where header says so (see
// the package comment). header may be nil and is a nats.Header otherwise. Every error is a *Reject; e is undefined then.
// Of a tick it makes an event of no kind.
//
// An event without escapes in its strings, nested unknown fields or more than 8 unknown fields in one object is decoded
// without allocation. The strings of e may alias header and payload, which must not be changed as long as e is in use.
func (d *Decoder) Decode(header map[string][]string, payload []byte, e *Event) error {
	*e = Event{}
	// Not "return d.decode(...)": a nil *Reject in an error is not nil.
	if r := d.decode(header, payload, e); r != nil {
		return r
	}
	return nil
}

func (d *Decoder) decode(header map[string][]string, payload []byte, e *Event) *Reject {
	switch {
	case len(payload) > d.maxSize:
		return &Reject{Reason: TooLarge}
	case isTick(header, payload):
		return nil
	}
	d.raw.seen, d.raw.unknown, d.raw.slow = 0, d.raw.unknown[:0], false
	switch d.header.read(header) {
	case inStructured:
		if !d.parse(payload, attributeNames) {
			return &Reject{Reason: Malformed}
		}
		d.unpack()
	case inBinary:
		if len(payload) > 0 { // an empty one is no data, not empty data
			if !d.parse(payload, dataNames) {
				return &Reject{Reason: Malformed}
			}
			d.raw.put(fData, value{kind: d.raw.root})
		}
		d.raw.root = '{'
		d.header.put(&d.raw)
	case inBatch:
		if !d.parse(payload, attributeNames) {
			return &Reject{Reason: Malformed}
		}
		d.raw.root = 0
	}
	r := d.raw.validate(d.prefix, e)
	if r != nil && r.Reason == UnknownType && d.raw.get(fType).s == DeadLetter {
		if told := refusal(payload); told != nil {
			return told
		}
	}
	return r
}

// parse adds the values of a payload to raw. It reports false for a malformed one.
func (d *Decoder) parse(payload []byte, scope *names) bool {
	seen := d.raw.seen
	if parseFast(payload, scope, &d.raw) {
		return true
	}
	d.raw.seen, d.raw.slow = seen, true
	return d.slow.parse(payload, scope, &d.raw)
}

// Shape appends what tells which keys the last message had, whatever their values: those of fields that are not null, and the
// unknown ones with the object they stand in. It returns nil for messages that are seldom alike, such as those with escapes.
func (d *Decoder) Shape(dst []byte) []byte {
	if d.raw.slow {
		return nil
	}
	there := d.raw.seen
	for rest := there; rest != 0; rest &= rest - 1 {
		if f := bits.TrailingZeros64(rest); d.raw.values[f].isNone() {
			there &^= 1 << f
		}
	}
	scopes := []*names{attributeNames, dataNames, agentNames}
	dst = binary.LittleEndian.AppendUint64(dst, there)
	for _, u := range d.raw.unknown {
		dst = append(dst, byte(slices.Index(scopes, u.in)))
		dst = append(dst, u.key...)
	}
	return dst
}
