package span

import (
	"bytes"
	"encoding/json/jsontext"
)

// fileFormat describes the JSON that a trace viewer or console exporter saves.
type fileFormat struct {
	firstKey     string   // the first JSON key in the file
	otherKeys    []string // further keys that the file must contain
	replacements []string // alternating old and new keys that convert the file to OTLP; nil if it cannot be converted
	description  string
}

var fileFormats = []fileFormat{
	{firstKey: "batches", replacements: []string{ // Tempo and Grafana
		`"batches"`, `"resourceSpans"`, `"instrumentationLibrarySpans"`, `"scopeSpans"`, `"instrumentationLibrary"`, `"scope"`,
	}},
	{firstKey: "data", otherKeys: []string{`"traceID"`, `"spanID"`}, description: "Jaeger JSON"},
	{firstKey: "name", otherKeys: []string{`"context"`, `"trace_id"`, `"span_id"`}, description: "console exporter output"},
}

// detectFormat returns the format of a file, given its first JSON key and its first bytes. It
// returns nil if the format is unknown.
func detectFormat(first string, begin []byte) *fileFormat {
	for i := range fileFormats {
		v := &fileFormats[i]
		found := v.firstKey == first
		for _, name := range v.otherKeys {
			found = found && bytes.Contains(begin, []byte(name))
		}
		if found {
			return v
		}
	}
	return nil
}

// convertToOTLP converts traces that a viewer saved back into OTLP requests. It returns other input
// unchanged.
func convertToOTLP(saved []byte) ([]byte, error) {
	if isProtobuf(saved) {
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
		switch v := detectFormat(t.String(), saved); {
		case v == nil:
		case v.replacements == nil:
			return nil, malformed("unsupported trace format (%s); save the traces as OTLP JSON, for example with the OpenTelemetry "+
				"Collector's file exporter", v.description)
		default:
			for i := 0; i < len(v.replacements); i += 2 {
				saved = bytes.ReplaceAll(saved, []byte(v.replacements[i]), []byte(v.replacements[i+1]))
			}
		}
		return saved, nil
	}
}
