package chatlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheAdviceForRenamedFieldsCountsEveryRow(t *testing.T) {
	const (
		before = `{"chat": "a", "time": 1740823200, "user_message": "a", "bot_response": "a"}` + "\n"
		after  = `{"chat": "b", "time": 1740823300, "q": "a", "r": "a"}` + "\n"
	)
	for _, rows := range []int{10, maxSampleRows} {
		table := strings.Repeat(before, rows) + strings.Repeat(after, rows/10)
		warnings := readText(t, table).Summary.Warnings
		require.Len(t, warnings, 1)
		advice := strings.NewReplacer("question=NAME", "question=q", "answer=NAME", "answer=r").Replace(warnings[0])

		log := readText(t, table, suggestedFlags(advice)[0]...)
		require.Empty(t, log.Summary.Warnings)
		require.Equal(t, 2*(rows+rows/10), log.Len())
	}
}

func TestTheLastColumnWinsIfARepetitionCannotBeCombined(t *testing.T) {
	table := chatTable("question,draft,answer,x,y", "a,b,c,d,e a,b,c,d,e", "a,b,,d,e")
	for _, test := range []struct {
		earlier, later string
		warns          bool
	}{
		{"column topic=x", "column topic=y", true},
		{"column answer=draft", "column answer=answer", true},
		{"column answer=missing", "column answer=answer", true},
		{"column topic=x", "column topic=x", false},
		{"column topic=x", "column topic=", false},
		{"column answer=", "column answer=answer", false},
	} {
		t.Run(test.earlier+" "+test.later, func(t *testing.T) {
			log := readText(t, table, test.earlier, test.later)
			require.Equal(t, eventsOf(t, readText(t, table, test.later)), eventsOf(t, log))
			want := ""
			if test.warns {
				want = "--" + test.earlier + " is ignored, because the later --" + test.later + " cannot be combined with it"
			}
			require.Equal(t, want, firstSentences(log.Summary.Warnings))
		})
	}
}

func TestTheLastOfRepeatedColumnsMustExist(t *testing.T) {
	table := chatTable("question,answer,x", `a,b,"{""reply"":""c""}"`)
	_, err := Read(t.Context(), strings.NewReader(table), parseFlags(t, []string{"column answer=answer", "column answer=y"}))
	require.ErrorContains(t, err, "--column answer=y names a column that the table does not have")
	require.Equal(t, "x.reply", columnFor(readText(t, table, "column answer=answer", "column answer=x.reply"), "answer"))
}
