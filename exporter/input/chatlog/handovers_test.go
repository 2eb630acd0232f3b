package chatlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestRoleFlagNamesHandoverValues(t *testing.T) {
	const anyValue = "column handover=x,role *=operator"
	for _, test := range []struct{ name, table, flags, want string }{
		{"a recognized column", chatTable("role,status", "user,ok bot,TO_DESK", "user,ok bot,ok"), "role to_desk=operator", "c0"},
		{"beside known values", chatTable("role,x", "user,a", "user,b", "user,escalated"), "column handover=x,role b=operator", "c1c2"},
		{"status codes", chatTable("role,x", "user,1", "user,3"), "column handover=x,role 3=operator", "c1"},
		{"an inverted flag", chatTable("role,x", "user,true", "user,false"), "column handover=x,role false=operator", "c1"},
		{"a role in a chosen column", chatTable("role,x", "user,desk desk,"), "column handover=x,role desk=operator", "c0"},
		{"a role in another column", chatTable("role,status", "user,desk desk,"), "role desk=operator", ""},
		{"a numeric role", chatTable("role,x", "user,0 0,0", "user,1"), "column handover=x,role 0=operator", "c1"},
		{"all other roles", chatTable("role,x", "user,ok Ann,ok"), "column handover=x,role *=operator", ""},
		{"names", chatTable("role,x", "user,Ann bot,Ann", "user, bot,", "user, bot,Bob"), anyValue, "c0c2"},
		{"IDs", chatTable("role,x", "user,1", "user,0", "user,27", "user,-1"), anyValue, "c0c2"},
		{"times", chatTable("role,x", "user,-", "user,2025-03-01T11:05:00", "user,0001-01-01T00:00:00Z"), anyValue, "c1"},
		{
			"placeholders",
			chatTable("role,x", "user,Ann", "user,-- user,— user,N/A user,#N/A user,(none) user,NaT user,Unassigned user,no user,Bot"),
			anyValue, "c0",
		},
		{"a placeholder that a flag names", chatTable("role,x", "user,Queue", "user,Ann"), anyValue + ",role queue=skip", "c1"},
		{"names of which a flag names one", chatTable("role,x", "user,", "user,Ann", "user,Bob"), anyValue + ",role Ann=operator", "c1c2"},
		{"names in both columns", chatTable("role,x", "user, bot,", "user,Ann Ann,Ann"), anyValue, "c1"},
		{"a name only in a row that is no message", chatTable("role,x", "user, bot,", "user, event,Ann"), anyValue, "c1"},
		{"known statuses", chatTable("role,x", "user, bot,solved", "user, bot,escalated"), anyValue, "c1"},
		{"given statuses", chatTable("role,x", "user, bot,ok", "user,desk Ann,"), anyValue + ",role desk=operator", "c1"},
		{"names beside questions", chatTable("question,answer,x", "a,a,-", "a,a,Ann"), anyValue, "c1"},
		{"an operator column", chatTable("question,answer,x,escalated", "a,a,-,no", "a,a,Ann,no", "a,a,,yes"), "column operator=x", "c1c2"},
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
	const (
		unknown  = " has values that are not known to mark a handover."
		ifAgents = " If they are human agents or the times of their assignment, add "
		star     = "--role '*=operator' and "
		byValue  = " --role VALUE=operator for each value that marks a handover."
		others   = "--role VALUE=skip for each value that stands for the bot or for nobody. Otherwise, add" + byValue
	)
	table := chatTable("role,text,state,y", "user,secret,ok,- bot,secret,ok,- bot,secret,TO_DESK,1 bot,secret,ann@example.com,7")
	for flags, want := range map[string]string{
		"column handover=state":                 "Column state" + unknown + " They include TO_DESK, ok." + ifAgents + star + others,
		"column handover=state,role *=operator": "Column state" + unknown + " They include TO_DESK, ok." + ifAgents + others,
		"column handover=text":                  "Column text" + unknown + ifAgents + star + others,
		"column handover=y":                     "Column y" + unknown + ifAgents + star + others,
		"column handover=y,role *=user":         "Column y" + unknown + " Add" + byValue,
		"role TO_DESK=operator": "Column state appears to mark handovers, which are not counted. Add --column handover=state " +
			"if it marks the chats that were passed to a human agent, or --column handover= if it does not.",
		"column operator=y": "Column y has no effect, because it has values only in rows that no human agent can have written. " +
			"Add --column handover=y --role '*=operator' if each of its values marks a handover. " +
			"Otherwise, add --column operator= to ignore it.",
		"column handover=y,role *=operator":                  "",
		"column handover=state,role *=operator,role ok=skip": "",
	} {
		require.Equal(t, want, strings.Join(readText(t, table, strings.Split(flags, ",")...).Summary.Warnings, "\n"), flags)
	}
}

func TestPlaceholderInTheOperatorColumnIsNoHumanAgent(t *testing.T) {
	log := readText(t, chatTable("role,x", "0,- 1,- 1,1"), "column operator=x", "role 0=user", "role 1=bot")
	require.Equal(t, "c0: user(c0)@0 bot@10 operator@20\n", transcript(eventsOf(t, log)))
}

func TestSummarySaysWhetherTheLogCanShowHandovers(t *testing.T) {
	for chat, want := range map[string]bool{
		"user, bot,": false, "user,0 bot,open": false, "user, bot,false": true, "user,open bot,true": true, "user, operator,": true,
		"user,- bot,-": true,
	} {
		require.Equal(t, want, readText(t, chatTable("role,x", chat), "column handover=x").Summary.HasHandovers, chat)
	}
}

func TestFallbacksAreUnknownIfNoMarkReachesAMessage(t *testing.T) {
	for chat, want := range map[string]bool{"user,no bot,no": true, "user, action,yes bot,": true, "user, action,yes user, bot,no": false} {
		require.Equal(t, want, readText(t, chatTable("role,fallback", chat)).Summary.HasFallbacks, chat)
	}
}

func TestOwnFallbackValuesCauseAWarningThatNamesTheCause(t *testing.T) {
	table := chatTable("role,x", "user,unknown bot,")
	for flag, want := range map[string]string{
		"column fallback=x": "Column x has an unreadable value in 1 row. These values are ignored. A fallback column must be true or false. ",
		"column intent=x":   "Column x marks no fallbacks, because none of its values contains the word fallback. ",
	} {
		require.Equal(t, []string{want + fallbackRemedy}, readText(t, table, flag).Summary.Warnings)
	}
}
