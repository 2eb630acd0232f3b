package report

import (
	"encoding/json/jsontext"
	"io"
	"iter"
	"math"
)

// JSON writes the sheet as an array with one object per row. The keys match the CSV columns, and
// missing values are null.
func (s *Sheet) JSON(w io.Writer) error { return s.writeJSON(w, s.oneBatch) }

// JSON writes the report like [Sheet.JSON], with further rows for the periods, the breakdowns and the warnings.
func (r *Report) JSON(w io.Writer) error { return r.writeJSON(w, r.exportedRows) }

func (s *Sheet) writeJSON(w io.Writer, batches iter.Seq[[]Row]) error {
	out := jsonWriter{encoder: jsontext.NewEncoder(w, jsontext.AllowInvalidUTF8(true))}
	names := s.header()
	out.write(jsontext.BeginArray)
	for row := range eachRow(batches) {
		out.write(jsontext.BeginObject)
		texts := row.textCells()
		for i, text := range texts {
			out.write(jsontext.String(names[i]), jsontext.String(text))
		}
		for i, v := range s.numberCells(row) {
			out.write(jsontext.String(names[len(texts)+i]), jsonNumber(v))
		}
		if row.warnings != nil {
			out.write(jsontext.String("warnings"), jsontext.BeginArray)
			for _, text := range row.warnings {
				out.write(jsontext.String(text))
			}
			out.write(jsontext.EndArray)
		}
		out.write(jsontext.EndObject)
	}
	out.write(jsontext.EndArray)
	return out.err
}

func jsonNumber(v float64) jsontext.Token {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return jsontext.Null
	}
	return jsontext.Float(rounded(v))
}

// jsonWriter writes tokens until the first error.
type jsonWriter struct {
	encoder *jsontext.Encoder
	err     error
}

func (w *jsonWriter) write(tokens ...jsontext.Token) {
	for _, token := range tokens {
		if w.err == nil {
			w.err = w.encoder.WriteToken(token)
		}
	}
}
