package report

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// segmentChats adds chats of the shop bot to a segment. The first ones are escalated, and the others are contained.
func (l *chatLog) segmentChats(at time.Time, segment string, chats, escalated int) {
	for i := range chats {
		last := event.Event{Kind: event.ChatEnded, Segment: segment}
		if i < escalated {
			l.exchange(at, "shop", "u", event.Event{Kind: event.MessageOperator}, last)
		} else {
			l.exchange(at, "shop", "u", last)
		}
	}
}

// healthyTenants returns a log of tenants with 2 to 1,000 chats, each of which is escalated with a probability of 15%. One more
// tenant has two chats, which are both escalated.
func healthyTenants(tenants int) *chatLog {
	var l chatLog
	random := rand.New(rand.NewPCG(1, 2))
	for i := range tenants {
		chats, escalated := max(2, 1000/(i+1)), 0
		for range chats {
			if random.Float64() < 0.15 {
				escalated++
			}
		}
		l.segmentChats(logStart, fmt.Sprint("tenant-", i), chats, escalated)
	}
	l.segmentChats(logStart, "unlucky", 2, 2)
	return &l
}

const segmentHeadings = "Segment|Chats|Containment rate|Escalation rate|Abandonment rate|Engaged chats|CSAT score|Votes"

func TestSegmentTableMatchesTheEvents(t *testing.T) {
	var l chatLog
	vote := func(score uint8) event.Event {
		return event.Event{Kind: event.CSATSubmitted, Score: score, Scale: event.DefaultScale, Segment: "acme"}
	}
	call := func(segment, currency string) event.Event {
		return event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", HasCost: true, Cost: 1.5e9, Currency: currency, Segment: segment}
	}
	l.segmentChats(logStart, "acme", 2, 1)
	l.exchange(logStart, "shop", "u", vote(2), event.Event{Kind: event.MessageUser, Segment: "acme"}, call("", "EUR"))
	l.exchange(logStart, "shop", "u", event.Event{Kind: event.MessageBot, Segment: "acme"}, vote(5), call("batch", "USD"))
	l.segmentChats(logStart, "globex", 1, 0)
	l.exchange(logStart, "shop", "u")
	r := l.report(t, charted)
	require.Equal(t, []string{segmentHeadings + "|Cost EUR|Cost USD",
		"acme|4|50.0%|25.0%|25.0%|4|3.50|2|1.50|–",
		"globex|1|100.0%|0.0%|0.0%|1|–|0|–|–",
		"batch|0|–|–|–|0|–|0|–|1.50"}, tableLines(r, "Segments"))
	require.Subset(t, strings.Split(render(t, r.CSV), "\r\n"), []string{
		"Segments,Chats by segment: acme,count,4,",
		`Segments,"Segments, Escalation rate: globex",ratio,0.0,`,
		`Segments,"Segments, CSAT score: acme",score,3.5,`,
		`Segments,"Segments, Cost: batch, USD",money,1.5,`})
	require.Contains(t, render(t, r.JSON), `"kpi":"Segments, Containment rate: acme","unit":"ratio","value":0.5`)
}

func TestSegmentColumnsThatTheInputLacksAreOmitted(t *testing.T) {
	var l chatLog
	l.segmentChats(logStart, "acme", 3, 0)
	require.Equal(t, []string{"Segment|Chats|Containment rate|Abandonment rate|Engaged chats", "acme|3|100.0%|0.0%|3"},
		tableLines(l.report(t, charted), "Segments"))
}

func TestBrokenSegmentComesFirstInEveryFormat(t *testing.T) {
	for _, tenants := range shortOr([]int{260}, []int{18, 198, 260}) {
		t.Run(fmt.Sprint(tenants+2, " tenants"), func(t *testing.T) {
			l := healthyTenants(tenants)
			l.segmentChats(logStart, "tenant-broken", 40, 26)
			report := func(change func(Options) Options) *Report {
				return l.report(t, func(source *Events, o *Options) { source.Config.MaxSegments, *o = 300, change(*o) })
			}
			for _, by := range [][]string{nil, {"day", "bot"}} {
				text := render(t, report(func(o Options) Options { o.By = by; return o }).Table)
				require.Regexp(t, `\nSEGMENTS +Chats +Containment rate.*\n  tenant-broken +40 +35.0% +65.0% `, text)
				require.Regexp(t, `lower than in the other segments for tenant-broken \(35.0% vs\. 8\d.\d%\)\.\n`, text)
				require.Contains(t, text, fmt.Sprintf("Showing the 10 worst segments out of %d.", tenants+2))
				require.Equal(t, by != nil, strings.Contains(text, "Chats by segment"), "only a grouped report repeats the chats as a list")
			}
			r := report(Options.Charted)
			lines := tableLines(r, "Segments")
			require.Len(t, lines, 1+min(tenants+2, maxTableRows))
			require.Equal(t, "tenant-broken|40|35.0%|65.0%|0.0%|40", lines[1])
			page := render(t, r.HTML)
			require.Regexp(t, `Worst segment</small> <a href="#segments">tenant-broken</a> <[^>]+>35.0% containment rate`, page)
			require.Equal(t, 1, strings.Count(page, `<span class="change worse">`), "only the broken tenant's rate is marked")
			require.Equal(t, tenants+2, strings.Count(render(t, r.CSV), "Segments, Containment rate: "))
		})
	}
}

