package traces

import (
	"bytes"

	"github.com/go-json-experiment/json/jsontext"
)

// viewer is a program in which people look at traces, and from which they save them.
type viewer struct {
	begins string   // the first name in a file
	holds  []string // names that are in it, too
	names  []string // of OTLP, each after the one that stands for it; none where the file has another form
	is     string
}

var viewers = []viewer{
	{begins: "batches", names: []string{`"batches"`, `"resourceSpans"`, `"instrumentationLibrarySpans"`, `"scopeSpans"`, `"instrumentationLibrary"`, `"scope"`}}, // Tempo, and Grafana
	{begins: "data", holds: []string{`"traceID"`, `"spanID"`}, is: "traces of Jaeger"},
	{begins: "name", holds: []string{`"context"`, `"trace_id"`, `"span_id"`}, is: "traces as a console exporter prints them"},
}

// savedBy returns what wrote a file that begins like this, or nil.
func savedBy(first string, begin []byte) *viewer {
	for i := range viewers {
		v := &viewers[i]
		found := v.begins == first
		for _, name := range v.holds {
			found = found && bytes.Contains(begin, []byte(name))
		}
		if found {
			return v
		}
	}
	return nil
}

// asRequest returns saved traces as they were sent.
func asRequest(saved []byte) ([]byte, error) {
	if isWire(saved) {
		return saved, nil
	}
	d := jsontext.NewDecoder(bytes.NewReader(saved))
	for {
		t, err := d.ReadToken()
		if err != nil {
			return saved, nil
		}
		if t.Kind() != '"' {
			continue
		}
		switch v := savedBy(t.String(), saved); {
		case v == nil:
		case v.names == nil:
			return nil, malformed("these are %s; save them as JSON of OTLP, as the Collector's file exporter does", v.is)
		default:
			for i := 0; i < len(v.names); i += 2 {
				saved = bytes.ReplaceAll(saved, []byte(v.names[i]), []byte(v.names[i+1]))
			}
		}
		return saved, nil
	}
}
