package why

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Scripts may use the KPI names of earlier versions. Those names must keep working, but messages
// must offer only the current names.
func TestLookupAcceptsFormerKPINames(t *testing.T) {
	for former, current := range map[string]string{
		"Containment":                            "Containment rate",
		"Abandoned":                              "Abandonment rate",
		"Average time to the assistant's answer": "Average bot response time",
		"Positive share":                         "Positive feedback rate",
		"Handover rate of chats":                 "Chat handover rate",
		"Average wait for an operator":           "Average handover wait time",
		"Unanswered":                             "Missed handover rate",
		"Failed model calls":                     "LLM error rate",
		"Satisfied users":                        "Satisfaction rate",
		"Failed tool calls":                      "Tool error rate",
	} {
		t.Run(former, func(t *testing.T) {
			want, err := Lookup(current)
			require.NoError(t, err)
			got, err := Lookup(strings.ToLower(former))
			require.NoError(t, err)
			require.Same(t, want, got)
			require.Contains(t, AllNames(), current)
			require.NotContains(t, AllNames(), former)
		})
	}
}

func TestLookupSuggestsCurrentNames(t *testing.T) {
	_, err := Lookup("Containmnt")
	require.EqualError(t, err, `unknown alert or KPI "Containmnt"; did you mean "Containment rate"?`)
	_, err = Lookup("BotChatAbandon")
	require.ErrorContains(t, err, `"BotChatAbandon"; did you mean "BotChatsAbandoned"? Valid names are:`)
	_, err = Lookup("Foo")
	require.EqualError(t, err, `unknown or unsupported alert or KPI "Foo"; valid names are:`+ListNames(""))
}

func TestPartialNameListsTheMatchingQuestions(t *testing.T) {
	for name, want := range map[string]string{
		"handover": `
  'Average handover wait time', BotHandoverWaitLong
  'Chat handover rate', BotHandoverRateHigh
  'Missed handover rate', BotHandoverUnanswered
  BotHandoverFell`,
		"Errors TOOL": "\n  'Tool error rate', BotToolErrorsHigh",
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Lookup(name)
			require.EqualError(t, err, `unknown alert or KPI "`+name+`"; use one of these names:`+want)
		})
	}
}

func TestListHasEveryNameOnAShortLine(t *testing.T) {
	var listed []string
	for _, line := range strings.Split(ListNames(""), "\n  ")[1:] {
		require.Less(t, len(line), 78, line)
		listed = append(listed, strings.Split(strings.ReplaceAll(line, "'", ""), ", ")...)
	}
	require.ElementsMatch(t, AllNames(), listed)
}
