package verdict

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// botModel generates the finished chats of a simulated bot, whose results vary by topic and user.
// It skips the events, so that a test can make hundreds of comparisons.
type botModel struct {
	*rand.Rand
	*Collector
	containment [4]float64 // by topic; the first topic is the most difficult
	campaign    float64    // additional share of chats about the first topic
	users       int
	customers   *customers // nil if the chats have no segments
}

func newBotModel(seed int) *botModel {
	m := &botModel{Rand: rand.New(rand.NewPCG(uint64(seed), 7))}
	m.Collector, _ = NewCollector(collectors.Defaults(), "", "")
	base := 0.65 + 0.2*m.Float64()
	m.containment, m.users = [4]float64{base - 0.2, base + 0.04, base + 0.08, base + 0.08}, 1000+m.IntN(10000)
	return m
}

// addDay adds n chats whose containment differs by shift from the usual value.
func (m *botModel) addDay(daysEarlier int, s chats.Side, n int, shift float64) {
	counter := func(name string) chats.CounterID { return m.Counter(chats.TallyNamed(name), "USD").ID }
	userMessages, botMessages, fallbacks, cost := counter("user_messages"), counter("bot_messages"), counter("fallbacks"), counter("cost")
	answers, seconds, votes, points := counter("answers"), counter("answer_seconds"), counter("csat_votes"), counter("csat")
	priced := m.Counter(chats.ChatsWithCost.PerChat.Numerator, "").ID
	for i := range n {
		topic, user := m.IntN(4), 1+m.IntN(m.users)
		if m.Float64() < m.campaign {
			topic = 0
		}
		at := releaseTime.AddDate(0, 0, -daysEarlier).Add(testPeriod / time.Duration(n) * time.Duration(i)).UnixNano()
		ch := m.addChat(at, uint64(user), session.Contained)
		ch.Values = append(ch.Values, m.Intern(chats.DimensionValue{Dimension: chats.Topic, Name: strconv.Itoa(topic)}))
		ch.Cases = []chats.Case{{Numerator: int64(2e9 * math.Exp(0.6*m.NormFloat64()))}}
		p := &ch.Parts[0]
		p.Side = s
		p.Add(userMessages, 2)
		p.Add(botMessages, 2)
		p.Add(answers, 1)
		p.Add(seconds, ch.Cases[0].Numerator)
		p.Add(priced, 1)
		p.Add(cost, int64(1e7*math.Exp(m.NormFloat64())))
		usual := m.containment[topic]
		if m.customers != nil {
			usual += m.customers.assign(m.Rand, ch)
		}
		if m.Float64() > usual+shift+0.05*math.Sin(float64(user)) { // some users are consistently harder to help
			if ch.End.Outcome, ch.End.Requested = session.Escalated, m.IntN(2) == 0; !ch.End.Requested {
				ch.End.Outcome = session.Abandoned
				p.Add(fallbacks, 1)
			}
		}
		if m.Float64() < 0.15 {
			p.Add(votes, 1)
			p.Add(points, int64(min(5, max(1, math.Round(4.2+m.NormFloat64())))))
		}
	}
}

func (m *botModel) addChat(at int64, user uint64, outcome session.Outcome) *chats.Record {
	ch := &chats.Record{
		User: user, Start: at, Last: at, Parts: make([]chats.Part, 1), End: session.Chat{Session: 1, Started: true, Outcome: outcome, Messages: 2},
		Values: []uint32{m.Intern(chats.DimensionValue{Dimension: chats.Bot, Name: "shop"})},
	}
	m.records = append(m.records, ch)
	return ch
}

// addDays adds a baseline and the new day. Containment varies between days with the standard deviation daily.
func (m *botModel) addDays(days, n int, daily, change float64) {
	for d := days; d > 0; d-- {
		m.addDay(d, chats.NoSide, n, daily*m.NormFloat64())
	}
	m.addDay(0, chats.NoSide, n, daily*m.NormFloat64()+change)
}

func (m *botModel) addCanary(n int, change float64) {
	m.Old, m.New = "/v1", "/v2"
	m.addDay(0, chats.OldSide, n, 0)
	m.addDay(0, chats.NewSide, n, change)
}

