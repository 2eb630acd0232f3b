package eventfile

import (
	"bytes"
	"encoding/base64"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

func readMessages(t *testing.T, text string) (list []string) {
	t.Helper()
	require.NoError(t, Read(strings.NewReader(text), func(m Message) error {
		list = append(list, fmt.Sprintf("%d %s", m.Line, m.Payload))
		return nil
	}))
	return list
}

// readOnlyMessage returns the message in text, and fails the test unless there is exactly one.
func readOnlyMessage(t *testing.T, text string) Message {
	t.Helper()
	var all []Message
	require.NoError(t, Read(strings.NewReader(text), func(m Message) error {
		m.Payload = bytes.Clone(m.Payload)
		all = append(all, m)
		return nil
	}))
	require.Len(t, all, 1, text)
	return all[0]
}

func TestReadSplitsInputIntoMessages(t *testing.T) {
	for text, want := range map[string][]string{
		"":                                    nil,
		"\n \n\t\r\n":                         nil,
		"{}\r\n\n{\"a\":1}":                   {"1 {}", `3 {"a":1}`},
		"[{},{}]":                             {"1 {}", "1 {}"},
		"[\n  {\n    \"a\": 1\n  },\n  {}\n]": {`2 {"a":1}`, "5 {}"},
		"{\n\"a\": [1,\n {\"b\": \"}\\\"{\"}]}\n{}": {`1 {"a":[1,{"b":"}\"{"}]}`, "4 {}"},
		"{}{}":                       {"1 {}", "1 {}"},
		"{\n\"a\":[1]} {\"b\":2}":    {`1 {"a":[1]}`, `2 {"b":2}`},
		"nonsense\n{}":               {"1 nonsense", "2 {}"},
		"\"x\"\n5":                   {`1 "x"`, "2 5"},
		"{\"a\": \"x\n{}":            {`1 {"a": "x`, "2 {}"},
		"{\"a\":\n{\"specversion\"}": {`1 {"a":`, `2 {"specversion"}`},
		"{\"a\": 1\n{\"b\": 2}":      {`1 {"a": 1`, `2 {"b": 2}`},
		"{\"a\"":                     {`1 {"a"`},
		"\uFEFF{}\n\uFEFF{}":         {"1 {}", "2 {}"}, // two concatenated files
		"{}\x00{\"a\":1}\x00":        {"1 {}", `1 {"a":1}`},
		"\uFEFF":                     nil,
		"\uFF21\n{}":                 {"1 \uFF21", "2 {}"}, // starts with the same byte as a byte order mark
	} {
		t.Run(fmt.Sprintf("%q", text), func(t *testing.T) {
			require.Equal(t, want, readMessages(t, text))
		})
	}
}

// A pipe can block after any line, so a message must not wait for the next line.
func TestReadDeliversEachLineBeforeItReadsOn(t *testing.T) {
	in := strings.NewReader("{}\n{}\n{}\n")
	var unread []int
	require.NoError(t, Read(iotest.OneByteReader(in), func(Message) error {
		unread = append(unread, in.Len())
		return nil
	}))
	require.Equal(t, []int{6, 3, 0}, unread)
}

func TestHeadersAreReadFromEveryEnvelopeFormat(t *testing.T) {
	block := base64.StdEncoding.EncodeToString([]byte("NATS/1.0\r\nce-id: 7\r\nX: a:b\r\n\r\n"))
	data := base64.StdEncoding.EncodeToString([]byte(`{"bot":"b"}`))
	for _, text := range []string{
		`{"type":"io.nats.jetstream.api.v1.stream_msg_get_response","message":{"subject":"s","seq":3,"hdrs":"` + block + `","data":"` + data + `"}}`,
		`{"subject":"s","seq":3,"hdrs":"` + block + `","data":"` + data + `"}`,
		`{"subject":"s","headers":{"ce-id":"7","X":["a:b"]},"data":{"bot":"b"}}`,
		`{"subject":"s","headers":{"ce-id":["7"],"X":"a:b"},"data":"{\"bot\":\"b\"}"}`,
		`{"Subject":"s","Reply":"","Header":{"ce-id":["7"],"X":["a:b"]},"Data":"` + data + `","Sub":null}`,
	} {
		m := readOnlyMessage(t, text)
		require.Equal(t, map[string][]string{"ce-id": {"7"}, "X": {"a:b"}}, m.Header, text)
		require.Equal(t, `{"bot":"b"}`, string(m.Payload), text)
	}
}

func TestRepeatedHeaderKeepsAllValues(t *testing.T) {
	block := base64.StdEncoding.EncodeToString([]byte("NATS/1.0\r\nX: 1\r\nX: 2\r\n\r\n"))
	m := readOnlyMessage(t, `{"hdrs":"`+block+`","data":"e30="}`)
	require.Equal(t, map[string][]string{"X": {"1", "2"}}, m.Header)
}

func TestPayloadMayBeJSONTextOrBase64(t *testing.T) {
	for data, want := range map[string]string{
		`{"a":1}`: `{"a":1}`, `"{\"a\":1}"`: `{"a":1}`, `"eyJhIjoxfQ=="`: `{"a":1}`, `"1234"`: `1234`, `"bm8="`: `no`, `"no JSON"`: `no JSON`, `[1]`: `[1]`,
	} {
		t.Run(data, func(t *testing.T) {
			require.Equal(t, []string{"1 " + want}, readMessages(t, `{"headers":{"a":"b"},"data":`+data+`}`))
		})
	}
}

// A tick (a message that only advances stream time) has a header but no payload, and the JetStream
// API omits empty data. Such a message must be skipped without an error.
func TestMessageWithoutPayloadIsSkipped(t *testing.T) {
	block := base64.StdEncoding.EncodeToString([]byte("NATS/1.0\r\nBot-Tick: 1\r\n\r\n"))
	for _, text := range []string{`{"message":{"subject":"s","hdrs":"` + block + `"}}`, `{"headers":{"Bot-Tick":"1"}}`, `{"headers":{"Bot-Tick":"1"},"data":""}`} {
		require.Empty(t, readMessages(t, text), text)
	}
}

func TestStoredTimeIsReadFromEachFormat(t *testing.T) {
	for text, want := range map[string]int64{
		`{"specversion":"1.0","time":"1970-01-01T00:00:02Z"}`:                                           2,
		`{"specversion":"1.0","time":"1970-01-01T00:00:02Z","storedtime":"1970-01-01T00:00:03Z"}`:       3,
		`{"specversion":"1.0","time":"1970-01-01T00:00:02Z","storedtime":"soon"}`:                       2,
		`{"specversion":"1.0","time":5}`:                                                                0,
		`{"hdrs":"","headers":{},"data":{"time":"1970-01-01T00:00:02Z"},"time":"1970-01-01T00:00:04Z"}`: 4,
		`{"message":{"data":"e30=","time":"1970-01-01T00:00:05Z"}}`:                                     5,
		`{"headers":{},"data":{"time":"1970-01-01T00:00:02Z"}}`:                                         0,
		`{"Reply":"$JS.ACK.BOT_EVENTS.c.1.5.5.7000000000.0","Header":null,"Data":"e30="}`:               7,
		`{"Reply":"$JS.ACK.hub.ACCOUNT.BOT_EVENTS.c.1.5.5.8000000000.0","Header":null,"Data":"e30="}`:   8,
		`{"Reply":"_INBOX.a.b","Header":null,"Data":"e30="}`:                                            0,
		"{\n\"specversion\":\"1.0\",\n\"time\":\"1970-01-01T00:00:06Z\"}":                               6,
		`{"specversion":"1.0","time":"1970-01-01T00:00:02Z","time":"1970-01-01T00:00:03Z"}`:             0,
	} {
		t.Run(text, func(t *testing.T) {
			require.Equal(t, want*1e9, readOnlyMessage(t, text).Stored)
		})
	}
}

func TestLinesMayExceedBufferAndArriveInPieces(t *testing.T) {
	long := `{"a":"` + strings.Repeat("x", 3<<20) + `"}`
	for _, in := range []io.Reader{strings.NewReader(long + "\n{}"), iotest.HalfReader(strings.NewReader(long + "\n{}"))} {
		var list []string
		require.NoError(t, Read(in, func(m Message) error { list = append(list, fmt.Sprint(m.Line, len(m.Payload))); return nil }))
		require.Equal(t, []string{fmt.Sprint(1, len(long)), "2 2"}, list)
	}
	require.Equal(t, []string{`1 {"a":1}`, "2 {}"}, func() (list []string) {
		require.NoError(t, Read(iotest.OneByteReader(strings.NewReader("{\"a\":1}\n{}")), func(m Message) error {
			list = append(list, fmt.Sprintf("%d %s", m.Line, m.Payload))
			return nil
		}))
		return list
	}())
}

// Each message must be delivered as soon as its line is complete, while the pipe is still open.
func TestMessagesFromPipeAreDeliveredImmediately(t *testing.T) {
	in, out := io.Pipe()
	got := make(chan string)
	go func() {
		defer close(got)
		_ = Read(in, func(m Message) error { got <- string(m.Payload); return nil })
	}()
	for _, line := range []string{`{"a":1}`, `{"a":{"b":2}}`} {
		_, err := io.WriteString(out, line+"\n")
		require.NoError(t, err)
		require.Equal(t, line, <-got)
	}
	require.NoError(t, out.Close())
	require.Empty(t, <-got)
}

func TestNDJSONIndentedAndArrayFormsAreEquivalent(t *testing.T) {
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	var lines, pretty, array bytes.Buffer
	array.WriteString("[")
	for i := range 2000 {
		_, e := sim.Next()
		v := jsontext.Value(e.AppendJSON(nil, ""))
		fmt.Fprintf(&lines, "%s\n", v)
		require.NoError(t, v.Indent())
		fmt.Fprintf(&pretty, "%s\n", v)
		if i > 0 {
			array.WriteString(",")
		}
		array.Write(v)
	}
	array.WriteString("]")
	read := func(in *bytes.Buffer) (list []string) {
		require.NoError(t, Read(in, func(m Message) error { list = append(list, string(m.Payload)); return nil }))
		return list
	}
	want := read(&lines)
	require.Len(t, want, 2000)
	require.Equal(t, want, read(&pretty))
	require.Equal(t, want, read(&array))
}

func TestReadReturnsCallbackError(t *testing.T) {
	failed := errors.New("failed")
	require.ErrorIs(t, Read(strings.NewReader("{}"), func(Message) error { return failed }), failed)
}

// FuzzRead checks that Read never fails or panics and reports plausible line numbers, and that
// Decode gives the same result as decoding each message from Read.
func FuzzRead(f *testing.F) {
	for _, text := range []string{
		"{}\n[{}]", "{\"a\n\":1}", "x", `{"headers":{},"data":1}`, typicalEvent, typicalEvent + ",\r\n\n" + typicalEvent + typicalEvent, `{"Header":{"Bot-Tick":"1"}}`,
		strings.Replace(typicalEvent, `"c"`, `"c","storedtime":"x"`, 1), strings.Replace(typicalEvent, `}}`, `},"storedtime":"2026-03-02T08:00:01Z"}`, 1),
		strings.Replace(typicalEvent, `}}`, `},"storedtime":"soon"}`, 1), strings.Replace(typicalEvent, `"data"`, `"storedtime":"2026-03-02T08:00:01Z","data"`, 1),
	} {
		f.Add(text)
	}
	type decoded struct {
		stored int64
		event  event.Event
		reject event.Reject
	}
	copied := func(stored int64, e *event.Event, reject *event.Reject) decoded {
		if reject != nil {
			return decoded{stored: stored, reject: *reject}
		}
		return decoded{stored: stored, event: event.Event{Kind: e.Kind, ID: strings.Clone(e.ID), Time: e.Time, Chat: strings.Clone(e.Chat)}}
	}
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		last, decoder, clock := 0, event.NewDecoder(event.Config{}), Clock{}
		var want, have []decoded
		require.NoError(t, Read(strings.NewReader(text), func(m Message) error {
			require.GreaterOrEqual(t, m.Line, last)
			last = m.Line
			var e event.Event
			var reject *event.Reject
			errors.As(decoder.Decode(m.Header, m.Payload, &e), &reject)
			want = append(want, copied(clock.Stored(m, &e, reject), &e, reject))
			return nil
		}))
		require.LessOrEqual(t, last, strings.Count(text, "\n")+1)
		require.NoError(t, Decode(strings.NewReader(text), decoder, new(Clock), func(m *Decoded) error {
			have = append(have, copied(m.Stored, &m.Event, m.Reject))
			return nil
		}))
		require.Equal(t, want, have)
	})
}

