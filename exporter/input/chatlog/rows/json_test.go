package rows

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// expand replaces $Q and $A with a question and its answer.
func expand(text string) string {
	return replaced(text, "$Q", `{"role":"user","time":1767603600,"text":"q"}`, "$A", `{"role":"bot","time":1767603601,"text":"a"}`)
}

var flatJSON = map[string]string{
	"lines":             "$Q\n\n$A\n",
	"concatenated":      "$Q$A",
	"array":             "[$Q,$A]",
	"two arrays":        "[$Q]\n[$A]",
	"byte-order marks":  byteOrderMark + "$Q\r\n" + byteOrderMark + "$A\r\n",
	"comments":          "// it's \"raw\n```json\n$Q # one\n$A\n```\n",
	"separate comments": "# one\n\n  # two\n$Q\n$A\n",
	"trailing commas":   "$Q,\n$A,\n",
	"wrapper":           `{"total":2,"links":{"next":[1]},"data":[$Q,$A],"more":false}`,
	"wrapper with time": `{"exported_at":"2026-01-06 08:00","data":[$Q,$A]}`,
	"deep wrapper":      `{"result":{"items":[$Q,$A]}}`,
	"named after table": `{"select * from chat_log":[$Q,$A]}`,
	"pages":             `{"data":[$Q],"page":1} {"page":2,"data":[$A]} {"data":[]}`,
	"keyed by ID":       `{"m1":$Q,"m2":$A}`,
}

func TestFlatJSONLayoutsGiveTheSameRows(t *testing.T) {
	for name, text := range flatJSON {
		t.Run(name, func(t *testing.T) {
			all := mustRead(t, expand(text))
			require.True(t, IsTable([]byte(expand(text))))
			require.False(t, all.Nested())
			require.Equal(t, []string{"role", "time", "text"}, all.Columns())
			require.Equal(t, []string{"user¦1767603600¦q", "bot¦1767603601¦a"}, all.rows)
		})
	}
}

func TestJSONValuesBecomeCells(t *testing.T) {
	all := mustRead(t, "{\"a\":null,\"b\":[ ],\"c\":{},\"d\":true,\"e\":1.50e3}\n7\n{\n\"f\":{\"g\":{\"h\":\"\\u20ac\"}},\"b\":[1, 2],\"a\":\"\xfc\"}")
	require.Equal(t, []string{"a", "b", "c", "d", "e", "f.g.h"}, all.Columns())
	require.Equal(t, []string{"¦¦¦true¦1.50e3", "ü¦[1, 2]¦¦¦¦€"}, all.rows)
	require.Equal(t, []int{1, 3}, all.lines)
	require.Equal(t, map[string]int{skipNotObject: 1}, all.Skipped())
}

var nestedJSON = map[string]string{
	"array":              `[{"id":"x","messages":[$Q,$A]},{"messages":[$Q],"id":"y"}]`,
	"lines":              "{\"id\":\"x\",\"messages\":[$Q,$A]}\n{\"id\":\"y\",\"messages\":[$Q]}",
	"empty first chat":   "{\"id\":\"w\",\"messages\":[]}\n{\"id\":\"x\",\"messages\":[$Q,$A]}\n{\"id\":\"y\",\"messages\":[$Q]}",
	"wrapper":            `{"conversations":[{"id":"x","messages":[$Q,$A]},{"id":"y","messages":[$Q]}]}`,
	"unknown name":       `[{"id":"x","verlauf":[$Q,$A]},{"id":"y","verlauf":[$Q]}]`,
	"deep":               `[{"id":"x","a":{"id":"","b":{"messages":[$Q,$A]}}},{"a":{"id":"y","b":{"messages":[$Q]}}}]`,
	"lists keyed by ID":  `{"x":[$Q,$A],"y":[$Q]}`,
	"chats keyed by ID":  `{"chats":{"x":{"messages":[$Q,$A]},"y":{"messages":[$Q]}}}`,
	"chats within users": `[{"id":"u","chats":[{"id":"x","messages":[$Q,$A]},{"id":"y","messages":[$Q]}]}]`,
	"array of pages":     `[{"data":[{"id":"x","messages":[$Q,$A]}]},{"data":[{"id":"y","messages":[$Q]}]}]`,
	"Open WebUI": `[{"id":"x","chat":{"history":{"currentId":"m2","messages":{"m1":$Q,"m2":$A}},"messages":[$Q,$A]}},
		{"id":"y","chat":{"messages":[$Q],"history":{"messages":{"m1":$Q}}}}]`,
	"ChatGPT": `[{"id":"x","mapping":{"root":{"message":null,"children":["n1"]},"n1":{"message":$Q},"n2":{"message":$A}}},
		{"id":"y","mapping":{"n1":{"id":"n1","message":$Q,"parent":null}}}]`,
}

