package whycmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var december = analysistest.December

// everyKind lists the dimensions that an answer can rule out.
var everyKind = []chats.Dimension{chats.Segment, chats.Topic, chats.Tool, chats.Model}

// fullResult returns a result that has every part, each with different numbers.
func fullResult(t *testing.T) *result {
	t.Helper()
	question, err := why.Lookup("BotChatsAbandoned")
	require.NoError(t, err)
	share := func(bad, all int) why.Share { return why.Share{Bad: bad, All: all} }
	zone := time.FixedZone("JST", 9*3600)
	segment := func(name string) why.Attributes { return why.Attributes{{Dimension: chats.Segment, Name: name}} }
	found := why.Investigation{
		Bot: "bank", ExcludedAfter: december(3, 11, 50), ExcludedChats: 12,
		Release: &chats.Release{Bot: "shop", At: december(3, 7, 55)},
		Coverage: why.Coverage{Partial: true, Extent: stream.Extent{Messages: 9000}, Sample: lookback.Sample{
			Periods: []timetext.TimeRange{{From: december(2, 8, 0).Add(1), To: december(2, 12, 0).Add(1)}, {From: december(3, 7, 30)}},
		}},
		Answer: why.Answer{
			Since: december(3, 8, 0), Until: december(3, 12, 0), Now: share(60, 200), Before: share(80, 800), Chats: []string{"a"},
			Ended: december(3, 11, 0), After: share(4, 50), Overall: share(174, 1090),
			Outages: []why.Outage{
				{Values: segment("old"), TimeRange: timetext.TimeRange{From: december(2, 9, 0), To: december(2, 11, 0)}, Share: share(30, 40)},
			},
			Causes: []why.Cause{
				{Values: segment("acme"), Share: share(30, 40), Before: share(5, 100), ExpectedCases: 25, Chats: []string{"b c"}},
				{Values: segment("new"), Share: share(9, 10)},
				{Share: share(21, 150), Before: share(28, 700), RuledOut: everyKind},
			},
			Rest: &why.Group{Status: why.Affected, Now: share(8, 50), Before: share(3, 50)},
			Breakdowns: []why.Breakdown{{Dimension: chats.Channel, Groups: []why.Group{
				{Name: "web", Status: why.Unclear, Now: share(1, 4), Before: share(1, 5)},
			}}},
			Endings:    []why.EndingCount{{Ending: why.NeverAnswered, Now: share(44, 200), Before: share(16, 800), Overall: share(60, 1000)}},
			Patterns:   []why.Pattern{{Values: segment("zeta"), Since: december(3, 9, 0), Weekly: true, Now: share(7, 20), Usual: share(32, 100)}},
			Rejections: &why.Rejections{Since: december(3, 10, 0), Now: share(125, 1000), Before: share(6, 2000)},
			AlsoWorse:  &why.Question{KPI: "Chat handover rate"},
			OtherRate:  &why.Answer{Question: question, Overall: share(3, 50)},
			Weighted:   new(27.0), MayBeOlder: true, SideBySide: true,
		},
	}
	next := suggest.FollowUp{Program: "bot-exporter", Check: "bot-exporter check"}
	return &result{Investigation: found, question: question, zone: zone, link: "crm?a&chat={chat}", next: next}
}

func TestWhyPrintsEveryPartOfAnAnswer(t *testing.T) {
	var out strings.Builder
	show := func(title string, r *result) {
		fmt.Fprintf(&out, "== %s\n", title)
		require.NoError(t, r.writeText(&out))
		var document, compact bytes.Buffer
		require.NoError(t, r.writeJSON(&document))
		require.NoError(t, json.Compact(&compact, document.Bytes()))
		fmt.Fprintln(&out, strings.ReplaceAll(compact.String(), "],", "],\n"))
	}
	r := fullResult(t)
	show("every part", r)
	r.Answer = why.Answer{Since: r.Since, Now: r.Now, Before: r.Before, Overall: r.Now.Plus(r.Before), Endings: r.Endings, Rest: r.Rest, Breakdowns: r.Breakdowns}
	r.Coverage.Partial = false
	r.UnknownReason = "no chat can fail."
	show("unknown KPI", r)
	r.UnknownReason = ""
	r.Since = time.Time{}
	r.Rest.Status = why.Unclear
	show("no start and no cause", r)
	golden.File(t, "testdata/output.txt", out.String())
}

func TestCauseWithoutValuesSaysWhatIsRuledOut(t *testing.T) {
	question, err := why.Lookup("BotChatsAbandoned")
	require.NoError(t, err)
	for heading, c := range map[string]struct {
		ruledOut     []chats.Dimension
		onlySegments bool
	}{
		"The problem is not limited to a particular topic, tool or model.":        {everyKind, false},
		"The problem is not limited to a particular topic or tool.":               {everyKind[:3], false},
		"The problem is not limited to a particular model.":                       {everyKind[3:], false},
		"No topic, tool or model stands out, but the data does not rule one out.": {everyKind[:1], false},
		"The problem is not limited to one segment.":                              {everyKind, true},
		"No segment stands out, but the data does not rule one out.":              {everyKind[1:], true},
	} {
		cause := &why.Cause{Share: why.Share{Bad: 3, All: 10}, RuledOut: c.ruledOut}
		want := []string{heading, "  30% of 10 chats were abandoned. There were no chats before."}
		require.Equal(t, want, why.DescribeCause(question, cause, c.onlySegments))
	}
}

