package chatlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// columnFor returns the name of the column that was used for a meaning, or the empty string.
func columnFor(log *Log, meaning string) string {
	for _, c := range log.Summary.Columns {
		if c.Meaning == meaning {
			return c.Name
		}
	}
	return ""
}

func TestTheColumnWithTheBetterNameIsUsed(t *testing.T) {
	const messages, pairs = "chat,role,time\nc,user,1740823200\nc,bot,1740823201", "chat,time\nc,1740823200\nc,1740823201"
	with := func(table, name, cells string) string {
		lines := strings.Split(table, "\n")
		for i, cell := range strings.Fields(name + " " + cells) {
			lines[i] += "," + cell
		}
		return strings.Join(lines, "\n")
	}
	for _, test := range []struct {
		meaning, table, cells string
		names                 string // the best name first
	}{
		{"chat", "role,time\nuser,1740823200\nbot,1740823201", "a a", "session_id meta.session_id conversation meta.room_id sitzung"},
		{"user", messages, "a a", "user_id meta.request.user_id sender_id email username kunden_id customer author"},
		{"time", "chat,role\nc,user\nc,bot", "1740823200 1740823201", "sent_at timestamp time updated_at"},
		{"role", pairs, "user bot", "role sender type direction x"},
		{"role", pairs, "true false", "is_user"},
		{"question", with(pairs, "answer", "a a"), "a a", "question query prompt input request message message_text"},
		{"answer", with(pairs, "question", "a a"), "a a", "answer response output messages"},
		{"bot", messages, "a a", "bot_name bot_id"},
		{"topic", messages, "a a", "topic category"},
		{"segment", messages, "a a", "segment tenant tenant_id"},
		{"message_id", messages, "a b", "message_id id"},
		{"kind", messages, "text text", "part_type type"},
		{"handover", messages, "open escalated", "handoff status"},
	} {
		names := strings.Fields(test.names)
		for i, name := range names {
			table := test.table
			if i+1 < len(names) {
				table = with(table, names[i+1], test.cells)
			}
			log := readText(t, with(table, name, test.cells))
			assert.Equal(t, name, columnFor(log, test.meaning), test.meaning)
		}
	}
}

func TestAFlagForTheUserBeatsAnUnnamedColumnOfRoles(t *testing.T) {
	log := readText(t, chatTable("x,is_user", "user,true bot,false"))
	require.Equal(t, "is_user", columnFor(log, "role"))
}

func TestOnlyAColumnThatIsNamedLikeAnIDMayIdentifyChats(t *testing.T) {
	const table = "%s,role,time\n7,user,1740823200\n7,bot,1740823201\n"
	for _, word := range strings.Fields("id uuid ref reference key no nr number ticket case") {
		_, err := Read(t.Context(), strings.NewReader(fmt.Sprintf(table, "x_"+word)), Options{})
		assert.EqualError(t, err, "cannot tell which messages belong to the same chat; add --column chat=NAME or --column user=NAME if a column has their IDs, "+
			"or --column chat= to separate the chats by pauses\nThe columns are: x_"+word+", role, time")
	}
	require.Equal(t, 2, readText(t, fmt.Sprintf(table, "id_x")).Len())
}

func TestAnIDMayRepeatAtAnotherTimeInOneRowOfTen(t *testing.T) {
	for rows, want := range map[int]string{9: "", 10: "id"} {
		chat := "user,x user,x"
		for i := range rows - 2 {
			chat += fmt.Sprintf(" bot,m%d", i)
		}
		assert.Equal(t, want, columnFor(readText(t, chatTable("role,id", chat)), "message_id"), "%d rows", rows)
	}
}