func TestNestedJSONLayoutsGiveTheSameRows(t *testing.T) {
	for name, text := range nestedJSON {
		t.Run(name, func(t *testing.T) {
			all := mustRead(t, expand(text), "chat.#", "chat.id", "role", "text")
			require.True(t, IsTable([]byte(expand(text))))
			require.True(t, all.Nested())
			require.Equal(t, []string{"1¦x¦user¦q", "1¦x¦bot¦a", "2¦y¦user¦q"}, all.rows)
			require.NotContains(t, strings.Join(all.Columns(), " "), "m1", "the second copy of the messages must not become columns")
		})
	}
}

func TestPlatformExportsYieldTheirMessages(t *testing.T) {
	for name, c := range map[string]struct {
		text, columns string
		want          []string
	}{
		"Intercom": {`{"type":"conversation.list","conversations":[
			{"type":"conversation","id":"7","created_at":100,"source":{"type":"conversation","body":"q","author":{"type":"lead"}},
			 "contacts":{"contacts":[{"type":"contact","id":"u"}]},"conversation_rating":{"rating":5},
			 "conversation_parts":{"conversation_parts":[{"part_type":"comment","body":"a","created_at":101,"author":{"type":"bot"}}]}},
			{"id":"8","created_at":200,"source":{"body":"q","author":{"type":"user"}},"conversation_parts":{"conversation_parts":[]}}]}`,
			"chat.id created_at author.type part_type body chat.conversation_rating.rating",
			[]string{"7¦100¦lead¦comment¦q¦5", "7¦101¦bot¦comment¦a¦5", "8¦200¦user¦comment¦q¦"}},
		"Rasa": {`{"sender_id":"s","slots":{},"latest_message":{"text":"q"},"latest_event_time":2.5,"events":[
			{"event":"action","timestamp":1.5},{"event":"user","timestamp":2.5,"text":"q","parse_data":{"intent":{"name":"greet"}}}]}`,
			"chat.sender_id event parse_data.intent.name", []string{"s¦action¦", "s¦user¦greet"}},
		"Voiceflow": {`{"transcript":{"id":"t","sessionID":"s","logs":[{"type":"action","data":{"type":"text"},"createdAt":"2026-01-05T09:00:00Z"}]}}`,
			"chat.sessionID type data.type", []string{"s¦action¦text"}},
		"turns":                  {`[{"user_id":"u","history":[{"question":"q","answer":"a","timestamp":1}]}]`, "chat.user_id answer", []string{"u¦a"}},
		"messages without times": {`[{"created_at":5,"messages":[{"role":"user","content":"q"}]}]`, "chat.created_at role", []string{"5¦user"}},
		"named participants":     {`[{"user":"u","bot":"b","messages":[$Q]}]`, "chat.user chat.bot role", []string{"u¦b¦user"}},
		"more messages with fewer values": {
			`[{"log":[{"role":"x","time":1,"text":"q","a":[1,2,3,4,5]}],"messages":[$Q,$A]}]`, "role", []string{"user", "bot"},
		},
		"messages under their side": {`[{"messages":[{"user":$Q},{"bot":$A}]}]`, "role", []string{"user", "bot"}},
		"responses and drafts": {
			`[{"role":"user","time":1,"text":"q","responses":[$A]},{"role":"bot","time":2,"text":"a","responses":[$A]}]`,
			"role time", []string{"user¦1", "bot¦1767603601", "bot¦2"},
		},
		"turns without times":          {`[{"created_at":5,"history":[{"question":"q","answer":"a"}]}]`, "chat.created_at answer", []string{"5¦a"}},
		"a longer list in the details": {`[{"messages":[$Q],"metadata":{"history":[$A,$A]}}]`, "role", []string{"user"}},
		"a message with its own author": {
			`[{"messages":[{"role":"user","time":1,"message":{"time":2,"text":"q"},"text":"x"}]}]`, "role time message.text", []string{"user¦1¦q"},
		},
		"a user with a long ID": {
			`[{"id":1,"user_id":"ada.lovelace@example.org","chats":[{"messages":[$Q]}]}]`, "chat.user_id", []string{"ada.lovelace@example.org"},
		},
		"Python's NaN":            {`{"role":"user","text":"\"NaN\\","score":NaN,"seen":false}`, "text score seen", []string{`"NaN\¦¦false`}},
		"arrays of messages":      {`[[$Q,$A],[$Q]]`, "chat.# role", []string{"1¦user", "1¦bot", "2¦user"}},
		"one keyed chat per line": {"{\"c1\":[$Q]}\n{\"c2\":[$Q]}", "chat.id role", []string{"c1¦user", "c2¦user"}},
		"users with chats":        {`[{"user_id":"u","id":1,"chats":[{"messages":[$Q]}]}]`, "chat.user_id chat.id chat.parent.id", []string{"u¦¦1"}},
	} {
		t.Run(name, func(t *testing.T) {
			require.True(t, IsTable([]byte(expand(c.text))))
			require.Equal(t, c.want, mustRead(t, expand(c.text), strings.Fields(c.columns)...).rows)
		})
	}
}

