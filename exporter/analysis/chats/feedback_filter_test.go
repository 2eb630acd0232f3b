package chats

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

func TestFeedbackFilterSelectsOnlyTheChatsThatTheKPICounts(t *testing.T) {
	table := Table{Feedback: []string{"none"}}
	assert.True(t, table.selects(&Record{Ended: true, End: session.Chat{Started: true, Mix: session.NoFeedback}}))
	assert.False(t, table.selects(&Record{End: session.Chat{Started: true, Mix: session.NoFeedback}}), "the chat is still open")
	assert.False(t, table.selects(&Record{Ended: true, End: session.Chat{Mix: session.NoFeedback}}), "the user never took part")
}
