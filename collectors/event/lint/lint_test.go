package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

const eventPrefix = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.`

func deadLetter(r event.Reject) string {
	text, err := r.DeadLetter("/receive", "1")
	if err != nil {
		panic(err)
	}
	return string(text)
}

func TestFindingsExplainEnvelopeAndSyntaxErrors(t *testing.T) {
	for payload, want := range map[string][]string{
		strings.Replace(eventPrefix, "bot.", "", 1) + `custom","data":{}}`: {
			`unknown_type: type is "custom"; did you mean bot.custom?`},
		eventPrefix + `nonsense","data":{}}`: {
			`unknown_type: type is "bot.nonsense"; it must be one of bot.chat.started, bot.chat.ended, `},
		eventPrefix + `dead_letter","data":{"error":"no event of Rasa"}}`: {
			`unknown_type: type is bot.dead_letter, which means that a bridge failed to convert a message to an event: no event of Rasa`},
		deadLetter(event.Reject{Reason: event.MissingField, Kind: event.MessageUser, Field: "data.chat", ReceiverRejected: 17}): {
			`missing_field: data.chat is missing or invalid in 17 events of type message.user that the receiver rejected; it must be a string of 1 to 128 bytes, not blank; the receiver's HTTP response to the sender`},
		deadLetter(event.Reject{Reason: event.InvalidValue, Kind: event.MessageUser, Field: "id", ReceiverRejected: 4}): {
			`invalid_value: id is missing or invalid in 4 events of type message.user that the receiver rejected; it must be a string of 1 to 128 bytes, not blank, and unique for each event; the sender gets status 400 for a malformed ID, but 202 for an ID that a different event has already used`},
		deadLetter(event.Reject{Reason: event.Malformed, ReceiverRejected: 1}): {`malformed: the receiver rejected 1 event; the receiver's HTTP response`},
		eventPrefix + `chat.ended","time":"yesterday","data":{"bot":"b","channel":"web","chat":"c"}}`: {
			`invalid_value: time is "yesterday"; it must be an RFC 3339 timestamp with a time zone`},
		eventPrefix + `chat.ended","datacontenttype":"text/plain","data_base64":"eyJib3QiOiJiIn0="}`: {
			`missing_field: data is absent, and data_base64 is ignored because datacontenttype is "text/plain"; datacontenttype must be a JSON media type`},
		eventPrefix + `chat.ended","data_base64":"eyJib3QiOiJiIn0=","data":{"bot":"b","channel":"web","chat":"c","resolvd":true}}`: {
			"hint: data.resolvd is unknown and ignored; did you mean resolved?"},
		eventPrefix + `chat.ended","data_base64":"?"}`:                {`invalid_value: data_base64 is "?"; it must be a JSON object encoded in standard base64`},
		eventPrefix + `chat.ended","data_base64":"eyJib3QiOiJiIn0="}`: {"missing_field: data.channel is absent"},
		eventPrefix + `chat.ended","data":{"bot":"b",` + "\n" + `"channel":}}`: {
			"malformed: the payload is not valid JSON at line 2, column 11: "},
		eventPrefix + `chat.ended","data":{"bot":"b\ud83d"}}`:                                           {"malformed: the payload is not valid JSON at line 1, column "},
		eventPrefix + `chat.ended","data":[` + strings.Repeat("[", 64) + strings.Repeat("]", 64) + `]}`: {"malformed: the payload is nested too deeply"},
		`{"a":"` + strings.Repeat("x", 70_000) + `"}`:                                                   {"too_large: the payload is 70008 bytes, which exceeds the limit of 65536 bytes"},
		`{"a":1}` + "\n" + `{"b":2}`:                                                                    {"malformed: the message has more than one JSON value; send one CloudEvent per message"},
		`{"events":[` + eventPrefix + `chat.ended"}]}`:                                                  {`not_cloudevent: the events are wrapped in an object under the key "events"; send the array without the wrapper`},
		`[1]`:                   {"not_cloudevent: the message is an array, but a JSON object is expected"},
		`null`:                  {"not_cloudevent: the message is null, but a JSON object is expected"},
		`{"specversion":"0.3"}`: {`not_cloudevent: specversion is "0.3"; it must be the string "1.0"`},
		`{}`:                    {`not_cloudevent: specversion is absent`},
	} {
		t.Run(want[0], func(t *testing.T) {
			_, findings := New(event.Config{}).Message("line 1", nil, []byte(payload))
			require.Len(t, findings, len(want))
			for i, f := range findings {
				require.True(t, strings.HasPrefix(f.String(), want[i]), "got %q, want prefix %q", f, want[i])
				require.NotContains(t, f.String(), "jsontext")
			}
		})
	}
}

