package mapping

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestNoValueOfErrorCostsTheCall(t *testing.T) {
	longest := strings.Repeat("x", event.MaxName)
	for value, want := range map[string]string{
		`null`: "", `""`: "", `false`: "", `0`: "", `{}`: "", `[]`: "", `[null]`: "", `["",false,0,{},[]]`: "",
		`"timeout"`: "timeout", `503`: "503", `"0"`: "", `"None"`: "", `"` + longest + `"`: longest,
		`true`: "_OTHER", `{"code":1}`: "_OTHER", `["a"]`: "_OTHER", `[null,"a"]`: "_OTHER", `"x` + longest + `"`: "_OTHER",
		`"` + longest[1:] + "\xc3" + `"`: "_OTHER",
	} {
		result := decode(t, chat+`{type: "tool.called", tool: "t", error: .}`, value)[0]
		require.Nil(t, result.Reject, value)
		assert.Equal(t, want, result.Event.Error, value)
	}
}

func TestBadEntryDoesNotCostItsBatch(t *testing.T) {
	const fields = `if .m == "new" then error(.m) elif .m == null then null | error else {type: "message.bot", message: (.m / 1)} end`
	const entries = `{"m":1},{"m":"new"},{"m":[]},{},7,{"m":2}`
	const want = `{"message":"1"} unknown_type: mapping invalid_value: mapping unknown_type: mapping invalid_value: mapping {"message":"2"}`
	const array, wrapped = "[" + entries + "]", `{"events":[` + entries + "]}"
	for program, message := range map[string]string{
		chat + fields:            strings.ReplaceAll(entries, ",", "\n"),
		`.[] | ` + chat + fields: array,
		`if type == "array" then .[] end | ` + chat + fields:                                           array,
		`def event: ` + chat + fields + `; .[] | event`:                                                array,
		`range(length) as $i | .[$i] | ` + chat + fields:                                               array,
		`. as $batch | .events[] | ` + chat + fields:                                                   wrapped,
		`.events[] as $entry | $entry | ` + chat + fields:                                              wrapped,
		`def entries: .events[]; entries | ` + chat + fields:                                           wrapped,
		chat + `(.events[] | ` + fields + `)`:                                                          wrapped,
		chat + `if .a then error elif .events then empty, (.events[] | ` + fields + `) else error end`: wrapped,
		`.[] | .events[] | ` + chat + fields:                                                           "[" + wrapped + "]",
	} {
		assert.Equal(t, want, describeResults(decode(t, program, message)), program)
	}
}

func TestEntryWithoutItsListDoesNotEndTheOuterLoop(t *testing.T) {
	const message = `{"key":"m","entry":[{"m":[1,2]},{},{"m":[3]}]}`
	const first, last = `{"message":"1"} {"message":"2"} `, `{"message":"3"}`
	for loop, want := range map[string]string{
		`.entry[].m[]`: first + "invalid_value: mapping " + last,
		`.entry[]?[.key][] as $m | select(.key) | $m`: first + "invalid_value: mapping " + last,
		`.entry[].m[]?`: first + last,
	} {
		assert.Equal(t, want, describeResults(decode(t, loop+" | "+chat+`{type: "message.bot", message: .}`, message)), loop)
	}
}

func TestErrorsOtherwiseBehaveAsInJQ(t *testing.T) {
	const reply = `def reply: ` + chat + `{type: "message.bot", message: .}; `
	for program, want := range map[string]string{
		`(1 | reply), error, (2 | reply)`:                     `{"message":"1"} unknown_type: mapping`,
		`[.[] | . / 1] | length | reply`:                      `invalid_value: mapping`,
		`try (.[] | . / 1 | reply) catch (9 | reply)`:         `{"message":"1"} {"message":"9"}`,
		`(.[] | . / 1 | reply)?`:                              `{"message":"1"}`,
		`.[] | (. / 1 | reply)?`:                              `{"message":"1"} {"message":"3"}`,
		`.[] | if . == 3 then until(false; .) else reply end`: `too_large: mapping`,
		`.[] | range(4000) | error`:                           `too_large: mapping`,
	} {
		assert.Equal(t, want, describeResults(decode(t, reply+program, `[1, "a", 3]`)), program)
	}
}

func TestBrokenLineCostsOnlyItself(t *testing.T) {
	for message, want := range map[string]string{
		"{\"m\":1}\r\n{\"m\":\r\n\r\n{\"m\":3}\r\n": `{"message":"1"} malformed {"message":"3"}`,
		"{\"list\": [\n  {\"m\":1}\n":               "malformed",
		"404 not found":                             "malformed",
	} {
		assert.Equal(t, want, describeResults(decode(t, chat+`{type: "message.bot", message: .m}`, message)), message)
	}
}

func TestOnlyTheSubjectAndHeadersCanIgnoreAMessageThatIsNotJSON(t *testing.T) {
	const bySubject = `if $subject[1] == "ping" then empty else {type: .event} end`
	for want, programs := range map[string][]string{
		"tick": {
			bySubject, `{chat: .id} + ` + bySubject, bySubject + ` + {chat: .id}`, `{chat: .id} as $all | $all + ` + bySubject,
			`.[] | ` + bySubject, `select(.event) | ` + bySubject, `def f: ` + bySubject + `; f`,
			`select($subject[1] != "ping") | .data`, `select($header["content-type"] | startswith("audio/") | not)`,
			`select($subject | join(".") | IN("a.turn", "a.end"))`, `if $subject[-1] == "turn" then . else empty end`,
			`({turn: "message.user"}[$subject[1]] // empty) as $type | {$type, chat}`,
		},
		"malformed": {
			`select(.event)`, `select(.event?)`, `.event? // empty`, `try .event catch empty`, `.[]?`, `objects`, `values`, `select(. != null)`,
			`select(type == "object")`, `select(length > 99)`, `if .event == "a" then . else empty end`, `.event as $e | select($e == "a")`,
			`. as {$event} | select($event)`, `{event} | select(.event)`, `if $subject[1] == "ping" then select(.event) else empty end`,
			`if .event then . elif $subject[1] == "a" then . else empty end`, `if $subject[1] == "turn" then . else error end`,
			`def f($e): select($e == "a"); f(.event)`, `select(.event | test("a")?)`, `{type: "custom"}`, `def f: f; f`,
			`.event as $e | {$e} | select(.e == "a")`, `.event as $e | select({$e} == {e: "a"})`, `. as {$c} ?// $d | select($c)`,
			`select([.[] | 1] | length > 1)`,
		},
	} {
		for _, program := range programs {
			d := NewDecoder(parseProgram(t, program), event.Config{})
			for _, body := range []string{"", "pong", "1 \x00\xff", `{"event":`} {
				m := &stream.Message{Subject: "a.ping", Header: map[string][]string{"Content-Type": {"audio/ogg"}}, Data: []byte(body)}
				assert.Equal(t, want, describeResults(d.Decode(m)), "%s on %q", program, body)
			}
		}
	}
}
