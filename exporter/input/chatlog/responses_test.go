package chatlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// exchange returns a question and its answer as JSON objects. Both start with the given members.
func exchange(members string, second int) string {
	const format = `{%s"role":"user","time":%d,"text":"q"},{%[1]s"role":"bot","time":%[3]d,"text":"a"}`
	return fmt.Sprintf(format, members, 1740823200+second, 1740823201+second)
}

func TestAnObjectWithAnIDAndMessagesIsAChatAtAnyDepth(t *testing.T) {
	wrappers := []string{
		`%s`, `{"status":"success","data":%s}`, `{"response":%s}`, `{"ok":true,"result":{"data":%s},"request_id":"r"}`,
		`{"a":{"b":{"payload":{"data":%s}}}}`,
	}
	for _, wrapper := range wrappers {
		for _, list := range strings.Fields("items entries results transcripts messages data") {
			for _, id := range strings.Fields("id conversation_id ucid ticketId") {
				for _, layout := range []string{`{ID,FIELDS,LIST}`, `{LIST,FIELDS,ID}`, `{ID,"body":{FIELDS,LIST}}`} {
					response := func(n int, fields string) string {
						return fmt.Sprintf(wrapper, strings.NewReplacer("ID", fmt.Sprintf(`%q:"%d"`, id, n), "FIELDS", fields,
							"LIST", fmt.Sprintf(`%q:[%s]`, list, exchange("", 2*n))).Replace(layout))
					}
					first := response(1, `"user_id":"u","status":"escalated","csat":5`)
					second := response(2, `"user_id":"v","status":"closed","csat":3`)
					const wantFirst = "1: user(u)@0 bot@1 handover@1 csat(5/5)@1\n"
					const wantBoth = wantFirst + "2: user(v)@0 bot@1 csat(3/5)@1\n"
					for text, want := range map[string]string{first: wantFirst, first + "\n" + second: wantBoth, "[" + first + "," + second + "]": wantBoth} {
						log := readText(t, text)
						require.Equal(t, want, transcript(eventsOf(t, log)), text)
						require.Empty(t, log.Summary.Warnings, text)
					}
				}
			}
		}
	}
}

func TestPagesOfMessagesAreNotChats(t *testing.T) {
	for _, test := range []struct {
		key   string
		flags []string
		want  string
	}{
		{"conversation_id", nil, "a: user(a)@0 bot@1 user(a)@4 bot@5\nb: user(b)@0 bot@1\n"},
		{"ticket_id", nil, "a: user(a)@0 bot@1 user(a)@4 bot@5\nb: user(b)@0 bot@1\n"},
		{"email", nil, "a: user(a)@0 bot@1 user(a)@4 bot@5\nb: user(b)@0 bot@1\n"},
		{"ref", []string{"column chat=ref"}, "a: user(a)@0 bot@1 user(a)@4 bot@5\nb: user(b)@0 bot@1\n"},
		{"ref", []string{"column chat=1"}, "a: user(a)@0 bot@1 user(a)@4 bot@5\nb: user(b)@0 bot@1\n"},
		{"ref", []string{"column chat="}, "visit:1: user(visit:1)@0 bot@1 user(visit:1)@2 bot@3 user(visit:1)@4 bot@5\n"},
	} {
		for _, id := range strings.Fields("id uuid request_id page_id account_id export_id user_id session_id shard_id") {
			t.Run(fmt.Sprint(test.key, test.flags, id), func(t *testing.T) {
				a := fmt.Sprintf(`%q:"a",`, test.key)
				b := fmt.Sprintf(`%q:"b",`, test.key)
				page := `{"data":{"` + id + `":"%d","items":[%s]}}`
				text := fmt.Sprintf(page, 1, exchange(a, 0)+","+exchange(b, 2)) + fmt.Sprintf(page, 2, exchange(a, 4))
				require.Equal(t, test.want, transcript(eventsOf(t, readText(t, text, test.flags...))))
			})
		}
	}
}

