package chatlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSuggestedFlagsKeepWhatWasRecognized(t *testing.T) {
	for name, table := range map[string]string{
		"kinds that also mark handovers": chatTable("role,type", "user,message bot,trace bot,handoff", "user,message bot,message"),
		"kinds that also mark fallbacks": chatTable("role,type", "user,message bot,trace bot,fallback", "user,message bot,message"),
		"a column without any handover":  chatTable("role,escalated,can_escalate", "user,no,no bot,no,no", "user,no,yes bot,no,yes"),
	} {
		t.Run(name, func(t *testing.T) {
			before := readText(t, table).Summary
			require.Len(t, before.Warnings, 1)
			alternatives := suggestedFlags(before.Warnings[0])
			require.Len(t, alternatives, 2)
			for _, flags := range alternatives {
				after := readText(t, table, flags...).Summary
				require.Empty(t, after.Warnings, flags)
				require.Equal(t, before.Skipped, after.Skipped, flags)
				require.True(t, after.HasHandovers || !before.HasHandovers, "%s makes the handovers unknown", flags)
			}
		})
	}
}

func TestAdviceDoesNotReplaceARecognizedColumn(t *testing.T) {
	const text = `"{""text"":""a""}"`
	for _, test := range []struct{ table, want string }{
		{
			chatTable("role,text,tool_call,hidden", "user,a,,no bot,a,find,no bot,a,,yes bot,a,,no"),
			"If users did not see them, mark them as hidden in column hidden.",
		},
		{
			chatTable("role,subtype,payload", `user,text,"{""type"":""visit""}" user,text,`+text+" bot,trace,"+text+" bot,text,"+text),
			"Add --role VALUE=skip to exclude a kind of row.",
		},
		{
			chatTable("role,intent,payload", "user,fallback,"+text+` bot,,"{""fallback"":true}"`),
			"In both cases, add --column intent=intent too.",
		},
	} {
		warnings := readText(t, test.table).Summary.Warnings
		require.Len(t, warnings, 1)
		require.True(t, strings.HasSuffix(warnings[0], test.want), "got %q, want the ending %q", warnings[0], test.want)
	}
}
