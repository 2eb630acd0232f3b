package verdict

import (
	"math"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// world draws chats of a bot of its own: how easy each topic is, how people write, and what day it is.
type world struct {
	*rand.Rand
	hard   [6]float64 // odds of containment by topic, as logarithms
	common [6]float64 // how often there is one
	people int
	varied float64 // how much days differ
}

// runs is how many comparisons a test makes.
func runs(all uint64) uint64 {
	if testing.Short() {
		return all / 10
	}
	return all
}

func newWorld(seed uint64) *world {
	w := &world{Rand: rand.New(rand.NewPCG(seed, 7))}
	base := 0.5 + 1.5*w.Float64()
	for i := range w.hard {
		w.hard[i], w.common[i] = base+0.7*w.NormFloat64(), 0.2+w.Float64()
	}
	w.varied = 0.06 * w.Float64()
	w.people = 200 + w.IntN(5000)
	return w
}

// day draws the chats of one; lost is the share that would have been contained and is not.
func (w *world) day(s *Sides, side, n int, common [6]float64, lost float64) {
	odds := w.varied * w.NormFloat64()
	for range n {
		sum := 0.0
		for _, c := range common {
			sum += c
		}
		at, t := sum*w.Float64(), 0
		for ; t < 5 && at > common[t]; t++ {
			at -= common[t]
		}
		person := 1 + w.IntN(w.people)
		own := 0.5 * math.Sin(float64(person)) // some never get what they want
		r := &chats.Row{
			Begun: chats.Begun{Person: uint64(person)}, End: session.Chat{Started: true, Outcome: session.Contained},
		}
		r.Names[chats.Channel], r.Names[chats.Language] = []string{"web", "whatsapp"}[w.IntN(2)], []string{"de", "en", "fr"}[w.IntN(3)]
		r.Names[chats.Topic] = strconv.Itoa(t)
		if w.Float64() > 1/(1+math.Exp(-w.hard[t]-odds-own)) || w.Float64() < lost {
			r.End.Outcome = session.Abandoned
			if w.Float64() < 0.5 {
				r.End.Outcome, r.Numbers[chats.Requests] = session.Escalated, 1
			}
		}
		if w.Float64() < 0.15 {
			r.Numbers[chats.CSAT] = int64(min(5, max(1, math.Round(4.2+odds+w.NormFloat64()))))
		}
		s.Add(side, r)
	}
}

// Without a change, hardly ever is anything worse, whatever the bot, the day and the number of chats, and also with a campaign for the
// hardest topic.
func TestCalm(t *testing.T) {
	for name, campaign := range map[string]float64{"no campaign": 0, "campaign": 2} {
		wrong, few := 0, 0
		for seed := range runs(600) {
			w, s := newWorld(seed), &Sides{}
			n := int(60 * math.Exp(4*w.Float64())) // up to 3,300
			w.day(s, 0, n, w.common, 0)
			common, hardest := w.common, 0
			for i := range w.hard {
				if w.hard[i] < w.hard[hardest] {
					hardest = i
				}
			}
			common[hardest] += campaign
			w.day(s, 1, n*(50+w.IntN(100))/100, common, 0)
			switch a := s.Compare(true); a.Verdict {
			case "worse":
				wrong++
			case "too few chats":
				few++
				require.Positive(t, a.More)
			}
		}
		t.Logf("%s: %d of %d worse, %d with too few chats", name, wrong, runs(600), few)
		require.LessOrEqual(t, wrong*100, int(runs(600))*3, name)
	}
}

// Five points fewer contained chats among 3,000 on each side are found.
func TestHarm(t *testing.T) {
	found := 0
	for seed := range runs(200) {
		w, s := newWorld(seed), &Sides{}
		w.day(s, 0, 3000, w.common, 0)
		contained := 0.0
		for _, in := range s[0] {
			contained += in.values[0] / 3000
		}
		w.day(s, 1, 3000, w.common, 0.05/contained)
		if s.Compare(true).Verdict == "worse" {
			found++
		}
	}
	t.Logf("%d of %d found", found, runs(200))
	require.GreaterOrEqual(t, found*100, int(runs(200))*90)
}

// A bot that is silent names no topic, and is worse all the same. A robot with hundreds of chats makes no release worse.
func TestSilenceAndRobots(t *testing.T) {
	for verdict, person := range map[string]uint64{"worse": 0, "may stay": 1 << 40} {
		w, s := newWorld(7), &Sides{}
		for side := range 2 {
			w.day(s, side, 3000, w.common, 0)
		}
		for range 300 {
			r := &chats.Row{Begun: chats.Begun{Person: person}, End: session.Chat{Started: true, Outcome: session.Abandoned}}
			r.Names[chats.Channel], r.Names[chats.Language] = "web", "de"
			if verdict == "may stay" {
				r.Names[chats.Topic] = "1"
			}
			s.Add(1, r)
		}
		a := s.Compare(true)
		require.Equal(t, verdict, a.Verdict, "%+v", a.KPIs[0])
	}
}

// Each KPI is one of the catalogue, with its unit and what is bad.
func TestKPIs(t *testing.T) {
	known := map[string]collectors.KPI{}
	for _, m := range collectors.Catalogue() {
		for _, k := range m.KPIs {
			known[k.Name] = k
		}
	}
	for i := range kpis {
		k := known[kpis[i].Name]
		require.Equal(t, []any{kpis[i].Unit, kpis[i].Low}, []any{k.Unit, k.Low}, kpis[i].Name)
	}
}
