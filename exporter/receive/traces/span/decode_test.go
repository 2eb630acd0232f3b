package span

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
	logs "go.opentelemetry.io/proto/otlp/logs/v1"
	"google.golang.org/protobuf/proto"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

// Truncation must not split a character or an escape sequence, and must keep the members that
// follow the string.
func TestLongJSONStringsAreTruncatedSafely(t *testing.T) {
	for _, escaped := range []string{`\"`, `\\`, `\n`, `\u00e9`, `é`, `\\\"`, `\u0022`} {
		for at := maxText - 12; at < maxText+3; at++ {
			sent := `{"text":"` + escaped + strings.Repeat("a", at) + escaped + strings.Repeat("b", 100) + `","` + escaped + `":7}`
			short, err := io.ReadAll(newRecordLimiter(strings.NewReader(sent)))
			require.NoError(t, err)
			var want, have map[string]any
			require.NoError(t, json.Unmarshal([]byte(sent), &want))
			require.NoError(t, json.Unmarshal(short, &have), "%s at %d", escaped, at)
			text, whole := have["text"].(string), want["text"].(string)
			require.Equal(t, whole[:len(text)], text)
			require.Greater(t, len(text), maxText-20)
			require.Less(t, len(text), len(whole))
			delete(want, "text")
			delete(have, "text")
			require.Equal(t, want, have)
		}
	}
}

// Decoding must not depend on how the reader splits the bytes, or on the order of the JSON members.
func TestDecodingIsIndependentOfChunkingAndOrder(t *testing.T) {
	var reports []testSpan
	for i := range 40 {
		reports = append(reports, testSpan{fmt.Sprint("s/", i), 0, 9, attrMap{"gen_ai.operation.name": "chat", "gen_ai.input.messages": strings.Repeat("p", 5000)}})
	}
	reports = append(reports, testSpan{"s/long", 0, 9, attrMap{"bot.language": strings.Repeat("x", maxText+100), "gen_ai.request.model": "m"}})
	sent := spantest.Request(shop, reports...)
	want, err := ReadAll(sent, false)
	require.NoError(t, err)
	require.Len(t, want[40].attrs.text("bot.language"), maxText)
	require.Equal(t, "m", want[40].attrs.text("gen_ai.request.model"))
	inJSON := `{"resourceSpans": [{"schemaUrl": "x", "scopeSpans": [{"spans": [{"spanId": "1111", "traceId": "2222"}], "scope": {"name": "late"}}, {"scope": {"name": "s"}, "spans": [{"spanId": "3333", "traceId": "2222", "name": "n"}]}], ` +
		`"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]}}, {"scopeSpans": [{"spans": [{"spanId": "4444", "traceId": "2222"}]}]}]}`
	for _, reader := range []func(io.Reader) io.Reader{
		func(r io.Reader) io.Reader { return r }, iotest.OneByteReader, iotest.HalfReader, iotest.DataErrReader,
		func(r io.Reader) io.Reader { return iotest.DataErrReader(iotest.OneByteReader(r)) },
	} {
		var got []*Span
		keep := func(s *Span) error { got = append(got, s); return nil }
		require.NoError(t, Read(reader(bytes.NewReader(sent)), false, keep))
		require.Equal(t, want, got)
		got = nil
		require.NoError(t, Read(reader(strings.NewReader(inJSON)), true, keep))
		var texts []string
		for _, s := range got {
			texts = append(texts, strings.Join([]string{s.ResolveBot(Path{}), s.scope, s.id, s.name}, " "))
		}
		require.Equal(t, []string{"shop late 2222/1111 ", "shop s 2222/3333 n", "unknown_service  2222/4444 "}, texts)
	}
}

// A log record without a timestamp uses its observed time. It gets a stable ID even if it belongs
// to no trace.
func TestLogRecordFallsBackToObservedTime(t *testing.T) {
	ids := map[string]bool{}
	for _, c := range []struct{ own, seen, want uint64 }{{7, 9, 7}, {0, 9, 9}} {
		sent := &logs.LogsData{ResourceLogs: []*logs.ResourceLogs{{ScopeLogs: []*logs.ScopeLogs{{LogRecords: []*logs.LogRecord{
			{EventName: "other", TimeUnixNano: 1}, {EventName: evaluationEvent, TimeUnixNano: c.own, ObservedTimeUnixNano: c.seen},
		}}}}}}
		inWire, err := proto.Marshal(sent)
		require.NoError(t, err)
		inJSON, err := json.Marshal(map[string]any{"resourceLogs": []any{map[string]any{"scopeLogs": []any{map[string]any{"logRecords": []any{
			map[string]any{"eventName": "other"}, map[string]any{"eventName": evaluationEvent, "timeUnixNano": c.own, "observedTimeUnixNano": c.seen},
		}}}}}})
		require.NoError(t, err)
		for _, request := range []string{string(inWire), string(inJSON)} {
			var ends []uint64
			require.NoError(t, ReadEvaluations(strings.NewReader(request), request[0] == '{', func(s *Span) error {
				ends, ids[s.id] = append(ends, s.end), true
				require.Regexp(t, "^[0-9a-f]{32}/[0-9a-f]{16}$", s.id)
				return nil
			}))
			require.Equal(t, []uint64{c.want}, ends)
		}
	}
	require.Len(t, ids, 2)
}

