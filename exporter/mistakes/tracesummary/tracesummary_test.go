package tracesummary

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

var now = time.Unix(1_800_000_000, 0)

// results returns settled evidence. In the text, x is a failure and a period is a pass. The results are an hour apart.
func results(text string) Evidence {
	e := Evidence{Settled: true}
	for i, c := range text {
		e.Add(c == 'x', now.Add(time.Duration(i-len(text))*time.Hour).UnixMilli())
	}
	return e
}

func TestOftenFails(t *testing.T) {
	for text, want := range map[string]bool{
		"": false, "x": true, "xxx.": false, "...x": false, "..xx": true, "x..x..x..": true, "x..x....": true, "x..x..x.....": false,
		".......x.......x": false, strings.Repeat(".", 100) + strings.Repeat("x", 16): true, strings.Repeat("x", 100): true,
	} {
		t.Run(text, func(t *testing.T) { require.Equal(t, want, results(text).oftenFails()) })
	}
}

func TestAlwaysFails(t *testing.T) {
	for text, want := range map[string]bool{
		"": false, "x": false, "xx": true, "xx.": false, ".xxxx": false, "." + strings.Repeat("x", historyLength): true,
	} {
		t.Run(text, func(t *testing.T) { require.Equal(t, want, results(text).alwaysFails(2)) })
	}
}

func summaryOf(receiver string, check Check, e Evidence) Summary {
	return Summary{Receiver: receiver, Service: "shop", LastSeen: e.Last, ChatMode: ChatsEnabled, Evidence: map[Check]Evidence{check: e}}
}

func TestFixThatAnotherReceiverSeesClearsTheWarning(t *testing.T) {
	var b Board
	b.Add(summaryOf("old", CallWithoutTokens, results("xxx")), now)
	require.Len(t, b.Reports(now)[0].Warnings, 1)
	var fixed Evidence
	fixed.Add(false, now.UnixMilli())
	b.Add(summaryOf("new", CallWithoutTokens, fixed), now)
	require.Empty(t, b.Reports(now)[0].Warnings)
}

func TestReaderAndStandbyTogetherNameTheUnreadAttribute(t *testing.T) {
	var b Board
	b.Add(summaryOf("reader", NoUser, results("x")), now)
	b.Add(Summary{Receiver: "standby", Service: "shop", ChatMode: ChatsEnabled, Names: Names{UnreadUser: []string{"app.visitor_id"}}}, now)
	require.Equal(t, []Warning{unreadUser.with("attributes", "app.visitor_id")}, b.Reports(now)[0].Warnings)
}

func TestWarningExpiresWithItsEvidence(t *testing.T) {
	s := summaryOf("r", StrayHandover, results("x"))
	for age, want := range map[time.Duration]int{Retention - time.Second: 1, Retention: 0} {
		var b Board
		s.LastSeen = s.Evidence[StrayHandover].Last + age.Milliseconds()
		b.Add(s, now)
		require.Len(t, b.Reports(now)[0].Warnings, want, age)
	}
}

func TestChatsOfSeveralReadersAreALowerBound(t *testing.T) {
	all := merge([]Summary{{Counts: Counts{Chats: 3, UserMessages: 5}}, {Counts: Counts{Chats: 2, UserMessages: 4}}})
	require.Equal(t, Counts{Chats: 3, LowerBound: true, UserMessages: 9}, all.Counts)
}

func TestFullBoardDropsTheOldestSummaries(t *testing.T) {
	var b Board
	for i := range maxEntries + 1 {
		b.Add(Summary{Receiver: fmt.Sprint(i), Service: "shop"}, now.Add(time.Duration(i)))
	}
	require.LessOrEqual(t, b.entries.Len(), maxEntries)
	require.Nil(t, b.entries.Peek(entryKey{"0", "shop"}))
	require.NotNil(t, b.entries.Peek(entryKey{fmt.Sprint(maxEntries), "shop"}))
}

func TestChatEventsAreNoticedAfterManyOtherBots(t *testing.T) {
	var b Board
	for i := range MaxServices {
		b.AddChatEvent(fmt.Sprint(i))
	}
	b.AddChatEvent("shop")
	b.Add(summaryOf("r", ChatsNotEnabled, results("x")), now)
	require.Empty(t, b.Clone().Reports(now)[0].Warnings)
}

// largestSummary returns a summary in which all lists are full of the longest names.
func largestSummary() Summary {
	s := Summary{Receiver: "r", Service: strings.Repeat("s", event.MaxName), Evidence: map[Check]Evidence{}}
	for _, list := range s.Names.lists() {
		for i := range MaxNames + 1 {
			*list = WithName(*list, fmt.Sprint(i)+strings.Repeat(`"`, event.MaxName-1))
		}
	}
	for i := range maxChecks {
		s.Evidence[Check(fmt.Sprint("check_of_a_newer_receiver_", i))] = results("." + strings.Repeat("x", historyLength))
	}
	return s
}

func TestLargestSummarySurvivesEncoding(t *testing.T) {
	s := largestSummary()
	header, err := s.Encode()
	require.NoError(t, err)
	decoded, ok := decode(header)
	require.True(t, ok, "%d bytes", len(header[Header][0]))
	require.Equal(t, s, decoded)
}

func TestSummaryIsATick(t *testing.T) {
	header, err := new(largestSummary()).Encode()
	require.NoError(t, err)
	var e event.Event
	require.NoError(t, event.NewDecoder(event.Config{}).Decode(header, nil, &e))
	require.True(t, e.IsTick())
}

func TestInvalidSummariesAreIgnored(t *testing.T) {
	for name, text := range map[string]string{
		"not JSON":   "{",
		"no service": `{"receiver":"r"}`,
		"long name":  `{"receiver":"r","service":"` + strings.Repeat("s", event.MaxName+1) + `"}`,
		"long list":  `{"receiver":"r","service":"s","names":{"user":["1","2","3","4","5","6"]}}`,
		"too large":  `{"receiver":"r","service":"s"}` + strings.Repeat(" ", maxEncodedBytes),
	} {
		t.Run(name, func(t *testing.T) {
			var b Board
			b.AddMessage(map[string][]string{Header: {text}}, now.UnixNano())
			require.Empty(t, b.Reports(now))
		})
	}
}

// FuzzSummary verifies that any header is either ignored or yields one report.
func FuzzSummary(f *testing.F) {
	header, err := new(summaryOf("r", NoUser, results("x.x"))).Encode()
	require.NoError(f, err)
	f.Add(header[Header][0])
	f.Fuzz(func(t *testing.T, text string) {
		var b Board
		b.AddMessage(map[string][]string{Header: {text}}, now.UnixNano())
		reports := b.Reports(now)
		require.LessOrEqual(t, len(reports), 1)
		for i := range reports {
			require.Contains(t, reports[i].Lines()[0], reports[i].Service)
		}
	})
}
