package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// writeRetriedQuestions writes three days of questions and answers with one time per row. On the last day, every fourth user gets an
// empty answer and asks again after 40 seconds.
func writeRetriedQuestions(t *testing.T) string {
	t.Helper()
	var log strings.Builder
	log.WriteString("chat,time,question,answer\n")
	for i := range 720 {
		at := time.Date(2026, 3, 2, 0, 6*i, 0, 0, time.UTC)
		if i >= 480 && i%4 == 0 {
			fmt.Fprintf(&log, "c%d,%s,Hi,\n", i, at.Format(time.DateTime))
			at = at.Add(40 * time.Second)
		}
		fmt.Fprintf(&log, "c%d,%s,Hi,Hello\n", i, at.Format(time.DateTime))
	}
	return testutil.TempFile(t, "shop.csv", log.String())
}

func TestNoCommandTakesAUsersPauseForAResponseTime(t *testing.T) {
	const reason = "because no separate times for questions and answers were recognized"
	file := writeRetriedQuestions(t)
	for command, want := range testutil.SampleMap(3, map[string]string{
		"report":                    "Average bot response time: Unknown, " + reason,
		"report --format=html":      reason,
		"report --format=csv":       "Average time to the assistant's answer,seconds,,",
		"report --format=json":      `Average time to the assistant's answer","unit":"seconds","value":null`,
		"chats --format=json":       `"user_messages":2,"bot_messages":1,"operator_messages":0,"answers":1,"answer_seconds":null`,
		"why BotAnswersSlow":        "this KPI is unknown, " + reason,
		"verdict --from=2026-03-04": "Tool error rate, Average bot response time, Slow reply rate, ",
		"replay":                    `bot_response_seconds_count{bot="shop",channel="web",sender="bot"} 0` + "\n",
		"check":                     "response times are unknown",
	}) {
		t.Run(command, func(t *testing.T) {
			require.Contains(t, transcript(t, command+" "+file), want)
		})
	}
}