func TestLargeExportWithItsOwnIDIsStreamed(t *testing.T) {
	const chats = sampleBytes/10_000 + 1
	chat := expand(`{"id":"c","note":"` + strings.Repeat("x", 10_000) + `","messages":[$Q,$A]},`)
	all := mustRead(t, `{"id":"export","chats":[`+strings.Repeat(chat, chats)+"null]}", "text")
	require.Len(t, all.rows, 2*chats)
	require.Equal(t, []string{"chat.#", "chat.id", "chat.note", "role", "time", "text"}, all.Columns())
}

func TestRowWithAnArrayIsNotAChat(t *testing.T) {
	for name, row := range map[string]string{
		"Lex":               `{"sessionId":"s","timestamp":"2026-01-05T09:00:00Z","inputTranscript":"q","messages":[{"contentType":"PlainText","content":"a"}]}`,
		"tool calls":        `{"role":"assistant","time":1,"content":"a","tool_calls":[{"type":"function","content":"x","time":1}]}`,
		"steps":             `{"role":"assistant","time":1,"content":"a","steps":[{"type":"search","content":"x","time":1}]}`,
		"Langfuse":          `{"id":"t","timestamp":1,"input":{"messages":[$Q]},"output":"a","observations":[{"input":"q","output":"a","startTime":1}]}`,
		"prompt history":    `{"time":1,"question":"q","answer":"a","history":[{"role":"user","content":"q"}]}`,
		"timed history":     `{"time":1,"question":"q","answer":"a","history":[$Q,$A]}`,
		"request and reply": `{"request":$Q,"response":$A}`,
		"unfamiliar keys":   `{"wann":"2026-01-05 09:00","frage":"q","antwort":"a","quellen":[{"titel":"x"}]}`,
	} {
		for layout, text := range map[string]string{"lines": row + "\n" + row, "array": "[" + row + "," + row + "]"} {
			t.Run(name+" in "+layout, func(t *testing.T) {
				all := mustRead(t, expand(text))
				require.True(t, IsTable([]byte(expand(text))))
				require.False(t, all.Nested())
				require.Len(t, all.rows, 2)
			})
		}
	}
}

