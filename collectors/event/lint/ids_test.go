package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/event/placeholder"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// problemOf returns the problem of an event that has at most one bad ID.
func problemOf(t *testing.T, e event.Event) IDProblem {
	t.Helper()
	bad := AppendBadIDs(nil, &e)
	if len(bad) == 0 {
		return 0
	}
	require.Len(t, bad, 1)
	return bad[0].Problem
}

var realIDs = []string{
	"7", "10", "u", "ada", "me", "u-0", "user0", "user_17", "guest-8f3a", "anon_kqzpwmvh", "00000000-0000-0000-0000-000000000001",
	"3f2b8c1e-9d4a-4c6b-8a1f-0e5d7c9b2a44", "{3F2B8C1E-9D4A-4C6B-8A1F-0E5D7C9B2A44}", "whatsapp:+15550100", "guest@example.org",
	"<abc@mail.example.org>", "wamid.HBgLMTU1NTAxMDA=", "$RqnczVxwDvBkdQxRLmYoPaZc", "1700000000.000200", "KqZpWmVh|0000001",
	"2027-01-15 09:30:00", "Fri Jan 15 2027 09:30:00 GMT+0000", "chat 5 turn 3", "注文-17", "カスタマーサポート_0042", "müller17",
}

func TestRealIDsAreNotReported(t *testing.T) {
	for _, id := range realIDs {
		t.Run(id, func(t *testing.T) {
			require.Empty(t, AppendBadIDs(nil, &event.Event{Kind: event.MessageUser, Bot: id, Channel: id, Chat: id, User: id, Message: id}))
		})
	}
}

func TestPlaceholdersForUsersAndChatsAreReported(t *testing.T) {
	for want, ids := range map[IDProblem][]string{
		Placeholder: {
			"anonymous", "ANONYMOUS", "anonymous_user", "AnonymousUser", "guest", "unknown", "null", "undefined", "None", "default", "user",
			"user_id", "default_user_id", "default-session", "0", "000", "-1", "-", "N/A", "00000000-0000-0000-0000-000000000000", "<no value>",
			"YOUR_USER_ID", "{user_id}",
		},
		Template: {"{{ user.id }}", "${ids[1]}", "{sender}", "web-{request.sender}", "<phone number>", "$SENDER", "%s", "%(sender)s", "#{uid}"},
	} {
		for _, id := range ids {
			t.Run(id, func(t *testing.T) {
				require.Equal(t, want, problemOf(t, event.Event{Kind: event.MessageUser, User: id}))
				require.Equal(t, want, problemOf(t, event.Event{Kind: event.MessageUser, Chat: id}))
			})
		}
	}
}

func TestMissingValuesAreReportedInEveryIDField(t *testing.T) {
	for _, id := range []string{"undefined", "NULL", "None", "<nil>", "NaN", "[object Object]", "00000000-0000-0000-0000-000000000000", "m-{id}"} {
		require.Len(t, AppendBadIDs(nil, &event.Event{Kind: event.MessageUser, Bot: id, Channel: id, Chat: id, User: id, Message: id}), 5, id)
	}
}

func TestStandInsAreFineWhereTheyMergeNothing(t *testing.T) {
	require.Zero(t, problemOf(t, event.Event{Kind: event.MessageBot, Bot: "default", Channel: "chat", Message: "0"}))
	require.Zero(t, problemOf(t, event.Event{Kind: event.LLMCalled, Chat: "default", User: "anonymous"}))
}

func TestMessageTextIsReportedWithoutQuotingIt(t *testing.T) {
	for _, text := range []string{
		"Sorry, I did not understand.", "thank you", "Hello!", "Thanks.", "Order 12345 shipped", "Room 5?", "Привет", "你好", "👍",
		"请问订单12345在哪里", "订单12345。", "すみません、わかりませんでした", "สวัสดีครับ", "안녕하세요", "مرحبا",
	} {
		t.Run(text, func(t *testing.T) {
			bad := AppendBadIDs(nil, &event.Event{Kind: event.MessageBot, Message: text})
			require.Equal(t, []BadID{{Field: "data.message", Problem: MessageText}}, bad)
			require.NotContains(t, bad[0].Finding().Text, text)
		})
	}
}

func TestCheckingIDsDoesNotAllocate(t *testing.T) {
	e, bad := event.Event{Kind: event.MessageUser}, make([]BadID, 0, 5)
	require.Zero(t, testing.AllocsPerRun(10, func() {
		for _, id := range realIDs {
			e.Chat, e.User, e.Message = id, "anonymous", id
			bad = AppendBadIDs(bad[:0], &e)
		}
	}))
}

func TestSharedUserIDsAreGenericWordsAndTemplates(t *testing.T) {
	for id := range strings.FieldsSeq(`user visitor customer session conversation chat thread anonymous anonym anon guest unknown default
unauthenticated unidentified unset not_set n/a no_id nobody empty missing placeholder dummy string false your_id $sender
{00000000-0000-0000-0000-000000000000}`) {
		require.True(t, placeholder.IsUser(id), id)
	}
	for id := range strings.FieldsSeq(`0 id ada} {ada <ada ada> user9 user1 userz userZ useré user@ chat_user
{00000000-0000-0000-0000-0000000000000}`) {
		require.False(t, placeholder.IsUser(id), id)
	}
}

func TestMessageIDsNearTheThresholds(t *testing.T) {
	for id, want := range map[string]IDProblem{
		"000000000000000": 0, "0000000000000000": Placeholder, "-1": 0, "Why?": MessageText, "Don't!": MessageText, "m1.": 0, "Hello": 0,
		"turn 5": 0, "turn - 5": 0, "my turn 5": MessageText, "订单1在哪": 0, "订单1在哪里": MessageText, "订单-1在哪里": 0,
	} {
		require.Equal(t, want, problemOf(t, event.Event{Kind: event.MessageBot, Message: id}), id)
	}
}

func TestFindingsAboutIDsMatchGoldenFile(t *testing.T) {
	var out strings.Builder
	for _, e := range []event.Event{
		{Bot: "None", Channel: "nil", Chat: "(null)", User: "NULL", Message: "<no value>"},
		{Bot: "{{bot}}", Channel: "%s", Chat: "default", User: "guest", Message: "Thank you"},
	} {
		e.Kind = event.MessageUser
		for _, bad := range AppendBadIDs(nil, &e) {
			fmt.Fprintf(&out, "strict=%t %s\n", bad.Finding().Strict, bad.Finding())
		}
	}
	golden.File(t, "testdata/ids.txt", out.String())
}