// In the golden file, each unindented line holds an event's kind and data. The indented lines below
// it are the expected findings.
func TestEveryDataFindingMatchesGoldenFile(t *testing.T) {
	const file = "testdata/findings.txt"
	content := testutil.ReadText(t, file)
	have := ""
	for line := range strings.Lines(content) {
		if strings.HasPrefix(line, " ") {
			continue
		}
		have += line
		kind, data, _ := strings.Cut(strings.TrimSpace(line), " ")
		_, findings := New(event.Config{}).Message("", nil, []byte(eventPrefix+kind+`","data":`+data+"}"))
		for _, f := range findings {
			have += "  " + f.String() + "\n"
		}
	}
	golden.File(t, file, have)
}

func TestFindingsUseConfiguredPrefixAndSizeLimit(t *testing.T) {
	x := New(event.Config{TypePrefix: "com.acme.", MaxSize: 100})
	typed := func(name string) []byte {
		return []byte(`{"specversion":"1.0","id":"1","source":"/b","type":"` + name + `","data":{}}`)
	}
	require.Equal(t, `unknown_type: type is "custom"; did you mean com.acme.custom?`, x.Summary(nil, typed("custom")))
	require.Equal(t, "too_large: the payload is 101 bytes, which exceeds the limit of 100 bytes; send a smaller event, or increase events.max_bytes", x.Summary(nil, make([]byte, 101)))
	require.Equal(t, `missing_field: data.bot is absent; it must be a string of 1 to 128 bytes, not blank; hint: data.bott is unknown and ignored; did you mean bot?`,
		New(event.Config{}).Summary(nil, []byte(eventPrefix+`custom","data":{"bott":"b"}}`)))
}

func TestFindSyntaxErrorCountsPrecedingValues(t *testing.T) {
	for text, want := range map[string]string{
		"":              "0",
		"{}\n{}\n":      "2",
		"[{},{}]":       "2",
		"{}\n{]\n{}":    "1 line 2, column 2",
		"[{},\n {},,":   "2 line 2, column 5",
		"[{},{}":        "2 line 1, column 7",
		`{"a":1} {"b":`: "1 line 1, column 14",
	} {
		t.Run(text, func(t *testing.T) {
			before, why := FindSyntaxError([]byte(text))
			at, _, _ := strings.Cut(strings.TrimPrefix(why, "the payload is not valid JSON at"), ":")
			require.Equal(t, want, fmt.Sprint(before, at), why)
		})
	}
}

func TestFindingsInBinaryMode(t *testing.T) {
	header := map[string][]string{"ce-specversion": {"1.0"}, "Ce-Id": {"1"}, "ce-source": {"/b"}, "ce-type": {"bot.chat.ended"}, "ce-time": {"noon"}}
	_, findings := New(event.Config{}).Message("message 1", header, []byte(`{"bot":"b","channel":"web","chat":"c"}`))
	require.Len(t, findings, 1)
	require.Contains(t, findings[0].String(), `invalid_value: time is "noon"`)
	header["ce-time"] = []string{"2027-01-15T09:30:00Z"}
	_, findings = New(event.Config{}).Message("message 1", header, []byte(`{"bot":"b","channel":"web","chat":"c","resolvd":true}`))
	require.Equal(t, "[hint: data.resolvd is unknown and ignored; did you mean resolved?]", strings.Join([]string{"[" + findings[0].String() + "]"}, ""))
}

