package causes

import (
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/incident"
)

const (
	// The pause between the searches for one incident grows by pauseFactor, because later searches add little.
	minPause, maxPause, pauseFactor = time.Minute, 6 * time.Hour, 4
	// Searches run for one part in restFactor of the time. The first searches for new incidents can run ahead by maxBurst.
	restFactor, maxBurst = 15, 2 * time.Minute
	// Incidents share a sample of a large stream only if they began within this time, because it is taken around the start.
	sameStart = 3 * time.Hour
)

// queue holds the answers for the open incidents, and decides when to search for which.
type queue struct {
	mu       sync.Mutex
	entries  map[incident.Subject]*entry
	ordered  []*entry  // the oldest incident first
	restedAt time.Time // when the rest for all searches so far is over
}

type entry struct {
	incident.Incident
	cause incident.Cause
	due   time.Time // zero before the first search
	pause time.Duration
}

// isUrgent reports whether a notification is about to go out without an answer.
func (e *entry) isUrgent() bool { return e.due.IsZero() && !e.Explained }

// isDue reports whether the incident needs a search. A named cause becomes final, because the evidence fades after a fix, and
// when the time before the incident leaves the stream.
func (e *entry) isDue(now time.Time) bool {
	isFinal := e.cause.Name != "" && (e.pause == maxPause || !e.Recovering.IsZero())
	return !isFinal && !e.due.After(now)
}

// update replaces the open incidents. A worsening has a start and a cause of its own.
func (q *queue) update(open []incident.Incident) {
	q.mu.Lock()
	defer q.mu.Unlock()
	known := q.entries
	q.entries = map[incident.Subject]*entry{}
	q.ordered = nil
	for n := range open {
		i := &open[n]
		if alertOf(i.Subject) == "" {
			continue
		}
		e := known[i.Subject]
		if e == nil || !e.Since.Equal(i.Since) {
			e = &entry{}
		}
		e.Incident = *i
		q.entries[i.Subject] = e
		q.ordered = append(q.ordered, e)
	}
}

// next returns the incidents of one bot for one search. The most pressing incident comes first. It returns nil if it is time to rest.
func (q *queue) next(now time.Time) []incident.Incident {
	q.mu.Lock()
	defer q.mu.Unlock()
	first := q.mostPressing(now)
	if first == nil {
		return nil
	}
	batch := []incident.Incident{first.Incident}
	for _, e := range q.ordered {
		// An incident that is nearly due joins, because the schedules of a bot's incidents would otherwise never meet.
		if e != first && e.Bot == first.Bot && e.isDue(now.Add(e.pause/2)) {
			batch = append(batch, e.Incident)
		}
	}
	return batch
}

// mostPressing returns the newest urgent incident, because after a restart the older incidents have already notified. Otherwise,
// it returns the incident that has been due for longest.
func (q *queue) mostPressing(now time.Time) *entry {
	var urgent, overdue *entry
	for _, e := range q.ordered {
		if e.isUrgent() {
			urgent = e
		}
		if e.isDue(now) && (overdue == nil || e.due.Before(overdue.due)) {
			overdue = e
		}
	}
	switch rest := q.restedAt.Sub(now); {
	case urgent != nil && rest < restFactor*maxBurst:
		return urgent
	case rest <= 0:
		return overdue
	default:
		return nil
	}
}

// finish records a search. An incident for which it has found nothing keeps its earlier answer.
func (q *queue) finish(batch []incident.Incident, found answers, start, end time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.restedAt.Before(start) {
		q.restedAt = start
	}
	q.restedAt = q.restedAt.Add(restFactor * end.Sub(start))
	for n := range batch {
		i := &batch[n]
		e := q.entries[i.Subject]
		if e == nil || !e.Since.Equal(i.Since) {
			continue
		}
		if cause := found[i.Subject]; cause != (incident.Cause{}) {
			e.cause = cause
		}
		e.pause = min(max(pauseFactor*e.pause, minPause), maxPause)
		e.due = end.Add(e.pause)
	}
}

func (q *queue) cause(s incident.Subject) incident.Cause {
	q.mu.Lock()
	defer q.mu.Unlock()
	if e := q.entries[s]; e != nil {
		return e.cause
	}
	return incident.Cause{}
}

// answered returns copies of the entries that have an answer.
func (q *queue) answered() (list []*entry) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, e := range q.ordered {
		if e.cause != (incident.Cause{}) {
			list = append(list, new(*e))
		}
	}
	return list
}
