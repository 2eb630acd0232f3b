package benchmark

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var quickStories = []string{"pilot-high", "same-weekday-first-weeks"}

// missedStories lists the stories that miss their goals.
var missedStories = []string{
	"renamed-and-broken", // a new channel with 60% handovers may be healthy
	"four-weeks-12-45",   // a change becomes usual after three weeks
	"first-day-12-60",    // the smaller bots need more than four hours
	"day-apart-milder",   // the smaller bots need more than three days for a rise from 12% to 22%
}

// A story is a situation in the life of a baseline, with goals for what fires when.
type story struct {
	name, alerts string
	sizes        []int // chats a day; the default is botSizes
	changes      []change
	monitoring   monitoring
	watched      period
	goals        []goal // most bots of each size must meet all of them
	fromEvents   bool   // use an [eventSimulator]; the fields below then have no effect

	born      int // the bot has no chats and no series before this minute
	renamed   int // if set, the chats have another channel from this minute on
	recounted int // if set, the exporter loses its state in this minute, and counts the last week again
	dataLost  int // if set, Prometheus restarts without its data in this minute
}

// A goal checks the notifications of a bot. Its constructors take a part of an alert's name.
type goal func(sent []notification) bool

func sends(why reason, alert string, p period) goal {
	return func(sent []notification) bool {
		return slices.ContainsFunc(sent, func(n notification) bool {
			isAbout := strings.Contains(n.alert.Name, alert) || n.added.hasName(alert)
			return n.reason == why && isAbout && p.contains(n.minute)
		})
	}
}

func quietIn(alert string, p period) goal {
	return func(sent []notification) bool { return !sends(fired, alert, p)(sent) }
}

func firingAt(alert string, minute int) goal {
	return func(sent []notification) (firing bool) {
		for _, n := range sent {
			if n.minute <= minute && (n.firing.hasName(alert) || n.ended.hasName(alert)) {
				firing = n.firing.hasName(alert)
			}
		}
		return firing
	}
}

func notFiringAt(alert string, minute int) goal {
	return func(sent []notification) bool { return !firingAt(alert, minute)(sent) }
}

func TestAlertsAreRightThroughoutTheLifeOfABot(t *testing.T) {
	testutil.Slow(t)
	t.Run("main", func(t *testing.T) { checkStories(t, lifecycleStories, 19) })
	t.Run("first weeks", func(t *testing.T) { checkStories(t, firstWeekStories(), 0) })
	t.Run("events", func(t *testing.T) { checkStories(t, eventStories(), 0) })
}

func checkStories(t *testing.T, stories []story, minPassed int) {
	var ran, passed atomic.Int64
	t.Cleanup(func() {
		fmt.Printf("%d of %d stories meet their goals.\n\n", passed.Load(), ran.Load())
		if int(ran.Load()) == len(stories) {
			assert.GreaterOrEqual(t, int(passed.Load()), minPassed, "stories that meet their goals")
		}
	})
	for _, s := range stories {
		if !fullRun && !slices.Contains(quickStories, s.name) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			result, met := s.check(t)
			ran.Add(1)
			if met {
				passed.Add(1)
			} else {
				fmt.Printf("%s misses its goals:\n%s", s.name, result)
			}
			checkGoal(t, met, slices.Contains(missedStories, s.name), result)
		})
	}
}

// check simulates bots of each size, and reports whether most of them meet all goals.
func (s story) check(t *testing.T) (result string, met bool) {
	const bots = 3
	s.monitoring.rules = loadRules(t, s.alerts, "")
	s.monitoring.scrapeInterval = cmp.Or(s.monitoring.scrapeInterval, 2)
	s.monitoring.evaluationInterval = s.monitoring.scrapeInterval
	if s.watched.until-s.watched.from >= week {
		s.monitoring.evaluationInterval = longRunInterval
	}
	if s.sizes == nil {
		s.sizes = botSizes[:]
	}
	met = true
	for _, size := range s.sizes {
		missed := 0
		for number := range bots {
			sent := s.watch(t, size, number)
			if slices.ContainsFunc(s.goals, func(isMet goal) bool { return !isMet(sent) }) {
				missed++
				result += fmt.Sprintf("    %d chats a day: %s\n", size, timeline(sent))
			}
		}
		met = met && 2*missed < bots
	}
	return result, met
}

// watch returns the notifications of one bot.
func (s story) watch(t *testing.T, size, number int) []notification {
	name := fmt.Sprintf("b%d-%d", size, number)
	m := s.monitoring
	history := s.simulate(t, size, uint64(crc32.ChecksumIEEE([]byte(name))))
	var alerts []promtest.Alert
	watched := s.watched
	if s.dataLost > 0 {
		alerts = m.evaluate(t, history, period{watched.from, s.dataLost}).Alerts()
		history = since(history, "web", s.dataLost)
		watched.from = s.dataLost
	}
	sent := notify(t, append(alerts, m.evaluate(t, history, watched).Alerts()...), s.watched)
	for _, n := range sent {
		n.log(t, name)
	}
	return sent
}

// simulate returns the series of one bot.
func (s story) simulate(t *testing.T, size int, stream uint64) promtest.History {
	m := s.monitoring
	if s.fromEvents {
		return m.scrapeEvents(newRandom(1, stream), float64(size), s.watched.until, s.changes)
	}
	chatsIn := func(p period) *activity {
		only := func(w *world) { w.traffic *= oneIf(p.contains(w.minute)) }
		return simulateChats(newRandom(1, stream), float64(size), s.watched.until, append(slices.Clone(s.changes), only))
	}
	channels := []*activity{chatsIn(period{s.born, cmp.Or(s.renamed, never)})}
	if s.renamed > 0 {
		channels = append(channels, chatsIn(period{s.renamed, never}))
	}
	history := m.scrape(t, channels...)
	if s.recounted > 0 {
		channels[0].forget(s.recounted - week)
		for i, recounted := range m.scrape(t, channels...) {
			at := s.recounted / m.scrapeInterval
			copy(history[i].Floats[at:], recounted.Floats[at:])
		}
	}
	history = since(history, "web", s.born)
	return since(history, "app", s.renamed)
}

// forget removes everything before a minute.
func (a *activity) forget(minute int) {
	for _, c := range a.counters {
		clear(c[:minute])
	}
	for _, o := range a.subjects {
		clear(o.count[:minute])
		clear(o.sum[:minute])
	}
}

// since returns a history without a channel's samples before a minute.
func since(history promtest.History, channel string, minute int) promtest.History {
	isEarlier := func(p promql.FPoint) bool { return p.T < timeOf(minute).UnixMilli() }
	history = slices.Clone(history)
	for i, series := range history {
		if series.Metric.Get("channel") == channel {
			history[i].Floats = slices.DeleteFunc(slices.Clone(series.Floats), isEarlier)
		}
	}
	return history
}

func timeline(sent []notification) string {
	var parts []string
	for _, n := range sent {
		if n.reason != repeated {
			alert := strings.TrimSuffix(n.alert.Name+"/"+n.alert.Labels.Get("baseline"), "/")
			parts = append(parts, fmt.Sprintf("%s %s on day %d at %s", alert, n.reason, n.minute/day, timeOf(n.minute).Format("15:04")))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "nothing")
}