func TestWhySaysIfItsFiguresDoNotStartAtFrom(t *testing.T) {
	r := fullResult(t)
	for from, want := range map[time.Time]string{
		{}:                      "",
		r.Since:                 "",
		r.Since.Add(-time.Hour): "The problem began later than --from.\n",
		r.Since.Add(time.Hour):  "The problem began before --from. Alerts and reports show it later, because they count a chat when it times out.\n",
	} {
		var out strings.Builder
		r.From = from
		r.writeStart(&out)
		require.Equal(t, want, out.String())
	}
}

func TestCommandForTheOtherRateKeepsThePeriod(t *testing.T) {
	r := fullResult(t)
	r.From = december(3, 7, 0)
	require.Contains(t, r.segmentSteps(), "The chat handover rate also got worse. To look for the cause, run: "+
		"bot-exporter why 'Chat handover rate' --from=2025-12-03T07:00:00Z --bot=bank")
}

func TestWhyAdviceFitsTheQuestionAndTheSegment(t *testing.T) {
	text := func(change func(*result)) string {
		r := fullResult(t)
		change(r)
		var out strings.Builder
		require.NoError(t, r.writeText(&out))
		return out.String()
	}
	require.Contains(t, text(func(r *result) { r.next.Segment = "acme" }), "\nCheck what is specific to this segment")
	require.NotContains(t, text(func(r *result) { r.Causes[0].Values[0].Name = "it's" }), "--segment")
	require.NotContains(t, text(func(r *result) { r.Causes[0].Values = slices.Repeat(r.Causes[0].Values, 2) }), "--segment")
	desk, err := why.Lookup("BotHandoverUnanswered")
	require.NoError(t, err)
	require.NotContains(t, text(func(r *result) { r.question = desk }), "had a release")
}

func TestWhyListsSixGroups(t *testing.T) {
	r := fullResult(t)
	group := r.Breakdowns[0].Groups
	for n, want := range map[int][]string{6: {}, 7: {"  To see 1 more, use --format=json."}} {
		r.Breakdowns[0].Groups = slices.Repeat(group, n)
		require.Equal(t, want, describeBreakdowns(r.question, r.Breakdowns)[2+6:])
	}
}

func TestWhyPointsToAGapNearTheStartOfTheProblem(t *testing.T) {
	r := fullResult(t) // The period before the gap has four hours, so the start is accurate to one hour.
	for since, want := range map[time.Time]bool{december(2, 11, 0): false, december(2, 11, 1): true, december(3, 8, 29): true, december(3, 8, 30): false} {
		var out strings.Builder
		r.Since = since
		require.NoError(t, r.writeCoverage(&out))
		require.Equal(t, want, strings.Contains(out.String(), "may have begun"), since)
	}
	r.Coverage.HasFrom = true
	r.Since = december(3, 8, 0)
	var out strings.Builder
	require.NoError(t, r.writeCoverage(&out))
	require.NotContains(t, out.String(), "may have begun", "the user has said when the problem began")
}

func TestRecentTimesHaveTheirZone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := result{zone: time.FixedZone("JST", 9*3600)}
		require.Equal(t, "2000-01-01 09:00 JST", r.clock(time.Now()))
	})
}

func TestInconclusiveAnswerAboutAChannelSuggestsAllChannels(t *testing.T) {
	const hint = "\nOne channel can have too few CSAT ratings to show a cause. To analyze all channels, omit --channel.\n"
	question, err := why.Lookup("BotCSATDropped")
	require.NoError(t, err)
	text := func(channel string, causes ...why.Cause) string {
		var out strings.Builder
		found := why.Investigation{Answer: why.Answer{Causes: causes}, From: time.Unix(1, 0), Channel: channel}
		r := result{Investigation: found, question: question, zone: time.UTC}
		require.NoError(t, r.writeText(&out))
		return out.String()
	}
	require.Contains(t, text("web"), hint)
	require.Contains(t, text("web", why.Cause{}), hint)
	require.NotContains(t, text("web", why.Cause{RuledOut: everyKind}), hint)
	require.NotContains(t, text(""), hint)
	require.Contains(t, text(""), "see the runbook for the BotCSATDropped alert.")
}

func TestWhyPrintsOneUserAsACause(t *testing.T) {
	r := fullResult(t)
	web := why.Attributes{{Dimension: chats.Channel, Name: "web"}}
	cause := why.Cause{OneUser: true, Values: web, Share: why.Share{Bad: 40, All: 50}, Chats: []string{"a"}}
	r.Investigation = why.Investigation{Answer: why.Answer{Since: r.Since, Now: r.Now, Before: r.Before, Causes: []why.Cause{cause}}}
	r.link = ""
	var text, document strings.Builder
	require.NoError(t, r.writeText(&text))
	require.Equal(t, `Since 2025-12-03 17:00 JST, 30% of 200 chats were abandoned, compared with 10% before.

Likely cause: one user (channel "web")
  80% of that user's 50 chats were abandoned.
  Example chats: a
  Check whether that user is a program, such as a mailbox with automatic replies, or an ID that people share.
`, text.String())
	require.NoError(t, r.writeJSON(&document))
	require.Contains(t, document.String(), `"one_user": true`)
	require.Contains(t, document.String(), `"widespread": false`)
}
