package benchmark

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const botsPerSize = 5 // odd, so that the median is the result of a bot

var (
	botSizes        = [...]int{500, 5_000} // chats a day
	quickSituations = []string{"handover-12-45", "angry-user"}
)

// knownFailures lists the situations that miss their goals.
var knownFailures = []string{
	// A fixed threshold is a target, so it fires even if the bot is no worse than usual.
	"usual-csat-3.3", "usual-handover-35-runbook",
	// Each channel fires and resolves on its own evidence, and a small one needs hours to show a recovery.
	"four-channels-handover",
}

// A situation is something that happens to bots, with goals for their notifications.
type situation struct {
	name       string
	alerts     string // pattern for loadRules
	settings   string
	changes    []change
	channels   []float64  // shares of the traffic; the default is one channel
	monitoring monitoring // by default, it scrapes every two minutes
	watched    period     // the default is from the day before the incident until the end of its last day

	// Without an incident, the goal is an average per bot.
	maxAlarms float64

	// With an incident, the goals are medians.
	incident         period
	fault            change
	within           delays
	maxNotifications int // if set, the alert must also not resolve during the incident more often than maxEarly
	maxEarly         int
	firesAtEnd       bool // the alert must fire again after an early resolution
	resolvesWithin   int  // if set, the time from the end of the incident
}

// delays holds a time for each of the botSizes.
type delays [len(botSizes)]int

func TestSituationsSendTheRightNotifications(t *testing.T) {
	testutil.Slow(t)
	t.Run("main", func(t *testing.T) { checkSituations(t, slices.Concat(healthySituations, incidentSituations), 46) })
	t.Run("further", func(t *testing.T) { checkSituations(t, furtherSituations, 0) })
}

func checkSituations(t *testing.T, situations []situation, minPassed int) {
	rows := make([]string, len(situations))
	var ran, passed atomic.Int64
	t.Cleanup(func() {
		fmt.Printf("\n| Situation | 500 chats a day | 5,000 |\n| --- | --- | --- |\n%s\n", strings.Join(rows, ""))
		fmt.Printf("%d of %d situations meet their goals.\n\n", passed.Load(), ran.Load())
		if int(ran.Load()) == len(situations) {
			assert.GreaterOrEqual(t, int(passed.Load()), minPassed, "situations that meet their goals")
		}
	})
	for i, s := range situations {
		if !fullRun && !slices.Contains(quickSituations, s.name) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			result, met := s.check(t)
			rows[i] = fmt.Sprintf("| %s | %s |\n", s.name, result)
			ran.Add(1)
			if met {
				passed.Add(1)
			}
			checkGoal(t, met, slices.Contains(knownFailures, s.name), result)
		})
	}
}

// check simulates bots of each size, and reports whether they meet all goals.
func (s situation) check(t *testing.T) (result string, met bool) {
	s.prepare(t)
	var cells []string
	met = true
	for i, size := range botSizes {
		var bots []inbox
		for number := range botsPerSize {
			bots = append(bots, s.watch(t, size, number, s.simulate))
		}
		v := s.judge(bots, s.within[i])
		cells = append(cells, strings.Join(v.findings, ", "))
		met = met && !v.missed
	}
	return strings.Join(cells, " | "), met
}

// prepare applies the defaults and loads the rules.
func (s *situation) prepare(t *testing.T) {
	s.monitoring.rules = loadRules(t, s.alerts, s.settings)
	s.monitoring.scrapeInterval = cmp.Or(s.monitoring.scrapeInterval, 2)
	s.monitoring.evaluationInterval = s.monitoring.scrapeInterval
	s.watched = cmp.Or(s.watched, days(s.incident.from/day-1, s.incident.until/day+1))
	if s.watched.until-s.watched.from >= 4*week {
		s.monitoring.evaluationInterval = longRunInterval
	}
	if s.channels == nil {
		s.channels = []float64{1}
	}
}

func (s situation) simulate(random *rand.Rand, chatsPerDay float64) *activity {
	changes := append(slices.Clone(s.changes), during(s.incident, s.fault))
	return simulateChats(random, chatsPerDay, s.watched.until, changes)
}

