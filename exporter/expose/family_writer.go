package expose

import (
	"bytes"
	"encoding/binary"
	"io"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"google.golang.org/protobuf/proto"
)

// familyWriter encodes each family in parts, and joins them to the bytes that the client library writes for the whole family.
type familyWriter struct {
	converter
	to         io.Writer
	isProtobuf bool
	encoder    expfmt.Encoder // writes to text
	text       bytes.Buffer
	protobuf   []byte
}

func newFamilyWriter(to io.Writer, snapshot *Snapshot, p *Options) *familyWriter {
	w := &familyWriter{to: to, isProtobuf: p.Format.FormatType() == expfmt.TypeProtoDelim}
	w.labelValues = snapshot.labelValues
	w.since = p.Since
	w.encoder = expfmt.NewEncoder(&w.text, p.Format.WithEscapingScheme(model.NoEscaping)) // None of our names needs escaping.
	return w
}

func (w *familyWriter) write(f *familyValues) error {
	header := &dto.MetricFamily{Name: &f.def.Name, Help: &f.def.Help, Type: metricTypes[f.def.Type].Enum()}
	if w.isProtobuf {
		return w.writeProtobuf(header, f)
	}
	return w.writeText(header, f)
}

// writeText writes a family in a text format, and keeps the comment lines only in the first part.
func (w *familyWriter) writeText(part *dto.MetricFamily, f *familyValues) error {
	isFirst := true
	for part.Metric = range w.parts(f) {
		w.text.Reset()
		if err := w.encoder.Encode(part); err != nil {
			return err
		}
		text := w.text.Bytes()
		for !isFirst && bytes.HasPrefix(text, []byte("#")) {
			_, text, _ = bytes.Cut(text, []byte("\n"))
		}
		isFirst = false
		if _, err := w.to.Write(text); err != nil {
			return err
		}
	}
	return nil
}

// writeProtobuf writes a family as one message. Protobuf merges concatenated messages, so the parts only need their total length
// in front of them.
func (w *familyWriter) writeProtobuf(header *dto.MetricFamily, f *familyValues) error {
	var part dto.MetricFamily
	size := proto.Size(header)
	for part.Metric = range w.parts(f) {
		size += proto.Size(&part)
	}
	if _, err := w.to.Write(binary.AppendUvarint(nil, uint64(size))); err != nil {
		return err
	}
	if err := w.writeMessage(header); err != nil {
		return err
	}
	for part.Metric = range w.parts(f) {
		if err := w.writeMessage(&part); err != nil {
			return err
		}
	}
	return nil
}

func (w *familyWriter) writeMessage(message *dto.MetricFamily) (err error) {
	w.protobuf, err = proto.MarshalOptions{}.MarshalAppend(w.protobuf[:0], message)
	if err != nil {
		return err
	}
	_, err = w.to.Write(w.protobuf)
	return err
}
