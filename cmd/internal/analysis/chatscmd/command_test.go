package chatscmd

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

func TestChatsSelectsWholeChatsByTheirFirstSegment(t *testing.T) {
	t.Setenv("GOGC", "100") // Otherwise, the command changes the garbage collector for all later tests.
	var s analysistest.Script
	long := strings.Repeat("é", 70)
	s.Event(analysistest.ScriptStart, "a", "ada", "message.user", "")
	s.Event(analysistest.ScriptStart.Add(time.Second), "a", "ada", "tool.called", `,"tool":"crm","segment":"0042"`)
	s.Event(analysistest.ScriptStart.Add(2*time.Second), "a", "ada", "message.bot", `,"segment":"other"`)
	s.Event(analysistest.ScriptStart.Add(2*time.Hour), "b", "ada", "message.user", `,"segment":"`+long+`"`)
	s.Event(analysistest.ScriptStart.Add(3*time.Hour), "c", "bob", "message.user", "")
	type row struct {
		Chat, Segment string
		CameBack      int `json:"came_back"`
		UserMessages  int `json:"user_messages"`
	}
	rows := func(args ...string) (list []row) {
		out, _, err := commandtest.RunScript(t, &s, Command, append(args, "--format=json")...)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal([]byte(out), &list))
		return list
	}
	all := []row{{"a", "0042", 1, 1}, {"b", long[:128], 0, 1}, {"c", "", 0, 1}}
	require.Equal(t, all, rows())
	require.Equal(t, all[:1], rows("--segment=0042"))
	require.Equal(t, all[1:2], rows("--segment="+long))

	out, _, err := commandtest.RunScript(t, &s, Command, "--format=excel")
	require.NoError(t, err)
	require.Regexp(t, `(?s)\tcost_usd\tsegment\r\n.*\t"=""0042"""\r\n`, strings.ReplaceAll(strings.ToValidUTF8(out, ""), "\x00", ""))

	_, _, err = commandtest.RunScript(t, &s, Command, "--segment=other")
	require.ErrorIs(t, err, chats.ErrNoSegmentMatch)
	_, _, err = commandtest.RunScript(t, &s, Command, "--segment= ")
	require.ErrorContains(t, err, "to include all chats, omit the flag")
}

func TestChatsSelectsByAttributeAndByTheTimeOfAFailure(t *testing.T) {
	t.Setenv("GOGC", "100")
	var s analysistest.Script
	midnight := analysistest.ScriptStart
	s.Event(midnight.Add(-2*time.Minute), "overnight", "ada", "message.user", `,"topic":"a, b"`)
	s.Event(midnight.Add(-time.Minute), "earlier", "bob", "message.user", `,"topic":"a, b"`)
	s.Event(midnight.Add(-time.Minute), "earlier", "bob", "message.bot", `,"fallback":true`)
	s.Event(midnight.Add(time.Minute), "overnight", "ada", "message.bot", `,"fallback":true`)
	s.Event(midnight.Add(2*time.Minute), "answered", "cy", "message.user", `,"topic":"a, b"`)
	s.Event(midnight.Add(3*time.Minute), "other", "dan", "message.user", `,"topic":"a"`)
	s.Event(midnight.Add(3*time.Minute), "other", "dan", "message.bot", `,"fallback":true`)
	ids := func(args ...string) (list []string) {
		out, _, err := commandtest.RunScript(t, &s, Command, append(args, "--format=json", "--from="+midnight.Format(time.RFC3339))...)
		require.NoError(t, err)
		var rows []struct{ Chat string }
		require.NoError(t, json.Unmarshal([]byte(out), &rows))
		for _, row := range rows {
			list = append(list, row.Chat)
		}
		return list
	}
	require.ElementsMatch(t, []string{"answered"}, ids("--with=topic a, b"))
	require.ElementsMatch(t, []string{"overnight", "other"}, ids("--failed=fallback"))
	require.ElementsMatch(t, []string{"overnight"}, ids("--failed=fallback", "--with=topic a, b"))
	require.ElementsMatch(t, []string{"answered"}, ids(`--with=topic "a, b"`), "as the pages print a cause")
	require.Empty(t, ids("--with=topic a", "--with=topic a, b"))

	_, _, err := commandtest.RunScript(t, &s, Command, "--with=topic=a")
	require.ErrorContains(t, err, `invalid attribute "topic=a"`)
}
