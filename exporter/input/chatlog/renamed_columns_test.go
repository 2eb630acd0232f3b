package chatlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// renamedLog returns chats with the given rows, whose key has another name in the last quarter of the log.
func renamedLog(chats int, rows []string, oldKey, newKey string) string {
	var log strings.Builder
	for chat := range chats {
		for i, fields := range rows {
			row := fmt.Sprintf(`{"chat": "c%d", "time": %d, "escalated": %t, %s}`+"\n", chat, 1740823200+60*chat+i, chat%4 == 0, fields)
			if 4*chat >= 3*chats {
				row = strings.Replace(row, `"`+oldKey+`"`, `"`+newKey+`"`, 1)
			}
			log.WriteString(row)
		}
	}
	return log.String()
}

func TestRenamedColumnsThatCannotBeCombinedMustBeMerged(t *testing.T) {
	dialog := []string{`"role": "user", "text": "a"`, `"role": "bot", "text": "b"`}
	for _, key := range []string{"chat", "role", "escalated"} {
		t.Run(key, func(t *testing.T) {
			warnings := readText(t, renamedLog(20, dialog, key, "x")).Summary.Warnings
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], mergeRemedy)
			require.NotContains(t, warnings[0], "by pauses", "that would join all chats")
		})
	}
	_, err := Read(t.Context(), strings.NewReader(renamedLog(20, dialog, "time", "x")), parseFlags(t, nil))
	require.ErrorContains(t, err, mergeRemedy)
}

func TestRenamedQuestionIsNoticedAlthoughItsRowsCount(t *testing.T) {
	for _, chats := range []int{20, 2 * maxSampleRows} {
		table := renamedLog(chats, []string{`"question": "a", "answer": "b"`}, "question", "x")
		require.Equal(t, []string{"Column question has values in only one part of the log, and the other part has unused columns (x). " +
			"If it was renamed, add --column question=question --column question=NAME with its other name."}, readText(t, table).Summary.Warnings)

		log := readText(t, table, "column question=question", "column question=x")
		require.Empty(t, log.Summary.Warnings)
		require.Equal(t, 2*chats+chats/4, log.Len(), "questions, answers and handovers")
	}
}

func TestColumnsThatAlternateOrAreSparseWereNotRenamed(t *testing.T) {
	repeat := strings.Repeat
	for name, rows := range map[string]string{
		"alternating": repeat("a,b,returns, a,b,,y ", 10),
		"sparse":      repeat("a,b,returns, ", 5) + repeat("a,b,, ", 20) + repeat("a,b,,y ", 5),
		"few values":  repeat("a,b,returns, ", 5) + repeat("a,b,,y ", 4),
	} {
		require.Empty(t, readText(t, chatTable("question,answer,topic,x", rows)).Summary.Warnings, name)
	}
}

func TestColumnsOfALogSortedByRoleWereNotRenamed(t *testing.T) {
	var table strings.Builder
	table.WriteString("chat,time,role,text,topic,x\n")
	for second, cells := range []string{"user,a,returns,", "bot,b,,y"} {
		for chat := range 10 {
			fmt.Fprintf(&table, "c%d,%d,%s\n", chat, 1740823200+60*chat+second, cells)
		}
	}
	require.Empty(t, readText(t, table.String()).Summary.Warnings)
}
