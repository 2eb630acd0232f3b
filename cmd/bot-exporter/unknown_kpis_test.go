package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// writeAnsweredQuestions writes three days of questions and answers without IDs. The column "next" marks every tenth row.
func writeAnsweredQuestions(t *testing.T) string {
	t.Helper()
	var log strings.Builder
	log.WriteString("time,question,answer,next\n")
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for i := range 720 {
		fmt.Fprintf(&log, "%s,Hi,Hello,%t\n", start.Add(time.Duration(i)*6*time.Minute).Format(time.DateTime), i%10 == 0)
	}
	return testutil.TempFile(t, "shop.csv", log.String())
}

func TestCommandsDoNotReportWhatTheLayoutDictates(t *testing.T) {
	file := writeAnsweredQuestions(t)
	for command, want := range testutil.SampleMap(2, map[string][]string{
		"report --format=csv":                          {",Containment,ratio,,", "per chat,mean,,", "! bot-exporter: Containment rate: Unknown, because every row"},
		"report --format=csv --column=handover=next":   {",Containment,ratio,0.9,"},
		"why BotChatsAbandoned":                        {"This KPI is unknown, because every row has an answer"},
		"why BotChatsAbandoned --format=json":          {`"rate": null`, `"unknown_reason": "every row has an answer`},
		"why BotChatsAbandoned --column=handover=next": {"Overall, 0% of 720 chats"},
		"verdict --from=2026-03-04 --format=json":      {`"Containment rate","Chats that end after one message"]`, `"Containment rate" is unknown`},
		"check":  {"No column was recognized for handovers"},
		"replay": {`bot_chats_outcome_total{bot="shop",channel="web",outcome="contained"} 720`},
	}) {
		t.Run(command, func(t *testing.T) {
			got := transcript(t, command+" "+file)
			for _, text := range want {
				require.Contains(t, got, text)
			}
			require.NotContains(t, got, "exit code")
		})
	}
}

func TestLastLineAfterATextReportPointsToItsWarnings(t *testing.T) {
	command := "report " + writeAnsweredQuestions(t)
	require.Regexp(t, `(?s)^WARNINGS ABOUT THE INPUT\n.*! .*See the 1 warning at its top\.\n$`, transcript(t, command))
	require.NotContains(t, transcript(t, command+" --format=json"), "at its top")
}

func TestWhyDoesNotCountMessagesPerChatIfRowsAreChats(t *testing.T) {
	code, out, _ := runCommand(t, "", "why", "Chats that end after one message", writeAnsweredQuestions(t))
	require.Zero(t, code)
	require.Equal(t, "This KPI is unknown, because each row counts as one chat and no column was recognized for chat IDs. "+
		"Add --column chat=NAME if a column has this data.\n", out)
}
