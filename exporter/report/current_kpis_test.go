package report

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

func TestHeadlinesAndBotsAddUpTheChannels(t *testing.T) {
	set := collectors.New(collectors.Defaults())
	_, err := twoDays().Run(t.Context(), set)
	require.NoError(t, err)
	now := time.Unix(0, set.Clock())
	for i, channel := range []string{"a", "b", "b", "c"} {
		id := strconv.Itoa(i)
		set.Apply(set.Clock(), &event.Event{Kind: event.MessageUser, ID: "new" + id, Bot: "desk", Channel: channel, Chat: id, User: id}, nil)
	}
	set.Apply(set.Clock(), &event.Event{Kind: event.LLMCalled, ID: "call", Bot: "desk", Channel: "a", Provider: "p", Model: "m",
		Currency: "USD", Cost: 1e9, HasCost: true}, nil)
	windows := []time.Duration{7 * 24 * time.Hour}
	headlines, err := Headlines(set.Families(), now, windows)
	require.NoError(t, err)
	byBot, err := CurrentByBot(set.Families(), now, windows, collectors.Chats, collectors.UniqueUsers, collectors.AverageCSAT)
	require.NoError(t, err)
	byBot.Rows = slices.DeleteFunc(byBot.Rows, func(r Row) bool { return !r.primary || !isKnown(r.Value) })
	golden.File(t, "testdata/current.txt", strings.ReplaceAll(render(t, headlines.CSV)+render(t, byBot.CSV), "\r", ""))
}
