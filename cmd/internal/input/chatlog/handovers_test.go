package chatlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestRoleFlagNamesHandoverValues(t *testing.T) {
	for _, test := range []struct{ name, table, flags, want string }{
		{"a recognized column", chatTable("role,status", "user,ok bot,TO_DESK", "user,ok bot,ok"), "role to_desk=operator", "c0"},
		{"beside known values", chatTable("role,x", "user,a", "user,b", "user,escalated"), "column handover=x,role b=operator", "c1c2"},
		{"status codes", chatTable("role,x", "user,1", "user,3"), "column handover=x,role 3=operator", "c1"},
		{"an inverted flag", chatTable("role,x", "user,true", "user,false"), "column handover=x,role false=operator", "c1"},
		{"a role in a chosen column", chatTable("role,x", "user,desk desk,"), "column handover=x,role desk=operator", "c0"},
		{"a role in another column", chatTable("role,status", "user,desk desk,"), "role desk=operator", ""},
		{"a numeric role", chatTable("role,x", "user,0 0,0", "user,1"), "column handover=x,role 0=operator", "c1"},
		{"all other roles", chatTable("role,x", "user,ok Ann,ok"), "column handover=x,role *=operator", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			chats := ""
			for _, e := range eventsOf(t, readText(t, test.table, strings.Split(test.flags, ",")...)) {
				if e.Kind == event.HandoverRequested {
					chats += e.Chat
				}
			}
			require.Equal(t, test.want, chats)
		})
	}
}

func TestHandoverFlagsWithoutEffectCauseAWarning(t *testing.T) {
	const remedy = " Add --role VALUE=operator for each value that marks a handover."
	table := chatTable("role,text,x", "user,secret,ok bot,secret,TO_DESK bot,secret,ann@example.com")
	for flag, want := range map[string]string{
		"column handover=x":    "Column x has no value that is known to mark a handover. Its values include TO_DESK, ok." + remedy,
		"column handover=text": "Column text has no value that is known to mark a handover." + remedy,
		"role TO_DESK=operator": "Column x appears to mark handovers, which are not counted. To count them, add --column handover=x. " +
			"Otherwise, add --column handover=.",
	} {
		require.Equal(t, []string{want}, readText(t, table, flag).Summary.Warnings)
	}
}

func TestSummarySaysWhetherTheLogCanShowHandovers(t *testing.T) {
	for chat, want := range map[string]bool{
		"user, bot,": false, "user,0 bot,open": false, "user, bot,false": true, "user,open bot,true": true, "user, operator,": true,
	} {
		require.Equal(t, want, readText(t, chatTable("role,x", chat), "column handover=x").Summary.HasHandovers, chat)
	}
}

func TestFallbacksAreUnknownIfNoMarkReachesAMessage(t *testing.T) {
	for chat, want := range map[string]bool{"user,no bot,no": true, "user, action,yes bot,": true, "user, action,yes user, bot,no": false} {
		require.Equal(t, want, readText(t, chatTable("role,fallback", chat)).Summary.HasFallbacks, chat)
	}
}