func (m *botModel) judge(t *testing.T) *Result {
	t.Helper()
	m.Finish()
	r, err := m.Judge(releaseTime, releaseTime.Add(testPeriod), defaultTolerances)
	require.NoError(t, err)
	return r
}

// verdicts counts the verdicts on n random bots.
func verdicts(t *testing.T, n int, simulate func(*botModel)) map[string]int {
	t.Helper()
	counts := map[string]int{}
	for seed := range n {
		m := newBotModel(seed)
		simulate(m)
		counts[m.judge(t).Verdict]++
	}
	t.Log(counts)
	return counts
}

// At most 3% of the comparisons of an unchanged bot may give the verdict "worse". This must hold
// across random bots, numbers of chats and lengths of history, even if a marketing campaign makes
// the hardest topic more frequent.
func TestUnchangedBotIsRarelyJudgedWorse(t *testing.T) {
	testutil.Slow(t)
	const runs = 600
	size := func(m *botModel) int { return int(60 * math.Exp(4*m.Float64())) } // up to 3,300 chats
	for name, simulate := range map[string]func(*botModel){
		"canary":                func(m *botModel) { m.addCanary(size(m), 0) },
		"days vary by 2 points": func(m *botModel) { m.addDays(1+m.IntN(7), size(m), 0.02, 0) },
		"campaign": func(m *botModel) {
			n := size(m)
			m.addDay(1, chats.NoSide, n, 0.01*m.NormFloat64())
			m.campaign = 0.35
			m.addDay(0, chats.NoSide, n, 0.01*m.NormFloat64())
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "canary" {
				testutil.Nightly(t)
			}
			t.Parallel()
			require.LessOrEqual(t, 100*verdicts(t, runs, simulate)[Worse], 3*runs)
		})
	}
}

// If a release lowers the containment rate by five percentage points, at least 90% of the
// comparisons must give the verdict "worse". Each day or version has 3,000 chats.
func TestFivePointContainmentDropIsDetected(t *testing.T) {
	testutil.Slow(t)
	const runs = 200
	for name, simulate := range map[string]func(*botModel){
		"canary":         func(m *botModel) { m.addCanary(3000, -0.05) },
		"days are alike": func(m *botModel) { m.addDays(7, 3000, 0, -0.05) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			require.GreaterOrEqual(t, 100*verdicts(t, runs, simulate)[Worse], 90*runs)
		})
	}
}

func TestBaselineFollowsWhatIsUsualForTheBot(t *testing.T) {
	testutil.Slow(t)
	for name, c := range map[string]struct {
		shifts      []float64 // of containment, from the new day back in time
		releaseDays int       // how long ago an earlier release was; 0 if there was none
		want        string
	}{
		"incident yesterday hides nothing":   {shifts: []float64{-0.08, -0.4, 0, 0, 0, 0, 0, 0}, want: Worse},
		"incident in a short baseline":       {shifts: []float64{-0.3, -0.4, 0}, want: TooFewChats},
		"lasting decline is the standard":    {shifts: []float64{-0.15, -0.15, -0.15, -0.15, 0, 0, 0, 0}, want: MayStay},
		"lasting gain is the standard":       {shifts: []float64{-0.15, 0, 0, -0.15, -0.15, -0.15, -0.15, -0.15}, want: Worse},
		"earlier release sets the standard":  {shifts: []float64{-0.15, 0, -0.15, -0.15, -0.15}, releaseDays: 1, want: Worse},
		"weekends do not widen the margin":   {shifts: []float64{-0.07, 0, 0, 0, -0.1, -0.1, 0, 0}, want: Worse},
		"erratic days still allow a verdict": {shifts: []float64{-0.05, 0.06, -0.07, 0.03, -0.05, 0.07, 0, -0.06}, want: MayStay},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newBotModel(1)
			for d, shift := range c.shifts {
				m.addDay(d, chats.NoSide, 3000, shift)
			}
			if c.releaseDays > 0 {
				m.Releases = append(m.Releases, chats.Release{Bot: "shop", At: releaseTime.AddDate(0, 0, -c.releaseDays)})
			}
			r := m.judge(t)
			require.Equal(t, c.want, r.Verdict, "%+v", r.KPIs[0])
		})
	}
}