// watch returns the notifications of one bot. The bot gets the same random numbers in every situation.
func (s situation) watch(t *testing.T, size, number int, simulate func(*rand.Rand, float64) *activity) inbox {
	name := fmt.Sprintf("b%d-%d", size, number)
	random := newRandom(1, uint64(crc32.ChecksumIEEE([]byte(name))))
	var channels []*activity
	for _, share := range s.channels {
		channels = append(channels, simulate(random, share*float64(size)))
	}
	history := s.monitoring.scrape(t, channels...)
	alerts := s.monitoring.evaluate(t, history, s.watched).Alerts()
	received := inbox{delay: never, resolution: never}
	for _, n := range notify(t, alerts, s.watched) {
		n.log(t, name)
		received.add(n, s.incident)
	}
	return received
}

// An inbox summarizes a bot's notifications. If there is an incident, it ignores the notifications before it.
type inbox struct {
	names         []string // of the alerts that fired
	alarms        int      // notifications that an alert has fired or is still firing
	notifications int      // all notifications except repeats
	early         int      // resolutions during the incident
	delay         int      // from the start of the incident to the first notification
	resolution    int      // from the end of the incident to the last resolution
}

func (in *inbox) add(n notification, incident period) {
	if n.minute < incident.from {
		return
	}
	if n.reason != repeated {
		in.notifications++
	}
	switch n.reason {
	case fired:
		in.names = append(in.names, n.added.names()...)
		in.alarms++
		in.resolution = never
		if n.minute < incident.until+hour {
			in.delay = min(in.delay, n.minute-incident.from)
		}
	case repeated:
		in.alarms++
	case resolved:
		in.resolution = max(0, n.minute-incident.until)
		if incident.contains(n.minute) {
			in.early++
		}
	}
}

// A verdict holds the findings on the bots of one size. A finding that misses its goal is bold.
type verdict struct {
	findings []string
	missed   bool
}

func (v *verdict) add(met bool, finding string, goal any) {
	if !met {
		finding = fmt.Sprintf("**%s** (goal: %v)", finding, goal)
		v.missed = true
	}
	v.findings = append(v.findings, finding)
}

func (s situation) judge(bots []inbox, within int) (v verdict) {
	var names []string
	alarms := 0
	for _, b := range bots {
		names = append(names, b.names...)
		alarms += b.alarms
	}
	if s.incident == (period{}) {
		average := float64(alarms) / float64(len(bots))
		v.add(average <= s.maxAlarms, fmt.Sprintf("%.1f alarms", average), s.maxAlarms)
	} else {
		v = s.judgeIncident(bots, within)
	}
	slices.Sort(names)
	v.findings = append(v.findings, slices.Compact(names)...)
	return v
}

func (s situation) judgeIncident(bots []inbox, within int) (v verdict) {
	var waits, counts, early, resolutions []int
	for _, b := range bots {
		waits = append(waits, b.delay)
		if b.delay < never {
			counts = append(counts, b.notifications)
			early = append(early, b.early)
			resolutions = append(resolutions, b.resolution)
		}
	}
	found := fmt.Sprintf("found %d of %d, delay %s", len(counts), len(bots), formatMinutes(median(waits)))
	v.add(median(waits) <= within, found, formatMinutes(within))
	if len(counts) == 0 {
		return v
	}
	if s.maxNotifications > 0 {
		v.add(median(counts) <= s.maxNotifications, fmt.Sprint(median(counts), " notifications"), s.maxNotifications)
		v.add(median(early) <= s.maxEarly, fmt.Sprint(median(early), " early resolutions"), s.maxEarly)
	}
	if s.firesAtEnd && median(resolutions) == 0 {
		v.add(false, "stays resolved", "fires again")
	}
	if s.resolvesWithin > 0 {
		resolution := median(resolutions)
		v.add(resolution <= s.resolvesWithin, "resolution "+formatMinutes(resolution), formatMinutes(s.resolvesWithin))
	}
	return v
}