func TestLongListsOfColumnsAreCutOff(t *testing.T) {
	var names []string
	for i := range 61 {
		names = append(names, fmt.Sprint("x", i))
	}
	_, err := Read(t.Context(), strings.NewReader(strings.Join(names, ",")+"\n1740823200"+strings.Repeat(",1", 60)), Options{})
	require.Error(t, err)
	_, columns, _ := strings.Cut(err.Error(), "\n")
	require.Equal(t, "The columns are: "+strings.Join(names[:60], ", ")+", and 1 more", columns)

	listed := "Unused columns: " + strings.Join(names[:40], ", ")
	require.Equal(t, []string{listed}, (&Summary{Unused: names[:40]}).Lines()[1:])
	require.Equal(t, []string{listed + ", and 21 more (see check --format=json)"}, (&Summary{Unused: names}).Lines()[1:])
}

func TestARoleColumnWithTooManyOrTooLongValuesIsRefused(t *testing.T) {
	var many string
	for i := range 251 {
		many += fmt.Sprintf("name%d ", i)
	}
	for chat, line := range map[string]int{many: 252, strings.Repeat("x", 200) + " " + strings.Repeat("x", 201): 3} {
		_, err := Read(t.Context(), strings.NewReader(chatTable("role", chat)), parseFlags(t, []string{"column role=role"}))
		require.EqualError(t, err, fmt.Sprintf("column role has too many or too long values to say who wrote a message (line %d); "+
			"add --column role=NAME if another column does, or --role '*=user' if the values are the names of users\nThe columns are: chat, time, role", line))
	}
}

func TestSuggestedFlagsHaveNoControlCharacters(t *testing.T) {
	require.Equal(t, "'chat=a [2J'", shellWord("chat=a\x1b[2J"))
}

func TestFilledColumnIsPreferredToAnEmptyColumnWithABetterName(t *testing.T) {
	const table = "chat,role,time,topic,category\nc,user,1740823200,,billing\nc,bot,1740823201,,billing\n"
	require.Equal(t, "category", columnFor(mustRead(t, strings.NewReader(table), parseFlags(t, nil)), "topic"))
}

func TestNestedMessagesAreRecognizedByTheNamesOfColumns(t *testing.T) {
	const receipt = `{@, "participantType": "bot", "status": "read"}`
	for name, list := range map[string]string{
		"an author": `"messageRecords": [{@, "sentBy": "user", "messageText": "a"}, {@, "sentBy": "bot", "messageText": "a"}]`,
		"a flag":    `"lines": [{@, "from_me": false, "message_body": "a"}, {@, "from_me": true, "message_body": "a"}]`,
		"a turn":    `"turns": [{@, "user_utterance": "a", "réponse": "a"}]`,
		"nested text beside more receipts": `"messageStatuses": [` + strings.Repeat(receipt+",", 2) + receipt + `], "messageRecords": [
			{@, "sentBy": "user", "messageData": {"msg": {"text": "a"}}}, {@, "sentBy": "bot", "messageData": {"msg": {"text": "a"}}}]`,
		"edits in a message": `"messages": [{@, "sentBy": "user", "text": "a", "edits": [{@, "sentBy": "user", "text": "b"}]},
			{@, "sentBy": "bot", "text": "a"}]`,
	} {
		t.Run(name, func(t *testing.T) {
			table := `{"found": [{"conversationId": "c", ` + strings.ReplaceAll(list, "@", `"time": 1740823200`) + `}]}`
			require.Equal(t, "c: user(c)@0 bot@0\n", transcript(eventsOf(t, readText(t, table))))
		})
	}
}

func TestTheAdviceForALogWithOneSideMakesItReadable(t *testing.T) {
	for _, test := range []struct {
		column string
		flags  []string
	}{
		{"user_utterance", nil},
		{"x", []string{"column question=x"}},
		{"x", []string{"column question=x", "column answer="}},
		{"x", []string{"column answer=x"}},
	} {
		table := chatTable(test.column+",fallback_triggered", "a,no a,yes")
		_, err := Read(t.Context(), strings.NewReader(table), parseFlags(t, test.flags))
		require.Error(t, err)

		log := readText(t, table, append(test.flags, suggestedFlags(err.Error())[0]...)...)
		require.Equal(t, "c0: user(c0)@0 bot@0 user(c0)@10 fallback@10\n", transcript(eventsOf(t, log)))
		require.Empty(t, log.Summary.Warnings)
	}
}
