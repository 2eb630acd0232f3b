package verdict

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// botModel generates random chats for a simulated bot, whose results vary by topic, user and day.
type botModel struct {
	*rand.Rand
	logOdds        [6]float64 // log-odds of containment by topic
	frequency      [6]float64 // relative frequency of each topic
	users          int
	dailyVariation float64 // standard deviation of the log-odds between days
}

// runs returns how many random comparisons a test should make: the given number, or a tenth of it
// under -short.
func runs(all uint64) uint64 {
	if testing.Short() {
		return all / 10
	}
	return all
}

func newBotModel(seed uint64) *botModel {
	w := &botModel{Rand: rand.New(rand.NewPCG(seed, 7))}
	base := 0.5 + 1.5*w.Float64()
	for i := range w.logOdds {
		w.logOdds[i], w.frequency[i] = base+0.7*w.NormFloat64(), 0.2+w.Float64()
	}
	w.dailyVariation = 0.06 * w.Float64()
	w.users = 200 + w.IntN(5000)
	return w
}

// addDay adds n random chats from one day to the sample before the release (side 0) or after it
// (side 1). The last argument simulates a regression. It is the fraction of chats that fail
// although the bot would normally have handled them.
func (w *botModel) addDay(s *Sides, side, n int, frequency [6]float64, lost float64) {
	odds := w.dailyVariation * w.NormFloat64()
	for range n {
		sum := 0.0
		for _, c := range frequency {
			sum += c
		}
		at, t := sum*w.Float64(), 0
		for ; t < 5 && at > frequency[t]; t++ {
			at -= frequency[t]
		}
		user := 1 + w.IntN(w.users)
		userBias := 0.5 * math.Sin(float64(user)) // some users are consistently harder to help
		r := &chats.Row{
			OpenRow: chats.OpenRow{User: uint64(user)}, End: session.Chat{Started: true, Outcome: session.Contained},
		}
		r.Names[chats.Channel], r.Names[chats.Language] = []string{"web", "whatsapp"}[w.IntN(2)], []string{"de", "en", "fr"}[w.IntN(3)]
		r.Names[chats.Topic] = strconv.Itoa(t)
		if w.Float64() > 1/(1+math.Exp(-w.logOdds[t]-odds-userBias)) || w.Float64() < lost {
			r.End.Outcome = session.Abandoned
			if w.Float64() < 0.5 {
				r.End.Outcome, r.Counters[chats.HandoverRequests] = session.Escalated, 1
			}
		}
		if w.Float64() < 0.15 {
			r.Counters[chats.CSAT] = int64(min(5, max(1, math.Round(4.2+odds+w.NormFloat64()))))
		}
		s.Add(side, r)
	}
}

// At most 3% of the comparisons of an unchanged bot may give the verdict "worse". This must hold
// across random bots, days and numbers of chats, even if a marketing campaign makes the hardest
// topic more frequent.
func TestUnchangedBotIsRarelyJudgedWorse(t *testing.T) {
	for name, campaign := range map[string]float64{"no campaign": 0, "campaign": 2} {
		t.Run(name, func(t *testing.T) {
			falseAlarms, tooFew := 0, 0
			for seed := range runs(600) {
				w, s := newBotModel(seed), &Sides{}
				n := int(60 * math.Exp(4*w.Float64())) // up to 3,300 chats
				w.addDay(s, 0, n, w.frequency, 0)
				frequency, hardest := w.frequency, 0
				for i := range w.logOdds {
					if w.logOdds[i] < w.logOdds[hardest] {
						hardest = i
					}
				}
				frequency[hardest] += campaign
				w.addDay(s, 1, n*(50+w.IntN(100))/100, frequency, 0)
				switch a := s.Compare(true); a.Verdict {
				case "worse":
					falseAlarms++
					t.Logf("seed %d: false alarm", seed)
				case "too few chats":
					tooFew++
					require.Positive(t, a.ChatsNeeded, "seed %d", seed)
				}
			}
			t.Logf("%s: %d of %d worse, %d with too few chats", name, falseAlarms, runs(600), tooFew)
			require.LessOrEqual(t, falseAlarms*100, int(runs(600))*3, name)
		})
	}
}

// If a release lowers the containment rate by five percentage points, at least 90% of the
// comparisons must give the verdict "worse". Each comparison has 3,000 chats before the release and
// 3,000 after it.
func TestFivePointContainmentDropIsDetected(t *testing.T) {
	found := 0
	for seed := range runs(200) {
		w, s := newBotModel(seed), &Sides{}
		w.addDay(s, 0, 3000, w.frequency, 0)
		contained := 0.0
		for _, in := range s[0] {
			contained += in.values[0] / 3000
		}
		w.addDay(s, 1, 3000, w.frequency, 0.05/contained)
		if s.Compare(true).Verdict == "worse" {
			found++
		} else {
			t.Logf("seed %d: not detected", seed)
		}
	}
	t.Logf("%d of %d found", found, runs(200))
	require.GreaterOrEqual(t, found*100, int(runs(200))*90)
}

// Both subtests add 300 abandoned chats after the release. If the chats have no topic, as when the
// bot is silent, the verdict must be "worse". If they all come from one user, as with an automated
// client, they must not change the verdict.
func TestSilentBotIsWorseButAutomatedUserIsIgnored(t *testing.T) {
	for verdict, user := range map[string]uint64{"worse": 0, "may stay": 1 << 40} {
		t.Run(verdict, func(t *testing.T) {
			w, s := newBotModel(7), &Sides{}
			for side := range 2 {
				w.addDay(s, side, 3000, w.frequency, 0)
			}
			for range 300 {
				r := &chats.Row{OpenRow: chats.OpenRow{User: user}, End: session.Chat{Started: true, Outcome: session.Abandoned}}
				r.Names[chats.Channel], r.Names[chats.Language] = "web", "de"
				if verdict == "may stay" {
					r.Names[chats.Topic] = "1"
				}
				s.Add(1, r)
			}
			a := s.Compare(true)
			require.Equal(t, verdict, a.Verdict, "%+v", a.KPIs[0])
		})
	}
}