// A mix of topics that explains a drop may come from a campaign or from the release, so the release
// is not approved.
func TestChangedTopicMixDoesNotApproveAClearDrop(t *testing.T) {
	testutil.Slow(t)
	for campaign, want := range map[float64]string{0.1: MayStay, 0.45: TooFewChats, 1: Worse} {
		m := newBotModel(2)
		for d := 7; d > 0; d-- {
			m.addDay(d, chats.NoSide, 3000, 0)
		}
		m.campaign = campaign
		m.addDay(0, chats.NoSide, 3000, 0)
		r := m.judge(t)
		require.Equal(t, want, r.Verdict, "campaign %v: %s", campaign, findings(r))
		require.Equal(t, campaign > 0.1, len(r.Shifts) > 0)
	}
}

// Both subtests add 300 abandoned chats after the release. If the chats have no topic, as when the
// bot is silent, the verdict must be "worse". If they all come from one user, as with an automated
// client, they must not change the verdict.
func TestSilentBotIsWorseButAutomatedUserIsIgnored(t *testing.T) {
	testutil.Slow(t)
	for want, user := range map[string]uint64{Worse: 0, MayStay: 1 << 40} {
		m := newBotModel(7)
		m.addDays(7, 3000, 0, 0)
		for i := range int64(300) {
			m.addChat(releaseTime.UnixNano()+i, user, session.Abandoned)
		}
		r := m.judge(t)
		require.Equal(t, want, r.Verdict, "%+v", r.KPIs[0])
	}
}

func TestCanaryMarginMatchesTextbookFormula(t *testing.T) {
	m := newBotModel(3)
	m.users = math.MaxInt32
	m.addCanary(2000, -0.04)
	k := m.judge(t).KPIs[0]
	require.InEpsilon(t, 2.257*math.Sqrt(k.Old*(1-k.Old)/2000+k.New*(1-k.New)/2000), k.Margin, 0.02)
}

func TestTQuantileMatchesTables(t *testing.T) {
	for _, c := range []struct{ alpha, freedom, want float64 }{{0.025, 7, 2.365}, {0.01, 10, 2.764}, {0.0005, 7, 5.408}} {
		require.InEpsilon(t, c.want, tQuantile(c.alpha, c.freedom), 0.01, fmt.Sprint(c))
	}
}

func TestThreeLargestShiftsAreReported(t *testing.T) {
	p := &periods{new: &period{}, baseline: []*period{{}}}
	for i := range 200 {
		topic := []string{"returns", "returns", "returns", "refund"}[i%4]
		now := &attributes{chats.Channel: "sms", chats.Language: []string{"en", "de"}[i%2], chats.Topic: topic}
		old := &attributes{chats.Channel: "web", chats.Language: "en", chats.Topic: "returns"}
		p.new.samples = append(p.new.samples, sample{Record: &chats.Record{}, attributes: now, owns: true})
		p.baseline[0].samples = append(p.baseline[0].samples, sample{Record: &chats.Record{}, attributes: old, owns: true})
	}
	require.Equal(t, []Shift{{"channel sms", 0, 1}, {"channel web", 1, 0}, {"language de", 0, 0.5}}, findShifts(p))
}

func TestShortBaselineDoesNotApproveAClearDrop(t *testing.T) {
	testutil.Slow(t)
	const runs = 50
	for days := 1; days < minBaselineDays; days++ {
		counts := verdicts(t, runs, func(m *botModel) { m.addDays(days, 3000, 0, -0.05) })
		require.LessOrEqual(t, 100*counts[MayStay], 5*runs, "%d earlier days", days)
	}
}

func TestCanaryThatGetsOnlyTheDifficultChannelIsApprovedIfThatIsDueToRouting(t *testing.T) {
	testutil.Slow(t)
	s, easy, hard := newScenario(), healthy(), healthy()
	hard.channel, hard.handover, hard.chats = "voice", 0.5, 1500
	s.add(0, easy)
	s.add(0, hard)
	canary := hard
	canary.source = "/v2"
	s.add(0, canary)
	hard.chats += canary.chats
	s.add(1, easy)
	s.add(1, hard)
	r := s.judge(t, "/v1", "/v2", defaultTolerances)
	require.Equal(t, MayStay, r.Verdict, findings(r))
}