func TestInvalidJSONFieldLeavesTheOtherFields(t *testing.T) {
	spans, err := ReadAll(spantest.JSONRequest("", "sdk", `"name": "reply", "kind": {}`), true)
	require.NoError(t, err)
	require.Equal(t, "reply", spans[0].Name())
}

// A retry may reach a receiver of another version, which must derive the same ID.
func TestLogRecordHasAStableID(t *testing.T) {
	request := `{"resourceLogs": [{"scopeLogs": [{"logRecords": [{"eventName": "gen_ai.evaluation.result", "timeUnixNano": "5",
		"traceId": "0af7651916cd43dd8448eb211c80319c", "spanId": "0000000000000001",` +
		spantest.JSONAttributes("gen_ai.evaluation.name", "tone") + "}]}]}]}"
	var id string
	require.NoError(t, ReadEvaluations(strings.NewReader(request), true, func(s *Span) error {
		id = s.ID()
		return nil
	}))
	require.Equal(t, "0af7651916cd43dd8448eb211c80319c/2ebd1d9d48e70816", id)
}

func TestSpanEventsKeepOnlyKnownAttributes(t *testing.T) {
	request := spantest.Request(shop.With("bot.chats", "true"), chatCall(attrMap{"event": attrMap{"exception.type": "E", "email": "a@b"}}))
	for isJSON, encoded := range map[bool][]byte{false: request, true: spantest.AsJSON(t, request)} {
		spans, err := ReadAll(encoded, isJSON)
		require.NoError(t, err)
		require.Len(t, spans[0].events[0].attrs, 1)
		require.Equal(t, "E", spans[0].events[0].attrs.text("exception.type"))
	}
}

func TestUnknownProtobufFieldsAreSkippedUnlessTheyAreMalformed(t *testing.T) {
	const varintTag, fixed64Tag, bytesTag, fixed32Tag = "\xf8\x01", "\xf9\x01", "\xfa\x01", "\xfd\x01" // field 31
	continued := strings.Repeat("\xff", 9)
	for field, want := range map[string]error{
		varintTag + continued + "\x01":     nil,
		varintTag + continued + "\x02":     errNotProtobuf,
		varintTag + continued + "\x80\x00": errNotProtobuf,
		fixed64Tag + continued[:8]:         nil,
		fixed32Tag + continued[:4]:         nil,
		bytesTag + "\x02\xff\xff":          nil,
		bytesTag + "\x7f":                  errNotProtobuf,
		"\x00\x00":                         errNotProtobuf,
	} {
		spans, err := ReadAll(fieldOf(1, fieldOf(2, fieldOf(2, []byte(field), text(nil, 5, "reply")))), false)
		require.ErrorIs(t, err, want, "%q", field)
		if want == nil {
			require.Equal(t, "reply", spans[0].Name(), "%q", field)
		}
	}
}

func TestEmptyJSONListIsAMissingValue(t *testing.T) {
	fields := `"attributes": [{"key": "gen_ai.response.finish_reasons", "value": {"arrayValue": {"values": []}}}]`
	spans, err := ReadAll(spantest.JSONRequest("", "sdk", fields), true)
	require.NoError(t, err)
	require.False(t, ClassifyAll(spans, Path{})[0].HasFinalAnswer())
}

func TestReadErrorWithinALongAttributeIsReturned(t *testing.T) {
	messages := "[" + strings.Repeat(`{"role":"user"},`, maxText/4) + "0]"
	request := spantest.Request(shop, chatCall(attrMap{"gen_ai.input.messages": messages}))
	for isJSON, encoded := range map[bool][]byte{false: request, true: spantest.AsJSON(t, request)} {
		interrupted := io.MultiReader(bytes.NewReader(encoded[:len(encoded)-1000]), iotest.ErrReader(iotest.ErrTimeout))
		require.ErrorIs(t, Read(interrupted, isJSON, func(*Span) error { return nil }), iotest.ErrTimeout)
	}
}

