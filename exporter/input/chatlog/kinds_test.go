package chatlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/exports"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestOnlyMessagesCount(t *testing.T) {
	for _, test := range []struct{ column, message, other string }{
		{"type", "text", "event"},
		{"event_type", "", "linkClick"},
		{"subtype", "", "channel_join"},
		{"kind", "chat.msg", "chat.memberleave"},
		{"is_hidden", "false", "true"},
		{"visible", "true", "false"},
		{"is_internal", "0", "1"},
	} {
		t.Run(test.column, func(t *testing.T) {
			chat := fmt.Sprintf("user,a,%[1]s bot,a,%[2]s bot,a,%[1]s", test.message, test.other)
			log := readText(t, chatTable("role,text,"+test.column, chat))
			require.Equal(t, "c0: user(c0)@0 bot@20\n", transcript(eventsOf(t, log)))
			require.Empty(t, log.Summary.Warnings)
		})
	}
}

func TestValuesThatOnlyResembleKindsSkipNothing(t *testing.T) {
	for name, table := range map[string]string{
		"every row is an event":  chatTable("role,type", "user,event bot,event"),
		"a user from the staff":  chatTable("role,internal", "user,true bot,true"),
		"a bot as the system":    chatTable("role,is_system", "user,false bot,true"),
		"a direction":            chatTable("To/From", "incoming outgoing"),
		"an answered button":     chatTable("role,type", "user,button_click bot,text"),
		"an answered question":   chatTable("question,answer,type", "a,a,feedback ,,other"),
		"a column without kinds": chatTable("role,source", "user,web bot,tool"),
	} {
		t.Run(name, func(t *testing.T) {
			log := readText(t, table)
			require.Equal(t, 2, log.Len())
			require.NotContains(t, firstSentences(log.Summary.Warnings), "counted anyway")
		})
	}
}

func TestSummaryListsUnusedColumnsAndKinds(t *testing.T) {
	const row = `{"chat": "c", "ts": 1740823200, "role": %q, "type": %q, "empty": null%s}` + "\n"
	table := fmt.Sprintf(row, "user", "text", `, "seen": {"ann@example.com": 1, "u4711": 1}, "model": "m"`) +
		strings.Repeat(fmt.Sprintf(row, "user", "click", ""), maxSampleRows) +
		fmt.Sprintf(row, "bot", "Is this a secret?", `, "late": 1`)
	require.Equal(t, []string{
		`Unused columns: model, late, "seen.*"`,
		"Roles: user=user (5001 rows), bot=bot (1 row)",
		"Kinds: type=text (1 row), type=click (5000 rows, skipped), other values of type (1 row)",
		"Skipped 5000 rows: note, tool call or other internal record.",
	}, readText(t, table).Summary.Lines()[2:])
}

func TestKindsBeyondTheLimitAreStillSkipped(t *testing.T) {
	chat := "user,text bot,text"
	for i := range 2 * maxKindValues {
		chat += fmt.Sprintf(" user,link%d_click", i)
	}
	log := readText(t, chatTable("role,type", chat))
	require.Equal(t, 2, log.Len())
	require.Equal(t, []Kind{{Column: "type", Value: anyOther, Rows: maxKindValues + 1}}, log.Summary.Kinds[maxKindValues:])
}

func TestALongChainOfNestedRepliesIsReadWhole(t *testing.T) {
	const messages = 1000
	var chain strings.Builder
	for i := range messages {
		fmt.Fprintf(&chain, `{"role": %q, "text": "Hi", "ts": %d, "next": [`, []string{"user", "bot"}[i%2], 1740823200+5*i)
	}
	log := readText(t, `{"id": "c", "messages": [`+chain.String()+strings.Repeat("]}", messages+1))
	require.Equal(t, messages, log.Len())
	require.Empty(t, log.Summary.Warnings)
}

func TestEveryKnownExportIsDocumentedAndTested(t *testing.T) {
	reference := testutil.ReadText(t, "../../../deploy/docs/reference/chat-logs.md")
	var tested string
	for _, file := range layouts(t) {
		tested += "\n" + file.Name
	}
	for _, e := range exports.Known {
		require.True(t, strings.Contains(reference, "\n| "+e.Name+" |"), "the reference lacks %s", e.Name)
		require.True(t, strings.Contains(tested, "\n"+e.Name), "layouts.txtar lacks %s", e.Name)
	}
}

func TestOnlySixColumnsOfKindsAreRead(t *testing.T) {
	const columns = "role,type,kind,subtype,event_type,item_type,row_type,log_type"
	log := readText(t, chatTable(columns, "user"+strings.Repeat(",text", 7)+" bot"+strings.Repeat(",text", 7)))
	require.Equal(t, []string{"log_type"}, log.Summary.Unused)
}
