package verdict

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

func periodsOf(t *testing.T, traffic string) *periods {
	t.Helper()
	p, err := collect(t, collectors.Defaults(), traffic).selectPeriods(releaseTime, releaseTime.Add(testPeriod))
	require.NoError(t, err)
	return p
}

func TestReleaseTimeIsTheLatestReleaseEventOrTheFirstNewChat(t *testing.T) {
	for traffic, want := range map[string]time.Duration{
		"2 1 ask\n0 2 from=1 to=5 custom:release":                3 * time.Hour,
		"1 1 from=1 ask\n0 1 custom:release":                     0,
		"old 1 ask custom:release\nnew 1 tool\nnew 2 from=2 ask": 2 * time.Hour,
		"old 1 ask\nold 1 from=1 ask source=new reply":           time.Hour,
		"old 1 ask\nnew 1 from=4 ask source=old reply":           4 * time.Hour,
	} {
		r, err := collect(t, collectors.Defaults(), traffic).Judge(time.Time{}, releaseTime.Add(testPeriod), exampleTolerances)
		require.NoError(t, err, traffic)
		assert.Equal(t, releaseTime.Add(want), r.Since, traffic)
	}
}

func TestMissingChatsReleasesAndHistoryAreErrors(t *testing.T) {
	const unknown = "no chats found for --old=old or for --new=new; the available sources are "
	for traffic, want := range map[string]string{
		"0 1 tool":                              "there are no chats to compare",
		"old 1 version=7 ask":                   unknown + "old, and the available versions are 7",
		"old 1 tool\nnew 1 ask":                 unknown + "new, old",
		"0,1 1 ask":                             `cannot determine the time of the release, because there is no custom event named "release"; set --from`,
		"1 1 from=1 1s ask\n0 1 custom:release": "not enough history to compare with: the events must go back to 2026-03-11T08:00:00Z",
	} {
		_, err := collect(t, collectors.Defaults(), traffic).Judge(time.Time{}, releaseTime.Add(testPeriod), exampleTolerances)
		assert.EqualError(t, err, want)
	}
}

func TestPeriodIncludesItsStartButNotItsEnd(t *testing.T) {
	r := judgeTraffic(t, "0,1 1 from=-1 3599s ask\n0,1 2 to=20 ask\n0,1 1 10h 1s ask")
	assert.Equal(t, []int{1, 1, 0}, []int{r.Old, r.New, r.Unfinished})
	assert.Equal(t, []BotResult{{"shop", r.Comparison}}, r.Bots)
}

func TestBaselineFollowsTheLocalClock(t *testing.T) {
	zone, err := time.LoadLocation("America/New_York") // daylight saving time began four days before the release
	require.NoError(t, err)
	cfg := collectors.Defaults()
	cfg.Session.Location = zone
	p, err := collect(t, cfg, "5 1 ask").selectPeriods(releaseTime, releaseTime.Add(testPeriod))
	require.NoError(t, err)
	assert.Equal(t, 119*time.Hour, releaseTime.Sub(p.baseline[4].From))
	assert.Equal(t, testPeriod, p.baseline[4].Length())
}

func TestVolumeHasAWiderToleranceIfOnlyAWeekendIsKnown(t *testing.T) {
	monday := releaseTime.AddDate(0, 0, -3)
	r, err := collect(t, collectors.Defaults(), "3,4 10 ask reply").Judge(monday, monday.Add(testPeriod), exampleTolerances)
	require.NoError(t, err)
	volume := r.KPIs[len(r.KPIs)-1]
	assert.InDelta(t, 6, volume.Tolerance, 1e-9)
	assert.Equal(t, collectors.UnitCount, volume.Unit)
}

func TestPreviousReleaseIsTheLatestOneOfTheBotBeforeTheNewestBaselineDay(t *testing.T) {
	c := collect(t, collectors.Defaults(), "0,2,3 1 custom:release\n1 1 bot=bank custom:release")
	assert.Equal(t, releaseTime.AddDate(0, 0, -2), c.comparer(periodsOf(t, "3 1 ask"), "shop").within(nil).previousRelease.UTC())
}

func TestCallsWithoutAChatAreGroupedByBotAndUnknownUsersAreNot(t *testing.T) {
	p := periodsOf(t, "old 1 ask\nnew 4 user=anonymous ask\nnew 1 chat= tool channel=sms tool bot=bank tool bot=club tool")
	assert.Equal(t, 4+3, p.new.clusters)
}

// languageMix returns periods with the given numbers of German and English chats.
func languageMix(old, now [2]int) *periods {
	side := func(counts [2]int) *period {
		p := &period{}
		for i, language := range []string{"de", "en"} {
			s := sample{attributes: &attributes{chats.Language: language}, owns: true}
			for range counts[i] {
				p.samples = append(p.samples, s)
			}
		}
		return p
	}
	return &periods{new: side(now), baseline: []*period{side(old)}}
}

func TestSidesDifferIfTheirMixIsFarApart(t *testing.T) {
	for name, c := range map[string]struct {
		old, now               [2]int
		days, routed, reported bool
	}{
		"50 chats":               {[2]int{0, 50}, [2]int{50, 0}, true, true, true},
		"49 old chats":           {[2]int{0, 49}, [2]int{50, 0}, false, false, false},
		"49 new chats":           {[2]int{0, 50}, [2]int{49, 0}, false, false, false},
		"a quarter is new":       {[2]int{0, 200}, [2]int{25, 75}, true, true, true},
		"less than a quarter":    {[2]int{0, 200}, [2]int{24, 76}, false, true, true},
		"five times as frequent": {[2]int{20, 180}, [2]int{50, 50}, false, true, true},
		"more than five times":   {[2]int{20, 180}, [2]int{51, 49}, true, true, true},
		"ten points":             {[2]int{0, 400}, [2]int{20, 180}, false, true, true},
		"less than ten points":   {[2]int{4, 396}, [2]int{21, 179}, false, true, false},
		"3.97 standard errors":   {[2]int{100, 100}, [2]int{74, 26}, false, false, false},
		"4.14 standard errors":   {[2]int{100, 100}, [2]int{75, 25}, false, true, true},
	} {
		_, days := languageMix(c.old, c.now).mixDiffers(chats.Language)
		routed := findRouting(languageMix(c.old, c.now)) != nil
		reported := len(findShifts(languageMix(c.old, c.now))) > 0
		assert.Equal(t, []bool{c.days, c.routed, c.reported}, []bool{days, routed, reported}, name)
	}
}

func TestVersionsDifferIfMostChatsOfOneCameLater(t *testing.T) {
	for counts, want := range map[[2]int]bool{{50, 25}: false, {50, 26}: true, {49, 26}: false} {
		p := periodsOf(t, fmt.Sprintf("old %d to=0 ask\nnew 25 to=0 ask\nnew %d from=1 ask", counts[0], counts[1]))
		assert.Equal(t, want, p.difference() != nil, counts)
	}
}

func TestSimultaneousChatsKeepTheOrderInWhichTheyWereOpened(t *testing.T) {
	c := collect(t, collectors.Defaults(), "old 1 ask\nnew 1 ask end")
	assert.Equal(t, []string{"old", "new"}, []string{c.records[0].Source, c.records[1].Source})
}

func TestSegmentThatIsNamedAfterAChatEndedDoesNotSelectTheChat(t *testing.T) {
	r := judgeTraffic(t, "--segment=gold\nold 1 segment=gold ask end\nnew 2 segment=gold ask end\nnew 4 ask end 1s segment=gold csat:4")
	assert.Equal(t, []int{1, 2}, []int{r.Old, r.New})
}