func TestLongMalformedFilesAreReadInLinearTime(t *testing.T) {
	testutil.Slow(t)
	for _, text := range watchdog.Long(1<<20,
		[3]string{"{", "\n", ""}, [3]string{"{\"a\":", "\n\n{\"a\":", ""}, [3]string{"", `{"message":`, ""}, [3]string{"", "{}", ""}, [3]string{"", "{", ""}, [3]string{"", "[", ""},
		[3]string{"", "{}\n", ""}, [3]string{"", "{\n", ""}, [3]string{"", "\n", ""}, [3]string{"", "\xef\xbb\xbf", ""}, [3]string{"", "\xef", ""}, [3]string{`{"hdrs":"`, "QUFB", `"}`},
	) {
		done := watchdog.Watch(text)
		require.NoError(t, Read(strings.NewReader(text), func(Message) error { return nil }))
		done()
	}
	// Also try deeply nested "message" envelopes. They need their closing braces, because envelopes
	// are unwrapped only in complete JSON values.
	const depth = 9000
	defer watchdog.Watch("nested messages")()
	text := strings.Repeat(`{"message":`, depth) + "{}" + strings.Repeat("}", depth) + "\n"
	require.Len(t, readMessages(t, strings.Repeat(text, 20)), 20)
}

const typicalEvent = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","time":"2026-03-02T08:00:00Z","data":{"bot":"b","channel":"web","chat":"c","user":"u"}}`