func TestNestedMessagesHaveTheirOwnLines(t *testing.T) {
	all := mustRead(t, expand("[\n{\"messages\":[\n$Q,\n\n$A]},\n{\"messages\":[]},\n{\"messages\":[$Q]}]"))
	require.Equal(t, []int{3, 5, 7}, all.lines)
	require.Equal(t, map[string]int{skipEmptyChat: 1}, all.Skipped())
	require.Equal(t, "JSON with nested messages", all.Format())
}

func TestPageWithoutRowsIsCounted(t *testing.T) {
	all := mustRead(t, expand(`{"data":[$Q]} {"error":{"code":429}} {"data":[$A]}`))
	require.Len(t, all.rows, 2)
	require.Equal(t, map[string]int{skipNoList: 1}, all.Skipped())
}

func TestKeysThatAreDataAddBoundedColumns(t *testing.T) {
	var text strings.Builder
	for i := range 2 * MaxColumns {
		fmt.Fprintf(&text, `{"role":"user","text":"q","seen":{"u%d":true}}`, i)
	}
	all := mustRead(t, text.String(), "role")
	require.Len(t, all.rows, 2*MaxColumns)
	require.Len(t, all.Columns(), maxNestedColumns)
}

func TestDamagedLineIsSkippedAndCounted(t *testing.T) {
	good := expand("$Q\n")
	for _, damaged := range []string{
		`{"role":"user","text":"cut`, `{"role":"user","text":"cut\`, `{"role":`, `{"role":"user","files":[`, `er","text":"q"}`, `}`,
		"Now restarting", `{"text":"` + strings.Repeat("x", 3*rereadBytes), `{"a":?` + strings.Repeat("x", 3*rereadBytes),
	} {
		for _, before := range []int{1, 3, 500} {
			all := mustRead(t, strings.Repeat(good, before)+damaged+"\n"+strings.Repeat(good, 3)+damaged)
			require.Len(t, all.rows, before+3, "%.30s", damaged)
			require.Equal(t, []int{before + 2, before + 3, before + 4}, all.lines[before:])
			require.Equal(t, map[string]int{skipInvalidJSON: 2}, all.Skipped())
		}
	}
	require.Len(t, mustRead(t, `{"role":"us`+"\n"+good+good).rows, 2, "the first line is damaged")
}

func TestManyDamagedLinesAreRefused(t *testing.T) {
	_, err := readAll(strings.NewReader(strings.Repeat(expand("$Q\n$A\n{\"text\":\n"), 3)))
	require.ErrorContains(t, err, "line 3: invalid JSON in 3 of 9 lines")
}

func TestDamagedLastLineDoesNotHideTheRefusal(t *testing.T) {
	_, err := readAll(strings.NewReader(expand("$Q\n$A\n?\n$Q\n$A\n?\n?")))
	require.EqualError(t, err, "line 3: invalid JSON in 3 of 7 lines; correct the syntax, or export the table again")
}

func TestMongoDBTypeWrappersAreRemoved(t *testing.T) {
	for _, key := range strings.Fields("$oid $uuid $date $numberLong $numberInt $numberDouble $numberDecimal") {
		all := mustRead(t, replaced(`{"role":"user","a":{"KEY":"1"},"b":{"$date":{"KEY":"2"}},"c":{"KEY":"3","x":4},"text":"q"}`, "KEY", key))
		require.Equal(t, []string{"role", "a", "b", "c." + key, "c.x", "text"}, all.Columns())
		require.Equal(t, []string{"user¦1¦2¦3¦4¦q"}, all.rows)
	}
}

func TestTimesAreRecognizedByTheirValues(t *testing.T) {
	for value, want := range map[string]bool{
		"1767603600": true, "1767603600.25": true, "1767603600000": true, `"09:00"`: true, `"2026-01-05T09:00:00.123456789+01:00"`: true,
		"176760360": false, "17676036000": false, "9767603600": false, `"1767603600"`: false, `"note: 1"`: false,
	} {
		require.Equal(t, want, isTimeValue([]byte(value)), value)
	}
}

func TestRowsWithUnfamiliarKeysAreFoundInAResponse(t *testing.T) {
	for name, c := range map[string]struct {
		text, format string
		want         []string
	}{
		"a list":               {`{"n":1,"data":[{"x":1},{"x":2}]}`, "JSON", []string{"1", "2"}},
		"a list with an array": {`{"n":1,"data":[[0],{"x":1}]}`, "JSON", []string{"1"}},
		"after other lists":    {`{"n":1,"ids":[1],"errors":[{"x":0}],"page":{"n":1,"found":[{"x":1}]}}`, "JSON", []string{"1"}},
		"beside a time":        {`{"time":1,"x":0,"other":[{"x":0}],"data":[{"x":1}]}`, "JSON", []string{"1"}},
		"lines with times":     {"{\"time\":1,\"x\":1,\"data\":[{\"x\":0}]}\n{\"time\":2,\"x\":2,\"data\":[]}", "JSON lines", []string{"1", "2"}},
	} {
		t.Run(name, func(t *testing.T) {
			all := mustRead(t, c.text, "x")
			require.Equal(t, c.want, all.rows)
			require.Equal(t, c.format, all.Format())
		})
	}
}

func TestFamiliarKeysCanBeIDsOfObjectsButNotOfArrays(t *testing.T) {
	for text, want := range map[string]bool{
		`{"a1":{},"a2":{},"user":{}}`: true, `{"a1":{},"a2":{},"user":[]}`: false, `{"a1":{},"a2":{},"ann":[]}`: true,
		`{"a1":{},"a2":{},"metadata":{}}`: false, `{"a1":{},"ann":{}}`: false, `{"a@b":{},"a-b":{},"ann":{}}`: true, `{"a1":{},"a2":1}`: false,
	} {
		var s shapes
		s.reset([]byte(text))
		require.NoError(t, s.parse())
		require.Equal(t, want, s.isList(0), text)
	}
}

func TestMessagesWithChatIDsAreRowsUnlessTheirParentHasAnID(t *testing.T) {
	const messages = `"messages":[{"chat_id":"c","role":"user","time":1,"text":"q"}]`
	for text, want := range map[string]bool{
		`{"n":1,` + messages + `}`:                        false,
		`{"n":1,"chat":{"n":1,` + messages + `}}`:         false,
		`{"n":1,"chat":{"id":1,` + messages + `}}`:        true,
		`{"n":1,"chat":{"thread_id":1,` + messages + `}}`: true,
	} {
		require.Equal(t, want, mustRead(t, text).Nested(), text)
	}
}

func TestValuesAmongMessagesAreSkippedAndCounted(t *testing.T) {
	all := mustRead(t, expand(`[{"id":"x","messages":[$Q,7,$A]}]`), "role")
	require.Equal(t, []string{"user", "bot"}, all.rows)
	require.Equal(t, map[string]int{skipNotObject: 1}, all.Skipped())
}

func TestOpeningMessageKeepsItsLineAfterTheOtherMessages(t *testing.T) {
	all := mustRead(t, expand(`[{"created_at":1,"conversation_parts":[`+"\n$A],\n"+`"source":{"author":"u","body":"q"}}]`))
	require.Equal(t, []int{3, 2}, all.lines)
}

func TestJSONWithTooManyKeysIsRefused(t *testing.T) {
	var keys strings.Builder
	for i := range MaxColumns - 2 {
		fmt.Fprintf(&keys, `,"k%d":1`, i)
	}
	_, err := readAll(strings.NewReader(`{"role":"user","text":"q"` + keys.String() + "}\n" + `{"role":"bot","more":1}`))
	require.EqualError(t, err, "line 2: the table has more than 2000 columns; export only the columns that describe the messages")
}
