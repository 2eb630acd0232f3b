package why

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

var alertsByKPI = map[string]string{
	"handover": "BotHandoverRateHigh", "csat": "BotCSATDropped", "fallback": "BotFallbackRateHigh", "abandonment": "BotChatsAbandoned",
	"negative_feedback": "BotNegativeFeedbackHigh",
}

type incidentPlan struct {
	name         string
	faults       []plannedFault
	afterRelease bool // a harmless release precedes the faults by 1 to 8 hours
}

var incidentPlans = []incidentPlan{
	{"full release", []plannedFault{{"release", "", ""}}, false},
	{"two causes", []plannedFault{{"topic", "delivery", "web"}, {"model", "small", "app"}}, false},
	{"no cause, after a release", []plannedFault{{"none", "", ""}}, true},
	{"small channel", []plannedFault{{"tool", "orders", "kiosk"}}, false},
	{"canary", []plannedFault{{"canary", "2.0", ""}}, false},
	{"topic, after a release", []plannedFault{{"topic", "returns", ""}}, true},
	{"surge", []plannedFault{{"surge", "complaint", ""}}, false},
	{"agent", []plannedFault{{"agent", "Accounts", ""}}, false},
	{"tool", []plannedFault{{"tool", "crm", ""}}, false},
	{"tool errors", []plannedFault{{"errors", "orders", ""}}, false},
	{"model, after a release", []plannedFault{{"model", "small", ""}}, true},
	{"segment", []plannedFault{{"segment", "pro", ""}}, false},
	{"no cause", []plannedFault{{"none", "", ""}}, false},
	{"no cause in one channel, after a release", []plannedFault{{"none", "", "app"}}, true},
	{"a cause in one of three channels", []plannedFault{{"agent", "Logistics", "web"}, {"none", "", "app"}, {"none", "", "kiosk"}}, false},
}

// openedIncident is an incident in the minute in which the detector opens it.
type openedIncident struct {
	incident.Incident
	now    time.Time
	events []*event.Event
	want   string // empty if there is no single cause
}

func (p incidentPlan) newBot(kpi string, strength float64, rng *rand.Rand) *troubledBot {
	hours := func(from, to float64) time.Duration {
		return time.Duration((from + (to-from)*rng.Float64()) * float64(time.Hour))
	}
	b := &troubledBot{rng: rng, kpi: kpi, faults: p.faults, strength: strength, silent: 0.2 * float64(rng.IntN(2))}
	b.onset = scenario.Start.Add(hours(15*24, 16*24))
	for at := scenario.Start; b.onset.Sub(at) > 12*time.Hour; at = at.Add(hours(24, 96)) {
		b.releases = append(b.releases, at)
	}
	if p.afterRelease {
		b.releases = append(b.releases, b.onset.Add(-hours(1, 8)))
	}
	if p.faults[0].kind == "release" {
		b.releases = append(b.releases, b.onset)
	}
	return b
}

func (b *troubledBot) causeOf(f plannedFault) string {
	if f.kind == "none" {
		return ""
	}
	dimension := map[string]string{"release": "version", "canary": "version", "surge": "topic", "errors": "tool"}[f.kind]
	return fmt.Sprintf("%s %q", cmp.Or(dimension, f.kind), cmp.Or(f.value, b.versionAt(b.onset)))
}

// detect returns the first incident that each fault opens within two days. Later incidents are easier to explain.
func (b *troubledBot) detect() (opened []openedIncident) {
	set := collectors.New(collectors.Defaults())
	var events []*event.Event
	waiting := slices.Clone(b.faults)
	for now := scenario.Start; len(waiting) > 0 && now.Sub(b.onset) < 48*time.Hour; now = now.Add(time.Minute) {
		for _, e := range b.minute(now) {
			set.Apply(e.Time, e, nil)
			events = append(events, e)
		}
		if now.Before(b.onset) {
			continue
		}
		for _, open := range incident.Open(set, now) {
			i := slices.IndexFunc(waiting, func(f plannedFault) bool { return f.channel == "" || f.channel == open.Channel })
			isWorse := (open.Direction == collectors.Down) == (b.kpi == "csat")
			if i >= 0 && open.KPI == b.kpi && open.Segment == "" && isWorse {
				opened = append(opened, openedIncident{open, now, events, b.causeOf(waiting[i])})
				waiting = slices.Delete(waiting, i, i+1)
			}
		}
	}
	return opened
}