func TestDecodeTellsStoredTimesFromEventTimes(t *testing.T) {
	const stored = `"storedtime":"2026-03-02T08:00:01Z"`
	for text, want := range map[string]bool{
		typicalEvent: false,
		strings.Replace(typicalEvent, ",", ",\n", 1):                  false,
		strings.Replace(typicalEvent, "}}", "},"+stored+"}", 1):       true,
		strings.Replace(typicalEvent, "{", "{"+stored+",", 1):         true,
		`{"data":` + typicalEvent + `}`:                               false,
		`{"time":"2026-03-02T08:00:01Z","data":` + typicalEvent + `}`: true,
	} {
		var got []bool
		require.NoError(t, Decode(strings.NewReader(text), event.NewDecoder(event.Config{}), new(Clock), func(m *Decoded) error {
			got = append(got, m.HasStoredTime)
			return nil
		}))
		require.Equal(t, []bool{want}, got, text)
	}
}

func TestReadingEndsAtTheFirstError(t *testing.T) {
	for failAt, want := range map[int]error{600: io.ErrShortWrite, 2000: io.ErrClosedPipe} {
		in := io.MultiReader(strings.NewReader(strings.Repeat(typicalEvent+"\n", 1500)), iotest.ErrReader(io.ErrClosedPipe))
		calls := 0
		err := Decode(in, event.NewDecoder(event.Config{}), new(Clock), func(*Decoded) error {
			calls++
			if calls == failAt {
				return io.ErrShortWrite
			}
			return nil
		})
		require.ErrorIs(t, err, want)
		require.Equal(t, min(failAt, 1500), calls)
	}
	require.ErrorIs(t, Read(iotest.ErrReader(io.ErrClosedPipe), nil), io.ErrClosedPipe)
}

func TestOnlyAnEventEndsATruncatedObject(t *testing.T) {
	for next, want := range map[string]int{
		`{"id":1,"specversion":1}`: 2, `{"specversion":1,`: 2, `{"id":1,"specversion":1,`: 1, `{"id":1}`: 1,
	} {
		require.Len(t, readMessages(t, "{\"a\": \n"+next), want, next)
	}
}
