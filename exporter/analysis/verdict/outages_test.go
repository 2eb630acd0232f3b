package verdict

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// handovers returns the traffic for chats of which a percentage has a handover.
func handovers(days string, chats, percent int, attributes string) string {
	n := chats * percent / 100
	return fmt.Sprintf("%s %d %s ask reply handover accept\n%[1]s %[4]d %[3]s ask reply\n", days, n, attributes, chats-n)
}

func TestBadDaysAreFoundUnlessTheyAreTheStandard(t *testing.T) {
	for name, c := range map[string]struct {
		days              []float64
		now               float64
		release           int // days ago
		weekend           int // number of the oldest days that are another kind of day
		failure, twoSided bool
		want              []int
	}{
		"one day":                        {days: []float64{1}},
		"within three deviations":        {days: []float64{0, 0.42}},
		"one of two":                     {days: []float64{0, 0.43}, want: []int{2}},
		"two of three":                   {days: []float64{1, 0, 1}, now: 1, want: []int{1, 3}},
		"two of three, either direction": {days: []float64{1, 0, 1}, now: 1, twoSided: true},
		"different outages":              {days: []float64{2, 0, 1}, want: []int{3, 1}},
		"erratic days":                   {days: []float64{0, 0.4, 0.8, 1.2}},
		"one good day":                   {days: []float64{1, 0, 1, 1, 1, 3, 1}, now: 1, want: []int{6}},
		"a lasting decline":              {days: []float64{1, 1, 1, 0, 0}, now: 1},
		"a decline that ends":            {days: []float64{1, 1, 1, 0, 0}, now: 0.5, want: []int{1, 2, 3}},
		"a lasting collapse":             {days: []float64{2, 2, 2, 0, 0}, now: 2, failure: true, want: []int{1, 2, 3}},
		"an earlier release":             {days: []float64{1, 0, 0}, now: 1, release: 1},
		"an outage after a release":      {days: []float64{2, 0, 0}, now: 1, release: 1, want: []int{1}},
		"a better weekend":               {days: []float64{1, 0, 0}, now: 0.5, weekend: 2},
		"an outage on the only like day": {days: []float64{2, 0, 0}, now: 1, weekend: 2, want: []int{1}},
	} {
		b := baselineOf(c.days...)
		b.k.showsFailure = c.failure
		b.k.twoSided = c.twoSided
		for _, day := range b.days[len(b.days)-c.weekend:] {
			day.weekend = 1
		}
		now := measurement{period: &period{}, value: math.Exp(c.now), n: b.days[0].n}
		var got []int
		for _, day := range b.badDays(&now, releaseTime.AddDate(0, 0, -c.release)) {
			got = append(got, day.days)
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestFivefoldErrorRateAfterAnOutageGetsBothReadings(t *testing.T) {
	r := judgeTraffic(t, `1 392 ask llm reply
		1 8 ask llm:timeout reply
		1 100 from=4 to=4.1 ask llm:timeout reply
		0 450 ask llm reply
		0 50 ask llm:timeout reply`)
	assert.Equal(t, TooFewChats, r.Verdict)
	assert.False(t, r.MoreChatsMayHelp)
	assert.Equal(t, []string{bothReadings("LLM error rate", "2.0% to 10.0%", "21.6% to 10.0%")}, r.Doubts)
}

func bothReadings(kpi, ordinary, all string) string {
	return fmt.Sprintf("%s went from %s if the unusually bad hours of the baseline are left out, and from %s otherwise. "+
		"Either those hours were an outage and the release is worse, or the bot often varies that much.", kpi, ordinary, all)
}

func TestOutageHidesNoOtherHarm(t *testing.T) {
	for name, c := range map[string]struct{ traffic, want string }{
		"a shorter outage at the same time": {
			"0,1 300 to=4 ask llm reply\n1 300 from=4 to=8 ask llm:timeout reply\n" +
				"0 250 from=4 to=7 ask llm reply\n0 50 from=7 to=8 ask llm:timeout reply",
			bothReadings("LLM error rate", "0.0% to 8.3%", "50.0% to 8.3%"),
		},
		"an outage of another KPI on the other day": {
			"1 200 ask tool:503 llm reply\n2 200 ask tool llm:timeout reply\n0 170 ask tool llm reply\n0 30 ask tool:503 llm reply",
			bothReadings("Tool error rate", "0.0% to 15.0%", "50.0% to 15.0%"),
		},
		"a slow tail": {
			"0,1 300 ask 2s reply\n1 60 from=4 to=4.2 ask 50s reply\n0 40 ask 3s reply",
			bothReadings("Slow reply rate", "0.0% to 11.8%", "0.0% to 0.0%"),
		},
		"a broken segment": {
			"0,1,2 300 segment=free ask reply\n1 30 segment=gold ask fallback\n2 30 segment=gold ask reply\n" +
				"0 20 segment=gold ask reply\n0 10 segment=gold ask fallback",
			`Containment rate of the segment "gold" went from 100.0% to 66.7%.`,
		},
		"an evaluator's score": {
			"1 200 ask reply score:0.1\n2 200 ask reply score:0.9\n0 200 ask reply score:0.6",
			`The result of the evaluator "tone" changed greatly. Check whether the release was meant to change it.`,
		},
	} {
		r := judgeTraffic(t, c.traffic)
		assert.Equal(t, TooFewChats, r.Verdict, name)
		assert.Contains(t, r.Doubts, c.want, name)
	}
}

func TestBetterOfTwoDaysIsTheStandardOnlyIfTheyDifferBeyondChance(t *testing.T) {
	for chats, want := range map[int]bool{600: false, 1200: true} {
		r := judgeTraffic(t, handovers("1", chats, 24, "")+handovers("0,2", chats, 31, ""))
		assert.Equal(t, want, doubtsAbout(r, "Containment rate is worse than chance") != "", chats)
	}
}

func TestCheapAndFastOutageIsNotTheStandard(t *testing.T) {
	r := judgeTraffic(t, "0,1,3 200 ask usd:0.01 2s reply\n2 200 ask llm:timeout usd:0 100ms reply")
	assert.Equal(t, MayStay, r.Verdict, findings(r))
}

func TestRealImprovementAfterAnOutageIsCalledBetter(t *testing.T) {
	r := judgeTraffic(t, "1 300 ask 4s reply\n1 60 from=4 to=4.2 ask 50s reply\n0 360 ask 1s reply")
	i := r.find(&responseTime, Better)
	require.GreaterOrEqual(t, i, 0, "the response time is not better")
	assert.InDelta(t, 4, r.KPIs[i].Old, 1e-9)
}

func TestOutageIsNotTheStandardForSingleMessages(t *testing.T) {
	const usual = "0,1 600 to=6 ask tool reply\n1 300 from=6 ask tool:503 reply ask reply\n0 300 from=6 ask tool reply"
	r := judgeTraffic(t, usual)
	assert.Equal(t, MayStay, r.Verdict, findings(r))

	r = judgeTraffic(t, usual+"\n1 400 to=6 ask reply ask reply\n0 400 ask reply")
	assert.NotEmpty(t, doubtsAbout(r, "after one message"), "a rise in the ordinary hours")
}

func TestFewGoodHoursDoNotMakeTheOtherHoursAnOutage(t *testing.T) {
	for name, c := range testutil.SampleMap(1, map[string]struct {
		earlier, now int // percentages of handovers
		approved     bool
	}{
		"the usual level":          {14, 12, true},
		"a collapse":               {60, 60, false},
		"an outage and a new harm": {30, 12, false},
	}) {
		r := judgeTraffic(t, handovers("1", 1400, c.earlier, "to=7")+handovers("1", 400, 1, "from=7")+handovers("0", 1800, c.now, ""))
		assert.Equal(t, c.approved, r.Verdict == MayStay, "%s: %s", name, findings(r))
	}
}

func TestLongRunOfFailedCallsIsNotTheStandard(t *testing.T) {
	r := judgeTraffic(t, `0,1 1260 to=7 ask tool reply
		0,1 140 to=7 ask tool:503 reply
		1 500 from=7.1 ask tool reply
		0 450 from=7.1 ask tool reply
		0 50 from=7.1 ask tool:503 reply`)
	assert.Equal(t, bothReadings("Tool error rate", "0.0% to 10.0%", "7.4% to 10.0%"), doubtsAbout(r, "Tool error rate"))
}

func TestWeeklyRhythmIsNoOutage(t *testing.T) {
	for name, c := range testutil.SampleMap(1, map[string]struct {
		first, length    int // the new period starts this many days before a Thursday
		working, weekend int // percentages of handovers
		want             float64
	}{
		"four working days": {9, 4, 24, 2, 0.24},
		"Friday to Sunday":  {6, 3, 21, 3, 0.09},
		"a weekend":         {5, 2, 10, 30, 0.3},
	}) {
		var traffic strings.Builder
		for day := c.first - c.length + 1; day <= 24; day++ {
			percent := c.working
			if weekday := releaseTime.AddDate(0, 0, -day).Weekday(); weekday == time.Saturday || weekday == time.Sunday {
				percent = c.weekend
			}
			traffic.WriteString(handovers(strconv.Itoa(day), 1200/c.length, percent, "from=-8 to=15"))
		}
		since := releaseTime.AddDate(0, 0, -c.first).Add(-8 * time.Hour)
		collector := collect(t, collectors.Defaults(), traffic.String())
		p, err := collector.selectPeriods(since, since.AddDate(0, 0, c.length).Add(-time.Second))
		require.NoError(t, err)
		comparer := collector.comparer(p)
		assert.Empty(t, comparer.findOutages(new(comparer.rate(handoverRate, 0)), nil).in(p.new), "%s: hours of the release are left out", name)
		r := comparer.compare(exampleTolerances, 1)
		assert.Equal(t, MayStay, r.Verdict, "%s: %s", name, r.Doubts)
		assert.InDelta(t, c.want, r.KPIs[1].New, 0.005, name)
	}
}

func TestGapInEarlierTrafficHidesNoLossOfChats(t *testing.T) {
	const (
		oneGap  = "1 400 to=3 ask reply\n1 10 from=3 to=7 ask reply\n1 270 from=7 ask reply\n"
		twoGaps = "1 270 to=2 ask reply\n1 270 from=4 to=6 ask reply\n1 135 from=8 ask reply\n"
		twoDays = "1,2 30 ask reply\n3 1200 ask reply\n"
	)
	for name, c := range testutil.SampleMap(1, map[string]struct {
		earlier         string
		actual, without int // the chats of the baseline, with and without the gaps
	}{"one gap": {oneGap, 680, 1150}, "two gaps": {twoGaps, 675, 1157}, "two of three days": {twoDays, 30, 1200}}) {
		r := judgeTraffic(t, c.earlier+"0 540 ask reply")
		assert.Equal(t, TooFewChats, r.Verdict, name)
		want := fmt.Sprintf("The release has 540 chats with a user message. The baseline has %d, but would have had about %d without its "+
			"unusually quiet hours. Either those hours were an outage and the release loses chats, or the traffic moved to other hours.",
			c.actual, c.without)
		assert.Equal(t, want, doubtsAbout(r, "quiet hours"), name)

		r = judgeTraffic(t, c.earlier+"0 1200 ask reply")
		assert.Equal(t, MayStay, r.Verdict, "%s: %s", name, findings(r))
	}
}
