package why

import (
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// For each kind of failure, the golden file lists the chats, replies or calls that are examined.
// Each line shows whether one failed (-) or not (+), and the attributes that could explain it.
func TestCasesOfEachQuestionMatchGoldenFile(t *testing.T) {
	const file = "testdata/cases.txtar"
	a, err := txtar.ParseFile(file)
	require.NoError(t, err)
	have := &txtar.Archive{Comment: a.Comment, Files: a.Files[:1:1]}
	for i := range questions {
		q := &questions[i]
		if q.names == nil || q.Traffic {
			continue
		}
		c, set := New(q, collectors.Defaults())
		scenario.Apply(t, set, string(a.Files[0].Data))
		var text strings.Builder
		cases := c.judgedCases(math.MaxInt64)
		first := q.criteria(baselineAmounts(cases, time.Time{}))[0]
		for _, is := range cases {
			var with []string
			for _, n := range is.factors {
				with = append(with, c.Values[n].String())
			}
			fmt.Fprintf(&text, "%s %s %s: %s\n", map[bool]string{true: "-", false: "+"}[first.fails(is.amount)], time.Unix(0, is.at).UTC().Format(time.TimeOnly), is.ID,
				strings.Join(with, ", "))
		}
		have.Files = append(have.Files, txtar.File{Name: q.Name() + ": " + q.Cases + " " + first.predicate, Data: []byte(text.String())})
	}
	golden.File(t, file, string(txtar.Format(have)))
}

func TestNearestReleaseIsWithinOneHour(t *testing.T) {
	at := func(minutes int) time.Time { return scenario.Start.Add(time.Duration(minutes) * time.Minute) }
	c := &Cases{Reader: &chats.Reader{Releases: []chats.Release{{Bot: "a", At: at(0)}, {Bot: "b", At: at(50)}, {Bot: "c", At: at(200)}}}}
	for minute, want := range map[int]string{-61: "", -60: "a", 20: "a", 26: "b", 110: "b", 111: "", 139: "", 140: "c", 260: "c", 261: ""} {
		t.Run(strconv.Itoa(minute), func(t *testing.T) {
			have := ""
			if r := c.NearestRelease(at(minute)); r != nil {
				have = r.Bot
			}
			require.Equal(t, want, have)
		})
	}
}

// Memory use must depend on the recent chats and on the number of cases, not on the size of all chats.
func TestEndedChatsAreFreed(t *testing.T) {
	question, err := Lookup("Fallback rate")
	require.NoError(t, err)
	c, set := New(question, collectors.Defaults())
	const total = 1400
	var story strings.Builder
	for i := range total {
		fmt.Fprintf(&story, "%02d:%02d:00 shop web c%d message.user \"user\":\"ada\"\n", i/60, i%60, i)
		fmt.Fprintf(&story, "%02d:%02d:01 shop web c%d message.bot\n", i/60, i%60, i)
	}
	scenario.Apply(t, set, story.String())
	require.Less(t, total-len(c.judged), 100, "chats that are still kept")
	require.Len(t, c.judgedCases(math.MaxInt64), total)
	require.Len(t, c.factorSets, 2, "all chats must share their factors and their route")
	require.LessOrEqual(t, reflect.TypeFor[judgedCase]().Size(), uintptr(32))
}

func TestTurnWithoutATopicOrAgentInheritsThemFromItsChat(t *testing.T) {
	const other, id = 1, 2
	for name, c := range map[string]struct {
		turn         chats.Turn
		topic, agent bool
	}{
		"neither":     {chats.Turn{}, true, true},
		"same":        {chats.Turn{Topic: id, Agent: id}, true, true},
		"other topic": {chats.Turn{Topic: other}, false, true},
		"other agent": {chats.Turn{Agent: other}, true, false},
	} {
		require.Equal(t, c.topic, appliesToTurn(&c.turn, id, chats.Topic), name)
		require.Equal(t, c.agent, appliesToTurn(&c.turn, id, chats.Agent), name)
		require.True(t, appliesToTurn(&c.turn, id, chats.Segment), name)
	}
}

func TestSpanIsCoveredOnlyIfItsEventsWereRead(t *testing.T) {
	hour := func(n int) time.Time { return time.Date(2026, 3, 2, n, 0, 0, 0, time.UTC) }
	c := Cases{
		judged:  []judgedCase{{at: hour(2).UnixNano()}},
		Periods: []timetext.TimeRange{{From: hour(0), To: hour(5)}, {From: hour(10)}},
	}
	for span, want := range map[[2]int]bool{{0, 5}: false, {1, 5}: true, {1, 6}: false, {9, 12}: false, {10, 20}: true} {
		require.Equal(t, want, c.covers(timetext.TimeRange{From: hour(span[0]), To: hour(span[1])}), "hours %v", span)
	}
}

// Otherwise, a sample would lose the chats whose wait begins before a period, and add the chats whose wait outlasts it.
func TestChatCountsAtItsLastActivityBeforeAHumanAgentJoins(t *testing.T) {
	const story = `
		08:00:00 shop web a message.user "user":"ada"
		08:01:00 shop web a handover.requested
		08:09:00 shop web a message.user "user":"ada"
		08:15:00 shop web a handover.accepted
		10:00:00 shop web a message.operator
		10:01:00 shop web a csat.offered
		13:00:00 shop web b message.bot`
	for _, test := range []struct {
		question, until, want string
	}{
		{"Containment rate", "", "08:09:00"},
		{"Containment rate", "08:10:00", "08:09:00"},
		{"Containment rate", "08:05:00", ""},
		{"Missed handover rate", "", "08:15:00"},
		{"Survey response rate", "", "10:01:00"},
	} {
		t.Run(test.question+" until "+test.until, func(t *testing.T) {
			question, err := Lookup(test.question)
			require.NoError(t, err)
			c, set := New(question, collectors.Defaults())
			if test.until != "" {
				c.Until, err = time.Parse(time.DateTime, scenario.Start.Format(time.DateOnly)+" "+test.until)
				require.NoError(t, err)
			}
			scenario.Apply(t, set, strings.TrimSpace(story))
			c.AssumeQuietUntil(scenario.Start.AddDate(0, 0, 1))
			var times []string
			for _, in := range c.judgedCases(math.MaxInt64) {
				times = append(times, time.Unix(0, in.at).UTC().Format(time.TimeOnly))
			}
			require.Equal(t, test.want, strings.Join(times, " "))
		})
	}
}
