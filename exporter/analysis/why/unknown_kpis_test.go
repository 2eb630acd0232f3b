package why

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestNoCasesErrorGivesTheIdleTime(t *testing.T) {
	for name, want := range map[string]string{
		"BotChatsAbandoned": "idle for 10 minutes$", "BotSilent": "idle for 3 minutes$", "BotToolErrorsHigh": "events for this KPI$",
	} {
		t.Run(name, func(t *testing.T) {
			question, err := Lookup(name)
			require.NoError(t, err)
			require.Regexp(t, want, noCasesError(question, nil).Error())
		})
	}
}

func TestNoCasesErrorForAChatLogPointsToItsColumns(t *testing.T) {
	question, err := Lookup("Fallback rate")
	require.NoError(t, err)
	require.EqualError(t, noCasesError(question, &report.ChatLog{Columns: []string{"fallback"}}),
		"found no bot messages to analyze; check that the right columns were recognized")
}

func TestNoCasesErrorForAChatLogWorksForAKPIThatNeedsNoSignal(t *testing.T) {
	question, err := Lookup("BotChatsAbandoned")
	require.NoError(t, err)
	require.Nil(t, question.Signal())
	require.EqualError(t, noCasesError(question, &report.ChatLog{}), "found no chats to analyze; check that the right columns "+
		"were recognized, or try again later, because a chat is analyzed only after it has been idle for 10 minutes")
}

func TestContainmentIsUnknownForALogOfOnlyTheDialog(t *testing.T) {
	const log = "chat,role,time\nc,user,1740823200\nc,bot,1740823201\nd,user,1740823300\n"
	in := analysistest.OpenFile(t, testutil.TempFile(t, "log.csv", log))
	question, err := Lookup("Containment rate")
	require.NoError(t, err)
	reason, err := explainUnknownResult(in, &Cases{}, &Answer{Question: question})
	require.NoError(t, err)
	require.Equal(t, in.DescribeChatLog().Explain(&collectors.Signal{HiddenBy: collectors.OnlyDialog}), reason)
}
