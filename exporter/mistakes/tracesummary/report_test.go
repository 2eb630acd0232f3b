package tracesummary

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// checks holds the results of checks in the notation of [results].
type checks map[Check]string

func reportOf(s Summary, history checks) *Report {
	s.Service = "shop"
	s.Evidence = map[Check]Evidence{}
	for check, text := range history {
		s.Evidence[check] = results(text)
	}
	var b Board
	b.Add(s, now)
	return &b.Reports(now)[0]
}

func withChats(c Counts, n Names) Summary {
	return Summary{ChatMode: ChatsEnabled, Counts: c, Names: n}
}

func TestReportText(t *testing.T) {
	all := countsTimes(1)
	all.Chats = 9
	all.Users = 7
	cases := map[string]*Report{
		"everything":  reportOf(withChats(all, everyName()), checks{NoUser: "x", MissingParent: "x"}),
		"standby":     reportOf(withChats(Counts{Spans: 3}, Names{}), nil),
		"waiting":     reportOf(withChats(Counts{Spans: 3, Translated: 1, Waiting: 2}, Names{}), checks{MissingParent: "."}),
		"lower bound": reportOf(Summary{Counts: Counts{Chats: 1, Users: 2, LowerBound: true}}, nil),
		"no tokens":   reportOf(Summary{Counts: Counts{Translated: 2, Calls: 1}, Names: Names{UnrecognizedTool: []string{"a", "b"}}}, nil),
		"only a cost": reportOf(Summary{ChatMode: ChatsDisabled, Counts: Counts{Translated: 2, Calls: 1, PricedCalls: 1}}, nil),
		"only input":  reportOf(withChats(Counts{Translated: 2, Chats: 1, Calls: 1, InputTokens: 5, ToolCalls: 1}, Names{}), nil),
		"only output": reportOf(withChats(Counts{Translated: 2, Chats: 1, Calls: 1, OutputTokens: 5, Ratings: 1}, Names{}), checks{UncountedTool: "x..."}),
		"menu bot":    reportOf(withChats(Counts{Translated: 2, Chats: 1, Users: 1, BotMessages: 5, InstantReplies: 4}, Names{}), nil),
		"chat events": {Summary: Summary{Service: "shop", Counts: Counts{Translated: 1, Calls: 1, PricedCalls: 1, InputTokens: 5}}, sendsChatEvents: true},
	}
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		lines = append(lines, "# "+name)
		lines = append(lines, cases[name].Lines()...)
	}
	golden.File(t, "testdata/reports.txt", strings.Join(lines, "\n")+"\n")
}

func TestChatsComeFromTracesUnlessTheBotSendsThemAsEvents(t *testing.T) {
	enabled := Summary{ChatMode: ChatsEnabled}
	require.True(t, (&Report{Summary: enabled}).CountsChats())
	require.False(t, (&Report{Summary: enabled, sendsChatEvents: true}).CountsChats())
	require.False(t, (&Report{}).CountsChats())
}

func TestEachCheckWarnsFromItsThreshold(t *testing.T) {
	for check, c := range map[Check]struct {
		quiet, warns string
		needsChats   bool
		want         Warning
	}{
		NoCalls:              {".xx", "x", false, noCalls.with("instrumentations", "flask")},
		Sampling:             {"x.x.", ".x", false, sampledTraces.with("sends", "one in 7")},
		StatedSampling:       {".x", "x.x.", false, sampledTraces.with("sends", "one in 2")},
		CallWithoutTokens:    {".x", "x.x.", false, callsWithoutTokens.with("models", "gpt-5")},
		UnknownScale:         {"x.x.", ".x", false, unknownScale.with("names", "tone")},
		ChatsNotEnabled:      {".x", "x.x.", false, chatsNotEnabled.with("attributes", "chat.id session.id")},
		CallOutsideTurn:      {".x", ".xx", true, callsOutsideTurns.with("calls", "2 of 3")},
		TurnWithoutCalls:     {".xx", ".xxx", true, turnsWithoutCalls.with("turns", "3 of 4")},
		UncountedTool:        {"x...", "x..", true, uncountedTools.with("requests", "1 of 3")},
		NoUser:               {".xx", "x", true, unreadUser.with("attributes", "visitor_id")},
		SharedConversation:   {"x.x.", ".x", true, sharedConversation.with("attributes", "chat.id session.id")},
		ConnectionTurn:       {".x", "x.x.", true, connectionTurn},
		SeveralMessages:      {".x", "x.x.", true, severalMessages},
		AnswerWithoutMessage: {"xx", "xxx", true, answersWithoutMessages},
		StrayHandover:        {".x", "x.x.", true, strayHandover},
		UnlistedHandoverTool: {".xx", "x", true, unlistedHandoverTool.with("tools", "escalate")},
		MissingParent:        {"x.x.", ".x", true, missingParent},
	} {
		t.Run(string(check), func(t *testing.T) {
			s := withChats(Counts{Chats: 1, Calls: 1}, everyName())
			s.SampledOneIn = 7
			s.SamplingProbability = 0.5
			require.Empty(t, reportOf(s, checks{check: c.quiet}).Warnings)
			require.Equal(t, []Warning{c.want}, reportOf(s, checks{check: c.warns}).Warnings)
			s.ChatMode = ChatsUnset
			require.Equal(t, c.needsChats, reportOf(s, checks{check: c.warns}).Warnings == nil)
		})
	}
}