// cases returns the cases of a stream that keeps the given number of days.
func (o *openedIncident) cases(t *testing.T, days int) *Cases {
	q, err := Lookup(alertsByKPI[o.KPI])
	require.NoError(t, err)
	c, set := New(q, collectors.Defaults())
	set.FactsOnly()
	oldest := o.now.AddDate(0, 0, -days).UnixNano()
	for _, e := range o.events {
		if e.Time >= oldest {
			set.Apply(e.Time, e, nil)
		}
	}
	c.AssumeQuietUntil(o.now)
	return c
}

type accuracy struct{ incidents, causes, named, wrong int }

// plus counts an answer. A true cause that comes with a harmless version is wrong, because the team would roll that version back.
func (a accuracy) plus(want, got string) accuracy {
	a.incidents++
	if want != "" {
		a.causes++
	}
	switch {
	case got == "":
	case want != "" && strings.Contains(got, want) && strings.Contains(got, "version") == strings.Contains(want, "version"):
		a.named++
	default:
		a.wrong++
	}
	return a
}

// scoreBot adds the answers for the incidents of a bot to the scores of the given groups, and of the groups "all" and its KPI.
func scoreBot(t *testing.T, b *troubledBot, scores map[string]accuracy, groups ...string) {
	for _, o := range b.detect() {
		cases := o.cases(t, 7)
		got := cases.Summarize(o.Channel, o.Since, o.now).Name
		listed := []string{""}
		for _, cause := range cases.Explain(o.Since, o.now).Causes {
			listed = append(listed, cases.publicName(cause.Values)+cause.qualifier())
		}
		assert.Contains(t, listed, got, "the command must list the cause of the notification")
		for _, group := range append(groups, "all", "KPI "+b.kpi) {
			scores[group] = scores[group].plus(o.want, got)
		}
		const short = "all, from one day of events"
		scores[short] = scores[short].plus(o.want, o.cases(t, 1).Summarize(o.Channel, o.Since, o.now).Name)
		if got == "" && o.want != "" || got != "" && (o.want == "" || !strings.Contains(got, o.want)) {
			t.Logf("%q, %s on %s: want [%s], got [%s]", groups, b.kpi, o.Channel, o.want, got)
		}
	}
}

// scoreSeed adds the answers for one seed to the scores, and returns the number of simulated bots. Seed 0 is a small sample.
func scoreSeed(t *testing.T, seed uint64, withSteps bool, scores map[string]accuracy) int {
	plans, kpis, strengths := incidentPlans, slices.Sorted(maps.Keys(alertsByKPI)), []float64{0.2, 0.4}
	if withSteps {
		kpis = []string{"csat", "handover"}
	}
	if seed == 0 {
		plans, kpis, strengths = plans[:4], []string{"handover"}, strengths[1:]
	}
	var run uint64
	for _, plan := range plans {
		for _, kpi := range kpis {
			for _, strength := range strengths {
				run++
				b := plan.newBot(kpi, strength, rand.New(rand.NewPCG(seed, run)))
				groups := []string{fmt.Sprint("seed ", seed), "plan " + plan.name}
				if withSteps {
					b.step = []string{"agent", "tool", "topic"}[(run+seed)%3]
					b.declines = []float64{0, 0.1, 0.1, 0.3}[b.rng.IntN(4)]
					groups = append(groups, "step "+b.step)
				}
				scoreBot(t, b, scores, groups...)
			}
		}
	}
	return int(run)
}

// situation is a kind of bot and its faults, in which a cause is easily confused with a step on the way to a human agent, or with chance.
type situation struct {
	name   string
	kpi    string
	traits botTraits
	faults []plannedFault // each fault gets its own bots
}

var (
	fraudSurge   = []plannedFault{{"surge", "fraud", ""}}
	badRelease   = []plannedFault{{"release", "", ""}}
	commonFaults = []plannedFault{{"release", "", ""}, {"topic", "returns", ""}, {"none", "", ""}}
)