func TestDecodingStopsAtTheFirstErrorOfTheCallback(t *testing.T) {
	for _, spans := range [][]testSpan{{{ID: "sdk/1"}}, {{ID: "sdk/1"}, {ID: "sdk/2"}}} {
		request := spantest.Request(shop, spans...)
		for isJSON, encoded := range map[bool][]byte{false: request, true: spantest.AsJSON(t, request)} {
			calls := 0
			err := Read(bytes.NewReader(encoded), isJSON, func(*Span) error {
				calls++
				return io.ErrShortWrite
			})
			require.ErrorIs(t, err, io.ErrShortWrite)
			require.Equal(t, 1, calls)
		}
	}
}

func TestMisroutedRequestGetsTheHintForItsType(t *testing.T) {
	require.EqualError(t, Misrouted("specversion"), "wrong endpoint for CloudEvents: POST them to /")
	require.EqualError(t, Misrouted("resource_logs"), misroutedHints["resourceLogs"])
	require.NoError(t, Misrouted("schemaUrl"))
}

func TestOnlyPrintableTextOfAnUnusualLengthIsAMetricName(t *testing.T) {
	for id, want := range map[string]bool{
		"http.requests": true, " ~": true, "": false, "ab\x1f": false, "ab\x7f": false, "ab\xff": false,
		strings.Repeat("a", 16): false, strings.Repeat("a", 32): false,
	} {
		require.Equal(t, want, isMetricName([]byte(id)), "%q", id)
	}
}

func TestListIsNotTakenForItsFirstElement(t *testing.T) {
	const fields = `"attributes": [{"key": "gen_ai.request.model", "value": {"arrayValue": {"values": [{"stringValue": "m"}]}}}]`
	spans, err := ReadAll(spantest.JSONRequest("", "scope", fields), true)
	require.NoError(t, err)
	require.Len(t, spans, 1)
	require.Empty(t, spans[0].attrs.text("gen_ai.request.model"))
}

func TestProtobufListGivesAFinishReasonButNoModel(t *testing.T) {
	list := func(name string, values ...string) []byte {
		var elements []byte
		for _, value := range values {
			elements = append(elements, fieldOf(1, text(nil, 1, value))...)
		}
		return fieldOf(9, text(nil, 1, name), fieldOf(2, fieldOf(5, elements)))
	}
	for _, c := range []struct {
		first, second string
		wantFinal     bool
	}{{"stop", "tool_calls", true}, {"tool_calls", "stop", false}} {
		span := fieldOf(2, attributeField(9, "gen_ai.operation.name", "chat"), list("gen_ai.request.model", "m"),
			list("gen_ai.response.finish_reasons", c.first, c.second))
		spans, err := ReadAll(fieldOf(1, fieldOf(2, span)), false)
		require.NoError(t, err)
		require.Empty(t, spans[0].attrs.text("gen_ai.request.model"))
		require.Equal(t, c.wantFinal, ClassifyAll(spans, Path{})[0].HasFinalAnswer(), c.first)
	}
}

func TestLongProtobufNameIsTruncatedAndTheNextFieldIsRead(t *testing.T) {
	span := fieldOf(2, attributeField(9, strings.Repeat("x", 2*maxText), "v"), attributeField(9, "gen_ai.request.model", "m"))
	spans, err := ReadAll(fieldOf(1, fieldOf(2, span)), false)
	require.NoError(t, err)
	require.Equal(t, "m", spans[0].attrs.text("gen_ai.request.model"))
}

func TestUnknownMembersOfAJSONRequestAreSkipped(t *testing.T) {
	const request = `{"other": {"resourceSpans": 1}, "resourceSpans": [{"scopeSpans": [{"spans": [{"name": "reply"}]}]}]}`
	spans, err := ReadAll([]byte(request), true)
	require.NoError(t, err)
	require.Len(t, spans, 1)
	require.Equal(t, "reply", spans[0].Name())
}

func TestSyntaxErrorInASavedFileNamesItsLine(t *testing.T) {
	const cutOff = " is cut off; remove the incomplete request, or copy the file again after it has been written"
	for _, end := range []string{`"resourceSp`, `"resourceSpans": [`, `"a": tr`, `"a": -`, `"a": 1.`, `"a": "\u00`, `"a": 1,`} {
		_, err := splitJSONRequests([]byte("{\"resourceSpans\": []}\n{\n" + end))
		require.EqualError(t, err, "line 3"+cutOff, end)
	}
}
