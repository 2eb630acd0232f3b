package explain

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestTableIsExplainedWithoutEventFields(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const gap = 100 * 24 * time.Hour
		rows := traffic{Explainer: NewForTable(collectors.Defaults()), clock: time.Now().Add(-gap - 40*time.Minute)}
		const ended = "; outcome: abandoned, duration: 0s, user messages: 1"
		require.Equal(t, "shop web c message.user: chat opened; awaiting a response; new user", rows.sendAfter(0, event.Event{Kind: event.MessageUser, User: "ada"}))
		require.Equal(t, "shop web c: chat timed out"+ended+"\nshop web x csat.submitted: no open chat has this ID; CSAT rating 4",
			rows.sendAfter(gap, event.Event{Kind: event.CSATSubmitted, Chat: "x", Score: 4}))
		rows.sendAfter(0, event.Event{Kind: event.MessageUser, Chat: "d", User: "bob"})
		rows.sendAfter(20*time.Minute, event.Event{Kind: event.MessageUser, Chat: "e", User: "cy"})
		require.Equal(t, "shop web d: chat timed out"+ended+"\nshop web e: chat is still open and will time out unless more events arrive"+ended, joinLines(rows.End()))
	})
}

func TestTableWarningsStartAtTheirThresholds(t *testing.T) {
	var topics distinctValues
	for i := range 22 {
		topics.add(fmt.Sprint(i % 21))
	}
	explainer := NewForTable(collectors.Defaults())
	explainer.allStats = []*channelStats{{userMessages: 1, replies: 1}, {botOnly: 3}, {botOnly: 4, chats: 1}, {users: 1, chats: 3}, {users: 2, chats: 4}, {chats: 4}}
	_, mistakes := explainer.Summary()
	require.Empty(t, mistakes)
	for want, stats := range map[string]*channelStats{
		"found 1 user message but no responses;":          {userMessages: 1},
		"none of the 4 chats has a user message;":         {botOnly: 4},
		"all 4 chats have the same user; name the column": {users: 1, chats: 4},
		"the topic column has 21 different values,":       {topics: topics},
	} {
		explainer.allStats = []*channelStats{stats}
		_, mistakes := explainer.Summary()
		require.Len(t, mistakes, 1, want)
		require.Contains(t, mistakes[0], want)
	}
}
