package chatlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// contactTable returns chats that each have their own ContactId, and belong to 50 people.
func contactTable(chatColumn string, chats int) string {
	var table strings.Builder
	table.WriteString(chatColumn + ",ContactId,person,role,time\n")
	for i := range chats {
		for j, author := range []string{"user", "bot", "user", "bot"} {
			fmt.Fprintf(&table, "c%d,k%[1]d,p%d,%s,%d\n", i, i%50, author, 1740823200+600*i+j)
		}
	}
	return table.String()
}

func TestAUserColumnInWhichNobodyReturnsCausesAWarning(t *testing.T) {
	const warning = "No user in column ContactId has a second chat among %d chats, so every chat counts as a new user"
	all := contactTable("chat", 400)
	for _, test := range []struct {
		name, table, flag string
		chats             int // in the warning, or 0 if there is no warning
	}{
		{name: "400 chats", table: all, chats: 400},
		{name: "100 chats", table: contactTable("chat", 100), chats: 100},
		{name: "99 chats", table: contactTable("chat", 99)},
		{name: "no chat column", table: contactTable("x", 400), chats: 400},
		{name: "a confirmed column", table: all, flag: "column user=ContactId"},
		{name: "another column", table: all, flag: "column user=person"},
		{name: "no user column", table: all, flag: "column user="},
		{name: "the column as the chat", table: all, flag: "column chat=ContactId"},
		{name: "one user with two chat IDs", table: all + "d,k7,,user,1750000000\n"},
		{name: "one user who returns after a pause", table: all + "c7,k7,,user,1750000000\n"},
		{name: "a return in the next file", table: all + contactTable("chat", 0) + "d,k7,,user,1750000000\n"},
		{name: "a return in a group chat", table: all + "d,new,,user,1750000000\nd,k7,,user,1750000001\n"},
		{name: "a later message of the bot", table: all + "c7,k7,,bot,1750000000\n", chats: 400},
		{name: "anonymous chats", table: all + "d,guest,,user,1750000000\ne,guest,,user,1750009000\n", chats: 400},
		{name: "99 chats and an anonymous chat", table: contactTable("chat", 99) + "d,,,user,1750000000\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var flags []string
			if test.flag != "" {
				flags = append(flags, test.flag)
			}
			want := ""
			if test.chats > 0 {
				want = fmt.Sprintf(warning, test.chats)
			}
			require.Equal(t, want, firstSentences(readText(t, test.table, flags...).Summary.Warnings))
		})
	}
}

func TestTheAdviceForAUserColumnWithChatIDsKeepsTheChats(t *testing.T) {
	for _, chatColumn := range []string{"chat", "x"} {
		table := contactTable(chatColumn, 400)
		log := readText(t, table, suggestedFlags(readText(t, table).Summary.Warnings[0])[0]...)
		require.Empty(t, log.Summary.Warnings)
		require.False(t, log.Summary.HasUsers)
		require.Equal(t, 400, strings.Count(transcript(eventsOf(t, log)), "\n"))
	}
}
