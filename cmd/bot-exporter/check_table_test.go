package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// checkedTable is sorted with the newest row first, and has a gap of several weeks.
const checkedTable = `session_id,timestamp,role,text
b,2026-04-20T10:00:00Z,user,private words
a,2026-03-09T10:00:05Z,system,private words
a,2026-03-09T10:00:02Z,bot,private words
a,2026-03-09T10:00:00Z,user,private words
`

func TestCheckExplainsTheRowsOfATable(t *testing.T) {
	file := testutil.TempFile(t, "shop.csv", checkedTable)
	code, out, totals := runCommand(t, "", "check", file)
	require.Equal(t, 0, code, totals)
	require.Contains(t, out, "chat=session_id")
	require.Contains(t, out, "Skipped 1 row: ")
	require.Regexp(t, `^4 rows, 1 skipped, 3 events, `, totals)

	explained := transcript(t, "check --explain "+file)
	require.Regexp(t, `(?ms)^line 5 +shop web a +message.user +chat opened.*^line 4 .*responded after 2s.*chat timed out; outcome: contained`+
		`.*^line 2 +shop web b .*chat timed out; outcome: abandoned`, explained)
	require.Contains(t, explained, "shop web: 2 user-started chats, 1 abandoned, 1 contained")
	require.NotRegexp(t, `private|data\.|attribute|clock|tick|stored|max_jump`, explained)

	doc := runJSON[checkDocument](t, 0, "", "check", "--explain", file, "--from=2026-04", "--bot=bank")
	require.Subset(t, doc.Table, map[string]any{"rows": 4.0, "has_users": false})
	require.Equal(t, 2, doc.Totals["excluded"])
	require.Subset(t, doc.Effects[0], map[string]any{"line": 2.0, "bot": "bank", "chat": "b"})
}

func TestAWarningAboutTheUserColumnDoesNotFailAStrictCheck(t *testing.T) {
	table := "session_id,ContactId,timestamp,role\n"
	for i := range 400 {
		table += fmt.Sprintf("c%d,k%[1]d,2026-03-09T10:00:00Z,user\nc%[1]d,,2026-03-09T10:00:02Z,bot\n", i)
	}
	code, out, totals := runCommand(t, table, "check", "--strict", "-")
	require.Equal(t, 0, code, totals)
	require.Contains(t, out, "hint: No user in column ContactId has a second chat among 400 chats")
}

func TestCheckFailsIfATableIsRefused(t *testing.T) {
	table := strings.Replace(checkedTable, "session_id", "zzz", 1)
	table = strings.ReplaceAll(table, "bot,", "agent,")
	code, out, stderr := runCommand(t, table, "check", "-")
	require.Equal(t, 1, code)
	require.Empty(t, out)
	require.Regexp(t, `--column|--role`, stderr)
	require.NotContains(t, stderr, "private")
	require.Regexp(t, `--column|--role`, *runJSON[checkDocument](t, 1, table, "check", "-").Error)
}

func TestCheckSuggestsColumnsForALikelyMistakeInATable(t *testing.T) {
	table := "session_id,user_id,timestamp,role,text\n"
	for i := range 10 {
		table += fmt.Sprintf("c%d,{{user.id}},2026-03-09T10:00:0%dZ,%s,hello\n", i/2, i, []string{"user", "bot"}[i%2])
	}
	file := testutil.TempFile(t, "shop.csv", table)
	out := transcript(t, "check --strict --column=user=user_id "+file)
	require.Equal(t, 1, strings.Count(out, "hint: the user column contains a placeholder instead of an ID"), out)
	require.Contains(t, out, "exit code 1")

	file = testutil.TempFile(t, "shop.csv", strings.ReplaceAll(table, "{{user.id}}", "u-1"))
	require.Contains(t, transcript(t, "check --explain --column=user=user_id "+file),
		"all 5 chats have the same user; name the column that identifies the person with --column=user=NAME")
}

func TestCheckSuggestsNoColumnForAPlaceholderAsTheChannel(t *testing.T) {
	file := testutil.TempFile(t, "shop.csv", "session_id,channel,timestamp,role,text\n"+
		"a,{{channel}},2026-03-09T10:00:00Z,user,hello\na,{{channel}},2026-03-09T10:00:02Z,bot,hello\n")
	doc := runJSON[checkDocument](t, 0, "", "check", "--strict", "--column=channel=channel", file)
	require.Empty(t, doc.Findings)
}