func TestHealthySegmentsAreNotMarked(t *testing.T) {
	r := healthyTenants(199).report(t, charted)
	lines := tableLines(r, "Segments")
	require.Greater(t, slices.IndexFunc(lines, func(l string) bool { return strings.HasPrefix(l, "unlucky|") }), maxListItems)
	page := render(t, r.HTML)
	require.NotContains(t, page, "Worst segment")
	require.NotContains(t, page, "significantly lower")
}

func TestSmallBrokenSegmentComesBeforeLargeMediocreSegment(t *testing.T) {
	var l chatLog
	l.segmentChats(logStart, "healthy", 2000, 200)
	l.segmentChats(logStart, "mediocre", 2000, 400)
	l.segmentChats(logStart, "broken", 12, 11)
	l.segmentChats(logStart, "tiny", 2, 2)
	var names []string
	for _, line := range tableLines(l.report(t, nil), "Segments")[1:] {
		names = append(names, line[:strings.Index(line, "|")])
	}
	require.Equal(t, []string{"broken", "mediocre", "healthy", "tiny"}, names)
}

func TestSegmentAboveTheAverageNeverComesFirst(t *testing.T) {
	var l chatLog
	l.segmentChats(logStart, "large", 1000, 180)
	l.segmentChats(logStart, "small", 20, 5)
	require.Contains(t, tableLines(l.report(t, nil), "Segments")[1], "small|")
}

func TestReportOfABotWithoutSegmentsDoesNotMentionThem(t *testing.T) {
	period := parsePeriod(t, "2026-03-21", "2026-03-22")
	file := simulated(3, 5, nil)
	file.FromFile = true
	for name, r := range map[string]*Report{
		"chat log":           questionsAndAnswers().report(t, charted),
		"chat log as text":   questionsAndAnswers().report(t, nil),
		"stream":             makeCharted(t, twoDays(), Options{Period: parsePeriod(t, "2026-11-10", "2026-11-10"), By: []string{"bot"}}),
		"next to other bots": makeCharted(t, file, Options{Period: period, Bot: "bank"}),
	} {
		for _, text := range []string{render(t, r.Table), render(t, r.HTML), render(t, r.CSV), render(t, r.JSON)} {
			require.Empty(t, regexp.MustCompile(`(?i).*segment.*`).FindAllString(text, -1), name)
		}
	}
}

func TestSegmentsWithOnlyLLMCallsHaveASection(t *testing.T) {
	var l chatLog
	l.exchange(logStart, "shop", "u", event.Event{Kind: event.LLMCalled, HasCost: true, Cost: 2e9, Currency: "USD", Segment: "acme"})
	l = l[2:]
	l[0].Chat = ""
	r := l.report(t, charted)
	require.Regexp(t, `(?s)id="segments".*>acme</th>.*>2.00</td>`, render(t, r.HTML))
	require.Regexp(t, `\n  acme +0 .* 2.00\n`, render(t, r.Table))
}

func TestSegmentNamesStayText(t *testing.T) {
	var l chatLog
	long := strings.Repeat("é", 64)
	l.segmentChats(logStart, `<img src=x>;=1+1`, 50, 50)
	l.segmentChats(logStart, long, 50, 0)
	r := l.report(t, charted)
	page := render(t, r.HTML)
	require.NotContains(t, page, "<img")
	require.Equal(t, 3, strings.Count(page, "&lt;img src=x&gt;"), "the highlight, the table and its note name the segment")
	require.Contains(t, page, long)
	require.Contains(t, render(t, r.Table), "  "+strings.Repeat("é", 59)+"…  ")
	require.Contains(t, render(t, r.CSV), `"Segments, Containment rate: <img src=x>;'=1+1"`)
}

func TestListOfRatiosIsNotTestedForChanges(t *testing.T) {
	byOutcome := collectors.Containment
	byOutcome.GroupBy = collectors.ChatsOutcome.Labels[2:3]
	kpis := summaryKPIs([]*collectors.Module{{KPIs: []collectors.KPI{byOutcome}}}, ChatValue{}).KPIs
	require.Len(t, kpis, 1, "the summary requests no sample sizes")
	require.False(t, isTested(&kpis[0]))
}
