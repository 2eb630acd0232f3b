package causes

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/incident"
)

var (
	noon      = time.Date(2026, 1, 6, 12, 0, 0, 0, time.UTC)
	badTopic  = incident.Cause{Name: `topic "returns"`, Evidence: "Figures."}
	noneSoFar = incident.Cause{Evidence: "Figures."}
)

func handovers(bot, channel string) incident.Incident {
	return incident.Incident{Subject: incident.Subject{Bot: bot, Channel: channel, KPI: "handover", Direction: "up"}, Since: noon}
}

func queueOf(open ...incident.Incident) *queue {
	q := &queue{}
	q.update(open)
	return q
}

// work polls from one time after noon until another. It returns the starts of the searches, which all take the same time.
func (q *queue) work(from, until, each time.Duration, answer incident.Cause) (starts []time.Duration) {
	for at := from; at < until; {
		batch := q.next(noon.Add(at))
		if batch == nil {
			at += pollInterval
			continue
		}
		starts = append(starts, at)
		q.finish(batch, map[incident.Subject]incident.Cause{batch[0].Subject: answer}, noon.Add(at), noon.Add(at+each))
		at += each
	}
	return starts
}

func hundredBots() (open []incident.Incident) {
	for i := range 100 {
		open = append(open, handovers(fmt.Sprint(i), "web"))
	}
	return open
}

func TestHundredIncidentsAreSearchedForAtMostEightMinutesAnHour(t *testing.T) {
	for _, each := range []time.Duration{time.Second / 2, 3 * time.Second, 20 * time.Second, 59 * time.Second, defaultLimits.time} {
		q := queueOf(hundredBots()...)
		starts := q.work(0, time.Hour, each, noneSoFar)
		assert.LessOrEqual(t, time.Duration(len(starts))*each, 8*time.Minute, each)
		assert.Len(t, q.answered(), min(len(starts), 100), "no search is repeated while an incident has had none")
	}
}

func TestNewIncidentDoesNotWaitForRepeatedSearches(t *testing.T) {
	q := queueOf(hundredBots()...)
	q.work(0, 2*time.Hour, 3*time.Second, noneSoFar)
	q.update(append(hundredBots(), handovers("new", "web")))
	assert.Equal(t, []incident.Incident{handovers("new", "web")}, q.next(noon.Add(2*time.Hour)))
}

func TestIncidentsOfABotShareASearchAndExplainedIncidentsComeLast(t *testing.T) {
	old, fallbacks := handovers("shop", "voice"), handovers("shop", "web")
	explained, fell := handovers("bank", "web"), handovers("staff", "web")
	old.Since = noon.AddDate(0, 0, -1)
	fallbacks.KPI = "fallback"
	explained.Explained = true
	fell.Direction = "down"
	q := queueOf(old, fallbacks, handovers("shop", "web"), explained, fell)
	for _, want := range [][]incident.Incident{{handovers("shop", "web"), old, fallbacks}, {explained}, nil} {
		require.Equal(t, want, q.next(noon))
		q.finish(want, nil, noon, noon)
	}
}

func TestSchedulesOfABotsIncidentsMeet(t *testing.T) {
	first, second := handovers("shop", "web"), handovers("shop", "web")
	second.KPI = "fallback"
	q := queueOf(first)
	q.work(0, 20*time.Second, 0, noneSoFar)
	q.update([]incident.Incident{first, second})
	const m = time.Minute
	assert.Equal(t, []time.Duration{20 * time.Second, m, 5 * m, 21 * m}, q.work(20*time.Second, time.Hour, 0, noneSoFar))
}

func TestSearchIsRepeatedUntilANamedCauseIsFinal(t *testing.T) {
	const m = time.Minute
	i := handovers("shop", "web")
	first := []time.Duration{0, m, 5 * m, 21 * m, 85 * m, 341 * m}
	assert.Equal(t, first, queueOf(i).work(0, 20*time.Hour, 0, badTopic))
	assert.Equal(t, append(first, 701*m, 1061*m), queueOf(i).work(0, 20*time.Hour, 0, noneSoFar))
	i.Recovering = noon
	assert.Len(t, queueOf(i).work(0, time.Hour, 0, badTopic), 1)
}

func TestAnswerOutlastsAFailedSearchButNotItsIncident(t *testing.T) {
	i := handovers("shop", "web")
	q := queueOf(i)
	q.work(0, time.Minute, 0, badTopic)
	q.work(time.Minute, time.Hour, 0, incident.Cause{})
	assert.Equal(t, badTopic, q.cause(i.Subject))

	worsening := i
	worsening.Since = noon.Add(time.Hour)
	q.update([]incident.Incident{worsening})
	q.finish([]incident.Incident{i}, map[incident.Subject]incident.Cause{i.Subject: badTopic}, noon, noon)
	assert.Empty(t, q.answered(), "a search that was still running is about the earlier start")

	q.work(time.Hour, 2*time.Hour, 0, noneSoFar)
	assert.Equal(t, noneSoFar, q.cause(i.Subject))
	q.update(nil)
	assert.Empty(t, q.answered())
}

func TestInvalidNameDoesNotFailTheScrape(t *testing.T) {
	f := New(Config{})
	f.queue.update([]incident.Incident{handovers("shop", "web")})
	f.queue.work(0, time.Minute, 0, incident.Cause{Name: "\xff"})
	assert.Empty(t, scrape(t, f))
}