func TestContentTypeDecidesTheMode(t *testing.T) {
	header := map[string][]string{"ce-specversion": {"1.0"}, "ce-id": {"1"}, "ce-source": {"/b"}, "ce-type": {"bot.chat.ended"}}
	for contentType, want := range map[string]string{
		"application/cloudevents+json":       "not_cloudevent: specversion is absent",
		"application/cloudevents-batch+json": "not_cloudevent: the Content-Type header indicates a batch",
	} {
		t.Run(contentType, func(t *testing.T) {
			header["Content-Type"] = []string{contentType}
			_, findings := New(event.Config{}).Message("message 1", header, []byte(`{"bot":"b","channel":"web","chat":"c"}`))
			require.Len(t, findings, 1)
			require.Contains(t, findings[0].String(), want)
		})
	}
}

func TestRepeatedIDGetsHint(t *testing.T) {
	x := New(event.Config{})
	payload := []byte(eventPrefix + `chat.ended","data":{"bot":"b","channel":"web","chat":"c"}}`)
	_, findings := x.Message("line 3", nil, payload)
	require.Empty(t, findings)
	_, findings = x.Message("line 9", nil, payload)
	require.Len(t, findings, 1)
	require.Equal(t, "hint: id and source are the same as in line 3, so this event is a duplicate and is skipped if it arrives within dedup.window", findings[0].String())
	_, findings = x.Message("line 10", nil, []byte(eventPrefix+`csat.offered","data":{"bot":"b","channel":"web","chat":"c"}}`))
	require.Len(t, findings, 1)
	require.Contains(t, findings[0].String(), "the same as in line 3, but the type or time differs, so only one of the two events is counted")
	later := strings.Replace(string(payload), `,"data"`, `,"time":"2027-01-15T09:30:00Z","data"`, 1)
	_, findings = x.Message("line 11", nil, []byte(later))
	require.Len(t, findings, 1)
	require.Contains(t, findings[0].String(), "the same as in line 3, but the type or time differs")
}

// FuzzExplain checks that the linter reports a reject reason if and only if the decoder rejects the
// message.
func FuzzExplain(f *testing.F) {
	for _, data := range []string{eventPrefix + `chat.ended","data":{"bot":"b","channel":"web","chat":"c"}}`, `{}`, `[`, `{"specversion":"1.0","data_base64":"e30="}`} {
		f.Add([]byte(data), "1.0")
	}
	f.Fuzz(func(t *testing.T, payload []byte, version string) {
		defer watchdog.Watch(payload, version)()
		for _, header := range []map[string][]string{nil, {"ce-specversion": {version}, "ce-type": {"bot.custom"}}} {
			var e event.Event
			err := event.NewDecoder(event.Config{}).Decode(header, payload, &e)
			_, findings := New(event.Config{}).Message("it", header, payload)
			rejected := false
			for _, f := range findings {
				require.NotEmpty(t, f.Text)
				rejected = rejected || f.Reason != 0
			}
			require.Equal(t, err != nil, rejected)
		}
	})
}

func TestShapeCacheDoesNotChangeFindings(t *testing.T) {
	const text = `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","data":{"bot":"b","channel":"web","chat":"c","user":"u"%s}}`
	all := New(event.Config{})
	for i, c := range [][2]string{
		{"message.user", ``}, {"message.user", `,"langage":"en"`}, {"message.user", `,"language":"en","langage":"en"`}, {"message.user", `,"language":null,"langage":"en"`},
		{"message.user", `,"fallback":true`}, {"message.bot", `,"fallback":true`}, {"message.bot", `,"agent":{"id":"a","nam":"x"}`}, {"message.bot", `,"nam":"x","agent":{"id":"a"}`},
		{"message.user", `,"langage":"e\u006e"`}, {"message.user", `,"langage":"en"`},
	} {
		payload := fmt.Appendf(nil, text, i, c[0], c[1])
		_, want := New(event.Config{}).Message("", nil, payload)
		for range 2 {
			_, have := all.Message("", nil, payload)
			have = slices.DeleteFunc(have, func(f Finding) bool { return f.Field == "id" })
			require.Equal(t, len(want), len(have), "%s", payload)
		}
	}
}
