package tracesummary

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// countsTimes returns counts that differ in every field that is summed.
func countsTimes(n uint64) Counts {
	return Counts{
		Spans: 90 * n, Translated: 80 * n, UserMessages: 14 * n, BotMessages: 13 * n, Handovers: 2 * n, Ratings: 3 * n, Calls: 20 * n,
		PricedCalls: 19 * n, InputTokens: 700 * n, OutputTokens: 60 * n, ToolCalls: 8 * n, CallsOutsideTurns: 4 * n, UncountedTools: 5 * n,
		InstantReplies: 6 * n,
	}
}

func everyName() Names {
	return Names{
		Conversation: []string{"chat.id", "session.id"}, User: []string{"user.id"}, Version: []string{"bot.version"},
		Segment: []string{"bot.segment"}, UnreadConversation: []string{"room_id"}, UnreadUser: []string{"visitor_id"},
		UnrecognizedTool: []string{"tool.name"}, IgnoredID: []string{"sessionId"}, Instrumentations: []string{"flask"},
		ModelsNoTokens: []string{"gpt-5"}, UnlistedTools: []string{"escalate"}, UnknownScale: []string{"tone"},
	}
}

func TestMergeAddsCountsAndPrefersNewerFindings(t *testing.T) {
	oldest := Summary{Receiver: "c", Service: "shop", FirstSeen: 2, LastSeen: 5, SampledOneIn: 2, SamplingProbability: 0.5, Names: everyName()}
	older := Summary{Receiver: "a", Service: "shop", FirstSeen: 1, LastSeen: 6, SampledOneIn: 4, SamplingProbability: 0.1, Counts: countsTimes(1)}
	newest := Summary{Receiver: "b", Service: "shop", FirstSeen: 3, LastSeen: 6, ChatMode: ChatsDisabled, Counts: countsTimes(10)}
	require.Equal(t, Summary{
		Service: "shop", FirstSeen: 1, LastSeen: 6, ChatMode: ChatsDisabled, SampledOneIn: 4, SamplingProbability: 0.1,
		Counts: countsTimes(11), Names: everyName(), Evidence: map[Check]Evidence{},
	}, merge([]Summary{newest, older, oldest}))
}

func TestDistinctCountsOfOneReaderAreKept(t *testing.T) {
	for _, c := range []Counts{{Chats: 3, Users: 2}, {Chats: 3, Users: 2, LowerBound: true}} {
		require.Equal(t, c, merge([]Summary{{LastSeen: 1}, {LastSeen: 2, Counts: c}, {LastSeen: 3}}).Counts)
	}
}

func TestWaitingTracesComeFromTheLatestReader(t *testing.T) {
	latest := Summary{LastSeen: 1, Counts: Counts{Waiting: 2}, Evidence: map[Check]Evidence{MissingParent: {Last: 9}}}
	former := Summary{LastSeen: 2, Counts: Counts{Waiting: 7}, Evidence: map[Check]Evidence{MissingParent: {Last: 8}}}
	require.EqualValues(t, 2, merge([]Summary{latest, former, {LastSeen: 3}}).Counts.Waiting)
}

func TestListsKeepTheFiveNewestNames(t *testing.T) {
	var list []string
	for name := range strings.FieldsSeq("a b c d e f c") {
		list = WithName(list, name)
	}
	require.Equal(t, []string{"b", "c", "d", "e", "f"}, list)
}

func TestBoardListsCurrentServicesWithWarningsFirst(t *testing.T) {
	var b Board
	b.Add(Summary{Service: "b", FirstSeen: 5, LastSeen: 9}, now)
	b.Add(Summary{Service: "a"}, now.Add(-24*time.Hour+1))
	b.Add(Summary{Service: "expired"}, now.Add(-24*time.Hour))
	b.Add(Summary{Service: "unknown_service:renamed", LastSeen: 4}, now)
	b.Add(Summary{Service: "unknown_service:active", LastSeen: 5}, now)
	var services []string
	for _, r := range b.Clone().Reports(now) {
		services = append(services, r.Service)
	}
	require.Equal(t, []string{"unknown_service:active", "a", "b"}, services)
}

// Streams hold summaries, and exporters of other versions read them.
func TestStoredFormat(t *testing.T) {
	s := Summary{
		Receiver: "r", Service: "shop", FirstSeen: 1, LastSeen: 2, ChatMode: ChatsEnabled, Counts: countsTimes(1), Names: everyName(),
		SampledOneIn: 4, SamplingProbability: 0.5, Evidence: map[Check]Evidence{NoUser: results("x.x")},
	}
	header, err := s.Encode()
	require.NoError(t, err)
	golden.File(t, "testdata/summary.json", header["Bot-Trace-Summary"][0]+"\n")
	require.Equal(t, "bot.events.shop._traces._summary", Subject("bot.events", "shop"))
}

func TestOneChatAtEachOfTwoReadersIsALowerBound(t *testing.T) {
	one := Summary{Counts: Counts{Chats: 1}}
	require.Equal(t, Counts{Chats: 1, LowerBound: true}, merge([]Summary{one, one}).Counts)
}

func TestServiceNameIsOneTokenOfTheSubject(t *testing.T) {
	require.Len(t, strings.Split(Subject("events", "shop.eu"), "."), 4)
}
