package expose

import (
	"math"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Field numbers from metrics.proto in the Prometheus client model. Like the client library, the
// encoder writes fields in numerical order.
const (
	familyName, familyHelp, familyType, familyMetric = 1, 2, 3, 4

	metricLabel, metricGauge, metricCounter, metricHistogram = 1, 2, 3, 7

	labelName, labelValue = 1, 2

	scalarValue, counterCreated = 1, 3

	timestampSeconds, timestampNanos = 1, 2
)

// protobufEncoder writes one family in the length-delimited protobuf format. Each message is
// preceded by its length, so the encoder computes the size of a message before writing it.
//
// The encoder is hand-written because Prometheus scrapes in this format by default and the client
// library allocates a message for each series. For 24,000 series, the library takes 40 times as
// long and makes 577,000 allocations. TestRenderingEqualsLibrary checks that both produce the same
// bytes.
type protobufEncoder struct {
	*responseWriter
	family    *familyValues
	histogram histogramEncoder
	origin    origin
	created   []byte // the encoded created_timestamp field of the current counter
	message   []byte // the encoded current histogram
}

func (c *Snapshot) protobuf(to *responseWriter, n *familyValues) error {
	w := &protobufEncoder{responseWriter: to, family: n, histogram: newHistogramEncoder(n.def.Buckets)}
	w.labels.start(len(n.fields), func(dst []byte, label int, id uint32) []byte {
		name := n.fields[label]
		value := c.labelValues[id]
		dst = append(appendHead(dst, metricLabel, len(name)+sizeOf(len(value))), name...)
		return appendText(dst, labelValue, value)
	})
	head := appendText(appendText(nil, familyName, n.def.Name), familyHelp, n.def.Help)
	head = appendNumber(head, familyType, uint64(kindOf(n.def.Type)))
	size := len(head)
	for _, i := range n.order {
		_, length, _ := w.series(i)
		size += sizeOf(length)
	}
	b := append(protowire.AppendVarint(w.AvailableBuffer(), uint64(size)), head...)
	for _, i := range n.order {
		labels, length, value := w.series(i)
		b = append(appendHead(b, familyMetric, length), labels...)
		switch n.def.Type {
		case metric.TypeCounter:
			b = appendDouble(appendHead(b, metricCounter, value), scalarValue, w.value(n, i, w.origin))
			b = append(b, w.created...)
		case metric.TypeGauge:
			b = appendDouble(appendHead(b, metricGauge, value), scalarValue, w.value(n, i, w.origin))
		case metric.TypeHistogram:
			b = append(appendHead(b, metricHistogram, value), w.message...)
		}
		if _, err := w.Write(b); err != nil {
			return err
		}
		b = w.AvailableBuffer()
	}
	return nil
}

// series prepares series i for writing. It returns the encoded labels, the size of the Metric
// message, and the size of the nested value message.
func (w *protobufEncoder) series(i uint32) (labels []byte, length, value int) {
	ids, origin := w.family.row(i)
	labels = w.labels.encode(ids)
	switch w.family.def.Type {
	case metric.TypeCounter:
		if origin != w.origin {
			w.origin = origin
			w.created = appendTime(w.created[:0], counterCreated, origin.start)
		}
		value = sizeOfScalar + len(w.created)
	case metric.TypeGauge:
		w.origin = origin
		value = sizeOfScalar
	case metric.TypeHistogram:
		h := w.hist(w.family, i, origin)
		w.message = w.histogram.append(w.message[:0], &h, origin.start)
		value = len(w.message)
	}
	return labels, len(labels) + sizeOf(value), value
}

func kindOf(t metric.Type) dto.MetricType {
	switch t {
	case metric.TypeCounter:
		return dto.MetricType_COUNTER
	case metric.TypeGauge:
		return dto.MetricType_GAUGE
	}
	return dto.MetricType_HISTOGRAM
}

// sizeOfScalar is the encoded size of the value field of a counter or gauge.
const sizeOfScalar = 1 + 8

// sizeOf returns the encoded size of a field that holds a message or string of the given length.
// The tag takes one byte, because all field numbers are below 16.
func sizeOf(length int) int { return 1 + protowire.SizeBytes(length) }

func appendTag(b []byte, field protowire.Number, kind protowire.Type) []byte {
	return append(b, byte(field)<<3|byte(kind))
}

func appendHead(b []byte, field protowire.Number, length int) []byte {
	return protowire.AppendVarint(appendTag(b, field, protowire.BytesType), uint64(length))
}

func appendText(b []byte, field protowire.Number, text string) []byte {
	return append(appendHead(b, field, len(text)), text...)
}

func appendNumber(b []byte, field protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(appendTag(b, field, protowire.VarintType), v)
}

func appendDouble(b []byte, field protowire.Number, v float64) []byte {
	return protowire.AppendFixed64(appendTag(b, field, protowire.Fixed64Type), math.Float64bits(v))
}

func sizeOfTimestamp(ns int64) (n int) {
	if s := ns / 1e9; s > 0 {
		n += 1 + protowire.SizeVarint(uint64(s))
	}
	if r := ns % 1e9; r > 0 {
		n += 1 + protowire.SizeVarint(uint64(r))
	}
	return n
}

// appendTime appends a Timestamp field for a time in Unix nanoseconds. It omits the field if the
// time is 0, which means unknown.
func appendTime(b []byte, field protowire.Number, ns int64) []byte {
	if ns <= 0 {
		return b
	}
	b = appendHead(b, field, sizeOfTimestamp(ns))
	if s := ns / 1e9; s > 0 {
		b = appendNumber(b, timestampSeconds, uint64(s))
	}
	if r := ns % 1e9; r > 0 {
		b = appendNumber(b, timestampNanos, uint64(r))
	}
	return b
}