var situations = []situation{
	{"fraud comes first", "handover", botTraits{fraud: 0.03}, fraudSurge},
	{"fraud follows a greeting", "handover", botTraits{fraud: 0.03, greetings: 0.6}, fraudSurge},
	{"fraud follows a topic in 40% of its chats", "handover", botTraits{fraud: 0.03, fraudLate: 0.4}, fraudSurge},
	{"fraud follows a topic in 70% of its chats", "handover", botTraits{fraud: 0.03, fraudLate: 0.7}, fraudSurge},
	{"fraud has most handovers", "handover", botTraits{fraud: 0.16}, fraudSurge},
	{"fraud gets bad ratings", "csat", botTraits{fraud: 0.16, fraudLate: 0.4}, []plannedFault{{"topic", "fraud", ""}}},
	{"60% decline an agent", "handover", botTraits{step: "agent", declines: 0.6}, commonFaults},
	{"60% decline a tool", "handover", botTraits{step: "tool", declines: 0.6}, badRelease},
	{"60% decline a topic", "handover", botTraits{step: "topic", declines: 0.6}, badRelease},
	{"a step opens some chats", "handover", botTraits{step: "topic", impatient: 0.03, bypasses: 0.6}, commonFaults},
	{"unhappy users take an agent", "csat", botTraits{step: "agent", escalates: 0.8}, badRelease},
	{"unhappy users take a topic", "csat", botTraits{step: "topic", escalates: 0.8}, badRelease},
	{"8 desktop chats fail by chance", "handover", botTraits{devices: true}, commonFaults},
	{"a device fails", "handover", botTraits{devices: true}, []plannedFault{{"device", "desktop", ""}}},
}

// scoreSituations is like scoreSeed for the situations.
func scoreSituations(t *testing.T, seed uint64, scores map[string]accuracy) int {
	if seed == 0 {
		t.Skip("a small sample says little about rare situations; set WHY_SEEDS")
	}
	var run uint64
	for _, s := range situations {
		for _, fault := range s.faults {
			for _, strength := range []float64{0.2, 0.4} {
				run++
				plan := incidentPlan{faults: []plannedFault{fault}}
				b := plan.newBot(s.kpi, strength, rand.New(rand.NewPCG(seed, run)))
				b.botTraits = s.traits
				scoreBot(t, b, scores, fmt.Sprint("seed ", seed), "situation "+s.name)
			}
		}
	}
	return int(run)
}

// WHY_SEEDS selects the whole benchmark. One seed has too few wrong answers to measure their share, so the seeds are added up.
// The search was tuned on the seeds below 30.
func TestIncidentsGetTheirCausesWhenTheyOpen(t *testing.T) {
	testutil.Slow(t)
	// The bots with steps have only the incidents of handovers and CSAT, and CSAT has few ratings to go by.
	for name, c := range map[string]struct {
		score        func(t *testing.T, seed uint64, scores map[string]accuracy) int
		namedPercent int
	}{
		"plain":          {func(t *testing.T, seed uint64, s map[string]accuracy) int { return scoreSeed(t, seed, false, s) }, 80},
		"handover steps": {func(t *testing.T, seed uint64, s map[string]accuracy) int { return scoreSeed(t, seed, true, s) }, 70},
		"situations":     {scoreSituations, 65},
	} {
		t.Run(name, func(t *testing.T) {
			scores := map[string]accuracy{}
			runs := 0
			for seed := range strings.SplitSeq(os.Getenv("WHY_SEEDS"), ",") {
				runs += c.score(t, uint64(number(seed)), scores)
			}
			for _, group := range slices.Sorted(maps.Keys(scores)) {
				s := scores[group]
				t.Logf("%s: %d of %d causes named, %d of %d incidents with a wrong cause", group, s.named, s.causes, s.wrong, s.incidents)
			}
			all := scores["all"]
			assert.GreaterOrEqual(t, 3*all.incidents, 2*runs, "most faults must open an incident")
			assert.GreaterOrEqual(t, 100*all.named, c.namedPercent*all.causes)
			assert.LessOrEqual(t, 100*all.wrong, 3*all.incidents)
		})
	}
}
