package chatlog

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAScoreDoesNotMakeTheLastQuestionATypedRating(t *testing.T) {
	events := eventsOf(t, readText(t, `chat,time,role,csat
a,2025-03-01T10:00:00Z,user,
a,2025-03-01T10:00:02Z,bot,
a,2025-03-01T10:00:20Z,user,2
`))
	require.Equal(t, "a: user(a)@0 bot@2 user(a)@20 csat(2/5)@20\n", transcript(events))
	require.Contains(t, metricsOf(t, events), `bot_chats_outcome_total{bot="bot",channel="web",outcome="abandoned"} 1.0`+"\n")
}