func TestMissingCallsGetTheMostSpecificWarning(t *testing.T) {
	nowhere := checks{NoCalls: "x", TurnWithoutCalls: "xx"}
	elsewhere := checks{NoCalls: ".", TurnWithoutCalls: "xx"}
	unread := Names{UnreadConversation: []string{"room_id"}}
	for name, c := range map[string]struct {
		summary Summary
		history checks
		want    []Warning
	}{
		"menu bot":                  {withChats(Counts{BotMessages: 100, InstantReplies: 76}, Names{}), nowhere, nil},
		"a quarter of slow replies": {withChats(Counts{BotMessages: 100, InstantReplies: 75}, Names{}), nowhere, []Warning{noCalls}},
		"gateway":                   {withChats(Counts{Chats: 1, ToolCalls: 1}, Names{}), elsewhere, nil},
		"tools without calls":       {withChats(Counts{Chats: 1, ToolCalls: 1}, Names{}), nowhere, []Warning{noCalls}},
		"tools without chats":       {withChats(Counts{ToolCalls: 1}, Names{}), elsewhere, []Warning{callsInOtherService}},
		"front end":                 {withChats(Counts{Chats: 1, BotMessages: 1, InstantReplies: 1}, Names{}), elsewhere, []Warning{callsInOtherService}},
		"some own calls":            {withChats(Counts{Chats: 1, ToolCalls: 1, Calls: 1}, Names{}), elsewhere, []Warning{turnsWithoutCalls.with("turns", "2 of 2")}},
		"ignored ID":                {withChats(Counts{}, everyName()), nowhere, []Warning{requestsWithoutCalls.with("attributes", "sessionId")}},
		"unread ID":                 {withChats(Counts{}, unread), nowhere, []Warning{unreadConversation.with("attributes", "room_id")}},
		"unread ID with calls":      {withChats(Counts{}, unread), checks{CallOutsideTurn: "x"}, []Warning{unreadConversation.with("attributes", "room_id")}},
		"unread ID without chats":   {Summary{Names: unread}, nowhere, []Warning{noCalls}},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, reportOf(c.summary, c.history).Warnings) })
	}
}

func TestWarningsThatDependOnOtherFindings(t *testing.T) {
	s := Summary{ChatMode: ChatsEnabled, SamplingProbability: 0.625, SampledOneIn: 3}
	r := reportOf(s, checks{StatedSampling: "x", Sampling: "x", NoUser: "x", ConnectionTurn: "x", SeveralMessages: "x"})
	require.Equal(t, []Warning{sampledTraces.with("sends", "62.5%"), noUser, connectionTurn}, r.Warnings)
}

func TestEveryWarningHasAProblemAndARemedy(t *testing.T) {
	for _, w := range []Warning{
		noCalls, requestsWithoutCalls, turnsWithoutCalls, callsInOtherService, callsOutsideTurns, uncountedTools, unnamedService,
		sampledTraces, callsWithoutTokens, unknownScale, chatsNotEnabled, unreadConversation, noUser, unreadUser, sharedConversation,
		connectionTurn, severalMessages, answersWithoutMessages, strayHandover, unlistedHandoverTool, missingParent,
		turnsEndEarly, toolLoopsInCalls,
	} {
		require.Regexp(t, `^service .*\w$`, w.Problem, w)
		require.Regexp(t, `^[a-z].*\w$`, w.Remedy, w)
	}
}