func TestResponsesThatCouldBeChatsOrPages(t *testing.T) {
	plain := exchange("", 0)
	for name, test := range map[string]struct {
		text  string
		flags []string
		want  string
	}{
		"a chat that continues on the next page": {
			`{"data":{"id":"c","items":[` + plain + `]}}{"data":{"id":"c","items":[` + exchange("", 2) + `]}}`, nil,
			"c: user(c)@0 bot@1 user(c)@2 bot@3\n",
		},
		"a chat with an unfamiliar ID that continues": {
			`{"data":{"flow_id":"f","ucid":"c","items":[` + plain + `]}}{"data":{"flow_id":"f","ucid":"c","items":[` + exchange("", 2) + `]}}` +
				`{"data":{"flow_id":"f","ucid":"d","items":[` + exchange("", 4) + `]}}`, nil,
			"c: user(c)@0 bot@1 user(c)@2 bot@3\nd: user(d)@0 bot@1\n",
		},
		"pages of one user's history": {
			`{"data":{"user_id":"u","items":[` + plain + `]}}{"data":{"user_id":"u","items":[` + exchange("", 2) + `]}}`, nil,
			"u: user(u)@0 bot@1 user(u)@2 bot@3\n",
		},
		"an ID that one response lacks": {
			`{"data":{"ucid":"c","items":[{"question":"q","answer":"a","time":1740823200}]}}` +
				`{"data":{"items":[{"question":"q","answer":"a","time":1740823260}]}}`, nil, "1: user(1)@0 bot@0\n2: user(2)@0 bot@0\n",
		},
		"an envelope with its own ID": {
			`{"id":1,"result":{"id":"a","items":[` + plain + `]}}{"id":1,"result":{"id":"b","items":[` + exchange("", 2) + `]}}`, nil,
			"a: user(a)@0 bot@1\nb: user(b)@0 bot@1\n",
		},
		"a GraphQL connection": {
			`{"data":{"conversation":{"id":"c","user_id":"u","messages":{"edges":[{"node":` + strings.ReplaceAll(plain, "},{", `}},{"node":{`) + `}]}}}}`,
			nil, "c: user(u)@0 bot@1\n",
		},
		"pages without any chat ID": {
			`{"request_id":"1","items":[` + plain + `]}{"request_id":"2","items":[` + exchange("", 2) + `]}`, nil,
			"visit:1: user(visit:1)@0 bot@1 user(visit:1)@2 bot@3\n",
		},
		"messages that repeat the ID of their chat": {
			`{"data":{"chat_id":"c","user_id":"u","items":[` + exchange(`"chat_id":"c",`, 0) + `]}}`, nil, "c: user(u)@0 bot@1\n",
		},
		"a group chat": {
			`{"data":{"chat_id":"c","items":[` + exchange(`"user_id":"u",`, 0) + "," + exchange(`"user_id":"v",`, 2) + `]}}`, nil,
			"c: user(u)@0 bot@1 user(v)@2 bot@3\n",
		},
		"a page of chats": {
			`{"data":{"id":"p","items":[{"id":"a","items":[` + plain + `]},{"id":"b","items":[` + plain + `]}]}}`, nil,
			"a: user(a)@0 bot@1\nb: user(b)@0 bot@1\n",
		},
		"an ID that a flag names": {`{"data":{"ref":"c","items":[` + plain + `]}}`, []string{"column chat=ref"}, "c: user(c)@0 bot@1\n"},
		"a flag that names a key of a wrapped message": {
			`{"data":{"id":"c","items":[{"node":` + strings.ReplaceAll(plain, "},{", `}},{"node":{`) + `}]}}`, []string{"column role=node.role"},
			"visit:1: user(visit:1)@0 bot@1\n",
		},
		"two IDs that could be the user": {
			`{"data":{"id":"a","user_id":"u","customer_id":"x","items":[` + plain + `]}}` +
				`{"data":{"id":"b","user_id":"v","customer_id":"x","items":[` + plain + `]}}`, nil,
			"a: user(u)@0 bot@1\nb: user(v)@0 bot@1\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, test.want, transcript(eventsOf(t, readText(t, test.text, test.flags...))))
		})
	}
}

