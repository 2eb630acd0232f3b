package backfill

import "google.golang.org/protobuf/encoding/protowire"

// Field numbers of Remote-Write 1.0. Samples and histograms have the same fields in versions 1.0 and 2.0.
const (
	v1Timeseries protowire.Number = 1 // of WriteRequest

	v1Labels     protowire.Number = 1 // of TimeSeries
	v1Samples    protowire.Number = 2
	v1Histograms protowire.Number = 4

	v1Name  protowire.Number = 1 // of Label
	v1Value protowire.Number = 2
)

// v1Request is an encoded request of Remote-Write 1.0. The generated types of Prometheus would add a second protobuf
// runtime, and about 1 MB, to the program.
type v1Request []byte

// Size and MarshalToSizedBuffer are the methods through which the client of package remote encodes a message.
func (r v1Request) Size() int                                   { return len(r) }
func (r v1Request) MarshalToSizedBuffer(to []byte) (int, error) { return copy(to, r), nil }

// toV1 converts the request to Remote-Write 1.0.
func (r *request) toV1() (out v1Request) {
	var series, label []byte
	for _, s := range r.Timeseries {
		series = series[:0]
		for i := 0; i < len(s.LabelsRefs); i += 2 {
			label = appendField(label[:0], v1Name, []byte(r.Symbols[s.LabelsRefs[i]]))
			label = appendField(label, v1Value, []byte(r.Symbols[s.LabelsRefs[i+1]]))
			series = appendField(series, v1Labels, label)
		}
		for _, sample := range s.Samples {
			series = appendMessage(series, v1Samples, sample)
		}
		for _, h := range s.Histograms {
			series = appendMessage(series, v1Histograms, h)
		}
		out = appendField(out, v1Timeseries, series)
	}
	return out
}

func appendField(to []byte, field protowire.Number, value []byte) []byte {
	to = protowire.AppendTag(to, field, protowire.BytesType)
	return protowire.AppendBytes(to, value)
}

func appendMessage(to []byte, field protowire.Number, m interface{ MarshalVT() ([]byte, error) }) []byte {
	encoded, err := m.MarshalVT()
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return appendField(to, field, encoded)
}