func TestOnlyAChatsOwnIDJoinsResponses(t *testing.T) {
	for name, test := range map[string]struct {
		key                      string
		responses, values, chats int
	}{
		"one assistant":                     {"assistant_id", 40, 1, 40},
		"one assistant with two chats":      {"assistant_id", 2, 1, 2},
		"many agents":                       {"agentId", 40, 20, 40},
		"one unknown owner":                 {"deployment_id", 4, 1, 4},
		"a few unknown owners":              {"flow_id", 40, 6, 40},
		"one unfamiliar chat":               {"ucid", 3, 1, 1},
		"unfamiliar chats that alternate":   {"ucid", 49, 7, 7},
		"one long chat that is named so":    {"ticket_id", 40, 1, 1},
		"one long chat that has a plain ID": {"id", 40, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			var text strings.Builder
			for i := range test.responses {
				fmt.Fprintf(&text, `{"result":{%q:"v%d","data":[%s]}}`+"\n", test.key, i%test.values, exchange("", 60*i))
			}
			chats := map[string]bool{}
			for _, e := range eventsOf(t, readText(t, text.String())) {
				chats[e.Chat] = true
			}
			require.Len(t, chats, test.chats)
		})
	}
}

func TestAResponseThatResemblesAPageGetsAWarning(t *testing.T) {
	const hour = 3600
	long := strings.Repeat(exchange("", 0)+",", minQuestionsPerPage) + exchange("", 2)
	paused := exchange("", 0) + "," + exchange("", hour)
	for _, items := range []string{long, paused} {
		response := func(fields string) string { return `{"data":{` + fields + `,"items":[` + items + `]}}` }
		warnings := func(text string, flags ...string) string {
			return strings.Join(readText(t, text, flags...).Summary.Warnings, "\n")
		}
		const warning = "resemble pages of an export"
		export := response(`"id":"export"`)
		require.Contains(t, warnings(export), warning+". Add --column chat=chat.id if")
		require.NotContains(t, warnings(export, "column chat=chat.id"), warning)
		require.NotContains(t, warnings(export, "column chat="), warning)
		require.Equal(t, "visit:1", eventsOf(t, readText(t, export, "column chat="))[0].Chat)
		require.NotContains(t, warnings(response(`"conversation_id":"c"`)), warning)
		require.NotContains(t, warnings(response(`"id":"c","user_id":"u"`)), warning)
	}
	require.Empty(t, readText(t, `{"data":{"id":"c","items":[`+exchange("", 0)+`]}}`).Summary.Warnings)
}

func TestAPageWithUnknownChatIDsIsRefused(t *testing.T) {
	text := `{"data":{"id":"p","items":[` + exchange(`"ref":"a",`, 0) + "," + exchange(`"ref":"b",`, 2) + `]}}`
	_, err := Read(t.Context(), strings.NewReader(text), Options{})
	require.ErrorContains(t, err, "cannot tell which messages belong to the same chat")
}

func TestALargeResponseIsAChatUnlessItMustBeStreamed(t *testing.T) {
	const exchangeBytes = 1 << 19
	padded := exchange(`"x":"`+strings.Repeat("x", exchangeBytes/2)+`",`, 0)
	for size, wantUser := range map[int]string{3 << 20: "u", rows.MaxRowBytes: "visit:1"} {
		n := size / exchangeBytes
		text := `{"data":{"items":[` + strings.Repeat(padded+",", n) + padded + `],"id":"c","user_id":"u"}}`
		events := eventsOf(t, readText(t, text))
		require.Len(t, events, 2*(n+1))
		require.Equal(t, wantUser, events[0].User)
	}
}
